//! A class whose mistakes the mutants explain, or only resemble.

use classroom::{Reports, Setup};
use course::Course;
use verdict::report::{Format, Style, render};
use verdict::score::Verdict;

use crate::class::{Class, calculate};

const HALF: &str = "Half of the nodes counts as a majority";
const ALL: &str = "A decision needs the votes of all nodes";

pub fn known_mistakes_are_named_and_counted() {
    let class = Class::without_results();
    double_tests(&class);
    let hand_in = |student: &str, majority: &str, is_decided: &str| {
        let code = format!(
            "pub fn majority(nodes: usize) -> usize {{ {majority} }}\n\
             pub fn is_decided(votes: usize, nodes: usize) -> bool {{ {is_decided} }}\n"
        );
        class.write(&format!("submissions/{student}/src/lib.rs"), &code);
    };
    let grade = || -> Vec<Verdict> { class.grade(&[]).verdicts };
    let course = class.course();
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

    let shown = page(&class, &course);
    let place = |text: &str| shown.find(text).expect(text);
    assert!(
        place(&format!("{HALF}</strong> (2 students)"))
            < place(&format!("{ALL}</strong> (1 student)"))
    );
    place("in 3 of 5 submissions");
    assert!(!page(&class, &course.with_diagnosis(false)).contains(HALF));

    // Stored symptoms do not outlive their mutant, and a mutant that does not compile costs no
    // point.
    let mutant = "course/crates/quorum/mutants/half-is-a-majority.patch";
    class.replace_in(mutant, "div_ceil", "missing");
    hand_in("gus", "nodes - nodes / 2", "votes > nodes / 2");
    let gus = &grade()[6];
    assert_eq!(
        (gus.points, titles(gus)),
        (verdicts[2].points, String::new())
    );
}

/// Adds a second test for each mutant of the tiny course, because a diagnosis needs two failed
/// tests.
fn double_tests(class: &Class) {
    for (file, check) in [
        ("decisions", "is_decided(3, 5), true"),
        ("majorities", "majority(6), 4"),
    ] {
        let tests = format!("course/crates/quorum/hidden/{file}.rs");
        let added = format!("#[test]\nfn larger() {{ assert_eq!({check}); }}\n");
        class.write(&tests, &(class.read(&tests) + &added));
        let test = format!("\"{file}::");
        let larger = format!("\"{file}::larger\", ");
        class.replace_in("course/spec/quorum.json", &test, &(larger + &test));
    }
}

fn titles(verdict: &Verdict) -> String {
    verdict
        .findings
        .iter()
        .filter_map(|finding| finding.mistake.as_deref())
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

fn page(class: &Class, course: &Course) -> String {
    let setup = Setup::read(course, &class.path("class.toml")).unwrap();
    let gradebook = &class.gradebook();
    let results = &calculate(gradebook, &setup);
    let reports = Reports { gradebook, results };
    let overview = reports.overview("").expect("it can be read");
    let mut page = Vec::new();
    reports.write_page(&overview, &mut page).expect("it fits");
    String::from_utf8(page).expect("it is text")
}
