//! Criterion "convergence": replicas that have seen the same changes have the same value, whatever
//! the schedule.

use std::hash::{Hash, Hasher};

use testbed::{MANY, check_eq};

use super::driver::{self, Rule};
use super::world::{Kind, converges};
use super::{check_both_ways, many_names, merged, set, values};
use crate::{CRDT, ORSet};

const SEEN: &str = "A replica's value must include every change that the replica has seen. That means both the changes that it \
     made itself and those that it received in a merge. (1.3)";

/// A value whose hash collides with that of every other value.
#[derive(Clone, PartialEq, Eq)]
struct Colliding(u32);

impl Hash for Colliding {
    fn hash<H: Hasher>(&self, _: &mut H) {}
}

#[test]
fn growing_counters_show_the_changes_that_they_have_seen() {
    converges("convergence::growing", Kind::GCounter, false);
    driver::check(Kind::GCounter, Rule::Updates, 0..20);
}

#[test]
fn counters_both_ways_show_the_changes_that_they_have_seen() {
    converges("convergence::both_ways", Kind::PNCounter, false);
    driver::check(Kind::PNCounter, Rule::Updates, 0..20);
}

#[test]
fn registers_show_the_last_of_the_writes_that_they_have_seen() {
    converges("convergence::register", Kind::LWWRegister, false);
    driver::check(Kind::LWWRegister, Rule::Updates, 0..20);
}

#[test]
fn sets_show_the_insertions_whose_removal_they_have_not_seen() {
    converges("convergence::set", Kind::ORSet, false);
    driver::check(Kind::ORSet, Rule::Updates, 0..39);

    // A merge carries any number of insertions and removals.
    let all = set("a", &Vec::from_iter(0..MANY as u32));
    let mut few = merged(&set("b", &[]), &all);
    check_eq(
        "the number of values after merging a set of 4,200 values",
        few.values().len(),
        MANY,
        SEEN,
    );
    (7..MANY as u32).for_each(|value| _ = few.remove(&value));
    check_both_ways(
        "4,200 values, and a set that removed all but 7 of them (the number of values)",
        [&all, &few],
        |set| set.values().len().to_string(),
        "7",
        Kind::ORSet.rule(),
    );

    // A value stays if the removal has missed even one of its 70 insertions. The indices 70 and 71
    // leave out none of them.
    let inserters: Vec<_> = many_names(70).map(|name| set(&name, &[1])).collect();
    let merge_all_but = |left_out| {
        let mut all = set(&format!("z{left_out}"), &[]);
        for (_, other) in inserters
            .iter()
            .enumerate()
            .filter(|(index, _)| *index != left_out)
        {
            all.merge(other);
        }
        all
    };
    let all = merge_all_but(70);
    for (left_out, expected) in [(0, "{1}"), (11, "{1}"), (69, "{1}"), (71, "{}")] {
        let mut remover = merge_all_but(left_out);
        remover.remove(&1);
        check_both_ways(
            &format!(
                "the insertions of 1 by 70 replicas, and a removal that has seen {} of them",
                if left_out < 70 { 69 } else { 70 }
            ),
            [&all, &remover],
            values,
            expected,
            Kind::ORSet.rule(),
        );
    }

    let [one, other] = [1, 2].map(|value| {
        let mut set = ORSet::new(value.to_string());
        set.insert(Colliding(value));
        set
    });
    check_eq(
        "the number of values after merging two values with the same hash",
        merged(&one, &other).values().len(),
        2,
        SEEN,
    );
}

#[test]
fn maps_show_the_last_write_to_each_key_that_they_have_seen() {
    converges("convergence::map", Kind::LWWMap, false);
    driver::check(Kind::LWWMap, Rule::Updates, 0..20);
}

#[test]
fn sets_converge_when_clones_of_a_replica_go_their_own_ways() {
    converges("convergence::clones", Kind::ORSet, true);

    let mut even = set("a", &[]);
    let mut odd = even.clone();
    for value in 0..1_100 {
        even.insert(2 * value);
        odd.insert(2 * value + 1);
    }
    let mut remover = merged(&set("b", &[]), &even);
    (0..1_100).for_each(|value| _ = remover.remove(&(2 * value)));
    check_both_ways(
        "the merge of two clones that took turns to insert 1,100 values each, and a set that removed one clone's values (the number of values)",
        [&merged(&even, &odd), &remover],
        |set| set.values().len().to_string(),
        "1100",
        Kind::ORSet.rule(),
    );
}
