//! Text from an attacker, in every place where it can enter the library.

use std::collections::HashMap;

use test_kit::Run;

use super::runs::run_once;
use crate::{
    Baggage, BaggagePropagator, Propagator, SpanId, TraceContext, TraceId, TraceState,
    W3CTraceContextPropagator,
};

const TRACEPARENT: &str = "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01";
const LATER_TRACEPARENT: &str = "07-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01-x";
const TRACESTATE: &str = "a=1,b@c=2";
const BAGGAGE: &str = "a=%C3%A9;p=%0A;q,b=2";
const TRICKY: [&str; 18] = [
    "", "\r", "\n", "\t", "\0", "\x7f", "é", "€", "🍵", "%", "%0D", "%FF", "=", ",", ";", "-", "+",
    " ",
];

/// Returns the texts in which `piece` is inserted into `valid`, overwrites as many bytes as it
/// has, or replaces the whole rest. Two more texts are oversized.
fn damage(valid: &str, piece: &str) -> Vec<String> {
    let mut texts = Vec::new();
    for position in 0..=valid.len() {
        let (start, rest) = valid.split_at(position);
        for end in [rest, rest.get(piece.len()..).unwrap_or(""), ""] {
            texts.push(format!("{start}{piece}{end}"));
        }
    }

    // Exceed the 32 members of a tracestate, and the 8,192 bytes of baggage.
    let members: Vec<String> = (0..40).map(|index| format!("k{index}=1")).collect();
    texts.push(format!("{},{valid}{piece}", members.join(",")));
    texts.push(format!(
        "{valid}{}",
        piece.repeat(9_000 / piece.len().max(1))
    ));
    texts
}

/// Calls `check` with every damaged form of `valid`.
fn try_damaged(run: &Run, place: &str, valid: &str, check: impl Fn(&str)) {
    for text in TRICKY.iter().flat_map(|piece| damage(valid, piece)) {
        let start: String = text.chars().take(80).collect();
        run.case(format!(
            "{place} has {} bytes, and begins with {start:?}",
            text.len()
        ));
        check(&text);
    }
}

/// Injects both, and checks that the outgoing headers are printable.
fn check_outgoing(context: &TraceContext, baggage: &Baggage) {
    let mut headers = HashMap::new();
    W3CTraceContextPropagator.inject(context, &mut headers);
    BaggagePropagator.inject(baggage, &mut headers);
    for (name, value) in headers {
        assert_eq!(
            value.chars().find(|letter| !matches!(letter, ' '..='~')),
            None,
            "the outgoing header `{name}` should have no character outside printable ASCII (1.8)"
        );
    }
}

/// Receives a traced request with this header, and passes on whatever it can read.
fn forward(name: &str, value: &str) {
    let mut headers = HashMap::from([("traceparent".to_string(), TRACEPARENT.to_string())]);
    headers.insert(name.to_string(), value.to_string());
    let baggage = BaggagePropagator.extract(&headers);
    if let Some(context) = W3CTraceContextPropagator.extract(&headers) {
        check_outgoing(&context, &baggage);
    }
}

/// Section 1.8, hints 1 and 3.
#[test_kit::test]
fn damaged_headers_are_read_and_forwarded_safely() {
    run_once(|run| {
        for valid in [TRACEPARENT, LATER_TRACEPARENT] {
            try_damaged(run, "`traceparent`", valid, |text| {
                forward("traceparent", text)
            });
        }
        try_damaged(run, "`tracestate`", TRACESTATE, |text| {
            let _ = TraceState::from_header(text);
            forward("tracestate", text);
        });
        try_damaged(run, "`baggage`", BAGGAGE, |text| forward("baggage", text));
        try_damaged(run, "a header's name", "tracestate", |text| {
            forward(text, "")
        });
        try_damaged(run, "an id", &"a".repeat(32), |text| {
            let _ = TraceId::from_hex(text);
            let _ = SpanId::from_hex(text);
        });
    });
}

/// Section 1.8, hints 2 and 3.
#[test_kit::test]
fn whatever_the_program_sets_only_printable_text_is_sent() {
    run_once(|run| {
        let root = TraceContext::new_root();
        try_damaged(run, "`trace_state`", TRACESTATE, |text| {
            let mut context = root.clone();
            context.trace_state = text.to_string();
            check_outgoing(&context, &Baggage::new());
        });
        try_damaged(run, "a baggage key or value", "ab", |text| {
            for (key, value) in [(text, "v"), ("k", text)] {
                let mut baggage = Baggage::new();
                baggage.set(key, value);
                check_outgoing(&root, &baggage);
                baggage.set_with_properties(key, value, Vec::new());
                check_outgoing(&root, &baggage);
            }
        });
        try_damaged(run, "a property's key or value", "ab", |text| {
            for (key, value) in [(text, None), (text, Some("v")), ("p", Some(text))] {
                let property = (key.to_string(), value.map(String::from));
                let mut baggage = Baggage::new();
                baggage.set_with_properties("k", "v", vec![property]);
                check_outgoing(&root, &baggage);
            }
        });
    });
}
