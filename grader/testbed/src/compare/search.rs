//! The search for the fewest calls that show a difference, on a thread that is watched for calls
//! that hang.
//!
//! Lists of calls are trait objects here, so this code is compiled with this crate and not with
//! each submission.

use std::any::Any;
use std::cell::RefCell;
use std::fmt::Debug;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::mpsc::{RecvTimeoutError, channel};
use std::sync::{Arc, Mutex};
use std::thread;
use std::time::Duration;

use proptest::test_runner::{Config, TestError};
use spacetime::failure::{Kind, Record};
use spacetime::phrase::PANICS_TOO_OFTEN;

use super::{Difference, coverage};
use crate::compare::cases::{self, Draw};
use crate::panics::lock;
use crate::random::seed::{Seed, seed_for};
use crate::report::recording::Recording;
use crate::rerun::{self, Search, Task};
use crate::search::shrink;

/// A call that takes this long counts as hung; most take microseconds. Unit tests use a shorter
/// limit, because they have to wait for it.
const CALL_TIMEOUT: Duration = Duration::from_secs(if cfg!(test) { 2 } else { 5 });
/// How often the worker's progress is checked within [`CALL_TIMEOUT`].
const POLLS_PER_TIMEOUT: u32 = 5;
/// The grader's harness knows by this name that a panic on the thread is one that the test expects
/// or reports.
const THREAD_NAME: &str = "comparison";
const MAX_SHRINK_ATTEMPTS: u32 = 4_000;
/// Shrinking must finish well within the test's time limit.
const MAX_SHRINK_MS: u32 = 4_000;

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
type CallsFn<T> = Box<dyn Fn(&dyn Calls) -> T + Send>;

/// The arguments of [`compare_with_picture`](super::compare_with_picture).
pub(super) struct Comparison {
    /// Makes the strategy, which cannot be sent to another thread, and lends it out.
    pub(super) calls: Box<dyn FnOnce(UseStrategy<'_>) + Send>,
    pub(super) differs: CallsFn<Result<(), Difference>>,
    pub(super) record: CallsFn<Option<Recording>>,
}

#[track_caller]
pub(super) fn run(name: &str, sequences: u32, comparison: Comparison) {
    let search = Search::begin();
    let failure = match search.task() {
        Task::Search => watch(comparison, sequences, seed_for(name)),
        Task::Skip => None,
        Task::Only(run) => comparison.replay_run(sequences, seed_for(name), run),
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
            let _ = sender.send(comparison.search(sequences, seed, &progress));
        }
    };
    thread::Builder::new()
        .name(THREAD_NAME.to_owned())
        .spawn(worker)
        .expect("cannot start a thread");

    // Wait for the result, and check regularly that the worker is advancing.
    let mut last_position = Position::default();
    let mut stuck_polls = 0;
    for poll in 1.. {
        let received = receiver.recv_timeout(CALL_TIMEOUT / POLLS_PER_TIMEOUT);
        let (position, made) = match received {
            Err(RecvTimeoutError::Timeout) => progress.snapshot(),
            _ => Default::default(),
        };
        let is_stuck = received.is_err() && position == last_position;
        if !is_stuck && stuck_polls > 0 {
            // The slow call has returned after all, so withdraw the warning.
            Record::default().tell_grader();
        }
        match received {
            Ok(failure) => return failure,
            Err(RecvTimeoutError::Disconnected) => break,
            Err(RecvTimeoutError::Timeout) => {}
        }

        last_position = position;
        stuck_polls = if is_stuck { stuck_polls + 1 } else { 0 };
        let mut hang = Record::new(
            Kind::Hang,
            "the last call, or a query that the test makes after it, has not returned",
        );
        hang.calls = made;
        if stuck_polls == 1 {
            // In case the test's own time limit comes first.
            hang.tell_grader();
        } else if stuck_polls >= POLLS_PER_TIMEOUT && poll % POLLS_PER_TIMEOUT == 0 {
            return Some(format!("{hang} after {CALL_TIMEOUT:?}"));
        }
    }
    Some("the comparison ended without a result".to_owned())
}

fn config(sequences: u32) -> Config {
    Config {
        cases: sequences,
        failure_persistence: None,
        max_shrink_iters: if shrink::is_wanted() {
            MAX_SHRINK_ATTEMPTS
        } else {
            0
        },
        max_shrink_time: MAX_SHRINK_MS,
        ..Config::default()
    }
}

impl Comparison {
    /// Repeats a single run on this thread, for `cargo xtask replay`.
    fn replay_run(self, sequences: u32, seed: Seed, run: &str) -> Option<String> {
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

    /// Runs the search, and returns the message for the student if the two sides differ.
    fn search(self, sequences: u32, seed: Seed, progress: &Progress) -> Option<String> {
        PROGRESS.set(Some(Arc::clone(&progress.call_number)));
        let config = config(sequences);
        let check = |calls: Box<dyn Calls>| {
            progress.start(&*calls);
            (self.differs)(&*calls).map_err(|difference| difference.message)
        };

        // If panics cut most lists short, search again to report such a panic.
        let mut outcome = Ok(());
        (self.calls)(&mut |strategy| {
            outcome = cases::run(config.clone(), seed, strategy, &check);
            if outcome.is_ok() && coverage::is_too_low() {
                coverage::treat_panics_as_differences();
                outcome = cases::run(config.clone(), seed, strategy, &check);
            }
        });
        let (message, mut calls) = match outcome.err()? {
            TestError::Fail(why, calls) => (why.message().to_owned(), calls),
            TestError::Abort(why) => return Some(why.message().to_owned()),
        };

        let mut record = Record::new(Kind::WrongValue, &message);
        if coverage::panics_are_differences() {
            record.note += PANICS_TOO_OFTEN;
        }
        if !shrink::is_wanted() {
            record.calls = calls.texts();
            return Some(record.to_string());
        }
        calls = shortest_failing_prefix(&*calls, &message, &check);
        record.calls = calls.texts();

        // Repeat the shrunk run, so that the last panic and the last output belong to it.
        let announced = rerun::with_announcements(&mut || {
            let _ = catch_unwind(AssertUnwindSafe(|| check(calls.prefix(calls.count()))));
        });
        match announced.last() {
            Some(last) if last.is_isolated => {
                let own = announced.iter().filter(|other| other.node == last.node);
                record.calls = own.map(|own| own.call.clone()).collect();
            }
            Some(last) if Kind::Panic.strip_mark(&message).is_some() => {
                record.what = format!("{}: {}: {message}", last.node, last.call);
            }
            _ => {}
        }
        record.note += &cases::note_on_unusual_values(&record.calls.join("\n"));

        progress.start(&*calls);
        match (self.record)(&*calls) {
            Some(picture) => Some(format!("{record}\n{picture}")),
            None => Some(record.to_string()),
        }
    }
}

/// Returns the shortest prefix of `calls` that fails with the same `message`. Shrinking leaves
/// extra calls if the strategy has a minimum length. [`Difference::after`] cannot tell us where to
/// cut, because one call may take several steps.
fn shortest_failing_prefix(
    calls: &dyn Calls,
    message: &str,
    check: &dyn Fn(Box<dyn Calls>) -> Result<(), String>,
) -> Box<dyn Calls> {
    let counts: Vec<usize> = (1..calls.count()).collect();
    let too_few = counts.partition_point(|&count| {
        // The test itself may panic on a list below the minimum length.
        let outcome = catch_unwind(AssertUnwindSafe(|| check(calls.prefix(count))));
        !matches!(outcome, Ok(Err(found)) if found == message)
    });
    calls.prefix(calls.count().min(too_few + 1))
}

thread_local! {
    /// The counter through which this thread reports its progress to [`watch`].
    static PROGRESS: RefCell<Option<Arc<AtomicUsize>>> = const { RefCell::new(None) };
    /// The calls of the run that `cargo xtask replay` is showing.
    static SHOWN: RefCell<Vec<String>> = const { RefCell::new(Vec::new()) };
}

/// Reports that step `number`, counted from 1 up to `steps`, is about to begin.
pub(crate) fn record_progress(number: usize, steps: usize) {
    SHOWN.with_borrow(|texts| match texts.len() {
        0 => {}
        count if count == steps => {
            rerun::before_call(format_args!("call {number}"), &texts[number - 1]);
        }
        // The test makes several steps of one call.
        _ => rerun::before_call(format_args!("step {number}"), format_args!("of {steps}")),
    });
    PROGRESS.with_borrow(|progress| {
        if let Some(call_number) = progress {
            call_number.store(number, Ordering::Relaxed);
        }
    });
}

/// The worker's progress, shared with the thread that watches it.
#[derive(Default)]
struct Progress {
    current: Mutex<CurrentList>,
    /// The number of the call in progress, counted from 1.
    call_number: Arc<AtomicUsize>,
}

/// How far the worker has come. It is stuck if this stays the same between two polls.
#[derive(Default, PartialEq)]
struct Position {
    list_number: usize,
    call_number: usize,
}

/// The list of calls that is being compared.
#[derive(Default)]
struct CurrentList {
    number: usize,
    calls: Option<Box<dyn Calls>>,
}

impl Progress {
    fn start(&self, calls: &dyn Calls) {
        let mut current = lock(&self.current);
        current.number += 1;
        current.calls = Some(calls.prefix(calls.count()));
        self.call_number.store(0, Ordering::Relaxed);
    }

    /// Returns the worker's position, and the calls of the current list that it has begun.
    fn snapshot(&self) -> (Position, Vec<String>) {
        let current = lock(&self.current);
        let call_number = self.call_number.load(Ordering::Relaxed);
        let mut calls = current
            .calls
            .as_deref()
            .map(Calls::texts)
            .unwrap_or_default();
        calls.truncate(call_number);
        let position = Position {
            list_number: current.number,
            call_number,
        };
        (position, calls)
    }
}
