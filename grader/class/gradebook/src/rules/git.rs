//! The section `[git]` of `class.toml`.

use std::collections::BTreeMap;
use std::num::NonZeroUsize;
use std::path::{Path, PathBuf};

use platforms::download::{Counts, Decision, PushLog};
use serde::Deserialize;
use toml::Value;
use toml::de::DeTable;

use super::Rules;
use crate::Selection;

/// How the students' git repositories are graded.
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields, rename_all = "kebab-case", default)]
pub struct Git {
    /// The server's log of pushes.
    pub pushes: PathBuf,
    /// The branch that is graded.
    pub branch: String,
    /// What the server's hook shows a student.
    pub on_push: OnPush,
    /// For how many attempts at an exercise a day the hook shows that.
    pub results_per_day: Option<NonZeroUsize>,
    /// The instructor's decisions on single pushes, branches and repositories.
    counts: BTreeMap<String, Value>,
}

impl Default for Git {
    fn default() -> Self {
        Self {
            pushes: "pushes.csv".into(),
            branch: "main".to_owned(),
            on_push: OnPush::default(),
            results_per_day: None,
            counts: BTreeMap::new(),
        }
    }
}

impl Git {
    /// Returns the log that the rules at `path` name. A mistake in them must not cost a student the
    /// record of a push, so this reads past any, and falls back to the default.
    pub fn find_log(path: &Path) -> PathBuf {
        let text = Rules::read_text(path).unwrap_or_default();
        let (file, _errors) = DeTable::parse_recoverable(&text);
        let git = file.get_ref().get("git");
        let named = git.and_then(|git| git.get_ref().get("pushes")?.get_ref().as_str());
        path.with_file_name("")
            .join(named.map_or(Self::default().pushes, PathBuf::from))
    }
}

/// How much a student learns about the hidden tests after a push.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum OnPush {
    /// Only the points.
    #[default]
    Points,
    /// The whole report, with every failing case.
    Report,
}

impl Rules {
    /// Returns where the pushes are logged and which of them count, if the class uses git.
    pub fn push_log(&self) -> Option<PushLog> {
        let git = self.git()?;
        Some(PushLog {
            path: git.pushes.clone(),
            branch: git.branch.clone(),
            decisions: self
                .decisions()
                .expect("they were checked when the rules were read"),
        })
    }

    /// Returns the settings that decide which of the submitted work is read.
    pub fn selection(&self) -> Selection {
        let counts = self.git().into_iter().flat_map(|git| &git.counts);
        Selection {
            branch: self.git().map(|git| git.branch.clone()),
            pushes: counts
                .map(|(name, value)| (name.clone(), value.to_string()))
                .collect(),
            folders: self.choices.clone(),
        }
    }

    pub(super) fn decisions(&self) -> Result<Vec<Decision>, String> {
        let entries = self.git().into_iter().flat_map(|git| &git.counts);
        let decisions = entries.map(|(name, value)| {
            let wrong = |why: &str| format!("`{}` under [git.counts]: {why}", name.escape_debug());
            let counts = match value {
                Value::Boolean(true) => Counts::Yes,
                Value::Boolean(false) => Counts::No,
                Value::Datetime(time) => Counts::At(self.resolve_time(time)?.timestamp()),
                _ => {
                    return Err(wrong(
                        "write the name in quotes, and then `true`, `false` or a time",
                    ));
                }
            };
            Decision::new(name, counts).map_err(wrong)
        });
        decisions.collect()
    }
}
