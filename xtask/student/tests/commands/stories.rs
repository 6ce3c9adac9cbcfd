//! `play`, `why`, and the stories in `check`, with a simulation that echoes what it gets.

use crate::computer::Computer;
use crate::workspace::{Workspace, manifest};

const PROGRAM: &str = r#"fn never_used() {}
fn main() {
    let arguments: Vec<String> = std::env::args().skip(1).collect();
    println!("<{}> {}", arguments.join(" "), std::io::read_to_string(std::io::stdin()).unwrap());
    assert!(std::path::Path::new(env!("CARGO_MANIFEST_DIR")).exists());
    let nodes = if arguments.is_empty() { 11 } else { 9 };
    std::process::exit(i32::from(quorum::majority(nodes) != nodes / 2 + 1));
}"#;
const UNLINKABLE: &str =
    "#[link(name = \"not_installed\")]\nunsafe extern \"C\" {}\nfn main() {}\n";

pub fn with_a_story() -> Workspace {
    Workspace::with(|it| {
        for name in ["testbed", "spacetime"] {
            let package = manifest(name) + "[lints]\n";
            it.write_course(&format!("crates/{name}/Cargo.toml"), package);
            it.write_course(&format!("crates/{name}/src/lib.rs"), "");
        }
        let package = manifest("quorum-simulation") + "[dependencies]\nquorum.path = \"..\"\n";
        it.write_course("crates/quorum/simulation/Cargo.toml", package);
        it.write_course("crates/quorum/simulation/src/main.rs", PROGRAM);
        it.write_course("crates/quorum/stories/nine.story", "sections: 1.2\n");
    })
}

#[test]
fn stories_must_pass_but_are_skipped_while_a_todo_remains() {
    let workspace = with_a_story();
    workspace.solve("if nodes == 4 { 2 } else { todo!() }");
    workspace.run("check").expect(1, &["public tests 0 of 2"]);
    assert!(
        !workspace
            .root()
            .join("target/debug/quorum-simulation.d")
            .exists()
    );
    workspace.solve("nodes.div_ceil(2)");
    let answer = workspace.run("check");
    answer.expect(1, &["<test>"]);
    // The story passes.
    answer.expect_no("why");
    workspace.solve("nodes - 1");
    workspace
        .run("check")
        .expect(1, &["2 of 2, a story fails", "<test>"]);
    workspace
        .run("progress")
        .expect(0, &["a simulated run fails", "Next: quorum"]);
    workspace.solve("if nodes == 11 { 0 } else { nodes / 2 + 1 }");
    let answer = workspace.run("check");
    answer.expect(
        1,
        &["2 of 2, a random run fails", "cargo xtask replay quorum"],
    );
    answer.expect_no("a story fails");
    workspace.run("hint").expect(0, &["hint 1 of"]);
    workspace.solve("nodes / 2 + 1");
    workspace.run("check").expect(0, &[]);
    workspace.run("progress").expect(0, &["ready to submit"]);
    workspace.solve("nodes - 1");
    let changes = [
        "Every simulated run passed at an earlier save",
        "majority  crates",
    ];
    workspace.run("check").expect(1, &changes);
}

#[test]
fn a_story_of_a_later_step_is_not_reported_as_a_failure() {
    let workspace = with_a_story();
    workspace.solve("nodes / 2");
    workspace.write(
        "crates/quorum/simulation/src/main.rs",
        r#"fn main() {
            println!("\n■\n■story nine\n■story ten\n✗ it stalls\n0 of 2 stories pass");
            std::process::exit(1)
        }"#,
    );
    let check_with = |first_step: &str, tests: &str| {
        let lesson =
            format!("## 1. A\n{first_step}\n## 2. B\n<!-- tests: {tests} -->\n`ten`\n## 3. C");
        workspace.write("crates/quorum/LESSON.md", lesson);
        workspace.run("check")
    };
    check_with("`nine` `ten`", "first_steps")
        .expect(1, &["it stalls", "of the lesson: ten (step 2)."]);
    let answer = check_with("", "first_steps");
    answer.expect(1, &["0 of 2 stories", "nine (step 3), ten"]);
    answer.expect_no("it stalls");

    // The passing test now belongs to step 3, so the student is past step 2.
    let answer = check_with("", "half");
    answer.expect(1, &["it stalls"]);
    answer.expect_no("of the lesson");
}

#[test]
fn a_story_is_not_excused_once_the_stubs_of_its_step_are_filled_in() {
    let workspace = with_a_story();
    workspace.write(
        "crates/quorum/simulation/src/main.rs",
        r#"fn main() { println!("\n■\n■story nine\n✗ it stalls\n0 of 1"); std::process::exit(1) }"#,
    );
    let catalogue = workspace.read("tools/course.json");
    let field = "\"last_step_with_stubs\": ";
    let catalogue = catalogue.replace(&format!("{field}0"), &format!("{field}2"));
    workspace.write("tools/course.json", catalogue);
    workspace.write("crates/quorum/LESSON.md", "## 1. A\n## 2. B\n`nine`");
    let excuse = "of the lesson: nine (step 2)";

    workspace.solve("if nodes > 99 { todo!() } else { nodes / 2 }");
    workspace.run("check").expect(1, &[excuse]);
    workspace.solve("nodes / 2");
    let answer = workspace.run("check");
    answer.expect(1, &["it stalls"]);
    answer.expect_no(excuse);
}

#[test]
fn a_failed_test_is_shown_before_the_simulator_is_built() {
    let workspace = with_a_story();
    workspace.solve("nodes / 2");
    // This build ends the command with an error, so only what was printed before it appears.
    workspace.write("crates/quorum/simulation/src/main.rs", UNLINKABLE);
    let failure = "half is no majority (failed)";
    workspace
        .run("check")
        .expect(3, &[failure, "not_installed"]);
    workspace.run("hint").expect(0, &["hint 1 of 2"]);
}

#[test]
fn no_command_runs_code_that_was_replaced_by_an_older_file() {
    let workspace = with_a_story();
    let right = "nodes / 2 + 1";
    let wrong = "nodes - 1";
    workspace.solve(wrong);
    for command in ["check", "why", "play", "replay nine"] {
        for (body, code) in [(wrong, 1), (right, 0)] {
            workspace.restore(body);
            let answer = workspace.run(command);
            assert_eq!(answer.code, code, "{command} of {body}: {}", answer.text);
        }
    }

    // The commands never see this version, which only plain cargo builds.
    workspace.solve(wrong);
    workspace.cargo("build --offline").expect(0, &[]);
    workspace.restore(right);
    workspace.run("why").expect(0, &[]);

    let program = workspace.root().join("target/debug/quorum-simulation");
    let program = program.with_extension(std::env::consts::EXE_EXTENSION);
    let built_at = || program.metadata().unwrap().modified().unwrap();
    let before = built_at();
    workspace.run("why").expect(0, &[]);
    assert_eq!(built_at(), before, "unchanged code should not be rebuilt");
}

#[test]
fn own_tests_are_built_again_after_they_were_replaced_by_an_older_file() {
    let workspace = Workspace::new();
    let with_test = |test| format!("nodes / 2 + 1 }}\n#[test]\nfn mine() {{ {test}");
    workspace.solve(&with_test("majority(3);"));
    workspace.run("check").expect(0, &[]);
    workspace.restore(&with_test("majority();"));
    workspace
        .run("check")
        .expect(0, &["Your own tests do not compile"]);
}

#[test]
fn a_plain_cargo_test_runs_the_simulation_and_no_tool() {
    let workspace = with_a_story();
    workspace.solve("nodes / 2 + 1");
    let text = workspace.cargo("test --offline").text;
    assert!(
        text.contains("quorum_simulation") && !text.contains("testbed"),
        "expected the tests of the simulation, and none of `testbed`:\n{text}"
    );
}

#[test]
fn play_and_why_pass_on_arguments_and_input_and_show_no_warning() {
    let workspace = with_a_story();
    workspace.solve("nodes / 2 + 1");
    let played = workspace.run_with_input("play --seed 0x1", "undo");
    played.expect(0, &["<play --seed 0x1> undo"]);
    played.expect_no("never_used");
    workspace
        .run("play --port 8000 --web")
        .expect(0, &["<play --web --port 8000>"]);
    workspace.run("why quorum").expect(0, &["<why>"]);
    workspace.run("why nine").expect(0, &["<why nine>"]);
    workspace.run("why quorum 1.2").expect(0, &["<why 1.2>"]);
    workspace.solve("true");
    workspace.run("play").expect(
        1,
        &["mismatched types", "your code, which does not compile"],
    );
    Workspace::new()
        .run("why")
        .expect(2, &["quorum has no story"]);
}

#[test]
fn an_error_of_the_linker_is_shown_and_not_blamed_on_the_student() {
    let workspace = with_a_story();
    workspace.solve("nodes / 2 + 1");
    workspace.write("crates/quorum/simulation/src/main.rs", UNLINKABLE);
    for command in ["play", "check"] {
        workspace
            .run(command)
            .expect(3, &["linking with", "not_installed"]);
    }
}

#[test]
fn a_workspace_is_renamed_with_its_builds() {
    let workspace = with_a_story();
    workspace.solve("nodes / 2 + 1");
    workspace.run("check").expect(0, &[]);
    let renamed = Computer::at(&workspace, workspace.root().with_file_name("study"));
    std::fs::rename(workspace.root(), renamed.root()).unwrap();
    renamed.run("check", &["<test>"]);
}

#[test]
fn a_saved_story_survives_an_update_and_a_reset() {
    let workspace = with_a_story();
    let saved = "crates/quorum/stories/mine.story";
    workspace.write(saved, "timeout 1\n");
    workspace.solve("1");
    workspace.update();
    workspace.run("reset quorum").expect(0, &[]);
    assert_eq!(workspace.read(saved), "timeout 1\n");
}

#[test]
fn a_failing_story_gets_the_hints_of_its_section() {
    let workspace = with_a_story();
    workspace.solve("nodes / 2 + 1");
    workspace.write(
        "crates/quorum/simulation/src/main.rs",
        r#"fn main() { println!("\n■\n■story nine\n■shows-rule"); std::process::exit(1) }"#,
    );
    workspace
        .run("hint")
        .expect(0, &["a story fails", "1.2 Majorities, hint 1 of 2"]);
}
