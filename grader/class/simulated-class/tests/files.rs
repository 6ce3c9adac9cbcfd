//! Tests the files of a simulated class.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use course::WhoseFault;
use jiff::tz::TimeZone;
use platforms::download::{self, Options};
use platforms::person::IdKind;
use platforms::roster::{Roster, attribute};
use simulated_class::{Answer, EXPECTED, ExerciseExpectations, Expectations, Kind, Plan, Platform};
use test_support::two_exercises::TwoExercises;
use verdict::submission::HandIn;

const STUDENTS: usize = 120;

/// Writes a simulated class into the folder `name`, and reads what is expected of it.
fn simulate(course: &TwoExercises, plan: &Plan, name: &str) -> Expectations {
    println!("seed {}", plan.seed);
    let to = course.path(name);
    simulated_class::write(&course.course(), plan, &to).expect("the class can be written");
    Expectations::read(&to).expect("it can be read again")
}

fn plan(seed: u64, platform: Platform, exercises: &[&str]) -> Plan {
    Plan {
        students: STUDENTS,
        seed,
        platform,
        exercises: exercises.iter().map(ToString::to_string).collect(),
        zip: true,
    }
}

/// All files below a folder.
fn contents(folder: &Path) -> BTreeMap<String, Vec<u8>> {
    let mut found = BTreeMap::new();
    let mut folders = vec![folder.to_owned()];
    while let Some(next) = folders.pop() {
        for entry in std::fs::read_dir(next).unwrap() {
            let path = entry.unwrap().path();
            if path.is_dir() {
                folders.push(path);
            } else {
                let inner = path.strip_prefix(folder).unwrap().to_str().unwrap();
                found.insert(inner.to_owned(), std::fs::read(&path).unwrap());
            }
        }
    }
    found
}

#[test]
fn the_same_seed_writes_the_same_class_byte_for_byte() {
    let course = TwoExercises::create();
    for platform in [Platform::Moodle, Platform::Canvas] {
        for (name, seed) in [("first", 5), ("second", 5), ("other", 6)] {
            let folder = format!("{name} {platform:?}");
            simulate(&course, &plan(seed, platform, &[]), &folder);
        }
        let all = |name: &str| contents(&course.path(&format!("{name} {platform:?}")));
        assert!(all("first") == all("second"), "{platform:?} differs");
        assert!(
            all("first") != all("other"),
            "{platform:?} ignores the seed"
        );
    }
}

#[test]
fn an_exercise_looks_the_same_whichever_others_are_asked_for() {
    let course = TwoExercises::create();
    let all = simulate(&course, &plan(5, Platform::Moodle, &[]), "all");
    // An exercise can be named by its number, and duplicates are ignored.
    let one = simulate(
        &course,
        &plan(5, Platform::Moodle, &["EX01", "leases"]),
        "one",
    );
    assert_eq!(all.exercises.len(), 2);
    assert_eq!(one.exercises[..], all.exercises[1..]);
    let mut all = contents(&course.path("all"));
    let mut one = contents(&course.path("one"));
    all.retain(|path, _| path.starts_with("leases"));
    one.remove(EXPECTED);
    assert!(!one.is_empty() && all == one);
}

#[test]
fn no_two_students_hand_in_the_same_sources_but_for_one_who_copied() {
    let course = TwoExercises::create();
    let entries = course.course().entries().to_vec();
    let class = simulate(&course, &plan(11, Platform::Moodle, &[]), "class");
    for exercise in &class.exercises {
        let mut owners: BTreeMap<_, Vec<&str>> = BTreeMap::new();
        for hand_in in &exercise.hand_ins {
            let Some(place) = hand_in.places.first() else {
                continue;
            };
            let path = course.path("class").join(&exercise.folder).join(place);
            let opened = HandIn::open(&path).expect("it can be read");
            // Skip the mishaps, which have no sources or several versions.
            if let Ok(found) = opened.submission(&exercise.exercise, &entries) {
                owners
                    .entry(found.files)
                    .or_default()
                    .push(&hand_in.student);
            }
        }
        assert!(owners.len() > STUDENTS / 2, "{}", owners.len());
        let shared: Vec<_> = owners.values().filter(|owners| owners.len() > 1).collect();
        let copied = exercise
            .hand_ins
            .iter()
            .find(|hand_in| hand_in.copied_from.is_some());
        let copied = copied.expect("somebody copies");
        let author = copied.copied_from.as_deref().unwrap();
        let pair = BTreeSet::from([copied.student.as_str(), author]);
        assert_eq!(shared.len(), 1, "{shared:?}");
        assert_eq!(shared[0].iter().copied().collect::<BTreeSet<_>>(), pair);
    }
}

/// Reads the download as class grading does, and compares who submitted, when, and whether there
/// are sources in it.
fn check_who_is_who(course: &TwoExercises, exercise: &ExerciseExpectations, id: IdKind) {
    let folder = course.path("class");
    let entries = course.course().entries().to_vec();
    let scratch = tempfile::tempdir().expect("there is room for it");
    let roster = Roster::read(&folder.join(&exercise.roster), &TimeZone::UTC)
        .expect("it is a list of names");
    for download in [&exercise.folder, &format!("{}.zip", exercise.folder)] {
        let found =
            download::open(&folder.join(download), &Options::default()).expect("it is a download");
        assert_eq!(found.left_aside, []);
        let found = attribute(found, Some(&roster));
        assert!(found.unclear.is_empty(), "{:?}", found.unclear);
        let handed_in: BTreeSet<&str> = exercise
            .hand_ins
            .iter()
            .filter(|hand_in| hand_in.kind != Kind::Nothing)
            .map(|hand_in| hand_in.student.as_str())
            .collect();
        assert_eq!(found.missing.len(), STUDENTS - handed_in.len());
        let mut seen = BTreeSet::new();
        for hand_in in &found.hand_ins {
            let person = &hand_in.members[0];
            let number = person
                .id(IdKind::StudentNumber)
                .expect("the roster knows it");
            let of = |expected: &&simulated_class::ExpectedHandIn| expected.student == number.text;
            let expected = exercise.hand_ins.iter().find(of).expect("it is a student");
            assert_eq!(person.id(id).unwrap().text, expected.platform_id);
            assert_eq!(hand_in.late, Some(expected.late), "{}", person.name);
            let path = hand_in
                .lay_out(None, scratch.path())
                .expect("there is room for it");
            let sources = HandIn::open(&path)
                .and_then(|opened| opened.submission(&exercise.exercise, &entries));
            let is_spoiled = matches!(expected.kind, Kind::Mishap | Kind::OtherExercise);
            assert_eq!(sources.is_err(), is_spoiled, "{expected:?}: {sources:?}");
            seen.insert(expected.student.as_str());
        }
        assert_eq!(seen, handed_in);
    }
}

#[test]
fn a_moodle_download_and_its_worksheet_tell_who_handed_in() {
    let course = TwoExercises::create();
    let class = simulate(&course, &plan(21, Platform::Moodle, &[]), "class");
    for exercise in &class.exercises {
        check_who_is_who(&course, exercise, IdKind::MoodleParticipant);
    }
}

#[test]
fn a_canvas_download_and_its_gradebook_tell_who_handed_in() {
    let course = TwoExercises::create();
    let class = simulate(&course, &plan(22, Platform::Canvas, &[]), "class");
    for exercise in &class.exercises {
        check_who_is_who(&course, exercise, IdKind::CanvasUser);
        // Canvas packs files, never folders.
        let download = course.path("class").join(&exercise.folder);
        for place in exercise.hand_ins.iter().flat_map(|hand_in| &hand_in.places) {
            assert!(download.join(place).is_file(), "{place}");
        }
    }
}

#[test]
fn a_class_has_some_of_everything() {
    let course = TwoExercises::create();
    let class = simulate(&course, &plan(31, Platform::Moodle, &["quorum"]), "class");
    let hand_ins = &class.exercises[0].hand_ins;
    let kinds: BTreeSet<Kind> = hand_ins.iter().map(|hand_in| hand_in.kind).collect();
    // The tiny course has no methods, so that none can be missing.
    assert_eq!(kinds.len(), 10, "{kinds:?}");
    assert!(
        hand_ins
            .iter()
            .any(|hand_in| matches!(hand_in.answer, Answer::Question { .. }))
    );
    assert!(hand_ins.iter().any(|hand_in| hand_in.late));
    let forms: BTreeSet<_> = hand_ins
        .iter()
        .filter_map(|hand_in| hand_in.packing.as_ref())
        .collect();
    assert!(forms.len() > 12, "{forms:?}");
}

#[test]
fn a_folder_that_holds_something_is_left_alone() {
    let course = TwoExercises::create();
    let before = contents(&course.path("spec"));
    let plan = plan(1, Platform::Moodle, &[]);
    let error = simulated_class::write(&course.course(), &plan, &course.path("spec")).unwrap_err();
    assert!(
        error.is_usage() && error.to_string().contains("is not empty"),
        "{error}"
    );
    assert_eq!(contents(&course.path("spec")), before);
}

#[test]
fn an_invalid_plan_is_rejected_before_anything_is_written() {
    let course = TwoExercises::create();
    let to = course.path("class");
    let order = |students: usize, exercise: &str| Plan {
        students,
        ..plan(1, Platform::Moodle, &[exercise])
    };
    for (order, says) in [
        (order(0, "quorum"), "between 1 and"),
        (order(5, "quorun"), "did you mean `quorum`"),
    ] {
        let error = simulated_class::write(&course.course(), &order, &to).unwrap_err();
        assert!(
            error.is_usage() && error.to_string().contains(says),
            "{error}"
        );
        assert!(!to.exists());
    }
    // One student has nobody to copy from.
    simulate(&course, &order(1, "quorum"), "class");
}

#[test]
fn no_table_of_an_invented_class_has_a_formula() {
    let course = TwoExercises::create();
    for (platform, name) in [(Platform::Moodle, "moodle"), (Platform::Canvas, "canvas")] {
        simulate(&course, &plan(5, platform, &["quorum"]), name);
        let table = platforms::table::Table::read(&course.path(name).join("quorum.csv")).unwrap();
        let mut cells: Vec<&str> = table.headers().iter().map(String::as_str).collect();
        cells.extend(table.rows().flat_map(|row| row.iter()));
        assert!(cells.len() > STUDENTS);
        cells.retain(|cell| cell.trim().starts_with(['=', '+', '-', '@']) && *cell != "-");
        assert_eq!(cells, [""; 0]);
    }
}
