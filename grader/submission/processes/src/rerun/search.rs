//! Runs a search that may take any time, and stops it only if one of its steps hangs.

use std::path::Path;
use std::sync::Mutex;
use std::time::Duration;
use std::{fs, io};

use super::{FIND_VARIABLE, Program, Rerun, SHOW_VARIABLE, names_a_run, read_journal};
use crate::time_limit::Stopwatch;

/// The environment variable with the time limit for one step of the simulator, in seconds. The
/// value 0 turns the limit off.
pub const STEP_SECONDS_VARIABLE: &str = "SPLITBRAIN_STEP_SECONDS";
/// The environment variable that names a file whose modification time the simulator keeps renewing
/// for as long as it makes steps.
const HEARTBEAT_VARIABLE: &str = "SPLITBRAIN_HEARTBEAT";

impl Program {
    /// Like [`run_shortest`](Self::run_shortest), but the time limit applies to each step of a
    /// simulated cluster rather than to the whole program. It calls `on_wait` several times a
    /// second.
    ///
    /// Fails if the program cannot be started, or `journal` cannot be written.
    pub fn run_search(&self, journal: &Path, on_wait: &(dyn Fn() + Sync)) -> io::Result<Rerun> {
        fs::write(journal, "")?;
        // The simulator's own watchdog would end the process before gdb can find the line.
        let program = self
            .with(STEP_SECONDS_VARIABLE, 0)
            .with("RUST_BACKTRACE", "full");

        let finder = program.with(FIND_VARIABLE, journal.display());
        let found = finder.run_while_stepping(journal, on_wait)?;
        if found.finished.has_passed() || !names_a_run(&read_journal(journal)) {
            return Ok(found);
        }

        let shown = program.with(SHOW_VARIABLE, journal.display());
        let mut rerun = shown.run_while_stepping(journal, on_wait)?;
        if rerun.finished.status != found.finished.status {
            // The run cannot be repeated, for example because it iterates over a `HashMap`.
            return Ok(found);
        }
        rerun.result = found.result;
        rerun.facts = found.facts;
        Ok(rerun)
    }

    fn run_while_stepping(self, journal: &Path, on_wait: &(dyn Fn() + Sync)) -> io::Result<Rerun> {
        let last_heartbeat = Mutex::new((None, Stopwatch::start()));
        let step_hangs = || {
            on_wait();
            let modified = fs::metadata(journal)
                .and_then(|metadata| metadata.modified())
                .ok();
            let (last_modified, since) = &mut *last_heartbeat.lock().expect("no holder panics");
            if modified != *last_modified {
                *last_modified = modified;
                *since = Stopwatch::start();
            }
            since.read() > self.limit
        };
        let mut unlimited = self.with(HEARTBEAT_VARIABLE, journal.display());
        unlimited.limit = Duration::MAX;
        let finished = unlimited.execute_once(&step_hangs)?;
        Ok(Rerun::new(self, finished))
    }
}
