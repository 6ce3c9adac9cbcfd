// This file is compiled twice, with `api` as the reference and as the submission.

use std::collections::HashSet;
use std::sync::{Mutex, MutexGuard};
use std::time::SystemTime;

use api::{Carrier, Clock, ExportError, Sampler, Span, SpanExporter, TraceContext, TraceId};

impl Carrier for super::super::header_inputs::Headers {
    fn get(&self, key: &str) -> Option<&str> {
        let field = self.0.iter().find(|(name, _)| name == key);
        field.map(|(_, value)| value.as_str())
    }

    fn set(&mut self, key: &str, value: String) {
        match self.0.iter_mut().find(|(name, _)| name == key) {
            Some((_, old)) => *old = value,
            None => self.0.push((key.to_string(), value)),
        }
    }

    fn keys(&self) -> Vec<&str> {
        self.0.iter().map(|(name, _)| name.as_str()).collect()
    }
}

/// A backend that accepts some calls, then refuses some, then accepts all.
#[derive(Default)]
pub struct Backend {
    state: Mutex<BackendState>,
}

#[derive(Default)]
pub struct BackendState {
    /// How many more exports succeed before the outage.
    pub accepts: usize,
    /// How many exports then fail.
    pub refuses: usize,
    /// The spans that were accepted.
    pub taken: Vec<Span>,
    /// The names of the spans that it has ever refused.
    pub refused: HashSet<String>,
    pub largest_batch: usize,
    pub shutdowns: usize,
}

impl Backend {
    pub fn state(&self) -> MutexGuard<'_, BackendState> {
        testbed::lock(&self.state)
    }

    /// Makes the next `accepts` exports succeed, and the `refuses` after them fail.
    pub fn follow(&self, accepts: usize, refuses: usize) {
        let mut state = self.state();
        state.accepts = accepts;
        state.refuses = refuses;
    }
}

impl SpanExporter for Backend {
    fn export(&self, spans: Vec<Span>) -> Result<(), ExportError> {
        let mut state = self.state();
        if state.accepts > 0 {
            state.accepts -= 1;
        } else if state.refuses > 0 {
            state.refuses -= 1;
            state
                .refused
                .extend(spans.into_iter().map(|span| span.name));
            return Err(ExportError::Failed("down".to_string()));
        }

        // Spans that arrive after the shutdown are lost.
        if state.shutdowns == 0 {
            state.largest_batch = state.largest_batch.max(spans.len());
            state.taken.extend(spans);
        }
        Ok(())
    }

    fn shutdown(&self) {
        self.state().shutdowns += 1;
    }
}

/// A wall clock that the test sets.
pub struct Wall(pub Mutex<SystemTime>);

impl Clock for Wall {
    fn now(&self) -> SystemTime {
        *self.0.lock().unwrap()
    }
}

/// Samples the traces whose first span is called "yes", and records what it was asked.
#[derive(Default)]
pub struct ByName {
    pub asked: Mutex<Vec<(TraceId, String)>>,
}

impl Sampler for ByName {
    fn should_sample(&self, context: &TraceContext, name: &str) -> bool {
        let mut asked = self.asked.lock().unwrap();
        asked.push((context.trace_id, name.to_string()));
        name == "yes"
    }
}
