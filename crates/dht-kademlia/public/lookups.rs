//! A lookup finds nodes that the table does not have.

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering::SeqCst};
use std::time::Duration;

use super::network::{addr, connection, first_bytes, introduce, network, node, wired};
use crate::{KademliaMessage, KademliaNode, NodeAddr, Reply, Transport};

/// Section 1.6.
#[test_kit::test]
async fn a_new_node_finds_the_nearest_nodes() {
    let nodes = network((1..=20).map(|id| id * 12)).await;
    let mut newcomer = node(7, &nodes);
    newcomer
        .bootstrap(addr(12))
        .await
        .expect("`bootstrap` should succeed: node 12 answers");
    let found = newcomer.find_node(addr(120).id).await;
    assert_eq!(
        found,
        [addr(120), addr(108), addr(96)],
        "the lookup should return the k = 3 nodes nearest to 120 by XOR distance, nearest first"
    );
}

/// Section 1.6. The target is 0, so each id is its own distance. Node 20 is gone; k = 3, α = 1.
#[test_kit::test]
async fn a_lookup_goes_on_after_an_answer_without_news() {
    let nodes = wired(&[
        (5, &[50]),
        (30, &[40]),
        (40, &[20, 30]),
        (50, &[5]),
        (60, &[]),
    ]);
    let mut seeker = KademliaNode::with_transport(addr(200).id, connection(200, &nodes), 3, 1);
    introduce(&mut seeker, &[40, 50, 60]);
    assert_eq!(
        first_bytes(&seeker.find_node(addr(0).id).await),
        [5, 30, 40],
        "40 names 20 and 30. Since 20 is silent, 50 is among the three nearest and must be asked \
         too; only 50 knows 5"
    );
}

/// A transport on which each request takes a while.
struct SlowConnection {
    inner: Arc<dyn Transport>,
    open: Arc<AtomicUsize>,
    max_open: Arc<AtomicUsize>,
}

impl Transport for SlowConnection {
    fn call(&self, to: &NodeAddr, request: KademliaMessage) -> Reply {
        let reply = self.inner.call(to, request);
        let open = Arc::clone(&self.open);
        let max_open = Arc::clone(&self.max_open);
        Box::pin(async move {
            max_open.fetch_max(open.fetch_add(1, SeqCst) + 1, SeqCst);
            tokio::time::sleep(Duration::from_millis(10)).await;
            open.fetch_sub(1, SeqCst);
            reply.await
        })
    }
}

/// Section 1.6.
#[test_kit::test(start_paused = true)]
async fn a_lookup_keeps_alpha_requests_open() {
    let nodes = wired(&[(10, &[]), (20, &[]), (30, &[]), (40, &[])]);
    let max_open = Arc::new(AtomicUsize::new(0));
    let transport = SlowConnection {
        inner: connection(200, &nodes),
        open: Arc::default(),
        max_open: Arc::clone(&max_open),
    };
    let mut seeker = KademliaNode::with_transport(addr(200).id, Arc::new(transport), 4, 2);
    introduce(&mut seeker, &[10, 20, 30, 40]);
    seeker.find_node(addr(0).id).await;
    assert_eq!(
        max_open.load(SeqCst),
        2,
        "the most requests that were open at once, with four candidates and α = 2"
    );
}

/// Section 1.6.
#[test_kit::test]
async fn a_lookup_leaves_out_the_local_node() {
    let nodes = wired(&[(200, &[]), (201, &[200]), (202, &[200])]);
    // The requests seem to come from node 199, so the answers do not leave out node 200.
    let mut seeker = KademliaNode::with_transport(addr(200).id, connection(199, &nodes), 3, 3);
    introduce(&mut seeker, &[201, 202]);
    assert_eq!(
        first_bytes(&seeker.find_node(addr(0).id).await),
        [201, 202],
        "the answers name node 200, which is the local node, so the lookup must not ask it"
    );
}
