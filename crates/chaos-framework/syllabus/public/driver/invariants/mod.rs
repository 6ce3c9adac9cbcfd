//! Breaks invariants and runs scenarios at random. A broken invariant must be noticed, and a run
//! with a failed check is no success.

mod cluster;
mod steps;

use std::ops::Range;

use self::cluster::play;
use self::steps::{Call, Health, Settings};
use super::runtime::{for_histories, require};
use crate::SimulationMode::Simulated;

/// Plays the random histories with these `seeds`.
#[track_caller]
pub(crate) fn check(seeds: Range<u64>) {
    let settings = Settings {
        mode: Simulated,
        share_a_name: false,
    };
    let simplest = [
        Call::Register("sum"),
        Call::SetHealth("sum", Health::Broken),
        Call::check_all(),
    ];
    require(async |run| play(&settings, &simplest, run).await);
    for_histories(seeds, steps::draw, play);
}
