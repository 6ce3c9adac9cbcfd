//! Injecting contexts into carriers, and extracting them.

use std::sync::Arc;

use testbed::check_eq;
use testbed::strategy::{BoxedStrategy, Just, Strategy, any, prop_oneof, select, subsequence, vec};

use super::header_inputs::{
    ALL_FLAGS, Headers, damaged, digits, parent_header, remote_context, tracestates,
};
use super::{driver, if_implemented, reference};
use crate::{
    Carrier, CompositePropagator, Propagator, SpanId, TraceContext, TraceFlags, TraceId,
    W3CTraceContextPropagator,
};

const ROUND_TRIP: &str = "The next service must extract exactly the context that was injected \
    last, even if the carrier is reused. (1.6)";

/// Stands for another header format, which the caller does not use.
struct Unused;

impl Propagator for Unused {
    fn inject(&self, _: &TraceContext, _: &mut dyn Carrier) {}

    fn extract(&self, _: &dyn Carrier) -> Option<TraceContext> {
        None
    }
}

#[test]
fn what_is_injected_is_extracted() {
    contexts_survive_a_round_trip("W3CTraceContextPropagator", &W3CTraceContextPropagator);
    if_implemented(|| {
        let composite = CompositePropagator::new(vec![
            Arc::new(Unused),
            Arc::new(W3CTraceContextPropagator),
            Arc::new(Unused),
        ]);
        contexts_survive_a_round_trip("a composite of W3C between two other formats", &composite);
    });
    a_malformed_state_does_not_end_the_trace();
    driver::check_valid_headers(0..19);
}

/// The parts of a context that travel to the next service.
#[derive(Debug, PartialEq)]
struct Propagated {
    trace_id: TraceId,
    span_id: SpanId,
    is_sampled: bool,
    is_random: bool,
    state: String,
}

impl Propagated {
    fn of(context: TraceContext) -> Self {
        Self {
            trace_id: context.trace_id,
            span_id: context.span_id,
            is_sampled: context.flags.is_sampled(),
            is_random: context.flags.bits() & 0x02 != 0,
            // W3C allows a space between members.
            state: context.trace_state.replace(", ", ","),
        }
    }
}

/// Valid states, starting with the empty one. All are short, since long ones may be truncated.
fn valid_states() -> [String; 5] {
    let full: Vec<String> = (0..32).map(|number| format!("m{number}=Aa")).collect();
    let printable: String = ('!'..='~').filter(|c| !",=".contains(*c)).collect();
    [
        String::new(),
        "t@v=a b,a_-*/1=~".to_string(),
        "zz=%41,z=a+b".to_string(),
        format!("all={printable}"),
        full.join(","),
    ]
}

fn contexts_survive_a_round_trip(name: &str, propagator: &dyn Propagator) {
    const OTHER_HEADERS: usize = 300;
    // Ids with leading zeros, with an empty low half, and with all bits set. The flags are added to
    // the span id, so that each injection has to replace the previous one.
    for (trace, span) in [(1, 1), (1 << 64, 1 << 32), (u128::MAX, u64::MAX - 3)] {
        // The carrier is used again, as it is when a request is retried.
        let others = (0..OTHER_HEADERS).map(|number| (format!("h{number}"), String::new()));
        let mut headers = Headers(others.collect());
        // The first service of a trace gets no context, which must not make it panic.
        let _ = propagator.extract(&headers);

        for state in valid_states() {
            for flags in ALL_FLAGS {
                let sent = TraceContext {
                    trace_id: TraceId(trace),
                    span_id: SpanId(span + u64::from(flags)),
                    parent_span_id: Some(SpanId(7)),
                    flags: TraceFlags::from_bits(flags),
                    trace_state: state.clone(),
                };
                propagator.inject(&sent, &mut headers);
                let expected = Propagated {
                    // These do not rely on the submission's `TraceFlags`.
                    is_sampled: flags & 0x01 != 0,
                    is_random: flags & 0x02 != 0,
                    ..Propagated::of(sent)
                };
                let injected = &headers.0[OTHER_HEADERS..];
                check_eq(
                    &format!(
                        "what {name} extracts from {injected:?}, which follow {OTHER_HEADERS} \
                         other headers"
                    ),
                    propagator.extract(&headers).map(Propagated::of),
                    Some(expected),
                    ROUND_TRIP,
                );
            }
        }
    }
}

fn a_malformed_state_does_not_end_the_trace() {
    for state in ["rojo", "rojo=é", "rojo=1\r\n"] {
        let mut sent = remote_context(TraceFlags::SAMPLED);
        sent.trace_state = state.to_string();
        let mut headers = Headers(Vec::new());
        W3CTraceContextPropagator.inject(&sent, &mut headers);
        let received = W3CTraceContextPropagator.extract(&headers);
        check_eq(
            &format!("the ids that arrive from a context whose `trace_state` is {state:?}"),
            received.map(|context| (context.trace_id, context.span_id)),
            Some((sent.trace_id, sent.span_id)),
            "`inject` leaves out a malformed state, but the rest of the context must still reach \
             the next service. (1.6, 1.8)",
        );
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

testbed::sides!("propagation_calls_side.rs");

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
    let version_and_end = prop_oneof![
        4 => (Just("00"), select(vec!["00", "01", "02", "03", "09"])),
        1 => (Just("01"), select(vec!["00", "01-more"])),
    ];
    let parent = (digits(32), digits(16), version_and_end)
        .prop_map(|(trace, span, (version, end))| format!("{version}-{trace}-{span}-{end}"));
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
