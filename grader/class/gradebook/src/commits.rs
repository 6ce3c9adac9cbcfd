//! Remembers what each pushed commit contains, so that a repeated run need not unpack it again.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use crate::error::GradebookError;
use crate::store::Gradebook;

/// One exercise's code in a commit.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct CommitCode {
    /// The exercise's package.
    pub exercise: String,
    /// A digest of the code, as in [`HandedIn::content`](crate::HandedIn::content).
    pub content: String,
    /// Whether it is the starter code.
    pub is_starter: bool,
    /// Where to find its result, if it was graded as a part of this commit.
    pub result: Option<CommitResult>,
}

/// Refers to the cached result of a [`CommitCode`].
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct CommitResult {
    /// Identifies everything besides the code that the result depends on.
    pub setup: String,
    /// The key under which the result is cached.
    pub fingerprint: String,
    /// The folder that was graded.
    pub folder: Option<String>,
    /// The files that were left aside.
    pub ignored: Vec<String>,
}

impl Gradebook {
    /// Returns the code that was found in the commits of a repository, by commit. `search`
    /// identifies the repository and what was looked for in it.
    pub fn commits(
        &self,
        search: &str,
    ) -> Result<BTreeMap<String, Vec<CommitCode>>, GradebookError> {
        let sql = "SELECT commits FROM commit_cache WHERE search = ?";
        let stored: Vec<String> = self.select(sql, [search], |row| row.get(0))?;
        // Whatever cannot be parsed is simply read from the repository again.
        let commits = stored.first().and_then(|it| serde_json::from_str(it).ok());
        Ok(commits.unwrap_or_default())
    }

    /// Replaces what [`commits`](Self::commits) returns.
    pub fn keep_commits(
        &mut self,
        search: &str,
        commits: &BTreeMap<String, Vec<CommitCode>>,
    ) -> Result<(), GradebookError> {
        let sql = "INSERT OR REPLACE INTO commit_cache (search, commits) VALUES (?, ?)";
        let commits = serde_json::to_string(commits).expect("texts are JSON");
        self.transaction(|tx| tx.execute(sql, [search, &commits]).map(drop))
    }
}
