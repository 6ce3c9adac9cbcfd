//! The settings that a project needs outside its own folder, in the workspace's manifest.

use std::path::Path;

use formats::exported::{with_optimised_tests, with_project};

use super::{folder, package};
use crate::exit::Failure;
use crate::workspace::Workspace;
use crate::{cargo, input, state, terminal};

/// Reads the workspace's manifest as it is, with its line endings.
pub fn read_manifest(root: &Path) -> Option<String> {
    let bytes = input::read(&root.join("Cargo.toml"), input::MAX_FILE_BYTES).ok()?;
    String::from_utf8(bytes.ok()?).ok()
}

/// Adds a new project to the workspace, whose `Cargo.toml` has the text `manifest`.
pub fn add(workspace: &Workspace, name: &str, mut manifest: String) -> Result<(), Failure> {
    let root = workspace.root();
    // The student may have written a pattern such as `projects/*`.
    if !cargo::is_member(root, &folder(workspace, name)) {
        manifest = with_project(&manifest, name).unwrap_or(manifest);
    }
    state::replace(
        &root.join("Cargo.toml"),
        with_test_profile(root, &manifest, name).as_bytes(),
    )
}

/// Adds the settings that a project lacks, for example because it was made by hand.
pub fn complete(workspace: &Workspace, name: &str) -> Result<(), Failure> {
    let root = workspace.root();
    let manifest = read_manifest(root).unwrap_or_default();
    let optimised = with_test_profile(root, &manifest, &package(workspace, name));
    if optimised != manifest && cargo::is_member(root, &folder(workspace, name)) {
        state::replace(&root.join("Cargo.toml"), optimised.as_bytes())?;
        terminal::note("added a profile to the workspace's Cargo.toml, to speed up your tests");
    }
    Ok(())
}

/// Returns the manifest with a profile that optimises the package's tests, if the workspace has
/// the simulator.
fn with_test_profile(root: &Path, manifest: &str, package: &str) -> String {
    if root.join("tools/testbed").is_dir() {
        with_optimised_tests(manifest, package)
    } else {
        manifest.to_owned()
    }
}
