//! Criterion "convergence": replicas that have seen the same changes have the same value, whatever
//! the schedule.

use std::hash::{Hash, Hasher};
use std::sync::Arc;

use testbed::strategy::edge::TEXTS;
use testbed::{MANY, check_eq};

use super::world::{Kind, converges};
use super::{check_both_ways, filled, id, map, merged, pairs, set, value, values, written};
use crate::{CRDT, GCounter, LWWMap, ManualClock, ORSet, PNCounter};

const SEEN: &str = "A replica's value must include every change that the replica has seen. That means both the changes that it \
     made itself and those that it received in a merge. (1.3)";

/// Returns replica names that are easy to confuse, in ascending order.
fn similar_names() -> Vec<String> {
    let mut names = TEXTS.map(id).to_vec();
    names.extend(
        ["10", "9"].map(|end| format!("a-replica-with-a-name-of-more-than-32-bytes-{end}")),
    );
    names.sort();
    names
}

fn many_names(count: usize) -> impl Iterator<Item = String> {
    similar_names()
        .into_iter()
        .chain((0..).map(|number| format!("r{number}")))
        .take(count)
}

/// A value whose hash collides with that of every other value.
#[derive(Clone, PartialEq, Eq)]
struct Colliding(u32);

impl Hash for Colliding {
    fn hash<H: Hasher>(&self, _: &mut H) {}
}

#[test]
fn growing_counters_show_the_changes_that_they_have_seen() {
    converges("convergence::growing", Kind::GCounter, false);

    let (mut small, mut large) = (GCounter::new(), GCounter::new());
    many_names(1_100).for_each(|name| small.increment(&name));
    large.increment_by(&id("a"), 0);
    large.increment_by(&id("z"), (1 << 63) + 1);
    check_both_ways(
        "one increment by each of 1,100 replicas, and 2^63 + 1 by another one",
        [&small, &large],
        |counter| counter.value().to_string(),
        &((1_u64 << 63) + 1_101).to_string(),
        SEEN,
    );
}

#[test]
fn counters_both_ways_show_the_changes_that_they_have_seen() {
    converges("convergence::both_ways", Kind::PNCounter, false);

    let (mut small, mut large) = (PNCounter::new(), PNCounter::new());
    many_names(1_100).for_each(|name| small.decrement(&name));
    large.increment_by(&id("y"), (1 << 61) + 1);
    large.decrement_by(&id("z"), 1 << 62);
    check_both_ways(
        "a counter that 1,100 replicas each decremented once, and one that other replicas incremented by 2^61 + \
         1 and decremented by 2^62",
        [&small, &large],
        |counter| counter.value().to_string(),
        &(-(1_i64 << 61) - 1_099).to_string(),
        SEEN,
    );
}

#[test]
fn registers_show_the_last_of_the_writes_that_they_have_seen() {
    converges("convergence::register", Kind::LWWRegister, false);

    for pair in similar_names().windows(2) {
        check_both_ways(
            &format!("1 and 2, written at the same time by {pair:?}"),
            [&written(&pair[0], 5, 1), &written(&pair[1], 5, 2)],
            value,
            "2",
            "If two writes have the same time, the write of the replica with the greater name wins. (1.6, 1.7)",
        );
    }
}

#[test]
fn sets_show_the_insertions_whose_removal_they_have_not_seen() {
    converges("convergence::set", Kind::ORSet, false);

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

    for pair in similar_names().windows(2) {
        check_both_ways(
            &format!("7:1 and 7:2, inserted at the same time by {pair:?}"),
            [
                &filled(&pair[0], 5, &[(7, 1)]),
                &filled(&pair[1], 5, &[(7, 2)]),
            ],
            pairs,
            "{7:2}",
            "If two writes to a key have the same time, the write of the replica with the greater name wins. (1.6, 1.12)",
        );
    }

    insertions_and_removals_rank_alike();

    // Of two removals, a merge must keep the later timestamp.
    let [mut first, mut last] = ["a", "c"].map(|replica| map(replica, 5));
    first.remove(&7);
    last.remove(&7);
    first.merge(&last);
    check_both_ways(
        "a, which removed 7 and merged the removal of 7 by c, and b, which inserted 7:1 (all three wrote at time 5)",
        [&first, &filled("b", 5, &[(7, 1)])],
        pairs,
        "{}",
        "If two writes to a key have the same time, the write of the replica with the greater name wins. This \
         also holds when both writes are removals. (1.6, 1.12)",
    );

    // Tombstones must be kept, however many and however old they are.
    let old = filled(
        "a",
        0,
        &Vec::from_iter((0..MANY as u32).map(|key| (key, 1))),
    );
    check_eq(
        "the number of keys with a value after merging a map with 4,200 keys",
        count(&merged(&map("c", 0), &old)),
        MANY,
        SEEN,
    );
    let clock = Arc::new(ManualClock::new(10_000));
    let mut remover = LWWMap::with_clock(id("b"), clock.clone());
    remover.merge(&old);
    (7..MANY as u32).for_each(|key| remover.remove(&key));
    clock.set(1 << 60);
    remover.insert(0, 2);
    remover.remove(&1);
    remover.merge(&map("c", 0));
    check_both_ways(
        "a map with 4,200 keys, and a map that removed all but 7 of them and then, 36 years later, one more (the \
         number of keys with a value)",
        [&old, &remover],
        |map| count(map).to_string(),
        "6",
        "A map must remember every removal, however old, so that an older insertion cannot bring the key back. (1.12)",
    );
}

fn count(map: &LWWMap<u32, u32>) -> usize {
    (0..MANY as u32).filter_map(|key| map.get(&key)).count()
}

fn insertions_and_removals_rank_alike() {
    let write = |mut map: LWWMap<u32, u32>, value| {
        match value {
            Some(value) => map.insert(7, value),
            None => map.remove(&7),
        }
        map
    };
    for (earlier, later) in [(Some(1), None), (None, Some(2)), (Some(1), Some(2))] {
        // After its first write, a is ahead of b in both its clock and its number of writes.
        for (winner, how) in [
            (filled("a", 9, &[(8, 0)]), "a at clock 9"),
            (map("c", 5), "c at clock 5"),
        ] {
            check_both_ways(
                &format!(
                    "b at clock 5 wrote {earlier:?} to the key 7, and {how} wrote {later:?} (None is a removal)"
                ),
                [&write(map("b", 5), earlier), &write(winner, later)],
                |map| format!("{:?}", map.get(&7)),
                &format!("{later:?}"),
                "The write with the greatest timestamp wins, whether it inserts or removes. A removal is a \
                 write even if the key is unknown. (1.6, 1.12)",
            );
        }
    }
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
