//! Checks that dependencies between our modules and packages point one way. The reference solutions
//! are left to `verify`.

use std::path::Path;

use grader::modules;
use grader::source::{Files, SourceTree};

use crate::root;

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
    for entry in walkdir::WalkDir::new(folder.join("src")) {
        let path = entry.unwrap().into_path();
        if path.extension().is_some_and(|end| end == "rs") {
            let inner = path.strip_prefix(&folder).unwrap().to_str().unwrap();
            files.insert(
                inner.replace('\\', "/"),
                std::fs::read_to_string(&path).unwrap(),
            );
        }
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
}

#[test]
fn no_modules_of_class_grading_form_a_cycle() {
    assert_no_cycles("grader/platforms", "src/lib.rs");
    assert_no_cycles("grader/gradebook", "src/lib.rs");
    assert_no_cycles("grader/classroom", "src/lib.rs");
    assert_no_cycles("xtask/splitbrain", "src/main.rs");
}

/// Reads a file in `folder`, and appends the code that its `include!` and `sides!` calls add.
fn with_included(folder: &Path, file: &str) -> String {
    let text = std::fs::read_to_string(folder.join(file)).unwrap();
    let arguments_of = |call| {
        let calls = text.split(call).skip(1);
        calls.map(|rest| rest.split_once(");").unwrap().0)
    };
    let code_of = |arguments: &str| -> String {
        let files = arguments.split('"').filter(|it| it.ends_with(".rs"));
        files.map(|file| with_included(folder, file)).collect()
    };
    let mut included: String = arguments_of("include!(").map(code_of).collect();
    for arguments in arguments_of("sides!(").filter(|it| it.contains(".rs\"")) {
        included += &format!("mod submission_side {{ {} }}", code_of(arguments));
        if let Some((_, shared)) = arguments.split_once("\", with ") {
            included += &format!("use super::{shared};");
        }
    }
    text + &included
}

/// Describes the cycles in a folder of tests or a simulation. Tests are treated as a module of an
/// empty crate. A simulation has its own `main.rs`, which may declare both the folder's files and
/// the folder itself as modules.
fn cycles_in(folder: &Path) -> Vec<String> {
    let name = folder.file_name().unwrap().to_str().unwrap();
    let mut files = Files::from([("src/main.rs".to_owned(), format!("mod {name};"))]);
    let is_program = folder.join("main.rs").exists();
    for entry in walkdir::WalkDir::new(folder) {
        let path = entry.unwrap().into_path();
        if path.extension().is_some_and(|end| end == "rs") {
            let file = path.strip_prefix(folder).unwrap().to_str().unwrap();
            let text = with_included(folder, file);
            let file = file.replace('\\', "/");
            if is_program {
                files.insert(format!("src/{file}"), text.clone());
            }
            files.insert(format!("src/{name}/{file}"), text);
        }
    }
    let cycles = modules::circles(&SourceTree::parse(&files).unwrap(), "src/main.rs");
    let describe = |cycle| format!("in {}, {cycle}", folder.display());
    cycles.iter().map(describe).collect()
}

#[test]
fn no_modules_of_tests_or_simulations_form_a_cycle() {
    let course = grader::course::Course::find(root()).unwrap();
    let exercises = course.written();
    assert!(!exercises.is_empty());
    let cycles: Vec<String> = exercises
        .iter()
        .map(|name| course.exercise(name).unwrap().folder)
        .flat_map(|folder| ["hidden", "public", "simulation"].map(|name| folder.join(name)))
        .filter(|folder| !folder.ends_with("simulation") || folder.exists())
        .flat_map(|folder| cycles_in(&folder))
        .collect();
    assert!(cycles.is_empty(), "{}", cycles.join("\n\n"));
}

/// Counts the cycles in a temporary folder with this `name` and these `files`.
fn count_cycles(name: &str, files: &[(&str, &str)]) -> usize {
    let exercise = tempfile::tempdir().unwrap();
    let folder = exercise.path().join(name);
    for (file, text) in files {
        let path = folder.join(file);
        std::fs::create_dir_all(path.parent().unwrap()).unwrap();
        std::fs::write(path, text).unwrap();
    }
    cycles_in(&folder).len()
}

#[test]
fn a_cycle_through_a_side_file_is_found() {
    let files = [
        ("mod.rs", "mod clocks; mod facts;"),
        ("facts.rs", "use super::clocks::Call;"),
        (
            "clocks.rs",
            "pub struct Call; testbed::sides!(\"side.rs\");",
        ),
        ("side.rs", "use super::super::facts;"),
    ];
    assert_eq!(count_cycles("hidden", &files), 1);
}

#[test]
fn cycles_in_both_parts_of_a_simulation_are_found() {
    let files = [
        ("main.rs", "mod play; #[path = \"mod.rs\"] mod simulation;"),
        ("play.rs", "mod faulty; mod node;"),
        ("play/faulty.rs", "use super::node;"),
        ("play/node.rs", "use super::faulty;"),
        ("mod.rs", "mod storm; mod wire;"),
        ("storm.rs", "use super::wire;"),
        ("wire.rs", "use super::storm;"),
    ];
    assert_eq!(count_cycles("simulation", &files), 2);
}

#[test]
fn a_stage_of_the_pipeline_uses_no_later_stage() {
    let place = |name: &str| STAGES.iter().position(|stage| *stage == name);
    let dependencies = modules::dependencies(&sources("grader/verdict"), "src/lib.rs");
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
    let manifest = std::fs::read_to_string(root().join(folder).join("Cargo.toml")).unwrap();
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
        "grader/classroom",
        "grader/gradebook",
        "grader/platforms",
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
        "grader/verdict",
        "grader/course",
        "grader/rules",
        "grader/sandbox",
    ] {
        let manifest = std::fs::read_to_string(root().join(package).join("Cargo.toml")).unwrap();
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
