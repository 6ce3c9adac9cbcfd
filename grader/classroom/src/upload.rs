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
pub(crate) fn saved_at(file: &Path) -> Timestamp {
    let time = file.metadata().and_then(|file| file.modified()).ok();
    let time = time.and_then(|time| Timestamp::try_from(time).ok());
    time.unwrap_or_else(Timestamp::now)
}

/// A platform's file, ready to upload.
#[derive(Debug)]
#[non_exhaustive]
pub struct Upload {
    /// The file.
    pub filled: Filled,
    /// The platform's name.
    pub platform: &'static str,
    /// The platform that the file is for.
    #[doc(hidden)]
    pub destination: Platform,
    /// The grades that were entered on the platform and are left unchanged.
    kept: BTreeMap<StudentKey, f64>,
}

impl Upload {
    /// Fills in the grades, replacing only values that `records` shows to be ours. The new values
    /// are added to `records`, which the caller must store in the gradebook before writing the
    /// file.
    ///
    /// # Errors
    ///
    /// [`GradesError`], which says what to do.
    pub fn new(
        file: &Path,
        column: Option<&str>,
        standings: &[Standings],
        rules: &Rules,
        overwrite: &Overwrite,
        records: &mut Records,
    ) -> Result<Self, GradesError> {
        let form = GradesFile::read(file, column, standings, rules)?;
        let (students, grades): (Vec<StudentKey>, Vec<Grade>) = form.grades().unzip();
        let is_overwritten = |index: usize| overwrite.includes(students[index]);
        let saved_at = saved_at(file);
        let table = form.table.clone();
        let column = form.column.as_ref();
        // `grades` starts with the entries in this same order.
        let entries = standings.iter().flat_map(|one| &one.entries);
        let timings: Vec<Timing> = entries.map(|entry| timing(&entry.standing)).collect();
        let updated = grades::update_timed(
            table,
            column,
            saved_at,
            &grades,
            &timings,
            &is_overwritten,
            records,
        );
        let mut updated = updated.map_err(|error| form.wrap_error(error))?;
        updated.filled.notes.extend(form.note_on_maximum());
        let kept = updated
            .kept
            .iter()
            .map(|(&index, &points)| (students[index], points));
        Ok(Self {
            kept: kept.collect(),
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
        for one in &mut standings {
            let maximum = one.scale.maximum;
            let passing_score = one.exercise.spec.passing_score;
            let kept = |student: StudentKey| {
                let grade = *self.kept.get(&student)?;
                let correction = Correction {
                    points: Points::from(grade / maximum * COURSE_MAXIMUM),
                    reason: format!("this is the grade in {}", self.platform),
                    made_at: Timestamp::UNIX_EPOCH,
                };
                Some((grade, correction.points.reaches(passing_score), correction))
            };
            for entry in &mut one.entries {
                if let Some((grade, passed, correction)) = kept(entry.student.key) {
                    entry.grade = grade;
                    entry.standing.passed = passed;
                    entry.standing.points = correction.points;
                    entry.standing.correction = Some(correction);
                }
            }
            for absent in one
                .absent
                .iter_mut()
                .filter(|absent| absent.correction.is_some())
            {
                if let Some((grade, passed, correction)) = kept(absent.student.key) {
                    absent.grade = Some(grade);
                    absent.passed = passed;
                    absent.correction = Some(correction);
                }
            }
        }
        Cow::Owned(standings)
    }
}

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
