//! Tests that the results in the files of earlier releases are imported.

use crate::computer::Computer;
use crate::workspace::Workspace;

/// Returns the text of a `progress.json`, as early releases wrote it.
fn snapshot(points: u8, hints: u8) -> String {
    let state = serde_json::json!({"version": 1, "last": "quorum", "exercises": {"quorum": {
        "public": null, "graded": {"points": points, "passed": points >= 70},
        "hints": {"1.2": hints}, "quiz": null,
    }}});
    format!("{state:#}\n")
}

#[test]
fn the_first_new_result_imports_the_old_ones_once_and_leaves_their_files() {
    let workspace = Workspace::new();
    let old = [
        ("progress.json", include_str!("progress-1.json")),
        ("progress/log.jsonl", include_str!("log-1.jsonl")),
    ];
    for (path, text) in old {
        workspace.write(path, text);
    }
    workspace.run("hint 1.2").expect(0, &["hint 2 of 2"]);
    workspace.run("hint 1.3").expect(0, &[]);

    for (path, text) in old {
        assert_eq!(workspace.read(path), text);
        std::fs::remove_file(workspace.root().join(path)).unwrap();
    }
    workspace
        .run("progress")
        .expect(0, &["public 0/2", "graded 75 ", "quiz 1/1"]);
    let journal = workspace.read(&format!("progress/{}", workspace.progress_files()[0]));
    assert_eq!(journal.matches(r#""points":75.0"#).count(), 1, "{journal}");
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
    }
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
fn a_log_opens_with_conflict_markers_and_a_damaged_line_is_named() {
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
    let expected = ["public 1/2", "graded 75 ", "quiz 1/1", "line 10 of"];
    workspace.run("progress").expect(0, &expected);
    workspace.run("hint 1.2").expect(0, &["hint 2 of 2"]);

    workspace.write("progress/log.jsonl", b"\xff\xfe{\0");
    workspace.run("hint 1.2").expect(3, &["saved as UTF-16"]);
}

#[test]
fn a_damaged_snapshot_is_named_and_kept() {
    let workspace = Workspace::new();
    workspace.write("progress.json", "<<<<<<< HEAD");
    workspace
        .run("hint 1.2")
        .expect(0, &["progress.json is damaged", "hint 1 of 2"]);
    assert_eq!(workspace.read("progress.json"), "<<<<<<< HEAD");
}
