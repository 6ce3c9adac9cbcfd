//! Plays the operator of each server through a random history, and checks the guide's invariants.
//!
//! A history has a few episodes. In each, clients write while one node may be down, a [`Mishap`]
//! strikes, and the operator does what the servers' messages and the guide say. After that, every
//! node must be healthy and show every acknowledged write, unless its loss was accepted.
//!
//! `OPERATOR_SEEDS=7..8` selects the seeds of the nightly test. A seed decides the steps, but not
//! their timing.

mod advice;
mod mishap;

use std::collections::BTreeSet;
use std::ops::Range;
use std::path::PathBuf;
use std::sync::Mutex;
use std::thread;

use rand::rngs::SmallRng;
use rand::seq::IndexedRandom;
use rand::{RngExt, SeedableRng};

use self::mishap::Mishap;
use crate::trio::{KINDS, Kind, Trio, others};

const EPISODES: usize = 2;
/// How many histories the nightly test plays at once. They mostly wait.
const THREADS: usize = 4;

/// These seeds begin with the three mishaps that come closest to a loss.
const FEW_SEEDS: Range<u64> = 0..3;

#[test]
fn the_operator_of_raft_nodes_loses_no_write_unasked() {
    play_all(&[Kind::Raft], FEW_SEEDS, 1);
}

#[test]
fn the_operator_of_feed_nodes_loses_no_write_unasked() {
    play_all(&[Kind::Feed], FEW_SEEDS, 1);
}

#[test]
fn the_operator_of_order_nodes_loses_no_write_unasked() {
    play_all(&[Kind::Orders], FEW_SEEDS, 1);
}

#[test]
#[ignore = "runs hundreds of real clusters"]
fn no_operator_loses_a_write_unasked_in_many_histories() {
    let seeds = std::env::var("OPERATOR_SEEDS").unwrap_or("0..70".to_owned());
    let (start, end) = seeds.split_once("..").expect("a range such as 0..50");
    play_all(
        &KINDS,
        start.parse().unwrap()..end.parse().unwrap(),
        EPISODES,
    );
}

fn play_all(kinds: &[Kind], seeds: Range<u64>, episodes: usize) {
    assert!(!seeds.is_empty(), "the range has no seed");
    let histories = seeds.flat_map(|seed| kinds.iter().map(move |&kind| (kind, seed)));
    let histories = Mutex::new(histories);
    let failures = Mutex::new(Vec::new());
    let next = || histories.lock().unwrap().next();
    thread::scope(|scope| {
        for _ in 0..THREADS {
            scope.spawn(|| {
                while let Some((kind, seed)) = next() {
                    let history = thread::Builder::new().name(format!("{kind:?}, seed {seed}"));
                    let history = history.spawn(move || play(kind, seed, episodes));
                    if history.unwrap().join().is_err() {
                        failures.lock().unwrap().push((kind, seed));
                    }
                }
            });
        }
    });
    assert_eq!(
        failures.into_inner().unwrap(),
        [],
        "these seeds have failed"
    );
}

#[tokio::main(worker_threads = 2)]
async fn play(kind: Kind, seed: u64, episodes: usize) {
    let mut operator = Operator {
        trio: Trio::with_links(kind).await,
        rng: SmallRng::seed_from_u64(seed),
        seed,
        right_folders: Default::default(),
        lost: BTreeSet::new(),
        stray_orders: Vec::new(),
        rescued_orders: Vec::new(),
    };
    operator.trio.start_all().await;
    operator.recover().await;
    operator.write(1..10).await;
    operator.recover().await;

    let mut mishap = Mishap::ALL[seed as usize % Mishap::ALL.len()];
    for episode in 0..episodes {
        operator.episode(mishap, episode == 0).await;
        mishap = *Mishap::ALL.choose(&mut operator.rng).unwrap();
    }
    operator.log("passed");
}

struct Operator {
    trio: Trio,
    rng: SmallRng,
    seed: u64,
    /// The real folder of each node that is started with a wrong one, unless that is lost.
    right_folders: [Option<PathBuf>; 3],
    /// The nodes whose data this episode has destroyed, and which have not been refilled.
    lost: BTreeSet<usize>,
    /// The paths of the orders that a feed's leader has accepted while it lacked some writes.
    stray_orders: Vec<String>,
    /// The orders that followers have saved because their leader lacks them.
    rescued_orders: Vec<serde_json::Value>,
}

/// The parts that the three nodes play in an episode.
#[derive(Debug, Clone, Copy)]
struct Roles {
    /// The node that the mishap strikes first.
    victim: usize,
    /// The node that runs throughout the episode's writes, as the victim does.
    witness: usize,
    /// The node that may miss them.
    straggler: usize,
}

impl Operator {
    fn log(&self, step: &str) {
        println!("{:?}, seed {}: {step}", self.trio.kind, self.seed);
    }

    /// In a harsh episode, one node always misses the writes, and a feed's victim is its leader.
    async fn episode(&mut self, mishap: Mishap, is_harsh: bool) {
        let roles = self.draw_roles(is_harsh);
        self.log(&format!("{mishap:?} with {roles:?}"));
        let backup = self.back_up(mishap, roles.victim).await;
        if is_harsh || self.rng.random() {
            self.trio.stop(roles.straggler);
        }
        self.write(1..4).await;
        // A feed promises to keep only the writes that a follower has fetched.
        if self.trio.kind == Kind::Feed {
            self.trio.expect_all_writes().await;
        }

        self.inflict(mishap, roles, backup).await;
        self.recover().await;
        self.write(1..2).await;
        self.recover().await;
    }

    fn draw_roles(&mut self, is_harsh: bool) -> Roles {
        let (victim, straggler) = match self.trio.kind {
            Kind::Feed => {
                // The leader has to run for the writes, so it is never the straggler.
                let mut followers = others(self.trio.leader);
                followers.rotate_left(self.rng.random_range(0..2));
                let victim = match is_harsh || self.rng.random() {
                    true => self.trio.leader,
                    false => followers[1],
                };
                (victim, followers[0])
            }
            Kind::Raft | Kind::Orders => {
                let victim = self.rng.random_range(0..3);
                (victim, *others(victim).choose(&mut self.rng).unwrap())
            }
        };
        Roles {
            victim,
            witness: 3 - victim - straggler,
            straggler,
        }
    }

    /// Creates, changes and deletes a number of records that is drawn from `count`.
    async fn write(&mut self, count: Range<usize>) {
        for _ in 0..self.rng.random_range(count) {
            let node = match self.trio.kind {
                Kind::Feed => self.trio.leader,
                Kind::Raft | Kind::Orders => {
                    *self.trio.running_nodes().choose(&mut self.rng).unwrap()
                }
            };
            let record = self.trio.changeable().choose(&mut self.rng).copied();
            match (record, self.rng.random_range(0..4)) {
                (Some(record), 0) => self.trio.update(node, record).await,
                (Some(record), 1) if self.trio.kind == Kind::Feed => {
                    self.trio.delete(node, record).await;
                }
                _ => self.trio.create(node).await,
            }
        }
    }
}
