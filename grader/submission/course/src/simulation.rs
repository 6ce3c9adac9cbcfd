//! Adds an exercise's simulation, public model, public tests or syllabus driver to its hidden tests,
//! which use them as modules.

use std::path::Path;

use source::Files;

use super::{CourseError, rust_files};

/// The name of the simulation's folder inside an exercise.
pub const FOLDER: &str = "simulation";
/// The folders that `hidden/mod.rs` may declare with `#[path]`, each with its module's name.
const SHARED: [(&str, &str); 4] = [
    (FOLDER, FOLDER),
    ("public/model", "model"),
    ("public", "public"),
    ("syllabus/public/driver", "driver"),
];
/// The paths that belong only to the simulation's program, and not to the module.
const PROGRAM: [&str; 3] = ["main.rs", "play.rs", "play/"];

/// Copies the shared folders into `hidden` if the tests use them, so that the tests can be
/// compiled outside the exercise's `folder`.
pub(super) fn include(folder: &Path, hidden: &mut Files) -> Result<(), CourseError> {
    for (shared, module) in SHARED {
        let mount = format!("#[path = \"../{shared}/mod.rs\"]");
        let Some(root) = hidden
            .get_mut("mod.rs")
            .filter(|root| root.contains(&mount))
        else {
            continue;
        };
        *root = root.replace(&mount, "");
        for (path, text) in rust_files(&folder.join(shared))? {
            if !PROGRAM.iter().any(|part| path.starts_with(part)) {
                hidden.insert(format!("{module}/{path}"), text);
            }
        }
    }
    Ok(())
}
