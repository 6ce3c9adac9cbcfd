//! What time has done to one student's points, and the doubts about that.

use std::cmp::{Ordering, Reverse};

use gradebook::Attempt;
use gradebook::calculation::{Calculation, Lateness, difference};
use gradebook::rules::{Conditions, Counting, end_of_minute};
use gradebook::standing::{calculate, lateness_of};
use gradebook::worth::HandMark;
use verdict::score::Points;

use super::case::{Case, Finding};
use super::loss::{Loss, Submitted};
use crate::doubt::Kind;
use crate::graded::Penalty;
use crate::message::local_time;

impl Case<'_> {
    fn has_penalty(&self) -> bool {
        self.conditions.late.is_some_and(|late| late.has_penalty())
    }

    /// Detects a late penalty that depends on a time which is unknown, or which other code has too.
    pub(super) fn unknown_time(&self) -> Option<Finding> {
        let standing = self.standing()?;
        let has_deadline = self.conditions.due.is_some();
        // Being late costs a first attempt without points nothing.
        let has_stake = self.earned() > Points::ZERO || standing.attempts > 1;
        // One of the versions that share a time really has it. If they earn the same, any will do.
        let mut sharing = self.attempts.iter().filter(|it| it.is_time_reused);
        let are_equal = self.conditions.attempt == Counting::Best
            && sharing.all(|attempt| {
                let alone = calculate(std::slice::from_ref(attempt), &self.conditions);
                alone.points() == self.earned() && alone.late_days() == standing.late_days
            });
        let is_suspect = |attempt: &Attempt| {
            let lateness = lateness_of(attempt, &self.conditions);
            matches!(lateness, Lateness::TimeUnknown | Lateness::LateByUnknown)
                || attempt.is_time_reused && has_deadline && !are_equal
        };
        if !self.has_penalty()
            || !has_stake
            || self.rules.assumes_on_time(self.graded.name())
            || matches!(self.penalty, Some(Penalty::Leaves(_)))
            || !self.rests_on(is_suspect)
        {
            return None;
        }
        let (kind, detail) = match standing.lateness {
            Lateness::LateByUnknown if !has_deadline => (
                Kind::Setting,
                "the platform calls the submission late, but the exercise has no `due`",
            ),
            Lateness::LateByUnknown => (Kind::UnknownTime, "late by an unknown time"),
            Lateness::TimeUnknown => (Kind::UnknownTime, ""),
            _ => (
                Kind::UnknownTime,
                "two versions of the code have the same time",
            ),
        };
        Some((kind, detail.to_owned()))
    }

    /// Detects that the last attempt counts, but that nothing shows which one that is.
    pub(super) fn unknown_order(&self) -> Option<Finding> {
        let counts = &self.standing()?.attempt;
        let is_ordered = |other: &Attempt| {
            let times = counts.times.last().zip(other.times.last());
            let numbers = counts.upload_number.zip(other.upload_number);
            times.is_some_and(|(one, other)| one != other)
                || numbers.is_some_and(|(one, other)| one != other)
                // The instructor has chosen another folder, or a log has ordered two pushes.
                || times.is_some() && !counts.is_time_reused
        };
        let is_rival = |other: &Attempt| {
            other.content != counts.content
                && !is_ordered(other)
                && calculate(std::slice::from_ref(other), &self.conditions).points()
                    != self.earned()
        };
        let is_unknown = self.conditions.attempt == Counting::Last
            && !self.rules.assumes_on_time(self.graded.name())
            && self.attempts.iter().any(is_rival);
        is_unknown.then(|| {
            (
                Kind::UnknownTime,
                "it is unknown which attempt is the last".to_owned(),
            )
        })
    }

    /// Detects that the platform and the rules disagree on whether work was late.
    pub(super) fn other_deadline(&self) -> Option<Finding> {
        let standing = self.standing()?;
        let due = end_of_minute(self.conditions.due.as_ref()?).timestamp();
        let of_class = end_of_minute(&self.rules.due(self.graded.name())?).timestamp();
        let format = |time| local_time(time, &self.rules.zone());
        if !self.has_penalty() {
            return None;
        }

        // An extension or a grace period explains why only the platform calls work late.
        if let Some(time) = standing.attempt.handed_in_at
            && time <= of_class
            && due == of_class
            && standing.attempt.late == Some(true)
            && standing.attempt.commit.is_none()
        {
            let detail = format!(
                "submitted on {}, which the platform calls late, but due on {}",
                format(time),
                format(due)
            );
            return Some((Kind::OtherDeadline, detail));
        }

        // A platform without a deadline calls all work on time.
        if !self.rules.is_due_on_platform(self.graded.name()) {
            return None;
        }
        let is_contradicted = |it: &Attempt| it.late == Some(false) && it.handed_in_at > Some(due);
        let time = self
            .attempts
            .iter()
            .find(|it| is_contradicted(it))?
            .handed_in_at?;
        let mut on_time = self.attempts.clone();
        for attempt in on_time.iter_mut().filter(|it| is_contradicted(it)) {
            attempt.handed_in_at = Some(due);
        }
        let other = calculate(&on_time, &self.conditions);
        (other.points() != self.earned() || other.late_days() != standing.late_days).then(|| {
            let detail = format!(
                "submitted on {}, which the platform calls on time, but due on {}",
                format(time),
                format(due)
            );
            (Kind::OtherDeadline, detail)
        })
    }

    /// Detects a push that does not count, but would earn more or use fewer late days if it did.
    pub(super) fn better_push(&self) -> Option<Finding> {
        let pushes = self.graded.uncounted.get(&self.student.key)?;
        // Markers have not read it, so all attempts are compared as if they had full marks.
        let criteria = self.rules.by_hand(self.graded.name());
        let worth = |attempt: &Attempt| {
            let mut attempt = attempt.clone();
            attempt.marks = criteria.iter().map(HandMark::full).collect();
            let calculation = calculate(&[attempt], &self.conditions);
            (calculation.points(), Reverse(calculation.late_days()))
        };
        let now = self
            .standing()
            .map_or_else(Default::default, |it| worth(&it.attempt));
        // A document that no attempt has may earn better marks, unless the one that counts is newer.
        let has_new_document = |push: &Attempt| {
            let counts = self
                .standing()
                .map(|it| &it.attempt)
                .filter(|it| !it.documents().is_empty());
            !push.documents().is_empty()
                && self
                    .attempts
                    .iter()
                    .all(|it| it.documents() != push.documents())
                && counts.is_none_or(|it| {
                    push.handed_in_at.is_none() || push.handed_in_at > it.handed_in_at
                })
        };
        let is_better = |push: &Attempt| match worth(push).cmp(&now) {
            Ordering::Less => false,
            Ordering::Equal => now.0 > Points::ZERO && has_new_document(push),
            Ordering::Greater => push.verdict.points > Some(Points::ZERO) || has_new_document(push),
        };
        let better = pushes.iter().filter(|(push, _)| is_better(push));
        let (best, detail) = better.max_by_key(|(push, _)| worth(push))?;

        let points = best.verdict.points.unwrap_or_default();
        let document = if has_new_document(best) {
            ", and a new document,"
        } else {
            ""
        };
        let when = best
            .handed_in_at
            .map(|time| local_time(time, &self.rules.zone()));
        let when = when.map_or(String::new(), |time| format!(" on {time}"));
        let text = format!(
            "work with {points} points in the tests{document} was pushed{when}, but {detail}"
        );
        Some((Kind::UnreadPush, text))
    }

    /// Returns the points of the best attempt that was on time, if the best attempt counts.
    pub(super) fn on_time_points(&self) -> Option<Points> {
        if self.conditions.attempt != Counting::Best {
            return None;
        }
        let on_time = self
            .attempts
            .iter()
            .filter(|it| it.late == Some(false) && it.is_marked());
        let checks = &self.conditions.checks;
        on_time
            .map(|it| Calculation::new(it, &it.marks).with_checks(checks).points())
            .max()
    }

    /// Returns what Canvas's late policy has done to a late submission that the rules cannot judge.
    pub(super) fn canvas_penalty(&self) -> Option<Penalty> {
        let standing = self.standing()?;
        let points = self.earned();
        let is_judged = self.conditions.late.is_some()
            && matches!(
                standing.lateness,
                Lateness::InTime | Lateness::Late(..) | Lateness::Closed(_)
            );
        if self.correction.is_some()
            || standing.latest.late != Some(true)
            || points == Points::ZERO
            || is_judged
            || self.on_time_points() >= Some(points)
        {
            return None;
        }
        let platform = &self.graded.platform;
        platform.penalty(self.student, points, self.rules, self.graded.name())
    }

    /// Returns what the student has lost through absence or time, before any correction.
    pub(super) fn loss(&self) -> Option<Loss> {
        if self.attempts.is_empty() {
            return Some(Loss::Absent);
        }
        let without_deadline = Conditions {
            due: None,
            ..self.conditions.clone()
        };
        let points = difference(
            calculate(&self.attempts, &without_deadline).points(),
            self.earned(),
        );
        (points > Points::ZERO).then(|| Loss::Late {
            points,
            attempts: self.attempts.iter().map(Submitted::from).collect(),
        })
    }
}
