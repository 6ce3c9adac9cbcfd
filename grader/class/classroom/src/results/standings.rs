//! The results of a class in one exercise.

use std::collections::BTreeSet;

use course::Exercise;
use gradebook::calculation::{Calculation, Lateness};
use gradebook::rules::{Conditions, OnPush, Scale};
use gradebook::{
    Attempt, Basis, Change, Closing, Gradebook, GradebookError, Pending, Standing, Student,
};
use jiff::tz::TimeZone;
use jiff::{Timestamp, ZonedDateTime};
use verdict::score::Verdict;

use super::loss::Loss;
use crate::assessments::cells::Edits;
use crate::assessments::marks::Marking;
use crate::doubt::Kind;
use crate::stats::{mean, median};
use crate::verdicts::current_verdict;

/// The results of the whole class in one exercise.
#[derive(Debug, Clone)]
pub struct Standings {
    /// The exercise.
    pub exercise: Exercise,
    /// Whether it has been graded, or has a correction.
    pub is_graded: bool,
    /// The platform's scale.
    pub scale: Scale,
    /// The deadline without extensions.
    pub due: Option<ZonedDateTime>,
    /// How much students who push may learn about the hidden tests while their time is running.
    pub on_push: OnPush,
    /// The time zone of the class.
    pub zone: TimeZone,
    /// An entry for every student of the gradebook, sorted by name.
    pub entries: Vec<Entry>,
    /// The changes in points since the last command, once the results have been stored.
    pub changes: Vec<Change>,
    /// What the markers have entered since the last command.
    pub(crate) edits: Edits,
    /// The names of the markers' tables, including lost ones, in lower case.
    pub(crate) marks_files: BTreeSet<String>,
}

impl Standings {
    /// Returns the entries of the students who have not left, and who belong to this exercise.
    pub fn current(&self) -> impl Iterator<Item = &Entry> {
        self.entries
            .iter()
            .filter(|it| !it.has_left && !it.may_be_hidden)
    }

    /// Returns the [`current`](Self::current) students who have an attempt.
    pub fn submitted(&self) -> impl Iterator<Item = (&Entry, &Standing)> {
        self.current().filter_map(|it| Some((it, it.standing()?)))
    }

    /// Returns a student's grade on the platform's scale, if they have any points.
    pub fn grade(&self, entry: &Entry) -> Option<f64> {
        let points = entry.calculation.result()?;
        Some(self.scale.of(f64::from(points)))
    }

    /// Returns whether a student's points reach the passing score.
    pub fn has_passed(&self, entry: &Entry) -> bool {
        let points = entry.calculation.result();
        points.is_some_and(|it| it.reaches(self.exercise.spec.passing_score))
    }

    /// Loads the whole verdict of an `attempt`, with the current weights.
    pub fn report(
        &self,
        gradebook: &Gradebook,
        attempt: &Attempt,
    ) -> Result<Verdict, GradebookError> {
        Ok(current_verdict(
            &self.exercise,
            &gradebook.whole_verdict(attempt)?,
        ))
    }

    /// Returns the statistics that both the terminal and the overview show.
    pub fn totals(&self) -> Totals {
        let (open, settled): (Vec<&Entry>, Vec<&Entry>) =
            self.current().partition(|it| it.is_open());
        let grades: Vec<f64> = settled.iter().filter_map(|it| self.grade(it)).collect();
        Totals {
            graded: grades.len(),
            passed: settled.iter().filter(|it| self.has_passed(it)).count(),
            open: open.len(),
            late: self.current().filter(|it| it.is_late()).count(),
            mean: mean(&grades),
            median: median(grades),
        }
    }
}

/// The statistics of one exercise. Grades that are open count only as `open` and as `late`.
#[derive(Debug, Clone, Copy, Default, PartialEq)]
pub struct Totals {
    /// How many students have a grade, from a submission or from a correction.
    pub graded: usize,
    /// How many of them have passed.
    pub passed: usize,
    /// How many students' points are open.
    pub open: usize,
    /// How many of the attempts that count were late.
    pub late: usize,
    /// The mean of the grades, if there are any.
    pub mean: Option<f64>,
    /// The median of the grades, if there are any.
    pub median: Option<f64>,
}

/// One student in one exercise.
#[derive(Debug, Clone)]
pub struct Entry {
    /// The student.
    pub student: Student,
    /// The student's points, and how they came about.
    pub calculation: Calculation,
    /// The kind and the particulars of each doubt about the points.
    pub doubts: Vec<(Kind, String)>,
    /// The student's deadline, and the late days that they had left.
    pub conditions: Conditions,
    /// When the student's time ends, if they have a deadline.
    pub end_of_time: Option<Timestamp>,
    /// Whether the instructor has closed the exercise with these points.
    pub closed: Closed,
    /// Whether the rules list the student under `left`.
    pub has_left: bool,
    /// Whether the exercise does not count for the student's final mark.
    pub is_excused: bool,
    /// Whether the student may be in this exercise as another person, who has only a folder or a
    /// number.
    pub may_be_hidden: bool,
    /// A submission that has no verdict, or that may exist.
    pub(crate) pending: Option<Pending>,
    /// What the student has lost through absence or time.
    pub(crate) loss: Option<Loss>,
    /// What the markers need.
    pub(crate) marking: Marking,
    /// What closing the exercise would record now.
    pub(crate) closing: Closing,
    /// What a correction would overrule now.
    pub(crate) basis: Basis,
}

/// Whether an exercise is closed for a student.
#[derive(Debug, Clone, PartialEq)]
pub enum Closed {
    /// It has never been closed.
    No,
    /// It is closed.
    Yes,
    /// It is closed, and marks or checks have been filled in since, which give this result.
    Completed(Closing),
    /// It was closed with this result, but the points have changed or the student has got more time.
    Reopened(Closing),
}

impl Entry {
    /// Returns the attempt that counts, if the student has any.
    pub fn standing(&self) -> Option<&Standing> {
        self.calculation.standing.as_deref()
    }

    /// Returns whether the student is in the class, and has to do this exercise.
    pub fn is_expected(&self) -> bool {
        !self.has_left && !self.is_excused
    }

    /// Returns the reasons why the grade is open.
    pub fn open_because(&self) -> impl Iterator<Item = Kind> {
        let kinds = self.doubts.iter().map(|(kind, _)| *kind);
        kinds.filter(|kind| kind.holds_back_grade())
    }

    /// Returns whether the grade is open.
    pub fn is_open(&self) -> bool {
        self.open_because().next().is_some()
    }

    /// Returns whether the instructor has closed the exercise with these points.
    pub fn is_closed(&self) -> bool {
        matches!(self.closed, Closed::Yes | Closed::Completed(_))
    }

    /// Returns whether the attempt that counts was late.
    pub(crate) fn is_late(&self) -> bool {
        self.standing().is_some_and(|standing| {
            !matches!(
                standing.lateness,
                Lateness::NoDeadline | Lateness::InTime | Lateness::TimeUnknown
            )
        })
    }

    /// Returns whether people still have to assess something before the points are complete.
    pub(crate) fn lacks_assessment(&self) -> bool {
        let Closing {
            unmarked,
            unchecked,
            ..
        } = &self.closing;
        self.calculation.correction().is_none() && !(unmarked.is_empty() && unchecked.is_empty())
    }
}
