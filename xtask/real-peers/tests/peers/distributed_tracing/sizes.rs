//! Batches and spans that exceed what servers accept with their default settings.

use std::assert_matches;
use std::collections::BTreeSet;

use distributed_tracing::{
    OpenTelemetryLayer, Span, SpanExporter, TraceId, TracerProvider, TracingSubscriber,
};
use libtest_mimic::Failed;

use super::outage::{Backend, SERVICE};
use super::rotel::Rotel;
use crate::support::{TIMEOUT, eventually};

const MIB: usize = 1024 * 1024;

fn span_with(bytes: usize) -> Span {
    let mut span = Span::new("upload", TraceId::generate(), None);
    span.service_name = SERVICE.into();
    span.set_attribute("body", &"x".repeat(bytes));
    span.end();
    span
}

pub fn large_batch<B: Backend>() -> Result<(), Failed> {
    let backend = B::start()?;
    let mut spans: Vec<Span> = (0..9).map(|_| span_with(MIB / 2)).collect();
    spans.push(span_with(1));
    let expected: BTreeSet<String> = spans.iter().map(|span| span.span_id.0.clone()).collect();
    spans.insert(9, span_with(5 * MIB));
    let result = backend.exporter().export(spans).map_err(|error| error.0);
    assert_matches!(&result, Err(text) if text.starts_with("export refused"),
        "expected a refusal that is not retried, got {result:?}"
    );
    eventually("all spans but the oversized one", || {
        backend.span_ids() == expected
    })
}

pub fn many_events() -> Result<(), Failed> {
    let rotel = Rotel::start()?;
    let provider = TracerProvider::builder()
        .with_exporter(rotel.exporter())
        .build();
    let layer = OpenTelemetryLayer::new("worker").with_provider(&provider);
    let dispatch = TracingSubscriber::new().with_layer(layer).into_dispatch();
    tracing::dispatcher::with_default(&dispatch, || {
        tracing::info_span!("session").in_scope(|| {
            for number in 0..1_000 {
                tracing::info!(number, "step");
            }
        });
        drop(tracing::info_span!("afterwards"));
    });
    assert_eq!(provider.shutdown(TIMEOUT)[0].exported, 2, "confirmed spans");
    eventually("both spans in Rotel's output", || {
        rotel.span_ids().len() == 2
    })?;
    let expected: Vec<String> = (0..128).map(|number| format!("Str({number})")).collect();
    assert_eq!(rotel.values("-> number"), expected, "the first 128 events");
    Ok(())
}
