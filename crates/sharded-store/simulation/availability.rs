//! Checks that transactions finish during an outage whenever section 1.8 of the handout promises that they do.

use std::collections::BTreeSet;
use std::time::Duration;

use testbed::{NodeId, ms};

use super::checker;
use super::history::{Operation, keys_of, label};
use super::node::Node;
use super::plan::{Call, FaultKind};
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
    let (began, first_probe) = (run.world.now(), run.world.now() + wait);
    // The outage counts as a fault, and so raises the limit on steps.
    run.network.borrow_mut().calm_from = first_probe + REQUEST_DEADLINE;
    for call in outage.blockers.iter().chain(&probes) {
        let at = began + call.at;
        run.add(Call { at, ..call.clone() });
    }
    for fault in outage.faults {
        run.run_for(began + fault.at - run.world.now())?;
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
            _ => continue,
        };
        run.notes.push((run.world.now(), note));
    }
    run.run_for(first_probe - run.world.now())?;
    let rule = match outage.blockers.iter().any(Call::is_move) {
        true => MOVES_HOLD_UP,
        false => AVAILABLE,
    };
    loop {
        run.run_for(ms(100))?;
        let is_open = |probe: &Operation| probe.time >= first_probe && probe.answer.is_none();
        let Some(place) = run.history.operations.iter().position(is_open) else {
            return checker::check(&run.history.operations);
        };
        let now = run.world.now();
        if now > run.history.operations[place].time + REQUEST_DEADLINE {
            let (name, now) = (label(place), now.as_millis());
            let text = format!(
                "{name} still has no answer at {now} ms, although its client and all the groups that it may need can \
                 reach each other"
            );
            return Err(Violation::new(rule, text, &[]));
        }
    }
}

/// Returns whether the handout promises that this transaction finishes during the outage. In doubt, it returns `false`.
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

/// Returns the nodes that a probe may need, or `None` if it may wait for a blocker or if one of its owners is uncertain.
fn needed_nodes(run: &Run<'_, Node>, probe: &Call) -> Option<BTreeSet<NodeId>> {
    let layout = &run.layout;
    let client = layout.client(probe.client);
    let (mut nodes, mut groups) = (BTreeSet::from([client]), BTreeSet::new());
    for shard in shards_of(run, &probe.request) {
        groups.insert(run.final_owner(shard)?);
        if !knows_owner(run, client, shard) {
            groups.insert(CONTROLLER);
        }
        let blockers = run.outage.blockers.iter();
        let mut rivals = blockers.filter(|call| shards_of(run, &call.request).contains(&shard));
        match (rivals.next(), rivals.next()) {
            (None, _) => {}
            // A `Move` must not hold up a shard that it can move.
            (Some(call), None) => {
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
        _ => BTreeSet::from_iter(keys_of(request).iter().map(|key| run.layout.shard_of(*key))),
    }
}

/// Returns the group to which the request moves this shard, if it does.
fn target(request: &Request, shard: Shard) -> Option<GroupId> {
    match request {
        Request::Move(targets) => targets.get(&shard).copied(),
        _ => None,
    }
}
