//! The roles on a network, an instance and a log, under the faults of the handout.

mod in_memory;
mod roles;

use testbed::campaign::Campaign;

#[test]
fn the_guarantees_hold_under_the_faults_of_the_handout() {
    Campaign::new(include_str!("../../README.md"))
        .scenario("roles", 400, roles::run)
        .scenario("instance", 300, in_memory::instance)
        .scenario("log", 300, in_memory::log)
        .run();
}
