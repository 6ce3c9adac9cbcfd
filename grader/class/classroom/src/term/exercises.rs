//! Computes each student's results in the exercises of the scheme.

use std::collections::BTreeMap;

use gradebook::calculation::{Lateness, Step, difference};
use gradebook::rules::COURSE_MAXIMUM;
use gradebook::scheme::{Mark, Score, Weighting};
use gradebook::worth::HandMark;
use gradebook::{Download, PlatformGrade, Standing, Student, Ungraded};
use verdict::score::{Outcome, Points};

use super::finality::Finality;
use super::{Cell, Notes, Topic};
use crate::doubt::Kind;
use crate::graded::Penalty;
use crate::late_days::{self, Choice, Counted, Work, rank};
use crate::people::display_name;
use crate::review::{Case, Records};

/// A student's cells, by the item's name. An item that the student is excused from has no cell.
type Cells = BTreeMap<String, Cell>;

pub(super) struct Exercises<'a> {
    records: &'a Records<'a>,
    weighting: &'a Weighting<'a>,
    finality: Finality<'a>,
}

impl<'a> Exercises<'a> {
    pub(super) fn new(records: &'a Records<'a>, weighting: &'a Weighting<'a>) -> Self {
        Self {
            records,
            weighting,
            finality: Finality::new(records),
        }
    }

    /// Returns the student's cells in the `columns`, together with those in the exercises. Adds the
    /// doubts that concern only the final mark to the `notes`.
    pub(super) fn cells(&self, student: &Student, columns: &Cells, notes: &mut Notes) -> Cells {
        let rules = self.records.rules;
        let (graded, work) = self.records.work_of(student);
        let counts = |case: &Case<'_>| self.weighting.has_item(case.graded.name);
        let cells_for = |work: &[Work<'_>], counted: &[Counted]| {
            let mut cells = columns.clone();
            for case in Case::all(rules, student, &graded, work, counted).filter(counts) {
                cells.insert(case.graded.name.to_owned(), cell(&case));
            }
            cells
        };
        let mark = |work: &[Work<'_>], counted: &[Counted]| self.mark(&cells_for(work, counted));
        let best = |work: &[Work<'_>], in_order: &[Counted]| {
            late_days::best(work, in_order, self.weighting, |counted| {
                mark(work, counted)
            })
        };

        let in_order = late_days::in_order(&work);
        let moved = best(&work, &in_order);
        let counted = moved.as_ref().unwrap_or(&in_order);
        let mut cells = cells_for(&work, counted);

        // Late days that are spent already could still move to a new submission, if that gave a
        // better mark. To find out, add a perfect attempt at the earliest possible time.
        let has_used_days = in_order.iter().any(|counted| counted.late_days() > 0);
        let could_use_more_days = |case: &Case<'_>| {
            if !has_used_days || case.work.correction.is_some() {
                return None;
            }
            let (start, end) = self.finality.period_with_all_late_days(case)?;
            let mut imagined_work = work.clone();
            let mut perfect = imagined_work
                .iter()
                .flat_map(|work| &work.attempts)
                .next()?
                .clone();
            perfect.verdict.points = Some(Points::from(COURSE_MAXIMUM));
            perfect.cap = None;
            let criteria = rules.by_hand(case.graded.name).iter();
            perfect.marks = criteria.map(HandMark::full).collect();
            perfect.handed_in_at = Some(start);
            perfect.times = vec![start];
            perfect.late = None;
            perfect.extended_until = case.graded.extended_until(student.key);
            let same = imagined_work
                .iter_mut()
                .find(|work| work.exercise == case.graded.name)?;
            same.attempts.push(perfect);
            let in_order = late_days::in_order(&imagined_work);
            let imagined_mark = mark(
                &imagined_work,
                &best(&imagined_work, &in_order).unwrap_or(in_order),
            );
            (rank(imagined_mark) > rank(mark(&work, counted)))
                .then(|| self.finality.still_open(case, end))
        };

        let usual_cases = Case::all(rules, student, &graded, &work, &in_order);
        let actual_cases = Case::all(rules, student, &graded, &work, counted);
        for (case, actual) in usual_cases.zip(actual_cases).filter(|(it, _)| counts(it)) {
            let exercise = case.graded.name;
            let points = actual.counted.points;
            let usual = case.counted.points;
            if points != usual {
                let name = display_name(&student.person);
                let line = format!("{name}, {exercise}: {points} instead of {usual}");
                notes.add(Topic::LateDaysMoved, line);
            }

            // Only the first of these is reported, and none if there is a doubt already.
            if notes.doubts.about(exercise, student.key).is_none()
                && let Some((kind, detail)) = not_graded(&case)
                    .or_else(|| on_platform(&case))
                    .or_else(|| revived_attempt(&actual))
                    .or_else(|| self.finality.doubt(&case, notes))
                    .or_else(|| could_use_more_days(&case))
            {
                notes.doubts.add(kind, exercise, &detail, [student.key]);
            }
            if let Some(kind) = notes.doubts.about(exercise, student.key) {
                let cell = cells.get_mut(exercise);
                cell.expect("each exercise of the scheme has a cell")
                    .open(kind);
            }
        }
        cells
    }

    fn mark(&self, cells: &Cells) -> Mark {
        let score = |name: &str| cells.get(name).map(|cell| cell.score.clone());
        self.weighting
            .mark(|name| score(name).unwrap_or(Score::Excused))
    }
}

/// Detects an exercise that has not been graded, or not for the student's section.
fn not_graded(case: &Case<'_>) -> Option<(Kind, String)> {
    if case.points().is_some() {
        return None;
    }
    let advice = match case.graded.download(case.student) {
        _ if case.graded.attempts.is_empty() => {
            "grade it, or remove it from the scheme if no student has submitted it"
        }
        Download::Never => "grade it with a --roster that lists them, or excuse them",
        _ => return None,
    };
    Some((Kind::NotGraded, advice.to_owned()))
}

/// Detects an excuse that only the platform has, or a penalty that Canvas may still deduct.
fn on_platform(case: &Case<'_>) -> Option<(Kind, String)> {
    let (kind, detail) = match case.canvas_penalty() {
        _ if case.on_platform() == Some(PlatformGrade::Excused) => (Kind::ExcusedOnPlatform, ""),
        _ if may_be_excused(case) => (
            Kind::ExcusedOnPlatform,
            "the export excuses them from an assignment that may be this one",
        ),
        _ if case.work.conditions.late.is_some() => return None,
        Some(Penalty::Unseen) => (Kind::AwaitsCanvas, "no export has shown the grade yet"),
        Some(Penalty::Outdated) => (
            Kind::AwaitsCanvas,
            "the grade has changed; write it again with --grades and --overwrite",
        ),
        _ => return None,
    };
    Some((kind, detail.to_owned()))
}

/// Returns whether missing work may be excused in a column that no upload has identified.
fn may_be_excused(case: &Case<'_>) -> bool {
    case.points().is_none()
        && !case.graded.platform.is_known()
        && case
            .pending()
            .is_some_and(|it| it.reason == Ungraded::MaybeExcused)
}

/// Detects an outdated attempt that counts only because late days have moved.
fn revived_attempt(case: &Case<'_>) -> Option<(Kind, String)> {
    match (case.counted.choice, &case.counted.standing) {
        (Choice::Only(_), Some(standing)) if case.graded.is_outdated(&standing.attempt) => {
            Some(Case::describe_old_tests(&standing.attempt))
        }
        _ => None,
    }
}

/// Returns the cell for what the student has submitted so far.
fn cell(case: &Case<'_>) -> Cell {
    let counted = case.counted;
    match (case.work.correction, &counted.standing) {
        (Some(correction), _) if counted.points < correction.points => Cell::earned(counted.points)
            .with_remark(&format!(
                "corrected to {}, but its late days are worth more in later exercises",
                correction.points
            )),
        (Some(correction), _) => Cell::earned(correction.points).with_remark("corrected"),
        (None, Some(standing)) => {
            let cell = submission_cell(standing, case);
            match counted.choice {
                Choice::Only(_) => cell.with_remark(&format!(
                    "attempt {} counts, which saves late days for later exercises",
                    standing.attempt.number
                )),
                Choice::WithoutLateDays => {
                    cell.with_remark("the late days are saved for later exercises")
                }
                Choice::All | Choice::Nothing => cell,
            }
        }
        _ if counted.choice == Choice::Nothing => Cell::earned(Points::ZERO)
            .with_remark("left out, because its late days are worth more in later exercises"),
        _ if case.graded.attempts.is_empty() => Score::Open.into(),
        _ => match case.pending().map(|it| it.reason) {
            Some(reason @ Ungraded::LeftAside) => {
                Cell::from(Score::Missing).with_remark(reason.outcome())
            }
            _ => Score::Missing.into(),
        },
    }
}

fn submission_cell(standing: &Standing, case: &Case<'_>) -> Cell {
    let mut cell = Cell::earned(case.points().unwrap_or_default());
    let is_tested = standing.attempt.verdict.outcome == Outcome::Graded;
    for (step, before, after) in standing.calculation.steps() {
        cell.remarks.push(match step {
            Step::Late(Lateness::Closed(_)) => "handed in after closing".to_owned(),
            Step::Late(_) if after < before => {
                format!("after a late penalty of {}", difference(before, after))
            }
            Step::Late(Lateness::Late(..)) if !is_tested => {
                "the submission could not be tested".to_owned()
            }
            Step::Check(check) if check.is_failed() => {
                format!("the required check {} was not passed", check.name)
            }
            _ => continue,
        });
    }
    match case.canvas_penalty() {
        Some(Penalty::Leaves(left)) if case.on_time_points() >= Some(left) => {
            cell.with_remark("the attempt that was on time counts")
        }
        Some(Penalty::Leaves(left)) => {
            let cost = difference(standing.points, left);
            cell.with_remark(&format!("after a late penalty of {cost} in Canvas"))
        }
        _ => cell,
    }
}

impl Cell {
    fn earned(points: Points) -> Self {
        Score::Earned(points.into()).into()
    }

    fn with_remark(mut self, remark: &str) -> Self {
        self.remarks.push(remark.to_owned());
        self
    }

    /// Keeps the cell open because of a doubt. Any points still count towards the mark so far.
    fn open(&mut self, doubt: Kind) {
        self.score = match self.score.clone() {
            Score::Earned(percent) | Score::Provisional(percent) => Score::Provisional(percent),
            _ => Score::Open,
        };
        if doubt != Kind::NotGraded {
            self.remarks
                .push(format!("open, because {}", doubt.reason()));
        }
    }
}
