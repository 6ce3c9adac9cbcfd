//! Checks that dependencies between our modules and packages point one way. The exercises are left
//! to `verify`.

use std::path::Path;

use source::{Files, SourceTree};
use verify::modules;

use crate::{metadata, read, root, rust_files};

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

/// Parses the crate in `folder`, without its tests.
fn sources(folder: &Path) -> SourceTree {
    let mut files = Files::new();
    for path in rust_files(&folder.join("src")) {
        let inner = path.strip_prefix(folder).unwrap().to_str().unwrap();
        files.insert(inner.replace('\\', "/"), read(&path));
    }
    SourceTree::parse(&files).unwrap().without_tests()
}

#[test]
fn no_modules_form_a_cycle() {
    let metadata = metadata(root());
    let mut checked = Vec::new();
    let mut messages = Vec::new();
    for package in metadata["packages"].as_array().unwrap() {
        let manifest = Path::new(package["manifest_path"].as_str().unwrap());
        let folder = manifest.parent().unwrap();
        let is_exercise = folder.join("hidden").is_dir();
        if is_exercise {
            continue;
        }
        for file in ["src/lib.rs", "src/main.rs"] {
            if folder.join(file).is_file() {
                checked.push(package["name"].as_str().unwrap());
                for cycle in modules::cycles(&sources(folder), file) {
                    messages.push(format!("in {}, {cycle}", folder.display()));
                }
            }
        }
    }
    for name in ["verdict", "xtask"] {
        assert!(checked.contains(&name), "{name} is not in {checked:?}");
    }
    assert!(messages.is_empty(), "{}", messages.join("\n\n"));
}

#[test]
fn a_stage_of_the_pipeline_uses_no_later_stage() {
    let place = |name: &str| STAGES.iter().position(|stage| *stage == name);
    let verdict = sources(&root().join("grader/submission/verdict"));
    let dependencies = modules::dependencies(&verdict, "src/lib.rs");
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

#[test]
fn exams_and_simulated_classes_know_nothing_of_marks() {
    for package in ["exams", "simulated-class"] {
        let uses = dependencies_of(&format!("grader/class/{package}"));
        for name in ["classroom", "gradebook"] {
            assert!(!uses.iter().any(|it| it == name), "{package} uses {name}");
        }
    }
}
