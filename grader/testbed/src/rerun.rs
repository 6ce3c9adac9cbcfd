//! Repeats the shortest failing run of a test without the search that found it.
//! `cargo xtask replay` starts the test twice:
//!
//! 1. With [`FIND_VARIABLE`], each search writes down every run before it makes it. When the
//!    process ends, however it ends, the file names the run that failed: the number of its search,
//!    and a description.
//! 2. With [`SHOW_VARIABLE`], that search makes this run alone, and the other searches are skipped.
//!    Each call is announced on standard output before it is made, so the submission's own prints
//!    appear below their call.
//!
//! Without these variables nothing here has an effect.

use std::cell::RefCell;
use std::fmt::Display;
use std::fs::File;
use std::io::{Seek, Write};
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering::Relaxed};
use std::sync::{LazyLock, Mutex};
use std::time::{Duration, Instant, SystemTime};

use crate::panics::lock;
use crate::process::NodeId;

/// The environment variable that names the file in which to save the failing run.
pub const FIND_VARIABLE: &str = "SPLITBRAIN_FIND";
/// The environment variable that names the file from which to load the run to show.
pub const SHOW_VARIABLE: &str = "SPLITBRAIN_SHOW";
/// The environment variable that enables [`end_of_runs`] outside of a replay.
const MARK_VARIABLE: &str = "SPLITBRAIN_MARK_RESULT";
/// The environment variable with the path of the file for [`heartbeat`].
const HEARTBEAT_VARIABLE: &str = "SPLITBRAIN_HEARTBEAT";
const HEARTBEAT_INTERVAL: Duration = Duration::from_millis(100);
const MAX_SEARCH_TIME: Duration = Duration::from_secs(120);
/// Marks the end of the file after a failure, and the end of the runs in a program's output.
const END: char = '■';

enum Mode {
    Off,
    /// The file is closed once a search has failed.
    Find(Mutex<Option<File>>),
    Show {
        /// The number of the search that failed, counted from 0.
        search: usize,
        /// The description of the run, or `None` if the test failed outside of a run.
        run: Option<String>,
    },
}

static MODE: LazyLock<Mode> = LazyLock::new(|| {
    if let Some(path) = std::env::var_os(FIND_VARIABLE) {
        return Mode::Find(Mutex::new(File::create(path).ok()));
    }
    let Some(path) = std::env::var_os(SHOW_VARIABLE) else {
        return Mode::Off;
    };
    // Without a readable file no run is selected, so the whole test runs.
    let text = std::fs::read_to_string(path).unwrap_or_default();
    let text = text.trim_end_matches(END);
    let (number, run) = match text.split_once(':') {
        Some((number, run)) => (number, Some(run.to_owned())),
        None => (text, None),
    };
    Mode::Show {
        search: number.parse().unwrap_or_default(),
        run,
    }
});
/// How many searches have ended, not counting those inside of another.
static ENDED_SEARCHES: AtomicUsize = AtomicUsize::new(0);
static SEARCH_DEPTH: AtomicUsize = AtomicUsize::new(0);
/// Whether a whole search is under way in a process that otherwise announces its calls.
static IS_SILENT: AtomicBool = AtomicBool::new(false);
static NODE_NAMES: Mutex<Vec<String>> = Mutex::new(Vec::new());

thread_local! {
    /// Collects the announced calls while [`with_announcements`] is running.
    static ANNOUNCED: RefCell<Option<Vec<Announcement>>> = const { RefCell::new(None) };
}

/// What a search is to do.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Task {
    /// Search as usual.
    Search,
    /// Make no run, and report no failure.
    Skip,
    /// Make only the run that was described by [`start_run`] and [`extend_run`].
    Only(&'static str),
}

/// A search that is under way. A search inside of another is a part of that one's run.
#[derive(Debug)]
pub struct Search(Task);

impl Search {
    /// Registers the start of a search. Call [`Search::task`] to learn which runs it should make.
    #[must_use]
    pub fn begin() -> Self {
        if !is_replaying() || SEARCH_DEPTH.fetch_add(1, Relaxed) > 0 {
            return Self(Task::Search);
        }
        heartbeat();
        let number = ENDED_SEARCHES.load(Relaxed);
        write_run_file(Edit::Replace, &|| number.to_string());
        let task = match &*MODE {
            Mode::Show {
                search,
                run: Some(run),
            } if number == *search => Task::Only(run),
            Mode::Show { search, run } if number < *search || run.is_some() => Task::Skip,
            _ => Task::Search,
        };
        IS_SILENT.store(task == Task::Search, Relaxed);
        Self(task)
    }

    /// What this search is to do.
    #[must_use]
    pub fn task(&self) -> Task {
        self.0
    }

    /// Ends the search. If it has failed, the run that it started last is saved as the one to show.
    pub fn end(self, has_failed: bool) {
        match &*MODE {
            Mode::Find(file) if has_failed && SEARCH_DEPTH.load(Relaxed) == 1 => {
                write_run_file(Edit::Append, &|| END.to_string());
                *lock(file) = None;
            }
            _ => write_run_file(Edit::Replace, &|| {
                (ENDED_SEARCHES.load(Relaxed) + 1).to_string()
            }),
        }
    }
}

impl Drop for Search {
    fn drop(&mut self) {
        if is_replaying() && SEARCH_DEPTH.fetch_sub(1, Relaxed) == 1 {
            ENDED_SEARCHES.fetch_add(1, Relaxed);
            IS_SILENT.store(false, Relaxed);
        }
    }
}

/// Writes down the run that the current search is about to make.
pub fn start_run(description: &dyn Fn() -> String) {
    write_run_file(Edit::Replace, &|| {
        format!("{}:{}", ENDED_SEARCHES.load(Relaxed), description())
    });
}

/// Adds to the description of a run whose steps are chosen while it goes on.
pub fn extend_run(description: &dyn Fn() -> String) {
    write_run_file(Edit::Append, description);
}

#[derive(PartialEq)]
enum Edit {
    Replace,
    Append,
}

/// Writes to the file that [`FIND_VARIABLE`] names, unless the current search is inside another.
fn write_run_file(edit: Edit, text: &dyn Fn() -> String) {
    if let Mode::Find(file) = &*MODE
        && SEARCH_DEPTH.load(Relaxed) == 1
        && let Some(file) = &mut *lock(file)
    {
        // With a damaged file the run does not fail again, and `replay` runs the whole test.
        if edit == Edit::Replace {
            let _ = file.rewind().and_then(|()| file.set_len(0));
        }
        let _ = file.write_all(text().as_bytes());
    }
}

/// Whether `cargo xtask replay` has waited long enough for a search of a [`Sim`](crate::sim::Sim).
/// The time counts from the first call.
pub(crate) fn is_out_of_time() -> bool {
    static BEGAN: LazyLock<Instant> = LazyLock::new(Instant::now);
    matches!(*MODE, Mode::Find(_)) && BEGAN.elapsed() > MAX_SEARCH_TIME
}

/// Tells `cargo xtask replay` that the process is making progress, by renewing the modification
/// time of a file. This is how it tells a long search from a step that never returns.
pub(crate) fn heartbeat() {
    static HEARTBEAT: LazyLock<Option<(File, Mutex<Instant>)>> = LazyLock::new(|| {
        let path = std::env::var_os(HEARTBEAT_VARIABLE)?;
        let file = File::options().write(true).open(path).ok()?;
        Some((file, Mutex::new(Instant::now())))
    });
    if let Some((file, last)) = &*HEARTBEAT {
        let mut last = lock(last);
        if last.elapsed() > HEARTBEAT_INTERVAL {
            *last = Instant::now();
            let _ = file.set_modified(SystemTime::now());
        }
    }
}

/// Whether this process is showing a run. Watchdogs must then stay quiet, because it may be stopped
/// in a debugger.
#[must_use]
pub fn is_shown() -> bool {
    matches!(*MODE, Mode::Show { .. })
}

pub(crate) fn is_replaying() -> bool {
    !matches!(*MODE, Mode::Off)
}

pub(crate) fn is_announcing() -> bool {
    is_shown() && !IS_SILENT.load(Relaxed)
}

/// Announces a call that `node` is about to get, in a test that has several nodes but no
/// [`Cluster`](crate::Cluster). `cargo xtask replay` marks the submission's prints with the node,
/// and a comparison names the call if it panics. Nothing is formatted otherwise:
/// `before_call(format_args!("member {id}"), format_args!("{input:?}"))`.
pub fn before_call(node: impl Display, call: impl Display) {
    announce(&node, &call, false);
}

/// Like [`before_call`], but for a node whose inputs all come from the reference, so that its own
/// calls alone repeat its failure. A comparison then lists these in place of the drawn calls. Write
/// `call` as a student would: `node2.tick()`.
pub fn before_isolated_call(node: impl Display, call: impl Display) {
    announce(&node, &call, true);
}

pub(crate) struct Announcement {
    pub(crate) node: String,
    pub(crate) call: String,
    pub(crate) is_isolated: bool,
}

fn announce(node: &dyn Display, call: &dyn Display, is_isolated: bool) {
    if is_announcing() {
        println!("▶ {node}: {}", call.to_string().replace('\n', " "));
    }
    ANNOUNCED.with_borrow_mut(|announced| {
        if let Some(announced) = announced {
            announced.push(Announcement {
                node: node.to_string(),
                call: call.to_string(),
                is_isolated,
            });
        }
    });
}

/// Does `work`, and returns the calls that it announced.
pub(crate) fn with_announcements(work: &mut dyn FnMut()) -> Vec<Announcement> {
    ANNOUNCED.set(Some(Vec::new()));
    work();
    ANNOUNCED.take().unwrap_or_default()
}

/// Sets the names under which the nodes 1, 2, … appear in announced calls.
pub fn name_nodes(names: &[String]) {
    if is_shown() {
        *lock(&NODE_NAMES) = names.to_vec();
    }
}

pub(crate) fn node_name(node: NodeId) -> String {
    let Some(index) = (node as usize).checked_sub(1) else {
        return "cluster".to_owned();
    };
    let name = lock(&NODE_NAMES).get(index).cloned();
    name.filter(|name| name.parse::<u64>().is_err())
        .unwrap_or_else(|| format!("node {node}"))
}

/// A fact about a program's result that the commands of a workspace act on.
#[derive(Debug, Clone, Copy)]
pub enum Fact<'a> {
    /// This seed repeats a failed run.
    Seed(u64),
    /// This story fails. The first one that is noted is the one that the report explains.
    FailedStory(&'a str),
    /// The first failed story got far enough to show that its rule is broken.
    ShowsItsRule,
}

/// The lines that [`end_of_runs`] has to print for the facts.
static FACTS: Mutex<String> = Mutex::new(String::new());

/// Notes a `fact`, which [`end_of_runs`] passes on.
pub fn note(fact: Fact<'_>) {
    *lock(&FACTS) += &match fact {
        Fact::Seed(seed) => format!("{END}seed {seed:#018x}\n"),
        Fact::FailedStory(name) => format!("{END}story {name}\n"),
        Fact::ShowsItsRule => format!("{END}shows-rule\n"),
    };
}

/// Marks the end of the runs in the output of a program. A line for each [`Fact`] follows, and then
/// the program prints its result.
pub fn end_of_runs() {
    if is_replaying() || std::env::var_os(MARK_VARIABLE).is_some() {
        print!("\n{END}\n{}", lock(&FACTS));
    }
}
