//! Renders each submission's report in a collapsed section.

use maud::{Markup, PreEscaped, html};
use verdict::score::Outcome;

use super::format::number;
use super::overview::{Exercise, HandIn, Overview, StudentIndex, anchor, report_anchor};
use super::text;
use crate::message::one_line;

pub(super) fn section(overview: &Overview, roster: &StudentIndex<'_>) -> Markup {
    let has_submitted = |student| {
        (0..overview.exercises.len()).any(|index| roster.submission(student, index).is_some())
    };
    html! {
        section #reports {
            h2 { "Reports" }
            @for (student, (key, name)) in roster.students.iter().enumerate() {
                section.student id=(anchor(student)) {
                    h3 { (text(name)) " " @if key != name { span.quiet { (text(key)) } } }
                    @if !has_submitted(student) { p { "This student has submitted nothing." } }
                    @for (index, exercise) in overview.exercises.iter().enumerate() {
                        @if let Some(submission) = roster.submission(student, index) {
                            (report(exercise, submission, &report_anchor(student, index)))
                        }
                    }
                    p { a href="#students" { "All students" } }
                }
            }
        }
    }
}

/// Renders one report. The anchor is inside `details`, so that following a link expands it.
///
/// With scripts enabled, browsers treat the contents of `noscript` as text. The script parses it on
/// demand, so a page with thousands of reports still opens quickly.
fn report(exercise: &Exercise, submission: &HandIn, anchor: &str) -> Markup {
    html! {
        details {
            summary {
                (text(&exercise.id)) " " (text(&exercise.title)) ": " (result(exercise, submission))
            }
            div id=(anchor) {
                (changes(submission))
                noscript { (PreEscaped(&submission.report)) }
            }
        }
    }
}

fn result(exercise: &Exercise, submission: &HandIn) -> Markup {
    let points = submission.points.map(number);
    html! {
        @match points {
            Some(points) => { strong { (points) } " of " (number(exercise.scale.maximum)) }
            None => strong { "no points yet" }
        }
        @if submission.points.is_some() && submission.outcome != Some(Outcome::GraderFault) {
            ", " @if submission.passed { "passed" } @else { span.bad { "not passed" } }
        }
        @if submission.late.is_some() { ", late" }
        @if submission.correction.is_some() { ", corrected" }
    }
}

/// Renders the lateness, correction and remarks, which the grader's report lacks.
fn changes(submission: &HandIn) -> Markup {
    html! {
        @if let Some(late) = &submission.late { p { "Late: " (text(late)) "." } }
        @if let Some(correction) = &submission.correction {
            p {
                "Corrected by the instructor"
                @if let Some(before) = correction.before { " from " (number(before)) " points" }
                ": " (one_line(&correction.reason))
            }
        }
        @for remark in &submission.remarks { p { (one_line(remark)) } }
    }
}
