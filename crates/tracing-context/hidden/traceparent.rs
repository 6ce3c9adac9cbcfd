//! Reading and writing the `traceparent` header.

use testbed::strategy::{BoxedStrategy, Just, Strategy, any, prop_oneof, select, vec};

use super::header_inputs::{SPAN, TRACE, context, damaged, digits, parent_header};
use crate::TraceContext;

/// The length of a header of version 00.
const HEADER_LEN: usize = 55;

#[derive(Debug, Clone)]
enum Call {
    Read(String),
    Write {
        trace_id: u128,
        span_id: u64,
        flags: u8,
    },
    Flags(u8),
}

testbed::sides!("traceparent_calls_side.rs");

/// Headers of this version and of later ones, with and without damage.
fn headers() -> BoxedStrategy<String> {
    let later = (
        select(vec!["01", "0a", "10", "cc", "fe", "ff"]),
        select(vec!["", "-", "-00", "-what-comes-next", "-é"]),
    );
    let version = prop_oneof![3 => Just(("00", "")), 2 => later];
    let flags = select(vec!["00", "01", "02", "03", "09", "f8", "ff"]);
    let id = |count: usize| prop_oneof![15 => digits(count), 1 => Just("0".repeat(count))];
    let header = (version, id(32), id(16), flags);
    let header = header.prop_map(|((version, rest), trace, span, flags)| {
        format!("{version}-{trace}-{span}-{flags}{rest}")
    });
    let insert = &[
        "", "0", "-", "--", "-00", "x", "+", "_", "é", "１", ".", "g",
    ];
    damaged(header, insert)
}

fn calls() -> BoxedStrategy<Vec<Call>> {
    let ids = (any::<u128>(), 0..128_u32, any::<u64>(), 0..64_u32, 0..4_u8);
    let written = ids.prop_map(
        |(trace, trace_zeros, span, span_zeros, flags)| Call::Write {
            trace_id: (trace >> trace_zeros).max(1),
            span_id: (span >> span_zeros).max(1),
            flags,
        },
    );
    let call = prop_oneof![
        6 => headers().prop_map(Call::Read),
        1 => written,
        1 => any::<u8>().prop_map(Call::Flags),
    ];
    vec(call, 1..16)
}

#[test]
fn traceparents_agree_with_the_reference_and_malformed_ones_are_rejected() {
    testbed::compare_sides!("traceparent", 150, calls, Contexts);
    damage_at_any_position_is_noticed();
}

fn damage_at_any_position_is_noticed() {
    for valid in [
        parent_header("01"),
        format!("01-{TRACE}-{SPAN}-01-{}", "x".repeat(600)),
    ] {
        // The undamaged header must be accepted.
        context(&valid);

        for position in 0..=HEADER_LEN {
            let before = &valid[..position];
            let after = valid.get(position + 1..).unwrap_or_default();
            for replacement in ["+", "g", "00"] {
                let header = format!("{before}{replacement}{after}");
                let read = TraceContext::from_traceparent(&header);
                testbed::check(
                    read.is_none(),
                    &format!("from_traceparent() of {header:.60}"),
                    &read,
                    "None, because the header is malformed (1.4)",
                );
            }
        }
    }
}
