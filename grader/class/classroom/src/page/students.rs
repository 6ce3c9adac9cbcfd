//! The table of all students: a row each, a column for each exercise.

use maud::{Markup, html};

use super::format::number;
use super::overview::{HandIn, Overview, StudentIndex, anchor, report_anchor};
use super::text;

pub(super) fn section(overview: &Overview, roster: &StudentIndex<'_>) -> Markup {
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
                    @for student in 0..roster.students.len() { (row(overview, roster, student)) }
                }
            } }
        }
    }
}

fn row(overview: &Overview, roster: &StudentIndex<'_>, student: usize) -> Markup {
    let (key, name) = roster.students[student];
    let submissions =
        (0..overview.exercises.len()).map(|exercise| roster.submission(student, exercise));
    let passed = submissions
        .clone()
        .flatten()
        .filter(|submission| submission.passed)
        .count();
    html! {
        tr {
            th scope="row" { a href={ "#" (anchor(student)) } { (text(name)) } }
            td { (text(key)) }
            @if overview.exercises.len() > 1 { td.number data-value=(passed) { (passed) } }
            @for (exercise, submission) in submissions.enumerate() {
                (cell(submission, &report_anchor(student, exercise)))
            }
        }
    }
}

fn cell(submission: Option<&HandIn>, anchor: &str) -> Markup {
    let Some(submission) = submission else {
        return html! { td.number { (sign("–", "not submitted")) } };
    };
    html! {
        td.number data-value=[submission.points.map(number)] {
            @if !submission.passed && submission.points.is_some() {
                span.bad { (sign("✗", "not passed")) } " "
            }
            @if submission.late.is_some() { b { (sign("L", "late")) } " " }
            @if submission.correction.is_some() { b { (sign("C", "corrected")) } " " }
            a href={ "#" (anchor) } {
                @if let Some(points) = submission.points {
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
