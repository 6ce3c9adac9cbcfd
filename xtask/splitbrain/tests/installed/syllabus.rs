//! Tests `--syllabus`, from the workspace to the final marks.

use formats::exported::protocol;

use crate::check;
use crate::school::Namespaces::Allowed;
use crate::school::{RIGHT, School, WRONG};

const ONLY_MAJORITY: &str = "pub fn majority(nodes: usize) -> usize { nodes / 2 + 1 }\n";
const SCHEME: &str = "[[final.groups]]\nitems = [\"quorum\"]\n";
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

#[test]
fn a_report_names_the_version_that_a_submission_was_written_for() {
    let school = school();
    school.write("ada.rs", ONLY_MAJORITY);
    let advised = "grade quorum --syllabus --submission ada.rs";
    school.check("grade quorum --submission ada.rs", 1, advised);
    school.check(advised, 0, "A pass does not show that votes");
    school.check("grade leases --syllabus", 2, "have one: quorum");

    // Only the workspace's file reveals that this code, which has the whole API, is for the other.
    school.write("bob/src/lib.rs", WRONG);
    school.write("bob/exercise-version.txt", "syllabus\n");
    let says = "from a workspace with the syllabus version";
    school.check("grade quorum --submission bob", 1, says);

    for work in ["ada.rs", "bob"] {
        let grade = format!("grade quorum --submission {work} --format");
        school.check(&format!("{grade} json"), 1, r#""points": null"#);
        school.check(&format!("{grade} gradescope"), 1, "NOT GRADED:");
    }
}

#[test]
fn a_class_keeps_its_version_and_counts_no_attempt_of_the_other() {
    let school = school();
    school.write("early/ada/src/lib.rs", WRONG);
    school.write("late/bob/src/lib.rs", ONLY_MAJORITY);
    school.succeed("grade quorum --class early");
    let switch = "grade quorum --class late --syllabus --csv all.csv";
    school.check(
        switch,
        1,
        "ada (ada), quorum: graded with the other version",
    );
    let table = school.read("all.csv");
    assert!(table.contains("graded with the other version"), "{table}");
    school.write("class.toml", &(school.read("class.toml") + SCHEME));
    school.succeed("close quorum");
    school.marks("", 1, "1 of 2 students");

    school.write("ours.json", r#"{"criteria": {"halves": 100}}"#);
    let without_flag = "grade quorum --class early --spec ours.json --csv all.csv";
    school.expect(without_flag, "100 100", "");
    assert_eq!(school.points("all.csv"), ["ada 100", "bob 100"]);

    school.write("class.toml", "exercises.quorum.syllabus = false\n");
    school.check(switch, 2, "has the full version of `quorum`");
}

#[test]
fn a_submission_for_the_other_version_keeps_its_mark_open() {
    let school = school();
    school.write("class.toml", SCHEME);
    for (student, code, stated) in [
        ("ada", WRONG, Some("syllabus")),
        ("bob", WRONG, Some("full")),
        ("cy", ONLY_MAJORITY, None),
        ("di", RIGHT, Some("syllabus")),
    ] {
        school.write(&format!("hw/{student}/src/lib.rs"), code);
        if let Some(version) = stated {
            school.write(&format!("hw/{student}/exercise-version.txt"), version);
        }
    }
    let grade = "grade quorum --class hw";
    school.check(
        grade,
        1,
        "ada (ada), cy (cy), quorum: written for the other",
    );
    // Bob has the right version, and Di has lost no points.
    school.succeed("close quorum");
    school.marks("", 1, "2 of 4 students");

    // The new line applies only to an exercise that is graded again.
    school.write("class.toml", &format!("syllabus = true\n{SCHEME}"));
    school.expect_marks("", "? ? ? ?", "graded with the other version");
    school.expect(grade, "100 100 100 100", "");
    school.check("grade leases --class hw", 0, "contract broken (1)\n    cy");
}

#[test]
fn a_spec_s_title_does_not_decide_the_version() {
    let school = school();
    school.write("hw/ada/src/lib.rs", WRONG);
    let spec = r#"{"title": "Lab (syllabus version)", "criteria": {"majorities": 60}}"#;
    school.write("ours.json", spec);
    school.grade("quorum --class hw --spec ours.json", "", &["ada 60"]);

    school.write("class.toml", "syllabus = true\n");
    school.check(
        "grade leases --class hw",
        1,
        "graded with the other version",
    );
    school.grade("quorum --class hw", "", &["ada 100", "ada 60"]);
}

#[test]
fn a_workspace_keeps_its_version_until_it_is_moved() {
    let school = school();
    let outside = tempfile::tempdir().unwrap();
    let export = |flags: &str, folder: &str| {
        format!("export {flags}--to {}/{folder}", outside.path().display())
    };
    school.check(&export("--syllabus ", "a"), 0, "wrote quorum to");
    school.succeed(&export("", "a"));
    let workspace = outside.path().join("a");
    let read = |path| std::fs::read_to_string(workspace.join(path)).unwrap();
    let starter = read("crates/quorum/src/lib.rs");
    assert!(starter.contains("todo!()") && !starter.contains("is_decided"));

    std::fs::write(workspace.join("crates/quorum/src/lib.rs"), ONLY_MAJORITY).unwrap();
    for (flag, version) in [("--full ", "full"), ("--syllabus ", "syllabus")] {
        let says = format!("moved quorum to its {version} version");
        school.check(&export(flag, "a"), 0, &says);
        assert_eq!(read("crates/quorum/src/lib.rs"), ONLY_MAJORITY);
        assert_eq!(read("crates/quorum/exercise-version.txt").trim(), version);
        let contract = read("tools/contracts/quorum.rs");
        assert_eq!(contract.contains("is_decided"), version == "full");
    }
}

#[test]
fn a_learner_is_graded_by_the_version_of_their_workspace() {
    let school = school();
    let outside = tempfile::tempdir().unwrap();
    let workspace = outside.path().join("course");
    school.succeed(&format!("export --syllabus --to {}", workspace.display()));
    let sources = workspace.join("crates/quorum/src");
    std::fs::write(sources.join("lib.rs"), ONLY_MAJORITY).unwrap();

    // The workspace's `grade` makes this call. The full exercise would refuse the code.
    let mut grade = school.command(Allowed, "splitbrain");
    grade.env(protocol::VARIABLE, protocol::NUMBER.to_string());
    grade.args(["grade-own", "quorum"]).arg(&sources);
    let output = grade.arg("report.json").output().unwrap();
    check(&output, 0, "100 of 100 points");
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
    school.marks("", 0, "");
    assert_eq!(school.read("marks.csv"), school.read("released-marks.csv"));

    let workspace = outside.path().join("workspace");
    let update = format!("export --to {}", workspace.display());
    school.check(&update, 0, "syllabus version: quorum\n");
    let read = |path| std::fs::read_to_string(workspace.join(path)).unwrap();
    assert!(read("crates/quorum/src/lib.rs").contains("nodes / 2 + 1"));
    assert!(!read("tools/contracts/quorum.rs").contains("is_decided"));
    assert!(read("tools/contracts/leases.rs").contains("is_decided"));
}

#[test]
fn an_exercise_that_builds_on_a_full_version_joins_the_workspace_only_with_it() {
    let school = school();
    let manifest = school.read("crates/leases/Cargo.toml");
    let dependency = "\n[dependencies.quorum]\npath = \"../quorum\"\n";
    school.write("crates/leases/Cargo.toml", &(manifest + dependency));
    let outside = tempfile::tempdir().unwrap();
    let to = outside.path().join("course");
    let to = to.display();
    for _ in 0..2 {
        school.check(&format!("start {to} --syllabus"), 0, "adds one: leases");
    }
    let remedy = "exercises.quorum.syllabus = false";
    school.check(&format!("export leases --to {to}"), 2, remedy);
    school.check(&format!("start {to} quorum --full"), 0, "added leases");
}

#[test]
fn the_real_syllabus_versions_share_a_workspace_with_the_other_exercises() {
    let school = school();
    school.write("class.toml", "syllabus = true\n");
    let mut export = school.command(Allowed, "splitbrain");
    export.current_dir(crate::checkout()).arg("export");
    export.arg("--rules").arg(school.path("class.toml"));
    export.arg("--to").arg(school.path("workspace"));
    check(&export.output().unwrap(), 0, "have no syllabus version");
}

#[test]
fn verify_rejects_a_listed_mutant_that_survives() {
    let school = school();
    let version = VERSION.replace("half-is-a-majority", "decision-waits-for-all-nodes");
    school.write("spec/quorum/syllabus.json", &version);
    let says = "survives: test `halves::three_of_four` passes";
    school.check("verify --syllabus", 1, says);
}

#[test]
fn verify_compares_the_verdicts_of_both_versions() {
    let school = school();
    let update = "verify --syllabus --update";
    let says = "half-is-a-majority.patch: passes the full exercise, but fails this version";
    school.check(update, 1, says);

    let mutant = "crates/quorum/mutants/half-is-a-majority.patch";
    let fatal = school
        .read(mutant)
        .replacen("\n\n---", "\nCosts: fails\n\n---", 1);
    school.write(mutant, &fatal);
    let says = "half-is-a-majority.patch: fails this version, but passes `check`";
    school.check("verify --syllabus", 1, says);

    // With another test to earn the points, the mutant passes, although it fails the full exercise.
    let version = VERSION.replace(
        r#""essential_rules": []"#,
        r#""essential_rules": [], "passing_score": 50"#,
    );
    school.write("spec/quorum/syllabus.json", &version);
    let test = "#[test]\nfn two_of_three() {\n    assert_eq!(crate::majority(3), 2);\n}\n";
    let file = "crates/quorum/syllabus/hidden/halves.rs";
    school.write(file, &(school.read(file) + test));
    let says = "half-is-a-majority.patch: fails the full exercise, but passes this version";
    school.check(update, 1, says);
}
