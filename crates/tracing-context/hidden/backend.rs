//! An exporter that records what it receives, and that a test can take down or block.

use std::sync::{Arc, Condvar, Mutex, MutexGuard};
use std::thread::{self, ThreadId};
use std::time::{Duration, Instant};

use super::runs;
use crate::{ExportError, Span, SpanExporter};

/// Why a test may wait for an export.
pub(super) const FULL_BATCH: &str =
    "The tracer must export a full batch without waiting for a flush. (1.11)";
pub(super) const FLUSH: &str =
    "A flush must export every sampled span that has ended before it. (1.12)";

/// The length of a pause is not graded, but a shorter time than this is no pause.
pub(super) const SHORTEST_PAUSE: Duration = Duration::from_micros(500);

pub(super) struct Backend {
    state: Mutex<State>,
    changed: Condvar,
    test: ThreadId,
}

#[derive(Default)]
pub(super) struct State {
    pub(super) is_down: bool,
    is_stuck: bool,
    /// How often each export() yields: other threads may then call it too, unless the tracer prevents that.
    pub(super) yields: usize,
    pub(super) calls: usize,
    /// Calls that came without a pause after a failed one.
    pub(super) hasty_retries: usize,
    failed_at: Option<Instant>,
    /// Calls that have not returned.
    inside: usize,
    /// Whether the test's own thread was in export() while the backend was stuck.
    pub(super) held_the_test: bool,
    pub(super) batches: Vec<Vec<Span>>,
    pub(super) shutdowns: usize,
    /// Whether shutdown() came before the end of an export().
    pub(super) was_cut_off: bool,
}

/// The backend answers again when this is dropped, also by a test that fails.
pub(super) struct Stuck<'a>(&'a Backend);

impl Drop for Stuck<'_> {
    fn drop(&mut self) {
        self.0.state().is_stuck = false;
        self.0.changed.notify_all();
    }
}

impl Backend {
    pub(super) fn new() -> Arc<Self> {
        Arc::new(Self {
            state: Mutex::default(),
            changed: Condvar::new(),
            test: thread::current().id(),
        })
    }

    pub(super) fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap()
    }

    pub(super) fn set_down(&self, is_down: bool) {
        self.state().is_down = is_down;
    }

    /// From now on, no export() or shutdown() returns, unless it is on the test's own thread.
    pub(super) fn stick(&self) -> Stuck<'_> {
        self.state().is_stuck = true;
        Stuck(self)
    }

    /// Waits until the exporter was called so often. `rule` says why it must be.
    pub(super) fn await_calls(&self, calls: usize, rule: &str) {
        self.await_count("calls of export()", &|state| state.calls, calls, rule);
    }

    /// Waits until so many spans were taken.
    pub(super) fn await_spans(&self, count: usize, rule: &str) {
        let spans = |state: &State| state.batches.iter().map(Vec::len).sum();
        self.await_count("exported spans", &spans, count, rule);
    }

    /// If the count is never reached, the test ends at its deadline, and its output says what was missing.
    fn await_count(&self, what: &str, count: &dyn Fn(&State) -> usize, least: usize, rule: &str) {
        let few = |state: &mut State| count(state) < least;
        let usual = Duration::from_millis(300);
        let (state, wait) = self
            .changed
            .wait_timeout_while(self.state(), usual, few)
            .unwrap();
        if wait.timed_out() {
            println!(
                "{what} so far: {}, waiting for {least}. {rule}",
                count(&state)
            );
        }
        drop(self.changed.wait_while(state, few).unwrap());
    }

    pub(super) fn spans(&self) -> Vec<Span> {
        self.state().batches.iter().flatten().cloned().collect()
    }

    pub(super) fn names(&self) -> Vec<String> {
        self.spans().into_iter().map(|span| span.name).collect()
    }

    /// What it took, as `runs` shows it.
    pub(super) fn taken(&self) -> String {
        runs(self.names())
    }
}

impl SpanExporter for Backend {
    fn export(&self, spans: Vec<Span>) -> Result<(), ExportError> {
        let mut state = self.state();
        let is_down = state.is_down;
        state.calls += 1;
        let pause = state.failed_at.take().map(|failed_at| failed_at.elapsed());
        state.hasty_retries += usize::from(pause.is_some_and(|pause| pause < SHORTEST_PAUSE));
        state.inside += 1;
        self.changed.notify_all();
        if thread::current().id() == self.test {
            // The test's own thread must not block: it could not unblock itself.
            state.held_the_test |= state.is_stuck;
        } else {
            state = self
                .changed
                .wait_while(state, |state| state.is_stuck)
                .unwrap();
        }
        let yields = state.yields;
        drop(state);
        (0..yields).for_each(|_| thread::yield_now());
        let mut state = self.state();
        state.inside -= 1;
        if is_down {
            state.failed_at = Some(Instant::now());
            return Err(ExportError::Failed("the backend is down".to_string()));
        }
        state.batches.push(spans);
        self.changed.notify_all();
        Ok(())
    }

    fn shutdown(&self) {
        let mut state = self.state();
        state.shutdowns += 1;
        state.was_cut_off |= state.inside > 0;
        self.changed.notify_all();
        if thread::current().id() != self.test {
            drop(self.changed.wait_while(state, |state| state.is_stuck));
        }
    }
}
