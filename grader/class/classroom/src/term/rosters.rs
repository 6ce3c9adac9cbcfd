//! Records what the rosters show that are passed when the final marks are computed.

use std::path::PathBuf;

use gradebook::{Contradiction, Gradebook, GradebookError, Pending, Ungraded};
use platforms::person::{IdKind, Person};
use platforms::roster::Roster;

use super::TermError;
use crate::error::ClassError;
use crate::intake::Keys;
use crate::people::{self, display_name};
use crate::run::Findings;
use crate::setup::Setup;
use crate::ungraded;

/// Adds the students on the rosters at these `paths` to the class, along with the submissions,
/// extensions and excuses that the rosters show.
///
/// Fails if a roster cannot be read or contradicts the gradebook, or if it has a new extension for an
/// unknown exercise.
pub fn enter_rosters(
    gradebook: &mut Gradebook,
    setup: &Setup,
    paths: &[PathBuf],
    contradiction: Contradiction,
) -> Result<(), TermError> {
    let zone = setup.rules().zone();
    let rosters = people::read(paths, &zone).map_err(ClassError::from)?;
    let Some(merged) = people::merge(rosters.clone()) else {
        return Ok(());
    };
    let people: Vec<Person> = merged.people.into_iter().map(|row| row.person).collect();
    let entered = gradebook.enter(&[], Some(&people), contradiction)?;
    if let Some((person, why)) = entered.unclear.first() {
        return Err(TermError::input(
            &paths[0],
            format!("{}: {why}", display_name(person)),
        ));
    }

    let students = gradebook.students()?;
    let keys = Keys::new(&students);
    for (path, roster) in paths.iter().zip(&rosters) {
        let rows = || {
            roster
                .people
                .iter()
                .filter_map(|row| Some((keys.find(&row.person)?, row)))
        };
        let candidates = assignments_of(roster, gradebook)?;
        if let [exercise] = &candidates[..] {
            let mut findings = Findings::new(Some(roster), "", false);
            for (student, row) in rows() {
                findings
                    .pending
                    .extend(ungraded::of_missing(row, &[], None).map(|it| (student, it)));
            }
            findings.record(gradebook, exercise, &zone)?;
            continue;
        }

        let mut known = Vec::new();
        for exercise in &candidates {
            known.extend(
                gradebook
                    .enrolments(exercise)?
                    .into_iter()
                    .map(|(key, it)| (key, it.extended_until)),
            );
        }
        let mut extended = rows().filter(|(_, row)| row.extended_until.is_some());
        if let Some((_, row)) =
            extended.find(|(key, row)| !known.contains(&(*key, row.extended_until)))
        {
            let problem = format!(
                "{} has a new extension, but nothing shows which exercise this worksheet is for; \
                 grade that exercise with it first",
                display_name(&row.person)
            );
            return Err(TermError::input(path, problem));
        }

        let excused: Vec<_> = rows().filter(|(_, row)| row.is_excused).collect();
        for exercise in gradebook
            .exercises()?
            .iter()
            .filter(|_| !excused.is_empty())
        {
            let mut ungraded = gradebook.ungraded(exercise)?;
            for (student, _) in &excused {
                let own = ungraded.entry(*student).or_default();
                if own.is_empty() {
                    own.push(Pending::new(Ungraded::MaybeExcused, ""));
                }
            }
            gradebook.set_ungraded(exercise, &ungraded)?;
        }
    }
    Ok(())
}

/// Returns the exercises that a Moodle worksheet may be for, and none for any other roster.
///
/// A worksheet does not name its assignment. But Moodle numbers the participants of each assignment
/// separately, and these numbers also appear in the names of submissions.
fn assignments_of(roster: &Roster, gradebook: &Gradebook) -> Result<Vec<String>, GradebookError> {
    let numbers = roster
        .people
        .iter()
        .filter_map(|row| row.person.id(IdKind::MoodleParticipant));
    let numbers: Vec<&str> = numbers.map(|id| id.text.as_str()).collect();
    if numbers.is_empty() {
        return Ok(Vec::new());
    }
    let mut matching = Vec::new();
    let mut without_numbers = Vec::new();
    for exercise in gradebook.exercises()? {
        // The submission of a team has the team's number, which the worksheet does not show.
        let labels = gradebook.individual_labels(&exercise)?;
        let owners = labels
            .iter()
            .filter_map(|it| it.split_once("_assignsubmission_"));
        let theirs: Vec<&str> = owners
            .filter_map(|(owner, _)| owner.rsplit('_').next())
            .collect();
        if theirs.is_empty() {
            without_numbers.push(exercise);
        } else if theirs.iter().any(|number| numbers.contains(number)) {
            matching.push(exercise);
        }
    }
    Ok(if matching.is_empty() {
        without_numbers
    } else {
        matching
    })
}
