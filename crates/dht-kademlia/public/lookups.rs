//! A lookup finds nodes that the table does not have.

use super::network::{addr, connection, first_bytes, introduce, network, node, wired};
use crate::KademliaNode;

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
