//! The trials.

use std::path::Path;
use std::process::Command;

use grader::doctor;
use grader::grade::{BuildRequest, Built, HIDDEN, Prepared, build, grade, grade_all, notes};
use grader::run::Status;
use grader::sandbox::{Ask, Limits, Runner, RunnerSpec};
use grader::score::{Outcome, Verdict};
use grader::source::{Files, ROOT_FILE};
use grader::stage::Names;
use grader::submission::Submission;
use libtest_mimic::Arguments;

use super::tiny_course::{CORRECT, TESTS, TinyCourse};

/// Settings that would change what a submission is compiled to, or keep it from compiling.
const ODD_VARIABLES: [(&str, &str); 5] = [
    ("CARGO_PROFILE_DEV_OVERFLOW_CHECKS", "false"),
    ("CARGO_BUILD_TARGET", "no-such-target"),
    ("RUSTFLAGS", "-Cpanic=abort"),
    ("RUSTC_WRAPPER", "/no/such/wrapper"),
    ("RUSTC_WORKSPACE_WRAPPER", "/no/such/wrapper"),
];
/// The same in a file.
const ODD_FILE: &str = "[profile.dev]\noverflow-checks = false\npanic = \"abort\"\n\
    [profile.test.package.adder]\nopt-level = 3\n\
    [build]\nrustflags = [\"-Coverflow-checks=off\"]\ntarget-dir = \"elsewhere\"\n\
    rustc-wrapper = \"/no/such/wrapper\"\n";

pub fn run() -> ! {
    let (variable, value) = ODD_VARIABLES[0];
    if std::env::var_os(variable).is_none_or(|found| found != value) {
        let program = std::env::current_exe().expect("this program has a file");
        let again = Command::new(program)
            .args(std::env::args_os().skip(1))
            .envs(ODD_VARIABLES)
            .status();
        let code = again.expect("it starts again").code().unwrap_or(101);
        std::process::exit(code);
    }
    let trials = trials![
        the_machine_s_settings_change_no_point,
        a_damaged_dependency_is_built_again,
        a_proof_names_its_control_and_the_control_brings_none,
        the_second_submission_builds_the_library_of_instances,
        a_library_that_cannot_be_built_has_one_note_and_changes_no_result,
        a_submission_that_compiles_only_without_the_library_has_a_note,
        a_dependency_that_goes_while_a_class_is_graded_is_nobody_s_fault,
        a_hidden_test_that_does_not_compile_is_the_course_s_fault,
        only_the_instructor_sees_the_compiler_errors_of_an_overlay,
        a_contract_that_the_reference_breaks_is_the_course_s_fault,
        an_error_that_only_the_tests_show_can_be_the_student_s,
        a_crate_that_is_not_listed_is_told_with_those_that_are,
        a_crate_that_is_listed_and_not_there_is_the_course_s_fault,
        the_doctor_grades_something_tiny,
        the_doctor_finds_what_keeps_grading_from_working,
    ];
    libtest_mimic::run(&Arguments::from_args(), trials.into()).exit()
}

#[track_caller]
fn check_points(verdict: &Verdict, points: &str) {
    let found = verdict.points.map(|points| points.to_string());
    assert_eq!(found.as_deref(), Some(points), "{verdict:#?}");
}

/// Checks that nobody is given or charged a point, and returns what the report says.
#[track_caller]
fn check_fault_of_ours(verdict: &Verdict) -> String {
    assert_eq!(verdict.outcome, Outcome::GraderFault, "{verdict:#?}");
    assert_eq!(verdict.points, None);
    verdict.findings[0].message.clone()
}

fn the_machine_s_settings_change_no_point() {
    let course = TinyCourse::new();
    course.write(".cargo/config.toml", ODD_FILE);
    // Without the checks of arithmetic the second test would cost it 50 points.
    check_points(&course.verdict_on(CORRECT), "100");
    let recipe = std::fs::read_to_string(course.path("target/grader/recipes/adder.json"));
    let recipe = recipe.expect("the recipe is kept");
    for odd in ["overflow-checks=off", "panic", "opt-level", "elsewhere"] {
        assert!(!recipe.contains(odd), "{recipe}");
    }
}

fn a_damaged_dependency_is_built_again() {
    let course = TinyCourse::new();
    check_points(&course.verdict_on(CORRECT), "100");
    std::fs::remove_file(course.library("libspell", ".so")).unwrap();
    check_points(&course.verdict_on(CORRECT), "100");
    // Cargo does not look into what it has made, and would take these for whole.
    std::fs::write(course.library("libspell", ".so"), "no library").unwrap();
    check_points(&course.verdict_on(CORRECT), "100");
    std::fs::write(course.library("libhelper", ".rlib"), "").unwrap();
    check_points(&course.verdict_on(CORRECT), "100");
}

/// No honest submission runs a negative control, so this asks the harness for one.
fn a_proof_names_its_control_and_the_control_brings_none() {
    let tiny = TinyCourse::new();
    let (course, profile) = (tiny.course(), tiny.options().profile);
    let exercise = course.exercise("adder").unwrap();
    let kit = Prepared::of(&course, &exercise).unwrap().kit;
    let request = BuildRequest {
        files: &Files::from([(ROOT_FILE.to_owned(), CORRECT.to_owned())]),
        suites: &[(HIDDEN, &kit.hidden)],
        probes: None,
        own_name: None,
        names: &Names::fresh(),
    };
    let Ok(Built::Ready(ready)) = build(&kit, &request, profile) else {
        panic!("the correct submission does not compile");
    };
    let mut runner = Runner::open(&RunnerSpec {
        profile,
        binary: ready.binary.path().to_owned(),
        limits: Limits::from(&kit.spec().limits),
        environment: Vec::new(),
        loopback: false,
    })
    .unwrap();
    let test = &ready.tests[0];
    let deadline = kit.case(test, 0).deadline;
    let mut run = |id| {
        runner
            .run(&Ask {
                id,
                mutant: 0,
                deadline,
            })
            .unwrap()
    };

    let seen = run(test.id);
    assert!(seen.proves_completion(), "{seen:?}");
    assert_eq!(seen.control_id, Some(test.control));
    let seen = run(test.control);
    assert!(seen.control_ended && !seen.proof, "{seen:?}");
}

/// The notes on this course; other trials run beside this one.
fn notes_on(course: &TinyCourse) -> Vec<String> {
    let folder = course.path("target").display().to_string();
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
    let folder = course.path("target/grader/instances/adder");
    let wrong = CORRECT.replace("sum += part", "sum |= part & 1");
    let first = results(&course.verdict_on(&wrong));
    assert_eq!(first[0].1, Status::Failed);
    assert!(!folder.exists(), "one submission does not repay it");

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

/// Grades three correct submissions, and checks that there is one note, which `says` this.
#[track_caller]
fn check_one_note(course: &TinyCourse, submission: &str, says: &str) {
    for _ in 0..3 {
        check_points(&course.verdict_on(submission), "100");
    }
    let notes = notes_on(course);
    assert!(notes.len() == 1 && notes[0].contains(says), "{notes:?}");
}

fn a_library_that_cannot_be_built_has_one_note_and_changes_no_result() {
    let course = TinyCourse::new();
    // Only this submission has what the tests call.
    course.alter(TESTS, "Adder::new();", "crate::fresh();");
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
    course.write(
        "crates/adder/src/lib.rs",
        &format!("{CORRECT}{comparison}\n"),
    );
    let submission = format!("{CORRECT}fn is_zero(n: u8) -> bool {{ n == Default::default() }}\n");
    check_one_note(&course, &submission, "compiles without it: src/lib.rs:");
}

fn a_dependency_that_goes_while_a_class_is_graded_is_nobody_s_fault() {
    let tiny = TinyCourse::new();
    let course = tiny.course();
    let exercise = course.exercise("adder").unwrap();
    let prepared = Prepared::of(&course, &exercise).unwrap();
    std::fs::remove_file(tiny.library("libspell", ".so")).unwrap();
    let submission = Submission::read(&exercise.folder, "adder", course.entries()).unwrap();
    let said = check_fault_of_ours(&grade(&prepared, &submission, &tiny.options()));
    assert!(said.contains("dependency"), "{said}");
}

fn a_hidden_test_that_does_not_compile_is_the_course_s_fault() {
    let course = TinyCourse::new();
    course.alter(TESTS, "Adder::new();", "Adder::secret();");
    for _ in 0..2 {
        let said = check_fault_of_ours(&course.verdict_on(CORRECT));
        assert!(said.contains("crates/adder/hidden/sums.rs:5"), "{said}");
        assert!(!said.contains("secret"), "a student may read it: {said}");
    }
    // The answer that is kept is one about these tests only.
    course.alter(TESTS, "Adder::secret();", "Adder::new();");
    check_points(&course.verdict_on(CORRECT), "100");
    // What is wrong with the submission itself is told all the same.
    course.alter(TESTS, "Adder::new();", "Adder::secret();");
    let verdict = course.verdict_on(&CORRECT.replace("&self,", "&self, _: Unknown,"));
    assert_ne!(verdict.outcome, Outcome::Graded);
}

fn only_the_instructor_sees_the_compiler_errors_of_an_overlay() {
    let tiny = TinyCourse::new();
    tiny.write("ada/adder/src/lib.rs", CORRECT);
    tiny.write("autumn/adder/ours.rs", "use super::sums::secret;\n");
    let submission = tiny.path("ada/adder");
    let message_for = |overlay: &str, submission: Option<&Path>| {
        let course = tiny.course().with_overlay(&tiny.path(overlay)).unwrap();
        let verdicts = grade_all(&course, &["adder".to_owned()], submission, &tiny.options());
        let verdict = verdicts.unwrap().remove(0);
        let message = check_fault_of_ours(&verdict);
        assert!(
            message.contains(&format!("{overlay}/adder/ours.rs:1")),
            "{message}"
        );
        let remedy = verdict.findings[0].remedy.as_ref().unwrap();
        assert!(remedy.contains("grade adder --overlay "), "{remedy}");
        message
    };

    let message = message_for("autumn", None);
    assert!(
        message.contains("unresolved import `super::sums::secret`"),
        "{message}"
    );
    let message = message_for("autumn", Some(&submission));
    assert!(!message.contains("secret"), "{message}");

    // The cached error must follow the overlay to its new folder.
    std::fs::rename(tiny.path("autumn"), tiny.path("spring")).unwrap();
    let message = message_for("spring", Some(&submission));
    assert!(!message.contains("secret"), "{message}");

    // A syntax error is found before the compiler runs, and needs the same path and advice.
    tiny.write("spring/adder/ours.rs", "fn;\n");
    message_for("spring", None);
}

fn a_contract_that_the_reference_breaks_is_the_course_s_fault() {
    let course = TinyCourse::new();
    course.alter("spec/adder.contract.rs", "fn sum(", "fn total(");
    let said = check_fault_of_ours(&course.verdict_on(CORRECT));
    assert!(
        said.contains("reference") && said.contains("total"),
        "{said}"
    );
}

fn an_error_that_only_the_tests_show_can_be_the_student_s() {
    let course = TinyCourse::new();
    course.alter(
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

fn a_crate_that_is_not_listed_is_told_with_those_that_are() {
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

fn a_crate_that_is_listed_and_not_there_is_the_course_s_fault() {
    let course = TinyCourse::new();
    course.alter("spec/adder.json", "\"spell\"]", "\"spell\", \"phantom\"]");
    let said = check_fault_of_ours(&course.verdict_on(&format!("{CORRECT}use phantom::Unused;\n")));
    assert!(
        said.contains("the spec of `adder` lists the crate `phantom`"),
        "{said}"
    );
}

fn the_doctor_grades_something_tiny() {
    let course = TinyCourse::new();
    let findings = doctor::examine(&course.course(), &course.options());
    let grading = findings.iter().find(|finding| finding.what == "grading");
    let grading = grading.expect("something is graded");
    assert_eq!(grading.state, doctor::State::Good, "{grading:?}");
}

fn the_doctor_finds_what_keeps_grading_from_working() {
    let course = TinyCourse::new();
    course.write("crates/helper/src/lib.rs", "this does not compile");
    let findings = doctor::examine(&course.course(), &course.options());
    assert!(!doctor::is_fit(&findings), "{findings:#?}");
    let grading = findings.last().expect("grading is tried last");
    assert!(
        grading.said.contains("could not compile `helper`"),
        "{grading:?}"
    );
    // No folder can be made where a file lies.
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
