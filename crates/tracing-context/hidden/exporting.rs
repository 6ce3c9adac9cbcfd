//! Generates calls on a tracer whose backend is sometimes down, for `delivery` and `outage`.

use std::fmt;

use testbed::strategy::{BoxedStrategy, Just, Strategy, any, prop_oneof, select, vec};

/// One step of a comparison. Spans are numbered in the order in which they end.
#[derive(Clone)]
pub(super) enum Call {
    /// Sets `max_batch` and `max_buffer`.
    WithBatching(usize, usize),
    /// Ends this many spans.
    EndSpans(usize),
    Flush,
    /// The backend accepts some calls, then refuses some. Meanwhile, spans end and the tracer is
    /// flushed. Afterwards the backend is up, and the tracer is flushed once more.
    Outage {
        first_accepts: usize,
        then_refuses: usize,
        spans: usize,
        flushes: usize,
        /// The backend is down until the spans have ended, so that a flush finds several batches
        /// however fast the tracer's thread is.
        piles_up: bool,
    },
    /// The backend stays down until the buffer has overflowed by this many spans.
    OutageAndTooManySpans(usize),
    Shutdown,
    Drop,
}

impl fmt::Debug for Call {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match *self {
            Self::WithBatching(batch, buffer) => write!(f, "with_batching({batch}, {buffer})"),
            Self::EndSpans(spans) => write!(f, "{spans} spans end"),
            Self::Flush => write!(f, "flush()"),
            Self::Outage {
                first_accepts,
                then_refuses,
                spans,
                flushes,
                piles_up,
            } => {
                let backend = format!(
                    "the backend accepts {first_accepts} batches and then refuses \
                        {then_refuses}"
                );
                match piles_up {
                    true => write!(
                        f,
                        "the backend is down; {spans} spans end; flush(); {backend}"
                    )?,
                    false => write!(f, "{backend}; {spans} spans end")?,
                }
                write!(f, "; {flushes} x flush(); the backend is up; flush()")
            }
            Self::OutageAndTooManySpans(spans) => write!(
                f,
                "the backend is down; max_buffer + {spans} spans end; flush(); the backend is up; \
                 flush()"
            ),
            Self::Shutdown => write!(f, "shutdown()"),
            Self::Drop => write!(f, "the tracer is dropped"),
        }
    }
}

testbed::sides!(pub(super) "exporting_side.rs", with doubles);

/// Starts each list of calls with one of these pairs of `max_batch` and `max_buffer`.
fn with_limits(
    limits: Vec<(usize, usize)>,
    calls: impl Strategy<Value = Vec<Call>>,
) -> BoxedStrategy<Vec<Call>> {
    (select(limits), calls).prop_map(|((batch, buffer), mut calls)| {
        calls.insert(0, Call::WithBatching(batch, buffer));
        calls
    })
}

/// Generates calls that usually end with a shutdown or a drop. There are no outages, because a
/// shutdown that waits out its pause would make the comparison too slow.
pub(super) fn until_closed() -> BoxedStrategy<Vec<Call>> {
    // The larger counts are around the default batch size of 512.
    let spans = prop_oneof![4 => 0..12_usize, 1 => 510..600_usize];
    let call = prop_oneof![2 => spans.prop_map(Call::EndSpans), 1 => Just(Call::Flush)];
    let closing = vec(
        select(vec![
            Call::Shutdown,
            Call::Shutdown,
            Call::Drop,
            Call::EndSpans(2),
            Call::Flush,
        ]),
        1..5,
    );
    let calls = (vec(call, 1..5), closing).prop_map(|(calls, closing)| [calls, closing].concat());
    with_limits(
        vec![(1, 5_000), (3, 5_000), (4, 5_000), (512, 10_000)],
        calls,
    )
}

/// Generates calls with outages. If `overflows` is set, some of them overflow the buffer.
pub(super) fn with_outages(overflows: bool) -> BoxedStrategy<Vec<Call>> {
    let outage = (
        0..4_usize,
        select(vec![1, 2, 3, 1_000]),
        1..20_usize,
        0..7_usize,
        any::<bool>(),
    );
    let outage =
        outage.prop_map(
            |(first_accepts, then_refuses, spans, flushes, piles_up)| Call::Outage {
                first_accepts,
                then_refuses,
                spans,
                flushes,
                piles_up,
            },
        );

    let overflow = match overflows {
        true => (1..200_usize).prop_map(Call::OutageAndTooManySpans).boxed(),
        false => Just(Call::Flush).boxed(),
    };
    let call = prop_oneof![
        2 => (0..12_usize).prop_map(Call::EndSpans),
        1 => Just(Call::Flush),
        6 => outage,
        1 => overflow,
    ];
    with_limits(vec![(1, 40), (3, 40), (4, 50), (7, 60)], vec(call, 1..12))
}
