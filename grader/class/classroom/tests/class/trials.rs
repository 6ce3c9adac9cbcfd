//! The test harness, and the tests that use a simulated class.

use std::path::Path;
use std::process::{Command, Stdio};
use std::time::Duration;

use classroom::Reports;
use libtest_mimic::{Arguments, Trial};
use platforms::person::{IdKind, Person};
use rusqlite::Connection;
use rusqlite::types::Value;
use simulated_class::{Answer, Platform};
use verdict::score::Verdict;

use crate::class::{Class, GRADEBOOK, SIMULATED_ROSTER, grade};
use crate::{feedback_folder, known_mistakes, simulated_verdicts, situations, student_tests};

/// Tells a process of this program to grade the class in that folder, and nothing else.
const GRADE: &str = "SPLITBRAIN_TEST_CLASS";
/// Sets how many runs are killed before one may finish. Raise it to hit rare timings.
const KILLS: &str = "SPLITBRAIN_TEST_KILLS";

pub fn run() -> ! {
    verdict::become_helper_if_asked();
    if let Some(folder) = std::env::var_os(GRADE) {
        let folder = Path::new(&folder);
        let rosters = [folder.join(SIMULATED_ROSTER)];
        grade(folder, &rosters, "killed.db");
        std::process::exit(0);
    }
    let mut trials = vec![
        trial(simulated_verdicts::the_grader_says_what_is_expected_of_each_kind_of_work),
        trial(everybody_on_moodle_gets_what_their_hand_in_is_worth),
        trial(everybody_on_canvas_gets_what_their_hand_in_is_worth),
        trial(of_several_versions_the_chosen_one_is_graded),
        trial(student_tests::own_tests_give_a_share_of_the_points_or_a_separate_score),
        trial(known_mistakes::known_mistakes_are_named_and_counted),
        trial(grades_need_no_reports_in_memory),
        trial(the_same_is_never_graded_twice),
        trial(a_killed_run_is_resumed_and_leaves_the_same_gradebook),
    ];
    trials.extend(situations::trials());
    trials.extend(feedback_folder::trials());
    libtest_mimic::run(&Arguments::from_args(), trials).exit()
}

/// Creates a trial that is named after the function `test`.
pub fn trial(test: impl Fn() + Send + 'static) -> Trial {
    let path = std::any::type_name_of_val(&test);
    Trial::test(path.rsplit("::").next().unwrap(), move || {
        test();
        Ok(())
    })
}

fn everybody_on_moodle_gets_what_their_hand_in_is_worth() {
    check_verdicts(Platform::Moodle, 1);
}

fn everybody_on_canvas_gets_what_their_hand_in_is_worth() {
    check_verdicts(Platform::Canvas, 4);
}

fn check_verdicts(platform: Platform, seed: u64) {
    let (class, expectations) = Class::simulated(platform, seed);
    let graded = class.grade_simulated();
    let run = &graded.run;
    let mut wrong = Vec::new();
    for expected in &expectations {
        let is_meant = |person: &Person| {
            let number = person.id(IdKind::StudentNumber);
            number.is_some_and(|id| id.text == expected.student)
        };
        let mut entries = graded.standings().submitted().zip(&graded.verdicts);
        let found = entries.find(|((entry, _), _)| is_meant(&entry.student.person));
        let mismatch = match (&expected.answer, found) {
            (Answer::NothingHandedIn, None) => None,
            (Answer::Question { names }, None) => {
                let mut questions = run.questions.iter();
                let asked = questions.find(|question| question.people.iter().any(is_meant));
                let text = asked.map_or("no question", |question| &question.text);
                names
                    .iter()
                    .any(|name| !text.contains(name.as_str()))
                    .then(|| text.to_owned())
            }
            (_, None) => Some("no verdict".to_owned()),
            (answer, Some((_, verdict))) => answer.contradiction(verdict),
        };
        wrong.extend(
            mismatch
                .map(|mismatch| format!("{:?} {:?}: {mismatch}", expected.places, expected.kind)),
        );
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
    assert!(run.faults.is_empty(), "{:?}", run.faults);
}

fn of_several_versions_the_chosen_one_is_graded() {
    // Find a class in which a student submitted several versions.
    let with_several = |seed| {
        let (class, expectations) = Class::simulated(Platform::Moodle, seed);
        let mut hand_ins = expectations.iter();
        let asked = hand_ins.find(|one| matches!(one.answer, Answer::Question { .. }))?;
        Some((class, asked.places[0].clone()))
    };
    let (class, label) = (10..60)
        .find_map(with_several)
        .expect("one in forty hands in several versions");
    let questions = class.grade_simulated().run.questions;
    let question = questions.iter().find(|question| question.label == label);
    let text = &question.expect("it is not clear which is meant").text;
    let inner = text.split('`').nth(3).expect("the folders are named");

    let rules = format!("[choose]\n{label:?} = {inner:?}\n");
    class.write("class.toml", &rules);
    let graded = class.grade_simulated();
    assert!(graded.run.questions.iter().all(|it| it.label != label));
    let verdict = graded.verdicts.iter().find(|it| it.submission == label);
    let folder = verdict.expect("it has a verdict").folder.as_ref().unwrap();
    assert!(folder.ends_with(inner), "expected {inner}, got {folder}");
}

fn grades_need_no_reports_in_memory() {
    let (class, _) = Class::simulated(Platform::Moodle, 2);
    let graded = class.grade_simulated();
    let tests =
        |verdict: &Verdict| -> usize { verdict.criteria.iter().map(|row| row.tests.len()).sum() };
    let whole: usize = graded.verdicts.iter().map(tests).sum();
    assert!(whole > 0, "the gradebook has the results of all tests");
    for (_, standing) in graded.standings().submitted() {
        assert_eq!(tests(&standing.attempt.verdict), 0, "no test has timed out");
    }

    // The files with every report load them from the gradebook.
    let reports = Reports {
        gradebook: &class.gradebook(),
        results: &graded.results,
    };
    let mut junit = Vec::new();
    reports.write_junit(&[graded.run], &mut junit).unwrap();
    let junit = String::from_utf8(junit).expect("it is text");
    assert!(junit.matches("<testcase ").count() >= whole, "{junit}");
}

fn the_same_is_never_graded_twice() {
    let (class, _) = Class::simulated(Platform::Moodle, 2);
    let first = class.grade_simulated();
    assert!(first.run.ran > 0);
    let again = class.grade_simulated();
    assert_eq!((again.run.ran, again.run.verdicts), (0, first.run.verdicts));
    assert!(again.standings().changes.is_empty());

    // New weights change the points without running any tests.
    let spec = "course/spec/quorum.json";
    class.replace_in(spec, "\"points\": 60", "\"points\": 30");
    class.replace_in(spec, "\"points\": 40", "\"points\": 70");
    let weighed = class.grade_simulated();
    assert_eq!(weighed.run.ran, 0);
    let after = weighed.standings();
    let pairs = first.standings().entries.iter().zip(&after.entries);
    let differ =
        pairs.filter(|(before, after)| before.calculation.points() != after.calculation.points());
    assert_eq!(after.changes.len(), differ.count());
    assert!(!after.changes.is_empty());

    // Changing a hidden test invalidates all cached results.
    let tests = "course/crates/quorum/hidden/decisions.rs";
    class.replace_in(tests, "#[test]", "// Changed.\n#[test]");
    assert_eq!(class.grade_simulated().run.ran, first.run.ran);
}

fn a_killed_run_is_resumed_and_leaves_the_same_gradebook() {
    let (class, _) = Class::simulated(Platform::Moodle, 3);
    class.grade_simulated();
    let kills: u64 = std::env::var(KILLS).map_or(4, |kills| kills.parse().expect("a number"));
    for kill in 0..kills {
        let mut process = start(&class);
        // Kill each run later than the last, to cover all phases.
        let moment = Duration::from_millis(40 + kill * 2_000 / kills);
        std::thread::sleep(moment);
        process.kill().expect("it is ours");
        process.wait().expect("it is ours");
    }
    assert!(start(&class).wait().expect("it is ours").success());
    assert_eq!(rows(&class.path("killed.db")), rows(&class.path(GRADEBOOK)));
}

fn start(class: &Class) -> std::process::Child {
    Command::new(std::env::current_exe().expect("it has a path"))
        .env(GRADE, class.path(""))
        .stdout(Stdio::null())
        .spawn()
        .expect("this program starts")
}

/// Returns the rows of a gradebook, without the times and durations of grading.
fn rows(path: &Path) -> Vec<String> {
    let connection = Connection::open(path).expect("it is a gradebook");
    let check: String = connection
        .pragma_query_value(None, "integrity_check", |row| row.get(0))
        .expect("SQLite can check it");
    assert_eq!(check, "ok");
    let tables = [
        "SELECT * FROM student",
        "SELECT * FROM student_id",
        "SELECT fingerprint, exercise, outcome, course, toolchain FROM result",
        "SELECT * FROM test_outcome",
        "SELECT * FROM attempt",
        "SELECT * FROM correction",
        "SELECT * FROM grade",
    ];
    let mut all = Vec::new();
    for table in tables {
        let mut query = connection.prepare(table).expect("the table is there");
        let columns = query.column_count();
        let mut rows = query.query([]).unwrap();
        while let Some(row) = rows.next().unwrap() {
            let cells: Vec<Value> = (0..columns).map(|at| row.get_unwrap(at)).collect();
            all.push(format!("{table}: {cells:?}"));
        }
    }
    all.sort();
    all
}
