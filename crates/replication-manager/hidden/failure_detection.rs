use std::fmt;

use testbed::Step;
use testbed::strategy::{BoxedStrategy, Just, Strategy, prop_oneof, select, vec};
use tokio::time::{Duration, Instant};

use super::Run as _;
use super::leading::{self, Scope};
use super::{ELECTION, Must, config, heartbeat_from};
use crate::{MockReplicationClient, NodeHealth, NodeRole, ReplicationManager, ReplicationMode};

#[derive(Clone)]
enum Call {
    /// A heartbeat of this node arrives.
    Heartbeat(u64),
    Wait(Duration),
    FailureDetection,
}

impl fmt::Debug for Call {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Call::Heartbeat(id) => write!(f, "on_heartbeat() from node {id} of the nodes 2 to 5"),
            Call::Wait(time) => write!(f, "{time:?} pass"),
            Call::FailureDetection => f.write_str("failure_detection()"),
        }
    }
}

fn calls() -> BoxedStrategy<Vec<Call>> {
    let wait = select(&[1, 100, 300, 499, 500, 1700, 3_600_000][..]);
    let call = prop_oneof![
        3 => (2..=5_u64).prop_map(Call::Heartbeat),
        3 => wait.prop_map(|ms| Call::Wait(Duration::from_millis(ms))),
        2 => Just(Call::FailureDetection),
    ];
    vec(call, 1..16)
}

#[test]
fn silent_nodes_are_found_after_any_history() {
    testbed::compare("silent nodes", 200, calls, |calls| {
        let runtime = testbed::paused_runtime!();
        let node = runtime.run(async {
            let config = config(1, &[100, 90, 80, 70, 0], ReplicationMode::SemiSync);
            let client = std::sync::Arc::new(MockReplicationClient::new());
            let node = ReplicationManager::with_client(config, client).await;
            node.must("with_client()")
        });
        let mut heard = [runtime.run(async { Instant::now() }); 4];
        testbed::lockstep_with(calls, |call, right, found| {
            runtime.run(async {
                match call {
                    Call::Heartbeat(id) => {
                        heard[*id as usize - 2] = Instant::now();
                        let role = if *id == 5 {
                            NodeRole::Observer
                        } else {
                            NodeRole::Replica
                        };
                        node.on_heartbeat(heartbeat_from(*id, role, 0)).await;
                        let states = node.replica_states().await;
                        let mut states = states.iter().filter(|state| state.node_id.0 == *id);
                        let has_failed = states.any(|state| state.health == NodeHealth::Failed);
                        let rule = "A heartbeat from a node that was marked as `Failed` makes that node `Healthy` again. (1.10)";
                        right.equal("whether the sender of the heartbeat is marked as Failed", false, rule);
                        found.equal("whether the sender of the heartbeat is marked as Failed", has_failed, rule);
                    }
                    Call::Wait(time) => tokio::time::sleep(*time).await,
                    Call::FailureDetection => {
                        let silences = heard.map(|heard| heard.elapsed());
                        let failed = (2..)
                            .zip(silences)
                            .filter(|(_, silence)| *silence >= ELECTION);
                        let failed: Vec<(u64, Duration)> = failed.collect();
                        let longest = failed.iter().map(|(_, silence)| *silence).max();
                        let returned = node.failure_detection().await;
                        let returned = returned.map(|id| silences[id.0 as usize - 2]);
                        // Several nodes may have been silent equally long.
                        let name = "how long the node that failure_detection() returns has been silent";
                        let rule = "`failure_detection()` returns the failed node that has been silent longest, \
                                    or `None` if no node has failed. (1.10)";
                        right.equal(name, longest, rule);
                        found.equal(name, returned, rule);
                        let states = node.replica_states().await.into_iter();
                        let marked = states.filter(|state| state.health == NodeHealth::Failed);
                        let marked: Vec<u64> = marked.map(|state| state.node_id.0).collect();
                        let failed: Vec<u64> = failed.into_iter().map(|(id, _)| id).collect();
                        let rule =
                            "`failure_detection()` marks every node as `Failed` that has been silent for at \
                             least `election_timeout`, which is 500 ms here. (1.10)";
                        right.equal("the failed nodes", failed, rule);
                        found.equal("the failed nodes", marked, rule);
                    }
                }
            });
            Step::Compare
        })
    });
}

#[test]
fn failures_agree_with_the_reference() {
    leading::agree(
        "failures",
        leading::Topic::Failures,
        &[Some(0)],
        Scope::Everything,
    );
}
