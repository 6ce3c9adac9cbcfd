//! What a design costs without faults or conflicts.

use std::time::Duration;

use testbed::ms;

use super::layout::Layout;
use super::node::{Node, Tally, encode};
use super::plan::{Plan, transaction};
use super::run::Run;
use super::violation::{IDLE, Outcome, Violation};
use crate::{GroupId, Key, Request};

/// How long a store may clean up after its last request.
pub(crate) const CLEANUP: Duration = ms(5_000);
/// A store that is silent for this long is idle, and not waiting for a timeout.
pub(crate) const LONG_SILENCE: Duration = ms(11_000);
/// A message takes 2 ms, and a log entry 4 ms.
const ROUND_TRIP: Duration = ms(4);
/// How long an idle store is watched to measure its background traffic.
const IDLE_SAMPLE: Duration = ms(2_000);
/// The pause after each measured request. It is not a multiple of a tick, so the requests start at
/// different points between two ticks.
const REQUEST_GAP: Duration = ms(313);
/// The number of values in a shard whose move is measured (1.8).
pub(crate) const SHARD_VALUES: u64 = 16;
/// The size of each value in a shard whose move is measured (1.8).
pub(crate) const VALUE_BYTES: usize = 1_000;

/// The averages for a transaction that writes one key in each of several groups.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(crate) struct TransactionCost {
    pub(crate) messages: f64,
    pub(crate) entries: f64,
    /// The round trips until the answer. A log entry counts as one.
    pub(crate) round_trips: f64,
}

/// The cost of a move, in bytes for each byte of the moved shard's values.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(crate) struct MoveCost {
    pub(crate) sent: f64,
    pub(crate) logged: f64,
}

const fn cost(messages: f64, entries: f64, round_trips: f64) -> TransactionCost {
    TransactionCost {
        messages,
        entries,
        round_trips,
    }
}

/// The figures of the reference solution, on one, two and three groups.
pub(crate) const REFERENCE_TRANSACTIONS: [TransactionCost; 3] = [
    cost(2.0, 1.0, 2.0),
    cost(6.0, 5.0, 5.0),
    cost(10.0, 9.0, 8.0),
];
pub(crate) const REFERENCE_MOVE: MoveCost = MoveCost {
    sent: 1.0,
    logged: 1.0,
};

/// Formats a figure to one decimal place, followed by the reference's in brackets.
fn compare(own: f64, reference: f64) -> String {
    format!("{} ({reference})", (own * 10.0).round() / 10.0)
}

pub(crate) fn compare_transaction(groups: usize, own: TransactionCost) -> String {
    let reference = REFERENCE_TRANSACTIONS[groups - 1];
    format!(
        "a write in {}: {} messages, {} log entries, {} round trips",
        ["1 group", "2 groups", "3 groups"][groups - 1],
        compare(own.messages, reference.messages),
        compare(own.entries, reference.entries),
        compare(own.round_trips, reference.round_trips)
    )
}

pub(crate) fn compare_move(own: MoveCost) -> String {
    format!(
        "a move: {} bytes sent and {} logged for each byte of the shard",
        compare(own.sent, REFERENCE_MOVE.sent),
        compare(own.logged, REFERENCE_MOVE.logged)
    )
}

/// The plan of a run in which costs are measured.
pub(crate) fn plan(seed: u64) -> Plan {
    let mut plan = Plan::new(Layout::standard(), seed);
    plan.layout.encodes = true;
    plan
}

fn total(run: &Run<'_, Node>) -> Tally {
    let mut total = Tally::default();
    for (_, node) in run.world.nodes() {
        total.messages += node.tally.messages;
        total.proposals += node.tally.proposals;
        total.sent_bytes += node.tally.sent_bytes;
        total.proposed_bytes += node.tally.proposed_bytes;
    }
    total
}

/// The size of a group's encoded state.
pub(crate) fn state_bytes(run: &Run<'_, Node>, group: GroupId) -> usize {
    let node = run.world.get(run.layout.group(group));
    let state = node.and_then(Node::state);
    state.map_or(0, |state| encode(state).len())
}

/// Runs until no group has proposed anything for the time `silence`. Fails if one still proposes
/// after [`CLEANUP`].
pub(crate) fn wait_until_idle(run: &mut Run<'_, Node>, silence: Duration) -> Outcome {
    let start = run.world.now();
    let mut silent_since = start;
    while run.world.now() < silent_since + silence {
        let since = run.world.now();
        let before = total(run).proposals;
        run.run_for(ms(1_000))?;
        let count = total(run).proposals - before;
        if count > 0 && since >= start + CLEANUP {
            let text = format!(
                "{} s after the last answer and the last fault, the groups make {count} \
                 proposal(s) within a second",
                (since - start).as_secs()
            );
            return Err(Violation::excess(IDLE, text));
        }
        if count > 0 {
            silent_since = run.world.now();
        }
    }
    Ok(())
}

/// The total cost of some requests, including their cleanup.
struct Usage {
    messages: f64,
    sent_bytes: f64,
    proposals: f64,
    proposed_bytes: f64,
    /// How long the client waited for the answers.
    waited: Duration,
}

/// Makes the requests one by one. Messages that an idle store would also send do not count.
fn measure(run: &mut Run<'_, Node>, requests: Vec<Request>) -> Outcome<Usage> {
    run.run_for(CLEANUP)?;
    let before_idling = total(run);
    run.run_for(IDLE_SAMPLE)?;
    let before = total(run);

    let start = run.world.now();
    let mut waited = Duration::ZERO;
    for request in requests {
        let asked = run.world.now();
        run.ask(1, request)?;
        waited += run.world.now() - asked;
        run.run_for(REQUEST_GAP)?;
    }
    run.run_for(CLEANUP)?;
    let after = total(run);

    let idle_samples = (run.world.now() - start).div_duration_f64(IDLE_SAMPLE);
    let above_idle = |count: fn(Tally) -> u64| {
        let background = (count(before) as f64 - count(before_idling) as f64) * idle_samples;
        count(after) as f64 - (count(before) as f64 + background)
    };
    Ok(Usage {
        messages: above_idle(|tally| tally.messages),
        sent_bytes: above_idle(|tally| tally.sent_bytes),
        proposals: after.proposals as f64 - before.proposals as f64,
        proposed_bytes: after.proposed_bytes as f64 - before.proposed_bytes as f64,
        waited,
    })
}

/// Measures a transaction that writes one key in each of this many groups.
pub(crate) fn of_transaction(run: &mut Run<'_, Node>, groups: usize) -> Outcome<TransactionCost> {
    const COUNT: f64 = 10.0;
    let keys: Vec<_> = (0..groups as Key).collect();
    let write = |number| transaction(&[], &[], &keys, &format!("{groups}.{number}"));
    // The first write is not measured, because the client may have to look up the owners.
    run.ask(1, write(0))?;

    let requests = (1..=COUNT as u32).map(write).collect();
    let usage = measure(run, requests)?;
    Ok(TransactionCost {
        messages: usage.messages / COUNT,
        entries: usage.proposals / COUNT,
        round_trips: usage.waited.div_duration_f64(ROUND_TRIP) / COUNT,
    })
}

/// A transaction that writes `bytes` bytes to a key.
pub(crate) fn large_write(key: Key, bytes: usize) -> Request {
    transaction(&[], &[], &[key], &"x".repeat(bytes))
}

/// Moves shard 0 back and forth between two groups, each of which has another shard that is ten
/// times as large.
pub(crate) fn of_move(run: &mut Run<'_, Node>) -> Outcome<MoveCost> {
    // These rows do not overlap with the keys that `of_transaction` writes.
    const FIRST_ROW: u64 = 100;
    let shards = Layout::standard().setup.owners.len() as Key;
    for row in FIRST_ROW..FIRST_ROW + SHARD_VALUES {
        for (shard, scale) in [(3, 10), (1, 10), (0, 1)] {
            run.ask(1, large_write(shards * row + shard, scale * VALUE_BYTES))?;
        }
    }

    let targets = [2, 1, 2, 1];
    let moves = targets.map(|group| Request::Move([(0, group)].into()));
    let usage = measure(run, moves.to_vec())?;
    let moved = (targets.len() * SHARD_VALUES as usize * VALUE_BYTES) as f64;
    Ok(MoveCost {
        sent: usage.sent_bytes / moved,
        logged: usage.proposed_bytes / moved,
    })
}
