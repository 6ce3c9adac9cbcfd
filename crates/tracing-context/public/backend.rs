//! An exporter that fails or hangs on demand, and spans to send to it.

use std::collections::HashSet;
use std::ops::Range;
use std::sync::{Arc, Condvar, Mutex, MutexGuard};
use std::time::Duration;

use test_kit::Run;

use crate::{AlwaysOnSampler, ExportError, Severity, Span, SpanExporter, Tracer};

/// More failures than any test has exports, so the backend stays down.
pub const ENDLESS: usize = 1_000_000;

#[derive(Default)]
pub struct Backend {
    state: Mutex<State>,
    changed: Condvar,
}

#[derive(Default)]
struct State {
    stored: Vec<Vec<Span>>,
    exports: usize,
    /// The numbers of the exports that fail.
    outage: Range<usize>,
    failures: usize,
    is_hanging: bool,
    begun_exports: usize,
    shutdowns: usize,
}

/// Calls of `export` and `shutdown` hang until this guard is dropped.
pub struct Hang(Arc<Backend>);

impl Drop for Hang {
    fn drop(&mut self) {
        self.0.state().is_hanging = false;
        self.0.changed.notify_all();
    }
}

impl Backend {
    /// Creates a tracer that samples every trace, and exports to this backend.
    pub fn tracer(self: &Arc<Self>, run: &Run, max_batch: usize, max_buffer: usize) -> Tracer {
        run.step(format!("with_batching({max_batch}, {max_buffer})"));
        let tracer = Tracer::new("test", Arc::new(AlwaysOnSampler), self.clone());
        tracer.with_batching(max_batch, max_buffer)
    }

    /// The next `successes` exports succeed, then `failures` fail, and the rest succeed again.
    pub fn plan_outage(&self, successes: usize, failures: usize) {
        let mut state = self.state();
        let start = state.exports + successes;
        state.outage = start..start + failures;
    }

    pub fn hang(self: &Arc<Self>) -> Hang {
        self.state().is_hanging = true;
        Hang(self.clone())
    }

    pub fn begins_export_within(&self, timeout: Duration) -> bool {
        let is_idle = |state: &mut State| state.begun_exports == 0;
        let (state, _) = self
            .changed
            .wait_timeout_while(self.state(), timeout, is_idle)
            .unwrap();
        state.begun_exports > 0
    }

    pub fn wait_for_first_export(&self) {
        drop(self.wait_while(|state| state.begun_exports == 0));
    }

    /// Waits until `export` or `shutdown` has been called.
    pub fn wait_for_first_call(&self) {
        drop(self.wait_while(|state| state.begun_exports == 0 && state.shutdowns == 0));
    }

    pub fn begun_exports(&self) -> usize {
        self.state().begun_exports
    }

    pub fn failures(&self) -> usize {
        self.state().failures
    }

    pub fn spans(&self) -> Vec<Span> {
        self.state().stored.concat()
    }

    /// Whether a span with this `name` was exported. A recent one is found quickly.
    pub fn has_span(&self, name: &str) -> bool {
        let state = self.state();
        let mut newest_first = state.stored.iter().flatten().rev();
        newest_first.any(|span| span.name == name)
    }

    pub fn batch_sizes(&self) -> Vec<usize> {
        self.state().stored.iter().map(Vec::len).collect()
    }

    pub fn shutdowns(&self) -> usize {
        self.state().shutdowns
    }

    /// Returns the names of the exported spans, and checks that none was exported twice.
    pub fn exported(&self) -> HashSet<String> {
        let mut names = HashSet::new();
        for Span { name, .. } in self.spans() {
            assert!(
                names.insert(name.clone()),
                "no span should be exported twice (1.12), but span {name} was"
            );
        }
        names
    }

    /// Checks that all of the `ended` spans are accounted for.
    pub fn check_total(&self, dropped: u64, ended: usize) {
        let exported = self.exported().len();
        assert_eq!(
            exported + dropped as usize,
            ended,
            "each span that has ended should now be either exported or counted (1.12, 1.13); \
             {exported} are exported, and `dropped()` is {dropped}"
        );
    }

    fn wait_while(&self, condition: fn(&mut State) -> bool) -> MutexGuard<'_, State> {
        self.changed.wait_while(self.state(), condition).unwrap()
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap()
    }
}

impl SpanExporter for Backend {
    fn export(&self, spans: Vec<Span>) -> Result<(), ExportError> {
        self.state().begun_exports += 1;
        self.changed.notify_all();
        let mut state = self.wait_while(|state| state.is_hanging);

        if state.shutdowns > 0 {
            return Err(ExportError::Failed("the exporter is shut down".into()));
        }
        let is_down = state.outage.contains(&state.exports);
        state.exports += 1;
        if is_down {
            state.failures += 1;
            return Err(ExportError::Failed("the backend is down".into()));
        }
        state.stored.push(spans);
        Ok(())
    }

    fn shutdown(&self) {
        self.state().shutdowns += 1;
        self.changed.notify_all();
        drop(self.wait_while(|state| state.is_hanging));
    }
}

/// Ends spans that have these `numbers` as their names: the even ones by `end`, the rest by a drop.
/// Some report errors, which must make no difference to their export.
pub fn end_spans(tracer: &Tracer, numbers: Range<usize>) {
    for number in numbers {
        let mut span = tracer.span(number.to_string()).start();
        if number % 3 == 2 {
            span.set_error("out of tea");
        }
        if number % 5 == 4 {
            span.add_event_with_severity("out of water", Severity::Fatal);
        }
        if number % 2 == 0 {
            span.end();
        }
    }
}
