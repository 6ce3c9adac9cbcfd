//! Criterion "failure_detection": which silent nodes count as failed (1.10).

use std::collections::BTreeMap;
use std::fmt;
use std::ops::RangeInclusive;
use std::sync::Arc;

use testbed::strategy::{BoxedStrategy, Just, Strategy, prop_oneof, select, vec};
use testbed::{Step, View};
use tokio::time::{Duration, Instant};

use super::Run as _;
use super::fake_voters::FakeVoters;
use super::leading::{self, Scope};
use super::nodes::ASYNCHRONOUS;
use super::{ELECTION, heartbeat_from, lone_node};
use crate::{NodeHealth, NodeRole, ReplicationManager};

const PEERS: RangeInclusive<u64> = 2..=5;
const OBSERVER: u64 = 5;
/// The priorities of nodes 1 to 5. A priority of 0 makes the last one an observer.
const PRIORITIES: [u32; 5] = [100, 90, 80, 70, 0];

/// What a comparison looks at.
#[derive(Clone, Copy, PartialEq)]
enum Aspect {
    /// Which nodes are marked as `Failed`.
    Marks,
    /// Which node `failure_detection` returns.
    Result,
}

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
    // These waits add up to times just below, at and far above the election timeout of 500 ms.
    let wait = select(&[1, 100, 300, 499, 500, 1700, 3_600_000][..]);
    let call = prop_oneof![
        3 => PEERS.prop_map(Call::Heartbeat),
        3 => wait.prop_map(|ms| Call::Wait(Duration::from_millis(ms))),
        2 => Just(Call::FailureDetection),
    ];
    vec(call, 1..16)
}

/// The submission's node, and when it last got a heartbeat from each peer.
struct Detector {
    node: ReplicationManager,
    last_heard: BTreeMap<u64, Instant>,
}

impl Detector {
    async fn new() -> Self {
        let client = Arc::new(FakeVoters::Silent);
        Self {
            node: lone_node(1, &PRIORITIES, client).await,
            last_heard: PEERS.map(|id| (id, Instant::now())).collect(),
        }
    }

    async fn marked_as_failed(&self) -> Vec<u64> {
        let states = self.node.replica_states().await.into_iter();
        states
            .filter(|state| state.health == NodeHealth::Failed)
            .map(|state| state.node_id.0)
            .collect()
    }

    async fn hear(&mut self, id: u64, aspect: Aspect, expected: &mut View, actual: &mut View) {
        self.last_heard.insert(id, Instant::now());
        let role = match id {
            OBSERVER => NodeRole::Observer,
            _ => NodeRole::Replica,
        };
        self.node.on_heartbeat(heartbeat_from(id, role, 0)).await;
        if aspect == Aspect::Result {
            return;
        }

        let name = "whether the sender of the heartbeat is marked as Failed";
        let rule = "A heartbeat from a node that was marked as `Failed` makes that node `Healthy` \
                    again. (1.10)";
        expected.equal(name, false, rule);
        actual.equal(name, self.marked_as_failed().await.contains(&id), rule);
    }

    async fn detect(&self, aspect: Aspect, expected: &mut View, actual: &mut View) {
        let now = Instant::now();
        let silence = |id: u64| self.last_heard.get(&id).map(|&heard| now - heard);
        let failed: Vec<u64> = PEERS.filter(|&id| silence(id) >= Some(ELECTION)).collect();
        let returned = self.node.failure_detection().await;

        if aspect == Aspect::Marks {
            let rule = "`failure_detection()` marks every node as `Failed` that has been silent \
                        for at least `election_timeout`, which is 500 ms here. (1.10)";
            expected.equal("the failed nodes", failed, rule);
            actual.equal("the failed nodes", self.marked_as_failed().await, rule);
            return;
        }

        let rule = "`failure_detection()` returns the failed node that has been silent longest, \
                    or `None` if no node has failed. (1.10)";
        let stranger = returned.map(|id| id.0).filter(|id| !PEERS.contains(id));
        let name = "the node that failure_detection() returns although it is not a peer";
        expected.equal(name, None::<u64>, rule);
        actual.equal(name, stranger, rule);

        // Compare the silences and not the ids, since the handout leaves ties open.
        let name = "how long the node that failure_detection() returns has been silent";
        expected.equal(name, failed.into_iter().filter_map(silence).max(), rule);
        actual.equal(name, returned.and_then(|id| silence(id.0)), rule);
    }
}

#[track_caller]
fn compare_histories(name: &str, aspect: Aspect) {
    testbed::compare(name, 200, calls, move |calls| {
        let runtime = testbed::paused_runtime!();
        let mut detector = runtime.run(Detector::new());
        testbed::lockstep_with(calls, |call, expected, actual| {
            runtime.run(async {
                match *call {
                    Call::Heartbeat(id) => detector.hear(id, aspect, expected, actual).await,
                    Call::Wait(time) => tokio::time::sleep(time).await,
                    Call::FailureDetection => detector.detect(aspect, expected, actual).await,
                }
            });
            Step::Compare
        })
    });
}

#[test]
fn silent_nodes_are_found_after_any_history() {
    compare_histories("silent nodes", Aspect::Marks);
}

#[test]
fn the_node_that_has_been_silent_longest_is_returned() {
    compare_histories("longest silence", Aspect::Result);
}

#[test]
fn failures_agree_with_the_reference() {
    leading::agree(
        "failures",
        leading::Topic::Failures,
        &[ASYNCHRONOUS],
        Scope::Everything,
    );
}
