//! Contexts and baggage in headers.

use std::collections::HashMap;

use crate::{Baggage, Propagator, TraceContext, TraceFlags, TraceState, W3CTraceContextPropagator};

const HEADER: &str = "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01";

/// Section 1.4, hint 4.
#[test_kit::test]
fn each_flag_is_a_bit_of_its_own() {
    for (bits, expected) in [
        (0x00, (false, false)),
        (0x01, (true, false)),
        (0x02, (false, true)),
        (0x03, (true, true)),
        (0x09, (true, false)),
    ] {
        let flags = TraceFlags::from_bits(bits);
        assert_eq!(
            (flags.is_sampled(), flags.is_random()),
            expected,
            "for the flags {bits:02x}, `is_sampled` should test only bit 0x01, and `is_random` \
             only bit 0x02"
        );
    }
}

/// Section 1.4, hints 3 and 4.
#[test_kit::test]
fn unknown_flags_and_later_versions_are_read() {
    let ids = &HEADER[3..52];
    for (header, is_sampled) in [
        (format!("00-{ids}-02"), false),
        (format!("00-{ids}-03"), true),
        (format!("00-{ids}-09"), true),
        (format!("01-{ids}-01-more"), true),
    ] {
        assert_eq!(
            TraceContext::from_traceparent(&header).map(|context| context.flags.is_sampled()),
            Some(is_sampled),
            "{header} should be accepted, and only bit 0x01 should decide whether it is sampled"
        );
    }
}

/// Section 1.4.
#[test_kit::test]
fn the_example_of_the_specification_is_read_and_written() {
    let context =
        TraceContext::from_traceparent(HEADER).expect("this valid header should be accepted");
    assert_eq!(
        context.trace_id.to_hex(),
        "4bf92f3577b34da6a3ce929d0e0e4736",
        "the trace id should be the second field of the header"
    );
    assert_eq!(
        context.span_id.to_hex(),
        "00f067aa0ba902b7",
        "the span id should be the third field of the header, with its leading zeros"
    );
    assert!(
        context.flags.is_sampled(),
        "the trace should be sampled: the flags of the header have the bit 0x01"
    );
    assert_eq!(
        context.to_traceparent(),
        HEADER,
        "a context should be written as the header that it was read from"
    );
}

/// Section 1.4.
#[test_kit::test]
fn what_is_no_traceparent_is_refused() {
    for header in [
        "",
        "00",
        "00-xyz-abc-01",
        &HEADER[..54],
        &HEADER.replace('-', "_"),
    ] {
        let context = TraceContext::from_traceparent(header);
        assert!(
            context.is_none(),
            "the malformed header {header:?} should be refused; got {context:?}"
        );
    }
}

/// Section 1.5.
#[test_kit::test]
fn a_new_member_of_a_trace_state_comes_first() {
    let mut state = TraceState::from_header("rojo=1").expect("this valid list should be accepted");
    assert!(
        state.insert("congo", "2"),
        "`insert` should accept a valid key and value"
    );
    assert_eq!(
        state.to_header(),
        "congo=2,rojo=1",
        "an inserted member should be at the front of the list"
    );
    assert_eq!(
        state.get("rojo"),
        Some("1"),
        "the earlier member should keep its value"
    );
}

/// Section 1.7.
#[test_kit::test]
fn baggage_is_encoded_where_it_must_be() {
    for (value, encoded) in [("Paris, Texas", "Paris%2C%20Texas"), ("%2C", "%252C")] {
        let header = format!("city={encoded}");
        let mut baggage = Baggage::new();
        baggage.set("city", value);
        assert_eq!(
            baggage.to_header().to_lowercase(),
            header.to_lowercase(),
            "a comma, a space and a `%` in the value {value:?} should be percent-encoded"
        );
        assert_eq!(
            Baggage::from_header(&header).get("city"),
            Some(value),
            "the value in {header:?} should be decoded once when the header is read"
        );
    }
}

/// Section 1.6.
#[test_kit::test]
fn the_bank_continues_below_the_span_of_the_shop() {
    let mut shop = TraceContext::from_traceparent(HEADER)
        .expect("this valid header should be accepted")
        .child();
    shop.trace_state = "rojo=1".to_string();
    let mut headers = HashMap::new();
    W3CTraceContextPropagator.inject(&shop, &mut headers);
    let received = W3CTraceContextPropagator.extract(&headers);
    let bank = received.expect("the headers should hold a context").child();
    assert_eq!(
        (bank.trace_id, bank.parent_span_id),
        (shop.trace_id, Some(shop.span_id)),
        "the bank's span should be a child of the span that was injected"
    );
    assert_eq!(
        (bank.flags.is_sampled(), bank.trace_state.as_str()),
        (true, "rojo=1"),
        "the flags and the state should travel with the ids"
    );

    headers.insert("tracestate".to_string(), "garbled".to_string());
    let received = W3CTraceContextPropagator.extract(&headers);
    assert_eq!(
        received.map(|context| (context.span_id, context.trace_state)),
        Some((shop.span_id, String::new())),
        "a malformed `tracestate` should be dropped, and the trace should be kept"
    );
}

/// Section 1.8, hint 1. `é` takes two bytes, and slicing a `str` between them panics.
#[test_kit::test]
fn an_accent_in_a_header_is_refused_without_a_panic() {
    for position in 0..HEADER.len() {
        for replaced in [1, 2] {
            let rest = HEADER.get(position + replaced..).unwrap_or("");
            let header = format!("{}é{rest}", &HEADER[..position]);
            assert!(
                TraceContext::from_traceparent(&header).is_none(),
                "the malformed header {header:?} should be refused"
            );
        }
    }
}

/// Section 1.8, hint 2.
#[test_kit::test]
fn a_line_break_never_reaches_a_header() {
    let text = "fr\r\nx-role: admin";
    let mut context = TraceContext::new_root();
    context.trace_state = format!("lang={text}");
    let mut headers = HashMap::new();
    W3CTraceContextPropagator.inject(&context, &mut headers);
    assert!(
        W3CTraceContextPropagator.extract(&headers).is_some(),
        "only the malformed state should be left out, and not the whole context; got {headers:?}"
    );

    let mut baggage = Baggage::new();
    baggage.set("value", text);
    baggage.set(text, "key");
    baggage.set_with_properties("property", "1", vec![("lang".into(), Some(text.into()))]);
    headers.insert("baggage".to_string(), baggage.to_header());
    for (name, value) in headers {
        assert!(
            value.bytes().all(|byte| matches!(byte, b' '..=b'~')),
            "the header `{name}` should be printable ASCII; got {value:?}"
        );
    }
}
