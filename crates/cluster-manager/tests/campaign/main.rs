//! The reference under the faults of its handout.

mod elections;
mod members;

use cluster_manager::LeaderElectionAlgorithm::{Bully, Ring};
use testbed::campaign::Campaign;

#[test]
fn the_guarantees_hold_under_the_faults_of_the_handout() {
    Campaign::new(include_str!("../../README.md"))
        .scenario("bully", 1_000, |faults| elections::run(Bully, faults))
        .scenario("ring", 200, |faults| elections::run(Ring, faults))
        .scenario("members", 30, members::run)
        .run();
}
