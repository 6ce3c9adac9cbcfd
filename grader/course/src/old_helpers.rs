//! Keeps overlays compiling after a helper of the hidden tests has been renamed.
//!
//! The former names are in the exercise's `compat/` folder, which mirrors `hidden/`. They are
//! compiled only with an overlay, so the course's own tests cannot come to depend on them, and
//! students do not find them in their copy of the simulation.

use std::path::Path;

use rules::source::Files;

use super::{CourseError, rust_files};

/// Appends each file in `compat/` of the exercise in `folder` to the `hidden` file with the same
/// path. If there is none, the file is added to the `overlay`, unless that uses the name itself.
pub(super) fn restore(
    folder: &Path,
    hidden: &mut Files,
    overlay: &mut Files,
) -> Result<(), CourseError> {
    let compat = folder.join("compat");
    if !compat.is_dir() {
        return Ok(());
    }
    for (path, text) in rust_files(&compat)? {
        if let Some(module) = hidden.get_mut(&path) {
            module.push('\n');
            module.push_str(&text);
        } else if path.ends_with("side.rs") {
            // Such a file is not a module, and a suite must have no file that it does not use.
            let quoted = format!("\"{path}\"");
            if overlay.values().any(|test| test.contains(&quoted)) {
                hidden.insert(path, text);
            }
        } else {
            overlay.entry(path).or_insert(text);
        }
    }
    Ok(())
}
