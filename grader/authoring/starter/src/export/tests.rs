use std::assert_matches;
use std::path::{Path, PathBuf};
use std::process::Command;

use course::{Course, WhoseFault};
use formats::exported::Record;
use test_support::files::Folder;
use test_support::fixtures::{run, write};

use super::{ExportError, Files, destination, export, renew, select_exercises, workspace};

pub(super) mod interruptions;
mod links;
mod selection;
mod updates;

const ROOT: &str = r#"[workspace]
# Why.
resolver = "1"
members = ["crates/*", "grader", "xtask"]
default-members = ["xtask"]

[workspace.package]
edition = "2024"
rust-version = "1.88"

[workspace.dependencies]
# What exercises may use.
serde = "1"
tokio = "1"

# What the grader uses.
nix = "0.31"
testbed = { path = "crates/testbed" }

[workspace.lints.rust]
unsafe_code = "deny"

# Quick.
[profile.dev]
debug = "line-tables-only"

[patch.crates-io]
"#;

const MANIFEST: &str = r#"[package]
name = "quorum"
version = "0.1.0"
edition.workspace = true

[dev-dependencies]
testbed.workspace = true

[[bench]]
name = "speed"
harness = false

[lints]
workspace = true
"#;

const REFERENCE: &str = r#"//! Quorums.

#[cfg(test)]
#[path = "../hidden/mod.rs"]
mod hidden;
#[cfg(test)]
#[path = "../public/mod.rs"]
mod public;

/// The least number of nodes that is a majority.
pub fn majority(nodes: usize) -> usize {
    let half_of_them = nodes / 2;
    half_of_them + 1
}
"#;

const STARTER: &str = r#"//! Quorums.

#[cfg(test)]
#[path = "../public/mod.rs"]
mod public;

/// The least number of nodes that is a majority.
pub fn majority(nodes: usize) -> usize {
    todo!()
}
"#;

const SPEC: &str = r#"{
    "name": "quorum", "language": "rust", "type": "code", "tier": 1, "tags": [],
    "passing_score": 70, "id": "EX99", "crate": "quorum", "title": "Majorities",
    "module": "5.4", "concept": "Quorums", "difficulty": 2, "duration_minutes": 30, "xp": 50,
    "complexity": "", "prerequisites": [], "domains": [], "dependencies": [],
    "quiz": [{ "question": "a", "choices": ["b"], "answer": 0, "explanation": "c" }],
    "deploy": { "hackbrain_version": "1", "exercise_slug": "x" },
    "criteria": [{
        "name": "majority", "points": 100, "category": "Core", "given": "n", "expect": "more",
        "hints": ["count"], "passage": "1.2", "concepts": [], "tests": ["votes::half"]
    }]
}"#;

/// A course with one exercise that is written and one that is not.
fn course() -> (Folder, Course) {
    let plan = r#"{"title": "Votes", "seed": "s", "exercises": [
        {"id": "EX99", "crate": "quorum", "title": "Majorities"},
        {"id": "EX98", "crate": "later", "title": "Later"}]}"#;
    let folder = Folder::with(&[
        ("Cargo.toml", ROOT),
        ("Cargo.lock", "version = 4\n"),
        ("LICENSE", "Free."),
        ("spec/course.json", plan),
        ("spec/quorum.json", SPEC),
        (
            "spec/quorum.contract.rs",
            "pub fn majority(nodes: usize) -> usize;\n",
        ),
        ("crates/quorum/Cargo.toml", MANIFEST),
        ("crates/quorum/README.md", "# Majorities\n"),
        ("crates/quorum/src/lib.rs", REFERENCE),
        ("crates/quorum/public/mod.rs", "mod votes;\n"),
        (
            "crates/quorum/public/votes.rs",
            "#[test]\nfn one() {\n    crate::majority(1);\n}\n",
        ),
        ("crates/quorum/hidden/mod.rs", "mod votes;\n"),
        ("crates/quorum/hidden/votes.rs", "#[test]\nfn half() {}\n"),
    ]);
    let course = Course::find(folder.path()).unwrap();
    (folder, course)
}

fn starter(text: &str) -> Files {
    Files::from([("src/lib.rs".to_owned(), text.to_owned())])
}

fn exported(course: &Course, starter: Files) -> Result<Files, ExportError> {
    workspace(
        course,
        &select_exercises(course, &["quorum".to_owned()]).unwrap(),
        &[starter],
        &Record::default(),
    )
}

/// Writes these files into the tiny course, and exports it.
fn exported_with(changes: &[(&str, &str)]) -> Result<Files, ExportError> {
    let (_folder, course) = course();
    for (path, text) in changes {
        write(course.root(), path, text);
    }
    exported(&course, starter(STARTER))
}

#[test]
fn students_get_starters_handouts_and_public_tests_and_nothing_else() {
    let files = exported_with(&[
        ("crates/quorum/proto/votes.proto", "syntax = \"proto3\";\n"),
        ("crates/quorum/examples/vote.rs", "fn main() {}\n"),
    ])
    .unwrap();
    let paths: Vec<&str> = files.keys().map(String::as_str).collect();
    assert_eq!(
        paths,
        [
            ".cargo/config.toml",
            ".gitattributes",
            ".gitignore",
            ".vscode/settings.json",
            "Cargo.lock",
            "Cargo.toml",
            "LICENSE",
            "README.md",
            "crates/quorum/Cargo.toml",
            "crates/quorum/README.md",
            "crates/quorum/examples/vote.rs",
            "crates/quorum/proto/votes.proto",
            "crates/quorum/public/mod.rs",
            "crates/quorum/public/votes.rs",
            "crates/quorum/src/lib.rs",
            "tools/contracts/quorum.rs",
            "tools/course.json",
            "tools/given.json",
        ]
    );
    assert_eq!(files["crates/quorum/src/lib.rs"], STARTER);
}

#[test]
fn plain_cargo_test_leaves_out_the_kafka_client_on_every_system() {
    let files = Files::from([("crates/queues/Cargo.toml".to_owned(), "rdkafka".to_owned())]);
    for (crates, expected) in [
        (&["queues", "quorum"][..], "quorum"),
        (&["queues"], "queues"),
    ] {
        let crates = crates.iter().map(|name| (*name).to_owned()).collect();
        let root = "[workspace]".parse().unwrap();
        let tools = [super::manifest::Tool::Package("student")];
        let text = super::manifest::workspace(root, &Default::default(), &crates, &tools, &files);
        let list = format!("default-members = [\n    \"crates/{expected}\",\n]");
        assert!(text.contains(&list), "expected {list} in:\n{text}");
    }
}

#[test]
fn the_workspace_s_manifest_keeps_what_the_exercises_use() {
    let used = format!("{MANIFEST}\n[dependencies]\nserde.workspace = true\n");
    let files = exported_with(&[("crates/quorum/Cargo.toml", &used)]).unwrap();
    let manifest = &files["Cargo.toml"];
    for kept in [
        "[workspace]\nresolver = \"3\"",
        "members = [\n    \"crates/quorum\",\n]",
        "[workspace.dependencies]\nserde = \"1\"",
        "rust-version",
        "[workspace.lints.rust]\nunused_variables = \"allow\"",
        "[workspace.lints.cargo]\nunused_dependencies = \"allow\"",
    ] {
        assert!(manifest.contains(kept), "{kept} is gone:\n{manifest}");
    }
    for gone in [
        "tokio",
        "nix",
        "testbed",
        "unsafe_code",
        "profile",
        "default-members",
        "patch",
        "exercises may",
    ] {
        assert!(!manifest.contains(gone), "{gone} is there:\n{manifest}");
    }
}

#[test]
fn an_exercise_s_manifest_loses_our_benchmarks_and_test_dependencies() {
    let files = exported_with(&[]).unwrap();
    let manifest = &files["crates/quorum/Cargo.toml"];
    assert!(manifest.contains("edition.workspace = true"), "{manifest}");
    for gone in ["dev-dependencies", "testbed", "bench"] {
        assert!(!manifest.contains(gone), "{gone} is there:\n{manifest}");
    }
}

#[test]
fn a_test_dependency_that_the_spec_lists_stays() {
    let spec = SPEC.replace("\"dependencies\": []", "\"dependencies\": [\"tokio\"]");
    let tokio = "[dev-dependencies]\ntokio = { workspace = true, features = [\"test-util\"] }";
    let manifest = MANIFEST.replace("[dev-dependencies]", tokio);
    let files = exported_with(&[
        ("spec/quorum.json", &spec),
        ("crates/quorum/Cargo.toml", &manifest),
    ])
    .unwrap();
    assert!(files["crates/quorum/Cargo.toml"].contains(tokio));
    assert!(files["Cargo.toml"].contains("tokio = \"1\""));
}

#[test]
fn a_test_dependency_that_public_tests_use_stays() {
    let tokio = "[dev-dependencies]\ntokio = { workspace = true, features = [\"rt\"] }";
    let manifest = MANIFEST.replace("[dev-dependencies]", tokio);
    let public = "#[test_kit::test]\nasync fn it_votes() {}\n";
    let files = exported_with(&[
        ("crates/quorum/Cargo.toml", &manifest),
        ("crates/quorum/public/votes.rs", public),
    ])
    .unwrap();
    assert!(files["crates/quorum/Cargo.toml"].contains(tokio));
}

#[test]
fn a_dependency_that_students_do_not_get_is_an_error() {
    let (_folder, course) = course();
    write(course.root(), "crates/testbed/Cargo.toml", "");
    for line in [
        "testbed.workspace = true",
        "testbed = { path = \"../testbed\" }",
    ] {
        let manifest = format!("{MANIFEST}\n[dependencies]\n{line}\n");
        write(course.root(), "crates/quorum/Cargo.toml", &manifest);
        let error = exported(&course, starter(STARTER)).unwrap_err();
        assert_matches!(error, ExportError::Manifest(_), "{error}");
        assert!(
            error.to_string().contains("`testbed`") && !error.is_usage(),
            "{error}"
        );
    }
}

#[test]
fn a_package_of_the_students_commands_that_is_missing_is_named() {
    let formats = "[package]\nname = \"formats\"\n";
    let error = exported_with(&[("crates/formats/Cargo.toml", formats)])
        .unwrap_err()
        .to_string();
    assert!(error.contains("has no member `student`"), "{error}");
}

#[test]
fn a_starter_that_reveals_the_solution_is_an_error() {
    let (_folder, course) = course();
    let error = exported(&course, starter(REFERENCE)).unwrap_err();
    assert_matches!(&error, ExportError::Leak(leak) if leak.line == 12,
        "{error}"
    );
    assert!(!error.is_usage());
}

#[test]
fn the_readme_lists_the_exercises_and_how_to_work_on_them() {
    let readme = &exported_with(&[]).unwrap()["README.md"];
    for expected in [
        "# Votes",
        "Rust 1.88 or newer",
        "cargo test -p quorum",
        "| `quorum` | [Majorities](crates/quorum/README.md) | 2/10 | 30 min | 70 of 100 points |",
        "| `fn-pointer` | A function pointer type that might hide",
    ] {
        assert!(
            readme.contains(expected),
            "{expected} is missing:\n{readme}"
        );
    }
    assert!(
        readme
            .lines()
            .all(|line| line.starts_with('|') || line.chars().count() <= 100),
        "{readme}"
    );
}

#[test]
fn exercises_are_chosen_by_name_or_number_each_once() {
    let (_folder, course) = course();
    let names = ["ex99".to_owned(), "quorum".to_owned()];
    assert_eq!(select_exercises(&course, &names).unwrap().len(), 1);
    let error = ExportError::from(select_exercises(&course, &["later".to_owned()]).unwrap_err());
    assert!(error.is_usage(), "{error}");
}

#[track_caller]
fn check_destination(course: &Course, to: &Path, expect: Result<(), &str>) {
    match (destination::check(course.root(), to), expect) {
        (Ok(()), Ok(())) => {}
        (Err(error), Err(expected)) if error.to_string().contains(expected) => {
            assert!(error.is_usage())
        }
        (outcome, _) => panic!("{}: {outcome:?}, not {expect:?}", to.display()),
    }
}

#[test]
fn only_a_new_or_empty_folder_outside_of_the_checkout_is_written_to() {
    let (_folder, course) = course();
    let elsewhere = Folder::with(&[("full/notes.txt", "mine")]);
    let to = |path| elsewhere.join(path);
    std::fs::create_dir(to("empty")).unwrap();
    check_destination(&course, &to("new/deep"), Ok(()));
    check_destination(&course, &to("empty"), Ok(()));
    elsewhere.write("clone/.git/HEAD", "ref: refs/heads/main");
    check_destination(&course, &to("clone"), Ok(()));
    check_destination(&course, &to("full"), Err("is not empty"));
    check_destination(&course, &to("full/notes.txt"), Err("is not a folder"));
    let inside = |path: &str| course.root().join(path);
    check_destination(
        &course,
        &inside("crates/students"),
        Err("is inside the checkout"),
    );
    check_destination(&course, &inside("target/students"), Ok(()));
    let error = export(&course, &[], &to("full")).unwrap_err();
    assert_matches!(error, ExportError::Destination { .. }, "{error}");
    assert_eq!(elsewhere.read("full/notes.txt"), "mine");
    assert_eq!(std::fs::read_dir(to("full")).unwrap().count(), 1);
}

#[test]
fn a_path_through_a_missing_folder_is_checked_where_it_leads() {
    let (_folder, course) = course();
    let elsewhere = Folder::with(&[("work/README.md", "mine")]);
    let to = |path: &str| elsewhere.path().join(path);
    for path in ["missing/../work", "a/b/../../work", "work/missing/.."] {
        check_destination(&course, &to(path), Err("is not empty"));
    }
    check_destination(&course, &to("missing/../new"), Ok(()));
    check_destination(&course, Path::new(""), Err("is not a folder"));
    let inside = course.root().join("target/../crates/students");
    check_destination(&course, &inside, Err("is inside the checkout"));
    #[cfg(unix)]
    {
        std::os::unix::fs::symlink(course.root(), to("link")).unwrap();
        let linked = to("missing/../link/students");
        check_destination(&course, &linked, Err("is inside the checkout"));
    }
}

#[test]
fn a_write_neither_replaces_nor_removes_existing_files() {
    let elsewhere = Folder::with(&[("work/a", "mine")]);
    let to = |path: &str| elsewhere.path().join(path);
    let files = test_support::fixtures::files(&[("a", "1"), ("a/b", "2")]);
    let error = destination::write(&to("missing/../work"), &files).unwrap_err();
    assert_matches!(error, ExportError::Destination { .. }, "{error}");
    assert_eq!(elsewhere.read("work/a"), "mine");
}

#[test]
fn a_write_that_fails_leaves_the_folder_as_it_was() {
    let elsewhere = tempfile::tempdir().unwrap();
    // The last write fails, because its folder is a file.
    let files = test_support::fixtures::files(&[("a/b/c", "1"), ("a/d", "2"), ("a/d/e", "3")]);
    for (name, there) in [("new", false), ("empty", true)] {
        let to: PathBuf = elsewhere.path().join(name);
        if there {
            std::fs::create_dir(&to).unwrap();
        }
        let error = destination::write(&to, &files).unwrap_err();
        assert_matches!(error, ExportError::Write { .. }, "{error}");
        assert_eq!(to.exists(), there);
        assert!(!to.join("a").exists());
    }
    let clone = elsewhere.path().join("clone");
    write(&clone, ".git/HEAD", "ref: refs/heads/main");
    destination::write(&clone, &files).unwrap_err();
    assert!(clone.join(".git/HEAD").exists(), "the repository stays");
    assert_eq!(std::fs::read_dir(&clone).unwrap().count(), 1);
}

#[test]
fn a_derived_starter_is_exported_and_builds() {
    let (_folder, course) = course();
    let elsewhere = tempfile::tempdir().unwrap();
    let to = elsewhere.path().join("students");
    let exported = export(&course, &[], &to).unwrap();
    assert_eq!(exported.exercises, ["quorum"]);
    assert!(exported.files.iter().all(|path| to.join(path).is_file()));
    let root = std::fs::read_to_string(to.join("crates/quorum/src/lib.rs")).unwrap();
    assert!(
        root.contains("mod public;") && !root.contains("hidden"),
        "{root}"
    );
    run(Command::new(env!("CARGO"))
        .args(["check", "--quiet", "--offline", "--tests"])
        .arg("--manifest-path")
        .arg(to.join("Cargo.toml"))
        .env("CARGO_TARGET_DIR", elsewhere.path().join("target")));
}

#[test]
fn a_hint_that_names_a_hidden_test_keeps_the_tools_from_being_exported() {
    let error = exported_with(&[(
        "spec/quorum.json",
        &SPEC.replace("\"count\"", "\"see votes::half\""),
    )])
    .unwrap_err();
    assert_matches!(&error, ExportError::Leak(leak) if leak.path == "tools/course.json",
        "{error}"
    );
}

#[test]
fn an_export_over_a_students_work_renews_all_but_that_work() {
    let (folder, course) = course();
    let elsewhere = tempfile::tempdir().unwrap();
    let to = elsewhere.path().join("students");
    export(&course, &[], &to).unwrap();
    let own = [
        ("crates/quorum/src/lib.rs", "\u{feff}mod mine;\r\n"),
        ("crates/quorum/src/mine.rs", "// half done"),
        ("progress.json", "{}"),
        (".gitignore", "/notes\n"),
    ];
    own.iter().for_each(|(path, text)| write(&to, path, text));
    let (_, unchanged) = renew(&course, &[], &to).unwrap();
    assert_eq!(unchanged.changed_contracts, [""; 0]);

    folder.write("crates/quorum/README.md", "# Majorities, corrected\n");
    folder.write(
        "spec/quorum.contract.rs",
        "pub fn majority(members: usize) -> usize;\n",
    );
    let (_, changed) = renew(&course, &[], &to).unwrap();
    assert_eq!(changed.changed_contracts, ["quorum"]);
    let read = |path| std::fs::read_to_string(to.join(path)).unwrap();
    assert_eq!(read("crates/quorum/README.md"), "# Majorities, corrected\n");
    for (path, text) in own {
        assert_eq!(read(path), text, "{path} belongs to the student");
    }
}
