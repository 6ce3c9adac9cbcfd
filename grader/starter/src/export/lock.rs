//! The lock file of the students' workspace.

use std::path::Path;
use std::process::{Command, Stdio};

pub(super) const LOCK: &str = "Cargo.lock";

/// Lets cargo drop from the copied lock file what the workspace does not need. Versions stay as
/// they are. If cargo cannot do it here, it will at the students' first build: that is no fault.
/// Returns the checksum that the file has afterwards.
pub(super) fn settle(workspace: &Path) -> Option<String> {
    let cargo = std::env::var_os("CARGO").unwrap_or_else(|| "cargo".into());
    let _ = Command::new(cargo)
        .args(["update", "--workspace", "--offline", "--quiet"])
        .arg("--manifest-path")
        .arg(workspace.join("Cargo.toml"))
        .stdin(Stdio::null())
        .output();
    let bytes = std::fs::read(workspace.join(LOCK)).ok()?;
    Some(rules::exported::checksum(&bytes))
}
