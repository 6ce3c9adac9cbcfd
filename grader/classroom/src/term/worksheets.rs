//! The extensions in the Moodle worksheets that are passed as rosters when marks are computed.
//!
//! A worksheet belongs to one assignment, but does not name it. Moodle numbers the participants of
//! each assignment separately, so the numbers in the names of the submissions tell which exercise a
//! worksheet is for.

use std::collections::BTreeMap;

use gradebook::{Attempt, Student, StudentKey};
use jiff::Timestamp;
use platforms::person::IdKind;
use platforms::roster::{Enrolled, Roster};

use super::graded::Graded;
use crate::intake::Keys;

/// The rows of a worksheet, by student.
type Worksheet<'a> = BTreeMap<StudentKey, &'a Enrolled>;

/// Fills in [`Graded::shown`] from those of the `rosters` that are worksheets.
pub(super) fn consult(rosters: &[Roster], students: &[Student], exercises: &mut [Graded<'_>]) {
    let keys = Keys::of(students);
    for roster in rosters {
        let rows = roster.people.iter();
        let rows = rows.filter(|row| row.person.id(IdKind::MoodleParticipant).is_some());
        let rows = rows.filter_map(|row| Some((keys.find(&row.person)?, row)));
        let worksheet: Worksheet<'_> = rows.collect();
        let fits: Vec<_> = exercises
            .iter()
            .map(|exercise| fits(&worksheet, &exercise.attempts))
            .collect();
        let matches = fits.iter().filter(|fit| **fit == Some(true)).count();
        // If no exercise has the worksheet's numbers, it may be for any exercise that has no other
        // numbers.
        let wanted = (matches > 0).then_some(true);
        let candidates = exercises.iter_mut().zip(fits);
        let candidates = candidates.filter_map(|(it, fit)| (fit == wanted).then_some(it));
        let mut candidates: Vec<&mut Graded<'_>> = candidates.collect();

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
        let new = worksheet.iter();
        let new = new.filter_map(|(&student, row)| Some((student, unrecorded(student, row)?)));
        let new: BTreeMap<StudentKey, Timestamp> = new.collect();

        for (&student, row) in &worksheet {
            // Any member of a team can submit for the whole team.
            let applies = |owner: &StudentKey| {
                *owner == student || row.group.is_some() && worksheet[owner].group == row.group
            };
            let times = new.iter().filter(|(owner, _)| applies(owner));
            let latest = times.map(|(_, time)| *time).max();
            for exercise in &mut candidates {
                let shown = &mut exercise.shown;
                let latest = latest.max(shown.new_extensions.get(&student).copied());
                shown
                    .new_extensions
                    .extend(latest.map(|time| (student, time)));
                if matches == 1 {
                    shown.groups.insert(student, row.group.clone());
                }
            }
        }
    }
}

/// Returns whether the submissions have the worksheet's participant numbers, or `None` if they have
/// no numbers to compare. The submission of a team has the team's number, which the worksheet does
/// not show.
fn fits(worksheet: &Worksheet<'_>, attempts: &BTreeMap<StudentKey, Vec<Attempt>>) -> Option<bool> {
    let comparisons = attempts.values().flatten().filter_map(|attempt| {
        let row = worksheet.get(&attempt.student)?;
        let number = row.person.id(IdKind::MoodleParticipant)?;
        let submission = &attempt.verdict.submission;
        let (owner, _) = submission.split_once("_assignsubmission_")?;
        let is_alone = row.group.is_none() && attempt.group.is_none();
        is_alone.then(|| owner.ends_with(&format!("_{number}")))
    });
    comparisons.max()
}
