//! Runs replicas of any type under a random schedule, and checks them against a model.
//!
//! A `World` records every change, and which changes each replica has seen. From these, `model`
//! computes the value that the replica must have.

use std::fmt::{self, Write};
use std::sync::Arc;

use testbed::property;
use testbed::strategy::{BoxedStrategy, Strategy, edge, prop_oneof, vec};

pub(super) use super::driver::Kind;
use super::model::{
    Change, DOMAIN, NAMES, expected_counts, expected_map, expected_set, latest, unordered_writes,
    visible,
};
use super::{content, id, map_replica, merged, pairs, values};
use crate::{CRDT, GCounter, LWWMap, LWWRegister, ManualClock, ORSet, PNCounter};

impl Kind {
    /// Explains how the changes that a replica has seen determine its value.
    pub(super) fn rule(self) -> &'static str {
        match self {
            Kind::GCounter => {
                "A counter counts each increment that it has seen exactly once, so a merge keeps \
                 the greater count for each replica. (1.3, 1.4)"
            }
            Kind::PNCounter => {
                "A counter counts each increment and each decrement that it has seen exactly \
                 once, however often it merges them. (1.3, 1.5)"
            }
            Kind::LWWRegister => {
                "A register keeps the write with the greatest time, and the greater replica name \
                 breaks a tie. A write carries the name of its own replica, and is later than all \
                 that this replica has seen. All clocks start at 0. (1.7, 1.8)"
            }
            Kind::ORSet => {
                "A value is in the set if the replica has seen an `insert` of it that no known \
                 `remove` has undone. A `remove` undoes only the insertions that its own replica \
                 had seen. (1.9, 1.10)"
            }
            Kind::LWWMap => {
                "For each key, the `insert` or `remove` with the greatest timestamp wins, so two \
                 writes have the same winner at every replica. A write is later than all that its \
                 replica has seen. All clocks start at 0. (1.8, 1.12)"
            }
        }
    }
}

/// One step of a schedule. In `Change`, `what` is 0 to add, or 2 to remove if the type allows it.
#[derive(Debug, Clone, Copy)]
pub(super) enum Step {
    Change { at: usize, what: u8, with: u32 },
    Send { from: usize },
    Deliver { to: usize, message: usize },
    SetClock { at: usize, now: u64 },
    Clone { of: usize },
    Restart { at: usize },
}

/// A property to check, given the number of replicas and the steps that they take.
type Claim<'a> = &'a dyn Fn(usize, &[Step]) -> Result<(), String>;

/// Checks the claim on random schedules. It takes a trait object to save compile time.
pub(super) fn holds(test: &str, cases: u32, clones: bool, claim: Claim<'_>) {
    property(test, cases, schedules(clones), |schedule| {
        claim(schedule.replicas, &schedule.steps)
    });
}

/// Three to five replicas change, and merge states that arrive late, twice, in any order or never.
/// After every step the replica must show the result of the changes that it has seen. At the end
/// all replicas have seen all changes.
pub(super) fn converges(test: &str, kind: Kind, clones: bool) {
    holds(test, 120, clones, &|replicas, steps| {
        let mut world = World::new(kind, replicas);
        world.run(steps)?;
        world.check_order_of_writes()?;
        world.finish()
    });
}

/// A test case. Its `Debug` text omits the steps, since the failure message already lists them.
struct Schedule {
    replicas: usize,
    steps: Vec<Step>,
}

impl fmt::Debug for Schedule {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "the steps above")
    }
}

/// Generates schedules in which messages arrive late, out of order, repeatedly or never. If
/// `clones` is set, replicas fork into independent clones; otherwise they restart.
fn schedules(clones: bool) -> BoxedStrategy<Schedule> {
    let node = || prop_oneof![0..60_usize, 0..2_usize];
    let change =
        |what| (node(), 0..DOMAIN).prop_map(move |(at, with)| Step::Change { at, what, with });
    let step = prop_oneof![
            5 => change(0),
            3 => change(2),
            4 => node().prop_map(|from| Step::Send { from }),
            6 => (node(), 0..60_usize).prop_map(|(to, message)| Step::Deliver { to, message }),
            2 => (node(), edge::number(0..12_u64, 1 << 63)).prop_map(|(at, now)| Step::SetClock { at, now }),
            2 => node().prop_map(move |at| if clones { Step::Clone { of: at } } else { Step::Restart { at } }),
    ];
    (3..=5_usize, vec(step, 0..48)).prop_map(|(replicas, steps)| Schedule { replicas, steps })
}

#[derive(Clone)]
enum Replica {
    Grow(GCounter),
    BothWays(PNCounter),
    Register(LWWRegister<u32>),
    Set(ORSet<u32>),
    Map(LWWMap<u32, u32>),
}

impl Replica {
    fn new(kind: Kind, name: &str, clock: Arc<ManualClock>) -> Replica {
        match kind {
            Kind::GCounter => Replica::Grow(GCounter::new()),
            Kind::PNCounter => Replica::BothWays(PNCounter::new()),
            Kind::LWWRegister => Replica::Register(LWWRegister::with_clock(id(name), clock)),
            Kind::ORSet => Replica::Set(ORSet::new(id(name))),
            Kind::LWWMap => Replica::Map(LWWMap::with_clock(id(name), clock)),
        }
    }

    fn change(&mut self, name: &str, change: &Change) {
        let (value, amount) = (change.with, u64::from(change.with) + 1);
        match (self, change.removes) {
            (Replica::Grow(counter), _) => counter.increment_by(&id(name), amount),
            (Replica::BothWays(counter), false) => counter.increment_by(&id(name), amount),
            (Replica::BothWays(counter), true) => counter.decrement_by(&id(name), amount),
            (Replica::Register(register), _) => register.set(change.number),
            (Replica::Set(set), false) => set.insert(value),
            (Replica::Set(set), true) => drop(set.remove(&value)),
            (Replica::Map(map), false) => map.insert(value, change.number),
            (Replica::Map(map), true) => map.remove(&value),
        }
    }

    fn merge(&mut self, other: &Replica) {
        match (self, other) {
            (Replica::Grow(ours), Replica::Grow(theirs)) => ours.merge(theirs),
            (Replica::BothWays(ours), Replica::BothWays(theirs)) => ours.merge(theirs),
            (Replica::Register(ours), Replica::Register(theirs)) => ours.merge(theirs),
            (Replica::Set(ours), Replica::Set(theirs)) => ours.merge(theirs),
            (Replica::Map(ours), Replica::Map(theirs)) => ours.merge(theirs),
            _ => unreachable!("a world is of one kind"),
        }
    }

    /// Returns a clone of this replica that has merged `other`.
    fn merged(&self, other: &Replica) -> Replica {
        let mut merged = self.clone();
        merged.merge(other);
        merged
    }

    /// Formats the replica's observable value.
    fn shows(&self) -> String {
        match self {
            Replica::Grow(counter) => format!("value {}", counter.value()),
            Replica::BothWays(counter) => format!("value {}", counter.value()),
            Replica::Register(register) => content(register),
            Replica::Set(set) => values(set),
            Replica::Map(map) => pairs(map),
        }
    }
}

struct Node {
    name: &'static str,
    clock: Arc<ManualClock>,
    replica: Replica,
    /// A bit set of the changes that this replica has seen.
    seen: u64,
}

pub(super) struct World {
    kind: Kind,
    nodes: Vec<Node>,
    messages: Vec<(Replica, u64)>,
    changes: Vec<Change>,
    /// For each write to a map, the map just after it.
    written: Vec<LWWMap<u32, u32>>,
    told: String,
}

impl World {
    pub(super) fn new(kind: Kind, replicas: usize) -> World {
        let node = |name: &'static str| {
            let clock = Arc::new(ManualClock::new(0));
            let replica = Replica::new(kind, name, clock.clone());
            Node {
                name,
                clock,
                replica,
                seen: 0,
            }
        };
        World {
            kind,
            nodes: NAMES[..replicas].iter().map(|name| node(name)).collect(),
            messages: Vec::new(),
            changes: Vec::new(),
            written: Vec::new(),
            told: String::new(),
        }
    }

    /// Describes the steps so far, for a failure message.
    fn told(&self) -> &str {
        self.told.trim_end()
    }

    /// Takes the steps without checking anything.
    pub(super) fn play(&mut self, steps: &[Step]) {
        for step in steps {
            self.take(*step);
        }
    }

    /// Takes the steps, and after each one checks the affected replica against the model.
    fn run(&mut self, steps: &[Step]) -> Result<(), String> {
        for step in steps {
            let looked_at = self.take(*step);
            self.look(looked_at)?;
        }
        Ok(())
    }

    /// Makes each replica merge the states of all replicas in a different order, and checks that it
    /// ends up with the result of all changes.
    fn finish(&mut self) -> Result<(), String> {
        self.told
            .push_str("every replica merges the states of all; ");
        let count = self.nodes.len();
        let states: Vec<(Replica, u64)> = self.states();
        for at in 0..count {
            for turn in 0..count {
                let from = if at % 2 == 0 {
                    (at + turn) % count
                } else {
                    (2 * count + at - turn) % count
                };
                self.deliver(at, &states[from]);
            }
            self.look(at)?;
        }
        Ok(())
    }

    /// The model takes the winners of concurrent writes to a map from the submission. This checks
    /// that some timestamps would give those winners, whatever their formula.
    fn check_order_of_writes(&self) -> Result<(), String> {
        let unordered = unordered_writes(&self.changes);
        if unordered.is_empty() {
            return Ok(());
        }
        Err(format!(
            "{:?}: after \"{}\" no timestamps explain which of the writes {unordered:?} (counted \
             from 0) win in merges, because each would have to be later than another of them. {}",
            self.kind,
            self.told(),
            self.kind.rule()
        ))
    }

    /// Checks that no two writes of one replica and its clones have the same time.
    pub(super) fn check_no_ties(&self) -> Result<(), String> {
        for (index, later) in self.changes.iter().enumerate() {
            let mut earlier = self.changes[..index].iter();
            if let Some(earlier) = earlier.find(|earlier| self.are_tied(earlier, later)) {
                return Err(format!(
                    "{:?}: after \"{}\" the writes {} and {} (counted from 0) have the same time, so a merge cannot \
                     order them. A replica and its clones must never write with the same time. (1.8)",
                    self.kind,
                    self.told(),
                    earlier.number,
                    later.number
                ));
            }
        }
        Ok(())
    }

    fn are_tied(&self, one: &Change, other: &Change) -> bool {
        if one.replica != other.replica {
            return false;
        }
        if self.kind == Kind::LWWRegister {
            return one.time == other.time;
        }
        // A map hides its times, but a tie makes the key's value depend on the side that merges.
        let [left, right] = [one, other].map(|write| &self.written[write.number as usize]);
        one.with == other.with
            && merged(left, right).get(&one.with) != merged(right, left).get(&one.with)
    }

    fn states(&self) -> Vec<(Replica, u64)> {
        let nodes = self.nodes.iter();
        nodes
            .map(|node| (node.replica.clone(), node.seen))
            .collect()
    }

    /// Takes a step, and returns the index of the affected replica. Indices in `step` wrap around.
    fn take(&mut self, step: Step) -> usize {
        let count = self.nodes.len();
        match step {
            Step::Change { at, what, with } => {
                self.change(at % count, what == 2, with);
                at % count
            }
            Step::Send { from } => {
                let from = from % count;
                let node = &self.nodes[from];
                let number = self.messages.len();
                let _ = write!(
                    self.told,
                    "{} sends its state as m{number}; ",
                    label(&self.nodes, from)
                );
                self.messages.push((node.replica.clone(), node.seen));
                from
            }
            Step::Deliver { to, message } if !self.messages.is_empty() => {
                let (to, number) = (to % count, message % self.messages.len());
                let _ = write!(self.told, "{} merges m{number}; ", label(&self.nodes, to));
                let message = self.messages[number].clone();
                self.deliver(to, &message);
                to
            }
            Step::Deliver { to, .. } => to % count,
            Step::SetClock { at, now } => {
                let node = &self.nodes[at % count];
                if matches!(self.kind, Kind::LWWRegister | Kind::LWWMap) {
                    let _ = write!(self.told, "the clock of {} is set to {now}; ", node.name);
                }
                node.clock.set(now);
                at % count
            }
            Step::Clone { of } if count < 6 => {
                let of = of % count;
                let name = label(&self.nodes, of);
                let node = &self.nodes[of];
                self.nodes.push(Node {
                    name: node.name,
                    clock: node.clock.clone(),
                    replica: node.replica.clone(),
                    seen: node.seen,
                });
                let _ = write!(
                    self.told,
                    "{name} is cloned to {}; ",
                    label(&self.nodes, count)
                );
                of
            }
            Step::Clone { of } => of % count,
            Step::Restart { at } => {
                let node = &mut self.nodes[at % count];
                let _ = write!(
                    self.told,
                    "{} starts empty, and merges its last state; ",
                    node.name
                );
                let empty = Replica::new(self.kind, node.name, node.clock.clone());
                node.replica = empty.merged(&node.replica);
                at % count
            }
        }
    }

    fn change(&mut self, at: usize, removes: bool, with: u32) {
        let name = label(&self.nodes, at);
        let _ = match self.kind {
            Kind::GCounter => write!(self.told, "{name} increments by {}; ", with + 1),
            Kind::PNCounter if removes => write!(self.told, "{name} decrements by {}; ", with + 1),
            Kind::PNCounter => write!(self.told, "{name} increments by {}; ", with + 1),
            Kind::LWWRegister => write!(self.told, "{name} writes {}; ", self.changes.len()),
            _ if removes => write!(self.told, "{name} removes {with}; "),
            Kind::ORSet => write!(self.told, "{name} inserts {with}; "),
            Kind::LWWMap => write!(self.told, "{name} inserts {with}:{}; ", self.changes.len()),
        };
        let node = &mut self.nodes[at];
        let mut change = Change {
            number: self.changes.len() as u32,
            replica: node.name,
            removes,
            with,
            past: node.seen,
            time: 0,
            beaten_by: 0,
            beats: 0,
        };
        node.replica.change(node.name, &change);
        node.seen |= 1 << change.number;
        // The formula for the time is not essential, so the model follows the submission's times.
        match node.replica.clone() {
            Replica::Register(register) => change.time = register.timestamp().time,
            Replica::Map(map) => self.rank(&mut change, map),
            _ => {}
        }
        self.changes.push(change);
    }

    /// Decides which of the earlier writes to its key `write` wins against, given the map `after`
    /// it. A map hides its times, so concurrent writes get the order that a new replica gives them.
    fn rank(&mut self, write: &mut Change, after: LWWMap<u32, u32>) {
        let value = (!write.removes).then_some(write.number);
        for (earlier, state) in self.changes.iter_mut().zip(&self.written) {
            if earlier.with != write.with {
                continue;
            }
            let is_seen = write.past >> earlier.number & 1 == 1;
            let both = || merged(&merged(&map_replica("judge", 0), state), &after);
            let (winner, loser) = if is_seen || both().get(&write.with) == value.as_ref() {
                (&mut *write, earlier)
            } else {
                (earlier, &mut *write)
            };
            loser.beaten_by |= 1 << winner.number;
            // A map does not show which of two removals has won.
            if !(winner.removes && loser.removes) {
                winner.beats |= 1 << loser.number;
            }
        }
        self.written.push(after);
    }

    fn deliver(&mut self, to: usize, (state, seen): &(Replica, u64)) {
        self.nodes[to].replica.merge(state);
        self.nodes[to].seen |= seen;
    }

    fn look(&self, at: usize) -> Result<(), String> {
        let (shown, expected) = (
            self.nodes[at].replica.shows(),
            self.expected(self.nodes[at].seen),
        );
        if shown == expected {
            return Ok(());
        }
        Err(format!(
            "{:?}: after \"{}\" replica {} shows [{shown}], expected [{expected}]. {}",
            self.kind,
            self.told(),
            label(&self.nodes, at),
            self.kind.rule()
        ))
    }

    /// What a replica that has seen these changes must show.
    fn expected(&self, seen: u64) -> String {
        let changes: Vec<&Change> = visible(&self.changes, seen).collect();
        match self.kind {
            Kind::GCounter => expected_counts(&changes),
            Kind::PNCounter => {
                let signed = changes.iter().map(|change| {
                    let amount = i64::from(change.with) + 1;
                    if change.removes { -amount } else { amount }
                });
                format!("value {}", signed.sum::<i64>())
            }
            Kind::LWWRegister => match latest(changes.into_iter()) {
                Some(last) => format!(
                    "{} written at {} by {}",
                    last.number, last.time, last.replica
                ),
                None => "nothing".to_string(),
            },
            Kind::ORSet => expected_set(&changes),
            Kind::LWWMap => expected_map(&changes),
        }
    }
}

/// Returns a node's name, with primes to tell clones apart: `a`, `a'`, `a''`.
fn label(nodes: &[Node], at: usize) -> String {
    let name = nodes[at].name;
    let before = nodes[..at].iter().filter(|node| node.name == name).count();
    format!("{name}{}", "'".repeat(before))
}
