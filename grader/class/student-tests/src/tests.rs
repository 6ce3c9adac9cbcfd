//! Tests how a student's files are prepared for the compiler. The later steps are tested in
//! `grader/tests/gate/students.rs`.

use source_checks::policy::Rules;
use test_support::fixtures::{quorum_spec, tree};

use super::crates::{self, TestCrate};
use super::interface::Interface;
use super::{pruning, refusals};

const REFERENCE: &str = "
mod clock { pub struct Clock; pub struct View<'a>(&'a Clock); pub(crate) fn peek() {} }
pub mod wire { pub fn encode() {} }
pub use clock::{Clock, View};
";

/// Prunes `files` until the policy accepts them, and returns the crates and what was removed.
fn admitted(files: &[(&str, &str)]) -> (Vec<TestCrate>, Vec<String>) {
    let rules = Rules::new(&quorum_spec(), []);
    let interface = Interface::new(&tree(&[("src/lib.rs", REFERENCE)]), "quorum");
    let files = files.iter().map(|&(path, text)| (path.into(), text.into()));
    let mut left_out = Vec::new();
    let mut crates = crates::assemble(
        &files.collect(),
        &interface,
        &rules.dependencies,
        &mut left_out,
    );
    for tests in &mut crates {
        while let errors @ [_, ..] = &refusals::inspect(tests, &interface, &rules)[..] {
            assert!(
                pruning::prune(tests, errors, &mut left_out),
                "{}",
                errors[0].why
            );
        }
    }
    (crates, left_out)
}

#[track_caller]
fn check_left_out(files: &[(&str, &str)], expected: &[&str]) {
    let (_, left_out) = admitted(files);
    let are_alike = |(why, start): (&String, &&str)| why.starts_with(start);
    assert!(
        left_out.len() == expected.len() && left_out.iter().zip(expected).all(are_alike),
        "{left_out:#?}, expected {expected:#?}"
    );
}

#[test]
fn no_fault_in_one_file_turns_the_policy_off_for_another() {
    let show = "mod common;\n#[test] fn show() { panic!(include_str!(\"lib.rs\")); }";
    let too_deep = format!("const A: u8 = {}1{};", "(".repeat(5_000), ")".repeat(5_000));
    for broken in ["fn unfinished( ;", "fn a() -> {}", "\"", &too_deep] {
        let files = [
            ("src/lib.rs", "#[cfg(test)] mod tests;"),
            ("src/tests.rs", broken),
            ("tests/common/mod.rs", broken),
            ("tests/show.rs", show),
        ];
        let expected = [
            "src/tests.rs:1: ",
            "tests/common/mod.rs:1: ",
            "tests/show.rs:2: `include_str!` is refused",
        ];
        source::deep_stack::on_a_deep_stack(|| check_left_out(&files, &expected)).unwrap();
    }
}

#[test]
fn what_could_tell_versions_apart_or_read_other_files_is_refused() {
    for (code, found) in [
        ("use std::*;", "std::*"),
        ("fn a() { std::io::stdin(); }", "std::io::stdin"),
        (
            "#[track_caller] fn a() { std::panic::Location::caller(); }",
            "std::panic::Location::caller",
        ),
        ("const A: usize = size_of::<quorum::Clock>();", "size_of"),
        ("use std::mem::r#size_of_val as length;", "size_of_val"),
        ("extern crate quorum as reference;", "extern crate"),
        (
            "#[path = \"../../solution/src/lib.rs\"] mod solution;",
            "#[path]",
        ),
        ("#[path = \"/tests/a.rs\"] mod again;", "#[path]"),
        ("mod inner { #[path = \"a.rs\"] mod again; }", "#[path]"),
        (
            "#[cfg_attr(test, path = \"/etc/hostname\")] mod host;",
            "#[cfg_attr]",
        ),
        ("type Check = fn(quorum::View);", "fn(…)"),
    ] {
        let text = format!("#[test] fn sound() {{}}\n{code}");
        check_left_out(
            &[("tests/a.rs", &text)],
            &[&format!("tests/a.rs:2: `{found}` is refused")],
        );
    }
}

#[test]
fn the_idioms_of_tests_are_accepted() {
    let text = "#![cfg(test)]\n#![deny(warnings)]\nextern crate quorum;\n#[path = \
                \"support/all.rs\"] mod support;\n#[track_caller] fn check(_: fn(&quorum::Clock) \
                -> bool) { size_of::<u64>(); }\n#[test] #[cfg_attr(miri, ignore)] \
                #[should_panic(expected = \"waiting for\")] fn a() {}";
    check_left_out(&[("tests/a.rs", text), ("tests/support/all.rs", "")], &[]);
}

#[test]
fn a_refusal_costs_only_the_import_or_the_case_in_which_it_stands() {
    let text = "use std::{fs, sync::Arc};\ncases! {\n    first: \"é\",\n    second: \
                env!(\"HOME\"),\n}\n#[test] fn a() {}";
    let (crates, left_out) = admitted(&[("tests/a.rs", text)]);
    let left: Vec<&str> = crates[0].files["tests/a.rs"]
        .split_whitespace()
        .take(7)
        .collect();
    assert_eq!(
        left.join(" "),
        "use std::{ sync::Arc}; cases! { first: \"é\","
    );
    let ends: Vec<_> = left_out
        .iter()
        .filter_map(|why| why.rsplit('(').next())
        .collect();
    assert_eq!(
        ends,
        ["the import is left out)", "the case `second` is left out)"]
    );
}

#[test]
fn the_solution_gives_way_to_the_version_under_test_and_no_line_moves() {
    let clock = "use std::fmt::Write;\nuse crate::wire::{encode, header};\npub struct Clock \
                 {\n    ticks: u8,\n}\nimpl Clock { fn secret() {} }\nconst LIMIT: u8 = 3;\nfn \
                 unused() {}\n#[test] fn ticks() { LIMIT; }";
    let (crates, left_out) = admitted(&[
        (
            "src/lib.rs",
            "#[cfg(test)] #[path = \"../public/mod.rs\"] mod public;\nmod clock; pub mod wire;",
        ),
        ("src/clock.rs", clock),
        (
            "src/wire.rs",
            "pub fn encode() {}\npub(crate) fn header() {}",
        ),
    ]);
    assert_eq!(left_out, [""; 0]);
    let lines = |file: &str| {
        crates[0].files[file]
            .lines()
            .map(str::trim)
            .collect::<Vec<_>>()
    };
    let expected = [
        "use std::fmt::Write;",
        "use crate::wire::encode;",
        "pub use ::quorum::Clock;",
        "",
        "",
        "",
        "const LIMIT: u8 = 3;",
        "",
        "#[test] fn ticks() { LIMIT; }",
    ];
    assert_eq!(lines("src/clock.rs"), expected);
    assert_eq!(lines("src/wire.rs"), ["pub use ::quorum::wire::encode;"]);
    assert_eq!(crates[0].name_of("clock::ticks"), "src_clock::ticks");
    assert_eq!(crates[0].place_of("clock::ticks"), ("src/clock.rs", 9));
}
