//! Implements `reset`, which restores the starter code after backing up the student's version.

use std::io::ErrorKind;
use std::path::{Path, PathBuf};

use formats::catalogue::Exercise;

use crate::exit::{Failure, SUCCESS};
use crate::terminal::{self, wrap};
use crate::workspace::Workspace;
use crate::{sources, state};

pub fn command(workspace: &Workspace, exercise: &Exercise) -> Result<u8, Failure> {
    let package = &exercise.spec.package;
    let folder = workspace.folder(exercise);
    let mut given = workspace.given(exercise)?.packages[package].files.clone();
    given.retain(|path, _| {
        path == "Cargo.toml" || path.starts_with("src/") || path.starts_with("public/")
    });
    let edited: Vec<&str> = sources::edited(&folder, &given).collect();
    let in_sources = sources::all_files(&folder.join("src"));
    let is_added = |path: &&PathBuf| given.keys().all(|known| folder.join(known) != **path);
    let added: Vec<&PathBuf> = in_sources.iter().filter(is_added).collect();
    if edited.is_empty() && added.is_empty() {
        terminal::print(&format!(
            "crates/{package} already contains the starter code, so nothing was changed.\n"
        ));
        return Ok(SUCCESS);
    }

    // Back up all of `src/`, including unchanged files, so that the copy is a complete solution.
    let others = edited
        .iter()
        .filter(|path| !path.starts_with("src/"))
        .map(|path| folder.join(path))
        .filter(|path| path.exists());
    let kept: Vec<PathBuf> = in_sources.iter().cloned().chain(others).collect();
    let mut text = format!("crates/{package} was reset to the starter code.");
    if !kept.is_empty() {
        let copy = back_up(&folder, &kept).map_err(|error| {
            Failure::setup(format!(
                "cannot copy your version of crates/{package}: {error}; it is unchanged"
            ))
        })?;
        text += &format!(" Your version is kept in crates/{package}/{copy}.");
    }

    // Restore the starter, and forget the result of the last check.
    for path in edited {
        state::replace(&folder.join(path), given[path].as_bytes())?;
    }
    for path in added {
        sources::remove(path).map_err(|error| {
            Failure::setup(format!("cannot remove {}: {error}", path.display()))
        })?;
    }
    let unchecked = state::Change::Check {
        public: None,
        tests: None,
        story_fails: false,
    };
    state::record(workspace.root(), package, Some(unchecked))?;
    terminal::print(&wrap(&text, ""));
    Ok(SUCCESS)
}

/// Backs up the files in a new folder, and returns its name. The name begins with a dot, so that
/// the grader does not mistake the folder for a second solution.
fn back_up(folder: &Path, files: &[PathBuf]) -> std::io::Result<String> {
    let mut number = 1;
    let name = loop {
        let name = format!(".before-reset-{number}");
        match std::fs::create_dir(folder.join(&name)) {
            Err(error) if error.kind() == ErrorKind::AlreadyExists => number += 1,
            Err(error) => return Err(error),
            Ok(()) => break name,
        }
    };
    for path in files {
        let inner = path
            .strip_prefix(folder)
            .expect("it was found below the folder");
        let copy = folder.join(&name).join(inner);
        std::fs::create_dir_all(copy.parent().expect("it is in the folder"))?;
        std::fs::copy(path, copy)?;
    }
    Ok(name)
}
