//! Criterion "quorums": which read quorums overlap with which write quorums.

use std::fmt;

use testbed::strategy::{BoxedStrategy, Strategy, prop_oneof, vec};
use testbed::{Step, View, lockstep_with};

use super::reference;
use crate::QuorumConfig;

const OVERLAP: &str = "Quorums are strongly consistent if R + W > N, and both R and W are between \
    1 and N. (1.3)";
const STRONG: &str = "`strong(n)` must return the smallest read and write quorums that are equal \
    in size and overlap. (1.3)";
const AVAILABLE: &str = "With `available(n)`, reads and writes wait for only one node, so R and W \
    are both 1. (1.2)";

#[derive(Clone)]
enum Call {
    IsStronglyConsistent { n: u32, w: u32, r: u32 },
    Strong(u32),
    Available(u32),
}

impl fmt::Debug for Call {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match *self {
            Call::IsStronglyConsistent { n, w, r } => {
                write!(
                    f,
                    "QuorumConfig {{ n: {n}, w: {w}, r: {r} }}.is_strongly_consistent()"
                )
            }
            Call::Strong(n) => write!(f, "QuorumConfig::strong({n})"),
            Call::Available(n) => write!(f, "QuorumConfig::available({n})"),
        }
    }
}

/// Generates cluster sizes: mostly small ones, but some up to half the range of a `u32`.
fn nodes() -> BoxedStrategy<u32> {
    prop_oneof![8 => 1..10_u32, 1 => 1..=i32::MAX as u32]
}

/// A quorum size near 0, n / 2 or n, where off-by-one errors show.
#[derive(Debug)]
struct QuorumSize {
    halves: u32,
    offset: u32,
}

impl QuorumSize {
    fn generate() -> BoxedStrategy<Self> {
        (0..3_u32, 0..5_u32).prop_map(|(halves, offset)| Self { halves, offset })
    }

    fn in_cluster(&self, n: u32) -> u32 {
        let boundary = n / 2 * self.halves;
        // Shift down a little, so that the sizes fall on both sides of the boundary.
        (boundary + self.offset).saturating_sub(self.halves)
    }
}

fn calls() -> BoxedStrategy<Vec<Call>> {
    let sizes = (nodes(), QuorumSize::generate(), QuorumSize::generate());
    let is_consistent = sizes.prop_map(|(n, w, r)| Call::IsStronglyConsistent {
        n,
        w: w.in_cluster(n),
        r: r.in_cluster(n),
    });
    vec(is_consistent, 1..10)
}

fn constructor_calls() -> BoxedStrategy<Vec<Call>> {
    let strong = nodes().prop_map(Call::Strong);
    let available = nodes().prop_map(Call::Available);
    vec(prop_oneof![strong, available], 1..10)
}

fn call_both_sides(call: &Call, expected: &mut View, actual: &mut View) -> Step {
    let name = "the result";
    match *call {
        Call::IsStronglyConsistent { n, w, r } => {
            let config = reference::QuorumConfig { n, w, r };
            expected.equal(name, config.is_strongly_consistent(), OVERLAP);
            let config = QuorumConfig { n, w, r };
            actual.equal(name, config.is_strongly_consistent(), OVERLAP);
        }
        Call::Strong(n) => {
            expected.equal(name, reference::QuorumConfig::strong(n), STRONG);
            actual.equal(name, QuorumConfig::strong(n), STRONG);
        }
        Call::Available(n) => {
            expected.equal(name, reference::QuorumConfig::available(n), AVAILABLE);
            actual.equal(name, QuorumConfig::available(n), AVAILABLE);
        }
    }
    Step::Compare
}

#[test]
fn quorums_agree_with_the_reference() {
    testbed::compare("quorums", 500, calls, |calls| {
        lockstep_with(calls, call_both_sides)
    });
}

#[test]
fn strong_and_available_quorums_agree_with_the_reference() {
    testbed::compare("constructors", 100, constructor_calls, |calls| {
        lockstep_with(calls, call_both_sides)
    });
}
