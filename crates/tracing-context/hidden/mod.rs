//! The hidden tests. Headers, spans and sampling are compared with the reference on random calls.
//! Exports use real threads, whose order a test controls with an exporter that blocks or fails on
//! demand. `JaegerExporter` talks to a small HTTP server.
//!
//! | Criteria | Their helpers |
//! |---|---|
//! | `ids`, `traceparent`, `trace_state`, `propagation`, `baggage` | `header_inputs` |
//! | `hostile` | `hostile_texts` |
//! | `spans`, `sampling` | `doubles`, `lineage` |
//! | `batching`, `outage`, `closing` | `backend`, `exporting`, `scheduling`, `accounting` |
//! | `delivery` | the same, and `overlaps`, `jaeger_losses` |
//! | `jaeger`, `answers` | `receiver`, `otlp_json`, `unusual_success` |
//!
//! `numbered_spans` makes the spans for tests of exports. A file such as `ids_side.rs` or
//! `spans_calls_side.rs` performs the calls that its module generates, once on the reference and
//! once on the submission.
//!
//! `spec.json` lists the tests of the essential rules. Each combines its rule with the other
//! features of the library, and tolerates mistakes that leave the rule intact. The rules that the
//! syllabus version has too are also checked by its `driver`, which `version` adapts to the handout.

// generated: modules
mod accounting;
mod answers;
mod backend;
mod baggage;
mod batching;
mod closing;
mod delivery;
mod doubles;
mod exporting;
mod header_inputs;
mod hostile;
mod hostile_texts;
mod ids;
mod jaeger;
mod jaeger_losses;
mod lineage;
mod numbered_spans;
mod otlp_json;
mod outage;
mod overlaps;
mod propagation;
mod receiver;
mod sampling;
mod scheduling;
mod silence;
mod spans;
mod trace_state;
mod traceparent;
mod unusual_success;
mod version;
// end generated

#[path = "../syllabus/public/driver/mod.rs"]
mod driver;

use std::panic;

use ::tracing_context as reference;

// The reference and the submission each have their own `SpanKind` and `Severity`, so a generated
// call selects a variant by its index in these lists.
const KINDS: [&str; 5] = ["Internal", "Server", "Client", "Producer", "Consumer"];
const SEVERITIES: [&str; 6] = ["Trace", "Debug", "Info", "Warn", "Error", "Fatal"];

/// Returns `None` if `call` reaches a `todo!()` or an `unimplemented!()`. Essential tests use this
/// for the functions that a passing solution may lack.
fn if_implemented<T>(call: impl FnOnce() -> T) -> Option<T> {
    let payload = match panic::catch_unwind(panic::AssertUnwindSafe(call)) {
        Ok(output) => return Some(output),
        Err(payload) => payload,
    };
    let text = payload.downcast_ref::<String>().map(String::as_str);
    match text.or(payload.downcast_ref::<&str>().copied()) {
        Some(text) if text.starts_with("not yet implemented") => None,
        Some(text) if text.starts_with("not implemented") => None,
        _ => panic::resume_unwind(payload),
    }
}
