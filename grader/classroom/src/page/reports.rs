//! The report of each hand-in, closed until somebody opens it.

use grader::score::Outcome;
use maud::{Markup, PreEscaped, html};

use super::format::number;
use super::overview::{Exercise, HandIn, Overview, Places, anchor, report_anchor};
use super::text;
use crate::message::one_line;

pub(super) fn section(overview: &Overview, places: &Places<'_>) -> Markup {
    let exercises = 0..overview.exercises.len();
    let handed_in = |student| {
        let hand_ins = exercises.clone().map(|at| places.hand_in(student, at));
        hand_ins.flatten().count()
    };
    html! {
        section #reports {
            h2 { "Reports" }
            @for (student, (key, name)) in places.students.iter().enumerate() {
                section.student id=(anchor(student)) {
                    h3 { (text(name)) " " @if key != name { span.quiet { (text(key)) } } }
                    @if handed_in(student) == 0 { p { "This student has submitted nothing." } }
                    @for (at, exercise) in overview.exercises.iter().enumerate() {
                        @if let Some(hand_in) = places.hand_in(student, at) {
                            (report(exercise, hand_in, &report_anchor(student, at)))
                        }
                    }
                    p { a href="#students" { "All students" } }
                }
            }
        }
    }
}

/// The anchor stands inside, so that a browser opens the report when a link leads there.
///
/// With its script the page takes what is in `noscript` for mere text and builds it when it is
/// needed: that makes a class of thousands of reports open at once.
fn report(exercise: &Exercise, hand_in: &HandIn, anchor: &str) -> Markup {
    html! {
        details {
            summary { (text(&exercise.id)) " " (text(&exercise.title)) ": " (result(exercise, hand_in)) }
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

/// What the grader's report does not know.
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
