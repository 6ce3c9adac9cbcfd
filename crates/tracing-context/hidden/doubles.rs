//! The carrier, exporter, clock and sampler that comparisons use, in one version for each side.

testbed::sides!(pub(super) "doubles_side.rs");
