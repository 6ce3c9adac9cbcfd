//! Fills grades into a platform's file without overwriting what an instructor entered there.

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use gradebook::rules::COURSE_MAXIMUM;
use gradebook::standing::Lateness;
use gradebook::{Correction, Rules, Standing, StudentKey};
use grader::score::Points;
use jiff::Timestamp;
use platforms::download::Platform;
use platforms::grades::{self, Filled, Grade, Records, Timing};

use crate::standings::Standings;
use crate::tables::{GradesError, GradesFile};

/// The students whose grades and comments on the platform are replaced, whatever they are.
#[derive(Debug, Clone)]
pub enum Overwrite {
    /// Only these students.
    Students(BTreeSet<StudentKey>),
    /// Every student.
    All,
}

impl Overwrite {
    pub(crate) fn includes(&self, student: StudentKey) -> bool {
        match self {
            Self::Students(named) => named.contains(&student),
            Self::All => true,
        }
    }
}

/// Returns when `file` was downloaded, judging by its modification time.
///
/// Callers have just read the file, so this time is missing only if the system does not provide a
/// usable one. The file then counts as downloaded now.
pub(crate) fn saved_at(file: &Path) -> Timestamp {
    let time = file.metadata().and_then(|file| file.modified()).ok();
    let time = time.and_then(|time| Timestamp::try_from(time).ok());
    time.unwrap_or_else(Timestamp::now)
}

/// A platform's file, ready to upload.
#[derive(Debug)]
#[non_exhaustive]
pub struct Upload {
    /// The new contents of the file, with notes for the instructor.
    pub filled: Filled,
    /// The platform's name.
    pub platform: &'static str,
    /// The platform that the file is for.
    #[doc(hidden)]
    pub destination: Platform,
    /// The grades that were entered on the platform and are left unchanged, on its scale.
    kept: BTreeMap<StudentKey, f64>,
    /// The maximum of that scale.
    maximum: f64,
}

impl Upload {
    /// Fills in the grades, replacing only values that `records` shows to be ours. The new values
    /// are added to `records`, which the caller must store in the gradebook before writing the
    /// file.
    ///
    /// # Errors
    ///
    /// Fails if the file cannot be read or does not accept these grades, or if `standings` covers
    /// several exercises.
    pub fn new(
        file: &Path,
        column: Option<&str>,
        standings: &[Standings],
        rules: &Rules,
        overwrite: &Overwrite,
        records: &mut Records,
    ) -> Result<Self, GradesError> {
        let grades_file = GradesFile::read(file, column, standings, rules)?;
        let rows = grades_file.rows();

        // `update` identifies a student by their index in `rows`.
        let grades = rows.iter().map(|row| Grade {
            timing: row.standing.map_or(Timing::NotLate, timing),
            ..row.grade.clone()
        });
        let grades: Vec<Grade> = grades.collect();
        let updated = grades::update(
            grades_file.table.clone(),
            grades_file.column.as_ref(),
            saved_at(file),
            &grades,
            grades_file.scale.maximum,
            &|index| overwrite.includes(rows[index].student),
            records,
        );
        let mut updated = updated.map_err(|error| grades_file.wrap_error(error))?;
        updated.filled.notes.extend(grades_file.note_on_maximum());
        let kept = updated
            .kept
            .iter()
            .map(|(&index, &points)| (rows[index].student, points));
        Ok(Self {
            kept: kept.collect(),
            maximum: grades_file.scale.maximum,
            filled: updated.filled,
            platform: updated.platform,
            destination: updated.destination,
        })
    }

    /// Returns the `standings` with each grade that was kept on the platform applied as a
    /// correction, so that feedback agrees with the platform.
    #[must_use]
    pub fn shown<'a>(&self, standings: &'a [Standings]) -> Cow<'a, [Standings]> {
        if self.kept.is_empty() {
            return Cow::Borrowed(standings);
        }
        let mut standings = standings.to_vec();
        for results in &mut standings {
            // The standings do not know the maximum of a worksheet that served only as a roster.
            let scale = results.scale;
            let rescale = |grade: f64| {
                if scale.maximum == self.maximum {
                    grade
                } else {
                    scale.of(grade / self.maximum * COURSE_MAXIMUM)
                }
            };
            let passing_score = results.exercise.spec.passing_score;
            let correction_to = |grade: f64| Correction {
                points: Points::from(grade / self.maximum * COURSE_MAXIMUM),
                reason: format!("this is the grade in {}", self.platform),
                // This correction is never stored, and feedback does not show its time.
                made_at: Timestamp::UNIX_EPOCH,
            };
            for entry in &mut results.entries {
                if let Some(&grade) = self.kept.get(&entry.student.key) {
                    let correction = correction_to(grade);
                    entry.grade = rescale(grade);
                    entry.standing.passed = correction.points.reaches(passing_score);
                    entry.standing.points = correction.points;
                    entry.standing.correction = Some(correction);
                }
            }
            // A student without a submission gets feedback only if they have a correction.
            for absent in &mut results.absent {
                if absent.correction.is_some()
                    && let Some(&grade) = self.kept.get(&absent.student.key)
                {
                    let correction = correction_to(grade);
                    absent.grade = Some(rescale(grade));
                    absent.passed = correction.points.reaches(passing_score);
                    absent.correction = Some(correction);
                }
            }
        }
        Cow::Owned(standings)
    }
}

/// Returns whether the student was late, and if so, whether our grade already includes a penalty.
///
/// The platform judges the latest submission by its own deadline, whichever attempt counts here.
fn timing(standing: &Standing) -> Timing {
    let is_penalized = match standing.lateness {
        Lateness::Late(_, cost) => cost > Points::ZERO && standing.correction.is_none(),
        _ => false,
    };
    match standing.latest.late {
        Some(false) => Timing::NotLate,
        _ if is_penalized => Timing::Penalized,
        Some(true) => Timing::Late,
        None => Timing::NotLate,
    }
}
