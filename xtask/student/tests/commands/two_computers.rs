//! Tests that no progress is lost when git merges the work of two computers.

use crate::computer::Computer;
use crate::workspace::{Workspace, report};

#[test]
fn a_merge_and_a_rebase_keep_the_results_of_both_computers() {
    for way in ["--no-rebase", "--rebase"] {
        let workspace = Workspace::new();
        let [desktop, laptop] = Computer::two(&workspace);
        desktop.grade(90);
        laptop.run("hint 1.2", &["hint 1 of 2"]);
        laptop.grade(20);
        laptop.git(&format!("pull {way} --no-edit"));
        // The laptop's grade is the later one, but it was given without knowledge of the pass.
        laptop.run("progress", &["graded 90 "]);

        laptop.grade(60);
        desktop.run("hint 1.3", &["hint 1 of 1"]);
        desktop.commit();
        desktop.git(&format!("pull {way} --no-edit ../laptop"));
        desktop.run("progress", &["graded 60 "]);
        desktop.run("hint 1.2", &["hint 2 of 2"]);
    }
}

#[test]
fn a_grade_says_how_to_commit_it_and_survives_git_s_ways_to_undo_work() {
    let workspace = Workspace::new();
    workspace.write("../report.json", report(90));
    let add = "progress --add ../report.json";
    workspace.run(add).expect_no("git ");

    let [desktop, laptop] = Computer::two(&workspace);
    desktop.write("../report.json", &report(95));
    desktop.run(add, &["`git commit -a` leaves out; run `git add --all`"]);
    // One reminder is enough.
    desktop.answer(add).expect_no("git ");
    for line in ["stash", "restore .", "reset --hard"] {
        desktop.git(line);
    }
    desktop.commit();
    laptop.git("pull --no-rebase --no-edit");
    laptop.run("progress", &["graded 95 "]);
}

#[test]
fn two_branches_of_one_computer_merge_without_attributes() {
    let workspace = Workspace::new();
    let [desktop, _] = Computer::two(&workspace);
    desktop.grade(10);
    desktop.git("switch --create attempt");
    desktop.grade(90);
    desktop.git("switch main");
    desktop.grade(20);
    desktop.git("merge --no-edit attempt");
    desktop.run("progress", &["graded 90 "]);
    assert!(!desktop.try_git("grep merge=union -- *.gitattributes"));
}

#[test]
fn a_pass_that_is_repeated_outlasts_a_failure_on_the_other_computer() {
    let workspace = Workspace::new();
    let [desktop, laptop] = Computer::two(&workspace);
    desktop.grade(90);
    laptop.git("pull --no-rebase");
    desktop.grade(90);
    laptop.grade(20);
    laptop.git("pull --no-rebase --no-edit");
    laptop.run("progress", &["graded 90 "]);
}

#[test]
fn a_commit_gets_one_file_however_many_commands_have_run() {
    let workspace = Workspace::new();
    let [desktop, _] = Computer::two(&workspace);
    desktop.run("hint 1.2", &[]);
    desktop.run("hint 1.2", &[]);
    desktop.answer("check").expect(1, &[]);
    let committed = workspace.progress_files();
    desktop.answer("check").expect(1, &[]);
    assert_eq!(workspace.progress_files(), committed);
    desktop.grade(10);
    desktop.grade(20);
    assert_eq!(workspace.progress_files().len(), 2);
}

#[test]
fn commands_that_run_at_once_all_keep_their_results() {
    let workspace = Workspace::new();
    let points = 70..90;
    let children: Vec<_> = points
        .clone()
        .map(|points| {
            let name = format!("{points}.json");
            workspace.write(&name, report(points));
            let mut command = workspace.command(&format!("progress --add {name}"));
            command.spawn().unwrap()
        })
        .collect();
    for child in children {
        let output = child.wait_with_output().unwrap();
        assert!(output.status.success(), "{output:?}");
    }
    let names = workspace.progress_files();
    let read = |name| workspace.read(&format!("progress/{name}"));
    let stored: String = names.iter().map(read).collect();
    for points in points {
        let result = format!("\"points\":{points}.0");
        assert!(stored.contains(&result), "expected {result} in:\n{stored}");
    }
}
