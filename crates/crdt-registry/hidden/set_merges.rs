//! Criterion "removals that last": what was seen and removed does not come back.

use super::{check, check_both_ways, merged, set, values};
use crate::CRDT;

#[test]
fn an_old_state_does_not_bring_back_what_was_removed() {
    let mut a = set("a", &[1, 2]);
    let old = a.clone();
    let mut b = merged(&set("b", &[]), &a);
    b.remove(&1);
    a.merge(&b);
    a.insert(3);
    let what = "a, which has merged the removal of 1, and its own old state {1, 2}";
    check_both_ways(
        what,
        [&a, &old],
        values,
        "{2, 3}",
        "Merging an old state must not bring back an insertion that has since been removed. (1.10)",
    );
    let what = "b, which removed 1, and a's old state {1, 2}";
    check_both_ways(
        what,
        [&b, &old],
        values,
        "{2}",
        "Merging an old state must not bring back an insertion that has since been removed. (1.10)",
    );
}

/// The schedule of riak_dt, pull request 82.
#[test]
fn a_carrier_of_old_insertions_does_not_bring_them_back() {
    let (mut a, mut b) = (set("a", &[1]), set("b", &[1, 2]));
    let c = merged(&set("c", &[]), &a);
    a.remove(&1);
    a.merge(&b);
    b.remove(&1);
    check_both_ways(
        "b, which removed its own 1, and a, which removed its own 1, merged b before b's removal, and then \
         merged c, which still had a's 1",
        [&b, &merged(&a, &c)],
        values,
        "{2}",
        "Both insertions of 1 were removed, and a merge must not bring back a removed insertion, even from a \
         third replica. (1.10)",
    );
}

#[test]
fn a_value_goes_if_each_side_has_removed_the_insertion_of_the_other() {
    let (a, b) = (set("a", &[1]), set("b", &[1]));
    let mut left = merged(&set("c", &[]), &a);
    left.remove(&1);
    left.merge(&b);
    let mut right = merged(&set("d", &[]), &b);
    right.remove(&1);
    right.merge(&a);
    check(
        "the set that removed a's 1 and merged b's",
        values(&left),
        "{1}",
        "A removal takes away only the insertions that its replica has seen, so b's insertion of 1 stays. (1.9, 1.10)",
    );
    check_both_ways(
        "a set that removed a's 1 and merged b's, and one that removed b's 1 and merged a's",
        [&left, &right],
        values,
        "{}",
        "Each set has removed the insertion that the other set still has. A merge must drop both insertions, so \
         the value leaves the set. (1.10)",
    );
}

#[test]
fn changes_pass_through_replicas_that_had_no_part_in_them() {
    let mut a = set("a", &[1, 2]);
    let far = merged(&set("z", &[9]), &a);
    let first = merged(&set("b", &[]), &a);
    a.remove(&1);
    a.insert(4);
    let carrier = merged(&set("c", &[]), &merged(&first, &a));
    check_both_ways(
        "z, which has {1, 2, 9}, and c, which got a's removal of 1 and insertion of 4 through b",
        [&far, &carrier],
        values,
        "{2, 4, 9}",
        "A merge must pass on all the insertions and removals that a replica has seen, including those that it \
         learned from other replicas. (1.10)",
    );
}

#[test]
fn two_removals_that_each_saw_one_insertion_take_both() {
    let (a, b) = (set("a", &[1]), set("b", &[1]));
    let mut c = merged(&set("c", &[]), &a);
    let mut d = merged(&set("d", &[]), &b);
    c.remove(&1);
    d.remove(&1);
    let both = merged(&a, &b);
    let what = "the insertions of 1 by a and b, and the removal of a's";
    check_both_ways(
        what,
        [&both, &c],
        values,
        "{1}",
        "A value stays in the set as long as one of its insertions does. Only a's insertion was removed, so b's \
         remains. (1.9, 1.10)",
    );
    let what = "the insertions of 1 by a and b, and the removals of both";
    check_both_ways(
        what,
        [&both, &merged(&c, &d)],
        values,
        "{}",
        "A value leaves the set once all its insertions have been removed, even if different replicas removed them. (1.9, 1.10)",
    );
    let what = "the insertions of 1 by a and b with the removal of a's, and the removal of b's";
    check_both_ways(
        what,
        [&merged(&both, &c), &d],
        values,
        "{}",
        "A value leaves the set once all its insertions have been removed, even if different replicas removed them. (1.9, 1.10)",
    );
}

#[test]
fn a_removal_counts_among_insertions_of_a_clone_that_were_not_seen() {
    let mut a = set("a", &[]);
    let mut clone = a.clone();
    for value in 1..=5 {
        a.insert(value);
        clone.insert(10 * value);
    }
    // b sees every other insertion of replica a.
    let mut b = merged(&set("b", &[]), &a);
    for value in 2..=5 {
        b.remove(&value);
    }
    check_both_ways(
        "a, which has {1, 2, 3, 4, 5}, and b, which removed all but 1",
        [&a, &b],
        values,
        "{1}",
        "A merge must drop the insertions that the other set has seen and removed, even if their tag numbers are \
         not consecutive because a clone inserted in between. (1.10, 1.11)",
    );
    check_both_ways(
        "b, and the clone, which has {10, 20, 30, 40, 50}",
        [&b, &clone],
        values,
        "{1, 10, 20, 30, 40, 50}",
        "A merge must keep the insertions that the other set has never seen. Replica b has seen the insertions \
         of a, but not those that a's clone made in between. (1.10, 1.11)",
    );
}
