//! Criterion "linear merges": how often a merge looks at values and keys.

use std::hash::{Hash, Hasher};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use super::{check, id};
use crate::{CRDT, LWWMap, ORSet, SystemClock};

/// A number that counts calls of `clone`, `eq` and `hash` in a shared counter.
#[derive(Debug)]
struct Counted {
    number: u32,
    calls: Arc<AtomicU64>,
}

impl Counted {
    fn call(&self) {
        self.calls.fetch_add(1, Ordering::Relaxed);
    }
}

impl Clone for Counted {
    fn clone(&self) -> Self {
        self.call();
        let (number, calls) = (self.number, self.calls.clone());
        Counted { number, calls }
    }
}

impl PartialEq for Counted {
    fn eq(&self, other: &Self) -> bool {
        self.call();
        self.number == other.number
    }
}

impl Eq for Counted {}

impl Hash for Counted {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        self.call();
        hasher.write_u32(self.number);
    }
}

/// Merges two states of the given size, and returns the number of counted calls.
type Calls = fn(u32) -> u64;

/// Checks that four times as many items take fewer than eight times as many calls. A quadratic
/// merge would take sixteen times as many.
#[track_caller]
fn check_linear(what: &str, calls: Calls) {
    let (few, many) = (calls(250), calls(1_000));
    // `few` can be 0 if the merge shares items instead of cloning them.
    let most = 8 * few.max(250);
    testbed::check(
        many < most,
        &format!(
            "the calls of `Hash`, `Eq` and `Clone` in a merge of two {what} with 1,000 items each"
        ),
        &many,
        &format!(
            "fewer than {most}, because a merge must take linear time, and with 250 items each it made {few} calls (1.15)"
        ),
    );
}

#[test]
fn a_merge_of_sets_takes_linear_time() {
    check_linear("sets", |size| {
        let calls = Arc::new(AtomicU64::new(0));
        let counted = |number| Counted {
            number,
            calls: calls.clone(),
        };
        let mut ours = ORSet::new(id("a"));
        (0..size / 2).for_each(|number| ours.insert(counted(number)));
        let mut theirs = ORSet::new(id("b"));
        theirs.merge(&ours);
        (size..size + size / 2).for_each(|number| ours.insert(counted(number)));
        (2 * size..2 * size + size / 2).for_each(|number| theirs.insert(counted(number)));
        (0..size / 5).for_each(|number| _ = theirs.remove(&counted(number)));
        calls.store(0, Ordering::Relaxed);
        ours.merge(&theirs);
        let calls = calls.load(Ordering::Relaxed);
        let want = size + size / 2 - size / 5;
        check(
            &format!(
                "the number of values after merging two sets with {} shared values and as many of their own",
                size / 2
            ),
            ours.values().len(),
            want,
            "A merge must keep the values of both sets, except for those that were removed. Here one set has \
             removed two fifths of the shared values. (1.10)",
        );
        calls
    });
}

#[test]
fn a_merge_of_maps_takes_linear_time() {
    check_linear("maps", |size| {
        let calls = Arc::new(AtomicU64::new(0));
        let counted = |number| Counted {
            number,
            calls: calls.clone(),
        };
        let mut ours = LWWMap::with_clock(id("a"), Arc::new(SystemClock));
        let mut theirs = LWWMap::with_clock(id("b"), Arc::new(SystemClock));
        (0..size).for_each(|number| ours.insert(counted(number), 1));
        (size / 2..size / 2 + size).for_each(|number| theirs.insert(counted(number), 2));
        for number in 2 * size..3 * size {
            ours.remove(&counted(number));
            theirs.remove(&counted(number + size / 2));
        }
        calls.store(0, Ordering::Relaxed);
        ours.merge(&theirs);
        let calls = calls.load(Ordering::Relaxed);
        let want = size + size / 2;
        check(
            &format!("the number of keys after merging two maps with {size} keys each"),
            (0..4 * size)
                .filter_map(|key| ours.get(&counted(key)))
                .count(),
            want,
            "A merge must keep the latest write to each key of either map. Here the two maps have half of their \
             keys in common. (1.12)",
        );
        calls
    });
}
