//! Draws plans for the tests of availability. Each ends with an outage from which the store never recovers.

use testbed::{NodeId, Random, ms};

use super::history::keys_of;
use super::layout::Layout;
use super::plan::{Fault, FaultKind, Mix, Plan};
use super::random::{add_deposed_leaders, add_network_faults};
use super::scenarios::Stage;
use super::workload::{Requests, time, workload};
use crate::{CONTROLLER, GroupId, Key};

/// Draws one of three kinds of plan. The first two check that a group can serve its shards alone, after random faults or
/// after moves. The third checks that requests which are held up do not block other shards.
pub(crate) fn plan_with_outage(seed: u64) -> Plan {
    let random = &mut Random::from_seed(!seed);
    let groups = Vec::from_iter(1..=random.pick::<GroupId>(&[2, 3, 3]));
    let kind = random.below(4);
    let shards = 0..random.pick(if kind < 2 { &[2, 2, 3] } else { &[4, 6, 9] });
    let mut owners = Vec::from_iter(shards.map(|_| random.pick(&groups)));
    owners[..2].copy_from_slice(&random.pick(&[[1, 2], [2, 1]]));
    let layout = Layout::new(&groups, &owners);
    match kind {
        0 => alone_after_faults(layout, seed, random),
        1 => alone_after_moves(layout, seed, random),
        _ => outage_with_blockers(layout, seed, random),
    }
}

/// The faults must leave nothing behind that only another group can clear.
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

/// Client 1 follows two moves, and then old messages arrive again. The client must still know the owners.
fn alone_after_moves(layout: Layout, seed: u64, random: &mut Random) -> Plan {
    let (groups, mut owners) = (layout.setup.groups.clone(), layout.setup.owners.clone());
    let mut plan = Plan::new(layout, seed);
    let mut targets = Vec::new();
    for at in [0, 600, 1_200] {
        let shard = random.below(owners.len());
        if at > 0 {
            let others = groups.iter().filter(|group| **group != owners[shard]);
            owners[shard] = random.pick(&Vec::from_iter(others.copied()));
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
        1 => plan.move_shards(1_800, 1, &[(shard, random.pick(&groups))]),
        _ => plan.read(1_800, 1, &[shard as Key]),
    }
    let owner = plan.layout.group(owners[shard]);
    plan.add_fault(1_800, 90, FaultKind::Pause(owner));
    plan.add_fault(0, 1_830 + time(random, 70), FaultKind::Random(Mix::Copies));
    leave_alone(&mut plan, random.pick(&targets), random);
    plan
}

/// Adds an outage in which the other groups stop or lose contact with each other. Usually the controller stops too.
fn leave_alone(plan: &mut Plan, group: GroupId, random: &mut Random) {
    let (spared, controller) = (plan.layout.group(group), plan.layout.group(CONTROLLER));
    let keeps_controller = random.below(6) == 0;
    let mut servers = Vec::from_iter(plan.layout.servers());
    servers.retain(|node| *node != controller || !keeps_controller);
    for &node in servers.iter().filter(|node| **node != spared) {
        if node == controller || random.below(4) > 0 {
            add_fault(plan, 0, FaultKind::Stop(node));
            continue;
        }
        for &other in servers.iter().filter(|other| **other != node) {
            add_fault(plan, 0, FaultKind::Cut((node, other)));
            add_fault(plan, 0, FaultKind::Cut((other, node)));
        }
    }
    // Some probes start after a minute, when any lease or cached owner has expired.
    let wait = if random.below(12) == 0 { 65_000 } else { 100 };
    add_probes(plan, wait, random);
}

/// Up to four clients start requests just as one or two groups fail.
fn outage_with_blockers(layout: Layout, seed: u64, random: &mut Random) -> Plan {
    let mut plan = Plan::new(layout.clone(), seed);
    plan.has_jitter = true;
    let mut requests = Requests::new(Stage::Both, &layout, random);
    (requests.wide, requests.width) = (4, 2);
    // After an earlier move, the clients have to look for owners during the outage.
    if random.below(3) == 0 {
        plan.ask(0, 1, requests.draw_move(&layout.setup.groups, 3, random));
    }
    let (first, count) = (plan.calls.len(), random.pick(&[1, 1, 2, 3, 4]));
    let moves = random.pick(&[0, 0, 0, 1, 1, 2]).min(count);
    // The transactions are often alike, which leaves more shards for the probes.
    let (mut request_seed, are_alike) = (random.next(), random.below(3) > 0);
    let mut at = 1;
    for client in 1..=count {
        let request = match client + moves > count {
            true => requests.draw_move(&layout.setup.groups, random.pick(&[1, 3, 12]), random),
            false => requests.draw_transaction(&plan, &mut Random::from_seed(request_seed)),
        };
        plan.ask(at, client, request);
        at += time(random, 50);
        request_seed = if are_alike {
            request_seed
        } else {
            random.next()
        };
    }
    plan.outage.blockers = plan.calls.split_off(first);

    // One group always fails. The later of two faults often strikes in the middle of a request.
    let mut survivors = Vec::from_iter(layout.servers());
    let mut victims: Vec<NodeId> = vec![survivors.remove(1 + random.below(survivors.len() - 1))];
    let has_second_victim = match moves {
        0 => random.below(3) < 2,
        _ => random.below(4) == 0,
    };
    if has_second_victim {
        // The second victim is usually the controller, which is the first of the survivors.
        let place = random.below(survivors.len()) * random.below(2);
        victims.insert(random.below(2), survivors.remove(place));
    }
    for (node, at) in victims.into_iter().zip([0, time(random, 60)]) {
        let (survivor, client) = (random.pick(&survivors), layout.client(1));
        let other = random.pick(&[survivor, survivor, client]);
        let kind = match random.below(6) {
            0 => FaultKind::Cut((node, other)),
            1 => FaultKind::Cut((other, node)),
            _ => FaultKind::Stop(node),
        };
        add_fault(&mut plan, at, kind);
    }
    let wait = match random.below(30) {
        0 => 65_000,
        _ => random.pick(&[300, 300, 1_500]),
    };
    add_probes(&mut plan, at + wait, random);
    plan
}

fn add_fault(plan: &mut Plan, at: u64, kind: FaultKind) {
    let (at, lasting) = (ms(at), ms(0));
    plan.outage.faults.push(Fault { at, lasting, kind });
}

/// Adds transactions on the shards that no transaction among the blockers names.
fn add_probes(plan: &mut Plan, at: u64, random: &mut Random) {
    let mut keys = Vec::from_iter(0..plan.layout.setup.owners.len() as Key);
    for blocker in &plan.outage.blockers {
        let named = keys_of(&blocker.request);
        keys.retain(|key| {
            named
                .iter()
                .all(|other| plan.layout.shard_of(*other) as Key != *key)
        });
    }
    let first = plan.calls.len();
    for _ in 0..(5 * keys.len()).min(20) {
        let named = [(); 2].map(|()| random.pick(&keys));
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
