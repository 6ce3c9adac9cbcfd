use std::collections::HashSet;

use testbed::check_eq;

use crate::{SpanId, TraceId};

#[test]
fn ids_are_new_and_survive_as_text() {
    let traces: HashSet<_> = (0..500).map(|_| TraceId::generate()).collect();
    let spans: HashSet<_> = (0..500).map(|_| SpanId::generate()).collect();
    check_eq(
        "the number of different ids from 500 calls of TraceId::generate, and of SpanId::generate",
        (traces.len(), spans.len()),
        (500, 500),
        "`generate` returns a new id on each call. (1.1)",
    );

    let rule = "`from_hex` reads back what `to_hex` writes. (1.1)";
    for (trace, span) in traces.into_iter().zip(spans) {
        let texts = (trace.to_hex(), span.to_hex());
        let read = (TraceId::from_hex(&texts.0), SpanId::from_hex(&texts.1));
        let action = format!("TraceId::from_hex and SpanId::from_hex of {texts:?}");
        check_eq(&action, read, (Some(trace), Some(span)), rule);
    }
}
