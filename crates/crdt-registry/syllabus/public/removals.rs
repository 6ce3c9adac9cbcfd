//! Compares six sets with a record of the insertions that each has seen and removed.

use std::collections::BTreeSet;

use super::id;
use crate::{CRDT, ORSet};

/// Section 1.4.
#[test_kit::test]
fn a_removal_takes_exactly_the_insertions_that_it_has_seen() {
    test_kit::for_seeds(150, |run| {
        let names = ["A", "B", "C", "D", "E", "F"];
        let mut sets = names.map(id).map(ORSet::new);
        // An insertion is recorded as its value and the number of its step.
        let mut seen = names.map(|_| BTreeSet::new());
        let mut removed = seen.clone();
        for step in 0..80 {
            let [at, from] = [(); 2].map(|()| run.number(0..=names.len() - 1));
            let value = run.pick(&['x', 'y']);
            if run.chance(50) {
                run.step(format!("{} merges {}", names[at], names[from]));
                sets[at].merge(&sets[from].clone());
                seen[at] = &seen[at] | &seen[from];
                removed[at] = &removed[at] | &removed[from];
            } else if run.chance(40) {
                run.step(format!("{} inserts {value}", names[at]));
                sets[at].insert(value);
                seen[at].insert((value, step));
            } else {
                run.step(format!("{} removes {value}", names[at]));
                sets[at].remove(&value);
                removed[at].extend(seen[at].iter().filter(|(it, _)| *it == value));
            }
            for value in ['x', 'y'] {
                let expected = (&seen[at] - &removed[at]).iter().any(|it| it.0 == value);
                let actual = sets[at].contains(&value);
                let call = format!("contains({value}) at {}", names[at]);
                assert_eq!(actual, expected, "{call}, after the last step");
            }
        }
    });
}
