use std::path::Path;

use source::Files;

use super::suite::Runtime;
use super::{BuildRequest, Insertion, Names, Staged, Suite, stage};

fn files(entries: &[(&str, &str)]) -> Files {
    entries
        .iter()
        .map(|(path, text)| ((*path).to_owned(), (*text).to_owned()))
        .collect()
}

fn suite(text: &str) -> Suite {
    let files = files(&[("mod.rs", "mod order;\n"), ("order.rs", text)]);
    Suite::read(&files, Path::new("hidden")).unwrap()
}

fn error_of(text: &str) -> String {
    let files = files(&[("mod.rs", "mod order;\n"), ("order.rs", text)]);
    Suite::read(&files, Path::new("hidden")).unwrap_err()[0].to_string()
}

fn staged(root: &str) -> Staged {
    let parent = std::env::temp_dir().join("splitbrain-stage-tests");
    let suite = suite("#[test]\nfn a_test() {}\n");
    let files = files(&[("src/lib.rs", root)]);
    let suites = [("hidden", &suite)];
    stage(
        &parent,
        &BuildRequest::new(&files, &suites, &Names::fresh()),
    )
    .unwrap()
}

#[test]
fn tests_are_found_by_file_and_name_and_made_callable() {
    let suite = suite("use crate::A;\n#[test]\nfn a_test() {}\nfn helper() {}\n");
    assert_eq!(suite.names().collect::<Vec<_>>(), ["order::a_test"]);
    let text = &suite.files["order.rs"];
    assert!(
        text.contains("pub(crate) fn a_test") && !text.contains("#[test]"),
        "{text}"
    );
    assert!(!text.contains("pub(crate) fn helper"), "{text}");
}

#[test]
fn a_side_file_belongs_to_the_suite_that_includes_it() {
    let read = |text| {
        let root = ("mod.rs", "mod order;");
        let side = ("side.rs", "");
        let files = files(&[root, side, ("order.rs", text)]);
        Suite::read(&files, Path::new("hidden"))
    };
    for text in [
        r#"mod ours { include!("side.rs"); }"#,
        r#"testbed::sides!("side.rs");"#,
        r#"sides!(pub(super) "other.rs", "side.rs", with world);"#,
    ] {
        assert!(read(text).is_ok(), "{text}");
    }
    let errors = read(r#"testbed::sides!("other.rs");"#).unwrap_err();
    assert_eq!(errors[0].file, Path::new("hidden/side.rs"));
}

#[test]
fn an_included_path_is_relative_to_the_including_file() {
    let undeclared = |text| -> Vec<String> {
        let files = files(&[
            ("mod.rs", "mod order;"),
            ("order.rs", "mod ties;"),
            ("order/ties.rs", text),
            ("order/side.rs", ""),
            ("side.rs", ""),
        ]);
        let errors = Suite::read(&files, Path::new("hidden")).unwrap_err();
        errors
            .iter()
            .map(|error| error.file.display().to_string())
            .collect()
    };
    assert_eq!(undeclared(r#"include!("side.rs");"#), ["hidden/side.rs"]);
    assert_eq!(undeclared(r#"sides!("./side.rs");"#), ["hidden/side.rs"]);
    assert_eq!(
        undeclared(r#"include!("../side.rs");"#),
        ["hidden/order/side.rs"]
    );
}

#[test]
fn a_tokio_test_keeps_what_its_attribute_asks_for() {
    let suite = suite("#[tokio::test(start_paused = true)]\nasync fn a() {}\n");
    assert_eq!(
        suite.tests[0].runtime,
        Runtime::Tokio {
            start_paused: true,
            worker_threads: 0
        }
    );
    assert!(suite.files["order.rs"].contains("pub(crate) async fn a"));
}

#[test]
fn what_would_hide_a_test_from_the_grader_is_refused() {
    assert!(error_of("use crate::*;\n").contains("hidden/order.rs:1: a glob import"));
    assert!(error_of("#[test]\n#[should_panic]\nfn a() {}\n").contains("should_panic"));
    assert!(error_of("#[test]\n#[ignore]\nfn a() {}\n").contains("ignore"));
    assert!(error_of("proptest! { #[test] fn a(x in 0..1) {} }\n").contains("proptest!"));
    assert!(error_of("mod m { #[test] fn a() {} }\n").contains("inline module"));
    assert!(error_of("#[test]\nasync fn a() {}\n").contains("tokio::test"));
}

#[test]
fn the_hidden_side_comes_first_and_moves_no_line() {
    let root =
        "//! Docs.\n#![allow(dead_code)]\n\nmacro_rules! assert_eq { () => {} }\nfn b() {}\n";
    let staged = staged(root);
    let text = std::fs::read_to_string(&staged.root).unwrap();
    assert_eq!(text.lines().count(), root.lines().count());
    let fourth = text.lines().nth(3).unwrap();
    assert!(
        fourth.find("mod m").unwrap() < fourth.find("macro_rules!").unwrap(),
        "{fourth}"
    );
    assert_eq!(staged.insertion.line, 4);
}

#[test]
fn a_column_behind_the_insertion_is_told_as_the_student_sees_it() {
    let insertion = Insertion {
        line: 4,
        column: 1,
        width: 10,
    };
    assert_eq!(insertion.column_for_student(3, 5), Some(5));
    assert_eq!(insertion.column_for_student(4, 5), None);
    assert_eq!(insertion.column_for_student(4, 11), Some(1));
}

#[test]
fn two_stages_share_no_name() {
    let one = staged("fn a() {}");
    let other = staged("fn a() {}");
    assert_ne!(one.folder(), other.folder());
    assert_ne!(one.hidden_prefix, other.hidden_prefix);
    assert_ne!(one.tests[0].id, other.tests[0].id);
    assert_ne!(one.tests[0].id, one.tests[0].control);
}

#[test]
fn the_stage_is_gone_when_it_is_dropped() {
    let staged = staged("fn a() {}");
    let folder = staged.folder().to_owned();
    assert!(folder.exists());
    drop(staged);
    assert!(!folder.exists());
}

#[test]
fn a_file_whose_name_ends_in_mod_keeps_its_whole_name() {
    let test = "#[test] fn a() {}";
    let files = files(&[
        ("mod.rs", "mod hash_mod; mod ring;"),
        ("hash_mod.rs", test),
        ("ring/mod.rs", test),
    ]);
    let suite = Suite::read(&files, Path::new("hidden")).unwrap();
    assert_eq!(
        suite.names().collect::<Vec<_>>(),
        ["hash_mod::a", "ring::a"]
    );
}

#[test]
fn the_main_of_a_usage_example_may_already_be_public() {
    let suite = Suite::of_example("pub fn main() {}", Path::new("README.md")).unwrap();
    assert_eq!(suite.files["usage.rs"], "pub fn main() {}");
}
