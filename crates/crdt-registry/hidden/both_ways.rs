//! Criterion "counter both ways": `PNCounter`.

use super::replicas::{agree, reference_side, submission_side};
use super::world::Kind;

#[test]
fn counters_both_ways_agree_with_the_reference() {
    agree::<reference_side::BothWays, submission_side::BothWays>("both_ways", Kind::PNCounter);
}
