//! Compares the reference's types with a model that keeps every change, and a tombstone for every
//! removal.

mod model;

use model::Tombstones;
use model::replicas::{agree, converge};
use model::sides::maps::{
    Content, Document, Growing, GrowingSet, MapOfCounters, MapOfMaps, MapOfRegisters, MapOfSets,
    Register, Set,
};

#[test]
fn types_without_tombstones_show_the_same_as_with_them() {
    agree::<Tombstones<Growing>, Growing>("counters");
    agree::<Tombstones<Register>, Register>("registers");
    agree::<Tombstones<Set>, Set>("sets");
    agree::<Tombstones<MapOfCounters>, MapOfCounters>("maps_of_counters");
    agree::<Tombstones<MapOfRegisters>, MapOfRegisters>("maps_of_registers");
    agree::<Tombstones<MapOfSets>, MapOfSets>("maps_of_sets");
    agree::<Tombstones<MapOfMaps>, MapOfMaps>("maps_of_maps");
}

#[test]
fn all_types_converge() {
    converge::<GrowingSet>("growing_sets");
    converge::<Document>("documents");
    converge::<Content<MapOfSets>>("content_of_maps");
    converge::<MapOfRegisters>("maps_of_registers");
    converge::<MapOfMaps>("maps_of_maps");
}
