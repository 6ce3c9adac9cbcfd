//! Criterion "unique tags": every insertion gets its own tag, even across clones.

use std::panic::catch_unwind;

use testbed::in_setup;

use super::{braces, check, check_both_ways, merged, set, values};
use crate::{CRDT, ORSet};

/// Returns the tags of a set, each formatted like "1 of a".
fn tags(set: &ORSet<u32>) -> Vec<String> {
    let tagged = set.tagged().into_iter();
    tagged
        .map(|tagged| format!("{} of {}", tagged.tag.time, tagged.tag.replica))
        .collect()
}

/// Returns whether `tagged` lists the insertions of a set. If not, the tests of essential rules
/// judge the tags only by what merges do.
pub(super) fn lists_tags() -> bool {
    let count = || {
        let mut set = set("a", &[1, 2, 3]);
        set.remove(&1);
        set.tagged().len()
    };
    catch_unwind(count).is_ok_and(|count| count == 2)
}

/// Checks a merge in which no tag can repeat, so that a wrong merge is not reported as a reused tag.
pub(super) fn check_set_merge_in_setup() {
    let mut a = set("a", &[1, 2]);
    let mut b = merged(&set("b", &[3]), &a);
    b.remove(&1);
    a.insert(4);
    for actual in [values(&merged(&a, &b)), values(&merged(&b, &a))] {
        assert!(
            actual == "{2, 3, 4}",
            "{}",
            in_setup(format!(
                "a merge of a with {{1, 2, 4}} and b with {{2, 3}}, which had seen and removed 1, gave {actual}, \
                 but should give {{2, 3, 4}} (1.10)"
            ))
        );
    }
}

#[track_caller]
fn check_distinct(what: &str, mut tags: Vec<String>, want: usize) {
    let shown = braces(&tags);
    tags.sort();
    tags.dedup();
    let rule = "Each insertion must get a unique tag, even if a clone makes the insertion. A merge must keep \
                that tag. (1.10, 1.11)";
    check(
        &format!("the number of different tags {what}, {shown}"),
        tags.len(),
        want,
        rule,
    );
}

#[test]
fn every_insertion_has_a_tag_of_its_own() {
    let all = merged(&set("a", &[7, 3, 9]), &set("b", &[8, 3]));
    check_distinct("of three insertions by a and two by b", tags(&all), 5);
    let mut rest = all.clone();
    rest.remove(&7);
    check(
        "the values in tagged() after a inserted 7, 3 and 9, b inserted 8 and 3, and 7 was removed",
        braces(rest.tagged().into_iter().map(|tagged| tagged.value)),
        "{3, 3, 8, 9}",
        "`tagged()` must list every value that is in the set, once for each of its tags. (1.11)",
    );
    let by_a = all
        .tagged()
        .into_iter()
        .filter(|tagged| tagged.tag.replica == "a")
        .count();
    check(
        "the number of tags with the name of a",
        by_a,
        3,
        "A tag must carry the name of the replica that made the insertion. (1.11)",
    );
}

#[test]
fn clones_never_give_out_the_same_tag() {
    check_set_merge_in_setup();
    let first = set("a", &[1]);
    let old = merged(&set("b", &[]), &first);
    let mut clones = [first.clone(), first.clone(), first];
    for value in 10..14 {
        for clone in &mut clones {
            clone.merge(&old);
            clone.remove(&1);
            clone.insert(value);
        }
    }
    if lists_tags() {
        let all: Vec<String> = clones.iter().flat_map(tags).collect();
        let what =
            "of four insertions by each of three clones, which merge an old state before each";
        check_distinct(what, all, 12);
    }

    let [mut emptied, other, _] = clones;
    (10..14).for_each(|value| _ = emptied.remove(&value));
    check_both_ways(
        "two clones that each inserted 10 to 13, of which the first then removed them",
        [&emptied, &other],
        values,
        "{10, 11, 12, 13}",
        "Each insertion must get a unique tag. Otherwise a merge mistakes it for one that was removed. (1.11)",
    );
}

#[test]
fn what_a_clone_has_not_seen_of_another_is_not_taken_for_removed() {
    let mut a = set("a", &[1]);
    let mut clone = a.clone();
    a.insert(2);
    clone.insert(3);
    a.insert(4);
    clone.insert(5);
    let rule = "A merge must keep the insertions that the other set has not seen. A clone has not seen another \
                clone's insertions just because its own tags have higher numbers. (1.10, 1.11)";
    let what = "a with {1, 2, 4} and its clone with {1, 3, 5}";
    check_both_ways(what, [&a, &clone], values, "{1, 2, 3, 4, 5}", rule);
    let b = merged(&set("b", &[]), &clone);
    let what = "a with {1, 2, 4} and b, which has merged a's clone with {1, 3, 5}";
    check_both_ways(what, [&a, &b], values, "{1, 2, 3, 4, 5}", rule);
}

#[test]
fn a_removal_at_one_clone_leaves_what_the_other_inserted() {
    let mut left = set("a", &[1]);
    let mut right = left.clone();
    left.insert(2);
    right.insert(2);
    left.remove(&2);
    let what = "a clone that inserted and removed 2, and one that inserted 2";
    check_both_ways(
        what,
        [&left, &right],
        values,
        "{1, 2}",
        "Insertions at two clones are separate insertions with different tags, so removing one of them must \
         leave the other. (1.9, 1.11)",
    );

    let mut left = set("a", &[1]);
    let mut right = left.clone();
    left.remove(&1);
    right.insert(2);
    check_both_ways(
        "a clone that removed 1, and one that then inserted 2",
        [&left, &right],
        values,
        "{2}",
        "A removal takes away the insertions that its replica has seen. Merging a clone that still has those \
         insertions must not bring them back. (1.10)",
    );
}

#[test]
fn a_replica_that_comes_back_empty_goes_on_after_its_old_tags() {
    check_set_merge_in_setup();
    let mut peer = merged(&set("b", &[]), &set("a", &[1, 2, 3]));
    peer.remove(&3);
    let mut back = set("a", &[]);
    back.merge(&peer);
    back.insert(4);
    back.insert(5);
    check_both_ways(
        "b with {1, 2}, and a, which lost its state, merged b and inserted 4 and 5",
        [&peer, &back],
        values,
        "{1, 2, 4, 5}",
        "If a replica loses its state and gets its old tags back in a merge, its new tags must have higher \
         numbers. A reused tag would make a new insertion look like a removed one. (1.11)",
    );

    let old = set("a", &[1]);
    let (mut lost, mut known) = (old.clone(), old.clone());
    lost.insert(2);
    known.insert(3);
    known.remove(&3);
    known.remove(&1);
    let peer = merged(&set("b", &[]), &known);
    let mut back = set("a", &[]);
    let mut clone = back.clone();
    for state in [&set("c", &[]), &old, &peer, &old] {
        back.merge(state);
    }
    clone.insert(4);
    back.insert(5);
    check_both_ways(
        "b with a's old tags, and a, which lost its state, was cloned, merged several states (the newest is empty, and has a gap in its tags), and inserted 4 and 5 at its two clones",
        [&merged(&peer, &lost), &merged(&back, &clone)],
        values,
        "{2, 4, 5}",
        "If the other set has seen tags with this replica's name, then after the merge this replica and its \
         clones must give new tags higher numbers than those tags. A tag in a gap does not count as seen. (1.11, 1.16)",
    );
}
