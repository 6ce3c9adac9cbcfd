//! Checks the conventions that this repository's own files must follow.

mod export;
mod links;
mod modules;
mod oldest_compiler;
mod plans;
mod students;
mod untested_targets;

use std::path::{Path, PathBuf};

use course::Course;

fn root() -> &'static Path {
    let grader = Path::new(env!("CARGO_MANIFEST_DIR"));
    grader.parent().expect("it lies in the checkout")
}

fn course() -> Course {
    Course::find(root()).unwrap()
}

fn read(path: &Path) -> String {
    std::fs::read_to_string(path).unwrap_or_else(|error| panic!("{}: {error}", path.display()))
}

/// Returns the Rust files below `folder`.
fn rust_files(folder: &Path) -> impl Iterator<Item = PathBuf> {
    let entries = walkdir::WalkDir::new(folder).into_iter();
    let paths = entries.map(|entry| entry.unwrap().into_path());
    paths.filter(|path| path.extension().is_some_and(|end| end == "rs"))
}

/// Asks cargo for the packages of the workspace in `folder`.
fn metadata(folder: &Path) -> serde_json::Value {
    let output = std::process::Command::new(env!("CARGO"))
        .args(["metadata", "--no-deps", "--offline", "--format-version=1"])
        .current_dir(folder)
        .output()
        .unwrap();
    let error = String::from_utf8_lossy(&output.stderr);
    assert!(output.status.success(), "cargo should load it: {error}");
    serde_json::from_slice(&output.stdout).unwrap()
}
