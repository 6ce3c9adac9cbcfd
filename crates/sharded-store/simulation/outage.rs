//! Draws plans for the tests of availability. Each ends with an outage from which the store never
//! recovers.

use testbed::{NodeId, Random, ms};

use super::history::keys_of;
use super::layout::Layout;
use super::plan::{Call, Fault, FaultKind, Mix, Plan};
use super::random::{add_deposed_leaders, add_network_faults};
use super::scenarios::Stage;
use super::workload::{Requests, time, workload};
use crate::{CONTROLLER, GroupId, Key};

/// Some probes wait this many milliseconds, so that any lease or cached owner has expired.
const LONG_WAIT: u64 = 65_000;
const PROBES_PER_SHARD: usize = 5;
const MAX_PROBES: usize = 20;

/// Draws one of three kinds of plan. The first two check that a group can serve its shards alone,
/// after random faults or after moves. The third checks that requests which are held up do not
/// block other shards.
pub(crate) fn plan_with_outage(seed: u64) -> Plan {
    let random = &mut Random::from_seed(!seed);
    let groups: Vec<_> = (1..=random.pick::<GroupId>(&[2, 3, 3])).collect();
    match random.below(4) {
        0 => alone_after_faults(draw_layout(&groups, &[2, 2, 3], random), seed, random),
        1 => alone_after_moves(draw_layout(&groups, &[2, 2, 3], random), seed, random),
        _ => outage_with_blockers(draw_layout(&groups, &[4, 6, 9], random), seed, random),
    }
}

/// Draws a store with one of these numbers of shards. Groups 1 and 2 each own at least one.
fn draw_layout(groups: &[GroupId], shard_counts: &[usize], random: &mut Random) -> Layout {
    let shards = random.pick(shard_counts);
    let mut owners: Vec<GroupId> = (0..shards).map(|_| random.pick(groups)).collect();
    owners[..2].copy_from_slice(&random.pick(&[[1, 2], [2, 1]]));
    Layout::new(groups, &owners)
}

/// Isolates a group after random faults, which must leave nothing behind that only another group
/// can clear.
fn alone_after_faults(layout: Layout, seed: u64, random: &mut Random) -> Plan {
    let stage = random.pick(&[Stage::AcrossGroups, Stage::Both]);
    let mut plan = workload(stage, layout, seed, 300);
    plan.add_fault(0, 800, FaultKind::Random(Mix::Copies));
    if random.below(2) == 0 {
        add_network_faults(&mut plan, 500, random);
        add_deposed_leaders(&mut plan, 500, random);
    }
    let group = random.pick(&plan.layout.setup.groups);
    leave_alone(&mut plan, group, random);
    plan
}

/// Client 1 follows two moves, and then old messages arrive again. The client must still know the
/// owners.
fn alone_after_moves(layout: Layout, seed: u64, random: &mut Random) -> Plan {
    const LAST_REQUEST: u64 = 1_800;

    let groups = layout.setup.groups.clone();
    let mut owners = layout.setup.owners.clone();
    let mut plan = Plan::new(layout, seed);
    let mut targets = Vec::new();
    for at in [0, 600, 1_200] {
        let shard = random.below(owners.len());
        if at > 0 {
            let mut others = groups.clone();
            others.retain(|group| *group != owners[shard]);
            owners[shard] = random.pick(&others);
            plan.move_shards(at - 150, random.pick(&[1, 2]), &[(shard, owners[shard])]);
            targets.push(owners[shard]);
        }
        plan.read(at, 1, &[shard as Key]);
        // A client that has to wait may ask other groups where the shard is.
        if random.below(2) == 0 {
            let owner = plan.layout.group(owners[shard]);
            plan.add_fault(at, 350, FaultKind::Pause(owner));
        }
    }

    // The copies arrive while the client is idle, is moving a shard, or is waiting for a read.
    let shard = random.below(owners.len());
    match random.below(4) {
        0 => {}
        1 => plan.move_shards(LAST_REQUEST, 1, &[(shard, random.pick(&groups))]),
        _ => plan.read(LAST_REQUEST, 1, &[shard as Key]),
    }
    let owner = plan.layout.group(owners[shard]);
    plan.add_fault(LAST_REQUEST, 90, FaultKind::Pause(owner));
    let copies_end = LAST_REQUEST + 30 + time(random, 70);
    plan.add_fault(0, copies_end, FaultKind::Random(Mix::Copies));
    leave_alone(&mut plan, random.pick(&targets), random);
    plan
}

/// Adds an outage in which the other groups stop or lose contact with each other. Usually the
/// controller stops too.
fn leave_alone(plan: &mut Plan, group: GroupId, random: &mut Random) {
    let spared = plan.layout.group(group);
    let controller = plan.layout.group(CONTROLLER);
    let keeps_controller = random.below(6) == 0;
    let mut servers: Vec<_> = plan.layout.servers().collect();
    servers.retain(|node| *node != controller || !keeps_controller);
    for &node in servers.iter().filter(|node| **node != spared) {
        if node == controller || random.below(4) > 0 {
            add_permanent_fault(plan, 0, FaultKind::Stop(node));
            continue;
        }
        for &other in servers.iter().filter(|other| **other != node) {
            add_permanent_fault(plan, 0, FaultKind::Cut((node, other)));
            add_permanent_fault(plan, 0, FaultKind::Cut((other, node)));
        }
    }

    let wait = if random.below(12) == 0 {
        LONG_WAIT
    } else {
        100
    };
    add_probes(plan, wait, random);
}

/// Up to four clients start requests just as one or two groups fail.
fn outage_with_blockers(layout: Layout, seed: u64, random: &mut Random) -> Plan {
    let mut plan = Plan::new(layout, seed);
    plan.has_jitter = true;
    let blockers_end = add_blockers(&mut plan, random);
    fail_groups(&mut plan, random);

    let wait = match random.below(30) {
        0 => LONG_WAIT,
        _ => random.pick(&[300, 300, 1_500]),
    };
    add_probes(&mut plan, blockers_end + wait, random);
    plan
}

/// Adds the requests that the outage may hold up: first transactions, and then moves. Returns a
/// time by which all have started.
fn add_blockers(plan: &mut Plan, random: &mut Random) -> u64 {
    let groups = plan.layout.setup.groups.clone();
    let mut requests = Requests::new(Stage::Both, &plan.layout, random);
    // Most blockers span a few shards, so that they hold some while they wait for others.
    requests.wide = 4;
    requests.width = 2;
    // After an earlier move, the clients have to look for owners during the outage.
    if random.below(3) == 0 {
        plan.ask(0, 1, requests.draw_move(&groups, 3, random));
    }

    let first = plan.calls.len();
    let count = random.pick(&[1, 1, 2, 3, 4]);
    let moves = random.pick(&[0, 0, 0, 1, 1, 2]).min(count);
    // The transactions are often alike, which leaves more shards for the probes.
    let mut request_seed = random.next();
    let are_alike = random.below(3) > 0;
    let mut at = 1;
    for client in 1..=count {
        let request = if client <= count - moves {
            requests.draw_transaction(plan, &mut Random::from_seed(request_seed))
        } else {
            requests.draw_move(&groups, random.pick(&[1, 3, 12]), random)
        };
        plan.ask(at, client, request);
        at += time(random, 50);
        if !are_alike {
            request_seed = random.next();
        }
    }
    plan.outage.blockers = plan.calls.split_off(first);
    at
}

/// Adds an outage in which one or two groups stop or lose a link.
fn fail_groups(plan: &mut Plan, random: &mut Random) {
    // The controller has index 0. It is never the only victim, but usually the additional one.
    let mut survivors: Vec<NodeId> = plan.layout.servers().collect();
    let index = 1 + random.below(survivors.len() - 1);
    let mut victims = vec![survivors.remove(index)];
    let has_second_victim = if plan.outage.blockers.iter().any(Call::is_move) {
        random.below(4) == 0
    } else {
        random.below(3) < 2
    };
    if has_second_victim {
        let any_index = random.below(survivors.len());
        let victim = survivors.remove(random.pick(&[0, any_index]));
        victims.insert(random.below(2), victim);
    }

    // The later of two faults often strikes in the middle of a request.
    let client = plan.layout.client(1);
    for (node, at) in victims.into_iter().zip([0, time(random, 60)]) {
        let survivor = random.pick(&survivors);
        let other = random.pick(&[survivor, survivor, client]);
        let kind = match random.below(6) {
            0 => FaultKind::Cut((node, other)),
            1 => FaultKind::Cut((other, node)),
            _ => FaultKind::Stop(node),
        };
        add_permanent_fault(plan, at, kind);
    }
}

fn add_permanent_fault(plan: &mut Plan, at: u64, kind: FaultKind) {
    plan.outage.faults.push(Fault {
        at: ms(at),
        lasting: ms(0),
        kind,
    });
}

/// Adds transactions on the shards that no transaction among the blockers names.
fn add_probes(plan: &mut Plan, at: u64, random: &mut Random) {
    // The probes use the first key of each shard, which equals the shard's number.
    let mut keys: Vec<_> = (0..plan.layout.setup.owners.len() as Key).collect();
    for blocker in &plan.outage.blockers {
        for named in keys_of(&blocker.request) {
            let blocked = plan.layout.shard_of(named) as Key;
            keys.retain(|key| *key != blocked);
        }
    }

    let first = plan.calls.len();
    for _ in 0..(PROBES_PER_SHARD * keys.len()).min(MAX_PROBES) {
        let named = [random.pick(&keys), random.pick(&keys)];
        let named = &named[..random.pick(&[1, 1, 2])];
        let client = random.pick(&[1, 1, 1, 2, 3, 4, 5, 5]);
        match random.below(4) {
            0 => plan.read(at, client, named),
            1 => plan.update(at, client, named),
            _ => plan.write(at, client, named),
        }
    }
    plan.outage.probes = plan.calls.split_off(first);
}
