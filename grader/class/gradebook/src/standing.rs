//! Chooses the attempt that counts, and applies the deadline to it.

use std::cmp::Reverse;

use jiff::{SignedDuration, Span, Timestamp, ZonedDateTime};
use verdict::score::Points;

use crate::attempts::Attempt;
use crate::calculation::{Calculation, Lateness, PassedOver, Standing};
use crate::rules::{Conditions, Counting, Late, end_of_minute};
use crate::worth::HandMark;

/// Chooses the attempt that counts, and calculates its points up to the required checks. The verdicts
/// must already use the current weights.
pub fn calculate(attempts: &[Attempt], conditions: &Conditions) -> Calculation {
    let latest = attempts.iter().max_by_key(|it| recency(it, |_| true));
    let counts = match conditions.attempt {
        Counting::Best => best(attempts, conditions),
        // An attempt after closing does not replace an accepted one.
        Counting::Last => attempts.iter().max_by_key(|attempt| {
            let is_accepted = !matches!(lateness_of(attempt, conditions), Lateness::Closed(_));
            (
                is_accepted,
                recency(attempt, |time| is_open(time, conditions)),
            )
        }),
    };
    let Some((attempt, latest)) = counts.zip(latest) else {
        return Calculation::default();
    };

    let better = attempts
        .iter()
        .filter(|it| it.verdict.points > attempt.verdict.points);
    let mut others: Vec<&Attempt> = better
        .max_by_key(|it| it.verdict.points)
        .into_iter()
        .collect();
    others.push(latest);
    others.dedup_by_key(|other| &other.content);
    others.retain(|other| other.content != attempt.content);
    let passed_over = others.into_iter().map(|other| {
        let (lateness, calculation) = judge(other, &other.marks, conditions);
        PassedOver {
            attempt: other.clone(),
            lateness,
            calculation,
        }
    });

    let (lateness, calculation) = judge(attempt, &attempt.marks, conditions);
    let mut calculation = calculation.with_checks(&conditions.checks);
    calculation.standing = Some(Box::new(Standing {
        attempt: attempt.clone(),
        latest: latest.clone(),
        passed_over: passed_over.collect(),
        attempts: attempts.len(),
        lateness,
        late_days: late_days_used(attempt, lateness, conditions),
    }));
    calculation
}

/// Returns the attempt that is worth the most after its late penalty.
///
/// Markers should not have to read every attempt. One that they have not marked is therefore
/// expected to get the same marks as the last that they have. It is expected to get full marks if
/// there is none, or if it has a document that is newer, or that the marked attempt lacks.
fn best<'a>(attempts: &'a [Attempt], conditions: &Conditions) -> Option<&'a Attempt> {
    let marked = attempts.iter().filter(|attempt| attempt.is_marked());
    let last_marked = marked.max_by_key(|attempt| recency(attempt, |_| true));
    let criteria = attempts.first()?.marks.iter().map(|mark| &mark.criterion);
    let full: Vec<HandMark> = criteria.map(HandMark::full).collect();
    let has_unread_document = |attempt: &Attempt, marked: &Attempt| {
        let [own, of_marked] = [attempt, marked].map(|it| recency(it, |_| true));
        (own > of_marked || marked.documents().is_empty())
            && !["", marked.documents()].contains(&attempt.documents())
    };

    attempts.iter().max_by_key(|attempt| {
        let marks = match last_marked {
            _ if attempt.is_marked() => &attempt.marks,
            Some(marked) if !has_unread_document(attempt, marked) => &marked.marks,
            _ => &full,
        };
        let (lateness, calculation) = judge(attempt, marks, conditions);
        // The tests cannot see that code has been tidied up, so markers get the newest of equals.
        let for_markers = (!marks.is_empty()).then(|| {
            let is_accepted = !matches!(lateness, Lateness::Closed(_));
            let late_days = late_days_used(attempt, lateness, conditions);
            (is_accepted, Reverse(late_days), recency(attempt, |_| true))
        });
        let age = Reverse((attempt.handed_in_at, attempt.upload_number, attempt.number));
        (calculation.points(), for_markers, age)
    })
}

/// Returns whether an attempt earns any points if it gets full marks wherever it has none yet.
pub fn can_earn_points(attempt: &Attempt, conditions: &Conditions) -> bool {
    let marks = attempt.marks.iter().map(|mark| match mark.points {
        Some(_) => mark.clone(),
        None => HandMark::full(&mark.criterion),
    });
    let (_, calculation) = judge(attempt, &marks.collect::<Vec<_>>(), conditions);
    calculation.with_checks(&conditions.checks).points() > Points::ZERO
}

/// Returns the lateness of an attempt, and what it is worth with these `marks` after the penalty.
fn judge(
    attempt: &Attempt,
    marks: &[HandMark],
    conditions: &Conditions,
) -> (Lateness, Calculation) {
    let on_time = Calculation::new(attempt, marks);
    let lateness = lateness_with(attempt, on_time.points(), conditions);
    (lateness, on_time.with_lateness(lateness))
}

/// Returns when a student's time ends: at their deadline and its grace period or, with `closes-after`,
/// when that window does.
pub fn end_of_time(conditions: &Conditions) -> Option<Timestamp> {
    let late = conditions.late.unwrap_or_default();
    let window = late.closes_after.unwrap_or_default().max(late.grace);
    Some(add_span(&end_of_minute(conditions.due.as_ref()?), window))
}

/// Returns the sort key for finding the last attempt: its latest submission time that `counts`, and
/// then the number of its upload. If neither is known, the attempt that was read last is the last.
fn recency(attempt: &Attempt, counts: impl Fn(Timestamp) -> bool) -> impl Ord {
    let mut times = attempt.times.iter().rev().copied();
    let last = times.find(|time| counts(*time)).or(attempt.handed_in_at);
    let is_unordered = attempt.upload_number.is_none() && attempt.is_current;
    let last = last.or(is_unordered.then_some(Timestamp::MAX));
    (
        last,
        attempt.upload_number,
        attempt.is_current,
        attempt.number,
    )
}

/// Returns whether submissions were still accepted at `time`.
pub fn is_open(time: Timestamp, conditions: &Conditions) -> bool {
    let closes_after = conditions.late.and_then(|late| late.closes_after);
    let window = conditions.due.as_ref().zip(closes_after);
    window.is_none_or(|(due, span)| time <= add_span(&end_of_minute(due), span))
}

/// Returns how late an `attempt` is, whether or not it counts.
pub fn lateness_of(attempt: &Attempt, conditions: &Conditions) -> Lateness {
    judge(attempt, &attempt.marks, conditions).0
}

/// Returns the lateness of an attempt that has `earned` these points.
fn lateness_with(attempt: &Attempt, earned: Points, conditions: &Conditions) -> Lateness {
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

    let due = &end_of_minute(due);
    let by = handed_in_at.duration_since(due.timestamp());
    let late = conditions.late.unwrap_or_default();
    let is_after = |span: SignedDuration| handed_in_at > add_span(due, span);
    if !is_after(late.grace.max(SignedDuration::ZERO)) {
        return Lateness::InTime;
    }
    if late.closes_after.is_some_and(is_after) {
        return Lateness::Closed(by);
    }
    let days = started_days(due, handed_in_at) - i64::from(conditions.late_days);
    Lateness::Late(by, penalty(late, days.max(0), earned))
}

/// Returns how many free late days an attempt uses. It uses none if there is no daily penalty.
fn late_days_used(attempt: &Attempt, lateness: Lateness, conditions: &Conditions) -> u32 {
    let (Lateness::Late(..), Some(due), Some(time)) =
        (lateness, &conditions.due, attempt.handed_in_at)
    else {
        return 0;
    };
    if conditions.late.is_none_or(|late| late.per_day == 0.0) {
        return 0;
    }
    let days = started_days(&end_of_minute(due), time);
    u32::try_from(days)
        .unwrap_or(u32::MAX)
        .min(conditions.late_days)
}

/// Adds `span` to `due`. Whole days are calendar days, which may have 23 or 25 hours. A result
/// beyond the end of the calendar becomes [`Timestamp::MAX`].
fn add_span(due: &ZonedDateTime, span: SignedDuration) -> Timestamp {
    let days = span.as_hours() / 24;
    let rest = span.saturating_sub(SignedDuration::from_hours(days * 24));
    let end = Span::new()
        .try_days(days)
        .and_then(|days| due.checked_add(days))
        .and_then(|end| end.checked_add(rest));
    end.map_or(Timestamp::MAX, |end| end.timestamp())
}

/// Counts the started calendar days between `due` and `time`.
fn started_days(due: &ZonedDateTime, time: Timestamp) -> i64 {
    let hours = time.duration_since(due.timestamp()).as_hours();
    // Start with an underestimate, since clocks change by less than a day.
    let mut days = (hours / 24 - 1).max(0);
    while add_span(due, SignedDuration::from_hours(days * 24)) < time {
        days += 1;
    }
    days
}

/// Returns the penalty for being `days` late.
fn penalty(late: Late, days: i64, earned: Points) -> Points {
    let cost = days as f64 * late.per_day;
    let cost = cost.min(late.at_most.unwrap_or(f64::MAX)).min(100.0);
    Points::from(if late.of_earned {
        cost * f64::from(earned) / 100.0
    } else {
        cost
    })
}
