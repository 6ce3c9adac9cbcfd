//! Replicas that exchange states and list operations, under the faults of the handout.

mod replica;

use std::collections::BTreeSet;
use std::ops::Range;
use std::time::Duration;

use crdt_lib::{ListOp, OpCrdt, Value};
use testbed::Random;
use testbed::campaign::{Campaign, Fault, Injector};

use replica::{COUNTERS, DOCUMENT, History, LIST, Path, REGISTERS, Removal, Replica, SETS, Update};

const ACTORS: [u64; 5] = [0, u64::MAX, 10, 9, 1 << 32];

#[derive(Clone)]
enum Message {
    State(Box<Replica>),
    Operation(ListOp<usize>, History),
}

struct InFlight {
    /// The step in which the message arrives.
    due: u64,
    to: usize,
    message: Message,
}

/// What the replicas send each other.
#[derive(Clone, Copy, PartialEq)]
enum Traffic {
    States,
    StatesAndOperations,
}

struct Change {
    path: Path,
    /// The changes that its actor had seen.
    seen: BTreeSet<usize>,
    rank: Rank,
}

/// Decides the order of concurrent puts (1.10).
#[derive(PartialEq, PartialOrd)]
struct Rank {
    counter: usize,
    actor: String,
}

struct Run<'a> {
    faults: &'a Injector,
    random: Random,
    traffic: Traffic,
    step: u64,
    replicas: Vec<Replica>,
    in_flight: Vec<InFlight>,
    /// All changes so far. A change's id is its index.
    changes: Vec<Change>,
    /// The changes of all replicas to the list.
    list_history: History,
    /// Items that an actor has typed at one place.
    words: Vec<Range<usize>>,
    /// Pairs of items that a list has shown in this order.
    orders: BTreeSet<(usize, usize)>,
}

impl Run<'_> {
    /// Records a change of the replica `at`, and returns its id.
    fn new_change(&mut self, at: usize, path: Path) -> usize {
        let id = self.changes.len();
        let line = format!("replica {at} makes change {id} at {path:?}");
        self.faults.note(line);

        let Replica { history, actor, .. } = &mut self.replicas[at];
        let seen = history.added.clone();
        let counter = seen.iter().map(|&id| self.changes[id].rank.counter).max();
        let rank = Rank {
            counter: counter.unwrap_or(0) + 1,
            actor: actor.to_string(),
        };
        self.changes.push(Change { path, seen, rank });
        history.added.insert(id);
        id
    }

    /// Records that the replica removes all changes under `path` that it has seen.
    fn note_removal(&mut self, at: usize, path: &[u8]) {
        let History { added, removed } = &mut self.replicas[at].history;
        let is_below = |id: &&usize| self.changes[**id].path.starts_with(path);
        removed.extend(added.iter().filter(is_below));
    }

    fn change_map(&mut self, at: usize, kind: u8) {
        // A set's path has an outer key, an inner key and an element.
        let depth = if kind == SETS { 3 } else { 1 };
        let mut path = vec![kind];
        path.extend((0..depth).map(|_| self.random.below(2) as u8));

        // A document can neither remove a key nor insert a new value.
        if kind != DOCUMENT && self.random.below(3) == 0 {
            path.truncate(2 + self.random.below(depth));
            let line = format!("replica {at} removes {path:?}");
            self.faults.note(line);
            self.note_removal(at, &path);
            let removal = [Removal::InsertEmpty, Removal::Remove][self.random.below(2)];
            self.replicas[at].remove(&path, removal);
            return;
        }

        let mut update = Update::InPlace;
        if kind != DOCUMENT && self.random.below(5) == 0 {
            update = Update::Replace;
            self.faults
                .note(format_args!("replica {at} inserts a new value"));
            self.note_removal(at, &path[..2]);
        } else if kind != COUNTERS {
            // Unlike an increment, an addition or a write replaces those that it has seen.
            self.note_removal(at, &path);
        }
        let id = self.new_change(at, path.clone());
        self.replicas[at].add(&path, id, update);
    }

    /// Deletes an item, or types up to three in any order.
    fn change_list(&mut self, at: usize) {
        let list = &self.replicas[at].list;
        let index = self.random.below(list.len() + 1);
        let item = list.iter().nth(index).copied();
        if let Some((id, operation)) = item.zip(list.prepare_delete(index))
            && self.random.below(2) == 0
        {
            self.faults.note(format_args!("replica {at} deletes {id}"));
            let mut history = History::default();
            history.removed.insert(id);
            return self.apply(at, operation, history);
        }

        let first = self.changes.len();
        for typed in 0..=self.random.below(3) {
            let id = self.new_change(at, vec![LIST]);
            let index = index + self.random.below(typed + 1);
            self.faults.note(format_args!("  at index {index}"));
            let Replica { list, actor, .. } = &self.replicas[at];
            let mut history = History::default();
            history.added.insert(id);
            self.apply(at, list.prepare_insert(index, id, *actor), history);
        }
        self.words.push(first..self.changes.len());
    }

    fn apply(&mut self, at: usize, operation: ListOp<usize>, history: History) {
        self.list_history.merge(&history);
        self.replicas[at].history.merge(&history);
        self.replicas[at].list.apply(operation.clone());
        if self.traffic == Traffic::StatesAndOperations {
            let message = Message::Operation(operation, history);
            for to in (0..self.replicas.len()).filter(|&to| to != at) {
                self.send(at, to, message.clone());
            }
        }
    }

    fn send(&mut self, from: usize, to: usize, message: Message) {
        let possible = [Fault::Loss, Fault::Delay, Fault::Duplication];
        let step = format!("replica {from} sends to {to}");
        let mut arrive_at = |due| {
            let message = message.clone();
            self.in_flight.push(InFlight { due, to, message });
        };

        let Some(mut strike) = self.faults.at(step, &possible) else {
            arrive_at(self.step);
            return;
        };
        if strike.fault == Fault::Duplication {
            arrive_at(self.step);
        }
        if strike.fault != Fault::Loss {
            // A step counts as one second.
            let late = strike.lasting(Duration::from_secs(1), Duration::from_secs(24));
            arrive_at(late.map_or(u64::MAX, |late| self.step + late.as_secs()));
        }
    }

    fn send_state(&mut self, from: usize, to: usize) {
        let state = Box::new(self.replicas[from].clone());
        self.send(from, to, Message::State(state));
    }

    fn deliver(&mut self) -> Result<(), String> {
        while let Some(index) = self.in_flight.iter().position(|sent| sent.due <= self.step) {
            let InFlight { to, message, .. } = self.in_flight.remove(index);
            let replica = &mut self.replicas[to];
            match message {
                Message::State(state) => {
                    let line = format!("replica {to} merges {:?}", state.history);
                    self.faults.note(line);
                    replica.merge(&state);
                }
                Message::Operation(operation, history) => {
                    let line = format!("replica {to} applies {history:?}");
                    self.faults.note(line);
                    replica.list.apply(operation);
                    replica.history.merge(&history);
                }
            }
            self.check(to)?;
        }
        Ok(())
    }

    /// Checks that the replica shows exactly the changes that it has seen and that no removal has.
    fn check(&mut self, at: usize) -> Result<(), String> {
        let history = &self.replicas[at].history;
        let alive = history.added.difference(&history.removed).copied();
        let (items, others): (Vec<_>, Vec<_>) =
            alive.partition(|&id| self.changes[id].path == [LIST]);
        self.check_maps(at, &others)?;
        self.check_puts(at)?;
        self.check_list(at, &items)
    }

    fn check_maps(&self, at: usize, alive: &[usize]) -> Result<(), String> {
        let mut expected = Vec::new();
        for &id in alive {
            let path = self.changes[id].path.clone();
            let kind = path[0];
            let shown = (path, matches!(kind, REGISTERS | DOCUMENT).then_some(id));
            // A set shows an element once, however many of its additions are alive.
            if kind != SETS || !expected.contains(&shown) {
                expected.push(shown);
            }
        }
        expected.sort();

        let found = self.replicas[at].shown();
        if found != expected {
            return Err(format!(
                "replica {at} shows {found:?}, expected {expected:?} (1.3, 1.6, 1.7)"
            ));
        }
        Ok(())
    }

    fn check_puts(&self, at: usize) -> Result<(), String> {
        for puts in self.replicas[at].orders().puts {
            let ranks = puts.iter().map(|value| match value {
                Value::Int(id) => Some(&self.changes[*id as usize].rank),
                _ => None,
            });
            if !ranks.rev().is_sorted() {
                return Err(format!(
                    "replica {at} shows the puts {puts:?}, expected the greatest counter and name \
                     first (1.10)"
                ));
            }
        }
        Ok(())
    }

    fn check_list(&mut self, at: usize, items: &[usize]) -> Result<(), String> {
        // While operations are missing, the list may show anything (1.9).
        let Replica { history, list, .. } = &self.replicas[at];
        let all = &self.list_history;
        let has_all =
            all.added.is_subset(&history.added) && all.removed.is_subset(&history.removed);
        if self.traffic == Traffic::StatesAndOperations && !has_all {
            return Ok(());
        }

        let list: Vec<usize> = list.iter().copied().collect();
        let mut sorted = list.clone();
        sorted.sort_unstable();
        if sorted != items {
            return Err(format!(
                "the list of replica {at} is {list:?}, expected the items {items:?} (1.8, 1.9)"
            ));
        }
        self.check_order(&list)?;
        self.check_words(&list)
    }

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
        // With single operations, an actor can know of a word without having seen any of its items.
        if self.traffic == Traffic::StatesAndOperations {
            return Ok(());
        }
        for word in &self.words {
            let start = list.iter().position(|id| word.contains(id)).unwrap_or(0);
            let end = list.iter().rposition(|id| word.contains(id)).unwrap_or(0);
            let is_concurrent =
                |&&id: &&usize| id != word.start && !self.changes[id].seen.contains(&word.start);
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

/// Edits one of the `kinds` of data under faults, and checks that the replicas then converge.
fn edit(faults: &Injector, kinds: &[u8], traffic: Traffic) -> Result<(), String> {
    let mut random = Random::from_seed(faults.seed());
    let count = [2, 3, 3, 4, 5][random.below(5)];
    let mut run = Run {
        faults,
        random,
        traffic,
        step: 0,
        replicas: ACTORS[..count].iter().copied().map(Replica::new).collect(),
        in_flight: Vec::new(),
        changes: Vec::new(),
        list_history: History::default(),
        words: Vec::new(),
        orders: BTreeSet::new(),
    };

    let kind = kinds[run.random.below(kinds.len())];
    for step in 0..24 {
        run.step = step;
        let at = run.random.below(count);
        if run.random.below(5) < 2 {
            let to = (at + 1 + run.random.below(count - 1)) % count;
            run.send_state(at, to);
        } else if kind == LIST {
            run.change_list(at);
        } else {
            run.change_map(at, kind);
        }
        run.check(at)?;
        run.deliver()?;
    }

    // Passing the states around the ring twice brings every change to every replica.
    faults.stop();
    run.step = u64::MAX;
    for from in (0..count).chain(0..count) {
        run.deliver()?;
        run.send_state(from, (from + 1) % count);
    }
    let orders: Vec<_> = run.replicas.iter().map(Replica::orders).collect();
    if orders.iter().any(|order| *order != orders[0]) {
        return Err(format!(
            "after all states have arrived, the lists and documents are {orders:?}, expected equal \
             ones (1.3)"
        ));
    }
    Ok(())
}

#[test]
fn the_reference_survives_the_faults_of_its_handout() {
    let maps = [SETS, SETS, COUNTERS, REGISTERS, DOCUMENT];
    Campaign::new(include_str!("../../README.md"))
        .scenario("maps", 300, |faults| edit(faults, &maps, Traffic::States))
        .scenario("list states", 60, |faults| {
            edit(faults, &[LIST], Traffic::States)
        })
        .scenario("list operations", 60, |faults| {
            edit(faults, &[LIST], Traffic::StatesAndOperations)
        })
        .run();
}
