//! Estimates how far a submission has followed the lesson, by comparing it with the *checkpoints*
//! in `features.json`: the points that the reference earns after each step.

use std::collections::{BTreeMap, BTreeSet};

use course::Step;
use formats::spec::Spec;
use source::Unwritten;

use crate::score::{self, Points, Row, TestResult};

/// A submission's way through the lesson. Steps are given by their index.
pub(super) struct Progress<'a> {
    steps: &'a [Step],
    /// The criteria that count, with the weights that the checkpoints were measured with.
    rows: Vec<Row>,
    unwritten: &'a [Unwritten],
    /// The number of steps up to the last one that the student has visibly worked on.
    reached: usize,
}

impl<'a> Progress<'a> {
    /// Compares the `results` with the `steps`, which were measured with the course's `own_spec`.
    /// `spec` is the one in use, which may leave criteria out.
    pub(super) fn new(
        steps: &'a [Step],
        own_spec: &Spec,
        spec: &Spec,
        unwritten: &'a [Unwritten],
        results: &[TestResult],
    ) -> Self {
        let by_name: BTreeMap<_, _> = results
            .iter()
            .map(|it| (it.name.clone(), it.clone()))
            .collect();
        let mut rows = score::rows(own_spec, &by_name);
        rows.retain(|row| row.tests.iter().any(|test| !spec.leaves_out(&test.name)));
        let mut progress = Self {
            steps,
            rows,
            unwritten,
            reached: 0,
        };
        let last = (0..steps.len()).rfind(|step| progress.is_worked_on(*step));
        progress.reached = last.map_or(0, |step| step + 1);
        progress
    }

    /// Returns the step that a test waits for which ended at a `todo!()` in `function`.
    pub(super) fn step_of_todo(&self, test: &str, function: Option<&Unwritten>) -> Option<usize> {
        let own_step = function.and_then(|function| {
            let mut steps = self.steps.iter();
            steps.position(|step| step.functions.contains(&function.name))
        });
        let open_step = || self.open_steps().find(|step| self.works_on(*step, test));
        // A function that is partly written may have left a case for a later step.
        if function.is_some_and(|function| function.is_stub) {
            own_step.or_else(open_step)
        } else {
            open_step().or(own_step)
        }
    }

    /// Returns the step that a test with a wrong value or a stall waits for, if correct code would
    /// do no better at this point of the lesson.
    pub(super) fn step_of_placeholder(&self, test: &str) -> Option<usize> {
        // Without a stub in a later step, the submission may as well be finished and wrong.
        let mut later = self.reached..self.steps.len();
        let has_stopped = later
            .clone()
            .any(|step| self.is_graded(step) && self.count_stubs(step) > 0);
        let has_placeholders = later
            .clone()
            .any(|step| !self.steps[step].patches.is_empty());

        let last_finished = (0..self.reached).rfind(|step| self.count_stubs(*step) == 0);
        let row = self.row_of(test)?;
        let keeps_up = row.points >= self.expected(row, last_finished.map_or(0, |step| step + 1));
        if has_stopped && has_placeholders && keeps_up {
            later.find(|step| self.works_on(*step, test))
        } else {
            None
        }
    }

    /// Returns the steps that still have points to give, in order.
    pub(super) fn open_steps(&self) -> impl Iterator<Item = usize> {
        (0..self.steps.len()).filter(|&step| {
            if step >= self.reached {
                return self.is_graded(step);
            }
            self.unwritten_in(step).next().is_some() && !self.has_half_the_gain(step)
        })
    }

    /// Returns whether `step` works on the criterion of `test`.
    pub(super) fn works_on(&self, step: usize, test: &str) -> bool {
        let criteria = &self.steps[step].criteria;
        self.row_of(test)
            .is_some_and(|row| criteria.contains(&row.name))
    }

    /// Returns whether the student has visibly worked on `step`.
    ///
    /// A single function proves little, since students often write an easy one early. If a step
    /// only extends earlier functions, its points have to show the work.
    fn is_worked_on(&self, step: usize) -> bool {
        match self.steps[step].functions.len() {
            0 => {
                self.has_half_the_gain(step)
                    && self.sum_after(step, step + 1) > self.sum_after(step, step)
            }
            functions => self.count_stubs(step) * 2 <= functions,
        }
    }

    /// Returns whether the step's criteria earn at least half of what the step adds to them.
    fn has_half_the_gain(&self, step: usize) -> bool {
        let earned: Points = self.rows_of(step).map(|row| row.points).sum();
        earned + earned >= self.sum_after(step, step) + self.sum_after(step, step + 1)
    }

    /// Returns what the criteria of `step` earn together once this many steps are `finished`.
    fn sum_after(&self, step: usize, finished: usize) -> Points {
        self.rows_of(step)
            .map(|row| self.expected(row, finished))
            .sum()
    }

    /// Returns what a criterion earns once this many steps are `finished`.
    fn expected(&self, row: &Row, finished: usize) -> Points {
        if finished == self.steps.len() {
            return Points::whole(row.max);
        }
        let checkpoint = self.steps[..finished].last();
        let earned = checkpoint.and_then(|step| step.earned.get(&row.name));
        earned.map_or(Points::ZERO, |it| Points::share(row.max, it.part, it.whole))
    }

    fn unwritten_in(&self, step: usize) -> impl Iterator<Item = &Unwritten> {
        let functions = &self.steps[step].functions;
        self.unwritten
            .iter()
            .filter(|it| functions.contains(&it.name))
    }

    fn count_stubs(&self, step: usize) -> usize {
        // A type may implement a generic trait several times, with functions of the same name.
        let stubs = self.unwritten_in(step).filter(|function| function.is_stub);
        stubs
            .map(|function| &function.name)
            .collect::<BTreeSet<_>>()
            .len()
    }

    fn is_graded(&self, step: usize) -> bool {
        self.rows_of(step).next().is_some()
    }

    fn rows_of(&self, step: usize) -> impl Iterator<Item = &Row> {
        let criteria = &self.steps[step].criteria;
        self.rows.iter().filter(|row| criteria.contains(&row.name))
    }

    fn row_of(&self, test: &str) -> Option<&Row> {
        self.rows
            .iter()
            .find(|row| row.tests.iter().any(|it| it.name == test))
    }
}
