//! Criterion "deltas": a node gets the changes that it lacks, and nothing else.

use testbed::{MANY, check, check_eq};

use super::clusters::{self, Workload, compare_with_reference};
use super::diagram::check_every_order;
use super::explore::ALL;
use super::explore::Event::{self, Restart, Set};
use super::key_nodes::{
    ask, catch_up, copied_keys, count_changes, pull, set, set_keys, snapshot, start,
};
use super::poll::{attempt, now};
use super::rules::{Guarantee, NOTHING_SKIPPED};
use super::{delta_sizes, key_races, late_deltas, random_runs};
use crate::{ChitchatCluster, Digest};

/// Ends a search even if a wrong solution keeps producing new states.
const MAX_STATES: usize = 5_000;

#[test]
fn nodes_agree_with_the_reference_and_merge_without_a_limit() {
    compare_with_reference("deltas", Workload::WithoutDeletions);
    merge_has_no_limit();
}

/// The state has more than 1,024 nodes and 4,096 changes, to exceed any likely built-in limit.
fn merge_has_no_limit() {
    let [hub, copy] = ["hub", "copy"].map(start);
    for id in 0..1_100 {
        let node = ChitchatCluster::with_generation(id.to_string(), u64::MAX);
        set_empty_values(&node, 4);
        now(hub.apply(now(node.delta(&Digest::new(), 4))));
    }

    now(copy.merge(&snapshot(&hub)));

    let changes: u64 = now(copy.digest()).values().map(|node| node.version).sum();
    check_eq(
        "the sum of the versions in the digest after a `merge` of 1,100 nodes with four keys each",
        changes,
        4_400,
        "`merge` must apply everything that the node lacks from the other state, with no limit on \
         the number of changes. (1.3)",
    );
}

fn set_empty_values(owner: &ChitchatCluster, count: usize) {
    for key in 0..count {
        set(owner, &key.to_string(), "");
    }
}

#[test]
fn no_order_of_messages_hides_a_change() {
    const WITHOUT_RESTART: &[Event] = &[Set("x"), Set("y"), Set("x"), Set("z")];
    const WITH_RESTART: &[Event] = &[Set("x"), Restart, Set("y"), Set("z")];
    for history in [WITHOUT_RESTART, WITH_RESTART] {
        check_every_order(
            history,
            MAX_STATES,
            |owner, copy| owner != copy,
            NOTHING_SKIPPED,
        );
    }
}

/// Checks the essential rule that no change is skipped, together with each other feature.
#[test]
fn changes_of_many_nodes_arrive_in_parts() {
    for max_changes in [1, 2, 4, usize::MAX] {
        four_owners_share_each_delta(max_changes);
    }
    an_ignored_part_does_not_hide_the_rest_of_a_delta();
    a_key_that_was_set_again_survives_a_purge();
    tombstones_do_not_outlive_their_generation();
    clusters::copies_keep("present keys", Guarantee::NothingSkipped);
    late_deltas::copies_keep(Guarantee::NothingSkipped);
    random_runs::copies_keep(Guarantee::NothingSkipped);
    key_races::copies_keep(Guarantee::NothingSkipped);
    a_large_state_arrives_whole();
}

/// All owners make the same calls, so it does not matter which of them comes first in a delta.
fn four_owners_share_each_delta(max_changes: usize) {
    let mut owners = ["a", "b", "c", "d"].map(start);
    let [hub, copy] = ["hub", "copy"].map(start);
    let mut change_and_check = |calls: &str, perform: fn(&mut ChitchatCluster)| {
        for owner in &mut owners {
            perform(owner);
            catch_up(&hub, owner, ALL);
        }
        catch_up(&copy, &hub, max_changes);

        for owner in &owners {
            let expected = copied_keys(owner, owner);
            let mut actual = copied_keys(&copy, owner);
            // Surplus keys break the rule about deletions instead.
            actual.retain(|key, _| expected.contains_key(key));
            check_eq(
                &format!(
                    "the keys in a copy, after each of four owners has {calls}, and a relay has \
                     sent deltas of up to {max_changes} changes until they brought nothing new"
                ),
                actual,
                expected,
                NOTHING_SKIPPED,
            );
        }
    };

    change_and_check("set five keys", |owner| set_keys(owner, 5));
    change_and_check("deleted one key and changed another", |owner| {
        now(owner.delete("key 0", 1));
        set(owner, "key 1", &owner.node_id);
    });
    change_and_check("deleted and purged a key, which forces a reset", |owner| {
        now(owner.delete("key 2", 2));
        attempt(owner.purge(3));
    });
    change_and_check("restarted and set three keys", |owner| {
        *owner = ChitchatCluster::with_generation(owner.node_id.clone(), 2);
        set_keys(owner, 3);
    });
}

/// Each answer of the owner includes an outdated copy of a third node, which the receiver ignores.
fn an_ignored_part_does_not_hide_the_rest_of_a_delta() {
    // Try both orders of the names, and many orders of the hash maps.
    for ids in [["a", "b", "c"], ["b", "a", "c"]].repeat(10) {
        let [stopped, owner, copy] = ids.map(start);
        set_keys(&stopped, 3);
        pull(&owner, &stopped, ALL);
        now(stopped.delete("key 2", 1));
        attempt(stopped.purge(2));
        pull(&copy, &stopped, 1);
        set(&owner, "x", "value");

        // A solution may shuffle its deltas, so one useless answer does not end the attempt.
        for _ in 0..15 {
            pull(&copy, &owner, ALL);
        }

        check_eq(
            "x in a copy, after answers of its owner that also had a `NodeDelta` about another \
             node, which the receiver must ignore",
            copied_keys(&copy, &owner).remove("x").as_deref(),
            Some("value"),
            NOTHING_SKIPPED,
        );
    }
}

fn a_key_that_was_set_again_survives_a_purge() {
    let [owner, copy] = ["a", "b"].map(start);
    set(&owner, "x", "old");
    now(owner.delete("x", 1));
    set(&owner, "x", "new");
    attempt(owner.purge(2));

    catch_up(&copy, &owner, ALL);

    check_eq(
        "x in a new copy, after its owner has set it, deleted it, set it to \"new\", and called \
         `purge`",
        copied_keys(&copy, &owner).remove("x").as_deref(),
        Some("new"),
        "A copy must not skip any change. Setting a deleted key again removes the key's \
         tombstone, so a purge must not affect that key. (1.3, 1.4)",
    );
}

/// After the restart, a live key has both the name and the version of an old tombstone.
fn tombstones_do_not_outlive_their_generation() {
    let [owner, relay, copy] = ["a", "b", "c"].map(start);
    set(&owner, "key 1", "old");
    now(owner.delete("key 1", 1));
    catch_up(&relay, &owner, ALL);

    let owner = ChitchatCluster::with_generation("a".into(), 2);
    set_keys(&owner, 3);
    now(owner.delete("key 2", 2));
    catch_up(&relay, &owner, ALL);
    attempt(owner.purge(3));
    catch_up(&relay, &owner, ALL);
    catch_up(&copy, &relay, ALL);
    catch_up(&copy, &owner, ALL);

    check_eq(
        "a key in a new copy of a copy, after its owner has deleted it, restarted, set it again, \
         and purged another key",
        copied_keys(&copy, &owner).remove("key 1").as_deref(),
        Some("value"),
        NOTHING_SKIPPED,
    );
}

fn a_large_state_arrives_whole() {
    let owner = start("b");
    let large_value = "é".repeat(1_000_000);
    // The large value is in the middle of a delta, where a limit on bytes would cut it.
    let earlier_keys = 3;
    set_keys(&owner, earlier_keys);
    set(&owner, "large", &large_value);
    set_empty_values(&owner, MANY);

    for max_changes in [1_500, ALL] {
        let copy = start("new");
        catch_up(&copy, &owner, max_changes);

        let keys = copied_keys(&copy, &owner);
        check_eq(
            &format!(
                "the number of keys in a copy, and the length of its large value, after deltas of \
                 up to {max_changes} changes"
            ),
            (keys.len(), keys.get("large").map(String::len)),
            (earlier_keys + 1 + MANY, Some(large_value.len())),
            NOTHING_SKIPPED,
        );
    }
}

#[test]
fn a_delta_does_not_repeat_the_whole_state() {
    delta_sizes::after_catching_up();
    delta_sizes::after_merging();
    delta_sizes::after_a_restart();
    delta_sizes::after_a_reset();
}

#[test]
fn nodes_that_know_the_same_send_digests_only() {
    let [copy, owner] = ["a", "b"].map(start);
    set_keys(&owner, 1_000);
    let everything = ask(&copy, &owner, usize::MAX);
    check_eq(
        "the number of changes in a delta for a node that knows none of 1,000 keys",
        count_changes(&everything),
        1_000,
        "A delta must contain all changes that are newer than the digest, as long as they fit \
         within `max_changes`. (1.3)",
    );

    now(copy.apply(everything));
    pull(&owner, &copy, usize::MAX);

    for (node, peer) in [(&owner, &copy), (&copy, &owner)] {
        let delta = ask(node, peer, usize::MAX);
        check_eq(
            "the ids of the `NodeDelta`s in a delta between two nodes that have the same \
             information",
            delta.iter().map(|part| part.id.as_str()).collect(),
            Vec::new(),
            "A digest lists every node that its sender knows, including the sender. If the digest \
             is up to date, the delta must be empty. (1.3)",
        );
    }
}

#[test]
fn a_limit_holds_for_all_nodes_together() {
    let [small, large, hub] = ["a", "b", "c"].map(start);
    set_keys(&small, 50);
    set_keys(&large, 1_000);
    now(hub.merge(&snapshot(&small)));
    now(hub.merge(&snapshot(&large)));

    let changes = count_changes(&now(hub.delta(&Digest::new(), 100)));

    // A node whose changes would fit only in part may be left out.
    check(
        (50..=100).contains(&changes),
        "the number of changes in `delta(.., 100)` for a digest that lacks 50 keys of one node \
         and 1,000 of another",
        &changes,
        "50 to 100, because `max_changes` limits the changes of all nodes together (1.3)",
    );
}

#[test]
fn a_node_ignores_what_others_say_of_itself() {
    let before_restart = ChitchatCluster::with_generation("a".into(), 7);
    set(&before_restart, "x", "former");
    let peer = start("b");
    now(peer.merge(&snapshot(&before_restart)));

    // The node's clock has gone backwards, so it restarts with a smaller generation.
    let node = ChitchatCluster::with_generation("a".into(), 6);
    set(&node, "y", "new");
    pull(&node, &peer, ALL);
    now(node.merge(&snapshot(&peer)));

    check_eq(
        "a node's own keys after it has received a copy of its state with a greater generation",
        now(node.self_node_state()).map(|own| own.key_values),
        Some([("y".to_owned(), "new".to_owned())].into()),
        "Only the owner changes its keys, so a node must ignore every `NodeDelta` about itself, \
         even one with a greater generation. (1.3)",
    );
    check_eq(
        "the number of nodes that node a knows",
        now(node.node_states()).len(),
        2,
        "A node ignores only the `NodeDelta` about itself, and must still apply those about other \
         nodes. (1.3)",
    );
}
