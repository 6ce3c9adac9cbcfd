//! Criterion "scenarios": runs that are refused, or that exceed the limit on steps.

use super::lab::{Lab, check_notes};
use super::{act, check, fault, id, ms, on, quiet_network, scenario, unobserved};
use crate::{ChaosError, FaultSpec, FaultTarget, FaultType, ScenarioBuilder};

#[tokio::test(start_paused = true)]
async fn a_scenario_that_cannot_be_run_does_nothing() {
    let lab = Lab::plain().await;
    lab.runner.register_condition("known", || true).await;
    let invalid = vec![
        scenario().action("unknown"),
        scenario().repeat(0, |never| never.action("unknown")),
        // The name is inside 40 nested loops.
        (0..40).fold(scenario().action("unknown"), |inner, _| {
            scenario().repeat(1, |round| round.include(inner.build()))
        }),
        scenario().if_("unknown", |yes| yes, |no| no),
        scenario().repeat(1, |round| {
            round.parallel(vec![vec![], vec![act("unknown")]])
        }),
        scenario().if_("known", |yes| yes, |no| no.action("unknown")),
        scenario().if_("known", |yes| yes.action("unknown"), |no| no),
    ];
    check_refused(&lab, invalid).await;
}

pub(super) async fn unknown_nodes_and_invariants_are_refused() {
    let crash = |target| fault("crash", FaultType::ProcessCrash, target);
    let invalid = vec![
        scenario().check_invariant("unknown"),
        scenario().inject(crash(on("nowhere"))),
        scenario().inject(FaultSpec {
            probability: 0.0,
            ..crash(on("nowhere"))
        }),
        scenario().inject(crash(FaultTarget::Nodes(vec![id("a"), id("nowhere")]))),
        scenario().inject(fault("skew", FaultType::ClockSkew(1), on("nowhere"))),
    ];
    // This lab has a node. Without one, a runner may accept any name for a clock's fault.
    check_refused(&Lab::with_actions().await, invalid).await;
}

/// Checks that each scenario fails before its first step, which is the action `one`.
async fn check_refused(lab: &Lab, invalid: Vec<ScenarioBuilder>) {
    for builder in invalid {
        let steps = scenario().action("one").include(builder.build()).build();
        let action = format!("run {:?}", steps.steps);
        let actual = lab.runner.run(steps).await.map(|report| report.success);
        let is_correct = matches!(actual, Err(ChaosError::ScenarioFailed(_)));
        check(
            is_correct,
            &action,
            &actual,
            "ScenarioFailed, because the scenario uses a name that is not registered (1.8)",
        );
    }

    let rule =
        "The whole scenario must be checked for unknown names before its first step runs. (1.8)";
    check_notes(
        "actions that ran in all these scenarios",
        &lab.notes(),
        &[],
        rule,
    );
}

#[tokio::test(start_paused = true)]
async fn an_endless_scenario_is_given_up() {
    let lab = Lab::with(unobserved(), quiet_network(), 0.0, &[]).await;
    a_run_below_the_limit_finishes(&lab).await;
    empty_rounds_count_as_steps(&lab).await;
    branches_share_the_limit_but_runs_do_not(&lab).await;
}

async fn a_run_below_the_limit_finishes(lab: &Lab) {
    let steps = scenario()
        .repeat(100, |round| round.repeat(990, |inner| inner))
        .wait(ms(10));
    let actual = lab.try_run(steps).await.map(|report| report.duration);
    check(
        matches!(actual, Ok(duration) if duration == ms(10)),
        "100 rounds of 990 empty rounds, and a wait of 10 ms",
        &actual,
        "Ok(10ms), because this is fewer than 100,000 steps (1.8)",
    );
}

async fn empty_rounds_count_as_steps(lab: &Lab) {
    let steps = scenario().repeat(u32::MAX, |round| round.repeat(u32::MAX, |inner| inner));
    let actual = lab.try_run(steps).await.map(|report| report.success);
    check(
        matches!(actual, Err(ChaosError::Timeout)),
        "a loop of 4,294,967,295 rounds, each of them another loop of as many rounds",
        &actual,
        "Timeout after 100,000 steps (1.8)",
    );
}

async fn branches_share_the_limit_but_runs_do_not(lab: &Lab) {
    // A branch takes 52,000 steps, so one stays below the limit and two exceed it.
    let branch = scenario()
        .repeat(26_000, |round| round.repeat(0, |never| never))
        .build();
    for (branches, finishes) in [(2, false), (1, true)] {
        let steps = scenario().parallel(vec![branch.steps.clone(); branches]);
        let actual = lab.try_run(steps).await.map(|report| report.success);
        check(
            actual.is_ok() == finishes,
            &format!("a further run, of {branches} branches with 26,000 rounds of one step each"),
            &actual,
            "Timeout if this run has more than 100,000 steps, and no Timeout otherwise. Each \
             round of a loop counts as a step. (1.8)",
        );
    }
}
