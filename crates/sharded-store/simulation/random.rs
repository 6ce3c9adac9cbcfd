//! Draws a plan from a seed: a store, its clients' requests, and the times at which faults strike.
//!
//! Nothing here knows a design. Testbed draws the faults of the network, the pauses and the
//! restarts. This file adds the faults that only the store has: deposed leaders, clients that never
//! return, and groups that are switched off.
//!
//! The functions take times in milliseconds. A value that a list repeats is picked more often.

use testbed::Random;

use super::layout::Layout;
use super::plan::{Call, FaultKind, Mix, Plan};
use super::scenarios::Stage;
use super::workload::{time, workload};
use crate::{GroupId, Key, Request, Shard};

/// Returns whether the faults of this seed last for more than ten seconds, so that timeouts expire
/// and the pauses between retries grow. Such runs are rare, because each takes as many steps as ten
/// others.
pub(crate) fn is_long(seed: u64) -> bool {
    seed.is_multiple_of(64)
}

/// How long the faults of a short run last, in ms.
const SHORT_WINDOWS: [u64; 19] = [
    300, 300, 300, 400, 400, 400, 400, 400, 600, 600, 600, 600, 600, 900, 900, 900, 1_500, 2_000,
    5_000,
];
/// How long the faults of a long run last at least, in seconds.
const LONG_WINDOWS: [u64; 8] = [11, 13, 16, 20, 25, 32, 45, 64];

/// Draws a store. Most have few shards, so that requests, moves and old messages often concern the
/// same shard.
fn draw_layout(stage: Stage, random: &mut Random) -> Layout {
    let (groups, shards) = match stage {
        Stage::OneGroup => (1, 1 + random.below(2)),
        _ if random.below(24) == 0 => (2 + random.below(3), random.pick(&[6, 16])),
        Stage::Moves => (2 + random.below(2), random.pick(&[1, 1, 2, 2, 3])),
        Stage::AcrossGroups => (random.pick(&[2, 2, 3]), random.pick(&[2, 2, 3, 4])),
        Stage::Both => (random.pick(&[2, 3, 3]), random.pick(&[2, 2, 2, 3])),
    };

    // The shards are usually dealt out to the groups in turn.
    let groups: Vec<_> = (1..=groups as GroupId).collect();
    let first = random.below(groups.len());
    let mut owners: Vec<_> = (0..shards)
        .map(|shard| groups[(first + shard) % groups.len()])
        .collect();
    if stage.has_moves() && random.below(4) == 0 {
        owners.fill_with(|| random.pick(&groups));
    }
    Layout {
        clients: random.pick(&[3, 4, 4, 5, 5]),
        ..Layout::new(&groups, &owners)
    }
}

/// Draws a store and its requests, under all the faults that the handout allows.
pub(crate) fn random_plan(stage: Stage, seed: u64) -> Plan {
    let random = &mut Random::from_seed(!seed);
    let mut window = draw_window(seed, random);

    // Some runs deliver old messages again during their last request. That matters most for moves.
    let replay_one_in = if stage == Stage::Moves { 2 } else { 4 };
    let is_replay = random.below(replay_one_in) == 0;

    // The requests start within `span`.
    let span = if is_replay || is_long(seed) {
        random.pick(&[300, 500, 700])
    } else {
        window * random.pick(&[2, 4, 6, 8]) / 8
    };
    let mut plan = workload(stage, draw_layout(stage, random), seed, span);
    let departures_in_four = if is_replay { 3 } else { 2 };
    if stage.has_moves() && random.below(4) < departures_in_four {
        add_departure(&mut plan, is_replay.then_some(span + 100), random);
    }

    // The faults end within `window`.
    if is_replay && !is_long(seed) {
        window = add_replay(&mut plan, window.min(600), random);
    } else {
        add_network_faults(&mut plan, window, random);
    }
    add_deposed_leaders(&mut plan, window, random);
    let crashes = random.pick(&[0, 0, 0, 0, 0, 0, 1, 1, 2, 4]);
    add_client_crashes(&mut plan, crashes, window, random);

    add_final_writes(&mut plan, window + 60);
    plan
}

/// Draws how long the faults of a run last.
fn draw_window(seed: u64, random: &mut Random) -> u64 {
    if is_long(seed) {
        // The window is up to a quarter longer, so that it ends at any point between two retries.
        let seconds = random.pick(&LONG_WINDOWS);
        seconds * (1_000 + time(random, 250))
    } else {
        random.pick(&SHORT_WINDOWS)
    }
}

/// Has the last client write both keys of each shard, because a leaked lock may block only writes.
fn add_final_writes(plan: &mut Plan, at: u64) {
    let shards = plan.layout.setup.owners.len() as Key;
    for shard in 0..shards {
        plan.write(at, plan.layout.clients, &[shard, shard + shards]);
    }
}

/// Has the groups without a shard switched off after the last move. Usually that is a new move of
/// all shards to one group, which starts at the time `at`, or else right after the last move so
/// far.
fn add_departure(plan: &mut Plan, at: Option<u64>, random: &mut Random) {
    plan.retires_groups = true;
    let last = plan.calls.iter().rfind(|call| call.is_move());
    let client = last.map_or(1, |call| call.client);
    let at = at.or(last.map(start_ms)).unwrap_or(0);

    let group = random.pick(&plan.layout.setup.groups);
    let shards = 0..plan.layout.setup.owners.len();
    let targets: Vec<(Shard, GroupId)> = shards.map(|shard| (shard, group)).collect();
    let other = 1 + random.next() % (plan.layout.clients - 1);
    let mover_count = random.pick(&[0, 1, 1, 1, 2]);
    for &mover in &[client, other][..mover_count] {
        plan.move_shards(at, mover, &targets);
    }

    // If moves have competed, only this answer tells which groups are left without a shard.
    plan.ask(at, client, Request::Owners);
    plan.calls.sort_by_key(|call| call.at);
}

fn start_ms(call: &Call) -> u64 {
    call.at.as_millis() as u64
}

/// Returns a time in the middle of a request, which is at least 50 ms before the end of the
/// `window`.
fn time_during(call: &Call, window: u64, random: &mut Random) -> u64 {
    let max_delay = random.pick(&[15, 40, 80]);
    (start_ms(call) + time(random, max_delay)).min(window - 50)
}

/// Adds faults that are over after `window` ms, and that begin with some of the requests.
pub(crate) fn add_network_faults(plan: &mut Plan, window: u64, random: &mut Random) {
    if random.below(3) == 0 {
        let at = time_during(&random.pick(&plan.calls), window, random);
        plan.add_fault(at, window - at, FaultKind::Random(Mix::All));
    }
    for _ in 0..random.pick(&[1, 1, 1, 2, 3]) {
        let at = start_ms(&random.pick(&plan.calls)).min(window - 100);
        plan.add_fault(at, window - at, FaultKind::Random(Mix::Obstacles));
    }
    for _ in 0..random.pick(&[0, 1, 1, 2]) {
        let call_start = start_ms(&random.pick(&plan.calls)).min(window - 100);
        let at = random.pick(&[0, call_start]);
        let lasting = (window - at) * random.pick(&[4, 7, 9, 10]) / 10;
        plan.add_fault(at, lasting, FaultKind::Random(Mix::Copies));
    }
}

/// Holds up the last request for the time `lasting`, and meanwhile delivers the messages of the
/// earlier requests again. Returns when these faults end.
fn add_replay(plan: &mut Plan, lasting: u64, random: &mut Random) -> u64 {
    let at = plan.calls.last().map_or(0, start_ms);
    for _ in 0..random.pick(&[1, 2, 3]) {
        plan.add_fault(at, lasting, FaultKind::Random(Mix::Obstacles));
    }
    let copies_end = at + 80 + time(random, lasting - 80);
    plan.add_fault(0, copies_end, FaultKind::Random(Mix::Copies));
    at + lasting
}

/// Deposes some leaders until the end of the `window` at the latest.
pub(crate) fn add_deposed_leaders(plan: &mut Plan, window: u64, random: &mut Random) {
    for _ in 0..random.pick(&[0, 0, 1, 2, 3]) {
        let at = time_during(&random.pick(&plan.calls), window, random);
        let group = 1 + random.next() % plan.layout.servers().end();
        let mut followers: Vec<_> = (1..=plan.layout.size()).collect();
        followers.retain(|node| *node != group && random.below(2) == 0);

        let kinds = [
            FaultKind::Depose(group, followers),
            FaultKind::TwoLeaders(group),
        ];
        let lasting = (window - at) / random.pick(&[1, 1, 3]);
        plan.add_fault(at, lasting, random.pick(&kinds));
    }
}

/// Crashes the clients of up to `count` consecutive calls, so that the work of one may be left
/// waiting behind another's.
pub(crate) fn add_client_crashes(plan: &mut Plan, count: usize, window: u64, random: &mut Random) {
    let first = random.below(plan.calls.len());
    for call in plan.calls.clone().iter().skip(first).take(count) {
        let client = plan.layout.client(call.client);
        let at = time_during(call, window, random);
        plan.add_fault(at, 0, FaultKind::Stop(client));
    }
}
