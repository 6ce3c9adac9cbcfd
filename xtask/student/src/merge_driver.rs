//! Tells git how to merge `Cargo.lock`, a setting that a repository cannot ship.

use std::path::Path;

use crate::state::git;
use crate::{migrate, terminal};

/// The git setting for the merge driver that the workspace's `.gitattributes` names.
const SETTING: &str = "merge.cargo-lock.driver";
/// Takes the whole file that is being pulled, because a mix of two lock files may list a package
/// twice. The next build adds whatever is missing. A rebase swaps the two sides, so there `%A` is
/// that file already.
const DRIVER: &str = "test -d \"$(git rev-parse --git-path rebase-merge)\" || \
                      test -d \"$(git rev-parse --git-path rebase-apply)\" || cp %B %A";

/// Defines the driver in the repository at `root`, unless the student has chosen their own.
pub fn define(root: &Path) {
    if !root.join(".git").exists() {
        return;
    }
    let current = git::output(root, &["config", SETTING]);
    if current.is_none_or(|driver| migrate::is_outdated_driver(&driver))
        && git::output(root, &["config", "--local", SETTING, DRIVER]).is_some()
    {
        terminal::note(&format!(
            "set `{SETTING}` in this repository, so that git can merge Cargo.lock"
        ));
    }
}
