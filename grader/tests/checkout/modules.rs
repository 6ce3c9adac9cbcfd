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

/// The groups of packages in `grader/`. Each may use only itself and those before it.
const GROUPS: [&str; 3] = ["submission", "authoring", "class"];

/// Returns the folders of the packages in `group`, relative to the checkout's root.
fn packages_in(group: &str) -> Vec<String> {
    let entries = std::fs::read_dir(root().join("grader").join(group)).unwrap();
    entries
        .map(|entry| format!("grader/{group}/{}", entry.unwrap().file_name().display()))
        .collect()
}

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
    for package in GROUPS.into_iter().flat_map(packages_in) {
        assert_no_cycles(&package, "src/lib.rs");
    }
}

#[test]
fn no_modules_of_the_command_line_form_a_cycle() {
    assert_no_cycles("xtask/commands", "src/lib.rs");
    assert_no_cycles("xtask", "src/lib.rs");
    assert_no_cycles("xtask/launcher", "src/main.rs");
    assert_no_cycles("xtask/splitbrain", "src/main.rs");
    assert_no_cycles("xtask/student", "src/main.rs");
}

#[test]
fn no_modules_of_the_testbed_form_a_cycle() {
    assert_no_cycles("grader/testbed", "src/lib.rs");
    assert_no_cycles("grader/stories", "src/lib.rs");
    assert_no_cycles("grader/real-cluster", "src/lib.rs");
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
fn a_group_of_packages_uses_no_later_group() {
    for (index, group) in GROUPS.into_iter().enumerate() {
        let later = GROUPS[index + 1..].iter().copied().flat_map(packages_in);
        let forbidden: Vec<String> = later.chain(["xtask/commands".to_owned()]).collect();
        for package in packages_in(group) {
            let uses = dependencies_of(&package);
            assert!(!uses.is_empty(), "{package} has dependencies");
            for name in uses {
                let suffix = format!("/{name}");
                let is_forbidden = forbidden.iter().any(|folder| folder.ends_with(&suffix));
                assert!(!is_forbidden, "{package} uses {name}");
            }
        }
    }
}
