//! What a student has lost through absence or time, and the evidence for it.

use gradebook::Attempt;
use jiff::Timestamp;
use verdict::score::Points;

/// How a student has lost points through absence or time.
#[derive(Debug, Clone)]
pub(crate) enum Loss {
    /// The student has no attempt.
    Absent,
    /// Without the deadline, the `attempts` would earn this many more `points`.
    Late {
        points: Points,
        attempts: Vec<Submitted>,
    },
}

/// The evidence of when an attempt was made.
#[derive(Debug, Clone)]
pub(crate) struct Submitted {
    pub(crate) label: String,
    pub(crate) commit: Option<String>,
    pub(crate) time: Option<Timestamp>,
    /// Whether the platform marks it as late.
    pub(crate) late: Option<bool>,
}

impl From<&Attempt> for Submitted {
    fn from(attempt: &Attempt) -> Self {
        Self {
            label: attempt.verdict.submission.clone(),
            commit: attempt.commit.clone(),
            time: attempt.handed_in_at,
            late: attempt.late,
        }
    }
}
