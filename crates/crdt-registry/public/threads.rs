//! Clones and handles that write in several threads at once.

use std::collections::HashSet;
use std::sync::mpsc::{Receiver, Sender, channel};
use std::sync::{Arc, Barrier, Mutex};
use std::thread;
use std::time::Duration;

use crate::{CRDT, Clock, GCounter, LWWRegister, ManualClock, ORSet, Shared};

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

/// Section 1.8, hint 2.
#[test_kit::test]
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
            "no time should repeat when eight clones write at once with {clock:?}: reading and raising the last \
             time should be one atomic step"
        );
    }
}

/// Section 1.11, hint 1.
#[test_kit::test]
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
        "no tag should repeat when clones insert from eight threads: reading and raising the counter should be one atomic step"
    );
}

/// A list whose merge gives another thread time for an update.
#[derive(Clone)]
struct SlowList {
    items: Vec<&'static str>,
    is_merging: Sender<()>,
    is_updated: Arc<Mutex<Receiver<()>>>,
}

impl CRDT for SlowList {
    fn merge(&mut self, other: &Self) {
        let _ = self.is_merging.send(());
        // This wait times out if the update has to wait for the merge, as it should.
        let is_updated = self.is_updated.lock().expect("no thread should panic");
        let _ = is_updated.recv_timeout(Duration::from_millis(200));
        self.items.extend(&other.items);
    }
}

/// Section 1.14, hint 2.
#[test_kit::test]
fn a_merge_of_handles_keeps_a_concurrent_update() {
    let ((is_merging, merging), (updated, is_updated)) = (channel(), channel());
    let is_updated = Arc::new(Mutex::new(is_updated));
    let [ours, theirs] = ["milk", "tea"].map(|item| {
        Shared::new(SlowList {
            items: vec![item],
            is_merging: is_merging.clone(),
            is_updated: is_updated.clone(),
        })
    });
    thread::scope(|scope| {
        scope.spawn(|| ours.clone().merge(&theirs));
        let _ = merging.recv_timeout(Duration::from_secs(1));
        ours.update(|list| list.items.push("eggs"));
        let _ = updated.send(());
    });
    let mut items = ours.read(|list| list.items.clone());
    items.sort_unstable();
    assert_eq!(
        items,
        ["eggs", "milk", "tea"],
        "a list with milk merged one with tea, while another thread added eggs; nothing should be lost"
    );
}

/// Section 1.14, hint 2.
#[test_kit::test]
fn merges_in_opposite_directions_do_not_deadlock() {
    let [x, y] = ["X", "Y"].map(|name| {
        let handle = Shared::new(GCounter::new());
        handle.update(|counter| counter.increment(&name.to_string()));
        handle
    });
    x.clone().merge(&x);
    thread::scope(|scope| {
        scope.spawn(|| (0..5_000).for_each(|_| x.clone().merge(&y)));
        (0..5_000).for_each(|_| y.clone().merge(&x));
    });
    assert_eq!(
        [x.read(GCounter::value), y.read(GCounter::value)],
        [2, 2],
        "two threads merged x and y into each other, so both should have both increments"
    );
}

/// Section 1.14.
#[test_kit::test]
fn a_merge_waits_for_a_handle_that_is_in_use() {
    let (mut ours, theirs) = (Shared::new(GCounter::new()), Shared::new(GCounter::new()));
    theirs.update(|counter| counter.increment(&"B".to_string()));
    let (began, has_begun) = channel();
    thread::scope(|scope| {
        let handle = theirs.clone();
        scope.spawn(move || {
            handle.update(|_| {
                let _ = began.send(());
                thread::sleep(Duration::from_millis(100));
            })
        });
        let _ = has_begun.recv();
        ours.merge(&theirs);
    });
    assert_eq!(
        ours.read(GCounter::value),
        1,
        "a merge should get the other handle's increment, even while a thread is in its `update`"
    );
}
