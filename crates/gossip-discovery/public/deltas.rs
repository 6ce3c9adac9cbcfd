//! Two nodes that publish keys.

use super::network::ROOM_FOR_ALL;
use crate::ChitchatCluster;

fn node(id: &str, generation: u64) -> ChitchatCluster {
    ChitchatCluster::with_generation(id.into(), generation)
}

/// What `node` knows of the node `api`, as `key=value` in alphabetical order.
async fn copy_of_api(node: &ChitchatCluster) -> Vec<String> {
    let states = node.node_states().await;
    let pairs = states
        .get("api")
        .into_iter()
        .flat_map(|copy| &copy.key_values);
    let mut pairs: Vec<_> = pairs.map(|(key, value)| format!("{key}={value}")).collect();
    pairs.sort();
    pairs
}

/// Node `to` asks node `from` for all that it lacks, and returns how many changes that were.
async fn ask(to: &ChitchatCluster, from: &ChitchatCluster) -> usize {
    let delta = from.delta(&to.digest().await, ROOM_FOR_ALL).await;
    let changes = delta.iter().map(|delta| delta.changes.len()).sum();
    to.apply(delta).await;
    changes
}

/// Section 1.3, hint 8.
#[test_kit::test]
async fn only_new_changes_are_sent() {
    let (api, web) = (node("api", 1), node("web", 1));
    api.set("port".into(), "80".into()).await;
    api.set("zone".into(), "north".into()).await;
    assert_eq!(
        ask(&web, &api).await,
        2,
        "the first delta should have both changes: the web server knows neither key"
    );

    api.set("port".into(), "81".into()).await;
    assert_eq!(
        ask(&web, &api).await,
        1,
        "the second delta should have one change: only the port is newer than the digest"
    );

    assert_eq!(
        ask(&web, &api).await,
        0,
        "the third delta should have no change: the digest lacks nothing"
    );
}

/// Section 1.4.
#[test_kit::test]
async fn a_deletion_arrives() {
    let (api, web) = (node("api", 1), node("web", 1));
    api.set("port".into(), "80".into()).await;
    ask(&web, &api).await;
    api.delete("port", 1).await;
    assert_eq!(
        ask(&web, &api).await,
        1,
        "the delta should have one change: a deletion is sent as a tombstone"
    );

    let copy = &web.node_states().await["api"];
    assert_eq!(
        copy.key_values.get("port"),
        None,
        "the copy should drop the key once it has received the tombstone"
    );
}

/// Section 1.3, hint 1.
#[test_kit::test]
async fn the_rest_of_a_cut_delta_arrives_later() {
    let (api, web) = (node("api", 1), node("web", 1));
    for (key, value) in [("zone", "north"), ("port", "80"), ("load", "7")] {
        api.set(key.into(), value.into()).await;
    }
    web.apply(api.delta(&web.digest().await, 2).await).await;
    assert_eq!(
        copy_of_api(&web).await,
        ["port=80", "zone=north"],
        "a delta with room for two changes should bring the two oldest"
    );

    ask(&web, &api).await;
    assert_eq!(
        copy_of_api(&web).await,
        ["load=7", "port=80", "zone=north"],
        "the next delta should bring the load: which version did the cut delta name?"
    );
}

/// Section 1.3, hint 7.
#[test_kit::test]
async fn a_late_delta_does_not_undo_a_newer_one() {
    let (api, web) = (node("api", 1), node("web", 1));
    api.set("port".into(), "80".into()).await;
    let late = api.delta(&web.digest().await, ROOM_FOR_ALL).await;
    api.set("port".into(), "81".into()).await;
    ask(&web, &api).await;
    web.apply(late).await;
    assert_eq!(
        copy_of_api(&web).await,
        ["port=81"],
        "a copy at version 2 should ignore change 1, which set the port to 80"
    );
}

/// Section 1.3, hint 3.
#[test_kit::test]
async fn a_restart_replaces_the_old_keys() {
    let (api, web) = (node("api", 1), node("web", 1));
    api.set("zone".into(), "north".into()).await;
    api.set("port".into(), "80".into()).await;
    let late = api.delta(&web.digest().await, ROOM_FOR_ALL).await;
    ask(&web, &api).await;

    let api = node("api", 2);
    api.set("port".into(), "90".into()).await;
    ask(&web, &api).await;
    assert_eq!(
        copy_of_api(&web).await,
        ["port=90"],
        "generation 2 should replace the copy, although its version is smaller"
    );

    web.apply(late).await;
    assert_eq!(
        copy_of_api(&web).await,
        ["port=90"],
        "a copy of generation 2 should ignore a late delta of generation 1"
    );
}

/// Section 1.3, hint 1.
#[test_kit::test]
async fn a_delta_must_not_leave_a_gap() {
    let (api, web) = (node("api", 1), node("web", 1));
    api.set("zone".into(), "north".into()).await;
    api.set("port".into(), "80".into()).await;
    ask(&web, &api).await;
    api.set("load".into(), "7".into()).await;
    let after_2 = api.delta(&web.digest().await, ROOM_FOR_ALL).await;

    // The receiver restarts, and has only change 1 when the answer to its old digest arrives.
    let web = node("web", 2);
    web.apply(api.delta(&web.digest().await, 1).await).await;
    web.apply(after_2).await;
    ask(&web, &api).await;
    assert_eq!(
        copy_of_api(&web).await,
        ["load=7", "port=80", "zone=north"],
        "a copy at version 1 should ignore a delta with `after` 2, or it never asks for the port"
    );
}

/// Section 1.4.
#[test_kit::test]
async fn a_copy_that_missed_a_tombstone_is_reset() {
    let (api, web) = (node("api", 1), node("web", 1));
    api.set("zone".into(), "north".into()).await;
    api.set("port".into(), "80".into()).await;
    ask(&web, &api).await;
    api.delete("port", 10).await;
    api.purge(20).await;
    ask(&web, &api).await;
    assert_eq!(
        copy_of_api(&web).await,
        ["zone=north"],
        "a copy at version 2 should be reset when the owner has purged up to version 3"
    );
}

/// Section 1.4, hint 3.
#[test_kit::test]
async fn a_restart_discards_the_old_tombstones() {
    let (api, web) = (node("api", 1), node("web", 1));
    for key in ["port", "role"] {
        api.set(key.into(), "old".into()).await;
        api.delete(key, 10).await;
    }
    ask(&web, &api).await;

    // The new port has both the name and the version of an old tombstone.
    let api = node("api", 2);
    api.set("zone".into(), "north".into()).await;
    api.set("port".into(), "90".into()).await;
    ask(&web, &api).await;
    assert_eq!(
        ask(&node("db", 1), &web).await,
        2,
        "web should pass on the two changes of generation 2, and no tombstone of generation 1"
    );

    // The copy gets the new tombstone before the purge, so no reset clears the old ones.
    api.delete("zone", 20).await;
    ask(&web, &api).await;
    api.purge(30).await;
    ask(&web, &api).await;

    let db = node("db", 2);
    ask(&db, &web).await;
    assert_eq!(
        copy_of_api(&db).await,
        ["port=90"],
        "web should still pass on the port after the purge: did its copy keep a tombstone of \
         generation 1?"
    );
}
