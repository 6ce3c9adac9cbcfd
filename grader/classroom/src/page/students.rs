//! The table of all students: a row each, a column for each exercise.

use maud::{Markup, html};

use super::format::number;
use super::overview::{HandIn, Overview, StudentIndex, anchor, report_anchor};
use super::text;

pub(super) fn section(overview: &Overview, places: &StudentIndex<'_>) -> Markup {
    html! {
        section #students {
            h2 { "Students" }
            // The script reveals the search box, which does not work without it.
            div.search #search hidden {
                label for="wanted" { "Search by name or key" } " "
                input #wanted type="search" autocomplete="off" spellcheck="false" {}
                " " span.quiet #found role="status" {}
            }
            p.quiet {
                "Click a score to open its report"
                span #sorts hidden { ", or a column heading to sort" } ". "
                span.bad { "✗" } " not passed, "
                b { "L" } " late, "
                b { "C" } " corrected by the instructor, "
                b { "–" } " not submitted, "
                b { "?" } " no verdict yet."
            }
            div.wide.tall tabindex="0" role="region"
                aria-label="Points of all students" { table #points {
                thead { tr {
                    th scope="col" { "Name" }
                    th scope="col" { "Key" }
                    @if overview.exercises.len() > 1 { th.number scope="col" { "Passed" } }
                    @for exercise in &overview.exercises {
                        th.number scope="col" title=(text(&exercise.title)) { (text(&exercise.id)) }
                    }
                } }
                tbody {
                    @for student in 0..places.students.len() { (row(overview, places, student)) }
                }
            } }
        }
    }
}

fn row(overview: &Overview, places: &StudentIndex<'_>, student: usize) -> Markup {
    let (key, name) = places.students[student];
    let hand_ins = (0..overview.exercises.len()).map(|exercise| places.hand_in(student, exercise));
    let passed = hand_ins
        .clone()
        .flatten()
        .filter(|hand_in| hand_in.passed)
        .count();
    html! {
        tr {
            th scope="row" { a href={ "#" (anchor(student)) } { (text(name)) } }
            td { (text(key)) }
            @if overview.exercises.len() > 1 { td.number data-value=(passed) { (passed) } }
            @for (exercise, hand_in) in hand_ins.enumerate() {
                (cell(hand_in, &report_anchor(student, exercise)))
            }
        }
    }
}

fn cell(hand_in: Option<&HandIn>, anchor: &str) -> Markup {
    let Some(hand_in) = hand_in else {
        return html! { td.number { (sign("–", "not submitted")) } };
    };
    html! {
        td.number data-value=[hand_in.points.map(number)] {
            @if !hand_in.passed && hand_in.points.is_some() {
                span.bad { (sign("✗", "not passed")) } " "
            }
            @if hand_in.late.is_some() { b { (sign("L", "late")) } " " }
            @if hand_in.correction.is_some() { b { (sign("C", "corrected")) } " " }
            a href={ "#" (anchor) } {
                @if let Some(points) = hand_in.points {
                    (number(points))
                } @else {
                    (sign("?", "no verdict yet"))
                }
            }
        }
    }
}

/// Renders a symbol that screen readers announce as its `meaning`.
fn sign(symbol: &str, meaning: &str) -> Markup {
    html! { span role="img" title=(meaning) aria-label=(meaning) { (symbol) } }
}
