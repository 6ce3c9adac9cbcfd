//! Adds an exercise's simulation to its hidden tests, which use it as a module.

use std::path::Path;

use rules::source::Files;

use super::{CourseError, rust_files};

/// The name of the simulation's folder inside an exercise.
pub const FOLDER: &str = "simulation";
/// The attribute with which `hidden/mod.rs` declares the simulation as a module.
const MOUNT: &str = "#[path = \"../simulation/mod.rs\"]";
/// The paths that belong only to the simulation's program, and not to the module.
const PROGRAM: [&str; 3] = ["main.rs", "play.rs", "play/"];

/// Copies the simulation's files into `hidden` if the tests use them, so that the tests can be
/// compiled outside the exercise's `folder`.
pub(super) fn include(folder: &Path, hidden: &mut Files) -> Result<(), CourseError> {
    let Some(root) = hidden.get_mut("mod.rs").filter(|root| root.contains(MOUNT)) else {
        return Ok(());
    };
    *root = root.replace(MOUNT, "");
    for (path, text) in rust_files(&folder.join(FOLDER))? {
        if !PROGRAM.iter().any(|part| path.starts_with(part)) {
            hidden.insert(format!("{FOLDER}/{path}"), text);
        }
    }
    Ok(())
}
