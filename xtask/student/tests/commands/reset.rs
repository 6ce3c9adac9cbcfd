//! Tests that `reset` restores the starter without losing the student's work.

use verdict::submission::Submission;

use crate::workspace::{FIRST_STEPS, NODES, Workspace};

#[test]
fn the_starter_comes_back_and_every_version_of_the_student_is_kept() {
    let workspace = Workspace::new();
    let read = |path: &str| {
        Submission::read(&workspace.root().join(path), "quorum", &[])
            .unwrap()
            .files
    };
    let starter = read("crates/quorum");
    let public = workspace.read(FIRST_STEPS);
    workspace
        .run("reset quorum")
        .expect(0, &["already contains the starter code"]);
    workspace.write("progress.json", include_str!("progress-1.json"));
    workspace.write("crates/quorum/tests/mine.rs", "// stays");
    for round in ["1", "2"] {
        workspace.solve(round);
        workspace.write("crates/quorum/src/nodes/mod.rs", round);
        workspace.write(FIRST_STEPS, round);
        workspace
            .run("reset EX00")
            .expect(0, &[&format!("crates/quorum/.before-reset-{round}")]);
    }
    for round in ["1", "2"] {
        let kept = |path| workspace.read(&format!("crates/quorum/.before-reset-{round}/{path}"));
        assert!(kept("src/nodes.rs").contains(round));
        assert_eq!(
            [kept("src/nodes/mod.rs"), kept("public/first_steps.rs")],
            [round; 2]
        );
    }
    assert_eq!(
        read(""),
        starter,
        "the grader finds one solution in the workspace"
    );
    assert_eq!(workspace.read(FIRST_STEPS), public);
    assert_eq!(workspace.read("crates/quorum/tests/mine.rs"), "// stays");
    workspace
        .run("progress")
        .expect(0, &["public -", "graded 60"]);
}

#[test]
fn deleted_sources_stop_neither_cargo_nor_the_command() {
    let workspace = Workspace::new();
    let starter = workspace.read(NODES);
    std::fs::remove_dir_all(workspace.root().join("crates/quorum/src")).unwrap();
    workspace
        .cargo("metadata --format-version=1")
        .expect(0, &[]);
    workspace
        .run("reset quorum")
        .expect(0, &["was reset to the starter code"]);
    assert_eq!(workspace.read(NODES), starter);
}
