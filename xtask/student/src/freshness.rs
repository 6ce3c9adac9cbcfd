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

use rules::exported::PROJECTS;
use serde_json::Value;

use crate::sources;

/// The hashes of the sources of a workspace, taken before a build.
pub struct SourceHashes {
    projects: PathBuf,
    /// One hash for each folder in `crates` and `projects`. It covers an exercise's simulation too.
    by_folder: HashMap<PathBuf, u64>,
}

impl SourceHashes {
    pub fn of(root: &Path) -> Self {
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
    /// Returns whether anything was removed, in which case cargo must run again. `events` are
    /// cargo's JSON messages.
    pub fn remove_stale_results(&self, events: &str) -> bool {
        let mut has_removed = false;
        for line in events.lines() {
            let event: Value = serde_json::from_str(line).unwrap_or_default();
            let files = event["filenames"].as_array().into_iter().flatten();
            let files: Vec<_> = files.filter_map(Value::as_str).collect();
            let Some((path, stamp)) = files.first().and_then(|it| self.stamp(&event, it)) else {
                continue;
            };
            if event["fresh"] == false {
                // A missing stamp only costs one extra build.
                let _ = fs::write(path, stamp);
            } else if !fs::read_to_string(path).is_ok_and(|old| old == stamp) {
                has_removed |= invalidate(&event, &files);
            }
        }
        has_removed
    }

    /// Returns the path and the text of the stamp for a `file` that was built from the current
    /// sources. The text includes the time of the file, because a plain `cargo test` may build it
    /// again from other sources.
    fn stamp(&self, event: &Value, file: &str) -> Option<(String, String)> {
        let manifest = Path::new(event["manifest_path"].as_str()?);
        // The program of an exercise's simulation is rebuilt along with the exercise.
        if is_program(event) && !manifest.starts_with(&self.projects) {
            return None;
        }
        let hash = manifest.ancestors().find_map(|it| self.by_folder.get(it))?;
        let modified = fs::metadata(file).ok()?.modified().ok()?;
        // The optimised and the unoptimised build of a program have the same path.
        let level = event["profile"]["opt_level"].as_str()?;
        Some((
            format!("{file}.{level}.stamp"),
            format!("{hash:016x} {modified:?}"),
        ))
    }
}

fn is_program(event: &Value) -> bool {
    event["target"]["kind"][0] == "bin" && event["profile"]["test"] == false
}

/// Makes cargo build the `files` of an `event` again, and returns whether that has worked.
fn invalidate(event: &Value, files: &[&str]) -> bool {
    if is_program(event) {
        // Cargo names only a link to a program, and would simply restore it if we removed it.
        let source = event["target"]["src_path"].as_str().unwrap_or_default();
        let source = File::options().write(true).open(source);
        return source
            .and_then(|it| it.set_modified(SystemTime::now()))
            .is_ok();
    }
    let mut has_removed = false;
    for file in files {
        has_removed |= fs::remove_file(file).is_ok();
    }
    has_removed
}
