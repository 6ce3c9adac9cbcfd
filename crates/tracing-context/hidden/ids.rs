//! Identifiers: random, and written in full.

use std::collections::HashSet;
use std::thread;

use testbed::strategy::{BoxedStrategy, Strategy, any, prop_oneof, select, vec};
use testbed::{MANY, check_eq, check_text};

use super::{damaged, digits};
use crate::{SpanId, TraceContext, TraceId};

#[test]
fn ids_are_random_in_every_bit() {
    let ids = || {
        let ids = (0..100).map(|_| (TraceId::generate(), SpanId::generate()));
        ids.collect::<Vec<_>>()
    };
    let mut all = ids();
    all.extend(
        thread::spawn(ids)
            .join()
            .expect("generate() should not panic"),
    );
    let (mut traces, mut spans) = ((0, u128::MAX), (0, u64::MAX));
    for (trace, span) in &all {
        traces = (traces.0 | trace.0, traces.1 & trace.0);
        spans = (spans.0 | span.0, spans.1 & span.0);
    }
    let rule = "Every bit of an id must be random, so among 200 ids each bit must be 1 in some and 0 in others. (1.3)";
    let constant = [
        ("TraceId", !traces.0 | traces.1),
        ("SpanId", u128::from(!spans.0 | spans.1)),
    ];
    for (id, bits) in constant {
        let action = format!("the bits that are the same in all results of {id}::generate()");
        check_text(&action, format!("{bits:#x}"), "0x0", rule);
    }
    let traces: HashSet<TraceId> = all.iter().map(|(trace, _)| *trace).collect();
    let spans: HashSet<SpanId> = all.iter().map(|(_, span)| *span).collect();
    check_eq(
        "the numbers of distinct trace ids and distinct span ids, when two threads generate 200 of each",
        (traces.len(), spans.len()),
        (200, 200),
        "Ids must be random, so no two may be equal, even if they come from different threads. (1.3)",
    );
    let parts = || {
        Vec::from_iter((0..MANY).flat_map(|_| {
            let root = TraceContext::new_root();
            [
                (root.trace_id.0 >> 64) as u64,
                root.trace_id.0 as u64,
                root.span_id.0,
                root.child().span_id.0,
            ]
        }))
    };
    let threads = [thread::spawn(parts), thread::spawn(parts)];
    let parts: HashSet<u64> = threads
        .into_iter()
        .flat_map(|thread| thread.join().unwrap_or_default())
        .collect();
    check_eq(
        "the number of distinct span ids and halves of trace ids, among many roots and their children on two threads",
        parts.len(),
        8 * MANY,
        "Every byte of a new trace id or span id must be random, so no 64-bit value should occur twice. (1.3)",
    );
}

#[derive(Debug, Clone)]
enum Call {
    WriteTrace(u128),
    WriteSpan(u64),
    ReadTrace(String),
    ReadSpan(String),
}

testbed::sides!("ids_side.rs");

fn calls() -> BoxedStrategy<Vec<Call>> {
    let insert = &[
        "", "0", "+", "-", "_", " ", "g", "/", ":", "`", "\n", "é", "１", "0x",
    ];
    let text = |count: usize| {
        let edges = select(vec![
            "0".repeat(count),
            "f".repeat(count),
            format!("{:0<count$}", 8),
        ]);
        damaged(prop_oneof![9 => digits(count), 3 => edges], insert)
    };
    let call = prop_oneof![
        1 => (any::<u128>(), 0..128).prop_map(|(id, zeros)| Call::WriteTrace(id >> zeros)),
        1 => (any::<u64>(), 0..64).prop_map(|(id, zeros)| Call::WriteSpan(id >> zeros)),
        3 => prop_oneof![4 => text(32), 1 => text(16)].prop_map(Call::ReadTrace),
        3 => prop_oneof![4 => text(16), 1 => text(32)].prop_map(Call::ReadSpan),
    ];
    vec(call, 1..16)
}

#[test]
fn ids_are_written_and_read_as_by_the_reference() {
    testbed::compare_sides!("ids", 150, calls, Ids);
}
