//! Clones that write in several threads at once.

use std::collections::HashSet;
use std::sync::{Arc, Barrier};
use std::thread;
use std::time::Duration;

use crate::{Clock, LWWRegister, ManualClock, ORSet};

/// Runs `draw` on eight threads, and counts the numbers that were drawn before.
fn repeats(draw: impl Fn() -> Vec<u64> + Sync) -> usize {
    let start = Barrier::new(8);
    let numbers = thread::scope(|scope| {
        let threads = [(); 8].map(|()| {
            scope.spawn(|| {
                start.wait();
                draw()
            })
        });
        threads
            .map(|thread| thread.join().expect("no thread should panic"))
            .concat()
    });
    numbers.len() - HashSet::<&u64>::from_iter(&numbers).len()
}

/// Lets other threads run while it is read.
#[derive(Debug)]
struct SlowClock;

impl Clock for SlowClock {
    fn now(&self) -> u64 {
        thread::sleep(Duration::from_millis(1));
        100
    }
}

/// Section 1.8.
#[test]
fn clones_in_threads_write_at_different_times() {
    let clocks: [(Arc<dyn Clock>, _); 2] = [
        (Arc::new(SlowClock), 5),
        (Arc::new(ManualClock::new(100)), 10_000),
    ];
    for (clock, writes) in clocks {
        let register = LWWRegister::with_clock("A".to_string(), clock.clone());
        let repeated = repeats(|| {
            let mut clone = register.clone();
            Vec::from_iter((0..writes).map(|value| {
                clone.set(value);
                clone.timestamp().time
            }))
        });
        assert_eq!(
            repeated, 0,
            "repeated times when eight clones write at once with {clock:?}: reading and raising \
             the last time should be one step"
        );
    }
}

/// Section 1.11.
#[test]
fn clones_in_threads_use_different_tags() {
    let set = ORSet::new("A".to_string());
    let batch = |_| {
        let mut clone = set.clone();
        (0..20).for_each(|value| clone.insert(value));
        clone.tagged().into_iter().map(|tagged| tagged.tag.time)
    };
    assert_eq!(
        repeats(|| (0..200).flat_map(batch).collect()),
        0,
        "repeated tags when clones insert in eight threads: reading and raising the counter should \
         be one step"
    );
}
