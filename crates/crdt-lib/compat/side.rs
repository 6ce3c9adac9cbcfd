// The former name of the three files that `sides.rs` includes, for older overlays.
// As in the release, its `impl`s conflict with theirs, so a suite can have only one of the two.

use super::super::replicas;

pub use adapter::side::{
    Content, Document, Elements, Growing, GrowingSet, MapOfCounters, MapOfMaps, MapOfRegisters,
    MapOfSets, Puts, Register, Set, braces,
};

/// Puts today's side at the depth from which it finds `replicas`.
mod adapter {
    pub mod side {
        use super::super::api;
        include!("basic_side.rs");
        include!("maps_side.rs");
        include!("documents_side.rs");
    }
}
