//! Tests `--syllabus`, from the workspace to the final marks.

use crate::check;
use crate::school::Namespaces::Allowed;
use crate::school::{School, WRONG};

const ONLY_MAJORITY: &str = "pub fn majority(nodes: usize) -> usize { nodes / 2 + 1 }\n";
const VERSION: &str = r#"{
    "hours": [1, 2],
    "not_shown": "A pass does not show that votes decide.",
    "spec": {"essential_rules": [], "criteria": [{
        "name": "halves", "points": 100, "category": "Core", "given": "Nodes.",
        "expect": "More than half.", "hints": ["Halve."], "passage": "1.1 Halves", "concepts": []
    }]},
    "mutants": {"half-is-a-majority": "halves::three_of_four"},
    "added_rules": {}
}"#;

/// Returns a course in which the syllabus's `quorum` has only the function `majority`.
fn school() -> School {
    let school = School::new();
    let contract = "pub fn majority(nodes: usize) -> usize;\n";
    school.write("spec/quorum.syllabus.rs", contract);
    school.write("spec/quorum/syllabus.json", VERSION);
    let test = "#[test]\nfn three_of_four() {\n    assert_eq!(crate::majority(4), 3);\n}\n";
    for (path, text) in [
        ("README.md", "# Quorum\n\n### 1.1 Halves\n"),
        ("public/mod.rs", ""),
        ("hidden/mod.rs", "mod halves;\n"),
        ("hidden/halves.rs", test),
    ] {
        school.write(&format!("crates/quorum/syllabus/{path}"), text);
    }
    school
}

#[track_caller]
fn run(school: &School, words: &str, code: i32, says: &str) {
    check(&school.run(Allowed, words), code, says);
}

#[test]
fn a_report_names_the_version_that_a_submission_was_written_for() {
    let school = school();
    school.write("ada.rs", ONLY_MAJORITY);
    let advised = "grade quorum --syllabus --submission ada.rs";
    run(&school, "grade quorum --submission ada.rs", 1, advised);
    run(&school, advised, 0, "A pass does not show that votes");
    run(&school, "grade leases --syllabus", 2, "have one: quorum");
}

#[test]
fn a_gradebook_remembers_the_version_and_counts_no_attempt_of_the_other() {
    let school = school();
    school.write("early/ada/src/lib.rs", WRONG);
    school.write("late/bob/src/lib.rs", ONLY_MAJORITY);
    run(&school, "grade quorum --class early", 0, "");
    let switch = "grade quorum --class late --syllabus --csv all.csv";
    run(&school, switch, 0, "was used for 1 of its attempts");
    assert!(!school.points("all.csv").contains(&"ada 60".to_owned()));

    school.write("ours.json", r#"{"criteria": {"halves": 100}}"#);
    let without_flag = "grade quorum --class early --spec ours.json --csv all.csv";
    run(&school, without_flag, 0, "as the syllabus prints it");
    assert_eq!(school.points("all.csv"), ["ada 100", "bob 100"]);

    school.write("class.toml", "exercises.quorum.syllabus = false\n");
    run(&school, switch, 2, "has the full version of `quorum`");
}

#[test]
fn a_workspace_keeps_its_version() {
    let school = school();
    let outside = tempfile::tempdir().unwrap();
    let export = |flags: &str, folder: &str| {
        format!("export {flags}--to {}/{folder}", outside.path().display())
    };
    run(&school, &export("--syllabus ", "a"), 0, "wrote quorum to");
    run(&school, &export("", "a"), 0, "");
    let starter = std::fs::read_to_string(outside.path().join("a/crates/quorum/src/lib.rs"));
    let starter = starter.unwrap();
    assert!(starter.contains("todo!()") && !starter.contains("is_decided"));

    run(&school, &export("", "b"), 0, "");
    run(&school, &export("--syllabus ", "b"), 2, "the full version");
}

/// The archive has a gradebook and a workspace of release 0.5.0. Both use the syllabus version of
/// `quorum` and the full `leases`, and the gradebook has older attempts at the full `quorum` too.
/// Never change it.
#[test]
fn a_released_gradebook_and_workspace_keep_their_versions() {
    let school = school();
    let outside = tempfile::tempdir().unwrap();
    for folder in [&school.path(""), outside.path()] {
        let packed = &include_bytes!("release-0.5.0.tar.gz")[..];
        let mut archive = tar::Archive::new(flate2::read::GzDecoder::new(packed));
        archive.unpack(folder).unwrap();
    }
    run(&school, "grade --final marks.csv", 0, "");
    assert_eq!(school.read("marks.csv"), school.read("released-marks.csv"));

    let workspace = outside.path().join("workspace");
    let update = format!("export --to {}", workspace.display());
    run(&school, &update, 0, "updated quorum, leases");
    let read = |path| std::fs::read_to_string(workspace.join(path)).unwrap();
    assert!(read("crates/quorum/src/lib.rs").contains("nodes / 2 + 1"));
    assert!(!read("tools/contracts/quorum.rs").contains("is_decided"));
    assert!(read("tools/contracts/leases.rs").contains("is_decided"));
}

#[test]
fn verify_rejects_a_listed_mutant_that_survives() {
    let school = school();
    let version = VERSION.replace("half-is-a-majority", "decision-waits-for-all-nodes");
    school.write("spec/quorum/syllabus.json", &version);
    let says = "survives: test `halves::three_of_four` passes";
    run(&school, "verify --syllabus", 1, says);
}
