//! Checks that a brief violation is reported, wherever in a run it happens.
//!
//! Two invariants always break together, so that a check which stops at the first violation fails
//! in any order.

use std::collections::{BTreeSet, HashMap};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use testbed::lock;

use super::lab::{Lab, Nesting};
use super::{check_eq, fault, give_turns, lasting, ms, on, quiet_network, scenario, untraced};
use crate::{
    ChaosConfig, ClockSimulator, FaultType, Invariant, InvariantViolation, ProcessState,
    ScenarioBuilder, SimNode, SimulationMode,
};

const INVARIANTS: [&str; 2] = ["one", "two"];

#[derive(Debug, Clone, Copy, PartialEq)]
pub(super) enum When {
    BeforeFirstStep,
    WithoutAnyStep,
    AfterLastStep,
    BetweenActions,
    AfterInjection,
    AfterRemoval,
    DuringAction,
    DuringWait,
    DuringWaitAfterFaultExpires,
}

pub(super) const AROUND_STEPS: [When; 6] = [
    When::BeforeFirstStep,
    When::WithoutAnyStep,
    When::AfterLastStep,
    When::BetweenActions,
    When::AfterInjection,
    When::AfterRemoval,
];
pub(super) const DURING_STEPS: [When; 3] = [
    When::DuringAction,
    When::DuringWait,
    When::DuringWaitAfterFaultExpires,
];

/// An invariant that is violated while its flag is set, and while its node is `Paused`.
struct Healthy {
    name: &'static str,
    node: SimNode,
    is_broken: Arc<Mutex<bool>>,
}

impl Invariant for Healthy {
    fn check(&self) -> Result<(), InvariantViolation> {
        if self.node.state() != ProcessState::Paused && !*lock(&self.is_broken) {
            return Ok(());
        }
        Err(InvariantViolation {
            invariant: self.name.to_string(),
            message: "the node is not healthy".to_string(),
            context: HashMap::new(),
        })
    }

    fn name(&self) -> &str {
        self.name
    }
}

fn steps(when: When) -> ScenarioBuilder {
    // The node counts as `Paused` only once the crash has ended.
    let crash = fault("crash", FaultType::ProcessCrash, on("a"));
    let pause = fault("pause", FaultType::ProcessPause, on("a"));
    match when {
        When::BeforeFirstStep => scenario().action("restore"),
        When::WithoutAnyStep => scenario(),
        When::AfterLastStep => scenario().action("break"),
        When::BetweenActions => scenario().action("break").action("restore"),
        When::AfterInjection => scenario().inject(pause).remove_fault("pause"),
        When::AfterRemoval => scenario()
            .inject(crash)
            .inject(pause)
            .remove_fault("crash")
            .remove_fault("pause"),
        When::DuringAction => scenario().action("glitch"),
        When::DuringWait => scenario().action("spawn glitch").wait(ms(45)),
        When::DuringWaitAfterFaultExpires => scenario()
            .inject(lasting(crash, 5))
            .inject(lasting(pause, 30))
            .wait(ms(35)),
    }
}

/// Registers the invariants and the actions of `steps`, and returns the invariants' flag.
async fn register(lab: &Lab, glitch_time: Duration) -> Arc<Mutex<bool>> {
    let flag = Arc::new(Mutex::new(false));
    for name in INVARIANTS {
        let invariant = Healthy {
            name,
            node: lab.node("a").await,
            is_broken: flag.clone(),
        };
        lab.runner.register_invariant(name, invariant).await;
    }
    for (name, is_broken) in [("break", true), ("restore", false)] {
        lab.action_with(name, flag.clone(), move |flag| async move {
            *lock(&flag) = is_broken;
        })
        .await;
    }

    // A glitch breaks the invariants in the middle of a step, between two checks of real time.
    let glitch = move |(clock, flag): (Arc<ClockSimulator>, Arc<Mutex<bool>>)| async move {
        clock.sleep(ms(13)).await;
        *lock(&flag) = true;
        clock.sleep(glitch_time).await;
        *lock(&flag) = false;
    };
    let shared = (lab.clock.clone(), flag.clone());
    lab.action_with("glitch", shared.clone(), glitch).await;
    lab.action_with("spawn glitch", shared, move |shared| {
        tokio::spawn(glitch(shared));
        async {}
    })
    .await;
    flag
}

/// Violates the invariants at each of these moments and in each kind of nested step, with one run
/// for each case.
pub(super) async fn check_reported(mode: SimulationMode, moments: &[When]) {
    let config = ChaosConfig {
        mode,
        ..untraced(1)
    };
    let lab = Lab::with(config, quiet_network(), 1.0, &["a"]).await;
    let glitch_time = match mode {
        SimulationMode::Simulated => Duration::from_nanos(1),
        // This spans two of the checks, which come at least every 10 ms.
        SimulationMode::RealTime => ms(25),
    };
    // Neither a run without invariants nor a cancelled one may switch off later checks.
    lab.run(scenario()).await;
    let flag = register(&lab, glitch_time).await;
    lab.run_and_cancel(scenario().action("break")).await;
    give_turns().await;

    for nesting in Nesting::ALL {
        let nesting = nesting.or_top_level().await;
        for &when in moments {
            *lock(&flag) = matches!(when, When::BeforeFirstStep | When::WithoutAnyStep);
            let report = lab.run(nesting.wrap(&lab, steps(when)).await).await;

            let violations = report.invariant_violations.iter();
            let names: BTreeSet<_> = violations.map(|found| found.invariant.as_str()).collect();
            check_eq(
                &format!(
                    "success and the violated invariants, when two invariants \
                     are violated only {when:?} (in {mode:?} mode without tracing, on a reused \
                     runner, nesting: {nesting:?})"
                ),
                (report.success, names),
                (false, INVARIANTS.into()),
                "All invariants are checked throughout each run, and even a brief violation stays \
                 in the report. (1.10)",
            );
        }
    }
}
