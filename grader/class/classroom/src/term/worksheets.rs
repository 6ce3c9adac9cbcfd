//! The extensions and submissions in the rosters that are passed when marks are computed.
//!
//! A worksheet belongs to one assignment, but does not name it. Moodle numbers the participants of
//! each assignment separately, so the numbers in the names of the submissions tell which exercise a
//! worksheet is for.

use std::collections::BTreeMap;

use gradebook::{Attempt, Pending, Student, StudentKey, Ungraded};
use jiff::Timestamp;
use platforms::person::IdKind;
use platforms::roster::{Enrolled, Roster};

use crate::graded::Graded;
use crate::intake::Keys;
use crate::ungraded;

/// The rows of a worksheet, by student.
type Worksheet<'a> = BTreeMap<StudentKey, &'a Enrolled>;

/// Whether a worksheet belongs to an exercise, judging by the participant numbers.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Fit {
    /// At least one submission has its student's number from the worksheet.
    Match,
    /// The submissions have other numbers.
    Mismatch,
    /// The submissions have no numbers to compare.
    Unknown,
}

/// Fills in [`Graded::shown`] from those of the `rosters` that are worksheets.
pub(super) fn apply(rosters: &[Roster], students: &[Student], exercises: &mut [Graded<'_>]) {
    let keys = Keys::new(students);
    for roster in rosters {
        let excused = roster.people.iter().filter(|row| row.is_excused);
        for student in excused.filter_map(|row| keys.find(&row.person)) {
            for exercise in &mut *exercises {
                let pending = Pending::new(Ungraded::MaybeExcused, "");
                exercise.ungraded.entry(student).or_insert(pending);
            }
        }

        let rows = roster.people.iter();
        let rows = rows.filter(|row| row.person.id(IdKind::MoodleParticipant).is_some());
        let rows = rows.filter_map(|row| Some((keys.find(&row.person)?, row)));
        let worksheet: Worksheet<'_> = rows.collect();
        let fits: Vec<_> = exercises
            .iter()
            .map(|exercise| compare_numbers(&worksheet, &exercise.attempts))
            .collect();
        let matches = fits.iter().filter(|fit| **fit == Fit::Match).count();
        // If no exercise has the worksheet's numbers, it may be for any exercise that has no other
        // numbers.
        let wanted = if matches > 0 {
            Fit::Match
        } else {
            Fit::Unknown
        };
        let mut candidates: Vec<&mut Graded<'_>> = exercises
            .iter_mut()
            .zip(fits)
            .filter(|(_, fit)| *fit == wanted)
            .map(|(exercise, _)| exercise)
            .collect();

        // Find the extensions that none of these exercises has recorded.
        let unrecorded = |student: StudentKey, row: &Enrolled| {
            let mut recorded = candidates.iter().flat_map(|exercise| {
                let own = exercise
                    .enrolments
                    .get(&student)
                    .and_then(|own| own.extended_until);
                [own, exercise.extended_until(student)]
            });
            row.extended_until
                .filter(|time| !recorded.any(|known| known == Some(*time)))
        };
        let new: BTreeMap<StudentKey, Timestamp> = worksheet
            .iter()
            .filter_map(|(&student, row)| Some((student, unrecorded(student, row)?)))
            .collect();

        for (&student, row) in &worksheet {
            // Any member of a team can submit for the whole team.
            let applies = |owner: &StudentKey| {
                *owner == student || row.group.is_some() && worksheet[owner].group == row.group
            };
            let times = new.iter().filter(|(owner, _)| applies(owner));
            let latest = times.map(|(_, time)| *time).max();
            let is_certain = candidates.len() == 1;
            for exercise in &mut candidates {
                if is_certain {
                    note_submission(exercise, student, row);
                }
                let shown = &mut exercise.shown;
                if let Some(time) = latest.max(shown.new_extensions.get(&student).copied()) {
                    shown.new_extensions.insert(student, time);
                }
                if matches == 1 {
                    shown.groups.insert(student, row.group.clone());
                }
            }
        }
    }
}

/// Adds the submission or the points that a student's `row` shows, in case the gradebook has none.
fn note_submission(exercise: &mut Graded<'_>, student: StudentKey, row: &Enrolled) {
    // An attempt without a time may well be that submission.
    let mut attempts = exercise.attempts.get(&student).into_iter().flatten();
    if row.has_submitted && !attempts.any(|it| it.is_current && it.times.is_empty()) {
        let pending = ungraded::not_in_download(row.handed_in_at);
        let known = exercise.ungraded.entry(student).or_insert(pending.clone());
        let is_newer = known.submitted_at.is_some() && pending.submitted_at > known.submitted_at;
        if is_newer {
            *known = pending;
        }
    } else if row.has_points {
        let pending = Pending::new(Ungraded::GradedOnPlatform, "");
        exercise.ungraded.entry(student).or_insert(pending);
    }
}

/// Compares the submissions' participant numbers with the worksheet's. The submission of a team is
/// skipped, because it has the team's number, which the worksheet does not show.
fn compare_numbers(
    worksheet: &Worksheet<'_>,
    attempts: &BTreeMap<StudentKey, Vec<Attempt>>,
) -> Fit {
    let comparisons = attempts.values().flatten().filter_map(|attempt| {
        let row = worksheet.get(&attempt.student)?;
        let number = row.person.id(IdKind::MoodleParticipant)?;
        let submission = &attempt.verdict.submission;
        let (owner, _) = submission.split_once("_assignsubmission_")?;
        let is_alone = row.group.is_none() && attempt.group.is_none();
        is_alone.then(|| owner.ends_with(&format!("_{number}")))
    });
    match comparisons.max() {
        Some(true) => Fit::Match,
        Some(false) => Fit::Mismatch,
        None => Fit::Unknown,
    }
}
