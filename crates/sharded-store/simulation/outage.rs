//! Draws plans for the tests of availability. Each ends with an outage from which the store never recovers.

use testbed::{NodeId, Random, ms};

use super::history::keys_of;
use super::layout::Layout;
use super::plan::{Fault, FaultKind, Mix, Plan};
use super::random::{add_deposed_leaders, add_network_faults, add_replay};
use super::scenarios::Stage;
use super::workload::{Requests, time, workload};
use crate::{CONTROLLER, GroupId, Key};

/// Draws one of two kinds of plan. The first checks that a group can serve its shards alone, whatever happened earlier. The
/// second checks that requests which are held up do not block other shards.
pub(crate) fn plan_with_outage(seed: u64) -> Plan {
    let random = &mut Random::from_seed(!seed);
    let groups = Vec::from_iter(1..=random.pick::<GroupId>(&[2, 3, 3]));
    let has_history = random.below(2) == 0;
    let shards = 0..random.pick(if has_history { &[2, 2, 3] } else { &[4, 6, 9] });
    let mut owners = Vec::from_iter(shards.map(|_| random.pick(&groups)));
    owners[..2].copy_from_slice(&random.pick(&[[1, 2], [2, 1]]));
    match has_history {
        true => outage_after_a_history(Layout::new(&groups, &owners), seed, random),
        false => outage_with_blockers(Layout::new(&groups, &owners), seed, random),
    }
}

/// Requests meet faults, shards move, and client 1 learns their owners. Later, the groups stop or lose contact with
/// each other, and usually the controller stops too.
fn outage_after_a_history(layout: Layout, seed: u64, random: &mut Random) -> Plan {
    let (groups, shards) = (layout.setup.groups.clone(), layout.setup.owners.len());
    let stage = random.pick(&[Stage::AcrossGroups, Stage::Both]);
    let rounds = random.pick(&[0, 0, 2, 2, 2]);
    let mut plan = match rounds {
        0 => workload(stage, layout, seed, 200),
        _ => Plan::new(layout, seed),
    };
    let (mut requests, mut at) = (Requests::new(stage, &plan.layout, random), 200);
    let mut owners = plan.layout.setup.owners.clone();
    let mut spared = random.pick(&groups);
    for round in 0..rounds {
        let shard = random.below(shards);
        let others = groups.iter().filter(|group| **group != owners[shard]);
        owners[shard] = random.pick(&Vec::from_iter(others.copied()));
        if round == 0 || random.below(2) == 0 {
            spared = owners[shard];
        }
        plan.move_shards(at, random.pick(&[1, 2]), &[(shard, owners[shard])]);
        at += 150;
        plan.read(at, 1, &[shard as Key]);
        at += 250;
    }
    match random.below(3) {
        0 => plan.ask(at, 1, requests.draw(&plan, random)),
        _ => plan.read(at, 1, &[random.below(shards) as Key]),
    }
    match random.below(if rounds == 0 { 3 } else { 6 }) {
        0 => {
            add_network_faults(&mut plan, at + 100, random);
            add_deposed_leaders(&mut plan, at + 100, random);
        }
        1 => plan.add_fault(0, at + 300, FaultKind::Random(Mix::Copies)),
        _ => {
            add_replay(&mut plan, 400, random);
        }
    }

    let spared = plan.layout.group(spared);
    let keeps_controller = random.below(6) == 0;
    let mut servers = Vec::from_iter(plan.layout.servers());
    servers.retain(|node| *node != plan.layout.group(CONTROLLER) || !keeps_controller);
    for &node in servers.iter().filter(|node| **node != spared) {
        let is_stopped = node == plan.layout.group(CONTROLLER) || random.below(2) == 0;
        let others = servers.iter().filter(|other| **other != node);
        let cuts = others.flat_map(|other| [(node, *other), (*other, node)]);
        match is_stopped {
            true => add_fault(&mut plan, 0, FaultKind::Stop(node)),
            false => cuts.for_each(|link| add_fault(&mut plan, 0, FaultKind::Cut(link))),
        }
    }
    // Some probes start after a minute, when any lease or cached owner has expired.
    let wait = if random.below(8) == 0 { 65_000 } else { 100 };
    add_probes(&mut plan, wait, random);
    plan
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

    // A second fault often strikes in the middle of a request.
    let mut survivors = Vec::from_iter(layout.servers());
    let mut victims: Vec<NodeId> = vec![survivors.remove(1 + random.below(survivors.len() - 1))];
    if random.below(if moves > 0 { 4 } else { 3 }) < if moves > 0 { 1 } else { 2 } {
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
