//! Collects the files that cargo's builds have read, so that `watch` can watch them too.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::sync::Mutex;

use crate::cargo_event::{Artifact, BuildScript};
use crate::{input, sources};

/// Several stages of a check run cargo, and their inputs matter even if the check ends in an error.
static INPUTS: Mutex<BTreeSet<PathBuf>> = Mutex::new(BTreeSet::new());

/// Returns the files and folders that were recorded since the last call.
pub fn take() -> BTreeSet<PathBuf> {
    std::mem::take(&mut INPUTS.lock().expect("no holder panics"))
}

/// Records the inputs of a build, except for downloaded packages. Cargo reports no artifact for a
/// package with errors, so its whole folder, one of the `failed_folders`, counts instead.
pub fn record(artifacts: &[Artifact], scripts: &[BuildScript], failed_folders: &[PathBuf]) {
    let mut inputs = INPUTS.lock().expect("no holder panics");
    inputs.extend(failed_folders.iter().cloned());
    for artifact in artifacts.iter().filter(|artifact| artifact.is_local()) {
        for path in read_dep_info(artifact).unwrap_or_default() {
            // A build script may name a whole folder.
            inputs.extend(sources::all_files(&path));
            inputs.insert(path);
        }
        // A manifest may inherit from that of a workspace further up.
        let folders = artifact.manifest_path.ancestors().skip(1);
        inputs.extend(folders.map(|folder| folder.join("Cargo.toml")));
    }
    // A generated file may change in every build.
    for script in scripts {
        inputs.retain(|path| !path.starts_with(&script.out_dir));
    }
}

/// Reads the list of sources and included files that lies beside an artifact. For the results of
/// `cargo build`, it also has the files that build scripts have named with `rerun-if-changed`.
fn read_dep_info(artifact: &Artifact) -> Option<Vec<PathBuf>> {
    let file = Path::new(artifact.filenames.first()?);
    let stem = file.file_stem()?.to_str()?;
    let rule = [stem, stem.trim_prefix("lib")]
        .iter()
        .find_map(|name| input::read_optional(&file.with_file_name(format!("{name}.d"))));
    let source = &artifact.target.src_path;
    let Some(rule) = rule else {
        return Some(vec![source.clone()]);
    };

    // The first line is a rule for `make`, in which a path's own spaces are escaped.
    let (_, list) = rule.lines().next()?.split_once(": ")?;
    let list = list.replace("\\ ", "\0");
    let paths: Vec<String> = list
        .split(' ')
        .map(|path| path.replace('\0', " "))
        .collect();
    // The paths may be relative to the root of the package's workspace.
    let base = source
        .ancestors()
        .find(|base| paths.iter().any(|path| base.join(path) == *source))?;
    Some(paths.iter().map(|path| base.join(path)).collect())
}
