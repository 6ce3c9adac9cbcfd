//! Ordinary values mixed with those that code tends to treat specially: empty, zero, maximal and non-ASCII.
//!
//! Use them wherever the handout allows any value. A failure is shown with ordinary values if these cause one too, and
//! otherwise says that they do not.

use super::{BoxedStrategy, Strategy, plainness, prop_oneof, select, typed};

/// Some of these become equal when they are cut to 8, 16 or 32 bits or stored in an `f64`, and negative in an `i64`.
pub const NUMBERS: [u64; 10] = [
    0,
    1,
    256,
    1 << 16,
    1 << 32,
    (1 << 32) + 1,
    1 << 53,
    (1 << 53) + 1,
    1 << 63,
    u64::MAX,
];

/// Some of these become equal when they are trimmed, folded to lower case or split at a separator.
pub const TEXTS: [&str; 10] = [
    "",
    " ",
    "a",
    "A",
    "a ",
    "a/b",
    "a:b",
    "a\n\"\\\0",
    "é",
    "节点🦀",
];

/// Empty, zero, not UTF-8, and a line break.
pub const BYTES: [&[u8]; 4] = [b"", b"\0", b"\xff\xfe\0", b"\r\n"];

/// Three times in four a value of `ordinary`, and otherwise one of `edges`.
pub fn or<S>(ordinary: S, edges: Vec<S::Value>) -> BoxedStrategy<S::Value>
where
    S: Strategy<Value: Clone>,
{
    let ordinary = ordinary.boxed();
    let edges = typed(plainness::unusual(select(edges).0, 1));
    let mixed = prop_oneof![3 => ordinary.clone(), 1 => edges];
    typed(plainness::by_level(vec![ordinary.0, mixed.0]))
}

/// Values of `unusual`, for a test whose every run has some, such as the ids of its nodes. After a failure the search is
/// repeated with each of the `plainer` strategies, in their order, and the first one that fails too is reported.
#[must_use]
pub fn with_plainer<T>(
    unusual: BoxedStrategy<T>,
    plainer: Vec<BoxedStrategy<T>>,
) -> BoxedStrategy<T> {
    let mut levels: Vec<_> = plainer.into_iter().map(|level| level.0).collect();
    levels.push(plainness::unusual(unusual.0, levels.len()));
    typed(plainness::by_level(levels))
}

/// A value of `ordinary`, or `max`, or one of the [`NUMBERS`] below it.
pub fn number(ordinary: impl Strategy<Value = u64>, max: u64) -> BoxedStrategy<u64> {
    let below = NUMBERS.into_iter().filter(|number| *number < max);
    or(ordinary.boxed(), below.chain([max]).collect())
}

/// One of `ordinary` or of the [`TEXTS`].
#[must_use]
pub fn text(ordinary: &[&'static str]) -> BoxedStrategy<&'static str> {
    or(select(ordinary.to_vec()), TEXTS.to_vec())
}

/// A value of `ordinary`, or one of the [`BYTES`].
pub fn bytes(ordinary: impl Strategy<Value = Vec<u8>>) -> BoxedStrategy<Vec<u8>> {
    or(ordinary.boxed(), BYTES.map(<[u8]>::to_vec).to_vec())
}
