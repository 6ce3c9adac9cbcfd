//! Computes each student's results in the exercises of the scheme.

use std::collections::BTreeMap;

use gradebook::rules::{COURSE_MAXIMUM, Counting};
use gradebook::scheme::{Mark, Score, Weighting};
use gradebook::standing::Lateness;
use gradebook::{Attempt, Directory, Gradebook, Standing, Student, Ungraded};
use grader::course::Course;
use grader::score::{Outcome, Points};
use platforms::roster::Roster;

use super::canvas::Penalty;
use super::finality::{Doubt, Finality};
use super::graded::Graded;
use super::late_days::{self, Choice, Counted, Work, rank};
use super::{Cell, Notes, Sources, Topic, worksheets};
use crate::deadlines::{Deadlines, share_extension};
use crate::error::ClassError;
use crate::summary::display_name;

/// A student's cells, by the item's name. An item that the student is excused from has no cell.
type Cells = BTreeMap<String, Cell>;

pub(super) struct Exercises<'a> {
    sources: &'a Sources<'a>,
    weighting: &'a Weighting<'a>,
    deadlines: Deadlines<'a>,
    finality: Finality<'a>,
    /// The exercises that are in the gradebook or in the scheme, in the order in which they take
    /// late days.
    graded: Vec<Graded<'a>>,
}

/// One student in one exercise.
struct Case<'a> {
    graded: &'a Graded<'a>,
    student: &'a Student,
    work: &'a Work<'a>,
    counted: &'a Counted,
}

impl<'a> Exercises<'a> {
    pub(super) fn new(
        gradebook: &Gradebook,
        course: &'a Course,
        weighting: &'a Weighting<'a>,
        sources: &'a Sources<'a>,
        rosters: &[Roster],
        notes: &mut Notes,
    ) -> Result<Self, ClassError> {
        let directory = Directory::with_groups(sources.students, &gradebook.groups()?);
        let deadlines = Deadlines::new(sources.rules, &directory);
        let attempted = gradebook.exercises()?;
        let mut graded = Vec::new();
        for name in course.written() {
            if !weighting.items().any(|item| item.name == name) {
                if !attempted.iter().any(|other| other == name) {
                    continue;
                }
                notes.add(Topic::NotInScheme, name.to_owned());
            }
            graded.push(Graded::read(gradebook, course, name)?);
        }
        graded.sort_by_key(|exercise| deadlines.order(exercise.name));
        worksheets::apply(rosters, sources.students, &mut graded);
        Ok(Self {
            sources,
            weighting,
            deadlines,
            finality: Finality::new(sources.rules, sources.students, &directory),
            graded,
        })
    }

    /// Returns the student's cells in the `columns`, together with those in the exercises.
    pub(super) fn cells(&self, student: &Student, columns: &Cells, notes: &mut Notes) -> Cells {
        let is_excused = |name| self.sources.excused.contains(&(student.key, name));
        let graded: Vec<_> = self
            .graded
            .iter()
            .filter(|exercise| !is_excused(exercise.name))
            .collect();
        let work: Vec<_> = graded
            .iter()
            .map(|exercise| self.work(exercise, student))
            .collect();
        let cells_for = |work: &[Work<'_>], counted: &[Counted], notes: &mut Notes| {
            let mut cells = columns.clone();
            for case in self.cases(student, &graded, work, counted) {
                cells.insert(case.graded.name.to_owned(), self.cell(&case, notes));
            }
            cells
        };
        let mark = |work: &[Work<'_>], counted: &[Counted]| {
            self.mark(&cells_for(work, counted, &mut Notes::default()))
        };
        let best = |work: &[Work<'_>], in_order: &[Counted]| {
            late_days::best(work, in_order, self.weighting, |counted| {
                mark(work, counted)
            })
        };

        let in_order = late_days::in_order(&work);
        let moved = best(&work, &in_order);
        let counted = moved.as_ref().unwrap_or(&in_order);
        let mut cells = cells_for(&work, counted, notes);

        // Late days that are spent already could still move to a new submission, if that gave a
        // better mark. To find out, add a perfect attempt at the earliest possible time.
        let has_used_days = in_order.iter().any(|counted| counted.late_days() > 0);
        let could_use_more_days = |case: &Case<'_>| {
            let finality = &self.finality;
            let (start, end) =
                finality.period_with_all_late_days(case.graded, student.key, case.work)?;
            let mut imagined_work = work.clone();
            let mut perfect = imagined_work
                .iter()
                .flat_map(|work| &work.attempts)
                .next()?
                .clone();
            perfect.verdict.points = Some(Points::from(COURSE_MAXIMUM));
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
                .then(|| finality.still_open(case.graded, end))
        };

        // Report moved late days, points that can still change, and differences from the platform.
        let usual_cases = self.cases(student, &graded, &work, &in_order);
        for (case, actual) in usual_cases.zip(self.cases(student, &graded, &work, counted)) {
            let cell = cells.get_mut(case.graded.name);
            let cell = cell.expect("each exercise of the scheme has a cell");
            let points = actual.counted.points;
            let usual = case.counted.points;
            if points != usual {
                let text = format!("{points} instead of {usual}");
                case.note(notes, Topic::LateDaysMoved, &text);
            }
            if cell.score != Score::Open && case.work.correction.is_none() {
                let mut doubt = self.finality.doubt(case.graded, student.key, case.counted);
                if has_used_days && doubt.as_ref().is_none_or(|doubt| doubt.remark.is_none()) {
                    doubt = could_use_more_days(&case).or(doubt);
                }
                if let Some(doubt) = doubt {
                    case.report(doubt, cell, notes);
                }
            }
            if let Some(line) = case.graded.platform.difference(student, &cell.score) {
                case.note(notes, Topic::OtherOnPlatform, &line);
            }
        }
        cells
    }

    fn mark(&self, cells: &Cells) -> Mark {
        let score = |name: &str| cells.get(name).map(|cell| cell.score.clone());
        self.weighting
            .mark(|name| score(name).unwrap_or(Score::Excused))
    }

    fn work<'g>(&self, graded: &'g Graded<'_>, student: &Student) -> Work<'g> {
        let attempts = graded.attempts.get(&student.key);
        let mut attempts = attempts.cloned().unwrap_or_default();
        let enrolment = graded.enrolments.get(&student.key);
        share_extension(&mut attempts, enrolment);
        Work {
            exercise: graded.name,
            conditions: (self.deadlines).conditions(graded.name, student, enrolment, &attempts),
            correction: graded.corrections.get(&student.key),
            attempts,
        }
    }

    /// Returns the student's cases in the exercises of the scheme. The three slices have the same
    /// order.
    fn cases<'c>(
        &'c self,
        student: &'c Student,
        graded: &'c [&'c Graded<'c>],
        work: &'c [Work<'c>],
        counted: &'c [Counted],
    ) -> impl Iterator<Item = Case<'c>> {
        let all = graded.iter().zip(work).zip(counted);
        let cases = all.map(move |((graded, work), counted)| Case {
            graded,
            student,
            work,
            counted,
        });
        cases.filter(|case| {
            self.weighting
                .items()
                .any(|item| item.name == case.graded.name)
        })
    }

    /// Returns the cell for what the student has submitted so far.
    fn cell(&self, case: &Case<'_>, notes: &mut Notes) -> Cell {
        let mut ungraded = case.graded.ungraded.get(&case.student.key);
        // With full points, the version of a submission cannot have cost anything.
        ungraded.take_if(|reason| {
            reason.is_other_version() && case.counted.points == Points::from(COURSE_MAXIMUM)
        });
        match (case.work.correction, ungraded, &case.counted.standing) {
            (Some(correction), ..) if case.counted.points < correction.points => {
                Cell::earned(case.counted.points).with_remark(&format!(
                    "corrected to {}, but its late days are worth more in later exercises",
                    correction.points
                ))
            }
            (Some(correction), ..) => Cell::earned(correction.points).with_remark("corrected"),
            (_, Some(reason), _) if *reason != Ungraded::LeftAside => {
                let text = format!("{}; grade it again, or use `correct`", reason.outcome());
                case.note(notes, Topic::Open, &text);
                Score::Open.into()
            }
            (.., Some(standing)) => {
                let cell = self.submission_cell(standing, case, notes);
                match case.counted.choice {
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
            _ if case.counted.choice == Choice::Nothing => Cell::earned(Points::ZERO)
                .with_remark("left out, because its late days are worth more in later exercises"),
            _ if case.graded.attempts.is_empty() => {
                let advice =
                    "grade it, or remove it from the scheme if no student has submitted it";
                notes.add_once(Topic::NotGraded, format!("{}: {advice}", case.graded.name));
                Score::Open.into()
            }
            (_, Some(reason), _) => Cell::from(Score::Missing).with_remark(reason.outcome()),
            _ => Score::Missing.into(),
        }
    }

    fn submission_cell(&self, standing: &Standing, case: &Case<'_>, notes: &mut Notes) -> Cell {
        let verdict = &standing.attempt.verdict;
        let cell = Cell::earned(standing.points);
        // A penalty cannot take more points than the tests gave.
        let earned = verdict.points.unwrap_or_default();
        match standing.lateness {
            Lateness::Late(..) if verdict.outcome != Outcome::Graded => {
                cell.with_remark("the submission could not be tested")
            }
            Lateness::Late(_, cost) if cost.min(earned) > Points::ZERO => {
                cell.with_remark(&format!("after a late penalty of {}", cost.min(earned)))
            }
            Lateness::Closed(_) => cell.with_remark("handed in after closing"),
            _ if standing.latest.late == Some(true) && standing.points > Points::ZERO => {
                self.late_submission_cell(standing, case, notes)
            }
            _ => cell,
        }
    }

    /// Returns the cell for a submission that the platform calls late, and from which the rules
    /// have deducted nothing.
    fn late_submission_cell(
        &self,
        standing: &Standing,
        case: &Case<'_>,
        notes: &mut Notes,
    ) -> Cell {
        let points = standing.points;
        let rules = self.sources.rules;
        let exercise = case.graded.name;
        let conditions = &case.work.conditions;
        let has_own_rules = conditions.late.is_some();
        // With a known submission time, the rules have already decided that there is no penalty.
        let is_judged = matches!(standing.lateness, Lateness::InTime | Lateness::Late(..));
        // If the best attempt counts, a late attempt cannot cost the points of an attempt that was
        // on time.
        let is_safe = |attempt: &&Attempt| {
            conditions.attempt == Counting::Best && attempt.late == Some(false)
        };
        let on_time = case.work.attempts.iter().filter(is_safe);
        let on_time = on_time.filter_map(|attempt| attempt.verdict.points).max();
        if is_judged && has_own_rules || on_time >= Some(points) {
            return Cell::earned(points);
        }

        let penalty = (case.graded.platform).penalty(case.student, points, rules, exercise);
        let (topic, what_to_do) = match penalty {
            Some(Penalty::Leaves(left)) => {
                let cost = Points::from(f64::from(points) - f64::from(left));
                return match on_time.filter(|on_time| *on_time >= left) {
                    Some(on_time) => {
                        Cell::earned(on_time).with_remark("the attempt that was on time counts")
                    }
                    None => Cell::earned(left)
                        .with_remark(&format!("after a late penalty of {cost} in Canvas")),
                };
            }
            Some(Penalty::Zero) => (
                Topic::Open,
                "the submission was late, and Canvas shows 0 points; use `correct` to enter the \
                 points that should count",
            ),
            Some(Penalty::Unseen) if !has_own_rules => {
                (Topic::AwaitsCanvas, "no export has shown the grade yet")
            }
            Some(Penalty::Outdated) if !has_own_rules => (
                Topic::AwaitsCanvas,
                "the grade has changed; write it again with --grades and --overwrite",
            ),
            _ => {
                if !is_judged && penalty != Some(Penalty::None) {
                    case.note(
                        notes,
                        Topic::LateWithoutPenalty,
                        &format!("{points} of 100"),
                    );
                }
                return Cell::earned(points);
            }
        };
        case.note(notes, topic, what_to_do);
        Cell::from(Score::Provisional(points.into())).with_remark("before any late penalty")
    }
}

impl Case<'_> {
    fn note(&self, notes: &mut Notes, topic: Topic, text: &str) {
        let name = display_name(&self.student.person);
        notes.add(topic, format!("{name}, {}: {text}", self.graded.name));
    }

    /// Adds the `doubt` to the notes, and keeps the `cell` open if the doubt calls for that.
    fn report(&self, doubt: Doubt, cell: &mut Cell, notes: &mut Notes) {
        let Some(remark) = doubt.remark else {
            let line = format!("{}: {}", self.graded.name, doubt.text);
            return notes.add_once(doubt.topic, line);
        };
        self.note(notes, doubt.topic, &doubt.text);
        cell.score = match cell.score.clone() {
            Score::Earned(percent) | Score::Provisional(percent) => Score::Provisional(percent),
            _ => Score::Open,
        };
        cell.remarks.push(remark);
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
}
