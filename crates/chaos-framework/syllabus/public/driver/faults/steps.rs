//! The settings and the faults of a scenario, and how they are drawn.

use std::time::Duration;

use test_kit::Run;

use super::super::setup::{draw_config, draw_names};
use crate::FaultType::{self, ClockSkew, NetworkDrop, NetworkLatency, NetworkPartition};
use crate::LatencyConfig::Fixed;
use crate::NetworkConfig;
use crate::PartitionType::{AsymmetricAtoB, AsymmetricBtoA, Bidirectional};
use crate::SimulationMode::{self, RealTime, Simulated};

pub(crate) const MINUTE: Duration = Duration::from_secs(60);
/// Each look at the nodes may start a thread, so a history has at most this many faults.
const MAX_EPISODES: usize = 30;

#[derive(Debug)]
pub(super) struct Settings {
    pub mode: SimulationMode,
    /// Each fault targets a pair of these nodes: the first two, the next two or the last two.
    pub nodes: &'static [&'static str],
    pub config: NetworkConfig,
}

/// A fault from its injection to its end. The next one begins only after that.
#[derive(Clone)]
pub(super) struct Episode {
    /// The time that passes before the injection.
    pub pause: Duration,
    pub kind: FaultType,
    pub duration: Option<Duration>,
    pub is_removed: bool,
    /// The targets are this many pairs of nodes further than those of the previous fault. The
    /// first wait for the fault's end also lasts this many times its `duration`.
    pub stride: usize,
}

pub(super) fn draw(run: &Run) -> (Settings, Vec<Episode>) {
    let mode = run.pick(&[Simulated, Simulated, RealTime]);
    let settings = Settings {
        mode,
        nodes: draw_names(run),
        config: draw_config(run),
    };
    let mut episodes = run.history(3, || {
        let kind = run.pick(&[
            NetworkPartition(Bidirectional),
            NetworkPartition(run.pick(&[AsymmetricAtoB, AsymmetricBtoA])),
            NetworkLatency(Fixed(MINUTE)),
            NetworkDrop(1.0),
            ClockSkew(run.pick(&[60_000, 1 << 33])),
        ]);
        // A runner may measure real time with a clock that the tests cannot pause. The probe for
        // losses has a clock of its own.
        let has_time = mode == Simulated && !matches!(kind, NetworkDrop(_));
        let duration = (has_time && run.chance(60)).then(|| run.pick(&[1, 3]) * MINUTE);
        Episode {
            pause: u32::from(mode == Simulated) * run.pick(&[0, 0, 1, 7]) * MINUTE,
            kind,
            duration,
            is_removed: duration.is_none() || run.chance(30),
            stride: run.number(1..=2),
        }
    });
    episodes.truncate(MAX_EPISODES);
    (settings, episodes)
}
