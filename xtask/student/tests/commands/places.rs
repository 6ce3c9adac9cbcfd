//! Tests that a workspace finds the course on each computer, and after it has moved.

use std::fs;
use std::path::PathBuf;

use formats::exported::{CourseLink, Record};

use crate::computer::Computer;
use crate::workspace::Workspace;

/// Creates a stand-in for the course's program, which prints `name`.
fn program(workspace: &Workspace, name: &str) -> PathBuf {
    let file = format!("{name}-program");
    workspace.write_program(&format!("../{file}"), &format!("echo built by {name}"));
    workspace.root().with_file_name(file)
}

/// Imitates an earlier release's `start`, which stored the course's location in a tracked file.
fn start_as_released(computer: &Computer<'_>, name: &str) {
    let path = computer.root().join(Record::PATH);
    let mut record: Record = serde_json::from_str(&fs::read_to_string(&path).unwrap()).unwrap();
    record.course = Some(CourseLink {
        checkout: None,
        program: Some(format!("../{name}-program")),
    });
    fs::write(path, serde_json::to_string_pretty(&record).unwrap() + "\n").unwrap();
    computer.commit();
}

#[test]
fn each_computer_keeps_its_own_course_and_git_sees_none() {
    let workspace = Workspace::new();
    workspace.write(".gitignore", "# The learner's own.\n");
    workspace.start(&program(&workspace, "desktop"));
    let [desktop, laptop] = Computer::two(&workspace);
    assert!(!desktop.try_git("grep desktop-program"));
    let lost = laptop.answer("book");
    lost.expect(3, &["does not know yet", "cargo xtask start"]);

    workspace.start_at(laptop.root(), &program(&workspace, "laptop"));
    laptop.git("add --all");
    laptop.git("diff --cached --exit-code");
    laptop.run("book", &["built by laptop"]);
    desktop.run("book", &["built by desktop"]);
}

#[test]
fn an_update_on_one_computer_merges_with_the_course_that_the_other_has_recorded() {
    let workspace = Workspace::new();
    let [desktop, laptop] = Computer::two(&workspace);
    start_as_released(&desktop, "desktop");
    laptop.git("pull --no-rebase --no-edit");
    start_as_released(&laptop, "laptop");

    workspace.start(&program(&workspace, "desktop"));
    desktop.commit();
    laptop.git("pull --no-rebase --no-edit");
    desktop.git("pull --no-rebase --no-edit ../laptop");
    laptop.answer("book").expect(3, &["cargo xtask start"]);
    workspace.start_at(laptop.root(), &program(&workspace, "laptop"));
    laptop.run("book", &["built by laptop"]);
    desktop.run("book", &["built by desktop"]);
}

#[test]
fn a_workspace_finds_its_course_after_a_move_alone_or_with_it() {
    let workspace = Workspace::new();
    workspace.start(&program(&workspace, "desktop"));
    let beside = |name| workspace.root().with_file_name(name);
    let moved = Computer::at(&workspace, beside("study/my workspace"));
    fs::create_dir(beside("study")).unwrap();
    fs::rename(workspace.root(), moved.root()).unwrap();
    moved.run("book", &["built by desktop"]);

    for name in ["course", "desktop-program"] {
        fs::rename(beside(name), beside("study").join(name)).unwrap();
    }
    moved.run("book", &["built by desktop"]);
}
