//! A student's row as a download shows it.

use serde::{Deserialize, Serialize};

use super::super::moodle::comment;
use super::super::parse_number;
use crate::roster::worksheet;

/// The trimmed cells of a row. A field is empty if the file has no column for it.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub(super) struct Shown {
    pub(super) grade: String,
    pub(super) comment: String,
    /// When the grade or comment last changed or, if the file does not say, when it was downloaded.
    pub(super) graded_at: String,
    pub(super) submitted_at: String,
    pub(super) is_reopened: bool,
    pub(super) is_draft: bool,
}

/// How a platform exports and imports grades.
#[derive(Debug, Clone, Copy)]
pub(super) struct Conventions {
    /// The number of decimal places in exported grades.
    pub(super) decimals: usize,
    /// Whether the file is a Moodle worksheet.
    pub(super) is_worksheet: bool,
    /// Whether an empty cell removes a grade.
    pub(super) clears_grades: bool,
    /// Whether the platform may enter and lower scores by itself; see [`policy`](super::policy).
    pub(super) has_policies: bool,
}

impl Conventions {
    /// Checks whether the row's grade equals `points`, allowing for the platform's rounding.
    pub(super) fn shows(self, shown: &Shown, points: Option<f64>) -> bool {
        // Moodle stores grades with five decimal places.
        let scale = 10_f64.powi(self.decimals.min(5) as i32);
        // The small offset rounds up halves such as 1.005, which are slightly less in binary.
        let rounded = |points: f64| (points * scale + 1e-6).round();
        let both = shown.points().zip(points);
        both.is_some_and(|(shown, points)| rounded(shown) == rounded(points))
    }
}

impl Shown {
    pub(super) fn points(&self) -> Option<f64> {
        parse_number(&self.grade)
    }

    pub(super) fn has_comment(&self, text: Option<&str>) -> bool {
        !self.comment.is_empty() && text.is_some_and(|text| comment::shows(&self.comment, text))
    }

    /// Whether this is an ungraded attempt that began after `other` was downloaded.
    pub(super) fn is_attempt_after(&self, other: &Self) -> bool {
        self.grade.is_empty()
            && self.submitted_at != other.submitted_at
            && !is_before(&self.submitted_at, &other.submitted_at)
    }

    /// Checks whether this row was graded no later than `other`.
    pub(super) fn is_no_newer_than(&self, other: &Self) -> bool {
        self.graded_at == other.graded_at || is_before(&self.graded_at, &other.graded_at)
    }

    pub(super) fn is_graded_before(&self, time: &str) -> bool {
        is_before(&self.graded_at, time)
    }

    /// Whether this was downloaded before `other`, and the row has changed in between.
    pub(super) fn is_older_than(&self, other: &Self) -> bool {
        // Different times are not enough, because the downloads may be from different time zones.
        let has_changed = self.grade != other.grade || self.comment != other.comment;
        // Moodle gives every grade a time, so a grade without one was typed into the file.
        let lacks_time = is_never(&self.graded_at) && !self.grade.is_empty();
        let is_graded_earlier = !lacks_time && is_before(&self.graded_at, &other.graded_at);
        let is_submitted_earlier =
            !is_never(&self.submitted_at) && is_before(&self.submitted_at, &other.submitted_at);
        has_changed && (is_submitted_earlier || is_graded_earlier && !self.is_attempt_after(other))
    }
}

fn is_never(time: &str) -> bool {
    matches!(time, "" | "-")
}

/// Compares two cells with times. "Never" precedes everything else; otherwise, a time that cannot
/// be parsed gives `false`.
fn is_before(time: &str, other: &str) -> bool {
    let both = worksheet::wall_clock(time).zip(worksheet::wall_clock(other));
    is_never(time) && !is_never(other) || both.is_some_and(|(time, other)| time < other)
}
