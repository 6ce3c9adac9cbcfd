//! Criterion "operations": a list's operations may arrive twice and in any order.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

use testbed::strategy::{BoxedStrategy, Strategy, any, prop_oneof, vec};
use testbed::{Difference, Random, check_eq, check_items};

use super::replicas::actor_id;
use super::texts::{Edit, LIST_RULE, items, merged};
use crate::{CrdtList, ListOp, OpCrdt};

#[derive(Clone, Copy)]
enum Call {
    Edit(Edit),
    /// Delivers the operation that was made by an earlier call, perhaps again.
    Deliver {
        to: usize,
        made_by: usize,
    },
}

impl fmt::Debug for Call {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Edit(edit) => edit.fmt(f),
            Self::Deliver { to, made_by } => {
                write!(f, "replica {to} gets the operation of call {made_by}")
            }
        }
    }
}

/// Generates edits at three replicas, with deliveries both between and after them.
fn calls() -> BoxedStrategy<Vec<Call>> {
    let place = || (0..3_usize, prop_oneof![0..3_usize, 0..8_usize]);
    let deliver =
        || (0..3_usize, any::<usize>()).prop_map(|(to, made_by)| Call::Deliver { to, made_by });
    let merge = || {
        (0..3_usize, 1..3_usize).prop_map(|(into, by)| {
            Call::Edit(Edit::Merge {
                into,
                from: (into + by) % 3,
            })
        })
    };
    let change = prop_oneof![
        5 => place().prop_map(|(replica, index)| Call::Edit(Edit::Insert { replica, index })),
        3 => place().prop_map(|(replica, index)| Call::Edit(Edit::Delete { replica, index })),
        4 => deliver(),
        2 => merge(),
    ];
    let arrival = prop_oneof![2 => deliver(), 1 => merge()];
    (vec(change, 1..22), vec(arrival, 0..15)).prop_map(|(mut calls, arrivals)| {
        calls.extend(arrivals);
        resolve_deliveries(&mut calls);
        calls
    })
}

/// Turns the random `made_by` of each delivery into the number of an earlier insertion or deletion.
fn resolve_deliveries(calls: &mut [Call]) {
    let mut changes = Vec::new();
    for (number, call) in (1..).zip(calls) {
        match call {
            Call::Edit(Edit::Merge { .. }) => {}
            Call::Edit(_) => changes.push(number),
            // Calls are numbered from 1, so this delivers nothing.
            Call::Deliver { made_by, .. } if changes.is_empty() => *made_by = 0,
            Call::Deliver { made_by, .. } => *made_by = changes[*made_by % changes.len()],
        }
    }
}

#[derive(Clone, Default)]
struct Replica {
    list: CrdtList<usize>,
    /// The calls whose operations have arrived, also in merged states.
    arrived: BTreeSet<usize>,
}

#[derive(Clone, Default)]
struct Replicas {
    replicas: [Replica; 3],
    /// All operations, by the number of the call that prepared them.
    operations: BTreeMap<usize, ListOp<usize>>,
    /// The items that no call has deleted.
    left: BTreeSet<usize>,
    /// The list of the first replica that had all operations so far. The others must agree with it.
    text: Option<Vec<usize>>,
}

impl Replicas {
    fn perform(&mut self, number: usize, call: Call) -> Result<(), String> {
        match call {
            Call::Edit(Edit::Insert { replica, index }) => {
                let list = &self.replicas[replica].list;
                let index = index.min(list.iter().count());
                let operation = list.prepare_insert(index, number, actor_id(replica as u64 + 1));
                self.left.insert(number);
                self.originate(replica, number, operation)
            }
            Call::Edit(Edit::Delete { replica, index }) => {
                let list = &self.replicas[replica].list;
                let Some(item) = list.iter().nth(index) else {
                    return Ok(());
                };
                let Some(operation) = list.prepare_delete(index) else {
                    return Ok(());
                };
                self.left.remove(item);
                self.originate(replica, number, operation)
            }
            Call::Deliver { to, made_by } => self.deliver(to, made_by),
            Call::Edit(Edit::Merge { into, from }) => {
                let other = self.replicas[from].clone();
                let replica = &mut self.replicas[into];
                replica.list = merged(&replica.list, &other.list);
                replica.arrived.extend(other.arrived);
                self.check(into)
            }
        }
    }

    /// Records a new operation, and applies it at the replica that prepared it.
    fn originate(
        &mut self,
        from: usize,
        number: usize,
        operation: ListOp<usize>,
    ) -> Result<(), String> {
        self.operations.insert(number, operation);
        self.text = None;
        self.deliver(from, number)
    }

    fn deliver(&mut self, to: usize, number: usize) -> Result<(), String> {
        let Some(operation) = self.operations.get(&number) else {
            return Ok(());
        };
        self.replicas[to].list.apply(operation.clone());
        self.replicas[to].arrived.insert(number);
        self.check(to)
    }

    /// Checks a replica that has all operations. Until then, it may show anything (1.9).
    fn check(&mut self, at: usize) -> Result<(), String> {
        let Replica { list, arrived } = &self.replicas[at];
        if arrived.len() < self.operations.len() {
            return Ok(());
        }

        let found = items(list);
        let mut sorted = found.clone();
        sorted.sort_unstable();
        if !sorted.iter().eq(&self.left) {
            return Err(format!(
                "replica {at}, after all operations have arrived: got {found:?}, expected the \
                 items {:?} in some order (each item is the number of the call that inserted it). \
                 Each operation must take effect exactly once, even if operations arrive twice, \
                 out of order or through a merge. (1.9)",
                self.left
            ));
        }

        let text = self.text.get_or_insert_with(|| found.clone());
        if *text != found {
            return Err(format!(
                "replica {at}, after all operations have arrived: got {found:?}, expected \
                 {text:?}, which another replica with all operations shows. The order in which \
                 operations arrive must not affect the list. (1.9)"
            ));
        }
        Ok(())
    }

    /// Delivers to every replica the operations that it lacks.
    fn deliver_missing(&mut self) -> Result<(), String> {
        let sent: Vec<usize> = self.operations.keys().copied().collect();
        for to in 0..self.replicas.len() {
            for &number in &sent {
                if !self.replicas[to].arrived.contains(&number) {
                    self.deliver(to, number)?;
                }
            }
        }
        Ok(())
    }

    /// Delivers every operation to every replica, in three orders.
    fn deliver_all(&mut self) -> Result<(), String> {
        let forwards: Vec<usize> = self.operations.keys().copied().collect();
        let backwards = forwards.iter().rev().copied().collect();
        let mut odd_first = forwards.clone();
        odd_first.sort_by_key(|number| number % 2 == 0);

        for (to, order) in [forwards, backwards, odd_first].into_iter().enumerate() {
            for number in order {
                self.deliver(to, number)?;
            }
        }
        Ok(())
    }
}

#[test]
fn operations_may_arrive_twice_and_in_any_order() {
    let test = "operations_may_arrive_twice_and_in_any_order";
    testbed::compare(test, 225, calls, |calls| {
        let mut replicas = Replicas::default();
        for (number, call) in (1..).zip(calls) {
            let done = replicas.perform(number, *call);
            done.map_err(|message| Difference {
                after: number,
                message,
            })?;
        }

        // Try two endings, because a repeated operation could hide that an earlier copy was
        // dropped.
        let at_the_end = |message: String| Difference {
            after: calls.len(),
            message: format!("then every replica gets the other operations; {message}"),
        };
        replicas.clone().deliver_missing().map_err(at_the_end)?;
        replicas.deliver_all().map_err(at_the_end)
    });
}

#[test]
fn a_merge_takes_over_operations_that_arrived_early() {
    let rule = "The other replica may hold operations that arrived early and are still waiting for \
        earlier ones. A merge must copy those waiting operations too. (1.9)";

    let mut writer = CrdtList::new();
    let first = writer.prepare_insert(0, 'a', 1);
    writer.apply(first.clone());
    let second = writer.prepare_insert(1, 'b', 1);
    writer.apply(second.clone());
    let deletion = writer
        .prepare_delete(1)
        .expect("`prepare_delete(1)` should return an operation that deletes b");
    writer.apply(deletion.clone());

    let text = |list: &CrdtList<char>| list.iter().collect::<String>();
    let early = |operation| {
        let mut list = CrdtList::new();
        list.apply(operation);
        list
    };

    let mut reader = merged(&CrdtList::new(), &early(second.clone()));
    reader.apply(first.clone());
    check_eq(
        "an actor inserts a, then b; a replica merges another one that has only the insertion of \
         b, then gets that of a",
        text(&reader),
        "ab".to_owned(),
        rule,
    );

    let mut reader = merged(&CrdtList::new(), &early(deletion));
    reader.apply(first);
    reader.apply(second.clone());
    check_eq(
        "b is deleted; a replica merges another one that has only the deletion, then gets the \
         insertions of a and b",
        text(&reader),
        "a".to_owned(),
        rule,
    );

    check_eq(
        "b is deleted; a replica that has only the insertion of b merges the state of the one that \
         deleted it",
        text(&merged(&early(second), &writer)),
        "a".to_owned(),
        "A deleted item must not come back. The state that was merged had seen both the insertion \
         and the deletion of b. (1.8)",
    );
}

#[test]
fn a_long_text_is_in_order() {
    const INSERTIONS: u32 = 1_500;
    const DELETIONS: usize = 700;
    /// The index of the operation that arrives late.
    const LATE: usize = 400;
    /// It is overtaken by all later insertions, and by 300 deletions.
    const OVERTAKEN_BY: usize = 1_399;

    let mut random = Random::of("a_long_text_is_in_order");
    let (mut here, mut there) = (CrdtList::new(), CrdtList::new());
    let mut operations = Vec::new();
    let mut expected = Vec::new();
    for item in 0..INSERTIONS {
        let index = random.below(expected.len() + 1);
        let op = here.prepare_insert(index, item, 1);
        here.apply(op.clone());
        operations.push(op);
        expected.insert(index, item);
    }

    let stale = here.clone();
    for _ in 0..DELETIONS {
        let deletion = here.prepare_delete(100).expect(
            "`prepare_delete(100)` should return an operation, because there is an item at that \
             index",
        );
        here.delete(100);
        operations.push(deletion);
        expected.remove(100);
    }

    let late = operations.remove(LATE);
    operations.insert(LATE + OVERTAKEN_BY, late);
    for operation in operations {
        there.apply(operation);
    }
    let merged = merged(&merged(&CrdtList::new(), &stale), &here);

    for (list, name) in [
        (here, "the list"),
        (
            there,
            "a list that got its operations, one of them 1,399 places late",
        ),
        (merged, "a list that merged it"),
    ] {
        let action = format!(
            "{name}, after 1,500 insertions at random places and 700 deletions at index 100"
        );
        check_items(&action, &items(&list), &expected, LIST_RULE);
    }
}

#[test]
fn the_greatest_index_is_past_the_end() {
    for index in [2, usize::MAX] {
        let mut list = CrdtList::new();
        list.insert(index, 1, 1);
        list.apply(list.prepare_insert(index, 2, 1));
        list.delete(index);
        check_eq(
            &format!(
                "the items after insert({index}, 1, 1), prepare_insert({index}, 2, 1) with its \
                 `apply`, and delete({index}), and whether prepare_delete({index}) is `None`"
            ),
            (items(&list), list.prepare_delete(index).is_none()),
            (vec![1, 2], true),
            "If there is no item at the index, an insertion appends to the list, `delete` does \
             nothing, and `prepare_delete` returns `None`. (1.11)",
        );
    }
}
