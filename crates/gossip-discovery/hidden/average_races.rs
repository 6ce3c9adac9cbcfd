//! Overlapping and cancelled calls on three `AggregateGossip` nodes.

use testbed::{Random, check};
use tokio::task::yield_now;

use super::overlaps::{Access, Overlap, Race, Schedule, pairs, race_sizes};
use super::poll::{attempt, now};
use crate::AggregateGossip;

const RANDOM_RACES: usize = 3_000;
const NAMES: [&str; 3] = ["a", "b", "c"];
const A: usize = 0;
const B: usize = 1;
const C: usize = 2;
/// Tiny, huge and inexact numbers expose a solution that rounds or ignores small differences.
const UNITS: [f64; 5] = [1.0, 1.0, 0.1, 1e-25, 1e15];
const WEIGHTS: [f64; 4] = [1.0, 0.0, 0.5, 3.0];

/// One call of a race. Nodes are indices into `NAMES`.
#[derive(Clone, Copy, PartialEq)]
enum Call {
    Exchange(usize, usize),
    /// The caller drops the exchange if it has not returned after this many turns.
    DroppedExchange {
        node: usize,
        peer: usize,
        turns: usize,
    },
    SetValue(usize),
    Average(usize),
}

#[derive(Clone, Copy)]
enum Field {
    LocalValue,
    Estimate,
    Weight,
}

const FIELDS: [Field; 3] = [Field::LocalValue, Field::Estimate, Field::Weight];

struct HeldLock {
    node: usize,
    field: Field,
    access: Access,
}

struct Case {
    values: [f64; 3],
    weights: [f64; 3],
    /// Every `set_value` passes this value, so the order of two such calls does not matter.
    new_value: f64,
    held: Vec<HeldLock>,
    calls: Vec<Call>,
    schedule: Schedule,
}

pub(super) fn all_calls_return() {
    for case in cases() {
        case.run(&case.start_nodes()).check_all_returned();
    }
}

pub(super) fn the_sum_is_kept() {
    // If `set_value` is wrong by itself, it is not an exchange that changes the sum.
    let skips_set_value =
        !WEIGHTS.into_iter().all(set_value_adds_the_difference) || !set_value_is_atomic();
    for mut case in cases() {
        if skips_set_value {
            case.calls.retain(|call| !matches!(call, Call::SetValue(_)));
        }
        case.check_sum();
    }
}

pub(super) fn set_value_keeps_the_sum() {
    cases().iter().for_each(Case::check_sum);
}

/// Whether `set_value` keeps a change of the estimate that has queued up behind it.
fn set_value_is_atomic() -> bool {
    let node = AggregateGossip::with_weight("a".into(), 0.0, 1.0);
    let mut race = Race::default();
    race.hold("estimate", &node.estimate, Access::Write);
    race.add("set_value", node.set_value(1.0));
    race.add("add 2", async { *node.estimate.write().await += 2.0 });
    race.run(Schedule::RoundRobin);
    *now(node.estimate.read()) == 3.0
}

fn set_value_adds_the_difference(weight: f64) -> bool {
    // Only after an exchange does the estimate differ from the value.
    let initial = 2.0;
    let node = AggregateGossip::with_weight("a".into(), initial, weight);
    now(node.exchange(&AggregateGossip::with_weight("b".into(), 8.0, weight)));
    let offset = *now(node.estimate.read()) - initial;

    for value in [4.0, 4.0, -9.0, 0.0, 1.0] {
        attempt(node.set_value(value));
        let is_right = (*now(node.estimate.read()) - offset - value).abs() < 1e-9;
        if !is_right {
            return false;
        }
    }
    true
}

pub(super) fn sum_of_estimates(nodes: &[AggregateGossip]) -> f64 {
    nodes.iter().map(|node| *now(node.estimate.read())).sum()
}

/// Returns each pair of typical calls behind each lock, followed by random races.
fn cases() -> Vec<Case> {
    let typical = [
        Call::Exchange(A, B),
        Call::Exchange(B, A),
        Call::Exchange(B, C),
        Call::Exchange(A, A),
        Call::SetValue(A),
        Call::Average(A),
        Call::Average(B),
    ];
    let mut cases = Vec::new();
    for pair in pairs(&typical) {
        for node in [A, B] {
            for field in FIELDS {
                for access in Access::BOTH {
                    let held = HeldLock {
                        node,
                        field,
                        access,
                    };
                    cases.push(Case::of_pair(pair, held));
                }
            }
        }
    }

    let mut random = Random::of("races of averages");
    cases.extend(race_sizes(RANDOM_RACES).map(|size| Case::random(size, &mut random)));
    cases
}

fn random_call(random: &mut Random) -> Call {
    let node = random.below(NAMES.len());
    let peer = random.below(NAMES.len());
    match random.below(6) {
        0 => Call::Average(node),
        1 => Call::SetValue(node),
        2 | 3 => Call::DroppedExchange {
            node,
            peer,
            turns: random.below(4),
        },
        _ => Call::Exchange(node, peer),
    }
}

impl Case {
    /// Adds a third exchange to the pair, which can close a cycle of three nodes.
    fn of_pair([first, second]: [Call; 2], held: HeldLock) -> Self {
        Self {
            values: [16.0, 32.0, 80.0],
            weights: [1.0; 3],
            new_value: 8.0,
            held: vec![held],
            calls: vec![first, second, Call::Exchange(C, A)],
            schedule: Schedule::RoundRobin,
        }
    }

    fn random(size: usize, random: &mut Random) -> Self {
        let unit = random.pick(&UNITS);
        let mut held = Vec::new();
        for node in [A, B, C] {
            if random.below(3) > 0 {
                held.push(HeldLock {
                    node,
                    field: random.pick(&FIELDS),
                    access: random.pick(&Access::BOTH),
                });
            }
        }
        Self {
            values: NAMES.map(|_| random.pick(&[-90.0, -10.0, 0.0, 25.0, 70.0]) * unit),
            weights: NAMES.map(|_| random.pick(&WEIGHTS)),
            new_value: unit,
            held,
            calls: (0..size).map(|_| random_call(random)).collect(),
            schedule: Schedule::Random {
                seed: random.next(),
            },
        }
    }

    fn start_nodes(&self) -> [AggregateGossip; 3] {
        [A, B, C].map(|node| {
            AggregateGossip::with_weight(NAMES[node].into(), self.values[node], self.weights[node])
        })
    }

    fn run(&self, nodes: &[AggregateGossip; 3]) -> Overlap {
        let mut race = Race::default();
        for held in &self.held {
            let node = &nodes[held.node];
            let (field, lock) = match held.field {
                Field::LocalValue => ("local_value", &node.local_value),
                Field::Estimate => ("estimate", &node.estimate),
                Field::Weight => ("weight", &node.weight),
            };
            race.hold(&format!("{}.{field}", node.node_id), lock, held.access);
        }

        for &call in &self.calls {
            match call {
                Call::Exchange(node, peer) => race.add(
                    format!("{}.exchange({})", NAMES[node], NAMES[peer]),
                    nodes[node].exchange(&nodes[peer]),
                ),
                Call::DroppedExchange { node, peer, turns } => race.add(
                    format!("{}.exchange({}) (dropped early)", NAMES[node], NAMES[peer]),
                    drop_after(turns, nodes[node].exchange(&nodes[peer])),
                ),
                Call::SetValue(node) => race.add(
                    format!("{}.set_value({:?})", NAMES[node], self.new_value),
                    nodes[node].set_value(self.new_value),
                ),
                Call::Average(node) => race.add(
                    format!("{}.cluster_average()", NAMES[node]),
                    nodes[node].cluster_average(),
                ),
            }
        }
        race.run(self.schedule)
    }

    fn check_sum(&self) {
        let nodes = self.start_nodes();
        let mut expected = sum_of_estimates(&nodes);
        for node in [A, B, C] {
            if self.calls.contains(&Call::SetValue(node)) {
                expected += self.new_value - self.values[node];
            }
        }

        let overlap = self.run(&nodes);
        if !overlap.all_returned {
            // `all_calls_return` reports this.
            return;
        }

        let actual = sum_of_estimates(&nodes);
        // `new_value` is positive, and has the same scale as the other values.
        let rounding = 1e-10 * self.new_value;
        check(
            (actual - expected).abs() < rounding,
            &format!(
                "the sum of the estimates of a, b and c, at first {:?} with the weights {:?}, \
                 after {}",
                self.values, self.weights, overlap.calls
            ),
            &actual,
            &format!(
                "{expected:?}, because only `set_value` changes the sum, by the difference \
                 between the new and the old value (1.6)"
            ),
        );
    }
}

async fn drop_after(turns: usize, call: impl Future<Output = ()>) {
    let timeout = async {
        for _ in 0..turns {
            yield_now().await;
        }
    };
    tokio::select! {
        biased;
        () = call => {}
        () = timeout => {}
    }
}
