//! Turns a history into a scenario, and runs it.

use std::sync::Arc;
use std::time::Duration;

use test_kit::Run;

use super::super::super::version::{can_see_losses, look, observe};
use super::super::setup::new_runner;
use super::rules::check_findings;
use super::steps::{Episode, Settings};
use crate::FaultType::{ClockSkew, NetworkDrop};
use crate::{FaultSpec, FaultTarget, NetworkSimulator, ScenarioBuilder};

pub(super) async fn play(
    settings: &Settings,
    episodes: &[Episode],
    run: &Run,
) -> Result<(), String> {
    let mut scenario = ScenarioBuilder::new("history");
    let mut expected = Vec::new();
    let mut place = 0;
    // One more fault shows whether the last one has ended.
    let last = Episode {
        pause: Duration::ZERO,
        kind: ClockSkew(60_000),
        duration: None,
        is_removed: false,
        stride: 1,
    };
    let can_see_losses = can_see_losses(settings.mode).await;
    let is_visible = |it: &&Episode| can_see_losses || !matches!(it.kind, NetworkDrop(_));
    for (number, episode) in episodes
        .iter()
        .filter(is_visible)
        .chain([&last])
        .enumerate()
    {
        if !episode.pause.is_zero() {
            run.step(format!("wait for {:?}", episode.pause));
            scenario = scenario.wait(episode.pause);
        }
        place = (place + 2 * episode.stride) % settings.nodes.len();
        let targets = &settings.nodes[place..place + 2];
        let id = format!("fault-{number}");
        let spec = FaultSpec {
            id: id.clone(),
            fault_type: episode.kind.clone(),
            target: FaultTarget::Nodes(targets.iter().copied().map(String::from).collect()),
            duration: episode.duration,
            probability: 1.0,
        };
        run.step(format!(
            "inject {id}, {:?} on {targets:?} with the duration {:?}, and look",
            episode.kind, episode.duration
        ));
        scenario = look(scenario.inject(spec));
        expected.push(targets.to_vec());

        if episode.is_removed {
            run.step(format!("remove {id}"));
            scenario = scenario.remove_fault(id);
        } else if let Some(duration) = episode.duration {
            // The fault falls due during the first wait, or exactly at its end.
            let first = episode.stride as u32 * duration;
            let rest = 2 * duration;
            run.step(format!("wait for {first:?}, and twice for {rest:?}"));
            scenario = scenario.wait(first).wait(rest).wait(rest);
        }
    }

    let network = Arc::new(NetworkSimulator::new(settings.config.clone(), Some(42)));
    let (runner, clock) = new_runner(settings.mode, Arc::clone(&network));
    let found = observe(&runner, network, clock, settings.nodes, scenario.build()).await?;
    check_findings(&expected, found)
}
