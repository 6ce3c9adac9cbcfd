//! Tests which exercises of the real course a learner's workspace gets.

use std::collections::BTreeSet;

use formats::exported::{CourseLink, Record};
use formats::text::numbered_heading;
use formats::version::Version;
use test_support::fixtures::real_course;

use crate::export::{Selection, assemble, versions};

fn wanted(selection: &Selection) -> BTreeSet<String> {
    let wanted = selection.wanted(&real_course()).unwrap();
    wanted.into_iter().collect()
}

#[test]
fn the_default_is_the_core_and_the_exercises_with_two_versions() {
    let course = real_course();
    let core = course.exercises_of("core").unwrap();
    let mut expected: BTreeSet<String> = core.into_iter().map(Into::into).collect();
    expected.extend(course.syllabus_exercises());
    assert_eq!(wanted(&Selection::default()), expected);

    let all = Selection {
        all: true,
        ..Selection::default()
    };
    assert_eq!(wanted(&all).len(), course.written().len());
}

#[test]
fn the_raft_route_has_its_two_exercises_and_only_their_server() {
    let record = Record {
        course: Some(CourseLink::default()),
        plan: Some("raft".to_owned()),
        ..Record::default()
    };
    let selection = Selection {
        plan: record.plan.clone(),
        ..Selection::default()
    };
    let names: Vec<String> = wanted(&selection).into_iter().collect();
    let (exercises, files) = assemble(&real_course(), &names, &record).unwrap();
    assert_eq!(exercises, ["raft-core", "raft-node"]);
    let readme = &files["README.md"];
    assert!(readme.contains("| step 3 of [raft-core]"), "{readme}");
    let order = ["| `raft-core` |", "| `raft-node` |", "two-generals.md"];
    let places = order.map(|part| readme.find(part).expect(part));
    assert!(places.is_sorted(), "{readme}");

    let servers = &files["crates/nodes/Cargo.toml"];
    assert!(servers.contains("default = [\"raft-node\"]"), "{servers}");
    for absent in ["../order-store", "../change-feed", "chaos-framework"] {
        assert!(!servers.contains(absent), "{absent} in {servers}");
    }
    assert!(!files.contains_key("crates/spacetime/Cargo.toml"));
}

#[test]
fn every_stop_of_a_route_is_a_step_of_its_lesson() {
    let course = real_course();
    let routes = &course.outline().routes;
    for stop in routes.iter().flat_map(|route| &route.stops) {
        let path = course.folder_of(&stop.exercise).join("LESSON.md");
        let lesson = std::fs::read_to_string(path).unwrap();
        let mut steps = lesson.lines().filter_map(numbered_heading);
        assert!(steps.any(|(number, _)| number == stop.step), "{stop:?}");
    }
}

#[test]
fn an_exercise_that_needs_a_full_version_is_refused_with_the_way_to_get_it() {
    let course = real_course().with_syllabus(&[]).unwrap();
    let selection = Selection {
        exercises: vec!["C1".to_owned()],
        ..Selection::default()
    };
    let error = selection.wanted(&course).unwrap_err();
    assert!(error.to_string().contains("`raft-core --full`"), "{error}");
}

#[test]
fn the_store_of_the_lock_is_left_to_the_learner() {
    let names = ["distributed-lock".to_owned()];
    let (_, files) = assemble(&real_course(), &names, &Record::default()).unwrap();
    let example = &files["crates/distributed-lock/examples/fenced_resource.rs"];
    assert!(example.contains("Make it refuse an old token"), "{example}");
    assert!(!example.contains("greatest_token"), "{example}");
}

#[test]
fn a_learners_choice_of_version_holds_for_exercises_that_are_added_later() {
    let course = real_course().choosing(Version::Syllabus, &[]).unwrap();
    let later = |course_link| {
        let record = Record {
            course: course_link,
            ..Record::default()
        };
        versions(&course, &["raft-core".to_owned()], &record).remove("vector-clock")
    };
    assert_eq!(later(Some(CourseLink::default())), Some(Version::Syllabus));
    assert_eq!(later(None), None, "a class's workspace");
}
