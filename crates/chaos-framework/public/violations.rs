//! A brief violation of an invariant is reported, wherever in a run it happens.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use rand::RngExt;
use rand::seq::SliceRandom;

use super::cases::{pick, simulate};
use super::model::moments::{AROUND_STEPS, DURING_STEPS, Healthy, When, steps};
use super::rig::{CONFIG, NAMES, Rig};
use crate::SimulationMode::{RealTime, Simulated};
use crate::{ChaosConfig, Invariant, NetworkConfig, ScenarioBuilder};

impl Healthy {
    fn set_broken(&self, is_broken: bool) {
        self.is_broken.store(is_broken, Ordering::SeqCst);
    }
}

#[derive(Debug, Clone, Copy)]
enum Nesting {
    Scenario,
    Loop,
    If,
    Parallel,
}

fn scenario(when: When, nesting: Nesting, node: &str) -> ScenarioBuilder {
    let add_steps = |outer: ScenarioBuilder| outer.include(steps(when, node).build());
    let empty = || ScenarioBuilder::new("brief violation");
    match nesting {
        Nesting::Scenario => add_steps(empty()),
        Nesting::Loop => empty().repeat(1, add_steps),
        Nesting::If => empty().if_("true", add_steps, |otherwise| otherwise),
        Nesting::Parallel => empty().parallel(vec![add_steps(empty()).build().steps]),
    }
}

/// Registers what `scenario` names. A glitch breaks the invariant for `glitch_time`.
async fn register_actions(rig: &Rig, invariant: &Healthy, glitch_time: Duration) {
    rig.runner.register_condition("true", || true).await;
    for (name, is_broken) in [("break", true), ("restore", false)] {
        let invariant = invariant.clone();
        let action = move || {
            invariant.set_broken(is_broken);
            async { Ok(()) }
        };
        rig.runner.register_action(name, action).await;
    }

    let shared = (invariant.clone(), Arc::clone(&rig.clock));
    let glitch = move || {
        let (invariant, clock) = shared.clone();
        async move {
            // The glitch begins well after the check that follows the previous step.
            clock.sleep(Duration::from_millis(13)).await;
            // A task may need several turns to finish its work of one instant.
            for _ in 0..4 {
                tokio::task::yield_now().await;
            }
            invariant.set_broken(true);
            clock.sleep(glitch_time).await;
            invariant.set_broken(false);
            Ok(())
        }
    };
    rig.runner.register_action("glitch", glitch.clone()).await;
    let spawn_glitch = move || {
        tokio::spawn(glitch());
        async { Ok(()) }
    };
    rig.runner
        .register_action("spawn glitch", spawn_glitch)
        .await;
}

/// Section 1.10, hint 2.
#[test_kit::test]
fn a_brief_violation_is_reported_wherever_it_happens() {
    let mut cases = Vec::new();
    for nesting in [
        Nesting::Scenario,
        Nesting::Loop,
        Nesting::If,
        Nesting::Parallel,
    ] {
        cases.extend([(Simulated, nesting), (RealTime, nesting)]);
    }
    simulate(cases, async |(mode, nesting), rng| {
        let glitch_time = match mode {
            Simulated => Duration::from_nanos(1),
            // This spans two of the checks, which come at least every 10 ms.
            RealTime => Duration::from_millis(25),
        };
        let config = ChaosConfig {
            mode,
            enable_tracing: rng.random(),
            ..CONFIG
        };
        let rig = Rig::with(config.clone(), NetworkConfig::default()).await;
        let invariants = [0, 1, 2].map(|index| Healthy {
            name: NAMES[index],
            node: rig.nodes[index].clone(),
            is_broken: Arc::default(),
        });
        for invariant in invariants.clone() {
            rig.runner
                .register_invariant(invariant.name, invariant)
                .await;
        }

        let victim = pick(rng, &invariants);
        register_actions(&rig, &victim, glitch_time).await;
        let mut expected = BTreeSet::from([victim.name()]);
        // An invariant that never holds must not hide the violations of another.
        if rng.random_bool(0.5)
            && let Some(other) = invariants.iter().find(|it| it.name() != victim.name())
        {
            other.set_broken(true);
            expected.insert(other.name());
        }

        let mut runs = [AROUND_STEPS.as_slice(), &DURING_STEPS].concat();
        runs.shuffle(rng);
        for (index, &when) in runs.iter().enumerate() {
            victim.set_broken(when.is_before_the_run());
            let report = rig.run(scenario(when, nesting, victim.name())).await;
            let violations = report.invariant_violations.iter();
            let names: BTreeSet<_> = violations.map(|it| it.invariant.as_str()).collect();
            assert_eq!(
                (report.success, &names),
                (false, &expected),
                "the report should have no success, and should list each invariant \
                 that was violated {when:?} inside the {nesting:?}: invariants are checked \
                 throughout the run (1.10).\n{config:?}, earlier runs: {:?}",
                &runs[..index]
            );
        }
    });
}
