use std::fmt;
use std::sync::Arc;

use testbed::strategy::{BoxedStrategy, Strategy, any, select, vec};
use testbed::{Step, View};
use tokio::time::sleep;

use super::Run as _;
use super::nodes::{Peers, ReferenceNode, Settings, Subject, SubmittedNode, entry};
use super::{Cluster, ELECTION, HEARTBEAT, Link, Must, SYNC, check, config, own_address, record};
use crate::{NodeId, ReplicationManager, ReplicationMode};

#[tokio::test]
async fn sockets_are_bound_by_start_and_freed_by_shutdown() {
    let mut config = config(1, &[100], ReplicationMode::SemiSync);
    config.nodes[0].address = own_address(5101);
    let first = ReplicationManager::new(config.clone()).await;
    let first = first.must("new() of the first manager");
    let second = ReplicationManager::new(config.clone()).await;
    let second = second.must("new() of the second manager, at the same address");
    first.start().await.must("start() on the first manager");
    let outcome = second.start().await;
    let done = "start() at an address that is taken";
    check(
        outcome.is_err(),
        done,
        &outcome,
        "an error, because `start` must fail if it cannot bind the address (1.13)",
    );
    first
        .shutdown()
        .await
        .must("shutdown() on the first manager");
    let third = ReplicationManager::new(config).await;
    let third = third.must("new() of the third manager, at the same address");
    let outcome = third.start().await;
    let done = "start() after the other manager's shutdown()";
    let rule = "Ok: shutdown() has freed the address when it returns";
    check(outcome.is_ok(), done, &outcome, rule);
    let outcome = third.replicate_sync(record(1, "a")).await;
    let rule = "Ok: a single voter elects itself and waits for no other node";
    check(
        outcome.is_ok(),
        "replicate_sync() on a cluster of one",
        &outcome,
        rule,
    );
    third
        .shutdown()
        .await
        .must("shutdown() on the third manager");
}

#[tokio::test(start_paused = true)]
async fn a_node_may_have_any_id() {
    // Nodes 1, 2 and 3 of the tests get other ids.
    let ids = [0, u64::MAX, 7];
    let of = |id: u64| {
        let mut config = config(id, &[90, 100, 80], ReplicationMode::Synchronous);
        for (node, id) in config.nodes.iter_mut().zip(ids) {
            node.id = NodeId(id);
        }
        config.node_id = config.nodes[id as usize - 1].id;
        config
    };
    let cluster = Cluster::with(&[90, 100, 80], of).await;
    cluster.start().await;
    for (primary, text) in [(u64::MAX, "a"), (0, "b")] {
        let winner = cluster.confirmed(&ids).await;
        let done = "primary among the nodes 0, 7 and 18446744073709551615";
        let rule = "the reachable node with the highest priority";
        check(winner == primary, done, &winner, rule);
        let next = cluster.node(primary).current_lsn().await.0 + 1;
        let outcome = cluster.node(primary).replicate(record(next, text)).await;
        let done = format!("synchronous write on node {primary}");
        let rule = "Ok: all three nodes answer";
        check(outcome.is_ok(), &done, &outcome, rule);
        let others: Vec<u64> = ids.into_iter().filter(|&id| id != primary).collect();
        cluster.board.part(&[primary], &others, Link::Cut);
        cluster.confirmed(&others).await;
        cluster.board.heal();
        tokio::time::sleep(ELECTION).await;
    }
}

/// The configuration of one node.
#[derive(Clone)]
struct Configuration {
    node_id: u64,
    /// Id and priority of each node.
    nodes: Vec<(u64, u32)>,
    /// In heartbeat intervals.
    election_timeout: f64,
}

impl fmt::Debug for Configuration {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "with_client() for node_id {} among the (id, priority) {:?}, heartbeat_interval {HEARTBEAT:?}, \
             election_timeout {:?}",
            self.node_id,
            self.nodes,
            HEARTBEAT.mul_f64(self.election_timeout)
        )
    }
}

fn configurations() -> BoxedStrategy<Vec<Configuration>> {
    let id = || select(&[0, 1, 2, 3, 64, u64::MAX][..]);
    let node = (id(), select(&[0, 1, 2, 2, 3, u32::MAX][..]));
    // The handout leaves the values between 1 and 2 open, and clusters without voters.
    let timeout = select(&[0.5, 2.0, 5.0, 5.0, 5.0][..]);
    let configuration = (vec(node, 1..6), id(), any::<u8>(), timeout).prop_map(
        |(mut nodes, stranger, kind, election_timeout)| {
            if kind % 8 != 0 {
                nodes.sort_unstable();
                nodes.dedup_by_key(|node| node.0);
                let count = nodes.len();
                nodes.rotate_left(usize::from(kind) % count);
            }
            let last = nodes.len() - 1;
            nodes[last].1 = nodes[last].1.max(1);
            let is_known = kind % 7 != 0;
            let node_id = if is_known { nodes[0].0 } else { stranger };
            Configuration {
                node_id,
                nodes,
                election_timeout,
            }
        },
    );
    configuration.prop_map(|configuration| vec![configuration])
}

/// A new node whose peers do not answer.
async fn look<N: Subject>(configuration: &Configuration, view: &mut View) {
    let settings = Settings {
        id: configuration.node_id,
        nodes: configuration.nodes.clone(),
        voters_to_wait_for: None,
        heartbeat: HEARTBEAT,
        election: HEARTBEAT.mul_f64(configuration.election_timeout),
        sync: SYNC,
        max_lag_bytes: 0,
    };
    let made = N::open(&settings, Arc::new(Peers::new(&settings, &[]).await)).await;
    let rule = "`with_client()` accepts a configuration only if `node_id` is among the nodes, no id appears \
                twice, and the election timeout is at least the heartbeat interval. (1.13)";
    view.equal("whether with_client() succeeds", made.is_ok(), rule);
    let Ok(node) = made else { return };
    let role = node.shows().await.role;
    let rule = "The node with the highest priority starts as `Primary`, and the lowest id breaks a tie. A node \
                with priority 0 starts as `Observer`, and all others as `Replica`. (1.13)";
    view.text("role()", role.clone(), rule);
    let known = node.knows().await;
    let known: Vec<_> = known
        .iter()
        .map(|known| (known.id, known.silence))
        .collect();
    let rule = "From the start, `replica_states()` lists every other node in ascending order of id, with the current \
         time as its `last_heartbeat`. (1.3, 1.13)";
    view.equal(
        "(id, time since last_heartbeat) in replica_states()",
        known,
        rule,
    );
    if role == "Observer" {
        let results = (
            node.make_primary().await.is_ok(),
            node.elect().await.is_ok(),
        );
        let rule = "An observer never leads, so `promote` and `start_election` must return an error on it. (1.13)";
        view.equal(
            "whether promote() and start_election() succeed",
            results,
            rule,
        );
    }
    let voters = configuration.nodes.iter().filter(|node| node.1 > 0);
    if role == "Primary" && voters.count() == 1 {
        let _ = node.start_node().await;
        sleep(ELECTION).await;
        let written = node.write(entry(0, 1, "a"), true).await;
        let rule = "The only voter of a cluster elects itself, and its writes succeed without waiting for another node. (1.13)";
        view.equal("the result of replicate_sync()", written, rule);
    }
}

#[test]
fn new_nodes_agree_with_the_reference() {
    testbed::compare("new nodes", 100, configurations, |calls| {
        testbed::lockstep_with(calls, |configuration, right, found| {
            let runtime = testbed::paused_runtime!();
            runtime.run(look::<ReferenceNode>(configuration, right));
            runtime.run(look::<SubmittedNode>(configuration, found));
            Step::Compare
        })
    });
}
