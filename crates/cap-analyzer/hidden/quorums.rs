//! Criterion "quorums": which read quorums overlap with which write quorums.

use std::fmt;

use testbed::strategy::{BoxedStrategy, Strategy, prop_oneof, vec};
use testbed::{Step, lockstep_with};

use super::reference;
use crate::QuorumConfig;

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

fn nodes() -> BoxedStrategy<u32> {
    prop_oneof![8 => 1..10_u32, 1 => 1..=i32::MAX as u32]
}

fn calls() -> BoxedStrategy<Vec<Call>> {
    // Pick quorum sizes near 0, n / 2 or n.
    let size = || (0..3_u32, 0..5_u32);
    let sizes = (nodes(), size(), size()).prop_map(|(n, w, r)| {
        let size = |(part, more): (u32, u32)| (n / 2 * part + more).saturating_sub(part);
        Call::IsStronglyConsistent {
            n,
            w: size(w),
            r: size(r),
        }
    });
    let call = prop_oneof![
        6 => sizes,
        1 => nodes().prop_map(Call::Strong),
        1 => nodes().prop_map(Call::Available),
    ];
    vec(call, 1..10)
}

#[test]
fn quorums_agree_with_the_reference() {
    testbed::compare("quorums", 500, calls, |calls| {
        lockstep_with(calls, |call, right, found| {
            match *call {
                Call::IsStronglyConsistent { n, w, r } => {
                    let rule = "Quorums are strongly consistent if R + W > N, and both R and W are between 1 and N. (1.3)";
                    let expected = reference::QuorumConfig { n, w, r }.is_strongly_consistent();
                    right.equal("the result", expected, rule);
                    let result = QuorumConfig { n, w, r }.is_strongly_consistent();
                    found.equal("the result", result, rule);
                }
                Call::Strong(n) => {
                    let rule = "`strong(n)` must return the smallest read and write quorums that are equal in \
                        size and overlap. (1.3)";
                    right.equal("the result", reference::QuorumConfig::strong(n), rule);
                    found.equal("the result", QuorumConfig::strong(n), rule);
                }
                Call::Available(n) => {
                    let rule = "With `available(n)`, reads and writes wait for only one node, so R and W are both 1. (1.2)";
                    right.equal("the result", reference::QuorumConfig::available(n), rule);
                    found.equal("the result", QuorumConfig::available(n), rule);
                }
            }
            Step::Compare
        })
    });
}
