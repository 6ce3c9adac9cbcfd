//! Canvas's late policy. It deducts points only after our upload, so the penalty is known only from
//! a later export.

use std::path::Path;

use gradebook::rules::COURSE_MAXIMUM;
use gradebook::{Gradebook, Rules};
use grader::score::Points;
use platforms::grades::{Record, Records, Sent, canvas_user, note_scores};
use platforms::table::Table;

use super::{Term, TermError};
use crate::upload::saved_at;

/// What Canvas's late policy has done to a late submission.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(super) enum Penalty {
    /// Canvas has the grade, or a higher one.
    None,
    /// Canvas has reduced the grade to these points out of 100.
    Leaves(Points),
    /// No export has shown the grade yet.
    Unseen,
    /// The grade has changed since it was written for Canvas.
    Outdated,
    /// Canvas has 0, which its policy for missing work may have entered.
    Zero,
}

impl Penalty {
    /// Infers the penalty by comparing Canvas's score with the grade that was `sent` for these
    /// `points`.
    pub(super) fn infer(sent: Sent, points: Points, rules: &Rules, exercise: &str) -> Self {
        let mut scale = rules.scale(exercise);
        if !rules.has_maximum(exercise) {
            scale.maximum = sent.maximum;
        }
        let grade = scale.of(f64::from(points));
        // Canvas keeps two decimals, so a difference of up to half a hundredth is only rounding.
        let is_below = |one: f64, other: f64| one < other - 0.0051;
        match sent.score {
            _ if is_below(sent.points, grade) || is_below(grade, sent.points) => Self::Outdated,
            None => Self::Unseen,
            Some(score) if !is_below(score, sent.points) => Self::None,
            Some(score) if score <= 0.0 => Self::Zero,
            Some(score) => Self::Leaves(Points::from(score / scale.maximum * COURSE_MAXIMUM)),
        }
    }
}

/// Returns the records for Canvas with their user ids.
pub(super) fn by_user(records: &Records) -> impl Iterator<Item = (&str, &Record)> {
    records
        .iter()
        .filter_map(|(key, record)| Some((canvas_user(key)?, record)))
}

impl Term<'_> {
    /// If `file` is Canvas's export of its gradebook, stores the scores that it has for the grades
    /// of all exercises. Call this before [`new`](Self::new), so that the marks have Canvas's late
    /// penalties.
    ///
    /// # Errors
    ///
    /// The file is not a table, or the gradebook cannot be used.
    pub fn note_scores(gradebook: &mut Gradebook, file: &Path) -> Result<(), TermError> {
        let mut export = None;
        for exercise in gradebook.exercises()? {
            let before = gradebook.upload_records(&exercise)?;
            // A pipe can be read only once, and is needed as the roster.
            if by_user(&before).next().is_none() || !file.is_file() {
                continue;
            }
            let table = match &export {
                Some(table) => table,
                None => export.insert(Table::read(file)?),
            };
            let mut records = before.clone();
            note_scores(table, saved_at(file), &mut records);
            records.retain(|key, record| before[key] != *record);
            gradebook.keep_upload_records(&exercise, &records)?;
        }
        Ok(())
    }
}
