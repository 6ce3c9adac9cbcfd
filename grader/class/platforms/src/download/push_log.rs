//! Reads a git server's log, which says when each commit was pushed.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use jiff::Timestamp;

use super::error::DownloadError;
use super::repository::without_suffix;
use crate::note::excerpt;
use crate::table::Table;

/// The columns of a log. Each may have the name that GitHub's API gives it instead.
const COLUMNS: [&[&str]; 4] = [
    &["repository", "repo"],
    &["branch", "ref"],
    &["commit", "after"],
    &["pushed at", "pushed_at", "timestamp"],
];

/// Where a class's pushes are logged, and which of them are graded.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PushLog {
    /// The table, which has a row for each push.
    pub path: PathBuf,
    /// The branch that is graded.
    pub branch: String,
}

/// One change of a branch on the server.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Push {
    /// The branch, without `refs/heads/`.
    pub(super) branch: String,
    /// The full id of the branch's new tip, or `None` if the branch was deleted.
    pub(super) commit: Option<String>,
    /// When the server accepted the push.
    pub(super) time: Timestamp,
}

/// Returns each repository's pushes, earliest first. The key is the repository's [`key`].
pub(super) fn read(path: &Path) -> Result<BTreeMap<String, Vec<Push>>, DownloadError> {
    let invalid = |fault: String| DownloadError::PushLog {
        path: path.to_owned(),
        fault,
    };
    let table = Table::read(path)?;
    let [Some(repository), Some(branch), Some(commit), Some(time)] =
        COLUMNS.map(|names| table.column(names))
    else {
        let header = COLUMNS.map(|names| names[0]).join(",");
        return Err(invalid(format!("the first line must be `{header}`")));
    };

    let mut log: BTreeMap<String, Vec<Push>> = BTreeMap::new();
    for row in table.rows() {
        let cell = |column: usize| row[column].trim();
        let is_not = |column: usize, what: &str| {
            let text = excerpt(cell(column));
            invalid(format!("line {}: `{text}` is not {what}", row.line()))
        };
        if cell(repository).is_empty() || cell(repository).contains('/') {
            return Err(is_not(repository, "the name of a repository's folder"));
        }
        if cell(branch).is_empty() {
            return Err(is_not(branch, "a branch"));
        }
        // An abbreviated id is not enough, because a later commit can be made to match it.
        let id = cell(commit).to_ascii_lowercase();
        if ![40, 64].contains(&id.len()) || !id.bytes().all(|byte| byte.is_ascii_hexdigit()) {
            return Err(is_not(commit, "the full id of a commit"));
        }
        let is_deletion = id.bytes().all(|byte| byte == b'0');
        let name = cell(branch).strip_prefix("refs/heads/");
        log.entry(key(cell(repository))).or_default().push(Push {
            branch: name.unwrap_or(cell(branch)).to_owned(),
            commit: (!is_deletion).then_some(id),
            time: cell(time)
                .parse()
                .map_err(|_| is_not(time, "a time with a zone, such as 2026-10-05T14:03:00Z"))?,
        });
    }

    // The sort is stable, so pushes in the same second keep the order of their rows.
    for pushes in log.values_mut() {
        pushes.sort_by_key(|push| push.time);
    }
    Ok(log)
}

/// Reduces the name of a repository or of its folder to one spelling.
pub(super) fn key(name: &str) -> String {
    without_suffix(name).to_lowercase()
}
