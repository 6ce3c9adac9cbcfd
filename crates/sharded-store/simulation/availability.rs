//! Checks that transactions finish during an outage whenever section 1.8 of the handout promises
//! that they do.

use std::collections::BTreeSet;
use std::time::Duration;

use testbed::{NodeId, ms};

use super::checker;
use super::history::{Operation, keys_of, label};
use super::node::Node;
use super::plan::{Call, Fault, FaultKind};
use super::run::{REQUEST_DEADLINE, Run};
use super::violation::{AVAILABLE, MOVES_HOLD_UP, Outcome, Violation};
use crate::{CONTROLLER, GroupId, Request, Shard};

/// How long the store is idle before the outage. The handout promises five seconds.
const REST: Duration = ms(5_500);

/// Carries out the plan, lets the store rest, and then checks it during the plan's outage.
pub(crate) fn check(run: &mut Run<'_, Node>) -> Outcome {
    run.complete()?;
    let outage = run.outage.clone();
    let mut probes = outage.probes;
    probes.retain(|probe| must_finish(run, probe));
    let Some(wait) = probes.first().map(|probe| probe.at) else {
        return Ok(());
    };

    run.run_for(REST)?;
    let began = run.world.now();
    let first_probe = began + wait;
    // The outage counts as a fault, and so raises the limit on steps.
    run.network.borrow_mut().calm_from = first_probe + REQUEST_DEADLINE;
    for call in outage.blockers.iter().chain(&probes) {
        let at = began + call.at;
        run.add(Call { at, ..call.clone() });
    }
    for fault in &outage.faults {
        run.run_for(began + fault.at - run.world.now())?;
        inject(run, fault);
    }
    run.run_for(first_probe - run.world.now())?;

    let has_move = outage.blockers.iter().any(Call::is_move);
    let rule = if has_move { MOVES_HOLD_UP } else { AVAILABLE };
    wait_for_probes(run, first_probe, rule)?;
    checker::check(&run.history.operations)
}

/// Stops a node or cuts a link for good, and notes that for the report.
fn inject(run: &mut Run<'_, Node>, fault: &Fault) {
    let name = |node| run.layout.name(node);
    let note = match fault.kind {
        FaultKind::Stop(node) => {
            run.world.crash(node);
            format!("{} crashes for good", name(node))
        }
        FaultKind::Cut((from, to)) => {
            run.world.cut(from, to);
            format!("{} can no longer reach {}", name(from), name(to))
        }
        _ => return,
    };
    run.notes.push((run.world.now(), note));
}

/// Runs until all requests since `first_probe` are answered. One that misses its deadline breaks
/// `rule`.
fn wait_for_probes(run: &mut Run<'_, Node>, first_probe: Duration, rule: &'static str) -> Outcome {
    loop {
        run.run_for(ms(100))?;
        let is_open = |probe: &Operation| probe.time >= first_probe && probe.answer.is_none();
        let Some(index) = run.history.operations.iter().position(is_open) else {
            return Ok(());
        };
        let now = run.world.now();
        if now > run.history.operations[index].time + REQUEST_DEADLINE {
            let name = label(index);
            let now = now.as_millis();
            let text = format!(
                "{name} still has no answer at {now} ms, although its client and all the groups \
                 that it may need can reach each other"
            );
            return Err(Violation::new(rule, text, &[]));
        }
    }
}

/// Returns whether the handout promises that this transaction finishes during the outage. In doubt,
/// it returns `false`.
fn must_finish(run: &Run<'_, Node>, probe: &Call) -> bool {
    let Some(nodes) = needed_nodes(run, probe) else {
        return false;
    };
    run.outage.faults.iter().all(|fault| match fault.kind {
        FaultKind::Stop(node) => !nodes.contains(&node),
        FaultKind::Cut((from, to)) => !(nodes.contains(&from) && nodes.contains(&to)),
        _ => true,
    })
}

/// Returns the nodes that a probe may need, or `None` if it may wait for a blocker or if one of its
/// owners is uncertain.
fn needed_nodes(run: &Run<'_, Node>, probe: &Call) -> Option<BTreeSet<NodeId>> {
    let layout = &run.layout;
    let client = layout.client(probe.client);
    let mut nodes = BTreeSet::from([client]);
    let mut groups = BTreeSet::new();
    for shard in shards_of(run, &probe.request) {
        groups.insert(run.final_owner(shard)?);
        if !knows_owner(run, client, shard) {
            groups.insert(CONTROLLER);
        }

        let names_shard = |call: &&Call| shards_of(run, &call.request).contains(&shard);
        let blockers: Vec<&Call> = run.outage.blockers.iter().filter(names_shard).collect();
        match blockers[..] {
            [] => {}
            // A `Move` must not hold up a shard that it can move. A transaction may, and has no
            // target.
            [call] => {
                groups.extend([CONTROLLER, target(&call.request, shard)?]);
                nodes.insert(layout.client(call.client));
            }
            _ => return None,
        }
    }

    if groups.len() > 1 {
        groups.insert(CONTROLLER);
    }
    nodes.extend(groups.into_iter().map(|group| layout.group(group)));
    Some(nodes)
}

/// Returns whether the client counts as knowing the shard's owner: either no move has named the
/// shard, or the client has since made a transaction on that shard alone.
fn knows_owner(run: &Run<'_, Node>, client: NodeId, shard: Shard) -> bool {
    let operations = &run.history.operations;
    let mut owners = BTreeSet::from([run.layout.setup.owners[shard]]);
    let mut moved_until = None;
    for operation in operations {
        if let Some(group) = target(&operation.request, shard) {
            // Whether a client knows the owner of a shard that has returned is not graded.
            if !owners.insert(group) {
                return false;
            }
            moved_until = moved_until.max(Some(operation.ended()));
        }
    }
    moved_until.is_none_or(|step| {
        operations.iter().any(|operation| {
            (operation.node == client && operation.started > step)
                && shards_of(run, &operation.request) == BTreeSet::from([shard])
        })
    })
}

/// Returns the shards that a request names.
fn shards_of(run: &Run<'_, Node>, request: &Request) -> BTreeSet<Shard> {
    match request {
        Request::Move(targets) => targets.keys().copied().collect(),
        _ => keys_of(request)
            .iter()
            .map(|key| run.layout.shard_of(*key))
            .collect(),
    }
}

/// Returns the group to which the request moves this shard, if it does.
fn target(request: &Request, shard: Shard) -> Option<GroupId> {
    match request {
        Request::Move(targets) => targets.get(&shard).copied(),
        _ => None,
    }
}
