//! `cargo xtask verify` as an author meets it: what it prints, and how it exits.

use std::process::Command;

use crate::copy::Copy;

/// Runs `cargo xtask` in a copy: the exit code, and all that it printed.
#[track_caller]
fn xtask(copy: &Copy, arguments: &[&str]) -> (i32, String) {
    let output = Command::new(env!("CARGO_BIN_EXE_xtask"))
        .args(arguments)
        .current_dir(copy.root())
        .output()
        .unwrap();
    let said = [output.stdout, output.stderr].concat();
    let code = output.status.code().expect("it exits by itself");
    (code, String::from_utf8(said).unwrap())
}

#[test]
fn the_exit_code_says_who_has_to_do_something() {
    let sound = Copy::without_generated_files();
    assert_eq!(xtask(&sound, &["generate"]).0, 0);
    let (code, said) = xtask(&sound, &["verify"]);
    assert!(
        code == 0 && said.contains("all checks passed"),
        "{code}: {said}"
    );

    let (code, said) = xtask(&sound, &["verify", "quorums"]);
    assert!(
        code == 2 && said.contains("did you mean `quorum`?"),
        "{code}: {said}"
    );

    let broken = sound.duplicate();
    let spec = "spec/quorum.json";
    broken
        .change(spec, "\"points\": 60", "\"points\": 50")
        .unwrap();
    let (code, said) = xtask(&broken, &["verify"]);
    assert!(
        code == 1 && said.contains("must sum to 100"),
        "{code}: {said}"
    );

    let manifest = "crates/quorum/Cargo.toml";
    sound.change(manifest, "2024", "1024").unwrap();
    let (code, said) = xtask(&sound, &["verify"]);
    assert!(
        code == 3 && said.contains("fix what is marked `fault` above"),
        "{code}: {said}"
    );
}

#[test]
fn an_update_repeats_only_the_steps_whose_inputs_have_changed() {
    let copy = Copy::without_generated_files();
    let change = |path, from, to| copy.change(path, from, to).unwrap();
    let update = |expected_code, expected_steps: &[&str]| {
        let (code, said) = xtask(&copy, &["verify", "quorum", "--update"]);
        let steps = said.lines().filter_map(|line| line.split_once(" ok ("));
        let ran: Vec<&str> = steps.map(|(title, _)| title.trim()).skip(2).collect();
        assert_eq!((code, &ran[..]), (expected_code, expected_steps), "{said}");
        said
    };
    change("crates/quorum/mutants/costs.json", "", "");
    change("crates/quorum/mutants/survivors.txt", "", "");
    for mutant in [
        "crates/quorum/mutants/decision-waits-for-all-nodes.patch",
        "crates/quorum/mutants/half-is-a-majority.patch",
    ] {
        change(mutant, "\n\n--- a/", "\nCosts: fails\n\n--- a/");
    }
    let tests = "cargo test";
    let costs = "mutants' costs";
    update(0, &[tests, costs, "generated mutants", "verify"]);
    update(0, &[]);

    change(
        "spec/quorum.json",
        "\"passing_score\": 70",
        "\"passing_score\": 75",
    );
    update(0, &[tests, costs, "verify"]);

    // A comment moves a patch's lines, but outdates no record.
    let reference = "crates/quorum/src/nodes.rs";
    change(reference, "//! ", "//! A comment.\n//! ");
    let said = update(0, &[tests, "verify"]);
    assert!(
        said.contains("wrote crates/quorum/mutants/half-is"),
        "{said}"
    );

    change(reference, "nodes / 2 + 1", "1 + nodes / 2");
    let said = update(1, &[]);
    assert!(said.contains("--record half-is-a-majority"), "{said}");
}

#[test]
fn an_author_reads_the_message_of_each_hidden_test() {
    let copy = Copy::without_generated_files();
    assert_eq!(xtask(&copy, &["generate"]).0, 0);
    let (code, said) = xtask(&copy, &["mutants", "quorum", "--messages"]);
    assert_eq!(code, 0, "{said}");
    let spec = std::fs::read_to_string(copy.root().join("spec/quorum.json")).unwrap();
    let tests: Vec<&str> = spec.split('"').filter(|text| text.contains("::")).collect();
    assert!(!tests.is_empty(), "the spec names no test");
    for test in tests {
        let (_, below) = said.split_once(&format!("{test} on mutants/")).expect(test);
        assert!(below.lines().nth(1).unwrap().len() > 10, "{test}: {said}");
    }

    std::fs::remove_dir_all(copy.root().join("crates/quorum/mutants")).unwrap();
    let (code, said) = xtask(&copy, &["mutants", "quorum", "--messages"]);
    assert!(
        code == 1 && said.contains("not all messages can be shown"),
        "{code}: {said}"
    );
}
