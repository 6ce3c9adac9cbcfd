//! `hint`, `quiz` and `progress`, and the file in which they keep their state.

use crate::workspace::{FIRST_STEPS, NODES, SPEC, Workspace, report};

#[test]
fn each_call_shows_one_more_hint_for_the_first_failing_test() {
    let workspace = Workspace::new();
    workspace.solve("nodes / 2");
    let first = workspace.run("hint");
    first.expect(0, &["1.2 Majorities, hint 1 of 2", "What is half of four"]);
    first.expect_no("Add one.");
    // The failing test does not call `is_decided`.
    let suspects = "first:\n    majority  crates/quorum/src/nodes.rs:1\nquorum, 1.2";
    first.expect(0, &[suspects]);
    workspace
        .run("hint 1.2")
        .expect(0, &["hint 2 of 2", "Add one.", "no more hints"]);
    workspace
        .run("hint quorum decisions")
        .expect(0, &["1.3 Decisions, hint 1 of 1"]);
    workspace
        .run("hint decisions")
        .expect(0, &["1.3 Decisions"]);
    workspace
        .run("hint qourum")
        .expect(2, &["did you mean `quorum`?"]);
    workspace
        .run("hint 1.7")
        .expect(2, &["no hints for `1.7`", "1.3   decisions"]);
}

#[test]
fn a_hint_repeats_a_check_only_if_the_code_has_changed() {
    let workspace = Workspace::new();
    workspace.write(
        "crates/quorum/LESSON.md",
        "## 1. A\n<!-- tests: half -->\n## 2. B",
    );
    // Every check that gets as far as the compiler writes this folder.
    let stage = workspace.root().join("target/check/quorum");
    let hint_after = |check: &str| {
        workspace.run(check);
        std::fs::remove_dir_all(&stage).unwrap();
        workspace.run("hint")
    };

    workspace.solve("nodes / 2");
    for check in ["check", "check --step 1"] {
        let hint = hint_after(check);
        let reminder = "half is no majority (failed in the last check)";
        hint.expect(0, &[reminder, "1.2 Majorities, hint"]);
        hint.expect_no("expected: 3");
        assert!(!stage.exists(), "`hint` has repeated `{check}`");
    }

    workspace.restore("nodes / 4");
    workspace.run("hint").expect(0, &["got: 1", "expected: 3"]);

    workspace.solve("true");
    hint_after("check").expect(1, &["does not compile", "There is no hint until"]);
    assert!(!stage.exists(), "`hint` has compiled the code again");

    workspace.solve("nodes / 2 + 1");
    hint_after("check --step 1").expect(0, &["public tests 2 of 2"]);
    assert!(stage.exists(), "a pass of one step is not a whole check");
}

#[cfg(unix)]
#[test]
fn after_a_grade_the_hint_belongs_to_the_first_finding() {
    const DECISION: &str = "decisions::a_majority_decides";
    let workspace = Workspace::new();
    workspace.start("/bin/sh".as_ref());
    workspace.solve("nodes / 2 + 1");
    let hint_after = |kinds: &[&str], message: &str| {
        let finding = |kind| {
            serde_json::json!({
                "kind": kind, "subject": kind, "message": message,
                "test": DECISION,
            })
        };
        let report = serde_json::json!({"verdicts": [{
            "exercise": "quorum", "points": 60,
            "findings": kinds.iter().map(finding).collect::<Vec<_>>(),
            "criteria": [{"name": "decisions", "tests": [
                {"name": DECISION, "status": "failed", "message": message},
            ]}],
        }]});
        workspace.write("target/reports/quorum.json", report.to_string());
        workspace.run("hint")
    };
    // Without a `hints.json`, the hints are those of the test's criterion.
    hint_after(&["stall"], "").expect(0, &["1.3 Decisions, hint 1 of 1"]);
    for (kinds, expected) in [
        (&["todo"][..], "Replace the `todo!()`"),
        (&["panic"], "✗ panic"),
        (&["wrong_value", "known_mistake"], "✗ known_mistake"),
    ] {
        let answer = hint_after(kinds, "");
        answer.expect(0, &[expected]);
        answer.expect_no("hint 1");
    }

    let table = serde_json::json!({DECISION: ["1.2#2", "1.3#1"]});
    workspace.write_course("spec/quorum/hints.json", table.to_string());
    workspace.start("/bin/sh".as_ref());
    let exported = workspace.read("tools/hints/quorum.json");
    assert!(!exported.contains("majority"), "{exported}");
    hint_after(&["wrong_value"], "").expect(0, &["hint 1 of 3", "1. Add one."]);
    // A hint moves back if the failure cites another section.
    hint_after(&["wrong_value"], "Vote. (1.1, 1.3)").expect(0, &["2. Add one."]);
}

#[test]
fn a_hint_follows_the_section_that_the_failure_cites() {
    let workspace = Workspace::with(|it| {
        it.edit_course(FIRST_STEPS, |text| {
            let cites = "() {\n    assert!(1 > 2, \"A majority decides. (1.3)\");\n";
            text.replacen("() {\n", cites, 1)
        });
    });
    workspace.solve("nodes / 2 + 1");
    workspace
        .run("check")
        .expect(1, &["(handout 1.3 Decisions)"]);
    workspace
        .run("hint")
        .expect(0, &["1.3 Decisions, hint 1 of 1"]);
}

#[test]
fn the_hints_that_a_test_selects_come_first() {
    let workspace = Workspace::with(|it| {
        it.edit_course(FIRST_STEPS, |text| text.replace("1.2.", "1.2, hint 2."));
    });
    let counts = || {
        let json = workspace.run("progress --json").text;
        let overview: serde_json::Value = serde_json::from_str(&json).unwrap();
        overview["exercises"][0]["hints"].to_string()
    };
    workspace.solve("nodes / 2");
    workspace
        .run("hint")
        .expect(0, &["hint 1 of 2", "1. Add one."]);
    assert_eq!(counts(), r#"{"1.2":1}"#);
    workspace
        .run("hint")
        .expect(0, &["2. What is half", "no more"]);
    assert_eq!(counts(), r#"{"1.2":2}"#);
}

#[test]
fn progress_only_names_the_exercises_without_a_result() {
    let answer = crate::watch::three_exercises().run("progress");
    answer.expect(
        0,
        &["\n  extra*, leases\n", "\n0 of 2 core exercises done.\n"],
    );
}

#[test]
fn the_number_of_an_exercise_is_not_taken_for_a_section_or_a_seed() {
    let workspace = Workspace::with(|it| {
        for path in [SPEC, "spec/course.json"] {
            it.edit_course(path, |text| text.replace("EX00", "5.2.11-a"));
        }
    });
    workspace
        .run("hint 5.2.11-a")
        .expect(0, &["1.2 Majorities, hint 1"]);
    workspace
        .run("hint 5.2.11-A 1.3")
        .expect(0, &["1.3 Decisions"]);
    workspace.run("hint 1.3").expect(0, &["1.3 Decisions"]);
}

#[test]
fn an_exercise_is_ready_until_an_update_changes_its_tests() {
    let workspace = Workspace::new();
    let ready = ["ready to submit"];
    let outdated = ["tests have changed", "Next: quorum"];
    workspace.solve("nodes / 2 + 1");
    workspace.run("check").expect(0, &[]);
    workspace.edit_course("crates/quorum/README.md", |text| text + "\nCorrected.\n");
    workspace.edit_course(FIRST_STEPS, |text| text + "// Corrected.\n");
    workspace.update();
    workspace.run("progress").expect(0, &ready);
    workspace.edit_course(FIRST_STEPS, |text| text.replace("(4), 3", "(6), 4"));
    workspace.update();
    workspace.run("progress").expect(0, &outdated);
    workspace.run("check").expect(0, &[]);
    workspace.run("progress").expect(0, &ready);

    // Early releases wrote neither a record nor the checksum of the tests.
    std::fs::remove_file(workspace.root().join("tools/exported.json")).unwrap();
    std::fs::remove_dir_all(workspace.root().join("progress")).unwrap();
    let progress =
        r#"{"version": 1, "exercises": {"quorum": {"public": {"passed": 2, "total": 2}}}}"#;
    workspace.write("progress.json", progress);
    workspace.update();
    workspace.run("progress").expect(0, &ready);
    workspace.edit_course(FIRST_STEPS, |text| text.replace("(6), 4", "(8), 5"));
    workspace.update();
    workspace.run("progress").expect(0, &outdated);
}

#[test]
fn only_a_finished_quiz_is_recorded() {
    let workspace = Workspace::new();
    workspace
        .run_with_input("quiz", "")
        .expect(0, &["ended early"]);
    workspace.run("progress").expect(0, &["quiz -"]);
    workspace
        .run_with_input("quiz", "a\n")
        .expect(0, &["Wrong: the answer is b.", "0 of 1"]);
    workspace
        .run_with_input("quiz", "z\n B) \r\n")
        .expect(0, &["from a to b", "Right.", "1 of 1"]);
    workspace.run("progress").expect(0, &["quiz 1/1"]);
}

#[test]
fn a_graded_report_gives_the_experience_points() {
    let workspace = Workspace::new();
    let add = |text: String| {
        let saved_on_windows = format!("\u{feff}{}", text.replace('\n', "\r\n"));
        workspace.write("report.json", saved_on_windows);
        workspace.run("progress --add report.json")
    };
    add(report(60)).expect(
        0,
        &["graded 60", "not passed", "0 of 10 XP", "Next: quorum"],
    );
    add(report(92.5)).expect(0, &["graded 92.5", "done", "10 of 10 XP"]);
    add(report(0).replace(r#""points": 0"#, r#""points": null"#))
        .expect(0, &["graded 92.5", "has no grade"]);
    workspace.write("report.html", "<!doctype html>");
    workspace
        .run("progress --add report.html")
        .expect(2, &["the grader's JSON format"]);
}

/// Scripts read these fields, and the columns of the table.
#[test]
fn progress_is_shown_as_json_and_as_a_table() {
    let workspace = Workspace::new();
    workspace.write("progress.json", include_str!("progress-1.json"));
    let json: serde_json::Value =
        serde_json::from_str(&workspace.run("progress --json").text).unwrap();
    let expected = serde_json::json!({
        "schema_version": 1,
        "exercises": [{
            "id": "EX00", "exercise": "quorum", "part": null, "elective": false,
            "status": "not_passed",
            "public": {"passed": 1, "total": 2}, "graded": {"points": 60.0, "passed": false},
            "quiz": {"passed": 1, "total": 1}, "hints": {"1.2": 1}, "xp": 10,
        }],
        "last": "quorum", "next": "quorum", "xp_earned": 0, "xp_possible": 10,
    });
    assert_eq!(json, expected);
    assert_eq!(
        workspace.run("progress").text.lines().next(),
        Some("quorum   public 1/2     graded 60      quiz 1/1     not passed")
    );
}

/// The files are those of a student who has used version 0.1.0. Never change them.
#[test]
fn a_released_workspace_opens_before_and_after_an_update() {
    let workspace = Workspace::new();
    let files: std::collections::BTreeMap<String, String> =
        serde_json::from_str(include_str!("workspace-0.1.0.json")).unwrap();
    std::fs::remove_dir_all(workspace.root()).unwrap();
    for (path, text) in &files {
        workspace.write(path, text);
    }
    let reached = ["graded 60", "quiz 1/1"];
    workspace.run("progress").expect(0, &reached);

    workspace.update();
    workspace.run("progress").expect(0, &reached);
    workspace.run("check").expect(1, &["public tests 1 of 2"]);
    assert_eq!(workspace.read(NODES), files[NODES]);
}
