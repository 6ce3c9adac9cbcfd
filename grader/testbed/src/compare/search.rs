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
use spacetime::phrase::{NOT_RETURNED, PANICS, PANICS_TOO_OFTEN, RETURNED};

use super::{Difference, coverage};
use crate::cases::{self, Draw};
use crate::recording::Recording;
use crate::rerun::{self, Search, Task};
use crate::seed::{Seed, seed_for};
use crate::shrink;

/// How long one call may take: a guard against calls that do not return. Most take microseconds.
/// The unit test of this guard has to wait for it twice.
const HUNG_AFTER: Duration = Duration::from_secs(if cfg!(test) { 2 } else { 5 });
/// How often the waiting thread looks at the progress, in that time.
const LOOKS: u32 = 5;
/// The grader's harness knows by this name that a panic on the thread is one that the test expects or reports.
const THREAD_NAME: &str = "comparison";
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
    let search = Search::begin();
    let failure = match search.task() {
        Task::Search => watch(comparison, sequences, seed_for(name)),
        Task::Skip => None,
        Task::Only(run) => comparison.failure_of_run(sequences, seed_for(name), run),
    };
    search.end(failure.is_some());
    if let Some(failure) = failure {
        panic!("{failure}");
    }
}

/// Searches on another thread, and returns the message for the student if the comparison fails.
fn watch(comparison: Comparison, sequences: u32, seed: Seed) -> Option<String> {
    let progress = Arc::new(Progress::default());
    let (sender, receiver) = channel();
    let worker = {
        let progress = Arc::clone(&progress);
        move || {
            // Without a receiver the test is over.
            let _ = sender.send(comparison.failure(sequences, seed, &progress));
        }
    };
    thread::Builder::new()
        .name(THREAD_NAME.to_owned())
        .spawn(worker)
        .expect("the system starts a thread");
    let (mut seen, mut stuck_for) = ((0, 0), 0);
    for look in 1.. {
        let received = receiver.recv_timeout(HUNG_AFTER / LOOKS);
        let (count, calls, done) = match received {
            Err(RecvTimeoutError::Timeout) => progress.now(),
            _ => Default::default(),
        };
        let is_stuck = received.is_err() && (count, done) == seen;
        if !is_stuck && stuck_for > 0 {
            eprintln!("{RETURNED}");
        }
        match received {
            Ok(failure) => return failure,
            Err(RecvTimeoutError::Disconnected) => break,
            Err(RecvTimeoutError::Timeout) => {}
        }
        (seen, stuck_for) = ((count, done), if is_stuck { stuck_for + 1 } else { 0 });
        let made = &calls[..done.min(calls.len())];
        if stuck_for == 1 {
            // For the grader, in case the test's own time limit comes first.
            eprintln!("{}", story(made, &format!("the last call {NOT_RETURNED}")));
        } else if stuck_for >= LOOKS && look % LOOKS == 0 {
            let why = format!("the last call {NOT_RETURNED} after {HUNG_AFTER:?}");
            return Some(story(made, &why));
        }
    }
    Some("the comparison ended without a result".to_owned())
}

fn config(sequences: u32) -> Config {
    Config {
        cases: sequences,
        failure_persistence: None,
        max_shrink_iters: if shrink::is_wanted() {
            SHRINK_ATTEMPTS
        } else {
            0
        },
        max_shrink_time: SHRINK_TIME,
        ..Config::default()
    }
}

impl Comparison {
    /// Makes the calls of one run alone, on this thread.
    fn failure_of_run(self, sequences: u32, seed: Seed, run: &str) -> Option<String> {
        let mut calls = None;
        (self.calls)(&mut |strategy| {
            calls = cases::value_of_run(config(sequences), seed, strategy, run);
        });
        let calls = calls?;
        coverage::treat_panics_as_differences();
        rerun::before_call("the test", "begins the shortest failing run");
        SHOWN.set(calls.texts());
        let difference = (self.differs)(&*calls).err()?;
        Some(difference.message)
    }

    /// The message for the student, if the two sides differ.
    fn failure(self, sequences: u32, seed: Seed, progress: &Progress) -> Option<String> {
        PROGRESS.set(Some(Arc::clone(&progress.done)));
        let config = config(sequences);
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
                let mut message = why.message().to_owned();
                if shrink::is_wanted() {
                    // Once more, so that the last panic and the last prints are those of this run.
                    let again = &mut || drop(check(calls.prefix(calls.count())));
                    let last = rerun::with_last_call(&mut || {
                        let _ = catch_unwind(AssertUnwindSafe(&mut *again));
                    });
                    if let Some(last) = last.filter(|_| message.starts_with(PANICS)) {
                        message = format!("{last}: {message}");
                    }
                }
                progress.start(&*calls);
                let mut story = story(&calls.texts(), &message);
                if coverage::panics_are_differences() {
                    story.push_str(PANICS_TOO_OFTEN);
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
    /// The calls of the run that is shown.
    static SHOWN: RefCell<Vec<String>> = const { RefCell::new(Vec::new()) };
}

/// The step with the number `calls`, of `steps` in all, begins.
pub(crate) fn record_progress(calls: usize, steps: usize) {
    SHOWN.with_borrow(|texts| match texts.len() {
        0 => {}
        count if count == steps => {
            rerun::before_call(format_args!("call {calls}"), &texts[calls - 1]);
        }
        // The test makes several steps of one call.
        _ => rerun::before_call(format_args!("step {calls}"), format_args!("of {steps}")),
    });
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
