//! Reports tests that hang, or that fill the memory.

use std::fmt::Display;
use std::sync::mpsc::{self, RecvTimeoutError};
use std::sync::{Mutex, Once};
use std::thread::{self, ThreadId};
use std::time::Duration;
use std::{env, panic, process};

use crate::stopwatch::{Stopwatch, TICK};
use crate::{failures, memory};

const LIMIT_VARIABLE: &str = "SPLITBRAIN_STEP_SECONDS";
const DEFAULT_LIMIT_SECONDS: u64 = 30;
const MEMORY_VARIABLE: &str = "SPLITBRAIN_MEMORY_MIB";
const DEFAULT_MEMORY_MIB: u64 = 1024;
const ADVICE: &str = "Look for an endless loop, a lock that is taken twice or held across an \
                      `.await`, or a wait for a message that is never sent.";

static RUNNING: Mutex<Vec<Test>> = Mutex::new(Vec::new());

struct Test {
    name: String,
    thread: ThreadId,
    /// The seeded run that the test has begun last.
    run: Option<Box<dyn Display + Send>>,
    /// The time since the test started, or since any test last passed or began a run. Other tests
    /// count because this one may be waiting for a lock that they hold.
    stalled: Duration,
    /// The memory that the process used at about the time when the test started, in MiB.
    initial_mib: Option<u64>,
}

impl Test {
    /// Names the test and its `problem`, followed by the steps of its run.
    fn describe(&self, problem: &str) -> String {
        let run = self.run.as_ref().map_or(String::new(), ToString::to_string);
        format!("test {} {problem}{run}\n", self.name)
    }
}

/// Keeps the current test under the time limit until it is dropped.
#[doc(hidden)]
#[non_exhaustive]
pub struct TimeLimit;

impl TimeLimit {
    pub fn start(module: &str, function: &str) -> Self {
        static WATCHDOG: Once = Once::new();
        if let Some(limit) = limit() {
            let max_mib = read_number(MEMORY_VARIABLE, DEFAULT_MEMORY_MIB);
            WATCHDOG.call_once(|| {
                failures::keep_panics();
                thread::spawn(move || stop_at_first_hang(limit));
                if max_mib > 0 {
                    thread::spawn(move || stop_when_memory_grows(max_mib));
                }
            });
        }
        let path = format!("{module}::{function}");
        let (_crate, name) = path.split_once("::").expect("the path has two parts");
        RUNNING.lock().unwrap().push(Test {
            name: name.to_owned(),
            thread: thread::current().id(),
            run: None,
            stalled: Duration::ZERO,
            initial_mib: None,
        });
        Self
    }
}

impl Drop for TimeLimit {
    fn drop(&mut self) {
        let mut tests = RUNNING.lock().unwrap();
        tests.retain(|test| test.thread != thread::current().id());
        // A failure is no progress, or a series of timeouts would put off the report.
        if !thread::panicking() {
            failures::forget_own();
            for test in tests.iter_mut() {
                test.stalled = Duration::ZERO;
            }
        }
    }
}

/// Counts as progress, and makes `run` a part of the report if the current test hangs.
pub(crate) fn begin_run(run: impl Display + Clone + Send + 'static) {
    for test in RUNNING.lock().unwrap().iter_mut() {
        test.stalled = Duration::ZERO;
        if test.thread == thread::current().id() {
            test.run = Some(Box::new(run.clone()));
        }
    }
}

/// Returns `None` if the limits are turned off.
fn limit() -> Option<Duration> {
    let seconds = read_number(LIMIT_VARIABLE, DEFAULT_LIMIT_SECONDS);
    (seconds > 0).then(|| Duration::from_secs(seconds))
}

fn read_number(variable: &str, default: u64) -> u64 {
    env::var(variable).map_or(default, |text| {
        text.trim().parse().unwrap_or_else(|_| {
            panic!("{variable} is `{text}`, but it must be a whole number, such as {default}")
        })
    })
}

fn stop_at_first_hang(limit: Duration) -> ! {
    let mut stopwatch = Stopwatch::start();
    let tests = loop {
        thread::sleep(TICK);
        let lap = stopwatch.lap();
        let mut tests = RUNNING.lock().unwrap();
        for test in tests.iter_mut() {
            test.stalled = lap.map_or(Duration::ZERO, |lap| test.stalled + lap);
        }
        if tests.iter().any(|test| test.stalled > limit) {
            break tests;
        }
    };

    let mut report = String::new();
    for test in tests.iter().filter(|test| test.stalled > limit / 2) {
        let seconds = test.stalled.as_secs();
        report += &test.describe(&format!("hangs: no progress for {seconds} s"));
    }
    stop(&format!(
        "{report}\n{ADVICE}\nIf your code is only slow, set {LIMIT_VARIABLE} to a higher limit."
    ))
}

/// Stops the tests once the process has grown by more than `max_mib` during one of them.
fn stop_when_memory_grows(max_mib: u64) {
    let mut previous_mib = 0;
    loop {
        thread::sleep(memory::PAUSE);
        let Some(used_mib) = memory::resident_mib() else {
            return;
        };
        let mut report = String::new();
        let mut is_exceeded = false;
        for test in RUNNING.lock().unwrap().iter_mut() {
            let growth = used_mib.saturating_sub(*test.initial_mib.get_or_insert(previous_mib));
            is_exceeded |= growth > max_mib;
            // Memory belongs to the process, so any test that has run for long may be the cause.
            if growth > max_mib / 2 {
                report += &test.describe(&format!("is still running after {growth} MiB were used"));
            }
        }
        if is_exceeded {
            stop(&format!(
                "{report}\nLook for an endless loop that allocates or prints: `cargo test` keeps \
                 all output in memory.\nIf your code needs that much, set {MEMORY_VARIABLE} to a \
                 higher limit."
            ));
        }
        previous_mib = used_mib;
    }
}

/// Ends the whole process, because Rust cannot stop a thread, and each later test that makes the
/// same call would do the same again.
fn stop(reason: &str) -> ! {
    failures::print_with(&format!(
        "{reason}\nThe remaining tests were not run. To run them, add `-- --skip NAME`. To see \
         what a test prints, add `-- --nocapture`.\n"
    ));
    process::exit(101)
}

/// Runs `scenario` on its own thread, for a test that expects each step to finish within `limit`.
/// `steps` describes how far the scenario has got.
///
/// # Panics
///
/// Fails the test, and lets the others go on, if that description stays the same for too long.
#[track_caller]
pub fn watch_steps<T: Send + 'static>(
    limit: Duration,
    mut steps: impl FnMut() -> String,
    scenario: impl FnOnce() -> T + Send + 'static,
) -> T {
    // Nothing is ever sent: the channel closes when the scenario returns or panics.
    let (running, finished) = mpsc::channel::<()>();
    let name = thread::current().name().unwrap_or("test").to_owned();
    let worker = thread::Builder::new().name(name).spawn(move || {
        let _running = running;
        scenario()
    });
    let worker = worker.expect("the scenario's thread should start");

    let is_limited = self::limit().is_some();
    let mut stopwatch = None;
    let mut last_steps = String::new();
    let mut stalled = Duration::ZERO;
    while finished.recv_timeout(TICK) == Err(RecvTimeoutError::Timeout) {
        let previous = std::mem::replace(&mut last_steps, steps());
        if previous != last_steps {
            // This function's own limit is in charge while the scenario makes steps.
            let mut tests = RUNNING.lock().unwrap();
            let own = tests
                .iter_mut()
                .find(|it| it.thread == thread::current().id());
            if let Some(test) = own {
                test.stalled = Duration::ZERO;
            }
        }
        stalled = match stopwatch.get_or_insert_with(Stopwatch::start).lap() {
            Some(lap) if is_limited && previous == last_steps => stalled + lap,
            _ => Duration::ZERO,
        };
        assert!(
            stalled < limit,
            "every call should return, but the last one still hangs after {limit:?}. \
             {ADVICE}{last_steps}"
        );
    }
    worker.join().unwrap_or_else(|it| panic::resume_unwind(it))
}
