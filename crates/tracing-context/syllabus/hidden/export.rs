use std::sync::{Arc, Mutex};
use std::time::Duration;

use testbed::check;

use crate::{AlwaysOnSampler, ExportError, Span, SpanExporter, Tracer};

/// Records the size of each batch. It is slow, so that spans pile up even for a tracer whose
/// background thread exports whatever is waiting.
#[derive(Default)]
struct SlowExporter(Mutex<Vec<usize>>);

impl SpanExporter for SlowExporter {
    fn export(&self, spans: Vec<Span>) -> Result<(), ExportError> {
        self.0.lock().unwrap().push(spans.len());
        std::thread::sleep(Duration::from_millis(5));
        Ok(())
    }
}

#[test]
fn spans_are_exported_in_batches() {
    let exporter = Arc::new(SlowExporter::default());
    let tracer = Tracer::new("test-service", Arc::new(AlwaysOnSampler), exporter.clone());
    (0..200).for_each(|_| drop(tracer.span("order").start()));
    tracer.flush();
    let largest = exporter.0.lock().unwrap().iter().copied().max();
    let action = "the size of the largest batch, after 200 spans and a flush";
    check(largest > Some(1), action, &largest, "more than 1 (1.6)");
}
