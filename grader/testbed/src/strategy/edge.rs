//! Ordinary values mixed with those that code tends to treat specially: empty, zero, maximal and
//! non-ASCII.
//!
//! Use them wherever the handout allows any value. A failure is shown with ordinary values if these
//! cause one too, and otherwise names the edge cases that it has.

use super::plainness::{self, Unusual};
use super::untyped::Value;
use super::{BoxedStrategy, Strategy, prop_oneof, select, typed};

/// Numbers that collide when truncated to 8, 16 or 32 bits or stored in an `f64`, or that turn
/// negative in an `i64`.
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

/// Strings that collide when they are trimmed, lowercased or split at a separator.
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

/// Byte strings that are empty, contain a zero, are invalid UTF-8 or form a line break.
pub const BYTES: [&[u8]; 4] = [b"", b"\0", b"\xff\xfe\0", b"\r\n"];

/// Draws from `ordinary` three times out of four, and otherwise picks one of the `edges`.
pub fn or<S>(ordinary: S, edges: Vec<S::Value>) -> BoxedStrategy<S::Value>
where
    S: Strategy<Value: Clone>,
{
    let ordinary = ordinary.boxed();
    let describe = |edge: &Value| Unusual::Value(format!("{:?}", edge.get::<S::Value>()));
    let edges = typed(plainness::unusual(select(edges).0, 1, describe));
    let mixed = prop_oneof![3 => ordinary.clone(), 1 => edges];
    typed(plainness::by_level(vec![ordinary.0, mixed.0]))
}

/// Draws from `unusual`, for values that every run needs, such as node ids. After a failure, the
/// search is repeated with each `plainer` strategy in turn, and the first that also fails is
/// reported.
#[must_use]
pub fn with_plainer<T>(
    unusual: BoxedStrategy<T>,
    plainer: Vec<BoxedStrategy<T>>,
) -> BoxedStrategy<T> {
    let mut levels: Vec<_> = plainer.into_iter().map(|level| level.0).collect();
    let unusual = plainness::unusual(unusual.0, levels.len(), |_| Unusual::Input);
    levels.push(unusual);
    typed(plainness::by_level(levels))
}

/// Mixes `ordinary` values with `max` and the [`NUMBERS`] below it.
pub fn number(ordinary: impl Strategy<Value = u64>, max: u64) -> BoxedStrategy<u64> {
    let below = NUMBERS.into_iter().filter(|number| *number < max);
    or(ordinary.boxed(), below.chain([max]).collect())
}

/// Mixes the `ordinary` strings with the [`TEXTS`].
#[must_use]
pub fn text(ordinary: &[&'static str]) -> BoxedStrategy<&'static str> {
    or(select(ordinary.to_vec()), TEXTS.to_vec())
}

/// Mixes `ordinary` values with the [`BYTES`].
pub fn bytes(ordinary: impl Strategy<Value = Vec<u8>>) -> BoxedStrategy<Vec<u8>> {
    or(ordinary.boxed(), BYTES.map(<[u8]>::to_vec).to_vec())
}
