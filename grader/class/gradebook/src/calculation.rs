//! Calculates a grade step by step. Every output takes its points, and its explanation, from here.

use jiff::SignedDuration;
use verdict::score::Points;

use crate::attempts::Attempt;
use crate::check::Check;
use crate::corrections::Correction;
use crate::worth::HandMark;

/// Whether an attempt met its deadline.
#[derive(Debug, Clone, Copy, PartialEq)]
pub enum Lateness {
    /// There is no deadline.
    NoDeadline,
    /// The attempt was on time, or within the grace period.
    InTime,
    /// There is a deadline, but the submission time is unknown.
    TimeUnknown,
    /// The platform marks the attempt as late, but the class has no late policy.
    LateWithoutRules,
    /// The platform marks the attempt as late without saying by how much, so there is no penalty.
    LateByUnknown,
    /// The attempt was late by this duration, and has this penalty.
    Late(SignedDuration, Points),
    /// The attempt was late by this duration, and submissions had closed.
    Closed(SignedDuration),
}

/// The attempt that counts for a student, and how it relates to their others.
#[derive(Debug, Clone)]
pub struct Standing {
    /// The attempt that counts.
    pub attempt: Attempt,
    /// The most recent attempt, which is not always the one that counts.
    pub latest: Attempt,
    /// The attempts that a student may expect to count instead: the most recent one, and the one with
    /// the most points from the tests.
    pub passed_over: Vec<PassedOver>,
    /// How many attempts there are.
    pub attempts: usize,
    /// Whether and how the deadline changed the points.
    pub lateness: Lateness,
    /// How many of the term's late days the attempt took.
    pub late_days: u32,
}

/// An attempt that does not count.
#[derive(Debug, Clone)]
pub struct PassedOver {
    /// The attempt.
    pub attempt: Attempt,
    /// How late it was.
    pub lateness: Lateness,
    /// What it would be worth with the marks that it has, before any checks.
    pub calculation: Calculation,
}

/// One step of a [`Calculation`].
#[derive(Debug, Clone, PartialEq)]
pub enum Step {
    /// The tests give their share of the points.
    Tests {
        /// The tests' score out of 100, before any cap.
        score: Points,
        /// How many of the 100 points the criteria that are marked by hand leave to the tests.
        share: u32,
    },
    /// A mark by hand is added.
    ByHand(HandMark),
    /// The cap for an essential rule lowers the sum.
    Cap,
    /// The attempt was late, which may cost points.
    Late(Lateness),
    /// The exercise requires this check.
    Check(Check),
    /// Canvas's late policy has lowered the points after they were uploaded.
    PlatformPenalty,
    /// The instructor has replaced the result of the earlier steps.
    Correction(Correction),
}

/// How a student's points for an exercise came about. It has only the steps that apply.
#[derive(Debug, Clone, Default)]
pub struct Calculation {
    /// The attempt that counts, or `None` if the student has none.
    pub standing: Option<Box<Standing>>,
    /// Each step, with the points after it.
    steps: Vec<(Step, Points)>,
}

impl Calculation {
    /// Adds up what an `attempt` is worth with these `marks`, if it is on time.
    pub fn new(attempt: &Attempt, marks: &[HandMark]) -> Self {
        let mut calculation = Self::default();
        let score = attempt.cap.map(|cap| cap.uncapped);
        let score = score.or(attempt.verdict.points).unwrap_or_default();
        let share = 100 - marks.iter().map(|mark| mark.criterion.points).sum::<u32>();
        calculation.add(Step::Tests { score, share }, score.percent(share));

        for mark in marks {
            let sum = calculation.points() + mark.points.unwrap_or_default();
            calculation.add(Step::ByHand(mark.clone()), sum);
        }
        if let Some(cap) = attempt.cap
            && cap.at_most < calculation.points()
        {
            calculation.add(Step::Cap, cap.at_most);
        }
        calculation
    }

    /// Deducts the late penalty, as far as there are points to deduct it from.
    pub(crate) fn with_lateness(mut self, lateness: Lateness) -> Self {
        let left = match lateness {
            Lateness::NoDeadline | Lateness::InTime | Lateness::TimeUnknown => return self,
            Lateness::LateByUnknown | Lateness::LateWithoutRules => self.points(),
            Lateness::Late(_, cost) => difference(self.points(), cost),
            Lateness::Closed(_) => Points::ZERO,
        };
        self.add(Step::Late(lateness), left);
        self
    }

    /// Limits the points to the cap of each check that the student has failed.
    pub fn with_checks(mut self, checks: &[Check]) -> Self {
        for check in checks {
            let mut points = self.points();
            if check.is_failed() {
                points = points.min(Points::whole(check.cap));
            }
            self.add(Step::Check(check.clone()), points);
        }
        self
    }

    /// Lowers the points to what the platform's late policy has `left` of them.
    pub fn with_platform_penalty(mut self, left: Points) -> Self {
        self.add(Step::PlatformPenalty, left.min(self.points()));
        self
    }

    /// Replaces the points with those of the `correction`, if there is one.
    pub fn with_correction(mut self, correction: Option<&Correction>) -> Self {
        if let Some(correction) = correction {
            self.add(Step::Correction(correction.clone()), correction.points);
        }
        self
    }

    fn add(&mut self, step: Step, points: Points) {
        self.steps.push((step, points));
    }

    /// Returns the result, out of 100. A mark that has not been entered adds nothing to it.
    pub fn points(&self) -> Points {
        let last = self.steps.last();
        last.map_or(Points::ZERO, |(_, points)| *points)
    }

    /// Returns the points, or `None` if there is neither an attempt nor a correction.
    pub fn result(&self) -> Option<Points> {
        self.steps.last().map(|(_, points)| *points)
    }

    /// Returns the points without a correction, or `None` if there is no attempt.
    pub fn earned(&self) -> Option<Points> {
        self.without(|step| matches!(step, Step::Correction(_)))
    }

    /// Returns the points to upload. The platform deducts its own penalty from them.
    pub fn for_upload(&self) -> Option<Points> {
        self.without(|step| *step == Step::PlatformPenalty)
    }

    fn without(&self, is_last_step: impl Fn(&Step) -> bool) -> Option<Points> {
        let step = self.steps.iter().rfind(|(step, _)| !is_last_step(step));
        step.map(|(_, points)| *points)
    }

    /// Returns the instructor's correction, if there is one.
    pub fn correction(&self) -> Option<&Correction> {
        match self.steps.last() {
            Some((Step::Correction(correction), _)) => Some(correction),
            _ => None,
        }
    }

    /// Returns the lowest cap on the points, whether or not they reach it.
    pub fn cap(&self) -> Option<Points> {
        let of_checks = self.steps.iter().filter_map(|(step, _)| match step {
            Step::Check(check) if check.is_failed() => Some(Points::whole(check.cap)),
            _ => None,
        });
        let of_tests = self.standing.as_ref().and_then(|it| it.attempt.cap);
        of_checks.chain(of_tests.map(|cap| cap.at_most)).min()
    }

    /// Returns how many of the term's late days the attempt that counts has taken.
    pub fn late_days(&self) -> u32 {
        self.standing.as_ref().map_or(0, |it| it.late_days)
    }

    /// Returns each step with the points before and after it.
    pub fn steps(&self) -> impl Iterator<Item = (&Step, Points, Points)> {
        self.steps
            .iter()
            .scan(Points::ZERO, |points, (step, after)| {
                Some((step, std::mem::replace(points, *after), *after))
            })
    }
}

/// Subtracts `less` from `points`, but stops at 0.
pub fn difference(points: Points, less: Points) -> Points {
    Points::from((f64::from(points) - f64::from(less)).max(0.0))
}
