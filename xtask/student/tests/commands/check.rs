//! `check`, at each of its stages.

use crate::workspace::{FIRST_STEPS, NODES, SPEC, Workspace, checkout};

const LIB: &str = "crates/quorum/src/lib.rs";

#[test]
fn from_the_starter_to_all_public_tests() {
    let workspace = Workspace::new();
    workspace.run("check").expect(
        1,
        &["quorum: not started: begin in crates/quorum/src/nodes.rs:5\n"],
    );

    workspace.solve("nodes / 2");
    let expected = "\
quorum: rules ok, prototype ok, compiles, public tests 1 of 2
✗ half is no majority (failed)  (handout 1.2 Majorities)
  two of four are only half
       got: 2
  expected: 3
  at crates/quorum/public/first_steps.rs:12
";
    workspace.run("check EX00").expect(1, &[expected]);

    workspace.solve("nodes / 2 + 1");
    workspace
        .run("check crates/quorum/")
        .expect(0, &["public tests 2 of 2"]);
}

#[test]
fn one_failure_is_shown_unless_all_are_asked_for() {
    let workspace = Workspace::new();
    workspace.solve("nodes");
    let first = workspace.run("check");
    first.expect(
        1,
        &[
            "half is no majority",
            "To see 1 more, run: cargo xtask check quorum --all",
        ],
    );
    first.expect_no("two of three decide");
    workspace
        .run("check --all")
        .expect(1, &["half is no majority", "two of three decide"]);
}

#[test]
fn code_that_the_grader_would_refuse_is_still_tested_but_is_never_ready() {
    let workspace = Workspace::new();
    let debugging = "if std::env::var(\"DEBUG\").is_ok() { println!(\"{nodes}\"); }";
    let refusal = "the grader would refuse this code";
    workspace.solve(&format!("{debugging} nodes.div_ceil(2)"));
    let parts = [refusal, "std::env", "tests 1 of 2", "half is no majority"];
    workspace.run("check").expect(1, &parts);
    workspace.run("hint").expect(0, &["hint 1 of"]);

    workspace.solve(&format!("{debugging} nodes / 2 + 1"));
    workspace.run("check").expect(1, &[refusal, "tests 2 of 2"]);
    workspace.run("progress").expect_no("ready");
    workspace.run("submit").expect(1, &["would get no points"]);
}

#[test]
fn each_stage_before_the_tests_explains_its_error() {
    let workspace = Workspace::new();
    workspace.solve("std::fs::read(\"answer\").map_or(nodes, |it| it.len())");
    workspace.run("check").expect(
        1,
        &[
            "the grader would refuse",
            "crates/quorum/src/nodes.rs:2:5",
            "std::fs",
        ],
    );
    workspace.write(NODES, "pub fn majority(nodes: u8) -> usize { 1 }");
    workspace
        .run("check")
        .expect(1, &["differs from the prototype", "`u8`"]);
    workspace.solve("nodes / 2 +");
    workspace
        .run("check")
        .expect(1, &["does not compile", "expected expression"]);
    workspace.write(NODES, b"// Gr\xf6\xdfe\n");
    workspace
        .run("check")
        .expect(1, &["src/nodes.rs:1", "save the file as UTF-8"]);
}

#[test]
fn a_test_that_hangs_or_overflows_its_stack_hides_no_other_result() {
    let workspace =
        Workspace::with(|it| it.edit_course(SPEC, |spec| spec.replace("200000", "2000")));
    workspace.solve("while nodes == 4 { eprintln!(\"again\"); } 2");
    workspace.run("check").expect(
        1,
        &["public tests 1 of 2", "was stopped after 2s", "│ again"],
    );
    workspace.solve("if nodes == 4 { majority(nodes) + 1 } else { 2 }");
    workspace
        .run("check")
        .expect(1, &["public tests 1 of 2", "the stack overflowed"]);
}

#[test]
fn the_tests_after_a_hang_get_less_time() {
    // With more tests than threads, the last one starts after another has hung.
    let more: String = (0..std::thread::available_parallelism().unwrap().get())
        .map(|number| format!("#[test]\nfn more_{number}() {{ majority(1); }}\n"))
        .collect();
    let workspace = Workspace::with(|it| {
        it.edit_course(SPEC, |spec| spec.replace("200000", "2000"));
        it.edit_course(FIRST_STEPS, |tests| tests + &more);
    });
    workspace.solve("while nodes > 0 { std::thread::park(); } 0");
    let answer = workspace.run("check --all");
    answer.expect(1, &["was stopped after 2s", "stopped after only 400ms"]);
}

#[test]
fn public_tests_that_are_unmounted_or_weakened_do_not_count_as_passed() {
    let workspace = Workspace::new();
    workspace.solve("nodes / 2");
    let root = "mod nodes; mod votes; pub use nodes::majority; pub use votes::is_decided;";
    workspace.write(LIB, root);
    workspace.write(FIRST_STEPS, "#[test] fn half_is_no_majority() {}");
    let note = "You have changed public/first_steps.rs";
    workspace
        .run("check")
        .expect(1, &["public tests 1 of 2", note]);
}

#[test]
fn what_the_failing_test_printed_is_shown_with_the_students_own_lines() {
    let workspace = Workspace::new();
    workspace.solve("println!(\"of {nodes}\"); eprintln!(\"half\"); nodes / 2");
    let printed =
        "first_steps.rs:12\n  The test printed:\n  │ of 4\n  │ half\n  To rerun this test";
    workspace.run("check").expect(1, &[printed]);
    let edited = workspace
        .read(FIRST_STEPS)
        .replace("assert_eq!", "println!(\"mine\");\nassert_eq!");
    workspace.write(FIRST_STEPS, edited);
    let printed = "first_steps.rs:13\n  The test printed:\n  │ mine\n  │ of 4\n";
    workspace.run("check").expect(1, &[printed]);
}

#[cfg(target_os = "linux")]
#[test]
fn the_graders_memory_limit_holds() {
    let workspace = Workspace::new();
    let taking =
        |mib| format!("std::hint::black_box(Vec::<u8>::with_capacity({mib} << 20)); nodes / 2 + 1");
    workspace.solve(&taking(700));
    let message = "ran out of memory (the grader allows 512 MiB)";
    workspace.run("check").expect(1, &[message]);
    workspace.solve(&taking(200));
    workspace.run("check").expect(0, &[]);
}

#[test]
fn the_students_manifests_settings_and_lint_levels_change_nothing() {
    let workspace = Workspace::new();
    workspace.append(
        "crates/quorum/Cargo.toml",
        "[features]\ndefault = [\"mine\"]\nmine = []",
    );
    workspace.solve("#[cfg(feature = \"mine\")] let half = nodes / 2; half + 1");
    let note = "You have changed crates/quorum/Cargo.toml";
    workspace
        .run("check")
        .expect(1, &["does not compile", note]);

    let unchecked = "[profile.dev]\noverflow-checks = false";
    workspace.append("Cargo.toml", unchecked);
    workspace.append(".cargo/config.toml", unchecked);
    workspace.append(
        ".cargo/config.toml",
        "[build]\nrustflags = [\"-Coverflow-checks=off\"]",
    );
    workspace.solve("#[deny(unused_variables)] let unused = 0; nodes / 2 + usize::MAX + 2");
    workspace
        .run("check")
        .expect(1, &["attempt to add with overflow"]);
}

#[test]
fn a_breach_of_the_prototype_that_only_the_compiler_sees_is_found() {
    let workspace = Workspace::with(|it| it.write_course(FIRST_STEPS, "#[test] fn nothing() {}"));
    let made =
        "macro_rules! make { () => { pub fn majority(nodes: u8) -> u8 { nodes } } }\nmake!();";
    workspace.write(NODES, made);
    let message = "`majority` does not match the prototype";
    workspace
        .run("check")
        .expect(1, &["differs from the prototype", message]);
}

#[test]
fn an_inherent_method_does_not_stand_in_for_that_of_a_trait() {
    let term = "#[derive(Debug)] pub struct Term(pub u8);\nimpl Clone for Term {\n    fn \
                clone(&self) -> Self";
    let workspace = Workspace::with(|it| {
        it.edit_course("spec/quorum.contract.rs", |text| {
            format!("{text}{term};\n}}\n")
        });
        it.edit_course(LIB, |text| format!("{text}{term} {{ Self(self.0) }}\n}}\n"));
        let test = "#[test] fn copies() { assert_eq!(crate::Term(7).clone().0, 7); }";
        it.write_course(FIRST_STEPS, test);
    });
    workspace.write(LIB, workspace.read(LIB).replace("todo!()", "Self(0)"));
    workspace.append(
        LIB,
        "impl Term { pub fn clone(&self) -> Self { Self(self.0) } }",
    );
    workspace
        .run("check")
        .expect(1, &["public tests 0 of 1", "got: 0"]);
}

#[test]
fn a_source_with_an_old_time_is_checked_and_cargo_test_keeps_its_own_build() {
    let workspace = Workspace::new();
    workspace.solve("nodes / 2 + 1");
    workspace.append(NODES, "#[test] fn mine() {}");
    workspace.run("check").expect(0, &[]);
    workspace.cargo("test --lib").expect(0, &["3 passed"]);
    workspace.restore("nodes / 2 + 0");
    workspace.run("check").expect(1, &["public tests 1 of 2"]);
}

#[test]
fn other_folders_in_crates_do_not_stop_cargo() {
    let workspace = Workspace::new();
    workspace.write("crates/notes/week-1.md", "Ask about 1.2.");
    let manifest = workspace.read("crates/quorum/Cargo.toml");
    workspace.write("crates/quorum (copy)/Cargo.toml", manifest);
    workspace
        .cargo("metadata --format-version=1")
        .expect(0, &[]);
}

#[test]
fn a_mistyped_name_and_a_damaged_workspace_are_not_the_fault_of_the_code() {
    let workspace = Workspace::new();
    workspace
        .run("check qourum")
        .expect(2, &["did you mean `quorum`?"]);
    workspace
        .run("replay")
        .expect(2, &["quorum has no simulation"]);
    workspace.write("tools/course.json", "{");
    workspace.run("check").expect(3, &["tools/ is damaged"]);
}

#[test]
fn the_workflow_s_command_annotates_each_problem_of_a_started_exercise() {
    let workspace = Workspace::new();
    let workflow = checkout().join("grader/authoring/starter/src/export/check.yml");
    let workflow = std::fs::read_to_string(workflow).unwrap();
    let (_, rest) = workflow.split_once("run: cargo xtask ").unwrap();
    let command = rest.lines().next().unwrap();
    workspace.run(command).expect(0, &["nothing to check"]);

    workspace.solve("nodes / 2");
    let failed_test = "\n::error file=crates/quorum/public/first_steps.rs,line=12,title=quorum::✗ \
                       half is no majority (failed)  (handout 1.2 Majorities)%0A  two of four";
    workspace.run(command).expect(1, &[failed_test]);

    let in_code = "\n::error file=crates/quorum/src/nodes.rs,line=2,title=quorum::";
    for body in ["nodes % true", "std::fs::read(\"answer\").unwrap().len()"] {
        workspace.solve(body);
        workspace.run(command).expect(1, &[in_code]);
    }

    workspace.solve("nodes / 2 + 1");
    let passed = workspace.run(command);
    passed.expect(0, &["public tests 2 of 2"]);
    passed.expect_no("::error");
}
