//! The fault campaign: two-phase commit, three-phase commit, and sagas.

mod sagas;
mod three_phases;
mod two_phases;

use testbed::campaign::Campaign;

#[test]
fn transactions_survive_the_faults_of_their_handout() {
    Campaign::new(include_str!("../../README.md"))
        .scenario("two phases", 450, two_phases::scenario)
        .scenario("three phases", 600, three_phases::scenario)
        .scenario("sagas", 600, sagas::scenario)
        .run();
}
