//! What the gradebook knows about one exercise.

use std::collections::{BTreeMap, HashMap};

use gradebook::{Attempt, Correction, Enrolment, Gradebook, GradebookError, StudentKey, Ungraded};
use grader::course::Course;
use grader::score::Outcome;
use jiff::Timestamp;

use super::platform::OnPlatform;
use crate::error::ClassError;
use crate::standings::rescored;

/// What the Moodle worksheets say about one exercise.
#[derive(Default)]
pub(super) struct Shown {
    /// The group of each student in a worksheet that certainly belongs to the exercise.
    pub(super) groups: BTreeMap<StudentKey, Option<String>>,
    /// The extensions that may be for the exercise, and that the gradebook has not recorded.
    pub(super) new_extensions: BTreeMap<StudentKey, Timestamp>,
}

/// The submissions for one exercise, and everything else that decides their points.
pub(super) struct Graded<'a> {
    pub(super) name: &'a str,
    /// The verdicts in these attempts have the current points, but no details.
    pub(super) attempts: BTreeMap<StudentKey, Vec<Attempt>>,
    pub(super) corrections: BTreeMap<StudentKey, Correction>,
    pub(super) ungraded: BTreeMap<StudentKey, Ungraded>,
    pub(super) enrolments: BTreeMap<StudentKey, Enrolment>,
    pub(super) download: Download,
    pub(super) platform: OnPlatform,
    pub(super) shown: Shown,
    /// The latest extension of any member, by the team's name.
    team_extensions: HashMap<String, Timestamp>,
}

/// What is known about the last download of an exercise. That depends on the format that the
/// gradebook had when the exercise was last graded.
#[derive(Clone, Copy)]
pub(super) enum Download {
    /// The download was saved at this time, and the extensions and groups of its roster are
    /// recorded.
    SavedAt(Timestamp),
    /// Format 3 recorded no time of download, and recorded extensions and groups only together with
    /// a submission.
    Undated {
        last_submission: Timestamp,
        graded_at: Timestamp,
    },
    /// Formats 1 and 2 also did not record uploads, or which submissions got no verdict.
    Incomplete,
}

impl<'a> Graded<'a> {
    pub(super) fn read(
        gradebook: &Gradebook,
        course: &Course,
        name: &'a str,
    ) -> Result<Self, ClassError> {
        let exercise = course.exercise(name)?;
        let attempts = gradebook.scored_attempts(name, |verdict| rescored(&exercise, verdict))?;
        let enrolments = gradebook.enrolments(name)?;
        let mut team_extensions = HashMap::new();
        for enrolment in enrolments.values() {
            if let Some((team, time)) = enrolment.group.clone().zip(enrolment.extended_until) {
                let latest = team_extensions.entry(team).or_insert(time);
                *latest = time.max(*latest);
            }
        }
        Ok(Self {
            name,
            corrections: gradebook.corrections(name)?,
            ungraded: gradebook.ungraded(name)?,
            download: Download::read(gradebook, name, &attempts)?,
            platform: OnPlatform::read(gradebook, name)?,
            shown: Shown::default(),
            attempts,
            enrolments,
            team_extensions,
        })
    }

    /// Returns the student's latest extension on the platform. Any member of a team can submit for
    /// the whole team, so a student without a submission also has the extensions of the other
    /// members.
    pub(super) fn extended_until(&self, student: StudentKey) -> Option<Timestamp> {
        let enrolment = self.enrolments.get(&student);
        let other = match self.attempts.get(&student) {
            Some(attempts) => {
                let current = attempts.iter().filter(|attempt| attempt.is_current);
                current.filter_map(|attempt| attempt.extended_until).max()
            }
            None => {
                enrolment.and_then(|own| self.team_extensions.get(own.group.as_ref()?).copied())
            }
        };
        enrolment.and_then(|own| own.extended_until).max(other)
    }
}

impl Download {
    fn read(
        gradebook: &Gradebook,
        exercise: &str,
        attempts: &BTreeMap<StudentKey, Vec<Attempt>>,
    ) -> Result<Self, GradebookError> {
        if let Some(time) = gradebook.downloaded_at(exercise)? {
            return Ok(Self::SavedAt(time));
        }
        let attempts = || attempts.values().flatten();
        let is_from_format_1 = |attempt: &Attempt| {
            attempt.is_current
                && attempt.tests.is_none()
                && attempt.verdict.outcome == Outcome::Graded
        };
        if attempts().any(is_from_format_1)
            || gradebook.unrecorded_overlays()?.contains_key(exercise)
        {
            return Ok(Self::Incomplete);
        }
        let last_submission = attempts().flat_map(|attempt| &attempt.times).max().copied();
        let graded_at = gradebook.graded_at(exercise)?.max(last_submission);
        Ok(Self::Undated {
            last_submission: last_submission.unwrap_or(Timestamp::MIN),
            graded_at: graded_at.unwrap_or(Timestamp::MIN),
        })
    }
}
