//! Random runs with restarts, and with deltas that are cut, late or repeated.

use rand::RngExt;
use rand::rngs::SmallRng;

use super::network::{Action, KEYS, NODES, Name, ROOM_FOR_ALL, Step, peers_of, play};
use super::runner::{Outcome, for_seeds, pick, pick_weighted};

/// The time of the first step. It is above the nodes' first generation, and above `PURGE_AGES`.
const START_TIME: u64 = 10;
/// A purge keeps the tombstones of this many recent steps.
const PURGE_AGES: [u64; 4] = [0, 0, 2, 8];

/// Section 1.3, hints 1 and 3.
#[test_kit::test]
fn copies_get_every_change_despite_faults() {
    for_seeds(150, |random| {
        let mut steps = random_steps(random);
        steps.retain(|step| !matches!(step.action, Action::Delete { .. } | Action::Purge { .. }));
        play_and_shrink(steps)
    });
}

/// Section 1.4.
#[test_kit::test]
fn deleted_keys_stay_deleted_despite_faults() {
    for_seeds(500, |random| play_and_shrink(random_steps(random)));
}

/// Section 1.4.
#[test_kit::test]
fn deleted_keys_stay_deleted_however_late_deltas_arrive() {
    const RESTARTS: usize = 10;
    const LATE_DELTAS_PER_RESTART: usize = 6;

    for_seeds(100, |random| {
        // Collect deltas from before, between and after two purges.
        let mut script = Script::with_all_keys();
        script.collect_deltas();
        for _ in 0..2 {
            let key = pick(random, &KEYS);
            script.push("api", Action::Delete { key });
            script.collect_deltas();
            let before = script.next_time();
            script.push("api", Action::Purge { before });
            script.collect_deltas();
        }

        // After each restart, `web` receives some of those deltas again, and then catches up.
        let deltas = script.delta_times();
        for _ in 0..RESTARTS {
            script.push("web", Action::Restart);
            for _ in 0..LATE_DELTAS_PER_RESTART {
                let sent_at = pick(random, &deltas);
                script.push("web", Action::Receive { sent_at });
            }
            script.ask("web", "api", ROOM_FOR_ALL);
        }
        play_and_shrink(script.steps)
    });
}

/// Alternates between gossip and changes, so that the copies fall behind by different amounts.
fn random_steps(random: &mut SmallRng) -> Vec<Step> {
    const PHASES: usize = 4;

    let mut script = Script::with_all_keys();
    for _ in 0..PHASES {
        for _ in 0..random.random_range(2..7) {
            script.add_gossip(random);
        }
        for _ in 0..random.random_range(1..5) {
            script.add_change(random);
        }
    }
    script.steps
}

#[derive(Clone, Copy)]
enum Change {
    Set,
    Delete,
    /// The node restarts, and sets all, some or none of its keys again.
    Restart,
}

const CHANGE_WEIGHTS: [(usize, Change); 3] =
    [(3, Change::Set), (3, Change::Delete), (1, Change::Restart)];

#[derive(Clone, Copy)]
enum Gossip {
    Merge,
    /// An earlier delta arrives. If there is none yet, the node asks for one.
    LateDelta,
    /// Changes travel in two parts, and the other nodes get only the second.
    SecondPartOnly,
    /// One peer sends the first part, and the other peer continues.
    TwoSenders,
    Ask,
}

const GOSSIP_WEIGHTS: [(usize, Gossip); 5] = [
    (2, Gossip::Merge),
    (2, Gossip::LateDelta),
    (2, Gossip::SecondPartOnly),
    (2, Gossip::TwoSenders),
    (3, Gossip::Ask),
];

/// Builds the steps of a run.
struct Script {
    steps: Vec<Step>,
}

impl Script {
    fn with_all_keys() -> Self {
        let mut script = Self { steps: Vec::new() };
        for key in KEYS {
            script.push("api", Action::Set { key, value: "0" });
        }
        script
    }

    fn next_time(&self) -> u64 {
        START_TIME + self.steps.len() as u64
    }

    /// Returns the times at which deltas were sent.
    fn delta_times(&self) -> Vec<u64> {
        self.steps
            .iter()
            .filter(|step| matches!(step.action, Action::Ask { .. }))
            .map(|step| step.time)
            .collect()
    }

    fn push(&mut self, node: Name, action: Action) {
        let time = self.next_time();
        self.steps.push(Step { time, node, action });
    }

    fn ask(&mut self, node: Name, peer: Name, room: usize) {
        self.push(node, Action::Ask { peer, room });
    }

    /// Makes `api` send three deltas: its latest changes, its oldest change, and its whole state.
    fn collect_deltas(&mut self) {
        self.ask("web", "api", ROOM_FOR_ALL);
        self.push("web", Action::Restart);
        self.ask("web", "api", 1);
        self.push("web", Action::Restart);
        self.ask("web", "api", ROOM_FOR_ALL);
    }

    fn add_change(&mut self, random: &mut SmallRng) {
        // Most changes happen at one node, so that they affect each other.
        let node = if random.random_bool(0.7) {
            "api"
        } else {
            pick(random, &NODES)
        };
        let key = pick(random, &KEYS);
        let value = pick(random, &["", "1", "2", "3"]);
        match pick_weighted(random, &CHANGE_WEIGHTS) {
            Change::Set => self.push(node, Action::Set { key, value }),
            Change::Delete => self.push(node, Action::Delete { key }),
            Change::Restart => {
                self.push(node, Action::Restart);
                let dropped_keys = pick(random, &[0, 1, 2, KEYS.len()]);
                for key in &KEYS[dropped_keys..] {
                    self.push(node, Action::Set { key, value });
                }
            }
        }

        if random.random_bool(0.4) {
            let before = self.next_time() - pick(random, &PURGE_AGES);
            self.push(node, Action::Purge { before });
        }
    }

    fn add_gossip(&mut self, random: &mut SmallRng) {
        let node = pick_weighted(random, &[(1, "api"), (3, "web"), (2, "db")]);
        let peers = peers_of(node);
        let peer = pick(random, &peers);
        let room = pick(random, &[1, 1, 2, ROOM_FOR_ALL]);
        let deltas = self.delta_times();

        match pick_weighted(random, &GOSSIP_WEIGHTS) {
            Gossip::Merge => self.push(node, Action::Merge { peer }),
            Gossip::LateDelta if !deltas.is_empty() => {
                let sent_at = pick(random, &deltas);
                self.push(node, Action::Receive { sent_at });
            }
            Gossip::SecondPartOnly => {
                self.ask(node, peer, 1);
                let sent_at = self.next_time();
                self.ask(node, peer, room);
                for other in peers {
                    self.push(other, Action::Receive { sent_at });
                }
            }
            Gossip::TwoSenders => {
                self.ask(node, peers[0], 1);
                self.ask(node, peers[1], ROOM_FOR_ALL);
            }
            Gossip::Ask | Gossip::LateDelta => self.ask(node, peer, room),
        }
    }
}

/// Plays the steps. If they fail, it reports only those that the failure needs.
fn play_and_shrink(steps: Vec<Step>) -> Outcome {
    test_kit::shrink(steps, play).map_err(|(steps, error)| {
        let lines: Vec<String> = steps.iter().map(Step::to_string).collect();
        format!("{error} The steps were:\n  {}", lines.join("\n  "))
    })
}
