//! Which transactions the tests of availability expect to finish during an outage.

use testbed::ms;

use crate::simulation::availability;
use crate::simulation::layout::Layout;
use crate::simulation::node::{Host, Node};
use crate::simulation::plan::{Fault, FaultKind, Plan};
use crate::simulation::run::Run;
use crate::{CONTROLLER, ClientId, GroupId, Key};

/// Returns whether the client makes this write after the group has stopped. Before the outage,
/// shard 1 moves from group 2 to group 1, and client 1 learns that. `add_blockers` adds the
/// requests that start with the outage.
fn is_probed(
    stopped: GroupId,
    client: ClientId,
    keys: &[Key],
    add_blockers: fn(&mut Plan),
) -> bool {
    let mut plan = Plan::new(Layout::standard(), 0);
    plan.write(500, client, keys);
    plan.outage.probes = std::mem::take(&mut plan.calls);
    add_blockers(&mut plan);
    plan.outage.blockers = std::mem::take(&mut plan.calls);
    plan.move_shards(0, 1, &[(1, 1)]);
    plan.read(0, 1, &[1]);

    let kind = FaultKind::Stop(plan.layout.group(stopped));
    plan.outage.faults = vec![Fault {
        at: ms(0),
        lasting: ms(0),
        kind,
    }];

    let mut world = Node::cluster(&plan.layout).steer(0);
    let mut run = Run::new(&mut world, &plan);
    availability::check(&mut run).unwrap();
    // Without a probe that must finish, the check stops after the plan's own calls.
    run.history.operations.len() > plan.calls.len()
}

#[test]
fn a_probe_is_made_only_if_the_groups_in_the_handouts_table_are_up() {
    let cases: [(GroupId, ClientId, &[Key], bool); 6] = [
        (CONTROLLER, 1, &[0, 1], true),
        (CONTROLLER, 2, &[0], true),
        (CONTROLLER, 2, &[1], false),
        (CONTROLLER, 1, &[0, 2], false),
        (2, 2, &[1, 2], true),
        (3, 1, &[1, 2], false),
    ];
    for (stopped, client, keys, expected) in cases {
        let actual = is_probed(stopped, client, keys, |_| {});
        assert_eq!(
            actual, expected,
            "client {client} writes {keys:?} without group {stopped}"
        );
    }
}

#[test]
fn a_probe_may_wait_behind_a_transaction_on_its_shard_or_a_move_that_cannot_move_it() {
    let write = |plan: &mut Plan| plan.write(1, 3, &[0, 2]);
    let moves = |plan: &mut Plan| plan.move_shards(1, 3, &[(0, 3), (3, 2)]);
    let probes = |add_blockers| [0, 3, 4].map(|key| is_probed(3, 2, &[key], add_blockers));
    assert_eq!(probes(write), [false, true, true]);
    assert_eq!(probes(moves), [false, true, true]);
}
