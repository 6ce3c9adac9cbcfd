//! The instructor's decisions on which pushes count.
//!
//! A push is named `REPOSITORY/BRANCH@COMMIT`. A decision has such a name, in which the commit may be
//! abbreviated, or only its beginning, and then covers the whole branch or repository.

use jiff::Timestamp;

use super::push_log;

/// How many digits of a commit's id a name has to have.
const MIN_DIGITS: usize = 7;

/// Whether a push counts as an attempt.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Counts {
    /// It is left out.
    No,
    /// It counts, at the time in the log.
    Yes,
    /// It counts, at this time.
    At(Timestamp),
}

/// One entry under `[git.counts]`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Decision {
    /// The name as the instructor wrote it.
    pub(super) name: String,
    /// The repository's [`push_log::key`].
    pub(super) repository: String,
    place: Option<String>,
    commit: Option<String>,
    pub(super) counts: Counts,
}

impl Decision {
    /// Parses the `name`. The error says why it cannot have this value.
    pub fn new(name: &str, counts: Counts) -> Result<Self, &'static str> {
        let (repository, rest) = name.split_once('/').unzip();
        let is_id =
            |it: &str| it.len() >= MIN_DIGITS && it.bytes().all(|it| it.is_ascii_hexdigit());
        let split = rest.and_then(|rest| rest.rsplit_once('@'));
        let (place, commit) = split.filter(|(_, commit)| is_id(commit)).unzip();
        match counts {
            Counts::At(_) if commit.is_none() => {
                Err("only a single push, such as `hw1-ada/main@5f1c0a9e7d`, can be given a time")
            }
            Counts::Yes if rest.is_none() => {
                Err("a whole repository can only be left out, with `false`")
            }
            _ => Ok(Self {
                name: name.to_owned(),
                repository: push_log::key(repository.unwrap_or(name)),
                place: place.or(rest).map(str::to_owned),
                commit: commit.map(str::to_ascii_lowercase),
                counts,
            }),
        }
    }

    pub(super) fn is_about_repository(&self) -> bool {
        self.place.is_none()
    }

    /// Returns whether this covers the push of a `commit` to a `place` of its repository.
    pub(super) fn covers(&self, place: &str, commit: &str) -> bool {
        self.place.as_deref() == Some(place)
            && self.commit.as_ref().is_none_or(|it| commit.starts_with(it))
    }
}

/// Returns what one repository's `decisions` say about a push. One about the very commit comes first.
pub(super) fn about(decisions: &[Decision], place: &str, commit: &str) -> Option<Counts> {
    let covering = decisions.iter().filter(|it| it.covers(place, commit));
    covering
        .max_by_key(|it| it.commit.is_some())
        .map(|it| it.counts)
}
