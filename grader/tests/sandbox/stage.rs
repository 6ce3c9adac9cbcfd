//! The stage `run` over the behaviours of the child.

use std::sync::mpsc::channel;
use std::time::Duration;

use grader::run::{
    Case, NegativeControls, Plan, Progress, ReferenceTimes, ShortenedBecause, Status,
    TestDeadlines, TestResult, run,
};
use grader::sandbox::{Profile, RunnerSpec, SandboxError};
use grader::stage::StagedTest;
use libtest_mimic::Trial;

use super::tests_of_runs::{ask, spec};

/// A test that behaves one way, and its negative control another.
fn planned(behaviour: &str, control: &str) -> Case {
    let deadline = if behaviour == "hangs" {
        Duration::from_millis(300)
    } else {
        ask(behaviour).deadline
    };
    let name = format!("suite::{}", behaviour.replace(' ', "_"));
    Case {
        test: StagedTest {
            suite: "suite".to_owned(),
            name,
            id: ask(behaviour).id,
            control: ask(control).id,
        },
        mutant: 0,
        deadline,
    }
}

fn plan(profile: Profile, jobs: usize, cases: Vec<Case>) -> Plan {
    let RunnerSpec {
        binary,
        limits,
        environment,
        loopback,
        ..
    } = spec(profile);
    let controls = NegativeControls::sampled(1);
    Plan {
        binary,
        profile,
        limits,
        loopback,
        environment,
        jobs,
        cases,
        controls,
    }
}

/// With the tests' own deadlines, and without a listener.
fn run_plainly(plan: &Plan) -> Result<Vec<TestResult>, SandboxError> {
    run(plan, &TestDeadlines::endless(), None)
}

fn summary(runs: &[TestResult]) -> Vec<String> {
    runs.iter()
        .map(|run| format!("{}: {:?}", run.name, run.status))
        .collect()
}

fn outcomes_come_in_the_plans_order(profile: Profile) {
    let behaviours = [
        "finishes",
        "hangs",
        "panics",
        "exits early",
        "finishes",
        "aborts",
        "works for a while",
        "sends a wrong nonce",
        "swallows an assertion",
        "floods its output",
        "finishes",
    ];
    let tests: Vec<_> = behaviours
        .iter()
        .map(|behaviour| planned(behaviour, "is a negative control"))
        .collect();
    for jobs in [1, 2, 5] {
        let (sender, receiver) = channel();
        let runs = run(
            &plan(profile, jobs, tests.clone()),
            &TestDeadlines::endless(),
            Some(&sender),
        )
        .unwrap();
        drop(sender);
        let expect = [
            "suite::finishes: Passed",
            "suite::hangs: TimedOut",
            "suite::panics: Failed",
            "suite::exits_early: LeftEarly",
            "suite::finishes: Passed",
            "suite::aborts: Crashed",
            "suite::works_for_a_while: Passed",
            "suite::sends_a_wrong_nonce: Garbled",
            "suite::swallows_an_assertion: Swallowed",
            "suite::floods_its_output: Flooded",
            "suite::finishes: Passed",
        ];
        assert_eq!(summary(&runs), expect, "{jobs} jobs");
        let events: Vec<Progress> = receiver.iter().collect();
        assert_eq!(events.len(), 2 * tests.len());
        let passed = |event: &&Progress| matches!(event, Progress::Ended { passed: true, .. });
        assert_eq!(events.iter().filter(passed).count(), 4);
    }
}

fn after_three_that_hung_a_test_gets_the_reference_s_time() {
    let deadline = Duration::from_millis(1_500);
    let hangs = Case {
        deadline,
        ..planned("hangs", "is a negative control")
    };
    let tests = [
        vec![hangs; 4],
        vec![planned("finishes", "is a negative control")],
    ]
    .concat();
    let reference =
        || ReferenceTimes::from([("suite::hangs".to_owned(), Duration::from_millis(2))]);
    let deadlines = TestDeadlines::by_the_pace_of(&reference);
    let runs = run(&plan(Profile::Full, 1, tests), &deadlines, None).unwrap();
    let message = |run: &TestResult| run.message.clone().unwrap_or_default();
    let own = |run: &TestResult| message(run).starts_with("the test was still running after 1.5 s");
    assert!(runs[..3].iter().all(own), "{runs:?}");
    let said = message(&runs[3]);
    assert!(said.contains("1.0 s instead of 1.5 s"), "{said}");
    let shortened: Vec<_> = runs.iter().map(|run| run.shortened).collect();
    assert_eq!(shortened[..3], [None; 3]);
    assert_eq!(shortened[3], Some(ShortenedBecause::OthersHung));
    assert!(runs[4].passed());
}

fn a_negative_control_that_passes_exposes_a_forgery() {
    let tests = vec![
        planned("finishes", "is a negative control"),
        planned("finishes", "finishes"),
        planned("works for a while", "finishes"),
        planned("finishes", "exits early"),
        planned("exits early", "finishes"),
    ];
    let runs = run_plainly(&plan(Profile::Full, 2, tests.clone())).unwrap();
    let forged: Vec<_> = runs
        .iter()
        .map(|run| run.status == Status::Forged)
        .collect();
    assert_eq!(
        forged,
        [false, true, true, false, false],
        "{:?}",
        summary(&runs)
    );
    assert!(runs[0].passed() && runs[3].passed() && !runs[4].passed());

    let ours = Plan {
        controls: NegativeControls::None,
        ..plan(Profile::Full, 2, tests)
    };
    let runs = run_plainly(&ours).unwrap();
    assert!(runs.iter().all(|run| run.status != Status::Forged));
}

fn only_a_proof_with_the_right_number_is_spared_its_control() {
    assert_eq!(ask("finishes").id, 0);
    // Both controls bring a proof if they run.
    let tests = vec![
        planned("names the control 0", "finishes"),
        planned("names the control 0", "works for a while"),
    ];
    let plan = plan(Profile::Full, 1, tests);
    let runs = run_plainly(&plan).unwrap();
    let statuses: Vec<_> = runs.iter().map(|run| run.status).collect();
    assert_eq!(statuses, [Status::Passed, Status::Forged]);
}

fn an_empty_plan_is_fine_and_a_broken_sandbox_a_fault() {
    assert!(
        run_plainly(&plan(Profile::Full, 3, Vec::new()))
            .unwrap()
            .is_empty()
    );
    let broken = Plan {
        binary: "/no/such/binary".into(),
        ..plan(
            Profile::Full,
            2,
            vec![planned("finishes", "is a negative control"); 4],
        )
    };
    assert!(run_plainly(&broken).is_err());
}

pub fn trials() -> Vec<Trial> {
    let mut trials = Vec::new();
    for profile in Profile::ALL {
        trials
            .extend(trials![format!("{profile}::"); (profile) => outcomes_come_in_the_plans_order]);
    }
    trials.extend(trials![
        after_three_that_hung_a_test_gets_the_reference_s_time,
        a_negative_control_that_passes_exposes_a_forgery,
        only_a_proof_with_the_right_number_is_spared_its_control,
        an_empty_plan_is_fine_and_a_broken_sandbox_a_fault,
    ]);
    trials
}
