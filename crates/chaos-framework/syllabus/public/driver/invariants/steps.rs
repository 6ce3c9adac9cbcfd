//! The settings and the calls of a runner's history, and how they are drawn.

use std::time::Duration;

use test_kit::Run;

use super::super::super::version::RUNS_CHECK_ALL;
use crate::ChaosStep;
use crate::SimulationMode::{self, RealTime, Simulated};

/// Each check starts a thread, so a history has at most this many steps.
const MAX_STEPS: usize = 120;
pub(super) const NAMES: [&str; 4] = ["sum", "sum2", "leader", "order"];

#[derive(Debug)]
pub(super) struct Settings {
    pub mode: SimulationMode,
    /// Whether the `name` of all invariants is the same, as it may be for those of one type.
    pub share_a_name: bool,
}

#[derive(Clone)]
pub(super) enum Call {
    Register(&'static str),
    SetHealth(&'static str, Health),
    Run(Vec<ChaosStep>),
    CheckAll,
}

impl Call {
    /// Returns the simplest call that must notice any broken invariant.
    pub fn check_all() -> Self {
        if RUNS_CHECK_ALL {
            Self::Run(Vec::new())
        } else {
            Self::CheckAll
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum Health {
    Holds,
    Broken,
    /// The invariant holds again after its next check.
    BrokenOnce,
}

pub(super) fn draw(run: &Run) -> (Settings, Vec<Call>) {
    let settings = Settings {
        mode: run.pick(&[Simulated, RealTime]),
        share_a_name: run.chance(33),
    };
    let mut calls = run.history(10, || {
        let name = run.pick(&NAMES);
        let healths = [Health::Holds, Health::Broken, Health::BrokenOnce];
        match run.number(1..=10) {
            1..=3 => Call::Register(name),
            4..=6 => Call::SetHealth(name, run.pick(&healths)),
            7..=9 => Call::Run(draw_steps(run, 2)),
            _ => Call::check_all(),
        }
    });
    // Most calls have no effect until an invariant is registered.
    calls.splice(..0, NAMES[..2].iter().copied().map(Call::Register));
    calls.truncate(MAX_STEPS);
    // A long run goes on after its only failed check.
    if run.seed() % 30 == 7 {
        let [first, second, ..] = NAMES;
        let rest = ChaosStep::Loop {
            count: 1100,
            steps: vec![ChaosStep::CheckInvariant(second.to_owned())],
        };
        let start = [
            Call::Register(first),
            Call::Register(second),
            Call::SetHealth(first, Health::BrokenOnce),
            Call::Run(vec![ChaosStep::CheckInvariant(first.to_owned()), rest]),
        ];
        calls.splice(..0, start);
    }
    (settings, calls)
}

/// Draws steps that are nested at most `depth` times.
fn draw_steps(run: &Run, depth: u32) -> Vec<ChaosStep> {
    let draw_step = |_| match run.number(1..=if depth == 0 { 4 } else { 6 }) {
        1..=3 => ChaosStep::CheckInvariant(run.pick(&NAMES).to_owned()),
        4 => ChaosStep::Wait(Duration::from_millis(1)),
        5 => ChaosStep::Parallel(draw_steps(run, depth - 1)),
        _ => ChaosStep::Loop {
            count: run.pick(&[1, 2]),
            steps: draw_steps(run, depth - 1),
        },
    };
    (0..run.number(1..=3)).map(draw_step).collect()
}
