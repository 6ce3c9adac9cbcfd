//! Untrusted headers: none causes a panic, and nothing invalid is sent.

use testbed::strategy::{BoxedStrategy, Just, Strategy, from_proptest, prop_oneof, vec};

use testbed::{MANY, check_eq};

use super::header_inputs::{Headers, SPAN, TRACE, context, damaged, parent_header};
use crate::{
    Baggage, BaggagePropagator, Propagator, SpanId, TraceContext, TraceId, TraceState,
    W3CTraceContextPropagator,
};

/// Any text, text of relevant characters, and an example that is damaged at one place; sometimes
/// many times.
fn texts(
    characters: &'static str,
    example: &'static str,
    insert: &'static [&'static str],
) -> BoxedStrategy<String> {
    let text = prop_oneof![
        1 => from_proptest(".{0,80}"),
        1 => from_proptest(characters),
        4 => damaged(Just(example.to_string()), insert),
    ];
    let times = prop_oneof![9 => Just(1_usize), 1 => 2..70_usize];
    (text, times).prop_map(|(text, times)| vec![text; times].join(","))
}

/// Valid members with different keys, often more or longer ones than services usually send.
fn long_lists() -> BoxedStrategy<String> {
    vec(1..200_usize, 1..40).prop_map(|lengths| {
        let members = lengths.iter().enumerate();
        let members = members.map(|(number, length)| format!("m{number}={}", "x".repeat(*length)));
        members.collect::<Vec<_>>().join(",")
    })
}

/// Values for traceparent, tracestate and baggage.
fn headers() -> BoxedStrategy<(String, String, String)> {
    (
        texts(
            "[0-9a-fA-F+é-]{0,60}",
            "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01",
            &["é", "🦀", "-", "", "+"],
        ),
        prop_oneof![
            9 => texts(
                "[a-cA=, \t@é*\r\n]{0,40}",
                "rojo=00f067aa0ba902b7, ,congo@us=t61rcWkgMzE,a=1",
                &["é", "\r\n", "=", ",", "\u{7f}", ""],
            ),
            1 => long_lists(),
        ],
        texts(
            "[a-c=,; \t%4é\"\r\n]{0,40}",
            "user=Am%C3%A9lie;ttl=60, day = 1,x=%F0%9F%A6%80;y=%0D%0A",
            &["%é", "é", "%", "\r\n", "=", ";", ",", "", "%0a"],
        ),
    )
        .boxed()
}

type Values = (String, String, String);

/// Tries random values, then each character that matters at each place of a short value, then long
/// ones.
#[track_caller]
fn for_all_headers(name: &str, holds: &dyn Fn(Values) -> Result<(), String>) {
    testbed::property(name, 200, headers(), holds);
    let mut texts = Vec::new();
    let members: String = (0..MANY / 10)
        .map(|number| format!("m{number}=1,"))
        .collect();
    for odd in [
        "\r", "\n", "\t", "\0", "\u{7f}", "é", "\u{85}", "\u{212a}", "%", "%0A", "%ff", "%4é",
    ] {
        for valid in ["k", "a=1,b=2;p=3;q", &format!("01-{TRACE}-{SPAN}-01-")] {
            for at in 0..=valid.len() {
                texts.push(format!(
                    "{}{odd}{}",
                    &valid[..at],
                    valid.get(at + odd.len() - 1..).unwrap_or_default()
                ));
                if odd == "é" {
                    texts.push(format!(
                        "{}é{}",
                        &valid[..at],
                        valid.get(at + 2..).unwrap_or_default()
                    ));
                    texts.push(valid[..at].to_string());
                }
            }
        }
    }
    for start in ["a=", "ab="] {
        texts.extend(
            ["é", "%41", ",", ";p", "x"]
                .map(|part| format!("{start}{}\n=1", part.repeat(2 * MANY))),
        );
    }
    texts.extend([
        format!("{members}z=1"),
        format!("{0}={0}", "x".repeat(256)),
        format!("{members}z=1\n2"),
        format!("a={}", "x".repeat(70_000)),
    ]);
    for text in texts {
        if let Err(error) = holds((text.clone(), text.clone(), text.clone())) {
            panic!(
                "{error:.600}\nAll three inputs have {} bytes and begin with {:?}",
                text.len(),
                format!("{text:.80}")
            );
        }
    }
}

#[test]
fn no_header_makes_a_service_panic() {
    let name = "hostile::no_header_makes_a_service_panic";
    for_all_headers(name, &|(parent, state, baggage)| {
        let incoming = Headers::of(&[
            ("traceparent", &parent),
            ("tracestate", &state),
            ("baggage", &baggage),
        ]);
        let read = std::panic::catch_unwind(|| {
            let _ = (TraceId::from_hex(&parent), SpanId::from_hex(&parent));
            let _ = TraceContext::from_traceparent(&parent);
            let mut members = TraceState::from_header(&state).unwrap_or_default();
            let _ = (members.insert(&parent, &state), members.to_header());
            let mut outgoing = Headers(Vec::new());
            let with_valid_parent = Headers::of(&[
                (&parent, ""),
                ("traceparent", &parent_header("01")),
                ("tracestate", &state),
            ]);
            for incoming in [&incoming, &with_valid_parent] {
                if let Some(context) = W3CTraceContextPropagator.extract(incoming) {
                    W3CTraceContextPropagator.inject(&context.child(), &mut outgoing);
                }
            }
            let read = BaggagePropagator.extract(&incoming);
            let _ = (read.get(&baggage), read.properties("user"));
            BaggagePropagator.inject(&read, &mut outgoing);
        });
        read.map_err(|_| {
            "Reading these headers and passing on their contents caused a panic, so any client \
             could stop the service with them (1.8). The input is (traceparent, tracestate, \
             baggage)"
                .to_string()
        })
    });
    let read =
        W3CTraceContextPropagator.extract(&Headers::of(&[("traceparent", &parent_header("01"))]));
    check_eq(
        "whether a valid traceparent is read",
        read.is_some(),
        true,
        "`extract` must return a context for a valid `traceparent` header. (1.4)",
    );
}

#[test]
fn nothing_is_sent_that_could_be_another_header() {
    let name = "hostile::nothing_is_sent_that_could_be_another_header";
    for_all_headers(name, &|(key, state, value)| {
        let mut sent = context(&parent_header("01"));
        sent.trace_state = state; // A public field: whatever a caller has put there.
        let mut baggage = Baggage::from_header(&value);
        baggage.set(key.clone(), value.clone());
        baggage.set_with_properties(key.clone(), "v", Vec::new());
        baggage.set_with_properties("j", value.clone(), vec![(key.clone(), None)]);
        baggage.set_with_properties("i", "v", vec![("p".to_string(), Some(value.clone()))]);
        baggage.set_with_properties("k", "v", vec![(key, Some(value))]);
        let mut outgoing = Headers(Vec::new());
        W3CTraceContextPropagator.inject(&sent, &mut outgoing);
        BaggagePropagator.inject(&baggage, &mut outgoing);
        for (name, value) in &outgoing.0 {
            if !value.bytes().all(|byte| (0x20..0x7f).contains(&byte)) {
                return Err(format!(
                    "The header {name} is sent with {value:?}. Only printable ASCII is allowed: a \
                     line break would let an attacker add headers (1.8). The input is (a baggage \
                     key, `trace_state`, a baggage value)"
                ));
            }
        }
        Ok(())
    });
    let mut outgoing = Headers(Vec::new());
    W3CTraceContextPropagator.inject(&context(&parent_header("01")), &mut outgoing);
    // Whether an empty tracestate is sent is open.
    outgoing
        .0
        .retain(|(name, _)| name.eq_ignore_ascii_case("traceparent"));
    check_eq(
        "the values of traceparent after inject()",
        outgoing.0.into_iter().map(|(_, value)| value).collect(),
        vec![parent_header("01")],
        "`inject` must send a valid context in exactly one `traceparent` header. (1.6)",
    );
}
