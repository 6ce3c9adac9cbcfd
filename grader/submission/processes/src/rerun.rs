//! Runs a test on the student's own code outside the sandbox, to show how it fails. Both the
//! workspace's commands and a learner's `grade` use this. `testbed::rerun` is the counterpart
//! inside the test process.
//!
//! Many tests *search*: they try one run after another until one fails. Such a test writes each run
//! to a file, the *journal*, before it starts that run. Even after a hang or a crash, the journal
//! therefore names the failing run, and a second process can repeat that run alone.

mod conclusion;
mod debugger;
mod kill;
mod output;
mod process;
mod search;

use std::io;
use std::path::{Path, PathBuf};
use std::sync::Mutex;
use std::time::Duration;

use serde::{Deserialize, Serialize};

pub use conclusion::{Conclusion, Facts};
pub use debugger::Stack;
pub use output::{Line, Panic, Transcript};
pub use process::{CAN_LIMIT_MEMORY, Crash, Finished, IsObsolete, supervise};
pub use search::STEP_SECONDS_VARIABLE;

use crate::time_limit::Stopwatch;

/// The environment variable that names the journal to which a test writes its runs.
const FIND_VARIABLE: &str = "SPLITBRAIN_FIND";
/// The environment variable that names the journal whose run a test repeats.
const SHOW_VARIABLE: &str = "SPLITBRAIN_SHOW";
/// The environment variable that asks a simulation to print [`END_MARK`] before its result.
pub const MARK_VARIABLE: &str = "SPLITBRAIN_MARK_RESULT";
/// The environment variable with which a workspace asks the course to report only the simplest
/// failure.
pub const BRIEF_VARIABLE: &str = "SPLITBRAIN_BRIEF";
/// The marker that ends the journal once a search has found a failure. In a simulation's output, it
/// separates the runs from the result.
pub const END_MARK: &str = "■";
/// The time after which a single run of a search is assumed to hang. A run normally takes
/// milliseconds.
const RUN_LIMIT: Duration = Duration::from_secs(2);
/// The extra memory that a test needs to read its debug information for a backtrace.
const BACKTRACE_MEMORY_MIB: u64 = 512;

/// The command that runs one test, in an executable with debug information.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub struct Program {
    /// The executable.
    pub path: PathBuf,
    /// The arguments that select the test.
    pub arguments: Vec<String>,
    /// Environment variables to set in addition to the inherited ones.
    pub environment: Vec<(String, String)>,
    /// The working folder.
    pub folder: PathBuf,
    /// The folder with the student's crates, as it appears in the debug information.
    pub crates: PathBuf,
    /// The time limit for the test.
    pub limit: Duration,
    /// The limit on the address space, in MiB. It applies only if [`CAN_LIMIT_MEMORY`] is true.
    pub memory_mib: u64,
}

/// The outcome of running a test again.
#[derive(Debug)]
pub struct Rerun {
    /// The command that reproduces this run.
    pub program: Program,
    /// How the run ended.
    pub finished: Finished,
    /// The calls, printed lines and panics in the run's output.
    pub transcript: Transcript,
    /// The test's failure message, or a simulation's summary. Empty after a hang or a crash.
    pub result: String,
    /// What a simulation has stated about its result.
    pub facts: Facts,
    /// Whether the test was still making progress when its time ran out, which means that the code
    /// is slow but does not hang.
    pub is_slow: bool,
}

impl Program {
    /// Returns a copy with this environment variable set.
    pub fn with(&self, name: &str, value: impl ToString) -> Self {
        let mut program = self.clone();
        program.environment.retain(|(other, _)| other != name);
        program.environment.push((name.into(), value.to_string()));
        program
    }

    /// Runs the whole test, with backtraces.
    ///
    /// Fails if the program cannot be started.
    pub fn run_whole(&self) -> io::Result<Rerun> {
        self.run_whole_until(&|| false)
    }

    fn run_whole_until(&self, is_obsolete: IsObsolete<'_>) -> io::Result<Rerun> {
        let mut program = self.with("RUST_BACKTRACE", "full");
        program.memory_mib += BACKTRACE_MEMORY_MIB;
        let finished = program.execute_once(is_obsolete)?;
        Ok(Rerun::new(program, finished))
    }

    /// Runs a test that does not search for a failing run, and makes it print each call. The file
    /// `journal` is overwritten.
    ///
    /// Fails if the program cannot be started, or `journal` cannot be written.
    pub fn run_announced(&self, journal: &Path) -> io::Result<Rerun> {
        std::fs::write(journal, "")?;
        self.with(SHOW_VARIABLE, journal.display()).run_whole()
    }

    /// Lets the test search silently for its shortest failing run, and then repeats only that run.
    /// If the repeat does not fail in the same way, for example because it depends on the order of
    /// a `HashMap`, the whole test is run instead.
    ///
    /// Fails if the program cannot be started, or `journal` cannot be written.
    pub fn run_shortest(&self, journal: &Path) -> io::Result<Rerun> {
        self.run_shortest_until(journal, &|| false)
    }

    /// Like [`run_shortest`](Self::run_shortest), but gives up once `is_obsolete` returns true.
    ///
    /// Fails if the program cannot be started, or `journal` cannot be written.
    pub fn run_shortest_until(
        &self,
        journal: &Path,
        is_obsolete: IsObsolete<'_>,
    ) -> io::Result<Rerun> {
        let found = self.find_run(journal, is_obsolete)?;
        let has_run = names_a_run(&read_journal(journal));
        let mut shown = self.with(SHOW_VARIABLE, journal.display());
        if found.finished.has_passed() {
            return Ok(found);
        }
        if !found.finished.has_ended {
            if !has_run {
                // The test hangs outside a search, so running it again would only hang again.
                return Ok(Rerun {
                    program: shown,
                    ..found
                });
            }
            shown.limit = RUN_LIMIT;
        }

        let mut rerun = shown.run_whole_until(is_obsolete)?;
        let fails_alike = if has_run {
            rerun.transcript.has_calls()
        } else {
            rerun.result == found.result
        };
        if rerun.finished.has_passed() || !fails_alike {
            let mut whole = self.run_whole_until(is_obsolete)?;
            whole.is_slow = found.is_slow && !whole.finished.has_ended;
            return Ok(whole);
        }

        // If a hidden test's assertion failed inside a run, show that assertion's message. The
        // search would wrongly report it as a panic in the submission.
        match rerun.transcript.panics.as_slice() {
            [first, _, ..] if first.place.starts_with("hidden/") => {
                rerun.result.clone_from(&first.message)
            }
            _ if found.finished.has_ended => {
                (rerun.result, rerun.facts) = (found.result, found.facts)
            }
            _ => {}
        }
        Ok(rerun)
    }

    /// Runs the test, which writes each of its runs to `journal`, and stops it if a run hangs.
    fn find_run(&self, journal: &Path, is_obsolete: IsObsolete<'_>) -> io::Result<Rerun> {
        std::fs::write(journal, "")?;
        let last_change = Mutex::new((String::new(), Stopwatch::start()));
        let run_hangs = || {
            let text = read_journal(journal);
            let (last_text, since) = &mut *last_change.lock().expect("no holder panics");
            if text != *last_text {
                last_text.clone_from(&text);
                *since = Stopwatch::start();
            }
            since.read() > RUN_LIMIT && names_a_run(&text) && !text.ends_with(END_MARK)
        };
        let finder = self.with(FIND_VARIABLE, journal.display());
        let finished = finder.execute_once(&|| run_hangs() || is_obsolete())?;
        let mut found = Rerun::new(self.clone(), finished);
        let (_, mut since) = last_change.into_inner().expect("no holder panics");
        // The search was still making progress if the journal changed shortly before the time ran
        // out. Under a short time limit, that means within its last quarter.
        found.is_slow = !found.finished.has_ended && since.read() < RUN_LIMIT.min(self.limit / 4);
        Ok(found)
    }
}

/// Returns the text of the journal. If it cannot be read, the text is empty and so names no run.
fn read_journal(journal: &Path) -> String {
    std::fs::read_to_string(journal).unwrap_or_default()
}

/// Whether the test was inside a run when it last wrote the journal. The journal then holds
/// `SEARCH:RUN`, and otherwise at most the number of a search.
fn names_a_run(journal: &str) -> bool {
    journal.contains(':')
}

impl Rerun {
    fn new(program: Program, finished: Finished) -> Self {
        let transcript = Transcript::read(&finished.output, &program.crates);
        let Conclusion { facts, report } = transcript.conclusion();
        Self {
            result: report,
            facts,
            program,
            finished,
            transcript,
            is_slow: false,
        }
    }

    /// Whether the run hung or crashed, so that only [a debugger](Rerun::stack) can show where.
    pub fn needs_a_debugger(&self) -> bool {
        !self.finished.has_ended || self.finished.status.code().is_none_or(|code| code < 0)
    }
}
