//! Clusters of other sizes than three, which the tests with real servers do not cover.

use rand::rngs::SmallRng;
use rand::{RngExt, SeedableRng};

use super::*;

const RAFT: Admission = Admission {
    server: Server::Raft,
    accepts_loss: false,
};

struct Cluster(Vec<Card>);

impl Cluster {
    /// Founds a cluster whose nodes meet in a random order. Until the first has entered, they
    /// may lose their folders.
    fn founded(size: usize, seed: u64) -> Self {
        let rng = &mut SmallRng::seed_from_u64(seed);
        let cards = (0..size).map(|node| Card::new(node, size, Stage::New));
        let mut cluster = Self(cards.collect());
        for step in 0..1000 {
            let node = rng.random_range(0..size);
            if step < 20 && rng.random_ratio(1, 4) && !cluster.0.iter().any(Card::takes_part) {
                cluster.empty_folder(node, Stage::New);
            }
            cluster.step(node, RAFT, |_| rng.random_ratio(4, 5));
        }
        cluster
    }

    fn empty_folder(&mut self, node: usize, stage: Stage) {
        self.0[node] = Card::new(node, self.0.len(), stage);
    }

    /// Lets `node` greet the peers that it `reaches`. A strong read never succeeds.
    fn step(
        &mut self,
        node: usize,
        admission: Admission,
        mut reaches: impl FnMut(usize) -> bool,
    ) -> Step {
        let mut card = self.0[node].clone();
        let peers: Vec<_> = (0..card.size).filter(|&peer| peer != node).collect();
        let mut round = Round::default();
        for &peer in peers.iter().filter(|&&peer| reaches(peer)) {
            self.0[peer].meet(&card);
            round.0.push(Greeting {
                card: self.0[peer].clone(),
                name: String::new(),
                run: 0,
                contacts: BTreeSet::new(),
            });
        }
        let step = admission.advance(&mut card, &peers, &round);
        if step == Step::Enter {
            card.stage = Stage::Member;
        }
        self.0[node] = card;
        step
    }

    /// Takes `node` through the two rounds of a recovery, and returns the last decision.
    fn rejoin(&mut self, node: usize, admission: Admission) -> Step {
        match self.step(node, admission, |_| true) {
            Step::Wait(Obstacle::Unconfirmed) => self.step(node, admission, |_| true),
            step => step,
        }
    }
}

#[test]
fn new_nodes_form_one_cluster_in_whatever_order_they_meet() {
    for seed in 0..50 {
        let size = 2 + seed as usize % 5;
        let cluster = Cluster::founded(size, seed);
        let stranger = &Cluster::founded(size, seed).0[0];
        for card in &cluster.0 {
            assert_eq!(card.stage, Stage::Member, "seed {seed}: {card:?}");
            assert!(cluster.0.iter().all(|it| it.knows(card)), "seed {seed}");
            assert!(card.is_foreign(stranger), "seed {seed}: {card:?}");
        }
    }
}

#[test]
fn a_recovery_needs_consent_exactly_if_the_emptied_nodes_could_hold_every_copy() {
    for (server, size, tolerated) in [
        (Server::Raft, 2, 1),
        (Server::Raft, 3, 1),
        (Server::Raft, 4, 2),
        (Server::Raft, 5, 2),
        (Server::Orders, 5, 1),
    ] {
        for emptied in 1..size {
            let mut cluster = Cluster::founded(size, 0);
            for node in 0..emptied {
                cluster.empty_folder(node, Stage::Rejoining);
            }
            let step = cluster.rejoin(0, Admission { server, ..RAFT });
            let asks = matches!(step, Step::Wait(Obstacle::Loss(..)));
            assert_eq!(asks, emptied > tolerated, "{server:?}, {emptied} of {size}");
        }
    }
}

#[test]
fn empty_raft_nodes_never_outvote_the_last_intact_one() {
    let mut cluster = Cluster::founded(5, 0);
    for node in 0..4 {
        cluster.empty_folder(node, Stage::Rejoining);
    }
    let lossy = Admission {
        accepts_loss: true,
        ..RAFT
    };
    assert_eq!(cluster.rejoin(3, lossy), Step::Wait(Obstacle::TurnOf(0)));
    assert_eq!(cluster.rejoin(0, lossy), Step::Enter);
    assert_eq!(cluster.rejoin(1, lossy), Step::Enter);
    assert_eq!(cluster.rejoin(2, lossy), Step::EnterAfterRead(0));
    assert_eq!(cluster.rejoin(3, lossy), Step::EnterAfterRead(0));
}
