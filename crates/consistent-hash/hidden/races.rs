//! Criterion "the shared ring": each call is atomic, even when several threads call at once.

use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::sync::{Arc, Barrier, Mutex, RwLock, TryLockError, mpsc};
use std::thread;
use std::time::{Duration, Instant};

use testbed::lock;

use super::rings::{Shown, is_right};
use super::{check, keys, node, right_primary, ring};
use crate::{ConsistentHashRing, PhysicalNode, SharedRing, hash_key};

/// Sets a stop flag when dropped, so that a background thread ends even if the test panics.
pub(super) struct Stop<'a>(pub(super) &'a AtomicBool);

impl Drop for Stop<'_> {
    fn drop(&mut self) {
        self.0.store(true, Ordering::SeqCst);
    }
}

/// Lets another thread run. On a busy machine, yielding may not achieve that, so later turns sleep.
pub(super) fn give_way(turn: usize) {
    if turn < 3 {
        thread::yield_now();
    } else {
        thread::sleep(Duration::from_micros(50));
    }
}

/// Waits briefly for a condition, and gives up silently, since it may never become true.
pub(super) fn until(mut condition: impl FnMut() -> bool) {
    for turn in 0..15 {
        for _ in 0..200 {
            if condition() {
                return;
            }
            std::hint::spin_loop();
        }
        give_way(turn);
    }
}

/// Calls `look` repeatedly while another thread makes atomic changes to the ring, and returns the
/// first answer that is not in `allowed`.
///
/// Each change is held back until the reader is waiting for the lock. If `look` takes the lock more
/// than once, the change is therefore likely to land in the middle of it.
fn find_torn_read(
    start: ConsistentHashRing,
    change: fn(&mut ConsistentHashRing, u32),
    look: &(dyn Fn(&SharedRing) -> String + Sync),
    allowed: &[String],
) -> Option<String> {
    let owned = Arc::new(RwLock::new(start));
    let shared = SharedRing::from(Arc::clone(&owned));
    // Holding this keeps the reader from starting another call. Without it, a submission that reads
    // under the write lock could starve the test.
    let gate = Mutex::new(());
    let timed_look = |_| {
        let began = Instant::now();
        look(&shared);
        began.elapsed()
    };
    let one_look = (0..3).map(timed_look).min().unwrap_or_default();

    let (enough, looks) = (AtomicBool::new(false), AtomicUsize::new(0));
    thread::scope(|scope| {
        let _stop = Stop(&enough);
        let (go, turns) = mpsc::channel();
        let (done, changed) = mpsc::channel();
        let reader = scope.spawn(|| {
            while !enough.load(Ordering::SeqCst) {
                drop(lock(&gate));
                let seen = look(&shared);
                if !allowed.contains(&seen) {
                    return Some(seen);
                }
                looks.fetch_add(1, Ordering::SeqCst);
            }
            None
        });

        let changing = &owned;
        scope.spawn(move || {
            for turn in turns {
                change(
                    &mut changing
                        .write()
                        .expect("a read of the ring should not panic"),
                    turn,
                );
                if done.send(()).is_err() {
                    break;
                }
            }
        });

        for turn in 0..20 {
            if reader.is_finished() {
                break;
            }
            // Nothing blocks the reader now. Wait for one of its calls, to be sure that it is
            // running.
            let before = looks.load(Ordering::SeqCst);
            while looks.load(Ordering::SeqCst) == before && !reader.is_finished() {
                until(|| looks.load(Ordering::SeqCst) > before);
            }
            let closed = lock(&gate);
            let guard = owned.read();
            drop(closed);
            let before = looks.load(Ordering::SeqCst);
            until(|| looks.load(Ordering::SeqCst) > before || reader.is_finished());
            go.send(turn)
                .expect("the writing thread should be waiting for its turn");
            // While a writer waits, std lets no further reader in.
            until(|| matches!(owned.try_read(), Err(TryLockError::WouldBlock)));
            // Give the reader time to block on its next attempt to take the lock.
            thread::sleep(2 * one_look);
            let _closed = lock(&gate);
            drop(guard);
            changed
                .recv()
                .expect("a change to the ring should not panic");
        }
        enough.store(true, Ordering::SeqCst);
        reader.join().expect("a read of the ring should not panic")
    })
}

/// Two states of a ring, between which another thread switches.
struct States {
    /// Makes the first state.
    start: fn() -> ConsistentHashRing,
    /// Even turns lead to the second state, odd ones back to the first.
    change: fn(&mut ConsistentHashRing, u32),
    names: [&'static str; 2],
}

/// Checks that `look` returns the expected answer in each of the two states, and never anything
/// else while another thread switches between them.
fn check_one_state(
    what: &str,
    states: &States,
    look: &(dyn Fn(&SharedRing) -> String + Sync),
    answers: &[String; 2],
    rule: &str,
) {
    let owned = Arc::new(RwLock::new((states.start)()));
    for (turn, state) in [(0, 1), (1, 0)] {
        (states.change)(
            &mut owned.write().expect("a read of the ring should not panic"),
            turn,
        );
        let seen = look(&SharedRing::from(Arc::clone(&owned)));
        let action = format!("{what} of a shared ring with {}", states.names[state]);
        check(&action, seen, &answers[state], rule);
    }
    if let Some(seen) = find_torn_read((states.start)(), states.change, look, answers) {
        let ([one, other], [first, second]) = (states.names, answers);
        panic!(
            "{what}, while another thread switches the ring between {one} and {other}: got \
             [{seen}], expected [{first}] or [{second}]. Each call must take the lock only once, \
             so that it sees a single state of the ring. (1.15)"
        );
    }
}

/// Returns whether the plain ring gets what is `shown` right, so that it can be tested on a shared
/// one. A shared ring that does nothing fails either way.
fn can_share(shown: &'static [Shown]) -> bool {
    let shared = SharedRing::from(Arc::new(RwLock::new(ring(1, 1, &["a"]))));
    let primary = shared.lookup("key").map(|found| found.primary.id);
    let rule = "A handle made with `from` must share the ring that it was given. (1.15)";
    let action = "the primary of a key on a shared ring with only the node a";
    check(action, primary.unwrap_or_default(), "a", rule);
    is_right(shown)
}

/// A ring with node a and a node of weight 0, which node b keeps joining and leaving.
const B_COMES_AND_GOES: States = States {
    start: || {
        let mut start = ring(8, 1, &["a"]);
        // The long address makes this member slow to clone. If a call first lists the members and
        // then counts keys, this widens the gap in which a change can land.
        start.add_node(PhysicalNode {
            address: "long ".repeat(1 << 16),
            ..node("drained", 0)
        });
        start
    },
    change: |ring, turn| match turn % 2 {
        0 => drop(ring.add_node(node("b", 1))),
        _ => drop(ring.remove_node("b")),
    },
    names: ["node a (b was removed)", "nodes a and b"],
};

#[test]
fn statistics_are_of_one_state() {
    if !can_share(&[Shown::Statistics]) {
        return;
    }
    let sample = keys(20);
    let of_b = sample
        .iter()
        .filter(|key| right_primary(8, &[("a", 1), ("b", 1)], hash_key(key)) == "b");
    // Use enough keys to catch a submission that takes the lock once per batch.
    let of_b = 55 * of_b.count();
    let sample = vec![sample; 55].concat();
    let look = |shared: &SharedRing| {
        let counts = shared.distribution_stats(&sample).keys_per_node;
        let of = |id: &str| {
            counts
                .get(id)
                .map_or("not listed".to_string(), usize::to_string)
        };
        format!("a: {}, b: {}", of("a"), of("b"))
    };
    let allowed = [
        "a: 1100, b: not listed".to_string(),
        format!("a: {}, b: {of_b}", 1_100 - of_b),
    ];
    let rule = "The statistics must list every member with the number of keys for which it is the \
                primary. (1.5, 1.14)";
    check_one_state(
        "distribution_stats() for 1,100 keys",
        &B_COMES_AND_GOES,
        &look,
        &allowed,
        rule,
    );
}

/// The fraction of the keys whose primary differs between two rings.
fn moving(before: &[&str], after: &[&str], keys: &[String]) -> String {
    let primary = |ids: &[&str], key: &str| {
        let nodes: Vec<(&str, u32)> = ids.iter().map(|id| (*id, 1)).collect();
        right_primary(8, &nodes, hash_key(key))
    };
    let moves = |key: &&String| primary(before, key) != primary(after, key);
    rounded(keys.iter().filter(moves).count() as f64 / keys.len() as f64)
}

/// Formats a fraction to six decimal places, to hide floating-point differences.
pub(super) fn rounded(fraction: f64) -> String {
    format!("{:.6}", fraction + 0.0)
}

#[test]
fn a_simulation_is_of_one_state() {
    if !can_share(&[Shown::Forecast]) {
        return;
    }
    let sample = keys(60);
    let new = node("new", 1);
    let rule = "`simulate_add` and `simulate_remove` must return the fraction of the keys, from \
                0.0 to 1.0, whose primary node would change. (1.5, 1.13)";
    check_one_state(
        "simulate_add(new) for 60 keys",
        &B_COMES_AND_GOES,
        &|shared| rounded(shared.simulate_add(&new, &sample)),
        &[
            moving(&["a"], &["a", "new"], &sample),
            moving(&["a", "b"], &["a", "b", "new"], &sample),
        ],
        rule,
    );
    check_one_state(
        "simulate_remove(a) for 60 keys",
        &B_COMES_AND_GOES,
        &|shared| rounded(shared.simulate_remove("a", &sample)),
        &[rounded(1.0), moving(&["a", "b"], &["b"], &sample)],
        rule,
    );
}

#[test]
fn the_list_of_the_members_is_of_one_state() {
    // If a call locks once per member, having many members makes it almost certain that a change
    // lands in the middle.
    const IDS: [&str; 8] = ["a", "b", "c", "d", "e", "f", "g", "h"];
    let states = States {
        start: || ring(1, 8, &IDS),
        change: |ring, turn| {
            for id in IDS {
                ring.remove_node(id);
                ring.add_node(node(id, 2 - turn % 2));
            }
        },
        names: ["8 nodes of weight 1", "the same nodes with weight 2"],
    };
    let look = |shared: &SharedRing| {
        let weights = shared
            .nodes()
            .into_iter()
            .map(|node| node.weight.to_string());
        weights.collect::<Vec<String>>().join(", ")
    };
    let allowed = ["1", "2"].map(|weight| [weight; 8].join(", "));
    let rule = "Every method must report the current members, with their weights. (1.4, 1.15)";
    if is_right(&[Shown::Members]) {
        check_one_state("the weights in nodes()", &states, &look, &allowed, rule);
    }

    let look = |shared: &SharedRing| {
        let found = shared
            .lookup("key")
            .map(|found| [vec![found.primary], found.replicas].concat());
        Vec::from_iter(found.iter().flatten().map(|node| node.weight.to_string())).join(", ")
    };
    check_one_state(
        "the weights in lookup() with 8 copies",
        &states,
        &look,
        &allowed,
        rule,
    );
    if is_right(&[Shown::Positions]) {
        let look = |shared: &SharedRing| shared.ring_debug().len().to_string();
        let allowed = ["8", "16"].map(String::from);
        check_one_state("ring_debug().len()", &states, &look, &allowed, rule);
    }
}

#[test]
fn of_two_threads_that_remove_a_node_one_moves_its_keys() {
    for round in 0..60 {
        let owned = Arc::new(RwLock::new(ring(20, 1, &["a", "b", "x"])));
        let shared = SharedRing::from(Arc::clone(&owned));
        let start = Barrier::new(2);
        let remove = || shared.remove_node("x").len();
        // Alternate between two ways to make the removals overlap. The barrier works if the threads
        // share a core, and holding the lock works if each has its own.
        let mut moved = thread::scope(|scope| {
            if round % 2 == 0 {
                let together = || {
                    start.wait();
                    remove()
                };
                let threads = [scope.spawn(together), scope.spawn(together)];
                return threads
                    .map(|thread| thread.join().expect("`remove_node` should not panic"));
            }
            let reading = owned.read();
            let other = scope.spawn(remove);
            until(|| matches!(owned.try_read(), Err(TryLockError::WouldBlock)));
            // The other thread is waiting for the write lock. Take it before that thread wakes up.
            drop(reading);
            let own = owned
                .write()
                .expect("`remove_node` should not panic")
                .remove_node("x");
            [
                own.len(),
                other.join().expect("`remove_node` should not panic"),
            ]
        });
        moved.sort_unstable();
        check(
            "the sizes of the sets returned to two threads that remove x at the same time",
            format!("{} and {}", moved[0], moved[1]),
            "0 and 20",
            "If two threads remove the same node at once, only one of them may get its positions \
             (here 20). The other must get an empty set. (1.10, 1.15)",
        );
    }
}
