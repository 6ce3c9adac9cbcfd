//! The two sides of each comparison: the reference's types and the submission's.

testbed::sides!(pub(crate) "basic_side.rs", "maps_side.rs", "documents_side.rs");
