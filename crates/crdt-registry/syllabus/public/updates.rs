//! Compares counters, registers and maps with a record of the updates that each replica has seen.

use std::collections::{BTreeMap, BTreeSet};

use super::id;
use crate::{CRDT, GCounter, LWWMap, LWWRegister, PNCounter, ReplicaId};

const NAMES: [&str; 3] = ["A", "B", "C"];

/// Section 1.2.
#[test_kit::test]
fn counters_lose_no_change() {
    test_kit::for_seeds(50, |run| {
        run.step("each replica has a PNCounter, and a GCounter that gets only the increments");
        let mut growing = NAMES.map(|_| GCounter::new());
        let mut both_ways = NAMES.map(|_| PNCounter::new());
        // A change is recorded as its amount, under the number of its step.
        let mut seen = NAMES.map(|_| BTreeMap::<usize, i64>::new());
        for step in 0..40 {
            let [at, from] = [(); 2].map(|()| run.number(0..=NAMES.len() - 1));
            let name = id(NAMES[at]);
            let amount = run.pick(&[1_u32, 2, 1000]);
            if run.chance(50) {
                run.step(format!("{name} merges {}", NAMES[from]));
                growing[at].merge(&growing[from].clone());
                both_ways[at].merge(&both_ways[from].clone());
                seen[at].extend(seen[from].clone());
            } else if run.chance(50) {
                run.step(format!("{name} calls increment_by({amount})"));
                growing[at].increment_by(&name, amount.into());
                both_ways[at].increment_by(&name, amount.into());
                seen[at].insert(step, amount.into());
            } else {
                run.step(format!("{name} calls decrement_by({amount})"));
                both_ways[at].decrement_by(&name, amount.into());
                seen[at].insert(step, -i64::from(amount));
            }

            let increments = seen[at].values().filter_map(|it| u64::try_from(*it).ok());
            assert_eq!(
                (growing[at].value(), both_ways[at].value()),
                (increments.sum(), seen[at].values().sum()),
                "the values of {name}'s GCounter and PNCounter, after the last step"
            );
        }
    });
}

/// The writes to one register or key that a replica knows of, by the numbers of their steps.
#[derive(Clone, Default)]
struct Writes {
    /// The value of each write, which is `None` for a removal.
    seen: BTreeMap<usize, Option<usize>>,
    overwritten: BTreeSet<usize>,
}

impl Writes {
    fn record(&mut self, step: usize, value: Option<usize>) {
        self.overwritten.extend(self.seen.keys());
        self.seen.insert(step, value);
    }

    fn merge(&mut self, other: Self) {
        self.seen.extend(other.seen);
        self.overwritten.extend(other.overwritten);
    }

    /// Returns the values that may win. Which of them does depends on the solution's clock.
    fn candidates(&self) -> Vec<Option<usize>> {
        if self.seen.is_empty() {
            return vec![None];
        }
        let mut latest = self.seen.clone();
        latest.retain(|step, _| !self.overwritten.contains(step));
        latest.into_values().collect()
    }
}

/// Checks that a write gives way only to one that it has not seen. The `write` function gets one
/// of the `keys`, and one of the `values` of that step.
fn check_writes<C: CRDT>(
    create: fn(ReplicaId) -> C,
    keys: &[&'static str],
    values: fn(usize) -> Vec<Option<usize>>,
    write: fn(&mut C, &'static str, Option<usize>),
    read: fn(&C, &'static str) -> Option<usize>,
) {
    test_kit::for_seeds(100, |run| {
        let mut replicas = NAMES.map(id).map(create);
        let mut writes = NAMES.map(|_| vec![Writes::default(); keys.len()]);
        for step in 0..40 {
            let [at, from] = [(); 2].map(|()| run.number(0..=NAMES.len() - 1));
            let name = NAMES[at];
            let key = run.number(0..=keys.len() - 1);
            let value = run.pick(&values(step));
            if run.chance(50) {
                run.step(format!("{name} merges {}", NAMES[from]));
                replicas[at].merge(&replicas[from].clone());
                let theirs = writes[from].clone();
                for (ours, theirs) in writes[at].iter_mut().zip(theirs) {
                    ours.merge(theirs);
                }
            } else if run.chance(10) {
                run.step(format!("{name} merges D, which is new"));
                replicas[at].merge(&create(id("D")));
            } else if value.is_some() || read(&replicas[at], keys[key]).is_some() {
                // An absent key is never removed, because section 1.5 leaves the effect open.
                run.step(match value {
                    Some(value) => format!("{name} writes {value} to {}", keys[key]),
                    None => format!("{name} removes {}", keys[key]),
                });
                write(&mut replicas[at], keys[key], value);
                writes[at][key].record(step, value);
            }

            for (key, writes) in keys.iter().zip(&writes[at]) {
                let actual = read(&replicas[at], key);
                let expected = writes.candidates();
                assert!(
                    expected.contains(&actual),
                    "{name} reads {actual:?} from {key}, but must read one of {expected:?}: a \
                     write wins over all that its replica had seen"
                );
            }
        }
    });
}

/// Section 1.3.
#[test_kit::test]
fn registers_lose_no_write() {
    check_writes(
        LWWRegister::new,
        &["the register"],
        |step| vec![Some(step)],
        |register, _, value| register.set(value.expect("a register has no removals")),
        |register, _| register.get().copied(),
    );
}

/// Section 1.5.
#[test_kit::test]
fn maps_lose_no_write() {
    check_writes(
        LWWMap::new,
        &["x", "y"],
        |step| vec![Some(step), None],
        |map, key, value| match value {
            Some(value) => map.insert(key, value),
            None => map.remove(&key),
        },
        |map, key| map.get(&key).copied(),
    );
}
