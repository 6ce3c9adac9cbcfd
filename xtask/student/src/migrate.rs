//! Recognises what earlier releases have left in git's settings. Those belong to one computer, so
//! an update of the workspace that arrives with `git pull` cannot migrate them.

/// Whether an earlier release has defined this merge driver for `Cargo.lock`.
pub fn is_outdated_driver(driver: &str) -> bool {
    matches!(driver.trim(), "git merge-file --ours %A %O %B" | "cp %B %A")
}
