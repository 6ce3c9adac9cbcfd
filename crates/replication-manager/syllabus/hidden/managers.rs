use std::{fmt::Debug, time::Instant};

use testbed::check;
use tokio::time::timeout;

use super::public::{HEARTBEAT, after_crash, alone, apply_up_to, configure, create, create_in};
use super::public::{idle, living, record, retry, set_states, shows, silent, start};
use crate::NodeHealth::{Failed, Healthy};
use crate::ReplicationMode::{Asynchronous, SemiSync};
use crate::{Lsn, NodeId, ReplicationError::NoQuorum, ReplicationError::NotPrimary};

/// Checks that `probe`, which returns a verdict and what it saw, succeeds in the end.
async fn eventually<T: Debug>(action: &str, expected: &str, probe: impl AsyncFn() -> (bool, T)) {
    let (holds, actual) = retry(probe).await;
    check(holds, action, &actual, expected);
}

/// Runs the node `id` of three, and listens in the place of its `peer`.
async fn connects(id: u64, peer: u64) -> bool {
    let (config, mut sockets) = configure(3, Asynchronous);
    let listener = sockets.remove(&peer).expect("the peer's socket").listen(8);
    let listener = listener.expect("a listener");
    let nodes = start(create_in(config, sockets, &[id]).await).await;

    let activity = async {
        let _ = timeout(HEARTBEAT, nodes[0].replicate(record(1))).await;
        let _ = timeout(HEARTBEAT, nodes[0].replicate_sync(record(2))).await;
        idle(5).await;
    };
    tokio::select! {
        biased;
        _ = listener.accept() => true,
        () = activity => false,
    }
}

#[tokio::test]
async fn the_manager_uses_tcp() {
    let has_tcp = connects(1, 2).await || connects(2, 1).await;
    let action = "listening at a peer's address, while a started primary writes or a replica runs";
    check(
        has_tcp,
        action,
        &format_args!("no connection"),
        "a connection (1.1)",
    );
}

#[tokio::test]
async fn a_replica_refuses_writes() {
    let result = alone(2, Asynchronous).await.replicate(record(1)).await;
    let holds = matches!(result, Err(NotPrimary(_)));
    check(holds, "replicate on a replica", &result, "NotPrimary (1.3)");
}

#[tokio::test]
async fn wait_for_sync_succeeds_once_all_replicas_have_the_record() {
    let nodes = start(create(3, &[1, 2, 3], Asynchronous).await).await;
    set_states(&nodes[0], [living(2, 1), living(3, 1)]).await;
    let _ = nodes[0].replicate(record(1)).await;
    let result = nodes[0].wait_for_sync(Lsn(1)).await;
    let action = "wait_for_sync for a record that both replicas have acknowledged";
    check(result.is_ok(), action, &result, "Ok (1.3)");
}

#[tokio::test]
async fn the_lag_grows_with_each_record() {
    let nodes = start(create(3, &[1], Asynchronous).await).await;
    set_states(&nodes[0], [living(2, 0), living(3, 0)]).await;
    for lsn in 1..=4 {
        let _ = nodes[0].replicate(record(lsn)).await;
    }
    let probe = async || {
        let lag = nodes[0].max_lag().await;
        (lag == 4 || lag >= 12, lag)
    };
    let action = "max_lag after 4 records of 3 bytes, which no replica has acknowledged";
    eventually(action, "12 or more in bytes, or 4 in LSNs (1.4)", probe).await;

    let probe = async || {
        let states = nodes[0].replica_states().await;
        let lags: Vec<_> = states.iter().map(|it| it.lag_bytes).collect();
        let max_lag = nodes[0].max_lag().await;
        (lags.iter().max() == Some(&max_lag), (max_lag, lags))
    };
    let action = "max_lag, and the lag_bytes of each entry in replica_states";
    eventually(action, "the greatest of them (1.4)", probe).await;
}

#[tokio::test]
async fn a_heartbeat_is_recorded() {
    let nodes = start(create(3, &[1, 2], SemiSync).await).await;
    set_states(&nodes[1], [living(1, 0)]).await;
    let sent = Instant::now();
    let probe = async || {
        let _ = nodes[1].send_heartbeat().await;
        let mut states = nodes[0].replica_states().await;
        states.extend(nodes[1].replica_states().await);
        (states.iter().any(|it| it.last_heartbeat > sent), states)
    };
    let action = "replica_states of node 1 and node 2, after node 2 has called send_heartbeat";
    eventually(action, "a newer last_heartbeat in one (1.5)", probe).await;
}

#[tokio::test]
async fn only_a_silent_node_is_marked_as_failed() {
    let node = &start(create(3, &[1], SemiSync).await).await[0];
    set_states(node, [living(2, 0), living(3, 0)]).await;
    let failed = node.failure_detection().await;
    let action = "failure_detection just after a heartbeat from each replica";
    check(failed.is_none(), action, &failed, "None (1.5)");

    set_states(node, [silent(2, 0, Healthy)]).await;
    let probe = async || {
        node.failure_detection().await;
        let holds = shows(node, 2, |it| it.health == Failed).await;
        let table = node.replicas.read().await;
        (holds, table.get(&NodeId(2)).map(|it| it.health))
    };
    let action = "the health of node 2 after 30 s of silence, and a call of failure_detection";
    eventually(action, "Failed (1.5)", probe).await;
}

#[tokio::test]
async fn a_voter_refuses_only_a_candidate_that_is_behind() {
    for (held, expected) in [(0, true), (1, false)] {
        let voter = alone(3, SemiSync).await;
        set_states(&voter, [silent(1, 0, Failed)]).await;
        apply_up_to(&voter, held).await;
        let action = format!("vote(NodeId(2), Lsn(0)) on node 3 at LSN {held}, with node 1 dead");
        let probe = async || {
            let is_granted = voter.vote(NodeId(2), Lsn(0)).await;
            (is_granted == expected, is_granted)
        };
        eventually(&action, &format!("{expected} (1.6)"), probe).await;
    }
}

#[tokio::test]
async fn half_of_the_nodes_are_no_quorum() {
    let node = &after_crash(4, &[2, 3], None).await[0];
    set_states(node, [silent(1, 0, Failed), silent(4, 0, Failed)]).await;
    let election = node.start_election().await;
    let failover = node.auto_failover().await;
    let is_refused = matches!(election, Err(NoQuorum));
    let action = "start_election while two of four nodes are dead";
    check(is_refused, action, &election, "NoQuorum (1.6)");
    let action = "auto_failover while two of four nodes are dead";
    check(failover.is_err(), action, &failover, "an error (1.7)");
}
