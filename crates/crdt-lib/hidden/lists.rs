//! Criterion "lists": all replicas have one order, in which concurrent runs do not mix.

use std::fmt;

use testbed::strategy::{BoxedStrategy, Strategy, edge, prop_oneof, vec};
use testbed::{Difference, check, check_eq, check_items};

use super::replicas::actor_id;
use super::texts::{Edit, Texts, merged};
use super::{SIZE_MAX, size};
use crate::{CrdtList, OpCrdt};

#[test]
fn all_replicas_keep_one_order() {
    let calls = || {
        let place = || (0..3_usize, edge::or(0..8_usize, vec![0, 1, 1 << 32]));
        let call = prop_oneof![
            5 => place().prop_map(|(replica, index)| Edit::Insert { replica, index }),
            2 => place().prop_map(|(replica, index)| Edit::Delete { replica, index }),
            4 => (0..3_usize, 1..3_usize)
                .prop_map(|(into, by)| Edit::Merge { into, from: (into + by) % 3 }),
        ];
        vec(call, 1..40)
    };
    testbed::compare("all_replicas_keep_one_order", 150, calls, |calls| {
        let mut texts = Texts::default();
        for (after, call) in (1..).zip(calls) {
            let done = match *call {
                Edit::Insert { replica, index } => texts.insert(replica, index, after),
                Edit::Delete { replica, index } => texts.delete(replica, index),
                Edit::Merge { into, from } => texts.merge(into, from),
            };
            done.map_err(|message| Difference { after, message })?;
        }
        Ok(())
    });

    // Typed text makes long paths, forwards and backwards.
    for is_forwards in [true, false] {
        let (mut here, mut expected) = (CrdtList::new(), Vec::new());
        for item in 0..300_usize {
            let index = if is_forwards { item } else { 0 };
            here.insert(index, item % 100, 1);
            expected.insert(index, item % 100);
        }
        let mut there = merged(&CrdtList::new(), &here);
        for index in [298, 270, 150, 20, 2] {
            there.insert(index, 7, 2);
            there.delete(index - 2);
            expected.insert(index, 7);
            expected.remove(index - 2);
        }
        for list in [merged(&here, &there), merged(&there, &here)] {
            check_items(
                "one actor types 300 items in a row, another one edits them at five places, and they merge",
                &Vec::from_iter(list.iter().copied()),
                &expected,
                "A list must never lose an item. A deleted item must not come back. Two items must never swap places. (1.8)",
            );
        }
    }
    let [one, other] = [1, 2].map(|actor| {
        let mut list = CrdtList::new();
        list.insert(0, 7_usize, actor);
        list
    });
    check_eq(
        "the number of items after two actors have each inserted a 7, and merged",
        merged(&one, &other).iter().count(),
        2,
        "A merge must keep every item that was inserted and not deleted, even if two items have equal values. (1.8)",
    );
}

/// An actor types an item into its own copy of a list.
#[derive(Clone, Copy)]
struct Typed {
    actor: usize,
    index: usize,
    item: u8,
}

impl fmt::Debug for Typed {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { actor, index, item } = self;
        write!(f, "actor {actor} inserts {item} at {index}")
    }
}

/// Two actors type at the same place, each call at some place of its own run.
fn two_runs(place: fn(usize, usize) -> usize) -> BoxedStrategy<Vec<Typed>> {
    let random = (0..5_usize, vec((0..2_usize, 0..20_usize), 1..16));
    random.prop_map(move |(start, calls)| {
        let mut lengths = [0; 2];
        let typed = (10..).zip(calls).map(|(item, (who, random))| {
            let index = start + place(random, lengths[who]);
            lengths[who] += 1;
            let actor = who + 1;
            Typed { actor, index, item }
        });
        typed.collect()
    })
}

/// Two actors type at the same place of a list, and merge.
#[track_caller]
fn runs_stay_together(test: &str, place: fn(usize, usize) -> usize) {
    let typed = move || two_runs(place);
    testbed::compare(test, 150, typed, |typed| {
        let mut base = CrdtList::new();
        // The text so far may be by one of the two.
        let author = actor_id(typed.len() as u64 % 3 + 1);
        (0..4).for_each(|item| base.insert(usize::from(item), item, author));
        // The first item of a run is at its start.
        let start = typed[0].index;
        let mut runs = [Vec::new(), Vec::new()];
        let mut replicas = [base.clone(), base];
        for &Typed { actor, index, item } in typed {
            replicas[actor - 1].insert(index, item, actor_id(actor as u64));
            runs[actor - 1].insert(index - start, item);
        }
        let text: Vec<u8> = merged(&replicas[0], &replicas[1]).iter().copied().collect();
        for run in &runs {
            let is_whole = run.is_empty() || text.windows(run.len()).any(|part| part == run);
            if !is_whole {
                let rule = "The items that one actor types at one place must stay together after a merge. (1.8)";
                return Err(Difference {
                    after: typed.len(),
                    message: format!(
                        "both replicas started from [0, 1, 2, 3], and are now merged: got {text:?}, expected \
                         {run:?} in one piece. {rule}"
                    ),
                });
            }
        }
        Ok(())
    });
}

#[test]
fn runs_typed_forwards_do_not_mix() {
    runs_stay_together("runs_typed_forwards_do_not_mix", |_, length| length);
}

#[test]
fn runs_typed_backwards_do_not_mix() {
    runs_stay_together("runs_typed_backwards_do_not_mix", |_, _| 0);
}

#[test]
fn runs_typed_in_any_order_do_not_mix() {
    let anywhere = |random, length| random % (length + 1);
    runs_stay_together("runs_typed_in_any_order_do_not_mix", anywhere);
}

#[test]
fn a_list_keeps_nothing_of_deleted_items() {
    let mut here = CrdtList::new();
    let mut there = CrdtList::new();
    here.insert(0, 7, 1);
    for number in 1_000..1_300_u32 {
        here.insert(1, number, 1);
        there = merged(&there, &here);
        there.delete(1);
        here = merged(&here, &there);
    }
    // The same by operations, which arrive backwards, twice, or before the state that has them too.
    let mut writer = here.clone();
    let mut operations = Vec::new();
    for number in 2_000..2_300 {
        let insertion = writer.prepare_insert(1, number, 1);
        writer.apply(insertion.clone());
        operations.push(insertion);
        operations.extend(writer.prepare_delete(1));
        writer.delete(1);
    }
    let receive = |operations: &[_]| {
        let mut list = there.clone();
        operations
            .iter()
            .rev()
            .cloned()
            .for_each(|operation| list.apply(operation));
        list
    };
    let (early, backwards) = (receive(&operations[2..]), receive(&operations));
    let mut twice = writer.clone();
    operations
        .iter()
        .for_each(|operation| twice.apply(operation.clone()));
    let (overtaken, completed) = (
        merged(&early, &writer),
        merged(&early, &receive(&operations[..2])),
    );
    for (list, way) in [
        (&here, "merges"),
        (&there, "merges"),
        (&writer, "its own calls"),
        (&backwards, "operations in reverse order"),
        (&twice, "repeated operations"),
        (&overtaken, "early operations, then a state with all"),
        (
            &completed,
            "early operations, then a state with the missing ones",
        ),
    ] {
        let items: Vec<&u32> = list.iter().take(5).collect();
        check_eq(
            &format!(
                "the first five items and `len`, after 300 were inserted and deleted by {way}"
            ),
            (items, list.len()),
            (vec![&7], 1),
            "A deleted item must stay deleted, however the changes reach the list. Here every item except 7 was deleted. (1.8)",
        );
        check(
            size(list) <= SIZE_MAX,
            &format!(
                "the number of characters in the debug text of a list with one item, after 300 deletions by {way}"
            ),
            &size(list),
            "at most 1,000, because a list may keep only its items and one number for each actor (1.3)",
        );
    }
}
