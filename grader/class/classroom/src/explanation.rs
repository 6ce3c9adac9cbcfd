//! Puts the calculation of a grade into words, for the feedback, the upload and the overview.

use std::time::Duration;

use gradebook::calculation::PassedOver;
use gradebook::calculation::{Calculation, Lateness, Step, difference};
use gradebook::check::CheckResult;
use gradebook::rules::{COURSE_MAXIMUM, Counting, end_of_minute};
use gradebook::{Attempt, Standing};
use jiff::{SignedDuration, Timestamp};
use maud::{Html, html};
use verdict::report::markdown_text;
use verdict::report::sanitize::{self, Limit};
use verdict::score::{Outcome, Points};

use crate::message::{count, one_line};
use crate::results::{Entry, Standings};

/// The CSS for [`table`].
pub(crate) const STYLE: &str = include_str!("explanation.css");

const WHY_CAPPED: &str = "because a test of an essential rule did not pass";

/// A comment is cut only beyond what a spreadsheet's cell can hold.
const COMMENT_LIMIT: Limit = Limit {
    lines: 1_000,
    chars: 33_000,
};

/// One line of an explanation. Its texts have no control characters, but are not escaped.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Line {
    /// What the line is about, such as "Deadline" or the name of a criterion.
    pub label: String,
    /// What applies to this student.
    pub text: String,
    /// The lines of a marker's comment, or of the instructor's reason.
    pub comment: Vec<String>,
    /// The points that the line adds or deducts, or the total. It is empty if there are none.
    pub points: String,
    /// Whether the points are the result of the lines above.
    pub is_total: bool,
}

impl Line {
    fn new(label: &str, text: &str) -> Self {
        Self {
            label: one_line(label),
            text: one_line(text),
            ..Self::default()
        }
    }

    fn with_comment(mut self, comment: &str) -> Self {
        self.comment = sanitize::lines(&comment.replace("\r\n", "\n"), COMMENT_LIMIT);
        self
    }

    /// Formats the line and its comment as plain text.
    pub(crate) fn plain(&self) -> String {
        let first = format!("{}: {}", self.label, self.text);
        [&[first], &self.comment[..]].concat().join("\n")
    }
}

/// Explains a student's grade from the submission to the total. There is nothing to explain without
/// an attempt or a correction.
pub(crate) fn of_entry(standings: &Standings, entry: &Entry) -> Vec<Line> {
    let Some(grade) = standings.grade(entry) else {
        return Vec::new();
    };
    let points = entry.calculation.points();
    let mut lines = submission(standings, entry);
    lines.extend(steps(&entry.calculation));

    let passing = standings.exercise.spec.passing_score;
    let total = |label: &str, text: &str, points: String| Line {
        points,
        is_total: true,
        ..Line::new(label, text)
    };
    lines.push(total(
        if entry.is_open() { "So far" } else { "Total" },
        &format!("out of 100, with {passing} to pass"),
        points.to_string(),
    ));
    let scale = standings.scale;
    let is_scaled = scale.maximum != COURSE_MAXIMUM || Points::from(grade) != points;
    if is_scaled && !entry.is_open() {
        let text = format!(
            "out of {}, rounded down to a multiple of {}",
            scale.maximum, scale.step
        );
        lines.push(total("Grade", &text, grade.to_string()));
    }
    lines
}

/// Says which attempt counts, when it was due, and why others do not count.
pub(crate) fn submission(standings: &Standings, entry: &Entry) -> Vec<Line> {
    let mut lines = Vec::new();
    let Some(standing) = entry.standing() else {
        return lines;
    };
    let counts = describe_attempt(standings, &standing.attempt, standing.attempts);
    if !counts.is_empty() {
        lines.push(Line::new("Submission", &counts.join(", ")));
    }
    lines.extend(deadline(standings, entry).map(|text| Line::new("Deadline", &text)));
    for other in &standing.passed_over {
        let mut facts = describe_attempt(standings, &other.attempt, standing.attempts);
        facts.extend(describe_delay(other.lateness));
        let tests = describe_tests(&other.attempt);
        let reason = why_not_counted(other, entry.conditions.attempt);
        let text = format!("{}. Tests: {tests}. {reason}", facts.join(", "));

        // The markers may have read this attempt too.
        let marks = other.attempt.marks.iter().filter_map(|mark| {
            let points = format!(
                "{}: {} of {} points",
                mark.criterion.name, mark.points?, mark.criterion.points
            );
            Some(format!("{points}\n{}", mark.comment).trim_end().to_owned())
        });
        let marks = marks.collect::<Vec<_>>().join("\n");
        lines.push(Line::new("Not counted", &text).with_comment(&marks));
    }
    lines
}

/// Returns a student's deadline, if they have one, and says whether it was extended.
pub(crate) fn deadline(standings: &Standings, entry: &Entry) -> Option<String> {
    let due = end_of_minute(entry.conditions.due.as_ref()?);
    let mut text = format_time(standings, due.timestamp());
    if Some(due) > standings.due.as_ref().map(end_of_minute) {
        text += ", with an extension";
    }
    Some(text)
}

fn why_not_counted(other: &PassedOver, counting: Counting) -> String {
    match (other.lateness, counting) {
        (Lateness::Closed(_), _) => "It came too late to earn points.".to_owned(),
        (_, Counting::Last) => "Only the last attempt counts.".to_owned(),
        _ if !other.attempt.is_marked() => {
            "The best attempt counts, and this one would not earn more with the same marks by hand."
                .to_owned()
        }
        _ => format!(
            "The best attempt counts, and this one would earn {} in all.",
            other.calculation.points()
        ),
    }
}

/// Returns the facts that identify an attempt, as far as they are known and needed.
fn describe_attempt(standings: &Standings, attempt: &Attempt, attempts: usize) -> Vec<String> {
    let mut facts = Vec::new();
    if attempts > 1 {
        facts.push(format!("attempt {} of {attempts}", attempt.number));
    }
    if let Some(commit) = &attempt.commit {
        facts.push(format!("commit {}", gradebook::short_commit(commit)));
    }
    if let Some(time) = attempt.handed_in_at {
        facts.push(format!("submitted on {}", format_time(standings, time)));
    }
    facts
}

pub(crate) fn format_time(standings: &Standings, time: Timestamp) -> String {
    let time = time.to_zoned_datetime(standings.zone.clone());
    time.strftime("%Y-%m-%d %H:%M %Z").to_string()
}

/// Says what the tests gave, for a reader who is not shown a grade.
pub(crate) fn tests(attempt: &Attempt) -> Line {
    Line::new("Tests", &describe_tests(attempt))
}

fn describe_tests(attempt: &Attempt) -> String {
    let points = attempt.verdict.points.unwrap_or_default();
    match attempt.cap {
        _ if attempt.verdict.outcome != Outcome::Graded => attempt.verdict.summary.clone(),
        Some(cap) if points < cap.uncapped => format!(
            "{} of 100 points, capped at {points} {WHY_CAPPED}",
            cap.uncapped
        ),
        _ => format!("{points} of 100 points"),
    }
}

/// Returns a line for each step of the calculation.
pub(crate) fn steps(calculation: &Calculation) -> Vec<Line> {
    let lines = calculation.steps().map(|(step, before, after)| {
        let points = match step {
            Step::Tests { .. } => after.to_string(),
            Step::ByHand(mark) => mark.points.map_or(String::new(), |it| format!("+{it}")),
            _ if after > before => format!("+{}", difference(after, before)),
            _ if after < before => format!("−{}", difference(before, after)),
            _ => String::new(),
        };
        Line {
            points,
            ..describe_step(calculation, step, before, after)
        }
    });
    lines.collect()
}

fn describe_step(calculation: &Calculation, step: &Step, before: Points, after: Points) -> Line {
    let attempt = calculation.standing.as_ref().map(|it| &it.attempt);
    match step {
        Step::Tests { .. }
            if let Some(attempt) = attempt
                && attempt.verdict.outcome != Outcome::Graded =>
        {
            tests(attempt)
        }
        Step::Tests { score, share: 100 } => Line::new("Tests", &format!("{score} of 100 points")),
        Step::Tests { score, share } => Line::new(
            "Tests",
            &format!("{score} of 100, which gives {after} of {share} points"),
        ),
        Step::ByHand(mark) => {
            let text = match mark.points {
                Some(points) => format!("{points} of {} points", mark.criterion.points),
                None => "not marked".to_owned(),
            };
            Line::new(&mark.criterion.name, &text).with_comment(&mark.comment)
        }
        Step::Cap => Line::new("Cap", &format!("at most {after} points, {WHY_CAPPED}")),
        Step::Late(lateness) => {
            let delay = describe_delay(*lateness).unwrap_or_default();
            let cost = match difference(before, after) {
                Points::ZERO => "no points".to_owned(),
                cost if cost == Points::whole(1) => "1 point".to_owned(),
                cost => format!("{cost} points"),
            };
            let text = format!(
                "{delay}, {cost} deducted{}",
                late_days(calculation.late_days())
            );
            Line::new("Late penalty", &text)
        }
        Step::Check(check) => {
            let result = match check.result {
                None => "no result yet",
                Some(CheckResult::Passed) => "passed",
                Some(CheckResult::Failed) => "failed",
                Some(CheckResult::Absent) => "absent",
                Some(CheckResult::Excused) => "excused",
            };
            let consequence = match check.cap {
                _ if !check.is_failed() => String::new(),
                0 => ", so the exercise counts as 0".to_owned(),
                cap => format!(", so the exercise gives at most {cap} points"),
            };
            let label = format!("Required check ({})", check.name);
            Line::new(&label, &format!("{result}{consequence}"))
        }
        Step::PlatformPenalty => Line::new("Late penalty", "deducted by Canvas"),
        Step::Correction(correction) => {
            let mut text = format!("set to {after} of 100 points by the instructor");
            if attempt.is_some() {
                text += &format!(", instead of {before}");
            }
            Line::new("Correction", &text).with_comment(&correction.reason)
        }
    }
}

/// Says how late an attempt was, or returns `None` if it is not known to be late.
pub(crate) fn describe_delay(lateness: Lateness) -> Option<String> {
    Some(match lateness {
        Lateness::Late(by, _) => format!("{} late", span(by)),
        Lateness::Closed(by) => format!("{} late, after submissions had closed", span(by)),
        Lateness::LateByUnknown => "late by an unknown time".to_owned(),
        Lateness::LateWithoutRules => "late according to the platform".to_owned(),
        Lateness::NoDeadline | Lateness::InTime | Lateness::TimeUnknown => return None,
    })
}

/// Returns the end of a sentence about the late days that were used, if any were.
fn late_days(used: u32) -> String {
    match used {
        0 => String::new(),
        days => format!(", {} used", count(days as usize, "late day")),
    }
}

/// Describes the lateness of the attempt that counts and the penalty that the rules set for it, or
/// returns `None` if it was not late.
pub(crate) fn lateness(standing: &Standing) -> Option<String> {
    let delay = describe_delay(standing.lateness)?;
    let penalty = match standing.lateness {
        Lateness::Closed(_) => "no points".to_owned(),
        Lateness::Late(_, cost) if cost > Points::ZERO => format!("{cost} of 100 points deducted"),
        _ => "no points deducted".to_owned(),
    };
    Some(format!(
        "{delay}: {penalty}{}",
        late_days(standing.late_days)
    ))
}

/// Formats a time span in its two largest units.
fn span(by: SignedDuration) -> String {
    let seconds = Duration::try_from(by).unwrap_or_default().as_secs();
    let minutes = seconds.div_ceil(60) as usize;
    let days = minutes / (24 * 60);
    let hours = minutes / 60 % 24;
    match (days, hours, minutes % 60) {
        (0, 0, minutes) => count(minutes, "minute"),
        (0, hours, 0) => count(hours, "hour"),
        (0, hours, minutes) => format!("{} {}", count(hours, "hour"), count(minutes, "minute")),
        (days, 0, _) => count(days, "day"),
        (days, hours, _) => format!("{} {}", count(days, "day"), count(hours, "hour")),
    }
}

/// Renders the `lines` as an HTML table, or as nothing if there are none.
pub(crate) fn table(lines: &[Line]) -> Html {
    html! { @if !lines.is_empty() {
        table.calculation { @for line in lines {
            tr.total[line.is_total] {
                th scope="row" { (line.label) }
                td {
                    (line.text)
                    @if !line.comment.is_empty() { blockquote { (line.comment.join("\n")) } }
                }
                td.points { (line.points) }
            }
        } }
    } }
}

/// Renders the `lines` as a Markdown table with a `title`, which must be escaped already.
pub(crate) fn markdown(title: &str, lines: &[Line]) -> String {
    // A bar would end the cell even inside a code span.
    let escape = |text: &str| {
        let parts: Vec<String> = text.split('|').map(markdown_text).collect();
        parts.join("\\|")
    };
    let mut table = format!("| | {title} | Points |\n|---|---|--:|");
    for line in lines {
        let texts = [&line.text].into_iter().chain(&line.comment);
        let texts: Vec<String> = texts.map(|text| escape(text)).collect();
        let label = escape(&line.label);
        table += &format!("\n| {label} | {} | {} |", texts.join("<br>"), line.points);
    }
    table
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
