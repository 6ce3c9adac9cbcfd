//! An answer counts only for the node that gave it, and for the request that it belongs to.

use std::sync::Arc;
use std::time::Duration;

use openraft::RaftNetworkFactory;
use openraft::network::{NetVote, RPCOption};
use openraft::raft::VoteRequest;
use tokio::io::duplex;
use tokio::time::{sleep, timeout};

use super::nodes::{Nodes, in_time, member};
use crate::{Connecting, Connection, Connector, NetworkImpl, RaftNode, Vote};

/// Every address leads to this node, which begins to answer a connection after 100 ms.
struct SlowNode(RaftNode);

impl Connector for SlowNode {
    fn connect(&self, _addr: &str) -> Connecting {
        let node = self.0.clone();
        let (near, far) = duplex(1 << 16);
        tokio::spawn(async move {
            sleep(Duration::from_millis(100)).await;
            node.answer(far).await;
        });
        Box::pin(async move { Ok(Box::new(near) as Box<dyn Connection>) })
    }
}

async fn network_to_node_2() -> NetworkImpl {
    let node = Nodes::default().start(2, Arc::default()).await;
    NetworkImpl::with_connector(Arc::new(SlowNode(node)))
}

/// Asks node `to` to vote for node 1, and returns the vote in its answer.
async fn ask(network: &mut NetworkImpl, to: u64, term: u64) -> Result<Vote, String> {
    let mut client = network.new_client(to, &member(to)).await;
    let request = VoteRequest::new(Vote::new(term, 1), None);
    let answer = in_time(
        "vote",
        client.vote(request, RPCOption::new(Duration::from_secs(1))),
    )
    .await;
    answer
        .map(|answer| answer.vote)
        .map_err(|error| error.to_string())
}

/// Section 1.5.
#[test_kit::test(start_paused = true)]
async fn a_request_after_a_timeout_gets_its_own_answer() {
    let mut network = network_to_node_2().await;
    let first = timeout(Duration::from_millis(50), ask(&mut network, 2, 5)).await;
    assert!(
        first.is_err(),
        "the request should still be waiting after 50 ms, as node 2 takes 100 ms; got {first:?}"
    );
    assert_eq!(
        ask(&mut network, 2, 6).await,
        Ok(Vote::new(6, 1)),
        "the request of term 6 should get its own answer, not the late one of term 5"
    );
}

/// Section 1.5, no hint.
#[test_kit::test(start_paused = true)]
async fn a_node_does_not_vote_in_the_name_of_another() {
    let mut network = network_to_node_2().await;
    assert_eq!(
        ask(&mut network, 2, 5).await,
        Ok(Vote::new(5, 1)),
        "node 2 should answer a request that names it"
    );

    let answer = ask(&mut network, 3, 5).await;
    assert!(
        answer.is_err(),
        "node 2 should close the connection when a request names node 3, or it counts twice; got \
         {answer:?}"
    );
}

/// Every attempt to connect hangs, as it does if a firewall drops the packets.
struct Silence;

impl Connector for Silence {
    fn connect(&self, _addr: &str) -> Connecting {
        Box::pin(std::future::pending())
    }
}

/// Section 1.5, no hint.
#[test_kit::test(start_paused = true)]
async fn a_request_to_a_silent_node_ends() {
    let mut network = NetworkImpl::with_connector(Arc::new(Silence));
    let answer = ask(&mut network, 2, 5).await;
    assert!(
        answer.is_err(),
        "the request should fail once its time limit of a second is over; got {answer:?}"
    );
}
