//! The part of a simulation that students get too: the hidden tests mount it as a module.

use std::path::Path;

use rules::source::Files;

use super::{CourseError, rust_files};

/// Its folder inside the exercise.
pub const FOLDER: &str = "simulation";
/// The attribute by which `hidden/mod.rs` mounts it.
const MOUNT: &str = "#[path = \"../simulation/mod.rs\"]";
/// The files and the folder of the program that replays and plays it, which are no part of the module.
const PROGRAM: [&str; 3] = ["main.rs", "play.rs", "play/"];

/// If the `hidden` tests of the exercise in `folder` mount the simulation, makes its files part of them.
pub(super) fn include(folder: &Path, hidden: &mut Files) -> Result<(), CourseError> {
    let Some(root) = hidden.get_mut("mod.rs").filter(|root| root.contains(MOUNT)) else {
        return Ok(());
    };
    *root = root.replace(MOUNT, "");
    let files = rust_files(&folder.join(FOLDER))?.into_iter();
    let modules = files.filter(|(path, _)| !PROGRAM.iter().any(|part| path.starts_with(part)));
    hidden.extend(modules.map(|(path, text)| (format!("{FOLDER}/{path}"), text)));
    Ok(())
}
