//! A class whose mistakes the mutants explain, or only resemble.

use std::fs;
use std::path::Path;

use classroom::{Detail, Reports};
use gradebook::{Gradebook, Rules};
use grader::course::Course;
use grader::report::{Format, Style, render};
use grader::score::Verdict;

use crate::class::{copy_course, grade_with, replace_in};

const HALF: &str = "Half of the nodes counts as a majority";
const ALL: &str = "A decision needs the votes of all nodes";

pub fn named_and_counted() {
    let folder = tempfile::tempdir().expect("there is room");
    let root = folder.path();
    copy_course(root);
    double_tests(&root.join("course"));
    let hand_in = |student: &str, majority: &str, is_decided: &str| {
        let src = root.join(format!("class/{student}/src"));
        let code = format!(
            "pub fn majority(nodes: usize) -> usize {{ {majority} }}\n\
             pub fn is_decided(votes: usize, nodes: usize) -> bool {{ {is_decided} }}\n"
        );
        fs::create_dir_all(&src).expect("there is room");
        fs::write(src.join("lib.rs"), code).expect("there is room");
    };
    let grade = || -> Vec<Verdict> {
        let (_, standings) = grade_with(
            root,
            &root.join("class"),
            &[],
            "class.db",
            &Rules::default(),
        );
        let entries = standings[0].entries.iter();
        entries
            .map(|entry| entry.standing.attempt.verdict.clone())
            .collect()
    };
    let course = Course::find(&root.join("course")).expect("it is a course");
    hand_in("ada", "nodes / 2 + 1", "votes > nodes / 2");
    hand_in("bob", "todo!()", "votes > nodes / 2");
    grade();
    let has_run_mutants = || course.work_folder().join("symptoms").exists();
    assert!(!has_run_mutants(), "correct or unfinished code needs none");

    hand_in("cyd", "(nodes + 1) / 2", "votes > nodes / 2");
    hand_in("dan", "(nodes + 1) / 2", "votes > nodes / 2");
    hand_in("eve", "nodes / 2 + 1", "votes == nodes");
    // The same tests fail as for cyd, with another value.
    hand_in("fay", "nodes", "votes > nodes / 2");
    let verdicts = grade();
    let named: Vec<_> = verdicts.iter().map(titles).collect();
    assert_eq!(named, ["", "", HALF, HALF, ALL, ""]);
    assert!(has_run_mutants());
    in_every_format(&verdicts[2]);

    let shown = page(root, &course);
    let place = |text: &str| shown.find(text).expect(text);
    assert!(
        place(&format!("{HALF}</strong> (2 students)"))
            < place(&format!("{ALL}</strong> (1 student)"))
    );
    place("in 3 of 5 submissions");
    assert!(!page(root, &course.with_diagnosis(false)).contains(HALF));

    // Stored symptoms do not outlive their mutant, and a mutant that does not compile costs no
    // point.
    let mutant = root.join("course/crates/quorum/mutants/half-is-a-majority.patch");
    replace_in(&mutant, "div_ceil", "missing");
    hand_in("gus", "nodes - nodes / 2", "votes > nodes / 2");
    let gus = &grade()[6];
    assert_eq!(
        (gus.points, titles(gus)),
        (verdicts[2].points, String::new())
    );
}

/// Adds a second test for each mutant of the tiny course, because a diagnosis needs two failed
/// tests.
fn double_tests(course: &Path) {
    for (file, check) in [
        ("decisions", "is_decided(3, 5), true"),
        ("majorities", "majority(6), 4"),
    ] {
        let tests = course.join(format!("crates/quorum/hidden/{file}.rs"));
        let text = fs::read_to_string(&tests).expect("the course has it");
        let text = format!("{text}#[test]\nfn larger() {{ assert_eq!({check}); }}\n");
        fs::write(tests, text).expect("there is room");
        let test = format!("\"{file}::");
        let larger = format!("\"{file}::larger\", ");
        replace_in(&course.join("spec/quorum.json"), &test, &(larger + &test));
    }
}

fn titles(verdict: &Verdict) -> String {
    verdict
        .findings
        .iter()
        .filter_map(|finding| finding.known_mistake())
        .collect()
}

fn in_every_format(verdict: &Verdict) {
    for name in "terminal json markdown html junit gradescope github".split(' ') {
        for passed in [false, true] {
            let format: Format = name.parse().expect("it is a format");
            let verdict = Verdict {
                passed,
                ..verdict.clone()
            };
            let report = render(&[verdict], format, &Style::default());
            assert!(report.contains("half sounds like a majority"), "{report}");
            assert!(!report.contains("div_ceil"), "{report}");
        }
    }
}

fn page(root: &Path, course: &Course) -> String {
    let mut book = Gradebook::open(&root.join("class.db")).expect("it was written");
    let standings =
        classroom::all_standings_with(&mut book, &Rules::default(), course, Detail::Points);
    let reports = Reports {
        gradebook: &book,
        standings: &standings.expect("it can be read"),
    };
    let overview = reports.overview("", "", &[]).expect("it can be read");
    let mut page = Vec::new();
    reports.write_page(&overview, &mut page).expect("it fits");
    String::from_utf8(page).expect("it is text")
}
