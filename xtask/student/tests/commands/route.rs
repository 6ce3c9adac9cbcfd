//! A learner who follows a plan, and then adds another exercise. The course's program is `/bin/sh`
//! here, so each command runs the script of the same name.

use starter::export::{Selection, start};

use crate::workspace::{Workspace, report};

const COURSE: &str = r#"{
    "title": "A tiny course",
    "seed": "tiny",
    "parts": [{"title": "Votes", "summary": "Agree."}],
    "routes": [{"name": "short", "stops": [
        {"exercise": "quorum", "step": 1, "result": "a decision", "command": "cargo run"},
        {"exercise": "quorum", "step": 2, "result": "a fair vote", "command": "cargo bench"}
    ]}],
    "exercises": [
        {"id": "EX01", "crate": "leases", "title": "Leases", "part": "Votes", "core": true},
        {"id": "EX00", "crate": "quorum", "title": "Quorum", "part": "Votes", "core": true}
    ]
}"#;
const LESSON: &str = "## 1. Deciding\n<!-- tests: two_of_three -->\n## 2. Halves\n";

fn on_the_route() -> Workspace {
    let workspace = Workspace::with(|it| {
        it.add_exercise("EX01", "leases", "pub fn one() -> u8", "1", "crate::one();");
        it.write_course("spec/course.json", COURSE);
        it.write_course("crates/quorum/LESSON.md", LESSON);
    });
    let root = workspace.root();
    std::fs::remove_dir_all(&root).unwrap();
    let selection = Selection {
        plan: Some("short".to_owned()),
        ..Selection::default()
    };
    let shell = Some("/bin/sh".as_ref());
    start(&workspace.course(), &selection, &root, shell).unwrap();
    workspace
}

#[test]
fn the_commands_name_each_stop_and_then_offer_the_rest_of_the_core() {
    let workspace = on_the_route();
    let first = "After step 1 of quorum: a decision";
    workspace.run("next").expect(0, &[first, "check quorum"]);
    let watch = || workspace.run_with_input("watch", "q\n");

    workspace.solve("nodes.div_ceil(2)");
    let arrival = "You now have a decision. To see it:\n    cargo run\n";
    workspace.run("check --step 1").expect(0, &[arrival]);
    watch().expect(0, &[arrival, "0 of 1 planned exercises done"]);
    let stops = ["✓ You have a decision", "After step 2 of quorum"];
    workspace.run("progress").expect(0, &stops);

    workspace.solve("nodes / 2 + 1");
    watch().expect(0, &["You now have a fair vote"]);
    workspace.write_course("grade-own", format!("echo '{}' >\"$3\"", report(100)));
    workspace.run("grade").expect(0, &[]);
    let offer = ["The core has 1 more", "cargo xtask next leases"];
    workspace.run("next").expect(0, &offer);
    let done = "1 of 2 core exercises done";
    workspace.run("progress").expect(0, &[done]);
}

#[test]
fn a_command_that_names_a_missing_exercise_adds_it() {
    let workspace = on_the_route();
    workspace.run("list").expect(0, &["To add one", "leases"]);
    workspace.run("check lease").expect(2, &["mean `leases`?"]);
    workspace.run("project leases").expect(2, &["this name"]);
    workspace.write_course("add-exercise", "exit 3");
    workspace.run("next EX1").expect(3, &["was not added"]);

    // The script copies the files that the real command has written to a second workspace.
    let second = workspace.root().with_file_name("second");
    test_support::files::copy_texts(&workspace.root(), &second, &str::to_owned);
    let news = starter::start::add(&workspace.course(), "leases", &second).unwrap();
    assert!(news.ends_with("\nadded leases\n"), "{news}");
    assert!(!news.contains("updated"), "{news}");
    let script = r#"test "$2" = leases && cp -R "$1/../second/." "$1""#;
    workspace.write_course("add-exercise", script);
    workspace.run("next EX1").expect(0, &["check leases"]);
    workspace.run("list").expect_no("To add one");
}
