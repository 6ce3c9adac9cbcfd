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
/// A store that is silent for so long is idle, and not waiting for a timeout.
pub(crate) const LONG_SILENCE: Duration = ms(11_000);
/// A message takes 2 ms, and a log entry 4 ms.
const ROUND_TRIP: Duration = ms(4);

/// The averages for a transaction that writes one key in each of several groups.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(crate) struct TransactionCost {
    pub(crate) messages: f64,
    pub(crate) entries: f64,
    /// Until the answer. A log entry counts as one.
    pub(crate) round_trips: f64,
}

/// Bytes for each byte of the moved shard's values.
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

/// A figure to one decimal place, and then the reference's.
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

/// Runs until no group has proposed anything for the time `silence`.
pub(crate) fn wait_until_idle(run: &mut Run<'_, Node>, silence: Duration) -> Outcome {
    let start = run.world.now();
    let mut silent_since = start;
    while run.world.now() < silent_since + silence {
        let (since, before) = (run.world.now(), total(run).proposals);
        run.run_for(ms(1_000))?;
        let count = total(run).proposals - before;
        if count > 0 && since >= start + CLEANUP {
            let text = format!(
                "{} s after the last answer and the last fault, the groups make {count} proposal(s) within a second",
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

/// What `requests` cost, less the messages that the store also sends while it is idle, and the time until their answers.
fn measure(run: &mut Run<'_, Node>, requests: Vec<Request>) -> Outcome<([f64; 4], Duration)> {
    let counts = |run: &Run<'_, Node>| {
        let sum = total(run);
        [
            sum.messages,
            sum.sent_bytes,
            sum.proposals,
            sum.proposed_bytes,
        ]
        .map(|count| count as f64)
    };
    run.run_for(CLEANUP)?;
    let (idle_time, before_idling) = (ms(2_000), counts(run));
    run.run_for(idle_time)?;
    let (start, before) = (run.world.now(), counts(run));
    let mut waited = Duration::ZERO;
    for request in requests {
        let asked = run.world.now();
        run.ask(1, request)?;
        waited += run.world.now() - asked;
        run.run_for(ms(313))?;
    }
    run.run_for(CLEANUP)?;
    let idle_share = (run.world.now() - start).div_duration_f64(idle_time);
    let mut costs = counts(run);
    for (place, cost) in costs.iter_mut().enumerate() {
        let when_idle = before[place] - before_idling[place];
        *cost -= before[place]
            + if place < 2 {
                when_idle * idle_share
            } else {
                0.0
            };
    }
    Ok((costs, waited))
}

pub(crate) fn of_transaction(run: &mut Run<'_, Node>, groups: usize) -> Outcome<TransactionCost> {
    const COUNT: f64 = 10.0;
    let keys = Vec::from_iter(0..groups as Key);
    let write = |number| transaction(&[], &[], &keys, &format!("{groups}.{number}"));
    run.ask(1, write(0))?;
    let requests = (1..=COUNT as u32).map(write).collect();
    let ([messages, _, entries, _], waited) = measure(run, requests)?;
    let round_trips = waited.div_duration_f64(ROUND_TRIP);
    Ok(cost(messages / COUNT, entries / COUNT, round_trips / COUNT))
}

/// A transaction that writes `bytes` bytes to a key.
pub(crate) fn large_write(key: Key, bytes: usize) -> Request {
    transaction(&[], &[], &[key], &"x".repeat(bytes))
}

/// Moves shard 0 back and forth between two groups, each of which has another shard that is ten times as large.
pub(crate) fn of_move(run: &mut Run<'_, Node>) -> Outcome<MoveCost> {
    for row in 0..16 {
        for (shard, bytes) in [(3, 10_000), (1, 10_000), (0, 1_000)] {
            run.ask(1, large_write(100 * 6 + 6 * row + shard, bytes))?;
        }
    }
    let targets = [2, 1, 2, 1];
    let moves = targets.map(|group| Request::Move([(0, group)].into()));
    let ([_, sent, _, logged], _) = measure(run, moves.to_vec())?;
    let moved = (targets.len() * 16 * 1_000) as f64;
    Ok(MoveCost {
        sent: sent / moved,
        logged: logged / moved,
    })
}
