//! Criterion "convergence": replicas that have seen the same changes show the same content.

use testbed::{MANY, check_eq};

use super::replicas::{CONVERGENCE, converge};
use super::sides::submission_side::{
    Content, Growing, GrowingSet, MapOfCounters, MapOfMaps, MapOfRegisters, MapOfSets, Puts,
    Register, Set,
};
use crate::{GCounter, GSet, StateCrdt};

#[test]
fn counters_and_growing_sets_converge() {
    converge::<Growing>("growing_counters_converge");
    converge::<GrowingSet>("growing_sets_converge");
    large_states_are_merged_whole();
}

fn large_states_are_merged_whole() {
    let mut counter = GCounter::new();
    let mut set = GSet::new();
    for number in 0..MANY as u64 {
        counter.inc(number.min(1_100));
        set.add(number);
    }

    let mut other_counter = GCounter::new();
    let mut other_set = GSet::new();
    other_counter.merge(&counter);
    other_set.merge(&set);
    check_eq(
        "the value and the number of elements of new replicas that merged 4,200 increments of \
         1,101 actors, and 4,200 elements",
        (other_counter.read(), other_set.iter().count()),
        (counter.read(), set.iter().count()),
        CONVERGENCE,
    );
}

#[test]
fn registers_and_documents_converge() {
    converge::<Register>("registers_converge");
    converge::<Puts<true>>("documents_converge");
}

#[test]
fn sets_converge() {
    converge::<Set>("sets_converge");
}

#[test]
fn maps_converge() {
    converge::<Content<MapOfSets>>("maps_of_sets_converge");
    converge::<Content<MapOfCounters>>("maps_of_counters_converge");
    converge::<Content<MapOfRegisters>>("maps_of_registers_converge");
    converge::<Content<MapOfMaps>>("maps_of_maps_converge");
}
