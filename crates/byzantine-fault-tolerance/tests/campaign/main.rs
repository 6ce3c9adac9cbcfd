//! Groups of four to seven replicas of each protocol, under the faults of the handout.

mod hotstuff;
mod network;
mod pbft;
mod tendermint;

use testbed::campaign::Campaign;

#[test]
fn the_guarantees_hold_under_the_faults_of_the_handout() {
    Campaign::new(include_str!("../../README.md"))
        .scenario("PBFT", 40, pbft::run)
        .scenario("HotStuff", 60, hotstuff::run)
        .scenario("Tendermint", 60, tendermint::run)
        .run();
}
