//! Untrusted headers: none causes a panic, and only printable ASCII is sent.

use std::panic::catch_unwind;
use std::sync::LazyLock;

use testbed::{check_eq, in_setup};

use super::driver;
use super::header_inputs::{Headers, parent_header, remote_context};
use super::hostile_texts::for_each_text;
use super::if_implemented;
use crate::{
    Baggage, BaggagePropagator, Propagator, SpanId, TraceContext, TraceFlags, TraceId, TraceState,
    W3CTraceContextPropagator,
};

/// Whether the submission can forward ordinary baggage. A solution without baggage may pass.
static HAS_BAGGAGE: LazyLock<bool> = LazyLock::new(|| {
    let request = Headers::of(&[("baggage", "a=1")]);
    if_implemented(|| send(None, Some(&BaggagePropagator.extract(&request)))).is_some()
});

#[test]
fn no_header_makes_a_service_panic() {
    check_that_headers_are_used();
    for_each_text("hostile::no_header_makes_a_service_panic", |text| {
        let explain = |action: &str| {
            format!("{action} caused a panic, so any client could stop the service. (1.8)")
        };
        for (place, request) in requests_with(text) {
            catch_unwind(|| forward(&request))
                .map_err(|_| explain(&format!("Forwarding a request with this text as {place}")))?;
        }
        catch_unwind(|| parse(text))
            .map_err(|_| explain("Parsing this text as an id, traceparent or tracestate"))
    });
    driver::check_damaged_headers(0..40);
}

#[test]
fn nothing_is_sent_that_could_be_another_header() {
    check_that_headers_are_used();
    for_each_text(
        "hostile::nothing_is_sent_that_could_be_another_header",
        |text| {
            let mut context = remote_context(TraceFlags::SAMPLED);
            context.trace_state = text.to_string();
            check_printable("`trace_state`", &send(Some(&context), None))?;

            // Encoding a long text in every place would be slow.
            let start: String = text.chars().take(300).collect();
            for (place, baggage) in baggage_with(&start) {
                if *HAS_BAGGAGE {
                    check_printable(place, &send(None, baggage.as_ref()))?;
                }
            }
            check_printable(
                "an incoming `tracestate` and `baggage`",
                &forward(&traced_request(text)),
            )
        },
    );
}

/// A library that reads and sends nothing would be safe, but has not earned these points.
fn check_that_headers_are_used() {
    let request = send(Some(&remote_context(TraceFlags::SAMPLED)), None);
    check_eq(
        &in_setup("whether extract() finds a context after inject()"),
        W3CTraceContextPropagator.extract(&request).is_some(),
        true,
        "The next service must extract the context that was injected. (1.6)",
    );
}

fn check_printable(place: &str, sent: &Headers) -> Result<(), String> {
    for (name, value) in &sent.0 {
        if let Some(character) = value.chars().find(|c| !matches!(c, ' '..='~')) {
            return Err(format!(
                "With this text as {place}, the outgoing header `{name}` contains {character:?}. \
                 Only printable ASCII is allowed, because a line break would let an attacker add \
                 headers. (1.8)"
            ));
        }
    }
    Ok(())
}

/// A request with a valid `traceparent`, and with `text` in the other two headers.
fn traced_request(text: &str) -> Headers {
    Headers::of(&[
        ("traceparent", &parent_header("01")),
        ("tracestate", text),
        ("baggage", text),
    ])
}

/// Puts `text` in each place of a request, and names that place.
fn requests_with(text: &str) -> [(&'static str, Headers); 5] {
    let valid = parent_header("01");
    [
        ("`traceparent`", Headers::of(&[("traceparent", text)])),
        ("`tracestate` and `baggage`", traced_request(text)),
        (
            "`tracestate`, without a `traceparent`",
            Headers::of(&[("tracestate", text)]),
        ),
        (
            "a second `traceparent`",
            Headers::of(&[("traceparent", &valid), ("TraceParent", text)]),
        ),
        (
            "a header's name, beside headers with capital letters",
            Headers::of(&[
                (text, ""),
                ("TraceParent", &valid),
                ("TraceState", "a=1"),
                ("TRACESTATE", ""),
                ("Baggage", "a=1"),
            ]),
        ),
    ]
}

/// Puts `text` in each place of a baggage entry, and names that place.
fn baggage_with(text: &str) -> [(&'static str, Option<Baggage>); 7] {
    // The entry "old" is replaced, which may take another path than adding an entry.
    let plain = |key: &str, value: &str| {
        let mut baggage = if_implemented(|| Baggage::from_header("old=1"))?;
        if_implemented(|| baggage.set(key, value))?;
        baggage.set("old", value);
        Some(baggage)
    };
    let with_property = |key: &str, value: &str, name: &str, detail: Option<&str>| {
        let properties = vec![(name.to_string(), detail.map(str::to_string))];
        let mut baggage = if_implemented(|| Baggage::from_header("old=1"))?;
        if_implemented(|| baggage.set_with_properties(key, value, properties.clone()))?;
        if_implemented(|| baggage.set_with_properties("old", value, properties))?;
        Some(baggage)
    };
    [
        ("the key in `Baggage::set`", plain(text, "v")),
        ("the value in `Baggage::set`", plain("k", text)),
        (
            "the entry's key in `set_with_properties`",
            with_property(text, "v", "p", None),
        ),
        (
            "the entry's value in `set_with_properties`",
            with_property("k", text, "p", None),
        ),
        (
            "the key of a baggage property without a value",
            with_property("k", "v", text, None),
        ),
        (
            "the key of a baggage property with a value",
            with_property("k", "v", text, Some("1")),
        ),
        (
            "the value of a baggage property",
            with_property("k", "v", "p", Some(text)),
        ),
    ]
}

fn parse(text: &str) {
    // `forward` shows whether a header can reach a `todo!()` in these functions.
    if_implemented(|| (TraceId::from_hex(text), SpanId::from_hex(text)));
    let _ = TraceContext::from_traceparent(text);
    if let Some(Some(mut state)) = if_implemented(|| TraceState::from_header(text)) {
        if_implemented(|| state.insert("own", "1"));
        if_implemented(|| state.to_header());
    }
}

/// Does what a service does with a request, and returns the headers for the next service.
fn forward(request: &Headers) -> Headers {
    let context = W3CTraceContextPropagator
        .extract(request)
        .map(|parent| parent.child());
    let baggage = HAS_BAGGAGE.then(|| BaggagePropagator.extract(request));
    send(context.as_ref(), baggage.as_ref())
}

fn send(context: Option<&TraceContext>, baggage: Option<&Baggage>) -> Headers {
    let mut headers = Headers(Vec::new());
    if let Some(context) = context {
        W3CTraceContextPropagator.inject(context, &mut headers);
    }
    if let Some(baggage) = baggage {
        BaggagePropagator.inject(baggage, &mut headers);
    }
    headers
}
