//! Tests the given item that the syllabus names. Its graded scenarios are in `public/`.

use time_and_clocks::LamportClock;

#[test]
fn test_lamport_limitation() {
    assert!(LamportClock::limitation_example().contains("does not imply"));
}
