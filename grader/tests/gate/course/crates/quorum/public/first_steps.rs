//! Enough to start with.
use crate::majority;

/// Section 1.2.
#[test]
fn two_of_three_are_a_majority() {
    assert_eq!(majority(3), 2, "the majority of three");
}
