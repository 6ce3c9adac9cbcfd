//! Renders each submission's report in a collapsed section.

use grader::score::Outcome;
use maud::{Markup, PreEscaped, html};

use super::format::number;
use super::overview::{Exercise, HandIn, Overview, StudentIndex, anchor, report_anchor};
use super::text;
use crate::message::one_line;

pub(super) fn section(overview: &Overview, places: &StudentIndex<'_>) -> Markup {
    let exercises = 0..overview.exercises.len();
    let handed_in = |student| {
        let hand_ins = exercises
            .clone()
            .map(|index| places.hand_in(student, index));
        hand_ins.flatten().count()
    };
    html! {
        section #reports {
            h2 { "Reports" }
            @for (student, (key, name)) in places.students.iter().enumerate() {
                section.student id=(anchor(student)) {
                    h3 { (text(name)) " " @if key != name { span.quiet { (text(key)) } } }
                    @if handed_in(student) == 0 { p { "This student has submitted nothing." } }
                    @for (index, exercise) in overview.exercises.iter().enumerate() {
                        @if let Some(hand_in) = places.hand_in(student, index) {
                            (report(exercise, hand_in, &report_anchor(student, index)))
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
fn report(exercise: &Exercise, hand_in: &HandIn, anchor: &str) -> Markup {
    html! {
        details {
            summary {
                (text(&exercise.id)) " " (text(&exercise.title)) ": " (result(exercise, hand_in))
            }
            div id=(anchor) {
                (changes(hand_in))
                noscript { (PreEscaped(&hand_in.report)) }
            }
        }
    }
}

fn result(exercise: &Exercise, hand_in: &HandIn) -> Markup {
    let points = hand_in.points.map(number);
    html! {
        @match points {
            Some(points) => { strong { (points) } " of " (number(exercise.scale.maximum)) }
            None => strong { "no points yet" }
        }
        @if hand_in.points.is_some() && hand_in.outcome != Some(Outcome::GraderFault) {
            ", " @if hand_in.passed { "passed" } @else { span.bad { "not passed" } }
        }
        @if hand_in.late.is_some() { ", late" }
        @if hand_in.correction.is_some() { ", corrected" }
    }
}

/// Renders the lateness, correction and remarks, which the grader's report lacks.
fn changes(hand_in: &HandIn) -> Markup {
    html! {
        @if let Some(late) = &hand_in.late { p { "Late: " (text(late)) "." } }
        @if let Some(correction) = &hand_in.correction {
            p {
                "Corrected by the instructor"
                @if let Some(before) = correction.before { " from " (number(before)) " points" }
                ": " (one_line(&correction.reason))
            }
        }
        @for remark in &hand_in.remarks { p { (one_line(remark)) } }
    }
}
