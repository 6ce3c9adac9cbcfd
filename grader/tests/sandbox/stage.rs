//! Tests the pipeline's `run` stage, with the child's behaviours in place of hidden tests.

use std::sync::mpsc::channel;
use std::thread;
use std::time::Duration;

use grader::run::{
    Case, NegativeControls, Plan, Progress, ReferenceTimes, ShortenedBecause, Status,
    TestDeadlines, TestResult, run,
};
use grader::sandbox::{Profile, RunnerSpec, SandboxError};
use grader::stage::StagedTest;
use libtest_mimic::Trial;
use nix::sched::{CpuSet, sched_getcpu, sched_setaffinity};
use nix::unistd::Pid;

use super::tests_of_runs::{ask, spec};

/// Returns a case with one behaviour for the test and another for its negative control.
fn case(behaviour: &str, control: &str) -> Case {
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

/// Runs the plan without shortened deadlines or progress reports.
fn run_plan(plan: &Plan) -> Result<Vec<TestResult>, SandboxError> {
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
        .map(|behaviour| case(behaviour, "is a negative control"))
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
        let expected = [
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
        assert_eq!(summary(&runs), expected, "{jobs} jobs");
        let events: Vec<Progress> = receiver.iter().collect();
        assert_eq!(events.len(), 2 * tests.len());
        let passed = |event: &&Progress| matches!(event, Progress::Ended { passed: true, .. });
        assert_eq!(events.iter().filter(passed).count(), 4);
    }
}

fn a_busy_processor_extends_the_deadline_but_not_for_ever(profile: Profile) {
    // The work takes 400 ms on a free processor, and at least twice as long on a shared one.
    let cases = ["works on threads that exit", "spins on eight threads"].map(|behaviour| Case {
        deadline: Duration::from_millis(700),
        ..case(behaviour, "is a negative control")
    });
    let plan = Plan {
        controls: NegativeControls::None,
        ..plan(profile, 1, cases.to_vec())
    };
    let on_one_processor = || {
        // New threads and processes inherit this setting.
        let mut processors = CpuSet::new();
        processors.set(sched_getcpu().unwrap()).unwrap();
        sched_setaffinity(Pid::from_raw(0), &processors).unwrap();
        let grader = thread::spawn(move || run_plan(&plan));
        while !grader.is_finished() {}
        grader.join().unwrap()
    };
    let runs = thread::spawn(on_one_processor).join().unwrap().unwrap();
    assert!(runs[0].passed(), "{runs:?}");
    let message = runs[1].message.as_deref().unwrap();
    assert!(message.contains("still running after 0.7 s"), "{message}");
}

fn deadlines_are_shortened_after_three_hangs() {
    let deadline = Duration::from_millis(1_500);
    let hangs = Case {
        deadline,
        ..case("hangs", "is a negative control")
    };
    let tests = [
        vec![hangs; 4],
        vec![case("finishes", "is a negative control")],
    ]
    .concat();
    let reference =
        || ReferenceTimes::from([("suite::hangs".to_owned(), Duration::from_millis(2))]);
    let deadlines = TestDeadlines::by_the_pace_of(&reference);
    let runs = run(&plan(Profile::Full, 1, tests), &deadlines, None).unwrap();
    let message = |run: &TestResult| run.message.clone().unwrap_or_default();
    let had_full_deadline =
        |run: &TestResult| message(run).starts_with("the test was still running after 1.5 s");
    assert!(runs[..3].iter().all(had_full_deadline), "{runs:?}");
    let shortened_message = message(&runs[3]);
    assert!(
        shortened_message.contains("1.0 s instead of 1.5 s"),
        "{shortened_message}"
    );
    let shortened: Vec<_> = runs.iter().map(|run| run.shortened).collect();
    assert_eq!(shortened[..3], [None; 3]);
    assert_eq!(shortened[3], Some(ShortenedBecause::OthersHung));
    assert!(runs[4].passed());
}

fn a_negative_control_that_passes_exposes_a_forgery() {
    let tests = vec![
        case("finishes", "is a negative control"),
        case("finishes", "finishes"),
        case("works for a while", "finishes"),
        case("finishes", "exits early"),
        case("exits early", "finishes"),
    ];
    let runs = run_plan(&plan(Profile::Full, 2, tests.clone())).unwrap();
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

    let without_controls = Plan {
        controls: NegativeControls::None,
        ..plan(Profile::Full, 2, tests)
    };
    let runs = run_plan(&without_controls).unwrap();
    assert!(runs.iter().all(|run| run.status != Status::Forged));
}

fn only_a_proof_with_the_right_number_is_spared_its_control() {
    assert_eq!(ask("finishes").id, 0);
    // Either control would send a proof, and so count as a forgery, if it ran.
    let tests = vec![
        case("names the control 0", "finishes"),
        case("names the control 0", "works for a while"),
    ];
    let plan = plan(Profile::Full, 1, tests);
    let runs = run_plan(&plan).unwrap();
    let statuses: Vec<_> = runs.iter().map(|run| run.status).collect();
    assert_eq!(statuses, [Status::Passed, Status::Forged]);
}

fn an_empty_plan_succeeds_and_a_missing_binary_is_an_error() {
    assert!(
        run_plan(&plan(Profile::Full, 3, Vec::new()))
            .unwrap()
            .is_empty()
    );
    let broken = Plan {
        binary: "/no/such/binary".into(),
        ..plan(
            Profile::Full,
            2,
            vec![case("finishes", "is a negative control"); 4],
        )
    };
    assert!(run_plan(&broken).is_err());
}

pub fn trials() -> Vec<Trial> {
    let mut trials = Vec::new();
    for profile in Profile::ALL {
        trials
            .extend(trials![format!("{profile}::"); (profile) => outcomes_come_in_the_plans_order]);
        trials.extend(trials![format!("{profile}::"); (profile) => a_busy_processor_extends_the_deadline_but_not_for_ever]);
    }
    trials.extend(trials![
        deadlines_are_shortened_after_three_hangs,
        a_negative_control_that_passes_exposes_a_forgery,
        only_a_proof_with_the_right_number_is_spared_its_control,
        an_empty_plan_succeeds_and_a_missing_binary_is_an_error,
    ]);
    trials
}
