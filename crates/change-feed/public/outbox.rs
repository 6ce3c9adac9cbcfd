//! The leader's list of changes.

use http::Method;
use node_kit::Network;
use serde_json::Value;

use super::node::{A, TestNode, ask};
use super::replication::Order;

/// Section 1.3.
#[test_kit::test(start_paused = true)]
async fn the_changes_match_the_records_after_a_crash() {
    for commit in 1..=4 {
        let network = Network::new(1);
        let leader = TestNode::new(&network, A, None).await;
        leader.put(1..=1).await;
        leader.machine.store().fail_at(commit);
        // Either write may fail, but neither may happen by half.
        let _ = leader
            .db
            .collection()
            .put(Order { id: 2, amount: 1.0 })
            .await;
        let _ = leader.db.collection::<Order>().delete("1").await;
        let leader = leader.restart(None).await;

        let path = "/replication/changes?limit=100&follower=test";
        let (status, text) = ask(&network, A, Method::GET, path, "").await;
        assert_eq!(status, 200, "the leader should still have all its changes");
        let answer: Value = serde_json::from_str(&text).expect("the answer should be JSON");

        // Each change replaces its order. A delete has no value, so it only removes it.
        let mut replayed = Vec::new();
        for change in answer["changes"]
            .as_array()
            .expect("`changes` should be a list")
        {
            replayed.retain(|id: &u64| change["key"].as_str() != Some(&id.to_string()));
            replayed.extend(change["value"]["id"].as_u64());
        }
        assert_eq!(
            replayed,
            leader.orders().await,
            "after a crash at commit {commit}, replaying the changes (left) should give the \
             leader's orders (right): a record and its change must be stored in one commit"
        );
    }
}
