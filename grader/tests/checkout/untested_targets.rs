//! We speed up `cargo test` with `default-members`, `test = false` and `doctest = false`. These
//! tests check that none of those settings skips a test by accident.

use std::path::{Path, PathBuf};

use pulldown_cmark::{CodeBlockKind, Event, Parser, Tag};
use serde_json::Value;

use crate::{metadata, read, root, rust_files};

/// The languages of code blocks that rustdoc does not run.
const NOT_RUST: [&str; 5] = ["console", "json", "sh", "text", "toml"];

/// Returns the files that may belong to the target whose root file is `root`.
fn sources(root: &Path) -> Vec<PathBuf> {
    let is_module = |line: &str| line.ends_with(';') && line.split(' ').any(|word| word == "mod");
    if !read(root).lines().any(is_module) {
        return vec![root.to_owned()];
    }
    rust_files(root.parent().unwrap()).collect()
}

fn has_unit_test(source: &str) -> bool {
    let marks = ["#[test]", "::test]", "::test(", "cfg(test)"];
    let mut attributes = source.lines().filter(|line| line.contains("#["));
    attributes.any(|line| marks.iter().any(|mark| line.contains(mark)))
}

fn has_doc_test(source: &str) -> bool {
    // Lines of code become blank lines, which separate one comment from the next.
    let lines = source.lines().map(str::trim_start).map(|line| {
        let text = line.strip_prefix("///").or(line.strip_prefix("//!"));
        text.map_or("", |text| text.trim_prefix(' '))
    });
    let is_run = |event| match event {
        Event::Start(Tag::CodeBlock(CodeBlockKind::Fenced(language))) => {
            !NOT_RUST.contains(&&*language)
        }
        other => matches!(other, Event::Start(Tag::CodeBlock(_))),
    };
    let markdown = lines.collect::<Vec<_>>().join("\n");
    source.contains("[doc = ") || Parser::new(&markdown).any(is_run)
}

#[test]
fn plain_cargo_test_covers_the_core_and_five_electives() {
    let electives = [
        "chaos-framework",
        "gossip-mesh",
        "message-broker",
        "replication-manager",
        "tracing-context",
    ];
    let metadata = metadata(root());
    let defaults = metadata["workspace_default_members"].as_array().unwrap();
    let packages = metadata["packages"].as_array().unwrap();
    let course: Value = serde_json::from_str(&read(&root().join("spec/course.json"))).unwrap();
    for exercise in course["exercises"].as_array().unwrap() {
        let name = &exercise["crate"];
        let package = packages.iter().find(|it| it["name"] == *name).unwrap();
        assert_eq!(
            defaults.contains(&package["id"]),
            exercise["core"] == true || electives.iter().any(|it| name == it),
            "whether {name} is among the `default-members` in Cargo.toml"
        );
    }
}

#[test]
fn a_target_that_is_not_tested_has_no_tests() {
    let metadata = metadata(root());
    let packages = metadata["packages"].as_array().unwrap().iter();
    let mut left_out = Vec::new();
    for target in packages.flat_map(|package| package["targets"].as_array().unwrap()) {
        let keys: &[_] = match target["kind"][0].as_str() {
            Some("lib") => &["test", "doctest"],
            Some("bin") => &["test"],
            _ => &[],
        };
        for key in keys.iter().filter(|key| target[**key] == false) {
            let has_test = if *key == "test" {
                has_unit_test
            } else {
                has_doc_test
            };
            let files = sources(Path::new(target["src_path"].as_str().unwrap()));
            let with_tests = files.iter().filter(|file| has_test(&read(file)));
            left_out.extend(with_tests.map(|file| format!("`{key} = false`: {}", file.display())));
        }
    }
    assert!(
        left_out.is_empty(),
        "these files have tests that never run; remove the line from their Cargo.toml: \
         {left_out:#?}"
    );
}

#[test]
fn tests_of_each_form_are_recognised() {
    assert!(has_unit_test("#[tokio::test]\nasync fn a() {}"));
    assert!(!has_unit_test("Trial::test(name, run)"));
    for (source, is_test) in [
        ("    /// ```\n    /// a();\n    /// ```", true),
        ("//! ```no_run\n//! a();\n//! ```", true),
        ("/// Call it:\n///\n///     a();", true),
        ("#![doc = include_str!(\"../README.md\")]", true),
        ("/// ```text\n/// a\n/// ```", false),
    ] {
        assert_eq!(has_doc_test(source), is_test, "{source}");
    }
}
