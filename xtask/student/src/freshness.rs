//! Finds build results that cargo considers fresh although their sources have changed.
//!
//! Cargo compares only modification times, so it misses a file that was replaced by an older one,
//! for example from a zip archive or a backup. We therefore keep a *stamp* beside each build
//! result, which says from which sources it was built.

use std::collections::HashMap;
use std::fs::{self, File};
use std::hash::{DefaultHasher, Hash, Hasher};
use std::path::{Path, PathBuf};
use std::time::SystemTime;

use formats::exported::PROJECTS;

use crate::cargo_event::Artifact;
use crate::sources;

/// The hashes of the sources of a workspace, taken before a build.
pub struct SourceHashes {
    projects: PathBuf,
    /// One hash for each folder in `crates` and `projects`. It covers an exercise's simulation too.
    by_folder: HashMap<PathBuf, u64>,
}

struct Stamp {
    path: String,
    text: String,
}

impl SourceHashes {
    pub fn read(root: &Path) -> Self {
        let projects = root.join(PROJECTS);
        let mut by_folder = HashMap::new();
        for parent in [&root.join("crates"), &projects] {
            for entry in fs::read_dir(parent).into_iter().flatten().flatten() {
                let mut hasher = DefaultHasher::new();
                sources::hashes(&entry.path(), &["rs"]).hash(&mut hasher);
                by_folder.insert(entry.path(), hasher.finish());
            }
        }
        Self {
            projects,
            by_folder,
        }
    }

    /// Stamps what cargo has just built, and removes what it has reused without a matching stamp.
    /// Returns whether anything was removed, in which case cargo must run again.
    pub fn remove_stale_results(&self, artifacts: &[Artifact]) -> bool {
        let mut has_removed = false;
        for artifact in artifacts {
            let Some(stamp) = self.expected_stamp(artifact) else {
                continue;
            };
            if !artifact.fresh {
                // A missing stamp only costs one extra build.
                let _ = fs::write(stamp.path, stamp.text);
            } else if !fs::read_to_string(stamp.path).is_ok_and(|old| old == stamp.text) {
                has_removed |= invalidate(artifact);
            }
        }
        has_removed
    }

    /// Returns the stamp that the artifact has if it was built from the current sources, or `None`
    /// if it needs no stamp. The text includes the file's time, because a plain `cargo test` may
    /// build it again from other sources.
    fn expected_stamp(&self, artifact: &Artifact) -> Option<Stamp> {
        let file = artifact.filenames.first()?;
        let manifest = &artifact.manifest_path;
        // The program of an exercise's simulation is rebuilt along with the exercise.
        if artifact.is_program() && !manifest.starts_with(&self.projects) {
            return None;
        }
        let hash = manifest
            .ancestors()
            .find_map(|folder| self.by_folder.get(folder))?;
        let modified = fs::metadata(file).ok()?.modified().ok()?;
        // The optimised and the unoptimised build of a program have the same path.
        let level = &artifact.profile.opt_level;
        Some(Stamp {
            path: format!("{file}.{level}.stamp"),
            text: format!("{hash:016x} {modified:?}"),
        })
    }
}

/// Makes cargo build the artifact again, and returns whether that has worked.
fn invalidate(artifact: &Artifact) -> bool {
    if artifact.is_program() {
        // The path that cargo reports for a program is only a link, which it would restore without
        // compiling anything. Touch the source instead.
        return File::options()
            .write(true)
            .open(&artifact.target.src_path)
            .and_then(|source| source.set_modified(SystemTime::now()))
            .is_ok();
    }
    let mut has_removed = false;
    for file in &artifact.filenames {
        has_removed |= fs::remove_file(file).is_ok();
    }
    has_removed
}
