//! Tests concurrent calls on two real threads.

use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering::SeqCst};
use std::sync::mpsc::channel;
use std::sync::{Arc, Barrier};
use std::thread;
use std::time::{Duration, Instant};

use spacetime::failure::Kind;

use crate::panics::panic_message;
use crate::rerun;

/// How long the threads may go without finishing a round.
const STALLED_AFTER: Duration = Duration::from_secs(4);
/// The time limit for extra rounds, which are made if too few rounds have overlapped.
const EXTRA_TIME: Duration = Duration::from_millis(500);
/// The extra rounds are bounded in number too, since the object may grow with each.
const MAX_ROUNDS_FACTOR: usize = 50;

/// Calls `work(thread, round)` on the threads 0 and 1, at least `rounds` times each, and returns
/// how many rounds each has made.
///
/// On a busy machine one thread may be done before the other begins. So both make extra rounds
/// until `rounds` of them have overlapped, for at most half a second. `action` says what the
/// threads do, and `rule` what the handout promises.
///
/// # Panics
///
/// If `work` panics or the threads are deadlocked.
#[track_caller]
pub fn race(
    action: &str,
    rounds: usize,
    rule: &str,
    work: impl Fn(usize, usize) + Send + Sync + 'static,
) -> [usize; 2] {
    match try_race(rounds, STALLED_AFTER, Box::new(work)) {
        Ok(made) => made,
        Err(failure) => panic!("{action} on two threads: {failure}: {rule}"),
    }
}

type Work = Box<dyn Fn(usize, usize) + Send + Sync>;

struct Race {
    work: Work,
    rounds: usize,
    start: Barrier,
    made: [AtomicUsize; 2],
    overlaps: AtomicUsize,
    has_failed: AtomicBool,
}

pub(crate) fn try_race(
    rounds: usize,
    stalled_after: Duration,
    work: Work,
) -> Result<[usize; 2], String> {
    let race = Arc::new(Race {
        work,
        rounds,
        start: Barrier::new(2),
        made: Default::default(),
        overlaps: AtomicUsize::new(0),
        has_failed: AtomicBool::new(false),
    });
    let (sender, receiver) = channel();
    for thread in 0..2 {
        let race = Arc::clone(&race);
        let sender = sender.clone();
        // Not a scoped thread: a deadlocked one could never be joined.
        thread::spawn(move || sender.send(catch_unwind(AssertUnwindSafe(|| race.run(thread)))));
    }

    // Wait for both threads. They count as deadlocked if neither finishes a round in time.
    let made = || [0, 1].map(|thread| race.made[thread].load(SeqCst));
    let mut running = 2;
    let mut seen = made();
    let mut since = Instant::now();
    while running > 0 {
        match receiver.recv_timeout(stalled_after / 16) {
            Ok(Ok(())) => running -= 1,
            Ok(Err(panic)) => {
                race.has_failed.store(true, SeqCst);
                return Err(format!("a thread panicked ({})", panic_message(&*panic)));
            }
            Err(_) if made() != seen => (seen, since) = (made(), Instant::now()),
            Err(_) if since.elapsed() < stalled_after || rerun::is_shown() => {}
            Err(_) => {
                return Err(Kind::Hang.mark(format_args!(
                    "a call has not returned for {stalled_after:?}, expected no deadlock"
                )));
            }
        }
    }
    Ok(made())
}

impl Race {
    fn run(&self, thread: usize) {
        self.start.wait();
        let began = Instant::now();
        let other = &self.made[1 - thread];
        for round in 0..self.rounds * MAX_ROUNDS_FACTOR {
            let is_enough = round >= self.rounds
                && (self.overlaps.load(SeqCst) >= self.rounds || began.elapsed() > EXTRA_TIME);
            if is_enough || self.has_failed.load(SeqCst) {
                return;
            }
            let before = other.load(SeqCst);
            (self.work)(thread, round);
            self.made[thread].store(round + 1, SeqCst);
            if other.load(SeqCst) != before {
                self.overlaps.fetch_add(1, SeqCst);
            }
        }
    }
}
