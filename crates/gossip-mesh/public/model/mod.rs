//! Checks the essential rules in seeded random runs of one member, m1. The hidden tests make the
//! same checks with other seeds.
//!
//! `driver` makes the calls that `inputs` draws, and records them as `events`. The checks are in
//! `probes`, `claims`, `news` and `load`. Only `recovery` runs a whole `cluster`. Member `n` is
//! called `m<n>`, and listens at port `n`.

pub mod actions;
pub mod claims;
pub mod cluster;
pub mod driver;
pub mod events;
mod inputs;
pub mod load;
pub mod names;
pub mod news;
pub mod probes;
mod random;
pub mod recovery;
