//! Criterion "scenarios": those that cannot be run, or not to their end.

use super::{Lab, act, check, check_notes, fault, id, ms, on, quiet_network, scenario, unobserved};
use crate::{ChaosError, FaultSpec, FaultTarget, FaultType};

#[tokio::test]
async fn a_scenario_that_cannot_be_run_does_nothing() {
    let lab = Lab::with_actions().await;
    lab.runner.register_condition("known", || true).await;
    let crash = fault("crash", FaultType::ProcessCrash, on("nowhere"));
    let wrong = [
        scenario().action("unknown"),
        scenario().repeat(0, |never| never.action("unknown")),
        (0..40).fold(scenario().action("unknown"), |inner, _| {
            scenario().repeat(1, |round| round.include(inner.build()))
        }),
        scenario().inject(FaultSpec {
            probability: 0.0,
            ..crash.clone()
        }),
        scenario().check_invariant("unknown"),
        scenario().if_("unknown", |yes| yes, |no| no),
        scenario().inject(crash),
        scenario().repeat(1, |round| {
            round.parallel(vec![vec![], vec![act("unknown")]])
        }),
        scenario().if_("known", |yes| yes, |no| no.action("unknown")),
        scenario().if_("known", |yes| yes.action("unknown"), |no| no),
        scenario().inject(fault(
            "crash",
            FaultType::ProcessCrash,
            FaultTarget::Nodes(vec![id("a"), id("nowhere")]),
        )),
    ];
    for builder in wrong {
        let steps = scenario().action("one").include(builder.build()).build();
        let done = format!("run {:?}", steps.steps);
        let came = lab.runner.run(steps).await.map(|report| report.success);
        let right = matches!(came, Err(ChaosError::ScenarioFailed(_)));
        check(
            right,
            &done,
            &came,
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

#[tokio::test]
async fn an_endless_scenario_is_given_up() {
    let lab = Lab::with(unobserved(), quiet_network(), 0.0, &[]).await;
    let long = scenario()
        .repeat(100, |round| round.repeat(990, |inner| inner))
        .wait(ms(10));
    let came = lab
        .runner
        .run(long.build())
        .await
        .map(|report| report.duration);
    let right = matches!(came, Ok(duration) if duration == ms(10));
    check(
        right,
        "100 rounds of 990 empty rounds, and a wait of 10 ms",
        &came,
        "Ok(10ms), because this is fewer than 100,000 steps (1.8)",
    );
    let endless = scenario().repeat(u32::MAX, |round| round.repeat(u32::MAX, |inner| inner));
    let came = lab
        .runner
        .run(endless.build())
        .await
        .map(|report| report.success);
    let right = matches!(came, Err(ChaosError::Timeout));
    check(
        right,
        "a loop of 4,294,967,295 rounds, each of them another loop of as many rounds",
        &came,
        "Timeout after 100,000 steps",
    );
    let branch = scenario()
        .repeat(26_000, |round| round.repeat(0, |never| never))
        .build()
        .steps;
    for (branches, ends) in [(2, false), (1, true)] {
        let came = lab
            .runner
            .run(scenario().parallel(vec![branch.clone(); branches]).build())
            .await
            .map(|report| report.success);
        check(
            came.is_ok() == ends,
            &format!("a further run, of {branches} branches with 26,000 rounds of one step each"),
            &came,
            "Timeout if this run has more than 100,000 steps, and no Timeout otherwise. Each round of a loop \
             counts as a step. (1.8)",
        );
    }
}
