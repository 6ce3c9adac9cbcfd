//! The search for the fewest calls that show a difference, on a thread that is watched for calls that hang.
//!
//! Lists of calls are trait objects here, so this code is compiled with this crate and not with each submission.

use std::any::Any;
use std::cell::RefCell;
use std::fmt::{Debug, Write as _};
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::mpsc::{RecvTimeoutError, channel};
use std::sync::{Arc, Mutex, PoisonError};
use std::thread;
use std::time::Duration;

use proptest::test_runner::{Config, TestError};

use super::{Difference, coverage};
use crate::cases::{self, Draw};
use crate::recording::Recording;
use crate::seed::{Seed, seed_for};
use crate::shrink;

/// How long one call may take: a guard against calls that do not return. Most take microseconds.
/// The unit test of this guard has to wait for it twice.
const HUNG_AFTER: Duration = Duration::from_secs(if cfg!(test) { 2 } else { 5 });
/// The most attempts to find fewer or simpler calls.
const SHRINK_ATTEMPTS: u32 = 4_000;
/// How long it may take to look for them, in milliseconds: a test has a time limit.
const SHRINK_TIME: u32 = 4_000;
/// More calls than this are shown on lines of their own.
const CALLS_ON_A_LINE: usize = 3;

/// A list of calls of any type.
pub(super) trait Calls: Any + Debug + Send {
    fn texts(&self) -> Vec<String>;
    fn count(&self) -> usize;
    fn prefix(&self, count: usize) -> Box<dyn Calls>;
}

impl<C: Clone + Debug + Send + 'static> Calls for Vec<C> {
    fn texts(&self) -> Vec<String> {
        let mut texts = Vec::new();
        for call in self {
            texts.push(format!("{call:?}"));
        }
        texts
    }

    fn count(&self) -> usize {
        self.len()
    }

    fn prefix(&self, count: usize) -> Box<dyn Calls> {
        Box::new(self[..count].to_vec())
    }
}

pub(super) fn erased<C: Clone + Debug + Send + 'static>(calls: Vec<C>) -> Box<dyn Calls> {
    Box::new(calls)
}

pub(super) fn typed<C: 'static>(calls: &dyn Calls) -> &[C] {
    let calls: Option<&Vec<C>> = (calls as &dyn Any).downcast_ref();
    calls.expect("a comparison gets the calls that it has drawn")
}

type UseStrategy<'a> = &'a mut dyn FnMut(&dyn Draw<Box<dyn Calls>>);
type OfCalls<T> = Box<dyn Fn(&dyn Calls) -> T + Send>;

/// The arguments of [`compare_with_picture`](super::compare_with_picture).
pub(super) struct Comparison {
    /// Makes the strategy, which cannot be sent to another thread, and lends it out.
    pub(super) calls: Box<dyn FnOnce(UseStrategy<'_>) + Send>,
    pub(super) differs: OfCalls<Result<(), Difference>>,
    pub(super) record: OfCalls<Option<Recording>>,
}

#[track_caller]
pub(super) fn run(name: &str, sequences: u32, comparison: Comparison) {
    let progress = Arc::new(Progress::default());
    let (sender, receiver) = channel();
    let worker = {
        let (progress, seed) = (Arc::clone(&progress), seed_for(name));
        move || {
            // Without a receiver the test is over.
            let _ = sender.send(comparison.failure(sequences, seed, &progress));
        }
    };
    thread::Builder::new()
        .spawn(worker)
        .expect("the system starts a thread");
    let mut seen = (0, 0);
    loop {
        match receiver.recv_timeout(HUNG_AFTER) {
            Ok(None) => return,
            Ok(Some(failure)) => panic!("{failure}"),
            Err(RecvTimeoutError::Disconnected) => panic!("the comparison ended without a result"),
            Err(RecvTimeoutError::Timeout) => {
                let (count, calls, done) = progress.now();
                if (count, done) == seen {
                    let made = &calls[..done.min(calls.len())];
                    let why = format!("the last call has not returned after {HUNG_AFTER:?}");
                    panic!("{}", story(made, &why));
                }
                seen = (count, done);
            }
        }
    }
}

impl Comparison {
    /// The message for the student, if the two sides differ.
    fn failure(self, sequences: u32, seed: Seed, progress: &Progress) -> Option<String> {
        PROGRESS.set(Some(Arc::clone(&progress.done)));
        let config = Config {
            cases: sequences,
            failure_persistence: None,
            max_shrink_iters: if shrink::is_wanted() {
                SHRINK_ATTEMPTS
            } else {
                0
            },
            max_shrink_time: SHRINK_TIME,
            ..Config::default()
        };
        let check = |calls: Box<dyn Calls>| {
            progress.start(&*calls);
            (self.differs)(&*calls).map_err(|difference| difference.message)
        };
        let mut outcome = Ok(());
        (self.calls)(&mut |strategy| {
            outcome = cases::run(config.clone(), seed, strategy, &check);
            if outcome.is_ok() && coverage::is_too_low() {
                coverage::treat_panics_as_differences();
                outcome = cases::run(config.clone(), seed, strategy, &check);
            }
        });
        match outcome.err()? {
            TestError::Fail(why, calls) => {
                let calls = match shrink::is_wanted() {
                    true => up_to_the_difference(&*calls, why.message(), &check),
                    false => calls,
                };
                progress.start(&*calls);
                let mut story = story(&calls.texts(), why.message());
                if coverage::panics_are_differences() {
                    story.push_str("\nIt panics so often that this rule could not be checked.");
                }
                match shrink::is_wanted()
                    .then(|| (self.record)(&*calls))
                    .flatten()
                {
                    Some(picture) => Some(format!("{story}\n{picture}")),
                    None => Some(story),
                }
            }
            TestError::Abort(why) => Some(why.message().to_owned()),
        }
    }
}

/// The shortest beginning of `calls` that fails with the same `message`. Shrinking keeps later calls where the strategy
/// has a least length. [`Difference::after`] does not say where to cut, since a test may make several steps of one call.
fn up_to_the_difference(
    calls: &dyn Calls,
    message: &str,
    check: &dyn Fn(Box<dyn Calls>) -> Result<(), String>,
) -> Box<dyn Calls> {
    let counts: Vec<usize> = (1..calls.count()).collect();
    let too_few = counts.partition_point(|&count| {
        // A test may rely on the least length.
        let outcome = catch_unwind(AssertUnwindSafe(|| check(calls.prefix(count))));
        !matches!(outcome, Ok(Err(found)) if found == message)
    });
    calls.prefix(calls.count().min(too_few + 1))
}

/// The calls as a student reads them, then what is wrong.
fn story(calls: &[String], message: &str) -> String {
    if calls.len() <= CALLS_ON_A_LINE {
        let calls: Vec<String> = calls.iter().map(|call| format!("`{call}`")).collect();
        return format!("after {}: {message}", calls.join(", "));
    }
    let mut story = format!("after {} calls: {message}", calls.len());
    for (index, call) in calls.iter().enumerate() {
        // Writing to a string cannot fail.
        let _ = write!(story, "\n  {}. {call}", index + 1);
    }
    story
}

thread_local! {
    /// Where the calls of this thread's comparison are counted.
    static PROGRESS: RefCell<Option<Arc<AtomicUsize>>> = const { RefCell::new(None) };
}

pub(super) fn record_progress(calls: usize) {
    PROGRESS.with_borrow(|progress| {
        if let Some(done) = progress {
            done.store(calls, Ordering::Relaxed);
        }
    });
}

/// How far a comparison is, for the thread that waits for it.
#[derive(Default)]
struct Progress {
    /// How many lists of calls have begun, and the last one.
    current: Mutex<(usize, Option<Box<dyn Calls>>)>,
    /// The number of the call in it that is being made.
    done: Arc<AtomicUsize>,
}

impl Progress {
    fn start(&self, calls: &dyn Calls) {
        let mut current = self.current.lock().unwrap_or_else(PoisonError::into_inner);
        current.0 += 1;
        current.1 = Some(calls.prefix(calls.count()));
        self.done.store(0, Ordering::Relaxed);
    }

    fn now(&self) -> (usize, Vec<String>, usize) {
        let current = self.current.lock().unwrap_or_else(PoisonError::into_inner);
        let calls = current.1.as_deref().map(Calls::texts).unwrap_or_default();
        (current.0, calls, self.done.load(Ordering::Relaxed))
    }
}
