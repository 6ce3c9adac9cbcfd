//! Criterion "deletions": a deleted key stays deleted, and its tombstone is eventually forgotten.

use testbed::{MANY, check, check_eq};

use super::clusters::{self, Workload, compare_with_reference};
use super::diagram::check_every_order;
use super::explore::ALL;
use super::explore::Event::{Delete, ForgetTombstones, Set};
use super::key_nodes::{
    ask, catch_up, copied_keys, count_changes, pull, set, set_keys, snapshot, start,
};
use super::poll::{attempt, now};
use super::rules::{Guarantee, STAYS_DELETED};
use super::{key_races, late_deltas, random_runs};
use crate::{ChitchatCluster, Delta, Digest};

/// Ends a search even if a wrong solution keeps producing new states.
const MAX_STATES: usize = 5_000;

/// The time between two deletions. It is large, so that a time cannot pass for a version.
const DELETION_INTERVAL: u64 = 100;
/// The time at which the copies catch up, while the owner is still deleting its keys.
const RELAY_TIME: u64 = 20 * DELETION_INTERVAL;

#[test]
fn nodes_that_delete_agree_with_the_reference() {
    compare_with_reference("deletions", Workload::WithDeletions);
}

#[test]
fn no_order_of_messages_brings_a_deleted_key_back() {
    check_every_order(
        &[Set("y"), Set("x"), Set("z"), Delete("x"), ForgetTombstones],
        MAX_STATES,
        |owner, copy| !Guarantee::StaysDeleted.holds(owner, copy),
        STAYS_DELETED,
    );
    clusters::copies_keep("deleted keys", Guarantee::StaysDeleted);
    merging_an_old_state_does_not_undo_a_deletion();
    a_relay_passes_on_the_deletion_of_a_key_that_it_never_had();
    late_deltas::copies_keep(Guarantee::StaysDeleted);
    random_runs::copies_keep(Guarantee::StaysDeleted);
    key_races::copies_keep(Guarantee::StaysDeleted);

    // The owner purges no tombstone, exactly those that the copies have, or all of them.
    for (keys, purge_before) in [(MANY, 0), (300, RELAY_TIME), (300, u64::MAX)] {
        deletions_pass_through_a_relay(keys, purge_before);
    }
}

fn merging_an_old_state_does_not_undo_a_deletion() {
    let [owner, copy] = ["a", "b"].map(start);
    set(&owner, "x", "value");
    let old_state = snapshot(&owner);
    now(owner.delete("x", 1));
    catch_up(&copy, &owner, ALL);

    attempt(copy.merge(&old_state));

    check_eq(
        "x in a copy that has its deletion, after a `merge` of a state from before the deletion",
        copied_keys(&copy, &owner).get("x"),
        None,
        STAYS_DELETED,
    );
}

fn a_relay_passes_on_the_deletion_of_a_key_that_it_never_had() {
    let [owner, relay, copy] = ["a", "b", "c"].map(start);
    set(&owner, "x", "value");
    catch_up(&copy, &owner, ALL);
    now(owner.delete("x", 1));
    set(&owner, "y", "value");

    catch_up(&relay, &owner, ALL);
    catch_up(&copy, &relay, ALL);
    catch_up(&copy, &owner, ALL);

    check_eq(
        "the deleted key x in a copy that has caught up, first with a node that received only the \
         tombstone of x, and then with the owner",
        copied_keys(&copy, &owner).get("x"),
        None,
        STAYS_DELETED,
    );
}

fn deletions_pass_through_a_relay(count: usize, purge_before: u64) {
    let [owner, relay, copy] = ["a", "b", "c"].map(start);
    let spread = || {
        catch_up(&relay, &owner, ALL);
        catch_up(&copy, &relay, ALL);
    };
    set_keys(&owner, count);
    spread();

    for number in 0..count as u64 {
        let time = number * DELETION_INTERVAL;
        if time == RELAY_TIME {
            spread();
        }
        now(owner.delete(&format!("key {number}"), time));
    }
    attempt(owner.purge(purge_before));
    spread();

    check_eq(
        &format!(
            "the number of keys in a copy of a copy, after the owner has deleted all {count} keys \
             and called purge({purge_before})"
        ),
        copied_keys(&copy, &owner).len(),
        0,
        STAYS_DELETED,
    );
}

#[test]
fn nothing_is_kept_of_keys_that_were_deleted_long_ago() {
    a_purge_frees_the_owner_and_its_copy();
    a_late_delta_does_not_restore_a_purged_tombstone();
}

/// Returns a copy whose `version` and `purged` are both 4, and a late delta with `purged` 0. That
/// delta has the purged tombstone of "key 2" as change 4, and sets "port" as change 5.
fn purged_copy_and_late_delta() -> (ChitchatCluster, Delta) {
    let [owner, copy] = ["a", "b"].map(start);
    let first_digest = now(copy.digest());
    set_keys(&owner, 3);
    now(owner.delete("key 2", 1));
    catch_up(&copy, &owner, ALL);
    set(&owner, "port", "80");
    let late = now(owner.delta(&first_digest, ALL));

    // A short answer to the old digest announces the purge, but brings no newer change.
    now(owner.purge(2));
    now(copy.apply(now(owner.delta(&first_digest, 1))));
    (copy, late)
}

fn a_late_delta_does_not_restore_a_purged_tombstone() {
    let (copy, late) = purged_copy_and_late_delta();

    now(copy.apply(late));

    let delta = now(copy.delta(&Digest::new(), ALL));
    let changes = delta.iter().flat_map(|part| &part.changes);
    check_eq(
        "the number of tombstones in a copy with version 4, after a delta with `version` 1 and \
         `purged` 4, and a late delta that repeats the deletion with version 4",
        changes.filter(|change| change.value.is_none()).count(),
        0,
        "A copy forgets its tombstones up to a delta's `purged`, and applies only the changes \
         whose version is greater than its own. (1.3, 1.4)",
    );
}

fn a_purge_frees_the_owner_and_its_copy() {
    let [owner, copy] = ["a", "b"].map(start);
    set(&owner, "port", "80");
    for time in 0..300 {
        let key = format!("job {time}");
        set(&owner, &key, "running");
        pull(&copy, &owner, ALL);
        now(owner.delete(&key, time));
    }
    pull(&copy, &owner, ALL);

    now(owner.purge(300));
    pull(&copy, &owner, ALL);

    for node in [&owner, &copy] {
        let id = &node.node_id;
        check_eq(
            &format!(
                "the number of changes that node {id} sends to a new node after 300 deletions and \
                 a purge"
            ),
            count_changes(&now(node.delta(&Digest::new(), ALL))),
            1,
            "After a purge, the owner and every copy must forget the purged tombstones, so only \
             the one remaining key is sent. (1.4)",
        );

        // `Debug` is the only way to see what the private fields still hold.
        let state = format!("{:?}", now(node.node_states()));
        let names = state.matches("job ").count();
        check(
            names < 300,
            &format!(
                "how many names of the 300 purged keys still appear in the `Debug` output of the \
                 state of node {id}"
            ),
            &names,
            "the names of the deleted keys to be forgotten, because tombstones must not pile up \
             (1.4)",
        );
    }
}

#[test]
fn a_copy_that_starts_anew_gets_its_state_in_parts() {
    a_delta_with_a_gap_does_not_reset_a_copy();
    each_delta_continues_the_reset();
    a_copy_is_complete_once_it_reaches_its_purge();
}

/// Node b sends its digest, restarts, and learns an older state before the answer arrives.
fn a_delta_with_a_gap_does_not_reset_a_copy() {
    let [owner, before_restart] = ["a", "b"].map(start);
    let restarted = ChitchatCluster::with_generation("b".into(), 2);
    set(&owner, "x", "value");
    set(&owner, "y", "value");
    catch_up(&restarted, &owner, ALL);
    now(owner.delete("x", 1));
    catch_up(&before_restart, &owner, ALL);
    now(owner.purge(2));

    now(restarted.apply(ask(&before_restart, &owner, ALL)));

    let copy = now(restarted.node_states()).remove("a");
    check_eq(
        "the version and the number of keys of a copy with version 2 and two keys, after a late \
         delta with `after` 3 and `purged` 3",
        copy.map(|copy| (copy.version, copy.key_values.len())),
        Some((2, 2)),
        "Only a delta with `after` 0 can reset a copy. A copy that needs a reset must ignore any \
         other delta, and keep its keys until then. (1.4)",
    );
}

fn each_delta_continues_the_reset() {
    let [owner, copy] = ["a", "b"].map(start);
    set_keys(&owner, 9);
    pull(&copy, &owner, 5);
    now(owner.delete("key 0", 1));
    now(owner.purge(2));

    for _ in 0..4 {
        pull(&copy, &owner, 2);
    }

    let expected: Vec<String> = (1..9).map(|number| format!("key {number}")).collect();
    check_eq(
        "the keys of a copy that has missed a deletion, after four deltas with two of eight keys \
         each",
        copied_keys(&copy, &owner).into_keys().collect(),
        expected,
        "A copy that has missed a purged deletion is reset only once. After that, each delta must \
         continue where the previous one ended. (1.4)",
    );
}

fn a_copy_is_complete_once_it_reaches_its_purge() {
    let (copy, late) = purged_copy_and_late_delta();

    now(copy.apply(late));

    check_eq(
        "the version of a copy whose `version` and `purged` were both 4, after a delta with \
         `version` 5 and `purged` 0",
        now(copy.node_states()).get("a").map(|copy| copy.version),
        Some(5),
        "A copy ignores a delta with a smaller `purged` only while its `version` is smaller than \
         its own `purged`. (1.4)",
    );
}
