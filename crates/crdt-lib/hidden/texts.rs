//! Three replicas of a list, and what each of them must show. The order of concurrent insertions is
//! open.

use std::collections::BTreeSet;
use std::fmt;
use std::panic::{AssertUnwindSafe, catch_unwind};

use super::replicas::actor_id;
use crate::{CrdtList, StateCrdt};

pub(super) const LIST_RULE: &str = "A list must never lose an item. A deleted item must not come \
    back. Two items must never swap places. (1.8)";

/// A call at one of three replicas.
#[derive(Clone, Copy)]
pub(super) enum Edit {
    /// The item is the number of the call.
    Insert {
        replica: usize,
        index: usize,
    },
    Delete {
        replica: usize,
        index: usize,
    },
    Merge {
        into: usize,
        from: usize,
    },
}

impl fmt::Debug for Edit {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Insert { replica, index } => {
                write!(f, "replica {replica} inserts an item at {index}")
            }
            Self::Delete { replica, index } => {
                write!(f, "replica {replica} deletes the item at {index}")
            }
            Self::Merge { into, from } => write!(f, "replica {into} merges replica {from}"),
        }
    }
}

pub(super) fn items<T: Clone>(list: &CrdtList<T>) -> Vec<T> {
    list.iter().cloned().collect()
}

pub(super) fn merged<T: Clone>(one: &CrdtList<T>, other: &CrdtList<T>) -> CrdtList<T> {
    let mut one = one.clone();
    one.merge(other);
    one
}

/// Whether an `edit` past the end of a list panics. That breaks no essential rule.
fn panics(list: &CrdtList<usize>, edit: impl FnOnce(&mut CrdtList<usize>)) -> bool {
    catch_unwind(AssertUnwindSafe(|| edit(&mut list.clone()))).is_err()
}

/// A list, and the insertions and deletions that it has seen.
#[derive(Clone, Default)]
struct Replica {
    list: CrdtList<usize>,
    inserted: BTreeSet<usize>,
    deleted: BTreeSet<usize>,
}

/// The three replicas. Each method edits one of them, and then checks its items and their order.
#[derive(Default)]
pub(super) struct Texts {
    replicas: [Replica; 3],
    /// Each pair of items that some replica has shown in this order.
    order: BTreeSet<(usize, usize)>,
}

impl Texts {
    pub(super) fn insert(&mut self, at: usize, index: usize, item: usize) -> Result<(), String> {
        let replica = &mut self.replicas[at];
        let mut expected = items(&replica.list);
        let actor = actor_id(at as u64 + 1);
        if index > expected.len() && panics(&replica.list, |list| list.insert(index, item, actor)) {
            return Ok(());
        }
        expected.insert(index.min(expected.len()), item);

        replica.list.insert(index, item, actor);
        replica.inserted.insert(item);

        let found = items(&replica.list);
        if found != expected {
            return Err(format!(
                "replica {at}: got {found:?}, expected {expected:?} (each item is the number of \
                 the call that inserted it). `insert` must put the new item at the given index, or \
                 at the end if there is no such index. (1.8)"
            ));
        }
        self.check(at)
    }

    pub(super) fn delete(&mut self, at: usize, index: usize) -> Result<(), String> {
        let replica = &mut self.replicas[at];
        let item = replica.list.iter().nth(index).copied();
        if item.is_none() && panics(&replica.list, |list| list.delete(index)) {
            return Ok(());
        }
        replica.list.delete(index);
        replica.deleted.extend(item);
        self.check(at)
    }

    pub(super) fn merge(&mut self, into: usize, from: usize) -> Result<(), String> {
        let other = self.replicas[from].clone();
        let replica = &mut self.replicas[into];
        replica.list.merge(&other.list);
        replica.inserted.extend(other.inserted);
        replica.deleted.extend(other.deleted);
        self.check(into)
    }

    fn check(&mut self, at: usize) -> Result<(), String> {
        let replica = &self.replicas[at];
        let found = items(&replica.list);
        let mut sorted = found.clone();
        sorted.sort_unstable();
        let expected: Vec<usize> = replica
            .inserted
            .difference(&replica.deleted)
            .copied()
            .collect();
        if sorted != expected {
            let rule = "An item must stay in the list until the replica has seen its deletion, and \
                must not come back afterwards. (1.8)";
            return Err(format!(
                "replica {at}: got {found:?}, expected the items {expected:?} in some order (each \
                 item is the number of the call that inserted it). {rule}"
            ));
        }

        for (index, &one) in found.iter().enumerate() {
            for &other in &found[index + 1..] {
                if self.order.contains(&(other, one)) {
                    let rule = "Two items must appear in the same order at all replicas, at all \
                        times. (1.8)";
                    return Err(format!(
                        "replica {at}: got {found:?}, expected item {other} before item {one}, the \
                         order in which they appeared earlier. {rule}"
                    ));
                }
                self.order.insert((one, other));
            }
        }
        Ok(())
    }
}
