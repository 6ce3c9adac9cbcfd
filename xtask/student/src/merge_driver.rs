//! Tells git how to merge `Cargo.lock`, a setting that a repository cannot ship.

use std::path::Path;

use crate::state::git;
use crate::terminal;

/// The git setting for the merge driver that the workspace's `.gitattributes` names.
const SETTING: &str = "merge.cargo-lock.driver";
/// Takes the other side's whole file, because a mix of two lock files may list a package twice.
/// The next build adds whatever is missing.
const DRIVER: &str = "cp %B %A";
/// The driver that earlier releases defined, which does mix the files.
const MIXING_DRIVER: &str = "git merge-file --ours %A %O %B";

/// Defines the driver in the repository at `root`, unless the student has chosen their own.
pub fn define(root: &Path) {
    if !root.join(".git").exists() {
        return;
    }
    let current = git::output(root, &["config", SETTING]);
    if current.is_none_or(|driver| driver.trim() == MIXING_DRIVER)
        && git::output(root, &["config", "--local", SETTING, DRIVER]).is_some()
    {
        terminal::note(&format!(
            "set `{SETTING}` in this repository, so that git can merge Cargo.lock"
        ));
    }
}
