//! Contexts in headers (1.4).

use std::collections::HashMap;

use super::{check_eq, check_text};
use crate::{SpanContext, SpanId, TraceContextPropagator, TraceId};

const TRACE: &str = "0af7651916cd43dd8448eb211c80319c";
const SPAN: &str = "00ad6b7169203331";
/// The length of the four fields of a `traceparent`, with the dashes between them.
const FIELDS_LEN: usize = 55;

fn carrier(headers: &[(&str, &str)]) -> HashMap<String, String> {
    let owned = |(key, value): &(&str, &str)| (key.to_string(), value.to_string());
    headers.iter().map(owned).collect()
}

fn context(trace_flags: u8, trace_state: &str) -> SpanContext {
    SpanContext {
        trace_id: TraceId(TRACE.to_owned()),
        span_id: SpanId(SPAN.to_owned()),
        trace_flags,
        trace_state: trace_state.to_owned(),
    }
}

/// Checks what `extract` returns. `SpanContext` has no `PartialEq`, so this compares `Debug` texts.
#[track_caller]
fn check_extract(headers: &[(&str, &str)], expected: Option<SpanContext>, rule: &str) {
    let actual = TraceContextPropagator::new().extract(&carrier(headers));
    check_text(
        &format!("`extract` of {headers:?}"),
        format!("{actual:?}"),
        format!("{expected:?}"),
        rule,
    );
}

#[test]
fn sampled_and_unsampled_contexts_travel_with_their_state() {
    // W3C allows a state of up to 32 entries.
    let long: Vec<String> = (0..32)
        .map(|number| format!("v{number}={}", "Ab".repeat(4)))
        .collect();
    for (flags, state) in [(0, "b=1,a=2"), (1, &long.join(","))] {
        let sent = context(flags, state);
        let traceparent = format!("00-{TRACE}-{SPAN}-0{flags}");
        let expected = [("traceparent", &*traceparent), ("tracestate", state)];
        let mut headers = carrier(&[("tracestate", "old=1")]);
        TraceContextPropagator::new().inject(&sent, &mut headers);
        let rule = "`inject` and `extract` must carry the ids, the sampled flag and the state \
            unchanged, whether or not the context is sampled. (1.4)";
        check_eq(
            &format!("the headers for {sent:?}"),
            headers,
            carrier(&expected),
            rule,
        );
        check_extract(&expected, Some(sent), rule);
    }

    other_flags_do_not_hide_the_sampled_bit();
}

fn other_flags_do_not_hide_the_sampled_bit() {
    let mut headers = HashMap::new();
    TraceContextPropagator::new().inject(&context(3, ""), &mut headers);
    check_is_sampled(&headers);
}

fn check_is_sampled(headers: &HashMap<String, String>) {
    let extracted = TraceContextPropagator::new().extract(headers);
    check_eq(
        &format!("the sampled bit of a sampled context with further flags, from {headers:?}"),
        extracted.map(|context| context.trace_flags & 1),
        Some(1),
        "The sampled bit must be preserved, even if other flags are set too. (1.4)",
    );
}

#[test]
fn inject_replaces_an_earlier_context() {
    let earlier = format!("00-{}-{}-00", "1".repeat(32), "2".repeat(16));
    let traceparent = format!("00-{TRACE}-{SPAN}-01");
    let used = [
        ("accept", "*/*"),
        ("traceparent", &earlier),
        ("tracestate", "old=1"),
    ];
    for before in [&used[..1], &used] {
        let mut headers = carrier(before);
        TraceContextPropagator::new().inject(&context(1, ""), &mut headers);
        check_eq(
            &format!("the headers {before:?} after `inject` of a context without a state"),
            headers,
            carrier(&[("accept", "*/*"), ("traceparent", &traceparent)]),
            "After `inject` of a context without a state, the carrier must have no `tracestate` \
             header, not even an old one. Unrelated headers must stay. (1.4)",
        );
    }
}

#[test]
fn only_a_well_formed_traceparent_is_extracted() {
    well_formed_headers_are_accepted();

    // The current span is no substitute for a header.
    let _entered = context(1, "").enter();
    check_extract(
        &[],
        None,
        "`extract` must return `None` if there is no `traceparent` header, even if a span is \
         current. (1.4)",
    );
    malformed_headers_are_refused();
}

fn well_formed_headers_are_accepted() {
    let check_accepted = |header: &str, state: &str, rule: &str| {
        let headers = [("traceparent", header), ("tracestate", state)];
        check_extract(&headers, Some(context(1, "")), rule);
    };
    let malformed_state = "no equals sign";

    let header = format!("00-{TRACE}-{SPAN}-01");
    let rule = "`extract` must return the ids and the flags of a valid `traceparent` header. (1.4)";
    check_accepted(&header, "", rule);
    let rule = "If the `tracestate` header is malformed, `extract` must still return the context \
        from `traceparent`, but with an empty state. (1.4)";
    check_accepted(&header, malformed_state, rule);

    let rule = "`extract` must accept a `traceparent` of a version later than 00, and read its \
        first four fields. (1.4)";
    for header in [
        format!("01-{TRACE}-{SPAN}-01"),
        format!("cc-{TRACE}-{SPAN}-01-what-the-future-adds"),
    ] {
        check_accepted(&header, "", rule);
        check_accepted(&header, malformed_state, rule);
    }
    let header = format!("01-{TRACE}-{SPAN}-ab");
    check_is_sampled(&carrier(&[("traceparent", &header)]));
}

fn malformed_headers_are_refused() {
    let upper = TRACE.to_uppercase();
    let zeros = "0".repeat(32);
    let fields = "`extract` must reject a `traceparent` unless it begins with four fields of \
        exactly 2, 32, 16 and 2 hexadecimal digits, separated by dashes. (1.4)";
    let no_zeros =
        "`extract` must reject a `traceparent` whose trace id or span id is all zeros. (1.4)";
    let mut refused = vec![
        (String::new(), fields),
        (format!("00-{TRACE}-{SPAN}"), fields),
        (
            format!("ff-{TRACE}-{SPAN}-01"),
            "`extract` must reject a `traceparent` of version ff. (1.4)",
        ),
        (
            format!("00-{TRACE}-{SPAN}-01-more"),
            "`extract` must reject a `traceparent` of version 00 that has a fifth field. (1.4)",
        ),
        (
            format!("00-{upper}-{SPAN}-01"),
            "`extract` must reject a `traceparent` whose ids have upper-case digits. (1.4)",
        ),
        (format!("00-{zeros}-{SPAN}-01"), no_zeros),
        (format!("00-{TRACE}-{}-01", &zeros[..16]), no_zeros),
        (format!("00-{}-0{SPAN}-01", &TRACE[1..]), fields),
    ];

    // Damage each character of a valid header in turn.
    for valid in [
        format!("00-{TRACE}-{SPAN}-01"),
        format!("01-{TRACE}-{SPAN}-01-00"),
    ] {
        for index in 0..FIELDS_LEN {
            for replacement in ["", "+", "g", "é", "00"] {
                let mut header = valid.clone();
                header.replace_range(index..=index, replacement);
                refused.push((header, fields));
            }
        }
    }

    for (header, rule) in refused {
        check_extract(&[("traceparent", &header)], None, rule);
    }
}
