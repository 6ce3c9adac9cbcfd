//! Runs random scenarios, and checks that each fault affects its targets, and no other node, until
//! it ends.

mod cluster;
mod rules;
mod steps;

use std::ops::Range;

use self::cluster::play;
pub(crate) use self::rules::check_findings;
pub(crate) use self::steps::MINUTE;
use self::steps::Settings;
use super::runtime::{for_histories, require};
use super::setup::draw_names;
use crate::NetworkConfig;
use crate::SimulationMode::Simulated;

/// Plays the random histories with these `seeds`.
#[track_caller]
pub(crate) fn check(seeds: Range<u64>) {
    require(async |run| {
        let settings = Settings {
            mode: Simulated,
            nodes: draw_names(run),
            config: NetworkConfig::default(),
        };
        play(&settings, &[], run).await
    });
    for_histories(seeds, steps::draw, play);
}
