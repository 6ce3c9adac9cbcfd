//! Lists, whose items are numbered in the order of their insertion. The handout leaves the order of
//! concurrent insertions open, so lists are checked against its rules, and not against a model.

use std::cell::RefCell;
use std::collections::BTreeSet;
use std::ops::Range;
use std::rc::Rc;

use crdt_lib::{CrdtList, ListOp, OpCrdt, StateCrdt};
use testbed::campaign::Injector;
use testbed::{Effects, NodeId, Process, Random};

use crate::model::replicas::actor_id;
use crate::replica::{self, Replica};

/// What the replicas send each other.
#[derive(Clone, Copy, PartialEq)]
pub enum Traffic {
    States,
    StatesAndOperations,
}

pub fn run(faults: &Injector, traffic: Traffic) -> Result<(), String> {
    let record = Rc::default();
    replica::run(faults, move |_| List {
        list: CrdtList::new(),
        history: History::default(),
        traffic,
        record: Rc::clone(&record),
    })
}

/// The changes that a replica or a message includes.
#[derive(Debug, Clone, Default, PartialEq)]
struct History {
    inserted: BTreeSet<usize>,
    deleted: BTreeSet<usize>,
}

impl History {
    fn merge(&mut self, other: &Self) {
        self.inserted.extend(&other.inserted);
        self.deleted.extend(&other.deleted);
    }
}

#[derive(Debug, Clone)]
enum Message {
    State(History, CrdtList<usize>),
    Operation(History, ListOp<usize>),
}

/// What all replicas of a run have done and shown.
#[derive(Default)]
struct Record {
    history: History,
    /// For each item, the items that its actor had seen.
    seen: Vec<BTreeSet<usize>>,
    /// Items that an actor has typed at one place.
    words: Vec<Range<usize>>,
    /// Pairs of items that a list has shown in this order.
    orders: BTreeSet<(usize, usize)>,
}

struct List {
    list: CrdtList<usize>,
    history: History,
    traffic: Traffic,
    record: Rc<RefCell<Record>>,
}

impl List {
    fn items(&self) -> Vec<usize> {
        self.list.iter().copied().collect()
    }

    /// Applies the replica's own `operation`, which makes the changes in `history`.
    fn perform(&mut self, history: History, operation: ListOp<usize>, fx: &mut Effects<Self>) {
        self.record.borrow_mut().history.merge(&history);
        self.history.merge(&history);
        self.list.apply(operation.clone());
        fx.note(|| format!("edits its list to {}", self.show()));
        if self.traffic == Traffic::StatesAndOperations {
            fx.broadcast(Message::Operation(history, operation));
        }
    }
}

impl Process for List {
    type Message = Message;
    type Timer = ();
    type Input = ();
    type Durable = ();

    fn on_message(&mut self, _: NodeId, message: Message, _: &mut Effects<Self>) {
        let (Message::State(history, _) | Message::Operation(history, _)) = &message;
        self.history.merge(history);
        match message {
            Message::State(_, list) => self.list.merge(&list),
            Message::Operation(_, operation) => self.list.apply(operation),
        }
    }
}

impl Replica for List {
    /// Deletes an item, or types up to three in any order.
    fn edit(&mut self, random: &mut Random, fx: &mut Effects<Self>) {
        let index = random.below(self.list.len() + 1);
        let item = self.items().get(index).copied();
        if let Some((item, operation)) = item.zip(self.list.prepare_delete(index))
            && random.below(2) == 0
        {
            let mut history = History::default();
            history.deleted.insert(item);
            return self.perform(history, operation, fx);
        }

        let first = self.record.borrow().seen.len();
        let word = first..first + 1 + random.below(3);
        for item in word.clone() {
            let seen = self.history.inserted.clone();
            self.record.borrow_mut().seen.push(seen);
            let index = index + random.below(item - first + 1);
            let operation = self.list.prepare_insert(index, item, actor_id(fx.id()));
            let mut history = History::default();
            history.inserted.insert(item);
            self.perform(history, operation, fx);
        }
        self.record.borrow_mut().words.push(word);
    }

    fn state(&self) -> Message {
        Message::State(self.history.clone(), self.list.clone())
    }

    fn show(&self) -> String {
        format!("{:?}", self.items())
    }

    fn check(&self) -> Result<(), String> {
        // While operations are missing, the list may show anything (1.9).
        let mut record = self.record.borrow_mut();
        if self.traffic == Traffic::StatesAndOperations && self.history != record.history {
            return Ok(());
        }

        let History { inserted, deleted } = &self.history;
        let expected: Vec<usize> = inserted.difference(deleted).copied().collect();
        let list = self.items();
        let mut sorted = list.clone();
        sorted.sort_unstable();
        if sorted != expected {
            return Err(format!(
                "a list is {list:?}, expected the items {expected:?} (1.8, 1.9)"
            ));
        }

        record.check_order(&list)?;
        match self.traffic {
            Traffic::States => record.check_words(&list),
            // An actor can know of a word without having seen any of its items.
            Traffic::StatesAndOperations => Ok(()),
        }
    }
}

impl Record {
    fn check_order(&mut self, list: &[usize]) -> Result<(), String> {
        for (index, &first) in list.iter().enumerate() {
            for &second in &list[index + 1..] {
                self.orders.insert((first, second));
                if self.orders.contains(&(second, first)) {
                    return Err(format!(
                        "a list is {list:?}, but {second} was before {first} earlier (1.8)"
                    ));
                }
            }
        }
        Ok(())
    }

    fn check_words(&self, list: &[usize]) -> Result<(), String> {
        for word in &self.words {
            let start = list.iter().position(|id| word.contains(id)).unwrap_or(0);
            let end = list.iter().rposition(|id| word.contains(id)).unwrap_or(0);
            let is_concurrent =
                |&&id: &&usize| id != word.start && !self.seen[id].contains(&word.start);
            if let Some(id) = list[start..end].iter().find(is_concurrent) {
                return Err(format!(
                    "a list is {list:?}; expected the items {word:?} to stay together, without the \
                     concurrent {id} (1.8)"
                ));
            }
        }
        Ok(())
    }
}
