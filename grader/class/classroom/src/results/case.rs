//! Calculates one student's points in one exercise, and finds the doubts about them.

use gradebook::calculation::{Calculation, Lateness};
use gradebook::rules::{COURSE_MAXIMUM, Conditions, Counting};
use gradebook::standing::{calculate, end_of_time, is_open, lateness_of};
use gradebook::{
    Attempt, Basis, Closing, Correction, Pending, PlatformGrade, Rules, Standing, Student, Ungraded,
};
use jiff::Timestamp;
use verdict::score::Points;

use super::{Closed, Entry};
use crate::deadlines::Deadlines;
use crate::doubt::Kind;
use crate::graded::{Graded, Penalty};
use crate::message::{local_time, truncate};

/// A doubt's kind, and its particulars.
pub(super) type Finding = (Kind, String);

/// One student in one exercise.
pub(super) struct Case<'a> {
    pub(super) rules: &'a Rules,
    pub(super) student: &'a Student,
    pub(super) graded: &'a Graded<'a>,
    /// The student's attempts, with their marks by hand.
    pub(super) attempts: Vec<Attempt>,
    /// The student's deadline, with the late days that earlier exercises have left.
    pub(super) conditions: Conditions,
    /// Whether earlier exercises have used any of the late days.
    pub(super) has_fewer_late_days: bool,
    pub(super) correction: Option<&'a Correction>,
    /// What Canvas has made of a late submission that the rules cannot judge.
    pub(super) penalty: Option<Penalty>,
    pub(super) calculation: Calculation,
}

impl<'a> Case<'a> {
    /// Calculates the points, after earlier exercises have `used` this many late days. Bonus work,
    /// which gets none, passes `None`.
    pub(super) fn new(
        rules: &'a Rules,
        graded: &'a Graded<'a>,
        student: &'a Student,
        deadlines: &Deadlines<'_>,
        used: Option<u32>,
    ) -> Self {
        let key = student.key;
        let mut attempts = graded.attempts.get(&key).cloned().unwrap_or_default();
        let names = deadlines.names(student, graded.enrolments.get(&key), &attempts);
        let mut conditions =
            deadlines.conditions(graded.name(), &names, graded.extended_until(key));
        conditions.late_days = used.map_or(0, |used| conditions.late_days.saturating_sub(used));
        graded.assessed.apply(key, &mut attempts, &mut conditions);

        let mut case = Self {
            calculation: calculate(&attempts, &conditions),
            correction: graded.corrections.get(&key),
            has_fewer_late_days: used > Some(0),
            penalty: None,
            rules,
            student,
            graded,
            attempts,
            conditions,
        };
        case.penalty = case.canvas_penalty();
        if let Some(Penalty::Leaves(left)) = case.penalty {
            // The student keeps at least the points of an attempt that was on time.
            let left = left.max(case.on_time_points().unwrap_or_default());
            case.calculation = case.calculation.with_platform_penalty(left);
        }
        case.calculation = case.calculation.with_correction(case.correction);
        case
    }

    /// Attaches the `doubts` about the grade, and adds the one that holds back only the final mark.
    pub(super) fn into_entry(
        self,
        mut doubts: Vec<Finding>,
        has_left: bool,
        is_excused: bool,
    ) -> Entry {
        let closing = self.closing();
        let closed = self.closed(&closing);
        if has_left || is_excused {
            // These points matter to no mark, but half a grade is still no grade.
            doubts.retain(|(kind, _)| matches!(kind, Kind::NotMarked | Kind::NotChecked));
        } else {
            doubts.extend(
                self.not_graded()
                    .or_else(|| self.awaits_platform())
                    .or_else(|| not_closed(&closed, &closing)),
            );
        }
        Entry {
            student: self.student.clone(),
            end_of_time: self.end_of_time(),
            may_be_hidden: self.graded.may_hide(self.student),
            pending: self.pending().first().cloned(),
            loss: self.loss().filter(|_| self.correction.is_none()),
            marking: self.marking(),
            basis: self.basis(),
            calculation: self.calculation,
            conditions: self.conditions,
            doubts,
            closed,
            closing,
            has_left,
            is_excused,
        }
    }

    fn end_of_time(&self) -> Option<Timestamp> {
        end_of_time(&self.conditions).or(self.graded.extended_until(self.student.key))
    }

    pub(super) fn standing(&self) -> Option<&Standing> {
        self.calculation.standing.as_deref()
    }

    /// Returns the points that the student has earned without a correction.
    pub(super) fn earned(&self) -> Points {
        self.calculation.earned().unwrap_or_default()
    }

    /// Returns the doubts about the grade, apart from those that the rules cause.
    pub(super) fn doubts(&self) -> Vec<Finding> {
        let mut doubts = Vec::new();
        if self.graded.has_other_selection {
            let detail = "`branch`, [git.counts] or [choose] has changed";
            doubts.push((Kind::GradeAgain, detail.to_owned()));
        }
        doubts.extend(self.correction.and_then(|it| self.overtaken(it)));
        // A correction with a sign builds on the student's own points, and so settles no doubt.
        if let Some(Correction { basis, .. }) = self.correction.filter(|it| !it.is_relative) {
            let unseen = self.submission_without_verdict();
            doubts.extend(unseen.filter(|(_, it)| Some(it) != basis.ungraded.as_ref()));
            let unseen = self.better_push();
            doubts.extend(unseen.filter(|(_, it)| Some(it) != basis.better_push.as_ref()));
        } else {
            doubts.extend(self.pending().iter().filter_map(|it| self.ungraded(it)));
            doubts.extend(self.better_push());
            doubts.extend(self.old_tests());
            doubts.extend(self.unknown_time().or_else(|| self.unknown_order()));
            doubts.extend(self.other_deadline());
        }
        doubts.extend(self.unmarked());
        doubts.extend(self.checks());
        doubts.extend(self.other_grade_on_platform());
        doubts.dedup();
        doubts
    }

    /// Returns the doubts about the required checks. A correction does not waive a check, and
    /// overrules only a failure that the instructor could see.
    fn checks(&self) -> Vec<Finding> {
        let mut doubts = Vec::new();
        if self.attempts.is_empty() && self.correction.is_none() {
            return doubts;
        }
        let assessed = &self.graded.assessed;
        for check in &self.conditions.checks {
            if !self.attempts.is_empty() {
                doubts.extend(assessed.unchecked(self.student.key, check));
            }
            if !check.is_failed() {
                continue;
            }
            match self.correction {
                // A row with a mistyped id may be this student's second try.
                None => {
                    let rows = assessed.stray_results(check).iter();
                    doubts.extend(rows.map(|row| (Kind::UnknownRow, row.clone())));
                }
                Some(Correction { points, basis, .. })
                    if *points > Points::whole(check.cap)
                        && !basis.failed_checks.contains(&check.name) =>
                {
                    let detail =
                        format!("corrected to {points}, but has not passed `{}`", check.name);
                    doubts.push((Kind::Overtaken, detail));
                }
                Some(_) => {}
            }
        }
        doubts
    }

    /// Returns whether the points depend on how many late days earlier exercises have left.
    pub(super) fn needs_late_days(&self) -> bool {
        let is_late =
            |it: &Attempt| matches!(lateness_of(it, &self.conditions), Lateness::Late(..));
        self.correction.is_none()
            && (self.conditions.late_days > 0 || self.has_fewer_late_days)
            && self.attempts.iter().any(is_late)
    }

    /// Returns whether another submission could change the points.
    pub(super) fn can_change(&self) -> bool {
        self.conditions.attempt == Counting::Last
            || self.calculation.points() < Points::from(COURSE_MAXIMUM)
    }

    /// Returns whether the points rest on an attempt that `is_suspect`. If the best attempt counts,
    /// they do not when another one earns as much.
    pub(super) fn rests_on(&self, is_suspect: impl Fn(&Attempt) -> bool) -> bool {
        if !self.standing().is_some_and(|it| is_suspect(&it.attempt)) {
            return false;
        }
        let mut others = self.attempts.clone();
        others.retain(|attempt| !is_suspect(attempt));
        self.conditions.attempt == Counting::Last
            || calculate(&others, &self.conditions).points() != self.earned()
    }

    /// Returns what a correction would overrule now.
    fn basis(&self) -> Basis {
        let failed = self.conditions.checks.iter().filter(|it| it.is_failed());
        Basis {
            failed_checks: failed.map(|check| check.name.clone()).collect(),
            // Canvas's penalty does not apply to corrected points.
            earned: calculate(&self.attempts, &self.conditions).points(),
            on_platform: self.graded.platform.shown(self.student),
            ungraded: self.submission_without_verdict().map(|(_, detail)| detail),
            better_push: self.better_push().map(|(_, detail)| detail),
        }
    }

    fn overtaken(&self, correction: &Correction) -> Option<Finding> {
        let before = correction.basis.earned;
        let now = self.earned();
        (now != before && (correction.is_relative || now > correction.points)).then(|| {
            let points = correction.points;
            let detail = format!("corrected from {before} to {points}, but has now earned {now}");
            (Kind::Overtaken, detail)
        })
    }

    pub(super) fn pending(&self) -> &[Pending] {
        let pending = self.graded.ungraded.get(&self.student.key);
        pending.map_or(&[], Vec::as_slice)
    }

    /// Returns whether a push that was made `since` that time could change the points, or save late
    /// days.
    fn depends_on_push(&self, since: Option<Timestamp>) -> bool {
        self.standing().is_none_or(|it| {
            (self.can_change() || it.late_days > 0)
                && since.is_none_or(|time| is_open(time, &self.conditions))
        })
    }

    /// Detects a submission that is known to be the student's, but has no verdict.
    fn submission_without_verdict(&self) -> Option<Finding> {
        let mut doubts = self.pending().iter().filter_map(|it| self.ungraded(it));
        doubts.find(|(kind, _)| {
            matches!(
                kind,
                Kind::NoVerdict | Kind::UnreadPush | Kind::NotInDownload
            )
        })
    }

    fn ungraded(&self, pending: &Pending) -> Option<Finding> {
        // Another download may have had this submission, or a later one.
        let last_time = self
            .attempts
            .iter()
            .flat_map(|it| it.times.last())
            .max()
            .copied();
        let last_upload = self.attempts.iter().filter_map(|it| it.upload_number).max();
        let is_replaced = pending.submitted_at.is_some() && last_time > pending.submitted_at
            || pending.upload_number.is_some() && last_upload > pending.upload_number;
        let is_downloaded = !self.attempts.is_empty() && last_time >= pending.submitted_at;

        let kind = match pending.reason {
            Ungraded::NoVerdict if !is_replaced => Kind::NoVerdict,
            Ungraded::UnreadPush if self.depends_on_push(pending.submitted_at) => Kind::UnreadPush,
            Ungraded::NotInDownload if self.can_change() && !is_downloaded => {
                let time = pending
                    .submitted_at
                    .map(|it| local_time(it, &self.rules.zone()));
                let when = time.map_or(String::new(), |time| format!(" on {time}"));
                let detail = format!("submitted{when}, according to the roster");
                return Some((Kind::NotInDownload, detail));
            }
            Ungraded::OtherShard => Kind::OtherShard,
            Ungraded::OtherOwner => Kind::OtherOwner,
            Ungraded::MaybeUnidentified if self.can_change() => Kind::Unidentified,
            // Once the assignment is known, the platform's grades are compared with ours.
            Ungraded::GradedOnPlatform
                if self.attempts.is_empty() && !self.graded.platform.is_known() =>
            {
                let detail = "the worksheet has points, but there is no submission to grade";
                return Some((Kind::OnPlatform, detail.to_owned()));
            }
            // With full points, the version of a submission cannot have cost anything.
            Ungraded::GradedAsOtherVersion | Ungraded::ForOtherVersion
                if self.earned() < Points::from(COURSE_MAXIMUM) =>
            {
                Kind::OtherVersion
            }
            _ => return None,
        };
        Some((kind, pending.detail.clone()))
    }

    fn old_tests(&self) -> Option<Finding> {
        let attempt = &self.standing()?.attempt;
        if let Some(reason) = self.graded.outdated_because {
            return Some((Kind::GradeAgain, reason.to_owned()));
        }
        let is_outdated = |attempt: &Attempt| self.graded.is_outdated(attempt);
        // Newer tests could raise even 0 points, unless the student has a newer attempt too.
        (self.attempts.iter().all(is_outdated) || self.rests_on(is_outdated)).then(|| {
            let label = truncate(&attempt.verdict.submission);
            let detail = format!(
                "attempt {}, `{label}`, ran with earlier tests",
                attempt.number
            );
            (Kind::GradeAgain, detail)
        })
    }

    /// Returns the platform's differing grade, unless a correction has overruled it.
    pub(super) fn on_platform(&self) -> Option<PlatformGrade> {
        let shown = self.graded.platform.shown(self.student)?;
        let overruled = self.correction.and_then(|it| it.basis.on_platform);
        (overruled != Some(shown)).then_some(shown)
    }

    fn other_grade_on_platform(&self) -> Option<Finding> {
        let there = match (self.penalty, self.on_platform()) {
            (Some(Penalty::Leaves(_)), _) => return None,
            (Some(Penalty::Zero), _) => Points::ZERO,
            (_, Some(PlatformGrade::Points(there))) => there,
            _ => return None,
        };
        let here = self.calculation.points();
        let scale = self.graded.scale;
        let rounded = Points::from(scale.of(here.into()) / scale.maximum * COURSE_MAXIMUM);
        (there != here && there != rounded).then(|| {
            let detail = format!("{there} of 100 on the platform, {here} in the gradebook");
            (Kind::OnPlatform, detail)
        })
    }

    /// Detects an exercise that has not been graded, or not for this student.
    fn not_graded(&self) -> Option<Finding> {
        let advice = match self.correction {
            Some(_) => return None,
            None if self.graded.enrolments.is_empty() => {
                "grade it, or remove it from the scheme if no student has submitted it"
            }
            None if self.graded.knows(self.student.key) => return None,
            None => "grade it with a roster that lists them, excuse them, or add them to `left`",
        };
        Some((Kind::NotGraded, advice.to_owned()))
    }

    /// Detects an excuse that only the platform has, or a penalty that Canvas may still deduct.
    fn awaits_platform(&self) -> Option<Finding> {
        // Missing work may be excused in a column that has not been identified.
        let may_be_excused = self.calculation.result().is_none()
            && !self.graded.platform.is_known()
            && self
                .pending()
                .iter()
                .any(|it| it.reason == Ungraded::MaybeExcused);
        let (kind, detail) = match self.penalty {
            _ if self.on_platform() == Some(PlatformGrade::Excused) => {
                (Kind::ExcusedOnPlatform, "")
            }
            _ if may_be_excused => (
                Kind::ExcusedOnPlatform,
                "the export excuses them from an assignment that may be this one",
            ),
            _ if self.conditions.late.is_some() => return None,
            Some(Penalty::Unseen) => (Kind::AwaitsCanvas, "no export has shown the grade yet"),
            Some(Penalty::Outdated) => (
                Kind::AwaitsCanvas,
                "the grade has changed; write the upload again with --overwrite",
            ),
            _ => return None,
        };
        Some((kind, detail.to_owned()))
    }

    /// Returns what closing the exercise would record now.
    fn closing(&self) -> Closing {
        let hides_loss = self.correction.is_some() && self.loss().is_some();
        let Some(Standing { attempt, .. }) = self.standing() else {
            return Closing {
                hides_loss,
                ..Closing::default()
            };
        };
        let unmarked = attempt.marks.iter().filter(|it| it.points.is_none());
        let unchecked = self
            .conditions
            .checks
            .iter()
            .filter(|it| it.result.is_none());
        Closing {
            at: None,
            hides_loss,
            earned: self.calculation.earned(),
            content: Some(attempt.content.clone()),
            unmarked: unmarked.map(|mark| mark.criterion.name.clone()).collect(),
            unchecked: unchecked.map(|check| check.name.clone()).collect(),
        }
    }

    /// Compares the result as it is `now` with the one that the instructor has closed.
    fn closed(&self, now: &Closing) -> Closed {
        let Some(then) = self.graded.closings.get(&self.student.key) else {
            return Closed::No;
        };
        if self.correction.is_some() {
            return Closed::Yes;
        }
        if then.hides_loss {
            return Closed::Reopened(then.clone());
        }
        // An extension that came later may let the student submit again.
        if self.can_change() && then.at.is_some_and(|at| self.end_of_time() > Some(at)) {
            return Closed::Reopened(then.clone());
        }
        let mut completed = Closing {
            at: then.at,
            ..now.clone()
        };
        if *then == completed {
            return Closed::Yes;
        }

        // Leave out whatever has been filled in since.
        let mut attempts = self.attempts.clone();
        let counted = attempts
            .iter_mut()
            .filter(|it| Some(&it.content) == then.content.as_ref());
        for mark in counted.flat_map(|attempt| &mut attempt.marks) {
            if then.unmarked.contains(&mark.criterion.name) {
                mark.points = None;
            }
        }
        let mut conditions = self.conditions.clone();
        for check in &mut conditions.checks {
            if then.unchecked.contains(&check.name) {
                check.result = None;
            }
        }
        let has_gaps = !then.unmarked.is_empty() || !then.unchecked.is_empty();
        let is_completed = has_gaps && calculate(&attempts, &conditions).earned() == then.earned;
        if now.earned != then.earned && !is_completed {
            return Closed::Reopened(then.clone());
        }

        // From now on, a change to what has been filled in reopens the exercise.
        completed
            .unmarked
            .retain(|name| then.unmarked.contains(name));
        completed
            .unchecked
            .retain(|name| then.unchecked.contains(name));
        Closed::Completed(completed)
    }
}

fn not_closed(closed: &Closed, now: &Closing) -> Option<Finding> {
    let describe = |closing: &Closing| match closing.earned {
        Some(points) => format!("{points} points"),
        None => "no submission".to_owned(),
    };
    let detail = match closed {
        Closed::Yes | Closed::Completed(_) => return None,
        Closed::No => String::new(),
        Closed::Reopened(then) if then.hides_loss => {
            "closed with a correction that has been withdrawn".to_owned()
        }
        Closed::Reopened(then) if then.earned == now.earned => {
            "has been given more time since it was closed".to_owned()
        }
        Closed::Reopened(then) => format!(
            "closed with {}, but now has {}",
            describe(then),
            describe(now)
        ),
    };
    Some((Kind::NotClosed, detail))
}
