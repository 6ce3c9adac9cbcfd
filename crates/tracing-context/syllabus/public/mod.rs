//! The syllabus's scenarios, checks of the essential rules, and an exporter and a carrier for them.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};

use crate::{AlwaysOnSampler, Carrier, ExportError, Sampler, Span, SpanExporter, Tracer};

pub(super) mod guarantees;
pub(super) mod scenarios;

/// An exporter that keeps the batches that it gets.
#[derive(Default)]
struct Backend(Mutex<Vec<Vec<Span>>>);

impl SpanExporter for Backend {
    fn export(&self, spans: Vec<Span>) -> Result<(), ExportError> {
        self.0.lock().unwrap().push(spans);
        Ok(())
    }
}

/// Gives `work` a new tracer, flushes it, and returns the batches that it has exported.
pub(super) fn batches(sampler: Arc<dyn Sampler>, work: impl FnOnce(&Tracer)) -> Vec<Vec<Span>> {
    let backend = Arc::new(Backend::default());
    let tracer = Tracer::new("test-service", sampler, backend.clone());
    work(&tracer);
    tracer.flush();
    backend.0.lock().unwrap().clone()
}

/// Returns the spans that `work` leaves when every span is sampled, sorted by name.
pub(super) fn exported(work: impl FnOnce(&Tracer)) -> Vec<Span> {
    let mut spans = batches(Arc::new(AlwaysOnSampler), work).concat();
    spans.sort_by(|a, b| a.name.cmp(&b.name));
    spans
}

pub(super) fn names(spans: &[Span]) -> Vec<&str> {
    spans.iter().map(|span| span.name.as_str()).collect()
}

/// The headers of a request.
#[derive(Debug, Default)]
pub(super) struct Headers(BTreeMap<String, String>);

impl Carrier for Headers {
    fn get(&self, key: &str) -> Option<&str> {
        self.0.get(key).map(String::as_str)
    }

    fn set(&mut self, key: &str, value: String) {
        self.0.insert(key.to_owned(), value);
    }

    fn keys(&self) -> Vec<&str> {
        self.0.keys().map(String::as_str).collect()
    }
}
