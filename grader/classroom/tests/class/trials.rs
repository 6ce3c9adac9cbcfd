//! The test harness, and the tests that use a simulated class.

use std::path::Path;
use std::process::{Command, Stdio};
use std::time::Duration;

use classroom::simulation::{Answer, Platform};
use classroom::{Detail, Reports, Standings};
use gradebook::{Gradebook, Rules};
use grader::course::Course;
use libtest_mimic::{Arguments, Trial};
use platforms::grades::Flavour;
use platforms::person::{IdKind, Person};
use rusqlite::Connection;

use crate::class::{Class, EXERCISE, grade, replace_in};
use crate::situations;

/// Tells a process of this program to grade the class in that folder, and nothing else.
const GRADE: &str = "SPLITBRAIN_TEST_CLASS";
/// Sets how many runs are killed before one may finish. Raise it to hit rare timings.
const KILLS: &str = "SPLITBRAIN_TEST_KILLS";

pub fn run() -> ! {
    grader::become_helper_if_asked();
    if let Some(folder) = std::env::var_os(GRADE) {
        grade(Path::new(&folder), "killed.db", &Rules::default());
        std::process::exit(0);
    }
    let trial = |name: &str, trial: fn()| {
        Trial::test(name, move || {
            trial();
            Ok(())
        })
    };
    let mut trials = vec![
        trial(
            "the_grader_says_what_is_expected_of_each_kind_of_work",
            crate::simulated_verdicts::as_expected,
        ),
        trial(
            "everybody_on_moodle_gets_what_their_hand_in_is_worth",
            || check_verdicts(&Class::on(Platform::Moodle, 1)),
        ),
        trial(
            "everybody_on_canvas_gets_what_their_hand_in_is_worth",
            || check_verdicts(&Class::on(Platform::Canvas, 4)),
        ),
        trial("of_several_versions_the_chosen_one_is_graded", chosen),
        trial(
            "own_tests_give_a_share_of_the_points_or_a_separate_score",
            crate::student_tests::share_or_score,
        ),
        trial(
            "known_mistakes_are_named_and_counted",
            crate::known_mistakes::named_and_counted,
        ),
        trial("grades_need_no_reports_in_memory", without_details),
        trial("the_same_is_never_graded_twice", twice),
        trial(
            "a_killed_run_is_resumed_and_leaves_the_same_gradebook",
            killed,
        ),
    ];
    trials.extend(
        situations::ALL
            .iter()
            .chain(crate::feedback_folder::ALL)
            .map(|(name, situation)| trial(name, *situation)),
    );
    libtest_mimic::run(&Arguments::from_args(), trials).exit()
}

fn check_verdicts(class: &Class) {
    let (run, standings) = class.grade("class.db");
    let mut wrong = Vec::new();
    for expected in &class.expected.exercises[0].hand_ins {
        let is_meant = |person: &Person| {
            let number = person.id(IdKind::StudentNumber);
            number.is_some_and(|id| id.text == expected.student)
        };
        let mut entries = standings[0].entries.iter();
        let entry = entries.find(|entry| is_meant(&entry.student.person));
        let mismatch = match (&expected.answer, entry) {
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
            (answer, Some(entry)) => answer.contradiction(&entry.standing.attempt.verdict),
        };
        wrong.extend(
            mismatch
                .map(|mismatch| format!("{:?} {:?}: {mismatch}", expected.places, expected.kind)),
        );
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
    assert!(run.faults.is_empty(), "{:?}", run.faults);
}

fn chosen() {
    // Find a class in which a student submitted several versions.
    let several = |class: &Class| {
        let hand_ins = &class.expected.exercises[0].hand_ins;
        let is_asked = |answer: &Answer| matches!(answer, Answer::Question { .. });
        let found = hand_ins.iter().find(|one| is_asked(&one.answer));
        found.map(|one| one.places[0].clone())
    };
    let mut classes = (10..60).map(Class::invented);
    let (class, label) = classes
        .find_map(|class| several(&class).map(|label| (class, label)))
        .expect("one in forty hands in several versions");
    let (run, _) = class.grade("class.db");
    let question = run
        .questions
        .iter()
        .find(|question| question.label == label);
    let text = &question.expect("it is not clear which is meant").text;
    let inner = text.split('`').nth(3).expect("the folders are named");

    let rules = format!("[choose]\n{label:?} = {inner:?}\n");
    let rules = Rules::parse(&rules, Path::new("class.toml")).expect("it is right");
    let (run, standings) = class.grade_by("class.db", &rules);
    assert!(run.questions.iter().all(|question| question.label != label));
    let entries = &standings[0].entries;
    let of_label = |entry: &&classroom::Entry| entry.standing.attempt.verdict.submission == label;
    let folder = &entries
        .iter()
        .find(of_label)
        .expect("it has a verdict")
        .standing
        .attempt;
    assert!(
        folder
            .verdict
            .folder
            .as_ref()
            .is_some_and(|folder| folder.ends_with(inner))
    );
}

fn without_details() {
    let class = Class::invented(2);
    let (run, whole) = class.grade("class.db");
    let course = Course::find(&class.at("course")).expect("it is a course");
    let mut gradebook = Gradebook::open(&class.at("class.db")).expect("it was just written");
    let rules = Rules::default();
    let brief = classroom::all_standings_with(&mut gradebook, &rules, &course, Detail::Points);
    let brief = brief.expect("the gradebook can be read");

    let tests = |standings: &[Standings]| -> usize {
        let verdicts = standings[0]
            .entries
            .iter()
            .map(|entry| &entry.standing.attempt.verdict);
        verdicts
            .flat_map(|verdict| &verdict.criteria)
            .map(|row| row.tests.len())
            .sum()
    };
    assert!(
        tests(&whole) > 0,
        "the gradebook has the results of all tests"
    );
    assert_eq!(tests(&brief), 0, "no test of this class has timed out");
    let texts = |standings: &[Standings]| {
        let table = classroom::tables::csv(standings, Flavour::Plain, &rules.zone());
        (
            classroom::summary(&run, standings, standings, Duration::ZERO),
            String::from_utf8(table),
        )
    };
    assert_eq!(texts(&brief), texts(&whole));

    // Reports are read from the gradebook, one at a time, and the files are the same.
    let reports = Reports {
        gradebook: &gradebook,
        standings: &brief,
    };
    let written = |write: &dyn Fn(&mut Vec<u8>) -> std::io::Result<()>| {
        let mut bytes = Vec::new();
        write(&mut bytes).expect("the gradebook can be read");
        String::from_utf8(bytes).expect("it is text")
    };
    let junit = written(&|to| reports.write_junit(to));
    assert_eq!(junit, classroom::tables::junit(&whole));

    let mut overview = reports.overview("Class", "", &[]).unwrap();
    let mut expected = classroom::overview("Class", &gradebook, &whole, "", &[]).unwrap();
    overview.made_at = None;
    expected.made_at = None;
    let page = written(&|to| reports.write_page(&overview, to));
    assert_eq!(page, classroom::page::render(&expected));

    let one_by_one = class.at("one-by-one.zip");
    let at_once = class.at("at-once.zip");
    let no_lists: [&Path; 0] = [];
    reports
        .write_feedback(&run, &no_lists, &one_by_one)
        .unwrap();
    classroom::write_feedback(&run, &whole, &no_lists, &at_once).unwrap();
    let [found, expected] = [one_by_one, at_once].map(|zip| std::fs::read(zip).unwrap());
    assert!(found == expected, "expected the same zip of feedback");
}

fn twice() {
    let class = Class::invented(2);
    let (first, before) = class.grade("class.db");
    assert!(first.ran > 0);
    let (again, same) = class.grade("class.db");
    assert_eq!((again.ran, again.verdicts), (0, first.verdicts));
    assert!(same[0].changes.is_empty());

    // New weights change the points without running any tests.
    let spec = class.at(&format!("course/spec/{EXERCISE}.json"));
    replace_in(&spec, "\"points\": 60", "\"points\": 30");
    replace_in(&spec, "\"points\": 40", "\"points\": 70");
    let (weighed, after) = class.grade("class.db");
    assert_eq!(weighed.ran, 0);
    let differ = before[0]
        .entries
        .iter()
        .zip(&after[0].entries)
        .filter(|(before, after)| before.grade != after.grade);
    assert_eq!(after[0].changes.len(), differ.count());
    assert!(!after[0].changes.is_empty());

    // Changing a hidden test invalidates all cached results.
    let tests = class.at(&format!("course/crates/{EXERCISE}/hidden/decisions.rs"));
    replace_in(&tests, "#[test]", "// Changed.\n#[test]");
    let (changed, _) = class.grade("class.db");
    assert_eq!(changed.ran, first.ran);
}

fn killed() {
    let class = Class::invented(3);
    class.grade("whole.db");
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
    assert_eq!(rows(&class.at("killed.db")), rows(&class.at("whole.db")));
}

fn start(class: &Class) -> std::process::Child {
    Command::new(std::env::current_exe().expect("it has a path"))
        .env(GRADE, class.at(""))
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
        let rows = query.query_map([], |row| {
            let cells = (0..columns).map(|at| row.get::<_, rusqlite::types::Value>(at));
            Ok(format!(
                "{table}: {:?}",
                cells.collect::<Result<Vec<_>, _>>()?
            ))
        });
        all.extend(
            rows.expect("it can be read")
                .map(|row| row.expect("it can be read")),
        );
    }
    all.sort();
    all
}
