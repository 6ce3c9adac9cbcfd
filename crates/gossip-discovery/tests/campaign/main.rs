//! Tests the reference under every fault that its handout allows.

mod averages;
mod keys;
mod members;
#[path = "../../hidden/poll.rs"]
mod poll;
mod rounds;

use testbed::campaign::Campaign;

#[test]
fn the_guarantees_hold_under_the_faults_of_the_handout() {
    Campaign::new(include_str!("../../README.md"))
        .scenario("keys", 250, keys::run)
        .scenario("members", 30, members::run)
        .scenario("averages", 100, averages::run)
        .run();
}
