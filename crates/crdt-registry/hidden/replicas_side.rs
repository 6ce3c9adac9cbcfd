// This file is compiled twice: once with `api` as the reference, and once as the submission.

use std::sync::Arc;

use testbed::{Side, View};

use super::{Act, Call, KEYS, NAMES};
use api::{CRDT, GCounter, LWWMap, LWWRegister, ManualClock, ORSet, PNCounter};

fn name(replica: usize) -> String {
    NAMES[replica].to_owned()
}

/// Merges the state of `from` into that of `into`.
fn merge<C: CRDT>(states: &mut [C; 3], into: usize, from: usize) {
    let other = states[from].clone();
    states[into].merge(&other);
}

#[derive(Default)]
pub struct Growing([GCounter; 3]);

impl Side<Call> for Growing {
    fn apply(&mut self, &Call { replica, act, .. }: &Call, view: &mut View) {
        match act {
            Act::Add(1) => self.0[replica].increment(&name(replica)),
            Act::Add(n) => self.0[replica].increment_by(&name(replica), n.into()),
            Act::Merge { from } => merge(&mut self.0, replica, from),
            Act::Take(_) | Act::SetClock(_) | Act::Copy { .. } => {}
        }
        let rule = "A counter's value is the sum of its counts for all replicas. A merge keeps the greater \
            count for each replica. (1.4)";
        for (counter, at) in self.0.iter().zip(NAMES) {
            view.equal(format!("{at}.value()"), counter.value(), rule);
            let counts = NAMES.map(|of| counter.replica_value(&of.to_owned()));
            view.equal(
                format!("{at}.replica_value() of a, b and c"),
                counts,
                "An increment raises only the count of the named replica, and a merge keeps the greater count \
                 for each replica. (1.4)",
            );
        }
    }
}

#[derive(Default)]
pub struct BothWays([PNCounter; 3]);

impl Side<Call> for BothWays {
    fn apply(&mut self, &Call { replica, act, .. }: &Call, view: &mut View) {
        match act {
            Act::Add(1) => self.0[replica].increment(&name(replica)),
            Act::Add(n) => self.0[replica].increment_by(&name(replica), n.into()),
            Act::Take(1) => self.0[replica].decrement(&name(replica)),
            Act::Take(n) => self.0[replica].decrement_by(&name(replica), n.into()),
            Act::Merge { from } => merge(&mut self.0, replica, from),
            Act::SetClock(_) | Act::Copy { .. } => {}
        }
        for (counter, at) in self.0.iter().zip(NAMES) {
            let rule = "A counter's value is the sum of all increments minus the sum of all decrements that it has seen. (1.5)";
            view.equal(format!("{at}.value()"), counter.value(), rule);
        }
    }
}

pub struct Registers {
    clocks: [Arc<ManualClock>; 3],
    states: [LWWRegister<u32>; 3],
}

impl Default for Registers {
    fn default() -> Self {
        let clocks = [100, 105, 90].map(|now| Arc::new(ManualClock::new(now)));
        let state =
            |replica: usize| LWWRegister::with_clock(name(replica), clocks[replica].clone());
        Self {
            states: [state(0), state(1), state(2)],
            clocks,
        }
    }
}

impl Side<Call> for Registers {
    fn apply(&mut self, &Call { replica, act, .. }: &Call, view: &mut View) {
        match act {
            Act::Add(value) => self.states[replica].set(value),
            Act::SetClock(now) => self.clocks[replica].set(now),
            Act::Merge { from } => merge(&mut self.states, replica, from),
            Act::Take(_) | Act::Copy { .. } => {}
        }
        for (register, at) in self.states.iter().zip(NAMES) {
            let timestamp = register.timestamp();
            let written = register.get().map(|value| {
                format!(
                    "{value} written at {} by {}",
                    timestamp.time, timestamp.replica
                )
            });
            let rule = "A register keeps the write with the greatest timestamp. A new write's time is \
                        `max(clock.now(), t + 1)`, where `t` is the greatest time that the replica has seen. The \
                        clocks of a, b and c start at 100, 105 and 90. (1.7, 1.8)";
            view.text(
                format!("the content of {at}"),
                written.unwrap_or("nothing".to_owned()),
                rule,
            );
        }
    }
}

pub struct Sets([ORSet<u32>; 3]);

impl Default for Sets {
    fn default() -> Self {
        Self([0, 1, 2].map(|replica| ORSet::new(name(replica))))
    }
}

impl Side<Call> for Sets {
    fn apply(&mut self, &Call { replica, act, .. }: &Call, view: &mut View) {
        match act {
            Act::Add(value) => self.0[replica].insert(value % KEYS),
            Act::Take(value) => {
                let was_there = self.0[replica].remove(&(value % KEYS));
                view.equal(
                    "remove()",
                    was_there,
                    "`remove` must return whether the value was in the set. (1.9)",
                );
            }
            Act::Merge { from } => merge(&mut self.0, replica, from),
            Act::Copy { from } => self.0[replica] = self.0[from].clone(),
            Act::SetClock(_) => {}
        }
        for (set, at) in self.0.iter().zip(NAMES) {
            let mut values: Vec<u32> = set.values().into_iter().collect();
            values.sort_unstable();
            let rule = "A value is in the set if the replica has seen an `insert` of that value that no known \
                        `remove` has undone. A `remove` undoes only the insertions that its own replica had \
                        seen. (1.9, 1.10)";
            view.equal(format!("{at}.values()"), &values, rule);
            let found: Vec<u32> = (0..KEYS).filter(|value| set.contains(value)).collect();
            view.equal(
                format!("the list of values that {at}.contains()"),
                found,
                rule,
            );
            let counts = (set.len(), set.is_empty());
            view.equal(
                format!("({at}.len(), {at}.is_empty())"),
                counts,
                "`len` and `is_empty` must count each value in the set once, however many times it was inserted. (1.9)",
            );
        }
    }
}

pub struct Maps {
    clocks: [Arc<ManualClock>; 3],
    states: [LWWMap<u32, u32>; 3],
}

impl Default for Maps {
    fn default() -> Self {
        let clocks = [100, 105, 90].map(|now| Arc::new(ManualClock::new(now)));
        let state = |replica: usize| LWWMap::with_clock(name(replica), clocks[replica].clone());
        Self {
            states: [state(0), state(1), state(2)],
            clocks,
        }
    }
}

impl Side<Call> for Maps {
    fn apply(&mut self, &Call { replica, act, .. }: &Call, view: &mut View) {
        match act {
            Act::Add(value) => self.states[replica].insert(value % KEYS, value),
            Act::Take(value) => self.states[replica].remove(&(value % KEYS)),
            Act::SetClock(now) => self.clocks[replica].set(now),
            Act::Merge { from } => merge(&mut self.states, replica, from),
            Act::Copy { .. } => {}
        }
        for (map, at) in self.states.iter().zip(NAMES) {
            let mut keys: Vec<u32> = map.keys().into_iter().copied().collect();
            keys.sort_unstable();
            let rule = "A key is in the map if its `insert` or `remove` with the greatest timestamp is an \
                        `insert`. The clocks of a, b and c start at 100, 105 and 90. (1.12)";
            view.equal(format!("{at}.keys()"), keys, rule);
            for key in 0..KEYS {
                view.equal(
                    format!("{at}.get({key})"),
                    map.get(&key),
                    "`get` returns the value of the key's `insert` with the greatest timestamp, or `None` if a \
                     `remove` has a greater timestamp. The clocks of a, b and c start at 100, 105 and 90. (1.12)",
                );
                view.equal(
                    format!("{at}.contains_key({key})"),
                    map.contains_key(&key),
                    rule,
                );
            }
        }
    }
}
