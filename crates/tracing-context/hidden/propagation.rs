//! Injecting contexts into carriers, and extracting them.

use testbed::check_eq;
use testbed::strategy::{BoxedStrategy, Just, Strategy, any, prop_oneof, select, subsequence, vec};

use super::header_inputs::{Headers, context, damaged, digits, parent_header, tracestates};
use super::reference;
use crate::{Propagator, SpanId, TraceFlags, TraceId, W3CTraceContextPropagator};

#[test]
fn what_is_injected_is_extracted() {
    let full: Vec<String> = (0..32).map(|number| format!("m{number}=Aa")).collect();
    let others: Vec<_> = (0..300)
        .map(|number| (format!("h{number}"), String::new()))
        .collect();
    for (trace, span, state) in [
        (1, 1, ""),
        (1 << 64, 1 << 32, "t@v=a b,a_-*/1=~"),
        (u128::MAX, u64::MAX, &full.join(",")),
    ] {
        // The carrier is used again, as for a request that is retried.
        let mut headers = Headers(others.clone());
        for flags in 0..4 {
            let mut sent = context(&parent_header("01"));
            (sent.trace_id, sent.span_id, sent.parent_span_id) =
                (TraceId(trace), SpanId(span), Some(SpanId(7)));
            (sent.flags, sent.trace_state) = (TraceFlags::from_bits(flags), state.to_string());
            W3CTraceContextPropagator.inject(&sent, &mut headers);
            let read = W3CTraceContextPropagator.extract(&headers);
            check_eq(
                &format!(
                    "the ids, sampled flag and state extracted from {:?}, which follow 300 other \
                     headers",
                    &headers.0[others.len()..]
                ),
                read.map(|read| {
                    (
                        read.trace_id,
                        read.span_id,
                        read.flags.is_sampled(),
                        read.trace_state.replace(", ", ","),
                    )
                }),
                Some((
                    sent.trace_id,
                    sent.span_id,
                    flags % 2 == 1,
                    sent.trace_state,
                )),
                "The next service must extract exactly the context that was injected last, even \
                 if the carrier is reused. (1.6)",
            );
        }
    }
}

#[derive(Debug, Clone)]
enum Call {
    Inject {
        trace_id: u128,
        span_id: u64,
        flags: u8,
        state: String,
    },
    Extract(Vec<(String, String)>),
    /// Builds a composite whose propagators each extract this span id, or nothing.
    Compose(Vec<Option<u64>>),
}

testbed::sides!("propagation_side.rs");

/// The rule that decides what `extract` returns for these headers.
fn rule_for_extracting(headers: &Headers) -> &'static str {
    let named = |name: &str| {
        let fields = headers
            .0
            .iter()
            .filter(|(key, _)| key.eq_ignore_ascii_case(name));
        fields.collect::<Vec<_>>()
    };
    let parents = named("traceparent");
    let states = named("tracestate");
    let is_malformed = |value| reference::TraceState::from_header(value).is_none();
    let has_capitals = |key: &str| key != key.to_ascii_lowercase();

    if parents.len() > 1 {
        "`extract` must return `None` if there are two `traceparent` headers, even if their names \
         differ in case. (1.6)"
    } else if read_by_reference(headers).is_none() {
        "`extract` must return `None` if the `traceparent` header is missing or malformed. (1.4, \
         1.6)"
    } else if states.iter().any(|(_, value)| is_malformed(value)) {
        "If a `tracestate` header has a malformed member, `extract` must still return the context \
         from `traceparent`, but with an empty state. (1.5, 1.6)"
    } else if states.len() > 1 {
        "`extract` must join all `tracestate` headers into one list, in the order of `keys()`. \
         The case of a header's name does not matter. (1.6)"
    } else if parents
        .iter()
        .chain(&states)
        .any(|(key, _)| has_capitals(key))
    {
        "`extract` must find the headers `traceparent` and `tracestate` even if their names \
         contain capital letters. (1.6)"
    } else {
        "`extract` must take the ids and the flags from the `traceparent` header, and the state \
         from the `tracestate` header. (1.6)"
    }
}

/// The trace id, span id, flags and state that the reference extracts from these headers.
fn read_by_reference(headers: &Headers) -> Option<(String, String, u8, String)> {
    let propagator = reference::W3CTraceContextPropagator;
    let read = reference::Propagator::extract(&propagator, headers)?;
    let flags = read.flags.bits();
    Some((
        read.trace_id.to_hex(),
        read.span_id.to_hex(),
        flags,
        read.trace_state,
    ))
}

fn injections() -> BoxedStrategy<Call> {
    let sent = (
        any::<u128>(),
        0..128_u32,
        any::<u64>(),
        0..4_u8,
        tracestates(20),
    );
    sent.prop_map(|(trace, zeros, span, flags, state)| Call::Inject {
        trace_id: (trace >> zeros).max(1),
        span_id: span.max(1),
        flags,
        state,
    })
}

/// Generates two `traceparent` values, which may be damaged or equal.
fn traceparent_pairs() -> BoxedStrategy<Vec<String>> {
    let parent = (digits(32), digits(16), select(vec!["00", "01", "02", "03"]));
    let parent = parent.prop_map(|(trace, span, flags)| format!("00-{trace}-{span}-{flags}"));
    let parents = vec(damaged(parent, &["", "x"]), 2);
    (parents, any::<bool>()).prop_map(|(mut parents, are_equal)| {
        if are_equal {
            parents[1] = parents[0].clone();
        }
        parents
    })
}

/// Usually chooses one spelling of a header's name, but sometimes none or several.
fn spellings(names: [&'static str; 3], max_count: usize) -> BoxedStrategy<Vec<&'static str>> {
    prop_oneof![
        4 => subsequence(names.to_vec(), 1),
        1 => subsequence(names.to_vec(), 0..=max_count).prop_shuffle(),
    ]
}

fn extractions() -> BoxedStrategy<Call> {
    // Further `tracestate` headers repeat no key, since the handout does not say which one counts.
    let further_state = select(vec!["a=1", "b=2,c=3", "d", "=5", "e=é"]);
    let parts = (
        traceparent_pairs(),
        spellings(["traceparent", "tRaceParent", "TRACEPARENT"], 2),
        spellings(["tracestate", "TraceState", "TRACESTATE"], 3),
        tracestates(20),
        vec(further_state, 2),
    );
    parts.prop_map(|(parents, parent_names, state_names, first, mut further)| {
        further.dedup();
        let mut states = vec![first];
        states.extend(further.into_iter().map(str::to_string));

        // Headers with similar names must be ignored.
        let mut headers = vec![
            ("tracestate2".to_string(), "x=1".to_string()),
            ("x-traceparent-2".to_string(), parent_header("01")),
        ];
        let named = |(name, value): (&str, String)| (name.to_string(), value);
        headers.extend(state_names.into_iter().zip(states).map(named));
        headers.extend(parent_names.into_iter().zip(parents).map(named));
        Call::Extract(headers)
    })
}

fn calls() -> BoxedStrategy<Vec<Call>> {
    let found = prop_oneof![Just(None), (1..9_u64).prop_map(Some)];
    let call = prop_oneof![
        3 => injections(),
        6 => extractions(),
        1 => vec(found, 0..4).prop_map(Call::Compose),
    ];
    vec(call, 1..12)
}

#[test]
fn contexts_travel_as_with_the_reference() {
    testbed::compare_sides!("propagation", 180, calls, Service);
}
