//! Tests the archive that `submit` writes, and its warnings.

use formats::version::Version;
use verdict::submission::{HandIn, Submission};

use crate::workspace::{FIRST_STEPS, NODES, VOTES, Workspace};

#[test]
fn the_grader_reads_the_same_files_from_the_zip_as_from_the_folder() {
    let workspace = Workspace::new();
    workspace.solve("nodes / 2");
    workspace.write(
        VOTES,
        "\u{feff}pub fn is_decided(votes: usize, nodes: usize) -> bool {\r\n \
         votes * 2 > nodes }\r\n",
    );
    workspace.write("crates/quorum/src/old.rs", "not even Rust");
    workspace.write("crates/quorum/src/lib.rs.orig", "");
    let left_out = "Left out, not graded: src/lib.rs.orig.";
    workspace
        .run("submit")
        .expect(0, &["quorum.zip: 4 files", left_out, "public tests 1 of 2"]);
    let read = |path| {
        Submission::read(&workspace.root().join(path), "quorum", &[])
            .unwrap()
            .files
    };
    assert_eq!(read("quorum.zip"), read("crates/quorum"));
}

#[test]
fn documents_are_packed() {
    let workspace = Workspace::new();
    workspace.solve("nodes / 2 + 1");
    workspace.write("crates/quorum/docs/design.pdf", b"%PDF\xff");
    workspace.write("crates/quorum/feedback.md", "Well done");
    let documents = |path| {
        let work = HandIn::open_with_documents(&workspace.root().join(path)).unwrap();
        work.documents(Some(&work.submission("quorum", &[]).unwrap()))
            .unwrap()
    };
    workspace
        .run("submit")
        .expect(0, &["Packed for any marks by hand: docs/design.pdf."]);
    let expected = [("docs/design.pdf".to_owned(), b"%PDF\xff".to_vec())].into();
    assert_eq!(documents("quorum.zip"), expected);
    assert_eq!(documents("crates/quorum"), expected);
}

#[test]
fn the_zip_states_the_version_of_an_exercise_that_has_two() {
    let workspace = Workspace::with(|it| {
        let version = r#"{"hours": [1, 2], "spec": {}, "mutants": {}, "added_rules": {}}"#;
        it.write_course("spec/quorum/syllabus.json", version);
    });
    workspace.run("submit").expect(0, &["quorum.zip: 3 files"]);
    let zip = HandIn::open(&workspace.root().join("quorum.zip")).unwrap();
    let submission = zip.submission("quorum", &[]).unwrap();
    assert_eq!(zip.stated_version(&submission), Some(Version::Full));
    assert_eq!(submission.ignored, [""; 0]);
}

#[test]
fn code_that_does_not_compile_is_packed_with_a_warning() {
    let workspace = Workspace::new();
    workspace.solve("\"two\"");
    workspace
        .run("submit")
        .expect(1, &["Wrote", "does not compile", "would get no points"]);
}

#[test]
fn the_zip_has_the_students_own_tests_wherever_they_are() {
    let workspace = Workspace::new();
    workspace.solve("nodes / 2 + 1");
    let tests = [
        "src/target/more.rs",
        "tests/01_mine.rs",
        "tests/common/mod.rs",
    ];
    for path in tests {
        workspace.write(&format!("crates/quorum/{path}"), "#[test] fn mine() {}");
    }
    workspace.write("crates/quorum/src/old.rs", b"// Gr\xf6\xdfe\n");
    workspace
        .run("submit")
        .expect(0, &["src/old.rs:1: this line is not UTF-8"]);
    let zip = std::fs::File::open(workspace.root().join("quorum.zip")).unwrap();
    let mut zip = zip::ZipArchive::new(zip).unwrap();
    for path in tests {
        assert!(
            zip.by_name(&format!("quorum/{path}")).is_ok(),
            "{path} is not packed"
        );
    }
}

#[test]
fn an_own_test_that_does_not_compile_is_told_apart_from_the_solution() {
    let workspace = Workspace::new();
    let broken = "#[test] fn mine() { half_written(); }";
    let expect_error_at = |place: &str| {
        let parts = [
            "public tests 2 of 2",
            "Your own tests do not compile",
            place,
            "Upload",
        ];
        workspace.run("submit").expect(0, &parts);
    };
    for test in [&format!("#[cfg(test)] mod tests {{ {broken} }}"), broken] {
        workspace.solve("nodes / 2 + 1");
        workspace.append(NODES, test);
        expect_error_at("src/nodes.rs:5");
    }
    workspace.solve("nodes / 2 + 1");
    workspace.write("crates/quorum/tests/mine.rs", "#[test] fn mine( {");
    expect_error_at("tests/mine.rs:1");
    workspace.write("crates/quorum/tests/mine.rs", "");
    workspace.append(FIRST_STEPS, broken);
    expect_error_at("public/first_steps.rs:15");
}
