//! A thread that shows the progress of a long search, and reports a call that never returns.

use std::fmt;
use std::io::Write;
use std::sync::mpsc::{self, RecvTimeoutError, Sender};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use super::seed::RunSeed;
use crate::panics::lock;
use crate::process::NodeId;
use crate::rerun;

/// The environment variable that says how many seconds one call may take. 0 means no limit.
const LIMIT_VARIABLE: &str = "SPLITBRAIN_STEP_SECONDS";
const DEFAULT_LIMIT_SECONDS: u64 = 10;
const PROGRESS_SECONDS: u64 = 5;
/// The progress line blames the check of linearizability if a thread was in it at this many of the
/// watchdog's wake-ups since the previous line.
const SLOW_CHECK_SECONDS: u64 = 4;

/// A piece of the user's code that the simulator calls.
#[derive(Debug, Clone, Default)]
pub(super) enum Code {
    Boot {
        node: NodeId,
        restarts: u64,
    },
    Node {
        node: NodeId,
        method: &'static str,
    },
    Drop,
    #[default]
    Generator,
    Guarantee(Arc<str>),
    Model,
}

impl fmt::Display for Code {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Boot { node, .. } => write!(f, "`boot` of node {node}"),
            Self::Node { node, method } => write!(f, "`{method}` of node {node}"),
            Self::Drop => f.write_str("a node's `drop`"),
            Self::Generator => f.write_str("the function that makes a request"),
            Self::Guarantee(name) => write!(f, "the check of \"{name}\""),
            Self::Model => f.write_str("the model for linearizability"),
        }
    }
}

/// What one thread of a search is doing. Clones share their state.
#[derive(Clone, Default)]
pub(super) struct Activity(Arc<Mutex<Status>>);

/// The alignment keeps the threads of a parallel search off each other's cache lines.
#[derive(Default)]
#[repr(align(128))]
struct Status {
    /// The seed of the current run, if there is one.
    seed: Option<RunSeed>,
    code: Code,
    /// How many times the watchdog has found the same call in progress.
    seconds_in_call: u64,
    /// How many times since the last progress line the watchdog has found a history being checked.
    seconds_in_checker: u64,
    passed_runs: u64,
    is_shrinking: bool,
}

impl Activity {
    pub(super) fn start_run(&self, seed: RunSeed) {
        lock(&self.0).seed = Some(seed);
    }

    /// Notes that the simulator is about to call this code.
    pub(super) fn enter(&self, code: Code) {
        let mut status = lock(&self.0);
        status.code = code;
        status.seconds_in_call = 0;
    }

    /// Returns the code that was called last.
    pub(super) fn code(&self) -> Code {
        lock(&self.0).code.clone()
    }

    pub(super) fn count_passed_run(&self) {
        lock(&self.0).passed_runs += 1;
    }

    pub(super) fn start_shrinking(&self) {
        lock(&self.0).is_shrinking = true;
    }

    /// Notes that the thread has stopped making runs.
    pub(super) fn stop(&self) {
        lock(&self.0).seed = None;
    }
}

/// Watches the threads of a search until it is dropped.
pub(super) struct Watchdog {
    _stop: Sender<()>,
}

impl Watchdog {
    pub(super) fn start(activities: Vec<Activity>) -> Self {
        let (stop, stopped) = mpsc::channel();
        let limit = limit_in_seconds();
        let label = test_name_prefix();

        // Counting wake-ups instead of reading a clock leaves out the time spent at a breakpoint.
        let watch = move || {
            let mut seconds = 0;
            while stopped.recv_timeout(Duration::from_secs(1)) == Err(RecvTimeoutError::Timeout) {
                seconds += 1;
                for activity in &activities {
                    let mut status = lock(&activity.0);
                    exit_if_stuck(&mut status, limit, &label);
                    if status.seed.is_some() && matches!(status.code, Code::Model) {
                        status.seconds_in_checker += 1;
                    }
                }
                if seconds % PROGRESS_SECONDS == 0 {
                    show_progress(&activities, seconds, &label);
                }
            }
        };
        if !rerun::is_shown() {
            // On a platform without threads, the search runs unwatched.
            let _ = std::thread::Builder::new().spawn(watch);
        }
        Self { _stop: stop }
    }
}

fn limit_in_seconds() -> u64 {
    let Ok(text) = std::env::var(LIMIT_VARIABLE) else {
        return DEFAULT_LIMIT_SECONDS;
    };
    text.trim().parse().unwrap_or_else(|_| {
        panic!("{LIMIT_VARIABLE} is `{text}`, but it must be a number of seconds, such as 60")
    })
}

/// Ends the process if a call has lasted more than `limit` seconds, since Rust cannot stop a single
/// thread.
fn exit_if_stuck(status: &mut Status, limit: u64, label: &str) {
    let Some(seed) = status.seed else { return };
    status.seconds_in_call += 1;
    if limit > 0 && status.seconds_in_call > limit {
        print_uncaptured(&format!(
            "\n{label}{} has not returned after {limit} s, so it probably has an endless loop.\n\
             If it is only slow, set {LIMIT_VARIABLE} to a higher limit.\n\
             seed {seed} brings this run back",
            status.code
        ));
        std::process::exit(1);
    }
}

fn show_progress(activities: &[Activity], seconds: u64, label: &str) {
    let state = if activities
        .iter()
        .any(|activity| lock(&activity.0).is_shrinking)
    {
        "a run has failed, and is being shrunk".to_owned()
    } else {
        let runs: u64 = activities
            .iter()
            .map(|activity| lock(&activity.0).passed_runs)
            .sum();
        format!("{runs} runs have passed so far")
    };
    let seconds_in_checker = activities
        .iter()
        .map(|activity| std::mem::take(&mut lock(&activity.0).seconds_in_checker))
        .max();
    let reason = if seconds_in_checker >= Some(SLOW_CHECK_SECONDS) {
        ". Most of the time goes into checking linearizability, which is slow if many requests \
         overlap or get no response. Try `retry_after`, `keyed_by` or a lower `max_requests`."
    } else {
        ""
    };
    print_uncaptured(&format!(
        "{label}still searching after {seconds} s; {state}{reason}"
    ));
}

/// Returns the name of the current test with a colon, or nothing outside a test.
pub(super) fn test_name_prefix() -> String {
    match std::thread::current().name() {
        None | Some("main") => String::new(),
        Some(test) => format!("{test}: "),
    }
}

/// Prints a line that `cargo test` shows even if the test passes. It captures only the print
/// macros.
pub(super) fn print_uncaptured(text: &str) {
    let _ = std::io::stderr().write_all(format!("{text}\n").as_bytes());
}
