//! `verify` as an author meets it: what it prints, and how it exits.

use std::process::Command;

use test_support::assert_contains;
use test_support::files::Folder;

/// Runs `splitbrain` in a course, checks its exit code, and returns all that it printed.
#[track_caller]
fn run(course: &Folder, arguments: &[&str], code: i32) -> String {
    let mut command = Command::new(env!("CARGO_BIN_EXE_splitbrain"));
    command.args(arguments).current_dir(course.path());
    let output = command.output().unwrap();
    let said = String::from_utf8([output.stdout, output.stderr].concat()).unwrap();
    assert_eq!(output.status.code(), Some(code), "{said}");
    said
}

#[test]
fn the_exit_code_says_who_has_to_do_something() {
    let sound = Folder::tiny_course();
    run(&sound, &["generate"], 0);
    let said = run(&sound, &["verify"], 0);
    assert_contains(&said, &["all checks passed"]);

    let said = run(&sound, &["verify", "quorums"], 2);
    assert_contains(&said, &["did you mean `quorum`?"]);

    let broken = sound.copy_of_course();
    let spec = "spec/quorum.json";
    broken.change(spec, "\"points\": 60", "\"points\": 50");
    let said = run(&broken, &["verify"], 1);
    assert_contains(&said, &["must sum to 100"]);

    let manifest = "crates/quorum/Cargo.toml";
    sound.change(manifest, "2024", "1024");
    let said = run(&sound, &["verify"], 3);
    assert_contains(&said, &["fix what is marked `fault` above"]);
}

#[test]
fn an_update_runs_only_the_tests_whose_results_are_missing() {
    const MUTANT: &str = "crates/quorum/mutants/half-is-a-majority.patch";
    let copy = Folder::tiny_course();
    let update = |expected_code| run(&copy, &["verify", "quorum", "--update"], expected_code);
    let spec = "spec/quorum.json";
    copy.change(spec, "\"passing_score\": 70", "\"passing_score\": 30");

    let killer = "Killed by: majorities::a_majority_is_more_than_half\n";
    copy.change(MUTANT, killer, "");
    update(0);
    assert_contains(&copy.read(MUTANT), &[killer, "Costs: serious"]);

    // From here on, an update that ran a test would fail.
    let test = "crates/quorum/hidden/majorities.rs";
    copy.change(
        test,
        "use crate::",
        "compile_error!(\"it ran\");\nuse crate::",
    );

    // New weights raise a cost.
    copy.change(MUTANT, "Costs: serious", "Costs: slight");
    copy.change(spec, "\"points\": 60", "\"points\": 55");
    copy.change(spec, "\"points\": 40", "\"points\": 45");
    update(0);
    assert_contains(&copy.read(MUTANT), &["Costs: serious"]);

    let reference = "crates/quorum/src/nodes.rs";
    copy.change(reference, "//! ", "//! A comment.\n//! ");
    assert_contains(&update(0), &[&format!("wrote {MUTANT}")]);

    copy.change(reference, "nodes / 2 + 1", "1 + nodes / 2");
    assert_contains(&update(1), &["--record half-is-a-majority"]);
}

#[test]
fn an_author_reads_the_message_of_each_hidden_test() {
    let copy = Folder::tiny_course();
    run(&copy, &["generate"], 0);
    let said = run(&copy, &["mutants", "quorum", "--messages"], 0);
    let spec = copy.read("spec/quorum.json");
    let tests: Vec<&str> = spec.split('"').filter(|text| text.contains("::")).collect();
    assert!(!tests.is_empty(), "the spec names no test");
    for test in tests {
        let (_, below) = said.split_once(&format!("{test} on mutants/")).expect(test);
        assert!(below.lines().nth(1).unwrap().len() > 10, "{test}: {said}");
    }

    std::fs::remove_dir_all(copy.join("crates/quorum/mutants")).unwrap();
    let said = run(&copy, &["mutants", "quorum", "--messages"], 1);
    assert_contains(&said, &["not all messages can be shown"]);
}

#[test]
fn a_changed_reference_is_verified_once_and_a_release_lists_it() {
    const NODES: &str = "crates/quorum/src/nodes.rs";
    const VERIFYING: &str = "must pass `verify` once";
    let workspace = Folder::empty();
    let export = ["export", "--to", workspace.path().to_str().unwrap()];
    let is_verified_by_export = |course: &Folder| {
        let said = run(course, &export, 0);
        said.contains(VERIFYING)
    };
    let course = Folder::tiny_course();
    run(&course, &["generate"], 0);
    assert!(!is_verified_by_export(&course), "it is the released one");

    let correct = course.read(NODES) + "\nconst _: () = assert!(size_of::<usize>() > 0);\n";
    course.write(NODES, &correct);
    assert!(is_verified_by_export(&course));
    assert!(!is_verified_by_export(&course), "the pass is remembered");

    run(&course, &["verify", "--release"], 0);
    std::fs::remove_dir_all(course.join("target")).unwrap();
    assert!(!is_verified_by_export(&course), "it has been released");

    let bug = "pub fn majority(nodes: usize) -> usize {";
    course.change(NODES, bug, &format!("{bug} let nodes = nodes + 2;"));
    let released = course.read("spec/verified.txt");
    for command in [&export[..], &["verify", "--release"]] {
        assert_contains(&run(&course, command, 3), &["does not pass `verify`"]);
    }
    assert_eq!(course.read("spec/verified.txt"), released);
}
