//! Criterion "nothing is kept": what a set remembers of what was removed.

use super::{check, set, values};
use crate::{CRDT, ORSet};

/// The handout's limit on the length of a set's `Debug` text, which stands in for its memory use.
const SIZE_MAX: usize = 2_000;

#[track_caller]
fn check_size(what: &str, set: &ORSet<u32>) {
    check(
        what,
        values(set),
        "{7}",
        "A set must contain exactly the values that were inserted and not removed afterwards. Here that is only 7. (1.9)",
    );
    let size = format!("{set:?}").len();
    testbed::check(
        size <= SIZE_MAX,
        &format!("the number of characters in the debug text of {what}"),
        &size,
        "at most 2,000, because a set must not grow with the number of removals and repeated insertions (1.13)",
    );
}

#[test]
fn a_set_keeps_nothing_of_what_it_removed() {
    let mut a = set("a", &[7]);
    for value in 1_000..2_000 {
        a.insert(value);
        a.remove(&value);
        a.remove(&value);
        a.insert(7);
    }
    check_size("a set after 1,000 removals", &a);

    let mut clone = a.clone();
    for _ in 0..400 {
        a.insert(7);
        clone.insert(7);
    }
    a.merge(&clone);
    check_size(
        "a set that merged its clone after they inserted 7 by turns, 400 times each",
        &a,
    );
}

#[test]
fn sets_that_gossip_keep_nothing_of_what_they_removed() {
    let mut replicas = [set("a", &[]), set("b", &[]), set("c", &[])];
    for value in 1_000..1_400 {
        let at = value as usize % 3;
        let next = (at + 1) % 3;
        replicas[at].insert(value);
        replicas[at].insert(7);
        let state = replicas[at].clone();
        replicas[next].merge(&state);
        replicas[next].remove(&value);
    }
    replicas[0].insert(7);
    for _ in 0..2 {
        for at in 0..3 {
            let state = replicas[at].clone();
            replicas[(at + 1) % 3].merge(&state);
        }
    }
    for replica in &replicas {
        check_size("one of three sets after 400 removals", replica);
    }
}
