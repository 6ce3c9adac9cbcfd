//! Checks that dependencies between our modules and packages point one way. The exercises are left
//! to `verify`.

use source::{Files, SourceTree};
use verify::modules;

use crate::{read, root, rust_files};

/// The stages of the pipeline in `verdict`. Each may use only those before it.
const STAGES: [&str; 7] = [
    "submission",
    "stage",
    "compile",
    "run",
    "score",
    "report",
    "grade",
];

/// The grader's packages. Each may use only those before it.
const PARTS: [&str; 6] = [
    "sandbox",
    "rules",
    "course",
    "starter",
    "verdict",
    "authoring",
];

/// Parses the crate in `folder`, which is relative to the checkout's root.
fn sources(folder: &str) -> SourceTree {
    let folder = root().join(folder);
    let mut files = Files::new();
    for path in rust_files(&folder.join("src")) {
        let inner = path.strip_prefix(&folder).unwrap().to_str().unwrap();
        files.insert(inner.replace('\\', "/"), read(&path));
    }
    SourceTree::parse(&files).unwrap().without_tests()
}

#[track_caller]
fn assert_no_cycles(folder: &str, root: &str) {
    let cycles = modules::circles(&sources(folder), root);
    let messages: Vec<String> = cycles.iter().map(ToString::to_string).collect();
    assert!(
        messages.is_empty(),
        "in {folder}, {}",
        messages.join("\n\n")
    );
}

#[test]
fn no_modules_of_the_grader_form_a_cycle() {
    for part in PARTS {
        assert_no_cycles(&format!("grader/{part}"), "src/lib.rs");
    }
}

#[test]
fn no_modules_of_the_command_line_form_a_cycle() {
    assert_no_cycles("xtask/commands", "src/lib.rs");
    assert_no_cycles("xtask", "src/lib.rs");
    assert_no_cycles("xtask/launcher", "src/main.rs");
    assert_no_cycles("xtask/student", "src/main.rs");
}

#[test]
fn no_modules_of_the_testbed_form_a_cycle() {
    assert_no_cycles("grader/testbed", "src/lib.rs");
    assert_no_cycles("grader/stories", "src/lib.rs");
    assert_no_cycles("grader/real-cluster", "src/lib.rs");
}

#[test]
fn no_modules_of_class_grading_form_a_cycle() {
    assert_no_cycles("grader/class/platforms", "src/lib.rs");
    assert_no_cycles("grader/class/gradebook", "src/lib.rs");
    assert_no_cycles("grader/class/classroom", "src/lib.rs");
    assert_no_cycles("xtask/splitbrain", "src/main.rs");
}

#[test]
fn a_stage_of_the_pipeline_uses_no_later_stage() {
    let place = |name: &str| STAGES.iter().position(|stage| *stage == name);
    let dependencies = modules::dependencies(&sources("grader/submission/verdict"), "src/lib.rs");
    let backwards: Vec<String> = dependencies
        .iter()
        .filter(|(from, to)| {
            place(from)
                .zip(place(to))
                .is_some_and(|(from, to)| from < to)
        })
        .map(|(from, to)| format!("`{from}` uses `{to}`"))
        .collect();
    assert!(backwards.is_empty(), "{}", backwards.join(", "));
}

/// Returns the names of the dependencies of the package in `folder`.
fn dependencies_of(folder: &str) -> Vec<String> {
    let manifest = read(&root().join(folder).join("Cargo.toml"));
    let (_, dependencies) = manifest.split_once("[dependencies]").unwrap_or_default();
    let section = dependencies.split("\n[").next().unwrap_or_default();
    let names = section
        .lines()
        .filter(|line| line.contains("workspace = true") || line.contains("path = "));
    names
        .filter_map(|line| line.split(['.', ' ']).next())
        .map(str::to_owned)
        .collect()
}

#[test]
fn a_part_of_the_grader_uses_only_those_before_it() {
    for (index, part) in PARTS.iter().enumerate() {
        let uses = dependencies_of(&format!("grader/{part}"));
        assert!(!uses.is_empty(), "{part} has dependencies");
        let later: Vec<_> = PARTS[index..]
            .iter()
            .filter(|it| uses.iter().any(|used| used == **it))
            .collect();
        assert!(later.is_empty(), "{part} uses {later:?}");
    }
}

#[test]
fn no_product_depends_on_a_development_tool() {
    for product in [
        "xtask/splitbrain",
        "grader/class/classroom",
        "grader/class/gradebook",
        "grader/class/platforms",
    ] {
        let uses = dependencies_of(product);
        assert!(!uses.contains(&"xtask".to_owned()), "{product} uses xtask");
    }
}

#[test]
fn grading_one_submission_needs_no_authoring_library() {
    let heavy = [
        "authoring",
        "starter",
        "schemars",
        "pulldown-cmark",
        "diffy",
        "similar",
    ];
    for package in [
        "xtask",
        "xtask/commands",
        "grader/submission/verdict",
        "grader/submission/course",
        "grader/rules",
        "grader/submission/sandbox",
    ] {
        let manifest = read(&root().join(package).join("Cargo.toml"));
        let needs = |name: &&&str| {
            manifest.lines().any(|line| {
                line.starts_with(**name)
                    && !line.contains("optional = true")
                    && line.contains("workspace")
            })
        };
        let needed: Vec<_> = heavy.iter().filter(needs).collect();
        assert!(needed.is_empty(), "{package} always needs {needed:?}");
    }
}
