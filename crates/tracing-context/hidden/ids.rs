//! Generating, formatting and parsing trace ids and span ids.

use std::collections::HashSet;
use std::thread;

use testbed::strategy::{BoxedStrategy, Strategy, any, prop_oneof, select, vec};
use testbed::{MANY, check_eq, check_text};

use super::header_inputs::{damaged, digits};
use crate::{SpanId, TraceContext, TraceId};

#[test]
fn ids_are_random_in_every_bit() {
    generated_ids_vary("TraceId", u128::MAX, || TraceId::generate().0);
    generated_ids_vary("SpanId", u64::MAX.into(), || SpanId::generate().0.into());
    contexts_never_reuse_random_bits();
}

/// Collects values from two threads, which exposes generators that have the same seed on each.
fn on_two_threads<T: Send>(generate: impl Fn() -> Vec<T> + Sync) -> Vec<T> {
    thread::scope(|scope| {
        let threads = [scope.spawn(&generate), scope.spawn(&generate)];
        threads
            .into_iter()
            .flat_map(|thread| thread.join().expect("generating ids should not panic"))
            .collect()
    })
}

fn generated_ids_vary(type_name: &str, all_bits: u128, generate: fn() -> u128) {
    let ids = on_two_threads(|| (0..100).map(|_| generate()).collect());
    let varying_bits = ids.iter().fold(0, |bits, id| bits | (id ^ ids[0]));
    check_text(
        &format!("the bits that are the same in all results of {type_name}::generate()"),
        format!("{:#x}", all_bits & !varying_bits),
        "0x0",
        "Every bit of an id must be random, so among 200 ids each bit must be 1 in some and 0 in \
         others. (1.3)",
    );

    let distinct: HashSet<&u128> = ids.iter().collect();
    check_eq(
        &format!("the number of distinct results of {type_name}::generate() on two threads"),
        distinct.len(),
        ids.len(),
        "Ids must be random, so no two may be equal, even if they come from different threads. \
         (1.3)",
    );
}

fn contexts_never_reuse_random_bits() {
    let parts_of_new_ids = |_| {
        let root = TraceContext::new_root();
        [
            (root.trace_id.0 >> 64) as u64,
            root.trace_id.0 as u64,
            root.span_id.0,
            root.child().span_id.0,
        ]
    };
    let parts = on_two_threads(|| (0..MANY).flat_map(parts_of_new_ids).collect());
    let distinct: HashSet<&u64> = parts.iter().collect();
    check_eq(
        "the number of distinct span ids and halves of trace ids, among many roots and their \
         children on two threads",
        distinct.len(),
        parts.len(),
        "Every byte of a new trace id or span id must be random, so no 64-bit value should occur \
         twice. (1.3)",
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
            // Only the highest bit is set, which overflows a signed integer.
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
