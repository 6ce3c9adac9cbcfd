//! The two sides of each comparison: the reference's types and the submission's.

testbed::sides!(pub(crate) "side.rs", "maps_side.rs", "documents_side.rs");
