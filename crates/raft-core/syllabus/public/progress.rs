//! Checks that a cluster does its job without any help from the test.

use super::cluster::Cluster;
use crate::NodeId;

/// A cluster that has applied nothing after this many tenths of a second never will.
const PATIENCE: usize = 3_000;

/// Section 1.4.
#[test_kit::test]
fn a_majority_applies_a_command_on_its_own_timers() {
    test_kit::for_seeds(150, |run| {
        let size = run.draw(3..=5);
        let mut cluster = Cluster::new(size);
        run.step(format!("the cluster has {size} nodes"));
        for _ in 0..run.draw(0..=4) {
            cluster.reachable = (1..=size).filter(|_| run.chance(50)).collect();
            run.step(format!(
                "each node is offered a command, and for 1 s, requests reach only {:?}",
                cluster.reachable
            ));
            offer(&mut cluster, "early");
            cluster.wait(1_000);
        }

        let mut survivors: Vec<NodeId> = (1..=size).collect();
        while survivors.len() as u64 > size / 2 + 1 {
            survivors.remove(run.number(0..=survivors.len() - 1));
        }
        run.step(format!(
            "only {survivors:?} are left, and no more messages are lost"
        ));
        cluster.keep_only(&survivors);
        let has_applied =
            |cluster: &Cluster, id| cluster.applied[id].iter().any(|it| it.command == "late");
        for _ in 0..PATIENCE {
            offer(&mut cluster, "late");
            cluster.wait(100);
            if survivors.iter().all(|id| has_applied(&cluster, id)) {
                return;
            }
        }
        let states = cluster
            .nodes
            .iter()
            .map(|(id, node)| (id, node.state(), node.current_term()));
        panic!(
            "after five minutes, the nodes {survivors:?} have not all applied a new command. \
             Their ids, states and terms are {:?} (1.4)",
            states.collect::<Vec<_>>()
        );
    });
}

/// Proposes `command` at every node whose log does not end with it in the current term.
fn offer(cluster: &mut Cluster, command: &str) {
    for node in cluster.nodes.values_mut() {
        let last = node.log().last();
        if last.is_none_or(|it| it.command != command || it.term != node.current_term()) {
            node.propose(command.to_owned());
        }
    }
}
