//! Tests that no progress is lost when git merges the work of two computers.

use crate::computer::Computer;
use crate::workspace::{Workspace, report};

/// Returns the text of a `progress.json`, as early releases wrote it.
fn snapshot(points: u8, hints: u8) -> String {
    let state = serde_json::json!({"version": 1, "last": "quorum", "exercises": {"quorum": {
        "public": null, "graded": {"points": points, "passed": points >= 70},
        "hints": {"1.2": hints}, "quiz": null,
    }}});
    format!("{state:#}\n")
}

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

#[test]
fn a_pass_from_a_computer_that_is_not_updated_counts_until_it_is_graded_again() {
    let workspace = Workspace::new();
    workspace.write("progress.json", snapshot(69, 0));
    let [desktop, laptop] = Computer::two(&workspace);
    laptop.write("progress.json", &snapshot(100, 0));
    laptop.commit();
    desktop.grade(51);
    desktop.git("pull --no-rebase --no-edit ../laptop");
    desktop.run("progress", &["graded 100 "]);
    desktop.grade(40);
    desktop.run("progress", &["graded 40 "]);
}

#[test]
fn a_result_survives_when_the_snapshot_is_overwritten() {
    let workspace = Workspace::new();
    workspace.write("progress.json", snapshot(80, 0));
    workspace.run("next quorum").expect(0, &[]);
    workspace.run("hint 1.2").expect(0, &[]);
    workspace.write("progress.json", r#"{"version": 1}"#);
    workspace.run("progress").expect(0, &["graded 80 "]);
}

#[test]
fn lines_of_the_log_with_the_same_time_do_not_replace_each_other() {
    let workspace = Workspace::new();
    let log = r#"{"time":8,"exercise":"quorum","graded":{"points":100.0,"passed":true}}
{"time":8,"exercise":"quorum","graded":{"points":10.0,"passed":false}}
{"time":9,"exercise":"quorum","graded":{"points":20.0,"passed":false},"replaces":[8]}
{"time":9,"exercise":"quorum","quiz":{"passed":1,"total":1}}
{"time":10,"exercise":"quorum","hints":{"1.2":2},"replaces":[9]}"#;
    workspace.write("progress/log.jsonl", log);
    workspace
        .run("progress")
        .expect(0, &["graded 100 ", "quiz 1/1"]);
}

/// The fixtures are the files of a student who has used all three formats in turn. The journal,
/// which is the newest, supersedes results in both older files. Never edit the fixtures, because
/// they stand for files that students already have.
#[test]
fn the_files_of_all_versions_open_together() {
    let workspace = Workspace::new();
    workspace.write("progress.json", include_str!("progress-1.json"));
    workspace.write("progress/log.jsonl", include_str!("log-1.jsonl"));
    workspace
        .run("progress")
        .expect(0, &["public 0/2", "graded 75 ", "quiz 1/1"]);
    workspace.write("progress/journal.jsonl", include_str!("journal-1.jsonl"));
    workspace
        .run("progress")
        .expect(0, &["public 0/2", "graded 40 ", "quiz 0/1"]);
}

#[test]
fn a_computer_that_still_runs_an_old_release_merges_with_an_updated_one() {
    let workspace = Workspace::new();
    workspace.write("progress.json", snapshot(10, 0));
    let [desktop, laptop] = Computer::two(&workspace);
    desktop.run("hint 1.2", &["git add progress"]);
    desktop.commit();
    laptop.write("progress.json", &snapshot(80, 0));
    laptop.commit();
    laptop.git("pull --no-rebase --no-edit");
    laptop.run("progress", &["graded 80 "]);
    laptop.run("hint 1.2", &["hint 2 of 2"]);
}

#[test]
fn a_conflict_in_the_file_of_an_old_release_opens_whole() {
    for (style, name) in [
        ("merge", "progress.json"),
        ("diff3", "progress.json"),
        ("merge", "progress.json.bad"),
    ] {
        let workspace = Workspace::new();
        workspace.write("progress.json", snapshot(10, 0));
        let [desktop, laptop] = Computer::two(&workspace);
        for (computer, points, hints) in [(&desktop, 80, 0), (&laptop, 30, 1)] {
            computer.write("progress.json", &snapshot(points, hints));
            computer.commit();
        }
        assert!(!laptop.try_git(&format!("-c merge.conflictStyle={style} pull --no-rebase")));
        // An old release moves such a file aside.
        std::fs::rename(
            laptop.root().join("progress.json"),
            laptop.root().join(name),
        )
        .unwrap();
        laptop.run("progress", &["graded 80 "]);
        laptop.run("hint 1.2", &["hint 2 of 2"]);
        let text = std::fs::read_to_string(laptop.root().join("progress.json")).unwrap_or_default();
        assert!(!text.contains("<<<<<<<"), "{text}");
    }
}

#[test]
fn a_result_that_git_has_put_under_another_exercise_comes_back() {
    let file = |last: &str, exercise: &str| {
        snapshot(10, 0)
            .replace("\"last\": \"quorum", &format!("\"last\": \"{last}"))
            .replace("\"quorum\": {", &format!("\"{exercise}\": {{"))
    };
    let workspace = Workspace::new();
    workspace.write("progress.json", file("", "quorum"));
    let [desktop, laptop] = Computer::two(&workspace);
    desktop.write("progress.json", &snapshot(80, 0));
    desktop.commit();
    // The laptop has started from scratch, with another exercise.
    laptop.write("progress.json", &file("clock", "clock"));
    laptop.commit();
    assert!(!laptop.try_git("pull --no-rebase"));
    let merged = laptop.read("progress.json");
    assert!(!merged.contains("\"quorum\": {"), "{merged}");
    laptop.run("progress", &["graded 80 "]);
}

#[test]
fn an_exercise_that_git_has_kept_twice_has_the_results_of_both() {
    let workspace = Workspace::new();
    let twice = r#"{"version": 1, "exercises": {
        "quorum": {"graded": {"points": 80.0, "passed": true}, "quiz": null},
        "quorum": {"graded": null, "quiz": {"passed": 1, "total": 1}}}}"#;
    workspace.write("progress.json", twice);
    workspace
        .run("progress")
        .expect(0, &["graded 80 ", "quiz 1/1"]);
}

/// This log has the format that was released, so never change it.
#[test]
fn a_log_opens_with_conflict_markers_and_a_damaged_line_is_named_and_kept() {
    let workspace = Workspace::new();
    let log = r#"{"time":1,"exercise":"quorum","used":{}}
{"time":2,"exercise":"quorum","graded":{"points":100.0,"passed":true}}
<<<<<<< HEAD
{"time":99999999999999,"exercise":"quorum","graded":{"points":75.0,"passed":true},"replaces":[2]}
{"time":4,"exercise":"quorum","check":{"public":{"passed":1,"total":2},"tests":null,"story_fails":false}}
=======
{"time":5,"exercise":"quorum","quiz":{"passed":1,"total":1}}
{"time":6,"exercise":"quorum","hints":{"1.2":1}}
>>>>>>> laptop
{"time":7,"exer"#;
    workspace.write(
        "progress/log.jsonl",
        format!("\u{feff}{}", log.replace('\n', "\r\n")),
    );
    let expected = [
        "public 1/2",
        "graded 75 ",
        "quiz 1/1",
        "line 10 of",
        "had a merge conflict",
    ];
    workspace.run("progress").expect(0, &expected);
    workspace.run("hint 1.2").expect(0, &["hint 2 of 2"]);
    let log = workspace.read("progress/log.jsonl");
    assert!(log.contains("\"exer\n") && !log.contains("=="), "{log}");

    workspace.write("progress/log.jsonl", b"\xff\xfe{\0");
    workspace.run("hint 1.2").expect(3, &["saved as UTF-16"]);
}
