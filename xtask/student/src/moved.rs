//! Discards build results after a workspace was moved or renamed. Cargo would reuse them, but they
//! contain the old path, both in their debug information and as the location of the stories.

use std::process::Stdio;

use crate::exit::Failure;
use crate::workspace::Workspace;
use crate::{cargo, input, state};

/// Holds the path at which the exercises were built.
const BUILT_AT: &str = "target/built-at";

/// Cleans the exercises unless they were built at the current path. Libraries and tools are kept.
pub fn remove_stale_builds(workspace: &Workspace) -> Result<(), Failure> {
    let root = workspace.root();
    let here = root.to_string_lossy();
    if input::read_optional(&root.join(BUILT_AT)).is_some_and(|path| path == here) {
        return Ok(());
    }

    let mut clean = cargo::command(root);
    clean.arg("clean");
    let mut packages = Vec::new();
    for exercise in workspace.exercises() {
        if workspace.folder(exercise).is_dir() {
            packages.push(&exercise.spec.package);
            packages.extend(&exercise.simulation);
        }
    }
    // Without a package, cargo would remove everything.
    if packages.is_empty() {
        return Ok(());
    }
    clean.args(packages.iter().map(|name| format!("--package={name}")));
    let status = clean.stderr(Stdio::null()).status();
    // If a manifest is broken, the command itself says so, and the next one tries again.
    if status.is_ok_and(|status| status.success()) {
        state::replace(&root.join(BUILT_AT), here.as_bytes())?;
    }
    Ok(())
}
