//! Checks the links and the supplied files in exports of the real course.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use course::Course;
use formats::exported::Record;
use formats::exported::is_supplied;
use source::Files;
use test_support::fixtures::real_course;

use crate::export::assemble;
use crate::handout::{Handout, anchors};

fn dead_links(files: &Files) -> Vec<String> {
    let pages: BTreeMap<&Path, Handout> = files
        .iter()
        .filter(|(path, _)| path.ends_with(".md"))
        .map(|(path, text)| {
            (
                path.as_ref(),
                Handout::from_markdown(text.clone(), path.as_ref()),
            )
        })
        .collect();
    let mut dead = Vec::new();
    for (path, page) in &pages {
        let links = page.passages.iter().flat_map(|it| &it.links);
        for link in links.filter(|it| !it.target.contains("://")) {
            let (file, anchor) = link.target.split_once('#').unwrap_or((&link.target, ""));
            let target = match file {
                "" => path.to_path_buf(),
                file => path_clean::clean(path.with_file_name(file)),
            };
            let is_there = match pages.get(target.as_path()) {
                Some(page) => anchor.is_empty() || anchors(page).any(|(_, it)| it == anchor),
                None => files.keys().any(|it| Path::new(it).starts_with(&target)),
            };
            if !is_there {
                dead.push(format!("{}:{}: {}", path.display(), link.line, link.target));
            }
        }
    }
    dead
}

/// Checks that neither `submit` nor the grader would report an exported file as the student's own.
fn assert_supplied(exercises: &[String], files: &Files) {
    for name in exercises {
        let folder = format!("crates/{name}/");
        for path in files.keys().filter_map(|path| path.strip_prefix(&folder)) {
            assert!(
                path.starts_with("src/") || is_supplied(path),
                "`is_supplied` should cover {folder}{path}"
            );
        }
    }
}

#[track_caller]
fn check(course: &Course, names: &[impl ToString]) -> Files {
    let names: Vec<_> = names.iter().map(ToString::to_string).collect();
    let (exercises, files) = assemble(course, &names, &Record::default()).unwrap();
    assert_supplied(&exercises, &files);
    assert_eq!(dead_links(&files), [""; 0], "in an export of {names:?}");
    let chapters = course.outline().chapters.iter().map(|it| it.path());
    for path in chapters.chain(["docs/book/glossary.md".to_owned()]) {
        let link = format!("]({path})");
        assert!(files["README.md"].contains(&link), "{path} for {names:?}");
    }
    files
}

#[test]
fn every_link_leads_somewhere_in_an_export_of_each_plan() {
    let course = real_course();
    let outline = course.outline();
    // Plans with the same exercises have the same export.
    let exercises = |plan| BTreeSet::from_iter(outline.exercises_of(plan).unwrap());
    for names in BTreeSet::from_iter(outline.plan_names().into_iter().map(exercises)) {
        let names: Vec<_> = names.into_iter().collect();
        let files = check(&course, &names);
        let lesson = &files["crates/raft-core/LESSON.md"];
        assert!(
            lesson.contains("](../../docs/book/"),
            "expected a link to a chapter"
        );
    }
}

#[test]
fn every_link_leads_somewhere_in_an_export_of_one_week_or_one_exercise() {
    let course = real_course();
    let week = check(&course, &course.outline().plans[1].weeks[1].exercises);
    let order = [
        "(docs/book/two-generals.md)",
        "(crates/vector-clock/",
        "(docs/book/broadcast.md)",
        "(crates/time-and-clocks/",
    ];
    let places = order.map(|it| week["README.md"].find(it).expect(it));
    assert!(places.is_sorted(), "{order:?} in {}", week["README.md"]);
    assert!(
        week["docs/book/glossary.md"]
            .contains("([vector-clock](../../crates/vector-clock/LESSON.md))")
    );
    let without_simulation = check(&course, &["crdt-lib"]);
    for path in [
        "docs/own-protocol.md",
        "tools/real-cluster/src/lib.rs",
        "tools/stories/examples/project.rs",
        "tools/testbed/Cargo.toml",
    ] {
        assert!(
            without_simulation.contains_key(path),
            "a project needs {path}"
        );
    }
}
