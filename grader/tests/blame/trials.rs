//! Breaks the course, the machine or the submission, and checks who is blamed.

use std::path::Path;
use std::process::Command;

use libtest_mimic::Arguments;
use sandbox::{Ask, Limits, Runner, RunnerSpec};
use source::{Files, ROOT_FILE};
use test_support::assert_contains;
use verdict::doctor;
use verdict::grade::{Prepared, grade, grade_all, notes};
use verdict::run::Status;
use verdict::score::{Outcome, Verdict};
use verdict::submission::Submission;

use super::own_code::{
    a_damaged_cache_costs_no_points, code_that_knows_a_name_of_the_hidden_side_gets_new_names,
    edits_of_own_code_give_the_results_of_clean_builds,
};
use super::tiny_course::{CORRECT, TESTS, TinyCourse};
use crate::support::build_unchecked;

/// Settings that would change or break a submission's build if the grader obeyed them.
const ODD_VARIABLES: [(&str, &str); 5] = [
    ("CARGO_PROFILE_DEV_OVERFLOW_CHECKS", "false"),
    ("CARGO_BUILD_TARGET", "no-such-target"),
    ("RUSTFLAGS", "-Cpanic=abort"),
    ("RUSTC_WRAPPER", "/no/such/wrapper"),
    ("RUSTC_WORKSPACE_WRAPPER", "/no/such/wrapper"),
];
/// A `.cargo/config.toml` with more settings that the grader must ignore.
const ODD_FILE: &str = "[profile.dev]\noverflow-checks = false\npanic = \"abort\"\n\
    [profile.test.package.adder]\nopt-level = 3\n\
    [build]\nrustflags = [\"-Coverflow-checks=off\"]\ntarget-dir = \"elsewhere\"\n\
    rustc-wrapper = \"/no/such/wrapper\"\n";

pub fn run() -> ! {
    let (variable, value) = ODD_VARIABLES[0];
    if std::env::var_os(variable).is_none_or(|found| found != value) {
        let program = std::env::current_exe().expect("this program has a file");
        let status = Command::new(program)
            .args(std::env::args_os().skip(1))
            .envs(ODD_VARIABLES)
            .status();
        let code = status.expect("it starts again").code().unwrap_or(101);
        std::process::exit(code);
    }
    let trials = trials![
        cargo_settings_do_not_affect_the_grade,
        a_damaged_dependency_is_built_again,
        a_proof_names_its_control_and_the_control_sends_no_proof,
        the_second_submission_builds_the_library_of_instances,
        a_library_that_cannot_be_built_has_one_note_and_changes_no_result,
        a_submission_that_compiles_only_without_the_library_has_a_note,
        a_dependency_that_disappears_during_grading_costs_no_points,
        a_hidden_test_that_does_not_compile_is_blamed_on_the_course,
        only_the_instructor_sees_the_compiler_errors_of_an_overlay,
        a_contract_that_the_reference_breaks_is_blamed_on_the_course,
        a_submission_can_be_blamed_for_an_error_inside_the_tests,
        the_error_for_an_unlisted_crate_names_the_allowed_ones,
        a_crate_that_is_listed_but_missing_is_blamed_on_the_course,
        edits_of_own_code_give_the_results_of_clean_builds,
        a_damaged_cache_costs_no_points,
        code_that_knows_a_name_of_the_hidden_side_gets_new_names,
        the_doctor_grades_a_sample_submission,
        the_doctor_finds_what_keeps_grading_from_working,
    ];
    libtest_mimic::run(&Arguments::from_args(), trials.into()).exit()
}

#[track_caller]
fn check_points(verdict: &Verdict, points: &str) {
    let found = verdict.points.map(|points| points.to_string());
    assert_eq!(found.as_deref(), Some(points), "{verdict:#?}");
}

/// Checks that the grader took the blame and gave no grade, and returns its message.
#[track_caller]
fn check_grader_error(verdict: &Verdict) -> String {
    assert_eq!(verdict.outcome, Outcome::GraderFault, "{verdict:#?}");
    assert_eq!(verdict.points, None);
    verdict.findings[0].message.clone()
}

fn cargo_settings_do_not_affect_the_grade() {
    let course = TinyCourse::new();
    course.folder.write(".cargo/config.toml", ODD_FILE);
    // Without overflow checks, the second test would fail and cost 50 points.
    check_points(&course.verdict_on(CORRECT), "100");
    let recipe = course.folder.read("target/grader/recipes/adder.json");
    for odd in ["overflow-checks=off", "panic", "opt-level", "elsewhere"] {
        assert!(!recipe.contains(odd), "{recipe}");
    }
}

fn a_damaged_dependency_is_built_again() {
    let course = TinyCourse::new();
    check_points(&course.verdict_on(CORRECT), "100");
    std::fs::remove_file(course.library("libspell", ".so")).unwrap();
    check_points(&course.verdict_on(CORRECT), "100");
    // Cargo does not check the contents of its outputs, so it would not notice this damage.
    std::fs::write(course.library("libspell", ".so"), "no library").unwrap();
    check_points(&course.verdict_on(CORRECT), "100");
    std::fs::write(course.library("libhelper", ".rlib"), "").unwrap();
    check_points(&course.verdict_on(CORRECT), "100");
}

/// Grading an honest submission never runs a negative control, so this test runs one directly.
fn a_proof_names_its_control_and_the_control_sends_no_proof() {
    let tiny = TinyCourse::new();
    let course = tiny.course();
    let profile = tiny.options().profile;
    let exercise = course.exercise("adder").unwrap();
    let kit = Prepared::of(&course, &exercise).unwrap().kit;
    let files = Files::from([(ROOT_FILE.to_owned(), CORRECT.to_owned())]);
    let ready = build_unchecked(&kit, &files, &kit.hidden, profile);
    let mut runner = Runner::open(&RunnerSpec {
        profile,
        binary: ready.binary.path().to_owned(),
        limits: Limits::default(),
        environment: Vec::new(),
        loopback: false,
    })
    .unwrap();
    let test = &ready.tests[0];
    let deadline = kit.case(test, 0).deadline;
    let mut run = |id| {
        let ask = Ask {
            id,
            mutant: 0,
            deadline,
        };
        runner.run(&ask).unwrap()
    };

    let seen = run(test.id);
    assert!(seen.proves_completion(), "{seen:?}");
    assert_eq!(seen.control_id, Some(test.control));
    let seen = run(test.control);
    assert!(seen.control_ended && !seen.proof, "{seen:?}");
}

/// Returns the grader's notes about this course, without those of tests that run in parallel.
fn notes_on(course: &TinyCourse) -> Vec<String> {
    let folder = course.folder.join("target").display().to_string();
    let notes = notes().into_iter();
    notes.filter(|note| note.contains(&folder)).collect()
}

/// The name, status and message of each test.
fn results(verdict: &Verdict) -> Vec<(String, Status, Option<String>)> {
    let tests = verdict.criteria.iter().flat_map(|row| &row.tests);
    tests
        .map(|test| (test.name.clone(), test.status, test.message.clone()))
        .collect()
}

fn the_second_submission_builds_the_library_of_instances() {
    let course = TinyCourse::new();
    let folder = course.folder.join("target/grader/instances/adder");
    let wrong = CORRECT.replace("sum += part", "sum |= part & 1");
    let first = results(&course.verdict_on(&wrong));
    assert_eq!(first[0].1, Status::Failed);
    assert!(
        !folder.exists(),
        "the library is not worth building for one submission"
    );

    assert_eq!(results(&course.verdict_on(&wrong)), first);
    let library = std::fs::read_dir(folder).unwrap().next();
    let library = library.expect("it is built").unwrap().path();
    check_points(&course.verdict_on(CORRECT), "100");
    let unfinished = CORRECT.replace("sum += part", "sum += parts");
    let rejected = course.verdict_on(&unfinished);
    assert_eq!(rejected.outcome, Outcome::DoesNotCompile);
    assert_eq!(notes_on(&course), [""; 0]);

    std::fs::write(&library, "no library").unwrap();
    assert_eq!(course.verdict_on(&unfinished).findings, rejected.findings);
    assert!(!library.exists(), "a damaged library is removed");
    check_points(&course.verdict_on(CORRECT), "100");
    assert_eq!(notes_on(&course).len(), 1);
}

/// Grades a correct submission three times, and checks that this leaves only the `expected` note.
#[track_caller]
fn check_one_note(course: &TinyCourse, submission: &str, expected: &str) {
    for _ in 0..3 {
        check_points(&course.verdict_on(submission), "100");
    }
    let notes = notes_on(course);
    assert!(notes.len() == 1 && notes[0].contains(expected), "{notes:?}");
}

fn a_library_that_cannot_be_built_has_one_note_and_changes_no_result() {
    let course = TinyCourse::new();
    // The tests call a function that the submission has, but the reference lacks.
    course
        .folder
        .change(TESTS, "Adder::new();", "crate::fresh();");
    let submission = format!("{CORRECT}fn fresh() -> Adder {{ Adder::new() }}\n");
    check_one_note(
        &course,
        &submission,
        "cannot be built: cannot find function `fresh`",
    );
}

fn a_submission_that_compiles_only_without_the_library_has_a_note() {
    let course = TinyCourse::new();
    // With the library, the compiler knows of a second type that a `u8` can be compared with.
    let comparison = "impl PartialEq<Adder> for u8 { fn eq(&self, _: &Adder) -> bool { false } }";
    course.folder.write(
        "crates/adder/src/lib.rs",
        &format!("{CORRECT}{comparison}\n"),
    );
    let submission = format!("{CORRECT}fn is_zero(n: u8) -> bool {{ n == Default::default() }}\n");
    check_one_note(&course, &submission, "compiles without it: src/lib.rs:");
}

fn a_dependency_that_disappears_during_grading_costs_no_points() {
    let tiny = TinyCourse::new();
    let course = tiny.course();
    let exercise = course.exercise("adder").unwrap();
    let prepared = Prepared::of(&course, &exercise).unwrap();
    std::fs::remove_file(tiny.library("libspell", ".so")).unwrap();
    let submission = Submission::read(&exercise.folder, "adder", course.entries()).unwrap();
    let message = check_grader_error(&grade(&prepared, &submission, &tiny.options()));
    assert_contains(&message, &["dependency"]);
}

fn a_hidden_test_that_does_not_compile_is_blamed_on_the_course() {
    let course = TinyCourse::new();
    course
        .folder
        .change(TESTS, "Adder::new();", "Adder::secret();");
    for _ in 0..2 {
        let message = check_grader_error(&course.verdict_on(CORRECT));
        assert_contains(&message, &["crates/adder/hidden/sums.rs:5"]);
        assert!(
            !message.contains("secret"),
            "a student may read it: {message}"
        );
    }
    // The cached error must not outlive a change to the tests.
    course
        .folder
        .change(TESTS, "Adder::secret();", "Adder::new();");
    check_points(&course.verdict_on(CORRECT), "100");
    // A broken submission is not graded either while the tests are broken.
    course
        .folder
        .change(TESTS, "Adder::new();", "Adder::secret();");
    let verdict = course.verdict_on(&CORRECT.replace("&self,", "&self, _: Unknown,"));
    assert_ne!(verdict.outcome, Outcome::Graded);
}

fn only_the_instructor_sees_the_compiler_errors_of_an_overlay() {
    let tiny = TinyCourse::new();
    tiny.folder.write("ada/adder/src/lib.rs", CORRECT);
    tiny.folder
        .write("autumn/adder/ours.rs", "use super::sums::secret;\n");
    let submission = tiny.folder.join("ada/adder");
    let message_for = |overlay: &str, submission: Option<&Path>| {
        let course = tiny
            .course()
            .with_overlay(&tiny.folder.join(overlay))
            .unwrap();
        let verdicts = grade_all(&course, &["adder".to_owned()], submission, &tiny.options());
        let verdict = verdicts.unwrap().remove(0);
        let message = check_grader_error(&verdict);
        assert_contains(&message, &[&format!("{overlay}/adder/ours.rs:1")]);
        let remedy = verdict.findings[0].remedy.as_ref().unwrap();
        assert_contains(remedy, &["grade adder --overlay "]);
        message
    };

    let message = message_for("autumn", None);
    assert_contains(&message, &["unresolved import `super::sums::secret`"]);
    let message = message_for("autumn", Some(&submission));
    assert!(!message.contains("secret"), "{message}");

    // The cached error must follow the overlay to its new folder.
    std::fs::rename(tiny.folder.join("autumn"), tiny.folder.join("spring")).unwrap();
    let message = message_for("spring", Some(&submission));
    assert!(!message.contains("secret"), "{message}");

    // A syntax error is found before the compiler runs, and needs the same path and advice.
    tiny.folder.write("spring/adder/ours.rs", "fn;\n");
    message_for("spring", None);
}

fn a_contract_that_the_reference_breaks_is_blamed_on_the_course() {
    let course = TinyCourse::new();
    course
        .folder
        .change("spec/adder.contract.rs", "fn sum(", "fn total(");
    let message = check_grader_error(&course.verdict_on(CORRECT));
    assert_contains(&message, &["reference", "total"]);
}

fn a_submission_can_be_blamed_for_an_error_inside_the_tests() {
    let course = TinyCourse::new();
    course.folder.change(
        TESTS,
        "= Adder::new();",
        "= std::sync::Arc::new(Adder::new());\n    \
         let shared = adder.clone();\n    std::thread::spawn(move || shared.sum(&[]));",
    );
    check_points(&course.verdict_on(CORRECT), "100");
    let unshared = CORRECT
        .replace("Adder {}", "Adder { cell: std::cell::Cell<u8> }")
        .replace("Self {}", "Self::default()");
    let verdict = course.verdict_on(&unshared);
    assert_eq!(verdict.outcome, Outcome::DoesNotCompile, "{verdict:#?}");
    check_points(&verdict, "0");
}

fn the_error_for_an_unlisted_crate_names_the_allowed_ones() {
    let course = TinyCourse::new();
    for foreign in [
        "use indexmap::IndexMap as Unused;",
        "fn roll() -> u8 { indexmap::random() }",
        "fn roll() { println!(\"{}\", indexmap::random()) }",
        "macro_rules! roll { () => { indexmap::random() } } fn roll() -> u8 { roll!() }",
        "fn roll() -> u8 { ::indexmap::random() }",
    ] {
        let verdict = course.verdict_on(&format!("{CORRECT}{foreign}\n"));
        let finding = &verdict.findings[0];
        assert_eq!(finding.subject, "foreign-crate", "{foreign}: {verdict:#?}");
        assert!(finding.message.contains("`indexmap`"), "{finding:?}");
        assert!(finding.message.contains("does not list"), "{finding:?}");
        let remedy = finding.remedy.as_deref().unwrap_or_default();
        assert!(remedy.ends_with("may use `helper`, `spell`"), "{remedy}");
    }
}

fn a_crate_that_is_listed_but_missing_is_blamed_on_the_course() {
    let course = TinyCourse::new();
    course
        .folder
        .change("spec/adder.json", "\"spell\"]", "\"spell\", \"phantom\"]");
    let message =
        check_grader_error(&course.verdict_on(&format!("{CORRECT}use phantom::Unused;\n")));
    assert_contains(&message, &["the spec of `adder` lists the crate `phantom`"]);
}

fn the_doctor_grades_a_sample_submission() {
    let course = TinyCourse::new();
    let findings = doctor::examine(&course.course(), &course.options());
    let grading = findings.iter().find(|finding| finding.what == "grading");
    let grading = grading.expect("something is graded");
    assert_eq!(grading.state, doctor::State::Good, "{grading:?}");
}

fn the_doctor_finds_what_keeps_grading_from_working() {
    let course = TinyCourse::new();
    course
        .folder
        .write("crates/helper/src/lib.rs", "this does not compile");
    let findings = doctor::examine(&course.course(), &course.options());
    assert!(!doctor::is_fit(&findings), "{findings:#?}");
    let grading = findings.last().expect("grading is tried last");
    assert!(
        grading.said.contains("could not compile `helper`"),
        "{grading:?}"
    );
    // Put a file where the work folder should be created.
    let tiny = TinyCourse::new();
    let course = tiny.course();
    let place = course.work_folder();
    std::fs::create_dir_all(&place).expect("there is room");
    std::fs::remove_dir(&place).expect("it is empty");
    std::fs::write(&place, "").expect("there is room");
    let findings = doctor::examine(&course, &tiny.options());
    let folder = findings
        .iter()
        .find(|finding| finding.what == "work folder");
    let folder = folder.expect("the folder is tried");
    assert_eq!(folder.state, doctor::State::Missing, "{folder:?}");
    assert!(!doctor::is_fit(&findings));
}
