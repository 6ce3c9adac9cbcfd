//! Corner cases of a reset that random faults rarely reach, such as an owner that stops halfway.

use gossip_discovery::ChitchatCluster;

/// A `max_changes` with room for every change.
const ALL: usize = 100;

async fn ask(asker: &ChitchatCluster, peer: &ChitchatCluster, max_changes: usize) {
    let delta = peer.delta(&asker.digest().await, max_changes).await;
    asker.apply(delta).await;
}

#[tokio::test]
async fn ignored_changes_do_not_crowd_out_other_nodes() {
    // Repeat the run, because each new hash map lists the nodes in a different order.
    for _ in 0..30 {
        let [api, web, db] =
            ["api", "web", "db"].map(|id| ChitchatCluster::with_generation(id.into(), 1));
        for key in ["zone", "load", "port"] {
            api.set(key.into(), "1".into()).await;
        }
        api.delete("port", 1).await;
        ask(&db, &api, ALL).await;

        // Only web hears of the purge, and api stops before that copy is complete.
        api.purge(2).await;
        ask(&web, &api, 1).await;

        db.set("role".into(), "primary".into()).await;
        for _ in 0..10 {
            ask(&web, &db, 1).await;
        }

        let keys = web.node_states().await.remove("db");
        assert_eq!(
            keys.map(|copy| copy.key_values.len()),
            Some(1),
            "after ten answers of db, web should have the key of db, although it ignores what db \
             says of api"
        );
    }
}

/// Section 1.4 of the handout allows this exception to "a deleted key does not come back".
#[tokio::test]
async fn a_key_that_was_set_again_may_show_an_old_value_until_the_copy_catches_up() {
    let [api, web, db] =
        ["api", "web", "db"].map(|id| ChitchatCluster::with_generation(id.into(), 1));
    let port_at_web = async || {
        web.node_states().await["api"]
            .key_values
            .get("port")
            .cloned()
    };
    api.set("port".into(), "80".into()).await;
    api.set("zone".into(), "north".into()).await;
    ask(&db, &api, ALL).await;
    api.delete("port", 1).await;
    ask(&web, &api, ALL).await;
    assert_eq!(port_at_web().await, None, "web has applied the deletion");

    // Short deltas take db past the purge, but not up to the new port, so it keeps the old one.
    // Web misses the tombstone of the zone, and so needs a reset.
    api.delete("zone", 2).await;
    for key in ["load", "role", "port"] {
        api.set(key.into(), "81".into()).await;
    }
    ask(&db, &api, 1).await;
    api.purge(3).await;
    ask(&db, &api, 1).await;
    ask(&web, &db, ALL).await;
    assert_eq!(
        port_at_web().await.as_deref(),
        Some("80"),
        "web was reset from the copy of db"
    );

    ask(&web, &api, ALL).await;
    assert_eq!(
        port_at_web().await.as_deref(),
        Some("81"),
        "web has caught up with the owner"
    );
}
