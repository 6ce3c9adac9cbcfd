//! Short plans without faults. A sweep repeats each of them with a fault at every step.

use std::ops::Range;
use std::time::Duration;

use testbed::ms;

use super::layout::Layout;
use super::plan::{Plan, transaction};
use crate::{GroupId, Key, Request, Shard};

/// A stage of the handout, which decides whether shards move and whether transactions span groups.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(crate) enum Stage {
    OneGroup,
    Moves,
    AcrossGroups,
    Both,
}

impl Stage {
    pub(crate) const ALL: [Self; 4] = [Self::OneGroup, Self::Moves, Self::AcrossGroups, Self::Both];

    pub(crate) fn has_moves(self) -> bool {
        matches!(self, Self::Moves | Self::Both)
    }
}

/// A few requests, one after the other, for a sweep. A fault in one of them lasts into the next
/// ones.
pub(crate) fn script(stage: Stage, seed: u64) -> Plan {
    let mut plan = Plan::new(Layout::standard(), seed);
    match stage {
        Stage::OneGroup => {
            plan.write(0, 1, &[0, 3]);
            plan.update(30, 1, &[0]);
            plan.read(60, 2, &[0]);
            plan.update(90, 2, &[0, 3]);
            plan.write(120, 1, &[3]);
            plan.read(150, 2, &[0, 3]);
        }
        Stage::Moves => {
            plan.write(0, 1, &[0, 6]);
            plan.move_shards(20, 3, &[(0, 2)]);
            plan.write(70, 1, &[0]);
            plan.read(100, 2, &[0, 6]);
            plan.move_shards(120, 3, &[(0, 1)]);
            plan.write(170, 2, &[6]);
        }
        Stage::AcrossGroups => {
            plan.write(0, 1, &[0, 1]);
            for key in [0, 1, 0] {
                plan.read(40, 2, &[key]);
            }
            plan.update(80, 3, &[0, 1]);
            plan.update(120, 1, &[0, 1]);
            plan.read(160, 2, &[0, 1]);
        }
        Stage::Both => {
            plan.write(0, 1, &[0, 1]);
            plan.move_shards(40, 3, &[(1, 3)]);
            plan.update(90, 1, &[0, 1]);
            plan.move_shards(140, 3, &[(0, 2)]);
            plan.read(190, 2, &[0, 1]);
        }
    }
    plan
}

/// The time that the plans of [`interruptions`] and [`busy_periods`] leave for their first request.
pub(crate) const INTERRUPTED: Range<Duration> = ms(100)..ms(400);

/// Plans with one request for an outage to interrupt. Other clients then want its keys, at once and
/// after five seconds.
pub(crate) fn interruptions(stage: Stage, seed: u64) -> Vec<Plan> {
    let interrupted = |request, keys: &[Key]| {
        let mut plan = Plan::new(Layout::standard(), seed);
        plan.ask(INTERRUPTED.start.as_millis() as u64, 1, request);
        plan.write(INTERRUPTED.end.as_millis() as u64, 2, keys);
        plan.read(500, 3, keys);
        plan.write(5_500, 4, keys);
        plan
    };

    let keys = &[0, 1];
    let read = interrupted(transaction(keys, &[], &[], ""), keys);
    let update = interrupted(transaction(&[], keys, keys, "first"), keys);
    match stage {
        Stage::OneGroup => Vec::new(),
        Stage::Moves => vec![interrupted(Request::Move([(0, 2)].into()), &[0])],
        Stage::AcrossGroups => vec![read, update],
        Stage::Both => Vec::from([0, 1].map(|shard| {
            let mut plan = update.clone();
            plan.move_shards(6_000, 3, &[(shard, 3)]);
            plan
        })),
    }
}

/// Plans with one request for a very long outage to interrupt. Meanwhile client 2 makes hundreds of
/// other requests, so a design that remembers only recent requests or moves forgets one that still
/// matters.
pub(crate) fn busy_periods(stage: Stage, seed: u64) -> Vec<Plan> {
    const ROUNDS: usize = 60;
    const WRITES_PER_ROUND: usize = 10;

    // In each round, client 2 writes the `keys` repeatedly, and then makes the next of the `moves`.
    let plan = |request, keys: &[Key], moves: &[(Shard, GroupId)]| {
        let mut plan = Plan::new(Layout::standard(), seed);
        plan.ask(INTERRUPTED.start.as_millis() as u64, 1, request);
        let mut moves = moves.iter().cycle();
        for _ in 0..ROUNDS {
            for _ in 0..WRITES_PER_ROUND {
                plan.write(500, 2, keys);
            }
            if let Some(target) = moves.next() {
                plan.move_shards(500, 2, &[*target]);
            }
        }
        for call in &mut plan.calls[1..] {
            call.is_load = true;
        }
        plan
    };

    let write = |keys: &[Key]| transaction(&[], &[], keys, "first");
    let round_trip = &[(0, 3), (0, 2), (0, 1)];
    match stage {
        Stage::OneGroup => vec![plan(write(&[0]), &[6], &[])],
        Stage::Moves => vec![
            plan(write(&[0]), &[6], round_trip),
            plan(Request::Move([(0, 2)].into()), &[2], &[(3, 3), (3, 1)]),
        ],
        Stage::AcrossGroups => vec![
            plan(write(&[0, 1]), &[6], &[]),
            plan(write(&[0, 1]), &[6, 7], &[]),
        ],
        Stage::Both => vec![plan(write(&[0, 1]), &[6, 7], round_trip)],
    }
}

/// Client 3 takes all shards from group 1, which is then switched off, while the other clients
/// work.
pub(crate) fn departure(stage: Stage, seed: u64) -> Plan {
    let mut plan = Plan::new(Layout::new(&[1, 2, 3], &[1, 2, 1]), seed);
    plan.retires_groups = true;
    let (first, second): (&[Key], &[Key]) = match stage {
        Stage::Both => (&[0, 1], &[1, 2]),
        _ => (&[0], &[2]),
    };
    plan.write(0, 1, first);
    plan.write(30, 2, second);
    plan.move_shards(60, 3, &[(0, 3), (2, 3)]);
    plan.update(120, 2, second);
    plan
}
