//! Criterion "create_manager": configurations, first roles, `start` and `shutdown` (1.13).

use std::fmt;
use std::sync::Arc;

use testbed::strategy::{BoxedStrategy, Strategy, any, select, vec};
use testbed::{Step, View};
use tokio::time::sleep;

use super::Run as _;
use super::nodes::{Peers, ReferenceNode, SYNCHRONOUS, Settings, Subject, SubmittedNode, entry};
use super::{Cluster, ELECTION, HEARTBEAT, Link, Must, SYNC, check, config, own_address, record};
use crate::{ReplicationManager, ReplicationMode};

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
    let action = "start() at an address that is taken";
    check(
        outcome.is_err(),
        action,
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
    let action = "start() after the other manager's shutdown()";
    let rule = "Ok: shutdown() has freed the address when it returns";
    check(outcome.is_ok(), action, &outcome, rule);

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
    // A solution might reserve 0 or `u64::MAX` to mean "no node".
    let ids = [0, u64::MAX, 7];
    let nodes: Vec<_> = ids.into_iter().zip([90, 100, 80]).collect();
    let cluster = Cluster::with_ids(&nodes, ReplicationMode::Synchronous).await;
    cluster.start().await;

    for (primary, text) in [(u64::MAX, "a"), (0, "b")] {
        let winner = cluster.confirmed(&ids).await;
        let action = "primary among the nodes 0, 7 and 18446744073709551615";
        let rule = "the reachable node with the highest priority";
        check(winner == primary, action, &winner, rule);
        let leads = async |id| cluster.node(id).is_primary().await;
        testbed::check_eq(
            &format!("is_primary() on the primary {primary}, and on the replica 7"),
            (leads(primary).await, leads(7).await),
            (true, false),
            "`is_primary()` says whether the node's role is `Primary`. (1.3)",
        );

        let next = cluster.node(primary).current_lsn().await.0 + 1;
        let outcome = cluster.node(primary).replicate(record(next, text)).await;
        let action = format!("synchronous write on node {primary}");
        let rule = "Ok: all three nodes answer";
        check(outcome.is_ok(), &action, &outcome, rule);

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
            "with_client() for node_id {} among the (id, priority) {:?}, heartbeat_interval \
             {HEARTBEAT:?}, election_timeout {:?}",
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
        |(mut nodes, random_id, roll, election_timeout)| {
            // One configuration in eight keeps any duplicate ids.
            if roll % 8 != 0 {
                nodes.sort_unstable();
                nodes.dedup_by_key(|&mut (id, _)| id);
                let count = nodes.len();
                nodes.rotate_left(usize::from(roll) % count);
            }

            // Make sure that there is a voter.
            if let Some((_, priority)) = nodes.last_mut() {
                *priority = (*priority).max(1);
            }

            // One in seven is for a node that may not be a member.
            let (member, _) = nodes[0];
            let node_id = if roll % 7 == 0 { random_id } else { member };
            Configuration {
                node_id,
                nodes,
                election_timeout,
            }
        },
    );
    configuration.prop_map(|configuration| vec![configuration])
}

/// What a comparison of new nodes looks at.
#[derive(Clone, Copy, PartialEq)]
enum Aspect {
    Validity,
    FirstRole,
    Peers,
    Leadership,
}

/// Creates a node whose peers do not answer, and records how it behaves. Returns whether its
/// configuration was accepted.
async fn observe_new_node<N: Subject>(
    configuration: &Configuration,
    aspect: Aspect,
    view: &mut View,
) -> bool {
    let settings = Settings {
        id: configuration.node_id,
        nodes: configuration.nodes.clone(),
        voters_to_wait_for: SYNCHRONOUS,
        heartbeat: HEARTBEAT,
        election: HEARTBEAT.mul_f64(configuration.election_timeout),
        sync: SYNC,
        max_lag_bytes: 0,
    };
    let created = N::open(&settings, Arc::new(Peers::new(&settings, &[]).await)).await;
    let rule = "`with_client()` accepts a configuration only if `node_id` is among the nodes, no \
                id appears twice, and the election timeout is at least the heartbeat interval. \
                (1.13)";
    view.equal("whether with_client() succeeds", created.is_ok(), rule);
    let Ok(node) = created else { return false };

    let has_vote = |&&(_, priority): &&(u64, u32)| priority > 0;
    let voters: Vec<_> = settings.nodes.iter().filter(has_vote).collect();
    let is_voter = voters.iter().any(|(id, _)| *id == settings.id);
    match aspect {
        Aspect::FirstRole => {
            let rule = "The node with the highest priority starts as `Primary`, and the lowest id \
                        breaks a tie. A node with priority 0 starts as `Observer`, and all others \
                        as `Replica`. (1.13)";
            view.text("role()", node.shows().await.role, rule);
        }
        Aspect::Peers => observe_peers(&node, view).await,
        Aspect::Leadership if !is_voter => observe_observer(&node, view).await,
        Aspect::Leadership if voters.len() == 1 => observe_only_voter(&node, view).await,
        Aspect::Validity | Aspect::Leadership => {}
    }
    true
}

async fn observe_peers(node: &impl Subject, view: &mut View) {
    let known = node.knows().await;
    let silences: Vec<_> = known.iter().map(|it| (it.id, it.silence)).collect();
    let name = "(id, time since last_heartbeat) in replica_states()";
    let rule = "From the start, `replica_states()` lists every other node in ascending order of \
                id, with the current time as its `last_heartbeat`. (1.3, 1.13)";
    view.equal(name, silences, rule);

    let has_records = known.iter().any(|known| known.applied > 0);
    let rule = "Every node starts with an empty log, for which the LSN is 0. (1.3, 1.13)";
    view.equal("whether any applied_lsn is above 0", has_records, rule);
}

async fn observe_observer(node: &impl Subject, view: &mut View) {
    let results = (
        node.make_primary().await.is_ok(),
        node.elect().await.is_ok(),
    );
    let rule = "An observer never leads, so `promote` and `start_election` must return an \
                error on it. (1.13)";
    view.equal(
        "whether promote() and start_election() succeed",
        results,
        rule,
    );
}

async fn observe_only_voter(node: &impl Subject, view: &mut View) {
    let _ = node.start_node().await;
    sleep(ELECTION).await;
    let written = node.write(entry(0, 1, "a"), true).await;
    let rule = "The only voter of a cluster elects itself, and its writes succeed without \
                waiting for another node. (1.13)";
    view.equal("the result of replicate_sync()", written, rule);

    let rule = "A node stands in the epoch after the highest that it has seen. (1.7)";
    view.equal("epoch()", node.shows().await.epoch, rule);
}

#[track_caller]
fn compare_new_nodes(name: &str, aspect: Aspect) {
    testbed::compare(name, 100, configurations, move |calls| {
        testbed::lockstep_with(calls, |config, expected, actual| {
            let runtime = testbed::paused_runtime!();
            let is_valid = runtime.run(observe_new_node::<ReferenceNode>(config, aspect, expected));
            if !is_valid && aspect != Aspect::Validity {
                return Step::Open;
            }
            runtime.run(observe_new_node::<SubmittedNode>(config, aspect, actual));
            Step::Compare
        })
    });
}

#[test]
fn new_nodes_agree_with_the_reference() {
    compare_new_nodes("new nodes", Aspect::FirstRole);
}

#[test]
fn a_configuration_that_cannot_work_is_refused() {
    compare_new_nodes("configurations", Aspect::Validity);
}

#[test]
fn a_new_node_lists_every_other_node() {
    compare_new_nodes("peers of new nodes", Aspect::Peers);
}

#[test]
fn an_observer_never_leads_and_a_single_voter_always_does() {
    compare_new_nodes("leads of new nodes", Aspect::Leadership);
}
