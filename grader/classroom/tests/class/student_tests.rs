//! A class whose own tests are graded too.

use gradebook::Rules;
use jiff::tz::TimeZone;
use platforms::grades::Flavour;

use crate::class::{copy_course, grade_with};

const SOLUTION: &str = "\
pub fn majority(nodes: usize) -> usize { nodes / 2 + 1 }
pub fn is_decided(votes: usize, nodes: usize) -> bool { votes >= majority(nodes) }
";
/// Rejects both mutants of the tiny course.
const TESTS: &str =
    "#[test]\nfn decides() { assert!(quorum::is_decided(2, 3) && quorum::majority(4) == 3); }\n";

pub fn share_or_score() {
    let folder = tempfile::tempdir().expect("there is room");
    let root = folder.path();
    copy_course(root);
    let write = |path: &str, text: &str| test_support::files::write(&root.join(path), text);
    write("class/ada/src/lib.rs", SOLUTION);
    write("class/ada/tests/votes.rs", TESTS);
    write("class/bob/src/lib.rs", SOLUTION);
    let spec =
        std::fs::read_to_string(root.join("course/spec/quorum.json")).expect("the course has it");
    let grade = |percent: u32| {
        let with_tests = format!("{{\"student_tests_percent\": {percent},");
        write(
            "course/spec/quorum.json",
            &spec.replacen('{', &with_tests, 1),
        );
        let (run, standings) = grade_with(
            root,
            &root.join("class"),
            &[],
            "class.db",
            &Rules::default(),
        );
        let ignored = &standings[0].entries[0].standing.attempt.verdict.ignored;
        assert_eq!(ignored, &[""; 0], "graded tests are not told as unused");
        let entries = standings[0].entries.iter();
        let points: Vec<f64> = entries.map(|entry| entry.standing.points.into()).collect();
        let table = classroom::tables::csv(&standings, Flavour::Plain, &TimeZone::UTC);
        (
            points,
            run.ran,
            String::from_utf8(table).expect("it is text"),
        )
    };

    let (points, ran, _) = grade(20);
    assert_eq!(
        (points, ran),
        (vec![100.0, 80.0], 2),
        "the same solution with and without tests"
    );

    let (points, ran, table) = grade(0);
    assert_eq!(
        (points, ran),
        (vec![100.0, 100.0], 0),
        "another percentage needs no new run"
    );
    let last_column: Vec<&str> = table
        .lines()
        .filter_map(|line| line.rsplit(',').next())
        .collect();
    assert_eq!(last_column, ["own tests of 100", "100", "0"]);

    write(
        "class/bob/tests/votes.rs",
        &TESTS.replace("fn decides", "fn late"),
    );
    let (points, ran, _) = grade(20);
    assert_eq!(
        (points, ran),
        (vec![100.0, 100.0], 1),
        "new tests are a new attempt"
    );
}
