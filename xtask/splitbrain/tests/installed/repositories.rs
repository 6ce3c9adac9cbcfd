//! Tests how `start` deals with a learner's existing repositories and git settings.

use std::fs;
use std::os::unix::fs::PermissionsExt;
use std::path::Path;
use std::process::Output;

use course::files::run_git;

use crate::{Machine, check, checkout};

/// Creates a workspace for the small test course in `to`, with `settings` as the global git config.
fn start(to: &Path, settings: &str) -> Output {
    let machine = Machine::fresh();
    let file = machine.here.path().join("gitconfig");
    fs::write(&file, settings).unwrap();
    let mut start = machine.splitbrain(&["start"]);
    start.arg(to).env("GIT_CONFIG_GLOBAL", file);
    let course = checkout().join("grader/tests/gate/course");
    start.current_dir(course).output().unwrap()
}

#[track_caller]
fn assert_has_its_first_commit(workspace: &Path) {
    assert!(workspace.join(".git").is_dir());
    let log = run_git(workspace, &["log", "--format=%s"]).unwrap();
    assert_eq!(log, "Start the course\n");
}

#[test]
fn a_nested_workspace_gets_its_own_repository_only_if_it_is_ignored() {
    let outer = tempfile::tempdir().unwrap();
    run_git(outer.path(), &["init"]).unwrap();
    let inner = outer.path().join("course");
    check(&start(&inner, ""), 0, "so no new repository was created");
    run_git(outer.path(), &["add", "--all"]).unwrap();
    let tracked = run_git(outer.path(), &["ls-files"]).unwrap();
    assert!(tracked.contains("course/Cargo.toml\n"), "{tracked}");

    fs::write(outer.path().join(".gitignore"), "/ignored").unwrap();
    let ignored = outer.path().join("ignored");
    check(&start(&ignored, ""), 0, "Your workspace is ready");
    assert_has_its_first_commit(&ignored);
}

#[test]
fn the_learner_s_hooks_do_not_run_for_the_first_commit() {
    let home = tempfile::tempdir().unwrap();
    let hook = home.path().join("pre-commit");
    fs::write(&hook, "#!/bin/sh\nexit 1\n").unwrap();
    fs::set_permissions(&hook, fs::Permissions::from_mode(0o755)).unwrap();
    let settings = format!("[core]\nhooksPath = {}", home.path().display());
    let workspace = home.path().join("course");
    check(&start(&workspace, &settings), 0, "Your workspace is ready");
    assert_has_its_first_commit(&workspace);
}

#[test]
fn a_failed_commit_shows_git_s_message_and_the_next_start_tries_again() {
    let home = tempfile::tempdir().unwrap();
    let workspace = home.path().join("course");
    let refusing = "[commit]\ncleanup = unheard-of";
    check(&start(&workspace, refusing), 0, "unheard-of");
    check(&start(&workspace, ""), 0, "cargo xtask next");
    assert_has_its_first_commit(&workspace);
}
