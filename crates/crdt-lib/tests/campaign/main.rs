//! Replicas that exchange states and list operations, under the faults of the handout.

mod lists;
#[path = "../model/mod.rs"]
mod model;
mod modelled;
mod replica;

use testbed::campaign::Campaign;

use lists::Traffic;

#[test]
fn the_reference_survives_the_faults_of_its_handout() {
    Campaign::new(include_str!("../../README.md"))
        .scenario("maps", 300, modelled::maps)
        .scenario("values", 60, modelled::values)
        .scenario("list states", 60, |faults| {
            lists::run(faults, Traffic::States)
        })
        .scenario("list operations", 60, |faults| {
            lists::run(faults, Traffic::StatesAndOperations)
        })
        .run();
}
