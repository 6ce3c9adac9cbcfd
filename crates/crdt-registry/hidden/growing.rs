//! Criterion "growing counter": `GCounter`.

use super::replicas::{agree, reference_side, submission_side};
use super::world::Kind;

#[test]
fn growing_counters_agree_with_the_reference() {
    agree::<reference_side::Growing, submission_side::Growing>("growing", Kind::GCounter);
}
