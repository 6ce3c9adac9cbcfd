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

/// Generates headers with one of these `versions`, whose flags are followed by one of the `endings`.
fn headers(versions: &[&'static str], endings: &[&'static str]) -> BoxedStrategy<String> {
    let flags = select(vec!["00", "01", "02", "03", "09", "f8", "ff"]);
    let id = |count: usize| prop_oneof![15 => digits(count), 1 => Just("0".repeat(count))];
    let version = select(versions.to_vec());
    let fields = (version, id(32), id(16), flags, select(endings.to_vec()));
    fields.prop_map(|(version, trace, span, flags, ending)| {
        format!("{version}-{trace}-{span}-{flags}{ending}")
    })
}

/// Generates calls that read these `headers`, half of them with damage.
fn reads(headers: BoxedStrategy<String>) -> BoxedStrategy<Vec<Call>> {
    let insert = &[
        "", "0", "-", "--", "-00", "x", "+", "_", "é", "１", ".", "g",
    ];
    vec(damaged(headers, insert).prop_map(Call::Read), 1..16)
}

fn writes() -> BoxedStrategy<Vec<Call>> {
    let ids = (any::<u128>(), 0..128_u32, any::<u64>(), 0..64_u32, 0..4_u8);
    let written = ids.prop_map(
        |(trace, trace_zeros, span, span_zeros, flags)| Call::Write {
            trace_id: (trace >> trace_zeros).max(1),
            span_id: (span >> span_zeros).max(1),
            flags,
        },
    );
    vec(written, 1..16)
}

#[test]
fn each_flag_is_a_separate_bit() {
    let calls = || vec(any::<u8>().prop_map(Call::Flags), 1..16);
    testbed::compare_sides!("flags", 15, calls, Contexts);
}

#[test]
fn a_context_is_written_with_its_own_ids_and_passed_on_to_children() {
    testbed::compare_sides!("written traceparents", 15, writes, Contexts);
}

#[test]
fn traceparents_agree_with_the_reference_and_malformed_ones_are_rejected() {
    let calls = || reads(headers(&["00"], &[""]));
    testbed::compare_sides!("traceparent", 70, calls, Contexts);
    damage_at_any_position_is_noticed(&parent_header("01"));
}

#[test]
fn every_later_version_but_ff_is_read() {
    const VERSIONS: &[&str] = &["01", "0a", "10", "cc", "fe", "ff"];
    const ENDINGS: &[&str] = &["", "-", "-00", "-what-comes-next", "-é"];
    let calls = || reads(headers(VERSIONS, ENDINGS));
    testbed::compare_sides!("later versions", 50, calls, Contexts);
    damage_at_any_position_is_noticed(&format!("01-{TRACE}-{SPAN}-01-{}", "x".repeat(600)));
}

fn damage_at_any_position_is_noticed(valid: &str) {
    // The undamaged header must be accepted.
    context(valid);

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
