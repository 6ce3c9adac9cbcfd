//! An exporter that records what it receives, and that a test can take down or block.

use std::sync::{Arc, Condvar, Mutex, MutexGuard};
use std::thread::{self, ThreadId};
use std::time::{Duration, Instant};

use testbed::{check_eq, no_progress};

use super::numbered_spans::describe_names;
use super::scheduling::{PATIENCE, POLL_INTERVAL};
use crate::{ExportError, Span, SpanExporter, Tracer};

// The rules that several tests of exports quote.
pub(super) const FULL_BATCH: &str =
    "The tracer must export a full batch without waiting for a flush. (1.11)";
pub(super) const FLUSH: &str =
    "A flush must export every sampled span that has ended before it. (1.12)";
pub(super) const EXPORTED_OR_COUNTED: &str =
    "Every sampled span that has ended must be either exported or counted in `dropped()`. (1.13)";
pub(super) const FAILED_SHUTDOWN: &str =
    "A shutdown that loses spans must return `Err`. (1.13, 1.15)";
pub(super) const NO_DUPLICATES: &str = "The tracer must never export a span twice. (1.12)";

/// A pause may be very short, but a retry within this time counts as immediate.
pub(super) const SHORTEST_PAUSE: Duration = Duration::from_micros(500);

/// How many polls a test waits for an export that it can do without.
const GRACE_POLLS: u32 = 25;

/// Adds `dropped()` to the number of exported spans, but counts no more dropped spans than are
/// missing. Counting too many breaks no essential rule.
pub(super) fn accounted_for(exported: usize, dropped: u64, ended: usize) -> usize {
    exported + ended.saturating_sub(exported).min(dropped as usize)
}

pub(super) struct Backend {
    state: Mutex<State>,
    changed: Condvar,
    test_thread: ThreadId,
}

#[derive(Default)]
pub(super) struct State {
    pub(super) is_down: bool,
    /// Whether the next export fails, even though the backend is not down.
    pub(super) fails_once: bool,
    is_stuck: bool,
    /// How many times each export yields its thread, to give races a chance.
    pub(super) yields: usize,
    /// The number of exports that have begun.
    pub(super) calls: usize,
    /// The number of exports that began within `SHORTEST_PAUSE` of a failure.
    pub(super) hasty_retries: usize,
    failed_at: Option<Instant>,
    running_exports: usize,
    /// Whether the test's own thread was in export() while the backend was stuck.
    pub(super) held_the_test: bool,
    /// The batches that were accepted.
    pub(super) batches: Vec<Vec<Span>>,
    pub(super) shutdowns: usize,
    /// Whether shutdown() was called while an export was running.
    pub(super) was_cut_off: bool,
}

/// Unblocks the backend when it is dropped, so that a failing test leaves no thread stuck.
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
            test_thread: thread::current().id(),
        })
    }

    pub(super) fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap()
    }

    pub(super) fn set_down(&self, is_down: bool) {
        self.state().is_down = is_down;
    }

    /// Goes down for 300 flushes, or for a second if they are slow. Returns the number of flushes.
    pub(super) fn fail_many_flushes(&self, tracer: &Tracer) -> usize {
        self.set_down(true);
        let started = Instant::now();
        let mut flushes = 0;
        while flushes < 300 && started.elapsed() < Duration::from_secs(1) {
            tracer.flush();
            flushes += 1;
        }
        self.set_down(false);
        flushes
    }

    /// From now on, no export() or shutdown() returns, unless it is on the test's own thread.
    pub(super) fn stick(&self) -> Stuck<'_> {
        self.state().is_stuck = true;
        Stuck(self)
    }

    /// Waits until this many exports have begun, as `rule` demands.
    pub(super) fn await_calls(&self, calls: usize, rule: &str) {
        self.await_count("calls of export()", &|state| state.calls, calls, rule);
    }

    /// Waits until `count` spans have been accepted, as `rule` demands.
    pub(super) fn await_spans(&self, count: usize, rule: &str) {
        let spans = |state: &State| state.batches.iter().map(Vec::len).sum();
        self.await_count("exported spans", &spans, count, rule);
    }

    /// Gives the tracer's thread a moment to begin export number `call`, and returns whether it
    /// has. Tests of essential rules must not insist on that, since automatic exports are a lesser
    /// rule.
    pub(super) fn begins_call_soon(&self, call: usize) -> bool {
        self.wait_until(GRACE_POLLS, &|state| state.calls >= call)
    }

    fn await_count(&self, what: &str, count: &dyn Fn(&State) -> usize, least: usize, rule: &str) {
        if !self.wait_until(PATIENCE, &|state| count(state) >= least) {
            let actual = count(&self.state());
            let action = format!(
                "the number of {what}, after waiting {:?} for it to reach {least}",
                POLL_INTERVAL * PATIENCE
            );
            check_eq(&no_progress(action), actual.min(least), least, rule);
        }
    }

    fn wait_until(&self, polls: u32, condition: &dyn Fn(&State) -> bool) -> bool {
        for _ in 0..polls {
            let (state, _) = self
                .changed
                .wait_timeout_while(self.state(), POLL_INTERVAL, |state| !condition(state))
                .unwrap();
            if condition(&state) {
                return true;
            }
        }
        false
    }

    pub(super) fn spans(&self) -> Vec<Span> {
        self.state().batches.iter().flatten().cloned().collect()
    }

    pub(super) fn names(&self) -> Vec<String> {
        self.spans().into_iter().map(|span| span.name).collect()
    }

    /// Whether a span with this `name` was accepted. A recent one is found quickly.
    pub(super) fn has_span(&self, name: &str) -> bool {
        let state = self.state();
        let mut newest_first = state.batches.iter().flatten().rev();
        newest_first.any(|span| span.name == name)
    }

    pub(super) fn span_count(&self) -> usize {
        self.state().batches.iter().map(Vec::len).sum()
    }

    pub(super) fn largest_batch(&self) -> usize {
        self.state().batches.iter().map(Vec::len).max().unwrap_or(0)
    }

    /// Describes the accepted spans, as in "0 to 511, 700".
    pub(super) fn taken(&self) -> String {
        describe_names(self.names())
    }
}

impl SpanExporter for Backend {
    fn export(&self, spans: Vec<Span>) -> Result<(), ExportError> {
        let mut state = self.state();
        // The outcome is decided now, even if the export then gets stuck.
        let is_down = state.is_down | std::mem::take(&mut state.fails_once);
        state.calls += 1;
        if let Some(failed_at) = state.failed_at.take()
            && failed_at.elapsed() < SHORTEST_PAUSE
        {
            state.hasty_retries += 1;
        }
        state.running_exports += 1;
        self.changed.notify_all();

        if thread::current().id() == self.test_thread {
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
        state.running_exports -= 1;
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
        state.was_cut_off |= state.running_exports > 0;
        self.changed.notify_all();
        if thread::current().id() != self.test_thread {
            drop(self.changed.wait_while(state, |state| state.is_stuck));
        }
    }
}
