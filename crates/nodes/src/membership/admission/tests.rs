use rand::rngs::SmallRng;
use rand::{RngExt, SeedableRng};

use super::*;

const RAFT: Admission = Admission {
    server: Server::Raft,
    accepts_loss: false,
};

struct Cluster(Vec<Card>);

impl Cluster {
    fn empty(size: usize) -> Self {
        let cards = (0..size).map(|node| Card::new(node, size, Stage::New));
        Self(cards.collect())
    }

    fn founded(size: usize) -> Self {
        let mut cluster = Self::empty(size);
        for _ in 0..3 {
            for node in 0..size {
                cluster.step(node, RAFT, |_| true);
            }
        }
        assert!(cluster.0.iter().all(Card::is_member));
        cluster
    }

    fn empty_folder(&mut self, node: usize, stage: Stage) {
        self.0[node] = Card::new(node, self.0.len(), stage);
    }

    /// Lets `node` ask the peers that it `reaches`. A strong read never succeeds.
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
            self.0[peer].learn(&card);
            round.answers.push(Answer {
                card: self.0[peer].clone(),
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

    /// Takes a random node through one round, in which it reaches random peers.
    fn random_step(&mut self, rng: &mut SmallRng) -> Step {
        let node = rng.random_range(0..self.0.len());
        if self.0[node].is_member() {
            return Step::Enter;
        }
        self.step(node, RAFT, |_| rng.random())
    }

    /// Takes `node` through the two rounds of a recovery, and returns the last decision.
    fn rejoin(&mut self, node: usize, admission: Admission) -> Step {
        match self.step(node, admission, |_| true) {
            Step::Announce => self.step(node, admission, |_| true),
            step => step,
        }
    }
}

#[test]
fn new_nodes_form_one_cluster_in_whatever_order_they_meet() {
    for seed in 0..300 {
        let rng = &mut SmallRng::seed_from_u64(seed);
        let mut cluster = Cluster::empty(rng.random_range(2..=6));
        for _ in 0..1000 {
            let step = cluster.random_step(rng);
            assert!(!matches!(step, Step::Refuse(_)), "seed {seed}");
        }
        let stranger = &Cluster::founded(cluster.0.len()).0[0];
        for card in &cluster.0 {
            assert!(card.is_member(), "seed {seed}: {card:?}");
            assert!(!card.is_foreign(&cluster.0[0]), "seed {seed}: {card:?}");
            assert!(card.is_foreign(stranger), "seed {seed}: {card:?}");
        }
    }
}

#[test]
fn an_emptied_member_never_returns_to_its_cluster_unasked() {
    for seed in 0..2000 {
        let rng = &mut SmallRng::seed_from_u64(seed);
        let mut cluster = Cluster::empty(rng.random_range(2..=6));
        // The victim is emptied as soon as it is a member, when the fewest peers know it.
        let victim = rng.random_range(0..cluster.0.len());
        while !cluster.0[victim].is_member() {
            cluster.random_step(rng);
        }
        let earlier = cluster.0[victim].clone();
        cluster.empty_folder(victim, Stage::New);
        for _ in 0..200 {
            cluster.random_step(rng);
        }

        // It may be in a new cluster, which must have no dealings with the old one.
        let later = &cluster.0[victim];
        let old: Vec<_> = cluster.0.iter().filter(|it| it.knows(&earlier)).collect();
        assert!(old.len() >= later.size / 2, "seed {seed}: {old:?}");
        if later.is_member() {
            for new in cluster.0.iter().filter(|it| it.knows(later)) {
                let is_apart = old.iter().all(|old| old.is_foreign(new));
                assert!(is_apart, "seed {seed}: {new:?} and {old:?}");
            }
        }
    }
}

#[test]
fn any_one_member_refuses_an_emptied_node() {
    for size in 2..=5 {
        let mut cluster = Cluster::founded(size);
        for member in 1..size {
            cluster.empty_folder(0, Stage::New);
            let step = cluster.step(0, RAFT, |peer| peer == member);
            assert_eq!(step, Step::Refuse(member));
        }
    }
}

#[test]
fn a_late_node_waits_while_a_peer_that_could_know_it_is_down() {
    let mut cluster = Cluster::empty(3);
    for node in [0, 1, 0, 1] {
        cluster.step(node, RAFT, |peer| peer != 2);
    }
    let expected = Step::Wait(Obstacle::TooFewWitnesses(vec![1]));
    assert_eq!(cluster.step(2, RAFT, |peer| peer == 0), expected);
    assert_eq!(cluster.step(2, RAFT, |_| true), Step::Announce);
    assert_eq!(cluster.step(2, RAFT, |_| true), Step::Enter);
}

#[test]
fn an_upgraded_node_refuses_every_empty_one() {
    let mut cluster = Cluster::empty(3);
    cluster.0[0] = Card::upgraded(0, 3, None);
    assert_eq!(cluster.step(1, RAFT, |_| true), Step::Refuse(0));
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
            let mut cluster = Cluster::founded(size);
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
    let mut cluster = Cluster::founded(5);
    let mut earlier = cluster.0[3].clone();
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

    earlier.learn(&cluster.0[0]);
    assert!(earlier.is_replaced());
}
