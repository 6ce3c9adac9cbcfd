//! Completes the conversion of a gradebook that held settings, and that had the dates of downloads in
//! place of closing.

use std::collections::BTreeMap;

use gradebook::calculation::Lateness;
use gradebook::migrate::Remembered;
use gradebook::rules::{COURSE_MAXIMUM, Counting};
use gradebook::standing::end_of_time;
use gradebook::{Details, Gradebook};
use jiff::{SignedDuration, Timestamp};
use verdict::score::Points;

use crate::assessments::Assessments;
use crate::error::ClassError;
use crate::people::display_name;
use crate::results::{Entry, Results, Standings};
use crate::setup::Setup;

impl Setup {
    /// Writes out all that an older `gradebook` remembers, and closes the exercises that were final in
    /// it. Returns the lines that tell the instructor.
    ///
    /// Fails if there is something to write, but the command `may_write` no settings.
    pub fn convert(
        &mut self,
        gradebook: &mut Gradebook,
        may_write: bool,
    ) -> Result<Vec<String>, ClassError> {
        self.recall(gradebook)?;
        let mut lines = Vec::new();
        gradebook.convert(|gradebook, remembered| -> Result<(), ClassError> {
            lines = self.write_remembered(gradebook, remembered, may_write)?;

            gradebook.read_times_in(&self.rules().zone())?;
            let assessments = Assessments::read(self.rules())?;
            let calculate = |gradebook: &Gradebook| {
                Results::calculate(gradebook, self, &assessments, Details::Points)
            };
            for standings in calculate(gradebook)?.graded() {
                self.check_guessed_zone(gradebook, standings)?;
                convert_corrections(gradebook, standings, remembered)?;
                close_what_was_final(gradebook, standings, remembered)?;
            }
            let results = calculate(gradebook)?;
            for standings in results.graded() {
                standings.store_reported(gradebook)?;
            }
            lines.extend(note_on_late_days(&results));
            Ok(())
        })?;
        Ok(lines)
    }

    /// Fails if the computer's zone stands in for that of the class, and gives other points than the
    /// stored ones.
    fn check_guessed_zone(
        &self,
        gradebook: &Gradebook,
        standings: &Standings,
    ) -> Result<(), ClassError> {
        if self.rules().names_zone() || !self.rules().kinds_of_deadline().local {
            return Ok(());
        }
        let reported = gradebook.reported(&standings.exercise.name)?;
        for (entry, standing) in standings.submitted() {
            let stored = reported.get(&entry.student.key).and_then(|it| it.points);
            if standing.attempt.handed_in_at.is_some()
                && entry.calculation.correction().is_none()
                && stored.is_some()
                && stored != entry.calculation.for_upload()
            {
                let name = standings.zone.iana_name().unwrap_or("UTC");
                return Err(ClassError::NeedsZone(name.to_owned()));
            }
        }
        Ok(())
    }
}

/// Gives each correction its basis, and takes the sign from one that has crossed a cap.
fn convert_corrections(
    gradebook: &mut Gradebook,
    standings: &Standings,
    remembered: &Remembered,
) -> Result<(), ClassError> {
    let name = &standings.exercise.name;
    for entry in &standings.entries {
        let key = entry.student.key;
        let Some(mut correction) = entry.calculation.correction().cloned() else {
            continue;
        };
        if let Some(replaced) = remembered
            .corrections_without_basis
            .get(&(key, name.clone()))
        {
            correction.basis = entry.basis.clone();
            correction.basis.earned = replaced.unwrap_or(entry.basis.earned);
        }
        correction.is_relative &= entry
            .calculation
            .cap()
            .is_none_or(|cap| correction.points <= cap);
        gradebook.convert_correction(key, name, &correction)?;
    }
    Ok(())
}

/// Closes an exercise for each student who could no longer gain by submitting at its last download.
fn close_what_was_final(
    gradebook: &mut Gradebook,
    standings: &Standings,
    remembered: &Remembered,
) -> Result<(), ClassError> {
    let name = &standings.exercise.name;
    let reported = gradebook.reported(name)?;
    let mut closings = BTreeMap::new();
    for entry in &standings.entries {
        let key = entry.student.key;
        let is_corrected = entry.calculation.correction().is_some();
        let downloaded_at = remembered.downloaded_at.get(&(key, name.clone()));
        if !is_corrected && downloaded_at.is_none_or(|time| last_chance(entry) > Some(*time)) {
            continue;
        }
        // If this release gives other points than the stored ones, the instructor has to see that.
        let mut closing = entry.closing.clone();
        closing.at = downloaded_at.copied();
        let stored = reported.get(&key).and_then(|it| it.points);
        if !is_corrected && stored.is_some() && stored != entry.calculation.for_upload() {
            closing.earned = stored;
        }
        closings.insert(key, closing);
    }
    Ok(gradebook.keep_closings(name, &closings)?)
}

/// Returns a time after which no submission can change a student's points, if there ever was a chance.
fn last_chance(entry: &Entry) -> Option<Timestamp> {
    let mut conditions = entry.conditions.clone();
    let to_gain = match conditions.attempt {
        Counting::Best => COURSE_MAXIMUM - f64::from(entry.calculation.points()),
        Counting::Last => COURSE_MAXIMUM,
    };
    if to_gain <= 0.0 {
        return None;
    }
    if let Some(late) = &mut conditions.late
        && late.closes_after.is_none()
        && late.per_day > 0.0
    {
        let days =
            (to_gain.min(late.at_most.unwrap_or(COURSE_MAXIMUM)) / late.per_day).ceil() - 1.0;
        let days = days.clamp(0.0, 1e6) as i64 + i64::from(conditions.late_days);
        late.closes_after = Some(SignedDuration::from_hours(24 * days));
    }
    end_of_time(&conditions).max(entry.end_of_time)
}

/// Names the students who paid a late penalty because an earlier exercise had used their free days.
fn note_on_late_days(results: &Results) -> Option<String> {
    let mut names = Vec::new();
    for (index, student) in results.students.iter().enumerate() {
        let entries = || {
            results
                .graded()
                .map(|it| &it.entries[index])
                .filter(|it| it.is_expected())
        };
        let most = entries().map(|it| it.conditions.late_days).max();
        let lacked_days = |entry: &Entry| {
            let lateness = entry.standing().map(|it| it.lateness);
            matches!(lateness, Some(Lateness::Late(_, cost)) if cost > Points::ZERO)
                && Some(entry.conditions.late_days) < most
        };
        if entries().any(lacked_days) {
            names.push(display_name(&student.person));
        }
    }
    (!names.is_empty()).then(|| {
        format!(
            "Final marks now count the grades as they were given. An earlier release may have moved \
             these students' late days to give them a higher mark, so compare their marks, and use \
             `correct` to keep one: {}",
            names.join(", ")
        )
    })
}
