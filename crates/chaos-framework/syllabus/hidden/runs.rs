use std::time::Duration;

use testbed::{check, check_eq};

use super::public::faults::{KINDS, MINUTE, expect_effects, fault};
use super::public::{Holds, setup};
use crate::SimulationMode::{RealTime, Simulated};
use crate::{ChaosError, ChaosEvent, ChaosStep, ScenarioBuilder};

const WAITS_SUCCEED: &str = "a scenario that only waits must run without an error (1.5)";

#[test_kit::test(start_paused = true)]
async fn simulated_waits_and_loops_move_the_clock() {
    let scenario = ScenarioBuilder::new("loops")
        .repeat(3, |body| body.repeat(2, |body| body.wait(MINUTE)))
        .repeat(0, |body| body.wait(MINUTE))
        .build();
    // A runner may leave the acceleration to its clock, so a fast clock gets a second try.
    let mut minutes = [0, 0];
    for time_scale in [1.0, 100.0] {
        let (runner, _, clock) = setup(Simulated, time_scale);
        let start = clock.now().await;
        let real_start = tokio::time::Instant::now();
        runner.run(scenario.clone()).await.expect(WAITS_SUCCEED);
        let passed = [clock.now().await - start, real_start.elapsed()];
        minutes = passed.map(|time| (time.as_secs() + 30) / 60);
        if minutes == [6, 0] {
            break;
        }
    }
    let action = "the simulated and the real minutes for loops of 3 × 2 and of 0 one-minute waits";
    let rule = "A loop runs `count` times, and a simulated wait only moves the clock. (1.5)";
    check_eq(action, minutes, [6, 0], rule);
}

#[test_kit::test]
async fn branches_wait_side_by_side_in_real_time() {
    let (runner, ..) = setup(RealTime, 1.0);
    let branch = vec![ChaosStep::Wait(Duration::from_millis(20)); 2];
    let scenario = ScenarioBuilder::new("branches").parallel(vec![branch; 100]);
    let start = std::time::Instant::now();
    runner.run(scenario.build()).await.expect(WAITS_SUCCEED);
    let millis = start.elapsed().as_millis();
    let action = "the milliseconds for 100 parallel branches, each with two waits of 20 ms";
    let is_right = (38..3500).contains(&millis);
    let expected = "about 40: branches run side by side, each with its steps in order (1.5)";
    check(is_right, action, &millis, expected);
}

/// Checks that each of the `expected` event types occurs among the `events`.
fn check_events(action: &str, events: &[ChaosEvent], expected: &[&str]) {
    let types: Vec<_> = events.iter().map(|event| &event.event_type).collect();
    let text = format!("{events:?}");
    let holds = expected.iter().all(|name| text.contains(name));
    check(holds, action, &types, &format!("{expected:?} in it (1.8)"));
}

#[test_kit::test]
async fn runs_are_reported_and_logged() {
    for broken in ["none", "a", "b", "c"] {
        let (runner, ..) = setup(Simulated, 1.0);
        let mut builder = ScenarioBuilder::new("audit");
        for name in ["a", "b", "c"] {
            let invariant = Holds(name, move || name != broken);
            runner.register_invariant(name, invariant).await;
            builder = builder.check_invariant(name);
        }
        let all_hold = broken == "none";
        let case = format!("a run that checks the invariants a, b and c, where {broken} is broken");
        match runner.run(builder.build()).await {
            Err(ChaosError::InvariantViolated(_)) if !all_hold => {}
            Err(error) => panic!("{case} must give a report (1.7), but gave {error:?}"),
            Ok(report) => {
                let first = report.invariant_violations.first();
                let actual = (report.success, first.map_or("none", |it| &it.invariant));
                let action = format!("`success` and the first violation in the report of {case}");
                let rule = "A report lists the violations, and is a success without any. (1.7)";
                check_eq(&action, actual, (all_hold, broken), rule);
                let actual = (report.scenario_name.as_str(), report.seed);
                let rule = "A report has the scenario's name and the configured seed. (1.5)";
                check_eq("the report's name and seed", actual, ("audit", 42), rule);
            }
        }

        let expected: &[&str] = match broken {
            "none" => &["ScenarioStarted", "InvariantChecked", "ScenarioCompleted"],
            _ => &["InvariantViolated"],
        };
        let action = format!("event_log after {case}");
        check_events(&action, &runner.event_log().await, expected);
        let is_ok = runner.check_all_invariants().await.is_ok();
        let action = format!("whether check_all_invariants is Ok after {case}");
        let rule = "It returns a violation if any invariant fails. (1.7)";
        check_eq(&action, is_ok, all_hold, rule);
    }
}

#[test_kit::test(start_paused = true)]
async fn a_fault_acts_until_it_ends() {
    for kind in &KINDS {
        let mut unlikely = fault(kind, ["c", "d"], None);
        unlikely.probability = 0.0;
        let name = format!("{kind:?} hits c and d with the probability 0, and a and b with 1");
        let scenario = ScenarioBuilder::new(name)
            .inject(unlikely)
            .inject(fault(kind, ["a", "b"], None))
            .check_invariant("probe")
            .remove_fault("ab")
            .check_invariant("probe");
        let report = expect_effects(Simulated, scenario, &["ab", ""]).await;
        let action = format!("the report of a run that injects and removes {kind:?}");
        check_events(&action, &report.events, &["FaultInjected", "FaultRemoved"]);
    }
}

#[test_kit::test(start_paused = true)]
async fn overlapping_faults_are_removed_one_by_one() {
    for first in &KINDS {
        for second in &KINDS {
            for (removed, left) in [("ab", "cd"), ("cd", "ab")] {
                let name = format!(
                    "{first:?} hits a and b, {second:?} hits c and d, and then the fault on \
                     {removed} is removed"
                );
                let scenario = ScenarioBuilder::new(name)
                    .inject(fault(first, ["a", "b"], None))
                    .inject(fault(second, ["c", "d"], None))
                    .check_invariant("probe")
                    .remove_fault(removed)
                    .check_invariant("probe");
                expect_effects(Simulated, scenario, &["abcd", left]).await;
            }
        }
    }
}

#[test_kit::test(start_paused = true)]
async fn a_fault_lasts_for_its_own_duration() {
    for kind in &KINDS {
        let name = format!("{kind:?} hits a and b from minute 5 to 8, and c and d from minute 6");
        let scenario = ScenarioBuilder::new(name)
            .wait(5 * MINUTE)
            .inject(fault(kind, ["a", "b"], Some(3 * MINUTE)))
            .wait(MINUTE)
            .inject(fault(kind, ["c", "d"], None))
            .check_invariant("probe")
            .wait(4 * MINUTE)
            .check_invariant("probe");
        expect_effects(Simulated, scenario, &["abcd", "cd"]).await;
    }
}
