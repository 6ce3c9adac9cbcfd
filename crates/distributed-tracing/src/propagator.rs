//! W3C Trace Context in the headers of a request.

use std::collections::HashMap;

// solution
use opentelemetry::Context;
use opentelemetry::propagation::TextMapPropagator;
use opentelemetry::trace::TraceContextExt;
use opentelemetry_sdk::propagation::TraceContextPropagator as SdkPropagator;
// end solution

use crate::context::SpanContext;

const HEADERS: [&str; 2] = ["traceparent", "tracestate"];

/// The lengths of version, trace id, span id and flags.
const FIELD_LENGTHS: [usize; 4] = [2, 32, 16, 2];

/// Writes and reads the headers `traceparent` and `tracestate`.
#[derive(Default)]
pub struct TraceContextPropagator;

impl TraceContextPropagator {
    /// Creates a propagator, which has no state.
    // given
    pub fn new() -> Self {
        Self
    }

    /// Replaces the context in `carrier`.
    pub fn inject(&self, ctx: &SpanContext, carrier: &mut HashMap<String, String>) {
        carrier.retain(|key, _| !HEADERS.iter().any(|name| key.eq_ignore_ascii_case(name)));
        let context = Context::new().with_remote_span_context(ctx.to_otel());
        SdkPropagator::new().inject_context(&context, carrier);
        if carrier.get("tracestate").is_some_and(String::is_empty) {
            carrier.remove("tracestate");
        }
    }

    /// Reads the context in `carrier`, or returns `None` if `traceparent` is missing or malformed.
    pub fn extract(&self, carrier: &HashMap<String, String>) -> Option<SpanContext> {
        let headers = HEADERS.map(|name| Some((name.to_owned(), header(carrier, name)?.clone())));
        let headers: HashMap<String, String> = headers.into_iter().flatten().collect();
        if !is_well_formed(headers.get("traceparent")?.trim()) {
            return None;
        }
        let context = SdkPropagator::new().extract_with_context(&Context::new(), &headers);
        SpanContext::from_otel(context.span().span_context())
    }
}

/// Looks up a header, ignoring case. Of several spellings, the lower-case one sorts last and wins.
fn header<'a>(carrier: &'a HashMap<String, String>, name: &str) -> Option<&'a String> {
    let spellings = carrier
        .iter()
        .filter(|(key, _)| key.eq_ignore_ascii_case(name));
    spellings.max().map(|(_, value)| value)
}

/// Checks what the SDK does not: it accepts `1` and `+1` as ids, and overlooks a trailing dash.
fn is_well_formed(traceparent: &str) -> bool {
    if traceparent.starts_with("00-") && traceparent.ends_with('-') {
        return false;
    }
    let is_digit = |digit| matches!(digit, b'0'..=b'9' | b'a'..=b'f');
    let mut fields = traceparent.split('-').zip(FIELD_LENGTHS);
    fields.all(|(field, length)| field.len() == length && field.bytes().all(is_digit))
}

#[cfg(test)]
mod tests {
    use std::collections::HashMap;

    use crate::{SpanContext, SpanId, TraceContextPropagator, TraceId};

    const IDS: &str = "0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331";

    #[test]
    fn header_names_have_no_case() {
        let mut carrier = HashMap::from([
            ("Traceparent".to_owned(), format!("00-{IDS}-01")),
            ("TRACESTATE".to_owned(), "a=1".to_owned()),
        ]);
        let found = TraceContextPropagator.extract(&carrier).unwrap();
        assert_eq!(found.span_id.0, "b7ad6b7169203331");
        assert_eq!(found.trace_state, "a=1");

        let other = SpanContext::new(TraceId::generate(), SpanId::generate());
        TraceContextPropagator.inject(&other, &mut carrier);
        assert_eq!(carrier.keys().collect::<Vec<_>>(), ["traceparent"]);
    }

    #[test]
    fn an_upper_case_version_and_a_trailing_dash_in_version_00_are_refused() {
        let cases = [
            ("cc", "", true),
            ("CC", "", false),
            ("cc", "-", true),
            ("00", "-", false),
        ];
        for (version, end, is_valid) in cases {
            let value = format!("{version}-{IDS}-01{end}");
            let carrier = HashMap::from([("traceparent".to_owned(), value)]);
            let found = TraceContextPropagator.extract(&carrier);
            assert_eq!(found.is_some(), is_valid, "{carrier:?}");
        }
    }
}
