//! The fault campaign: a client's bounds, a steered clock, and three hybrid clocks.

mod bounds;
mod hybrid;
mod machine;
mod network;
mod steering;

use testbed::campaign::Campaign;

use bounds::Pauses;

#[test]
fn the_clocks_survive_the_faults_of_their_handout() {
    Campaign::new(include_str!("../../README.md"))
        .scenario("first bounds", 900, |faults| {
            bounds::scenario(faults, 1, Pauses::Never)
        })
        .scenario("bounds", 400, |faults| {
            bounds::scenario(faults, 10, Pauses::Never)
        })
        .scenario("bounds with pauses", 300, |faults| {
            bounds::scenario(faults, 10, Pauses::Allowed)
        })
        .scenario("steered clock", 200, steering::scenario)
        .scenario("hybrid clocks", 200, hybrid::scenario)
        .run();
}
