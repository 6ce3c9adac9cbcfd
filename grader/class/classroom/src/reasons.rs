//! Explains a student's points in sentences, for both students and instructors.

use std::time::Duration;

use gradebook::Correction;
use gradebook::standing::Lateness;
use jiff::SignedDuration;
use verdict::score::Points;

use crate::standings::Entry;

/// Describes the late penalty of the attempt that counts, or returns `None` if it was not late.
pub fn lateness(entry: &Entry) -> Option<String> {
    let text = describe(entry.standing.lateness)?;
    Some(match entry.standing.late_days {
        0 => text,
        1 => format!("{text}, 1 late day used"),
        days => format!("{text}, {days} late days used"),
    })
}

fn describe(lateness: Lateness) -> Option<String> {
    match lateness {
        Lateness::Late(by, Points::ZERO) => Some(format!("{} late: no points deducted", span(by))),
        Lateness::Late(by, cost) => {
            Some(format!("{} late: {cost} of 100 points deducted", span(by)))
        }
        Lateness::Closed(by) => Some(format!(
            "{} late, after hand-ins had closed: no points",
            span(by)
        )),
        Lateness::LateByUnknown => Some("late by an unknown time: no points deducted".to_owned()),
        Lateness::LateWithoutRules => {
            Some("late according to the platform: no points deducted".to_owned())
        }
        Lateness::NoDeadline | Lateness::InTime | Lateness::TimeUnknown => None,
    }
}

/// Explains everything besides the tests that affected the points.
pub fn all(entry: &Entry) -> Vec<String> {
    let standing = &entry.standing;
    let counts = standing.attempt.number;
    let latest = standing.latest.number;
    let mut reasons = Vec::new();
    if counts == latest {
        if let Some(late) = lateness(entry) {
            reasons.push(capitalized(&late));
        }
    } else {
        let points = standing.attempt.verdict.points.unwrap_or_default();
        let own = lateness(entry).map_or(String::new(), |late| format!(", {late}"));
        reasons.push(sentence(&format!(
            "Attempt {counts} of {} counts, with {points} of 100 points{own}",
            standing.attempts
        )));
        if let Some(late) = describe(standing.latest_lateness) {
            reasons.push(sentence(&format!("Your latest hand-in was {late}")));
        }
    }
    reasons.extend(standing.correction.iter().map(correction));
    reasons
}

/// Describes an instructor's correction.
pub fn correction(correction: &Correction) -> String {
    format!(
        "Set to {} of 100 points by your instructor: {}",
        correction.points,
        sentence(&correction.reason)
    )
}

/// Turns `text` into a sentence that starts with a capital letter.
fn capitalized(text: &str) -> String {
    let mut letters = text.chars();
    let first = letters.next().into_iter().flat_map(char::to_uppercase);
    sentence(&String::from_iter(first.chain(letters)))
}

fn sentence(text: &str) -> String {
    let mut text = text.trim().to_owned();
    if !text.ends_with(['.', '!', '?']) {
        text.push('.');
    }
    text
}

/// Formats a time span in its two largest units.
fn span(by: SignedDuration) -> String {
    let minutes = Duration::try_from(by)
        .unwrap_or_default()
        .as_secs()
        .div_ceil(60);
    let days = minutes / (24 * 60);
    let hours = minutes / 60 % 24;
    let minutes = minutes % 60;
    let count = |number: u64, unit: &str| match number {
        1 => format!("1 {unit}"),
        number => format!("{number} {unit}s"),
    };
    match (days, hours, minutes) {
        (0, 0, minutes) => count(minutes, "minute"),
        (0, hours, 0) => count(hours, "hour"),
        (0, hours, minutes) => format!("{} {}", count(hours, "hour"), count(minutes, "minute")),
        (days, 0, _) => count(days, "day"),
        (days, hours, _) => format!("{} {}", count(days, "day"), count(hours, "hour")),
    }
}

#[cfg(test)]
mod tests {
    use jiff::SignedDuration;

    use super::span;

    #[test]
    fn a_time_span_has_two_units_and_rounds_up_to_a_minute() {
        let text = |seconds| span(SignedDuration::from_secs(seconds));
        assert_eq!(text(1), "1 minute");
        assert_eq!(text(3600), "1 hour");
        assert_eq!(text(3660 * 2), "2 hours 2 minutes");
        assert_eq!(text(86_400), "1 day");
        assert_eq!(text(2 * 86_400 + 3 * 3600 + 59), "2 days 3 hours");
    }
}
