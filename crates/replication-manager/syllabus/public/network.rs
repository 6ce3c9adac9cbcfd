//! Tests for a manager that uses TCP. The printed API cannot read a replica's log, but a voter
//! refuses a candidate that is behind it, so its votes reveal how many records it holds.

use tokio::time::timeout;

use super::{HEARTBEAT, configure, create, create_in, holds, idle, record, retry};
use super::{set_states, silent, start, stop};
use crate::NodeHealth::Failed;
use crate::ReplicationMode::{self, Asynchronous, SemiSync, Synchronous};
use crate::{Lsn, NodeId};

/// Whether a primary connects to a replica's address, or a replica to the primary's.
pub async fn uses_tcp() -> bool {
    connects(1, 2).await || connects(2, 1).await
}

/// Runs the node `id` of three, and listens in the place of its `peer`.
async fn connects(id: u64, peer: u64) -> bool {
    let (config, mut sockets) = configure(3, Asynchronous);
    let listener = sockets.remove(&peer).expect("the peer's socket").listen(8);
    let listener = listener.expect("a listener");
    let node = start(create_in(config, sockets, &[id]).await)
        .await
        .remove(0);

    let activity = async {
        let _ = timeout(HEARTBEAT, node.replicate(record(1))).await;
        let _ = timeout(HEARTBEAT, node.replicate_sync(record(2))).await;
        idle(5).await;
    };
    tokio::select! {
        biased;
        _ = listener.accept() => true,
        () = activity => false,
    }
}

/// Section 1.3.
#[test_kit::test]
async fn records_reach_the_replicas_over_tcp() {
    if uses_tcp().await {
        tokio::join!(
            write_and_crash(Synchronous, &[1, 2, 3]),
            write_and_crash(SemiSync, &[1, 3]),
            write_and_crash(Asynchronous, &[1, 2, 3]),
            write_alone(),
        );
    }
}

/// Checks that a refused connection does not count as an acknowledgement.
async fn write_alone() {
    let nodes = start(create(3, &[1], SemiSync).await).await;
    let result = timeout(5 * HEARTBEAT, nodes[0].replicate_sync(record(1))).await;
    assert!(
        !matches!(result, Ok(Ok(()))),
        "replicate_sync succeeded over TCP, although no replica was running"
    );
}

/// Writes two records, stops every node but node 3, and checks that it holds both.
async fn write_and_crash(mode: ReplicationMode, alive: &[u64]) {
    let mut nodes = start(create(3, alive, mode).await).await;
    let voter = nodes.pop().expect("node 3");
    let case = format!("in {mode:?} mode over TCP, with the nodes {alive:?} running");
    for lsn in 1..=2 {
        idle(1).await;
        let result = match mode {
            Synchronous => nodes[0].replicate_sync(record(lsn)).await,
            _ => nodes[0].replicate(record(lsn)).await,
        };
        assert!(
            result.is_ok(),
            "{case}, writing record {lsn} gave {result:?}"
        );
    }
    // A replica may acknowledge a record shortly before it applies it.
    retry(async || (holds(&nodes[0], 3, 2).await, ())).await;
    idle(3).await;
    for node in nodes.into_iter().rev() {
        stop(node).await;
    }

    // A voter may refuse everyone for as long as it believes that the primary is alive.
    let (_, accepts_shorter_log) = retry(async || {
        set_states(&voter, [silent(1, 2, Failed)]).await;
        let accepts_shorter_log = voter.vote(NodeId(2), Lsn(1)).await;
        let has_voted = accepts_shorter_log || voter.vote(NodeId(2), Lsn(2)).await;
        (has_voted, accepts_shorter_log)
    })
    .await;
    assert!(
        !accepts_shorter_log,
        "{case}, the primary wrote 2 records, but node 3 then voted for a candidate at LSN 1. \
         Either it has not applied both records, or `vote` ignores them"
    );
}
