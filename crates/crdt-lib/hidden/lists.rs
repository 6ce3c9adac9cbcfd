//! Criterion "lists": all replicas have one order, in which concurrent runs do not mix.

use std::fmt;

use testbed::strategy::{BoxedStrategy, Strategy, edge, prop_oneof, vec};
use testbed::{Difference, check, check_eq, check_items};

use super::replicas::actor_id;
use super::texts::{Edit, LIST_RULE, Texts, items, merged};
use super::{SIZE_MAX, size};
use crate::{CrdtList, ListOp, OpCrdt};

#[test]
fn all_replicas_keep_one_order() {
    random_edits_keep_one_order();
    a_long_run_can_be_edited(Direction::Forwards);
    a_long_run_can_be_edited(Direction::Backwards);
    equal_values_are_separate_items();
}

fn random_edits_keep_one_order() {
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
}

/// Where an actor puts each new item of the run that it is typing.
#[derive(Clone, Copy, PartialEq)]
enum Direction {
    Forwards,
    Backwards,
    Anywhere,
}

/// Typing in one direction gives the items long paths in the tree.
fn a_long_run_can_be_edited(direction: Direction) {
    let mut here = CrdtList::new();
    let mut expected = Vec::new();
    for item in 0..300_usize {
        let index = if direction == Direction::Forwards {
            item
        } else {
            0
        };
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
            "one actor types 300 items in a row, another one edits them at five places, and they \
             merge",
            &items(&list),
            &expected,
            LIST_RULE,
        );
    }
}

fn equal_values_are_separate_items() {
    let [one, other] = [1, 2].map(|actor| {
        let mut list = CrdtList::new();
        list.insert(0, 7_usize, actor);
        list
    });
    check_eq(
        "the number of items after two actors have each inserted a 7, and merged",
        merged(&one, &other).iter().count(),
        2,
        "A merge must keep every item that was inserted and not deleted, even if two items have \
         equal values. (1.8)",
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

/// Generates the insertions of two actors, whose runs begin at the same index.
fn two_runs(direction: Direction) -> BoxedStrategy<Vec<Typed>> {
    let start = 0..5_usize;
    let keystrokes = vec((0..2_usize, 0..20_usize), 1..16);
    (start, keystrokes).prop_map(move |(start, keystrokes)| {
        let mut lengths = [0; 2];
        let mut typed = Vec::new();
        for (item, (replica, random)) in (10..).zip(keystrokes) {
            let offset = match direction {
                Direction::Forwards => lengths[replica],
                Direction::Backwards => 0,
                Direction::Anywhere => random % (lengths[replica] + 1),
            };
            lengths[replica] += 1;
            typed.push(Typed {
                actor: replica + 1,
                index: start + offset,
                item,
            });
        }
        typed
    })
}

/// Two actors type at the same place of a list, and merge.
#[track_caller]
fn runs_stay_together(test: &str, direction: Direction) {
    let typed = move || two_runs(direction);
    testbed::compare(test, 150, typed, |typed| {
        let mut base = CrdtList::new();
        // The existing text was typed by either of the two actors, or by a third.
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

        let text = items(&merged(&replicas[0], &replicas[1]));
        for run in &runs {
            let is_whole = run.is_empty() || text.windows(run.len()).any(|part| part == run);
            if !is_whole {
                let rule = "The items that one actor types at one place must stay together after a \
                    merge. (1.8)";
                return Err(Difference {
                    after: typed.len(),
                    message: format!(
                        "both replicas started from [0, 1, 2, 3], and are now merged: got \
                         {text:?}, expected {run:?} in one piece. {rule}"
                    ),
                });
            }
        }
        Ok(())
    });
}

#[test]
fn runs_typed_forwards_do_not_mix() {
    runs_stay_together("runs_typed_forwards_do_not_mix", Direction::Forwards);
}

#[test]
fn runs_typed_backwards_do_not_mix() {
    runs_stay_together("runs_typed_backwards_do_not_mix", Direction::Backwards);
}

#[test]
fn runs_typed_in_any_order_do_not_mix() {
    runs_stay_together("runs_typed_in_any_order_do_not_mix", Direction::Anywhere);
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
    check_only_7_is_kept(&here, "merges");
    check_only_7_is_kept(&there, "merges");

    operations_leave_no_record(here, &there);
}

/// Both lists start with only the item 7.
fn operations_leave_no_record(mut writer: CrdtList<u32>, reader: &CrdtList<u32>) {
    let mut operations = Vec::new();
    for number in 2_000..2_300 {
        let insertion = writer.prepare_insert(1, number, 1);
        writer.apply(insertion.clone());
        operations.push(insertion);
        operations.extend(writer.prepare_delete(1));
        writer.delete(1);
    }
    check_only_7_is_kept(&writer, "its own calls");

    let backwards = applied(reader, operations.iter().rev());
    check_only_7_is_kept(&backwards, "operations in reverse order");

    let twice = applied(&writer, operations.iter());
    check_only_7_is_kept(&twice, "repeated operations");

    // Without the first item's insertion and deletion, all other operations are early.
    let (first_item, rest) = operations.split_at(2);
    let early = applied(reader, rest.iter().rev());
    let overtaken = merged(&early, &writer);
    check_only_7_is_kept(&overtaken, "early operations, then a state with all");

    let completed = merged(&early, &applied(reader, first_item.iter().rev()));
    check_only_7_is_kept(
        &completed,
        "early operations, then a state with the missing ones",
    );
}

/// Returns a copy of `list` that has received these operations.
fn applied<'a>(
    list: &CrdtList<u32>,
    operations: impl Iterator<Item = &'a ListOp<u32>>,
) -> CrdtList<u32> {
    let mut list = list.clone();
    for operation in operations {
        list.apply(operation.clone());
    }
    list
}

#[track_caller]
fn check_only_7_is_kept(list: &CrdtList<u32>, way: &str) {
    let items: Vec<&u32> = list.iter().take(5).collect();
    check_eq(
        &format!("the first five items and `len`, after 300 were inserted and deleted by {way}"),
        (items, list.len()),
        (vec![&7], 1),
        "A deleted item must stay deleted, however the changes reach the list. Here every item \
         except 7 was deleted. (1.8)",
    );
    check(
        size(list) <= SIZE_MAX,
        &format!(
            "the number of characters in the debug text of a list with one item, after 300 \
             deletions by {way}"
        ),
        &size(list),
        "at most 1,000, because a list may keep only its items and one number for each actor (1.3)",
    );
}
