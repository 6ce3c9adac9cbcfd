//! Tracks an exercise's compiled dependencies, to detect whether they have changed since cargo
//! built them.

use std::path::{Path, PathBuf};
use std::time::{SystemTime, UNIX_EPOCH};

use serde::{Deserialize, Serialize};

/// The extensions of library files that the compiler reads.
const EXTENSIONS: [&str; 5] = ["rlib", "rmeta", "so", "dylib", "dll"];

/// One file of a compiled dependency, with its size and time from when cargo built it.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(super) struct Library {
    path: PathBuf,
    bytes: u64,
    modified: SystemTime,
}

impl Library {
    fn at(path: &Path) -> Option<Self> {
        let file = std::fs::metadata(path).ok()?;
        Some(Self {
            path: path.to_owned(),
            bytes: file.len(),
            modified: file.modified().ok()?,
        })
    }

    /// Returns whether the file is unchanged. The time may have been rounded, because container
    /// images store only whole seconds.
    fn is_untouched(&self) -> bool {
        let since_epoch = |time: SystemTime| time.duration_since(UNIX_EPOCH).unwrap_or_default();
        Self::at(&self.path).is_some_and(|found| {
            let now = since_epoch(found.modified);
            let then = since_epoch(self.modified);
            let is_rounded = now.subsec_nanos() == 0 && now.abs_diff(then).as_secs() == 0;
            found.bytes == self.bytes && (now == then || is_rounded)
        })
    }
}

/// One line of cargo's JSON output, describing a crate that it built.
#[derive(Deserialize)]
struct Artifact {
    reason: String,
    #[serde(default)]
    filenames: Vec<PathBuf>,
}

/// Returns the libraries in cargo's JSON output, both newly built and already up to date.
pub(super) fn named_in(messages: &str) -> Vec<Library> {
    let mut libraries: Vec<Library> = messages
        .lines()
        .filter_map(|line| serde_json::from_str::<Artifact>(line).ok())
        .filter(|message| message.reason == "compiler-artifact")
        .flat_map(|message| message.filenames)
        .filter(|path| {
            EXTENSIONS
                .iter()
                .any(|end| path.extension() == Some(end.as_ref()))
        })
        .filter_map(|path| Library::at(&path))
        .collect();
    // Cargo's order varies between runs, and must not affect the recipe.
    libraries.sort();
    libraries
}

/// Returns whether all of the libraries still exist and are unchanged.
pub(super) fn are_untouched(libraries: &[Library]) -> bool {
    libraries.iter().all(Library::is_untouched)
}

/// Returns the first library that is missing or has changed in size. If there is one, compiler
/// errors say nothing about the sources.
pub(super) fn first_lost(libraries: &[Library]) -> Option<&Path> {
    let is_whole = |library: &&Library| {
        Library::at(&library.path).is_some_and(|found| found.bytes == library.bytes)
    };
    let lost = libraries.iter().find(|library| !is_whole(library))?;
    Some(&lost.path)
}

/// Deletes the libraries so that cargo rebuilds them. Cargo does not notice by itself that its
/// output is damaged.
pub(super) fn remove(libraries: &[Library]) {
    for library in libraries {
        // If a file cannot be removed, the next check fails again and reports the problem.
        let _ = std::fs::remove_file(&library.path);
    }
}
