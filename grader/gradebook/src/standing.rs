//! From what happened and the rules of the class to the points that count. Pure arithmetic.

use grader::score::{Points, Verdict};
use jiff::{SignedDuration, Timestamp, ToSpan, Zoned};

use crate::attempts::Attempt;
use crate::corrections::Correction;
use crate::rules::{COURSE_MAXIMUM, Conditions, Counting, Late, end_of_minute};

/// Where a student stands in one exercise.
#[derive(Debug, Clone)]
pub struct Standing {
    /// The points that count, of 100.
    pub points: Points,
    /// Whether they reach the passing score.
    pub passed: bool,
    /// The attempt that counts.
    pub attempt: Attempt,
    /// The last attempt, which may be another one.
    pub latest: Attempt,
    /// How many attempts there are.
    pub attempts: usize,
    /// Whether and how the deadline changed the points.
    pub lateness: Lateness,
    /// The same for the last attempt.
    pub latest_lateness: Lateness,
    /// How many of the term's late days the attempt took.
    pub late_days: u32,
    /// The instructor's correction, if there is one.
    pub correction: Option<Correction>,
}

/// How an attempt stands to its deadline.
#[derive(Debug, Clone, Copy, PartialEq)]
pub enum Lateness {
    /// There is no deadline.
    NoDeadline,
    /// It came in time.
    InTime,
    /// There is a deadline, but nothing says when it was handed in.
    TimeUnknown,
    /// The platform calls it late, and no rule says what that costs.
    LateWithoutRules,
    /// The platform calls it late without saying by how much; nothing is taken off.
    LateByUnknown,
    /// It was late by this time, which cost these points.
    Late(SignedDuration, Points),
    /// It came when nothing was accepted any more.
    Closed(SignedDuration),
}

/// Where somebody stands with these attempts, whose verdicts are those of today's weights.
///
/// Nothing without an attempt.
#[must_use]
pub fn standing(
    attempts: &[Attempt],
    conditions: &Conditions,
    correction: Option<&Correction>,
) -> Option<Standing> {
    let latest = attempts
        .iter()
        .max_by_key(|attempt| last(attempt, |_| true))?;
    let judged = attempts.iter().map(|attempt| {
        let lateness = lateness_of(attempt, conditions);
        (
            attempt,
            lateness,
            after_lateness(&attempt.verdict, lateness),
        )
    });
    let (attempt, lateness, earned) = match conditions.attempt {
        // Of equals the first: it took no more than that.
        Counting::Best => judged.rev().max_by_key(|(_, _, points)| *points),
        // What came after closing replaces nothing.
        Counting::Last => judged.max_by_key(|(attempt, lateness, _)| {
            let is_accepted = !matches!(lateness, Lateness::Closed(_));
            let is_open = |time| is_open(time, attempt, conditions);
            (is_accepted, last(attempt, is_open))
        }),
    }?;
    let points = correction.map_or(earned, |correction| correction.points);
    Some(Standing {
        points,
        passed: points.reaches(attempt.verdict.passing_score),
        attempt: attempt.clone(),
        latest: latest.clone(),
        latest_lateness: lateness_of(latest, conditions),
        attempts: attempts.len(),
        lateness,
        late_days: late_days_used(attempt, lateness, conditions),
        correction: correction.cloned(),
    })
}

/// The last moment at which a further hand-in can change a student's points, if there is a deadline and anything to change.
///
/// `points` are those of the attempt that counts so far, and `extended_until` is what the platform has granted. Where
/// hand-ins never close, the time ends when the late penalty stops growing.
#[must_use]
pub fn open_until(
    conditions: &Conditions,
    extended_until: Option<Timestamp>,
    points: Option<Points>,
) -> Option<Timestamp> {
    let to_gain = match (conditions.attempt, points) {
        // Any hand-in replaces the last one, also for the worse.
        (Counting::Last, Some(_)) => f64::INFINITY,
        _ => COURSE_MAXIMUM - f64::from(points.unwrap_or_default()),
    };
    if to_gain <= 0.0 {
        return None;
    }
    let Some(due) = &conditions.due else {
        return extended_until;
    };
    let late = conditions.late.unwrap_or_default();
    let largest_penalty = late.at_most.unwrap_or(COURSE_MAXIMUM);
    let while_penalty_is_below = |points: f64| {
        let days = if late.per_day > 0.0 {
            // A binary fraction may exceed a whole number of days by some billionths.
            (points / late.per_day - 1e-9).ceil() - 1.0
        } else {
            0.0
        };
        let days = days.max(0.0) + f64::from(conditions.late_days);
        // No calendar goes further than a million days.
        SignedDuration::from_hours(days.min(1e6) as i64 * 24)
    };
    let span = match late.closes_after {
        Some(closing) if late.per_day == 0.0 || largest_penalty < to_gain => closing,
        Some(closing) => closing.min(while_penalty_is_below(to_gain)),
        None => while_penalty_is_below(to_gain.min(largest_penalty)),
    };
    let due = end_of_minute(&extended(due, extended_until));
    Some(end_of(&due, span.max(late.grace)))
}

/// What makes an attempt the last: the last time that counts; where none is known, that the platform still
/// has it.
fn last(attempt: &Attempt, counts: impl Fn(Timestamp) -> bool) -> (Option<Timestamp>, bool, u32) {
    let mut times = attempt.times.iter().rev().copied();
    let last = times.find(|time| counts(*time)).or(attempt.handed_in_at);
    (last, attempt.is_current, attempt.number)
}

/// Whether hand-ins were still accepted.
fn is_open(time: Timestamp, attempt: &Attempt, conditions: &Conditions) -> bool {
    let closes_after = conditions.late.and_then(|late| late.closes_after);
    conditions
        .due
        .as_ref()
        .zip(closes_after)
        .is_none_or(|(due, span)| {
            time <= end_of(&end_of_minute(&extended(due, attempt.extended_until)), span)
        })
}

fn lateness_of(attempt: &Attempt, conditions: &Conditions) -> Lateness {
    let Some(due) = &conditions.due else {
        return match attempt.late {
            Some(true) if conditions.late.is_some() => Lateness::LateByUnknown,
            Some(true) => Lateness::LateWithoutRules,
            _ => Lateness::NoDeadline,
        };
    };
    let Some(handed_in_at) = attempt.handed_in_at else {
        return match attempt.late {
            Some(true) => Lateness::LateByUnknown,
            Some(false) => Lateness::InTime,
            None => Lateness::TimeUnknown,
        };
    };
    let due = &end_of_minute(&extended(due, attempt.extended_until));
    let by = handed_in_at.duration_since(due.timestamp());
    let late = conditions.late.unwrap_or_default();
    let is_after = |span: SignedDuration| handed_in_at > end_of(due, span);
    if !is_after(late.grace.max(SignedDuration::ZERO)) {
        return Lateness::InTime;
    }
    if late.closes_after.is_some_and(is_after) {
        return Lateness::Closed(by);
    }
    let days = days_begun(due, handed_in_at) - i64::from(conditions.late_days);
    Lateness::Late(by, cost(late, days.max(0), &attempt.verdict))
}

/// The late days that an attempt takes: no more than it was late, and none where being late costs nothing.
fn late_days_used(attempt: &Attempt, lateness: Lateness, conditions: &Conditions) -> u32 {
    let (Lateness::Late(..), Some(due), Some(time)) =
        (lateness, &conditions.due, attempt.handed_in_at)
    else {
        return 0;
    };
    if conditions.late.is_none_or(|late| late.per_day == 0.0) {
        return 0;
    }
    let days = days_begun(&end_of_minute(&extended(due, attempt.extended_until)), time);
    u32::try_from(days)
        .unwrap_or(u32::MAX)
        .min(conditions.late_days)
}

/// The deadline, or the later one that the platform gave.
fn extended(due: &Zoned, extension: Option<Timestamp>) -> Zoned {
    let later = extension.map(|time| time.to_zoned(due.time_zone().clone()));
    later.map_or_else(|| due.clone(), |later| later.max(due.clone()))
}

/// When so much time has passed since `due`: a day ends when the clocks there show the same time again.
fn end_of(due: &Zoned, span: SignedDuration) -> Timestamp {
    let days = span.as_hours() / 24;
    let rest = span.saturating_sub(SignedDuration::from_hours(days * 24));
    let end = due
        .checked_add(days.days())
        .and_then(|end| end.checked_add(rest));
    end.map_or(Timestamp::MAX, |end| end.timestamp())
}

/// How many days have begun since `due`, as the clocks there count them.
fn days_begun(due: &Zoned, time: Timestamp) -> i64 {
    let hours = time.duration_since(due.timestamp()).as_hours();
    // Clocks are put forward and back by less than a day.
    let mut days = (hours / 24 - 1).max(0);
    let ends = |days: i64| {
        due.checked_add(days.days())
            .is_ok_and(|end| end.timestamp() >= time)
    };
    while !ends(days) && days <= hours {
        days += 1;
    }
    days
}

/// What being late for so many days costs.
fn cost(late: Late, days: i64, verdict: &Verdict) -> Points {
    let cost = days as f64 * late.per_day;
    let cost = cost.min(late.at_most.unwrap_or(f64::MAX)).min(100.0);
    let earned = f64::from(verdict.points.unwrap_or_default());
    Points::from(if late.of_earned {
        cost * earned / 100.0
    } else {
        cost
    })
}

fn after_lateness(verdict: &Verdict, lateness: Lateness) -> Points {
    let earned = verdict.points.unwrap_or_default();
    match lateness {
        Lateness::Late(_, cost) => Points::from((f64::from(earned) - f64::from(cost)).max(0.0)),
        Lateness::Closed(_) => Points::ZERO,
        _ => earned,
    }
}
