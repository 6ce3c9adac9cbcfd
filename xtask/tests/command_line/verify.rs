//! `cargo xtask verify` as an author meets it: what it prints, and how it exits.

use test_support::assert_contains;
use test_support::files::Folder;

/// Runs `cargo xtask` in a course, checks its exit code, and returns all that it printed.
#[track_caller]
fn xtask(course: &Folder, arguments: &[&str], code: i32) -> String {
    let mut command = crate::cargo_xtask(arguments);
    let output = command.current_dir(course.path()).output().unwrap();
    let said = String::from_utf8([output.stdout, output.stderr].concat()).unwrap();
    assert_eq!(output.status.code(), Some(code), "{said}");
    said
}

#[test]
fn the_exit_code_says_who_has_to_do_something() {
    let sound = Folder::tiny_course();
    xtask(&sound, &["generate"], 0);
    let said = xtask(&sound, &["verify"], 0);
    assert_contains(&said, &["all checks passed"]);

    let said = xtask(&sound, &["verify", "quorums"], 2);
    assert_contains(&said, &["did you mean `quorum`?"]);

    let broken = sound.copy_of_course();
    let spec = "spec/quorum.json";
    broken.change(spec, "\"points\": 60", "\"points\": 50");
    let said = xtask(&broken, &["verify"], 1);
    assert_contains(&said, &["must sum to 100"]);

    let manifest = "crates/quorum/Cargo.toml";
    sound.change(manifest, "2024", "1024");
    let said = xtask(&sound, &["verify"], 3);
    assert_contains(&said, &["fix what is marked `fault` above"]);
}

#[test]
fn an_update_repeats_only_the_steps_whose_inputs_have_changed() {
    let copy = Folder::tiny_course();
    let update = |expected_code, expected_steps: &[&str]| {
        let said = xtask(&copy, &["verify", "quorum", "--update"], expected_code);
        let steps = said.lines().filter_map(|line| line.split_once(" ok ("));
        let ran: Vec<&str> = steps.map(|(title, _)| title.trim()).skip(2).collect();
        assert_eq!(ran, expected_steps, "{said}");
        said
    };
    copy.write("crates/quorum/mutants/costs.json", "");
    copy.write("crates/quorum/mutants/survivors.txt", "");
    for mutant in [
        "crates/quorum/mutants/decision-waits-for-all-nodes.patch",
        "crates/quorum/mutants/half-is-a-majority.patch",
    ] {
        copy.change(mutant, "\n\n--- a/", "\nCosts: fails\n\n--- a/");
    }
    let tests = "cargo test";
    let costs = "mutants' costs";
    update(0, &[tests, costs, "generated mutants", "verify"]);
    update(0, &[]);

    copy.change(
        "spec/quorum.json",
        "\"passing_score\": 70",
        "\"passing_score\": 75",
    );
    update(0, &[tests, costs, "verify"]);

    // A comment moves a patch's lines, but outdates no record.
    let reference = "crates/quorum/src/nodes.rs";
    copy.change(reference, "//! ", "//! A comment.\n//! ");
    let said = update(0, &[tests, "verify"]);
    assert_contains(&said, &["wrote crates/quorum/mutants/half-is"]);

    copy.change(reference, "nodes / 2 + 1", "1 + nodes / 2");
    let said = update(1, &[]);
    assert_contains(&said, &["--record half-is-a-majority"]);
}

#[test]
fn an_author_reads_the_message_of_each_hidden_test() {
    let copy = Folder::tiny_course();
    xtask(&copy, &["generate"], 0);
    let said = xtask(&copy, &["mutants", "quorum", "--messages"], 0);
    let spec = copy.read("spec/quorum.json");
    let tests: Vec<&str> = spec.split('"').filter(|text| text.contains("::")).collect();
    assert!(!tests.is_empty(), "the spec names no test");
    for test in tests {
        let (_, below) = said.split_once(&format!("{test} on mutants/")).expect(test);
        assert!(below.lines().nth(1).unwrap().len() > 10, "{test}: {said}");
    }

    std::fs::remove_dir_all(copy.join("crates/quorum/mutants")).unwrap();
    let said = xtask(&copy, &["mutants", "quorum", "--messages"], 1);
    assert_contains(&said, &["not all messages can be shown"]);
}
