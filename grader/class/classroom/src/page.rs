//! Renders the class page, a self-contained HTML file.
//!
//! The page is complete without JavaScript. Its script only searches, sorts, and builds reports on
//! demand.

mod attention;
mod chart;
mod exercise;
mod format;
mod mistakes;
mod overview;
mod reports;
mod security;
mod similar;
mod students;

pub use overview::{
    Criterion, Exercise, HandIn, Overview, ReviewGroup, ReviewItem, Scale, Student, Test,
};

use maud::{DOCTYPE, Html, html};
use overview::StudentIndex;
use verdict::report::sanitize;

/// The level of the headings in the fragments that [`HandIn::report`] holds.
pub const REPORT_HEADING: u8 = 4;

const STYLE: &str = include_str!("page/class.css");
const SCRIPT: &str = include_str!("page/class.js");

/// Renders the page as HTML.
pub fn render(overview: &Overview) -> String {
    let roster = StudentIndex::new(overview);
    let style = [
        verdict::report::html::STYLE,
        STYLE,
        crate::explanation::STYLE,
    ]
    .concat();
    let title = match overview.title.trim() {
        "" => "Class".to_owned(),
        title => text(title),
    };
    let page = html! {
        (DOCTYPE)
        html lang="en" {
            head {
                meta charset="utf-8";
                meta http-equiv="Content-Security-Policy"
                    content=(security::policy(&style, SCRIPT));
                meta name="viewport" content="width=device-width, initial-scale=1";
                link rel="icon" href="data:,";
                title { (title) }
                style { (Html::from_already_escaped(style)) }
            }
            body {
                main {
                    h1 { (title) }
                    (contents(overview, roster.students.len()))
                    @if overview.exercises.len() > 1 { (exercise::table(overview)) }
                    @if overview.without_names {
                        (exercise::sections(overview, None))
                    } @else {
                        (attention::section(overview, &roster))
                        (similar::section(&overview.similar))
                        (exercise::sections(overview, Some(&roster)))
                        (students::section(overview, &roster))
                        (reports::section(overview, &roster))
                    }
                }
                @if !overview.without_names { script { (Html::from_already_escaped_const(SCRIPT)) } }
            }
        }
    };
    page.into_string()
}

/// Renders the totals and the navigation links.
fn contents(overview: &Overview, students: usize) -> Html {
    html! {
        p.quiet {
            (format::count(students, "student", "students"))
            @if let Some(made) = &overview.made_at { ", as of " (text(made)) }
        }
        @if !overview.without_names { nav aria-label="Contents" {
            a href="#attention" { "To review" } " "
            @if !overview.similar.is_empty() { a href="#similar" { "Similar work" } " " }
            a href="#exercises" { "Exercises" } " "
            a href="#students" { "Students" } " "
            a href="#reports" { "Reports" }
        } }
    }
}

/// Sanitizes an untrusted name or title for display on one line.
fn text(raw: &str) -> String {
    sanitize::line(raw)
}

#[cfg(test)]
mod tests {
    use super::{Exercise, HandIn, Overview, Scale, Student, render};
    use crate::frequent_mistakes::Mistakes;
    use crate::results::Totals;

    #[test]
    fn an_unlisted_or_unnamed_student_is_shown_by_their_key() {
        let submission = |student: &str| HandIn {
            points: Some(f64::NAN),
            report: "<p>a report</p>".into(),
            ..HandIn::without_verdict(student.into())
        };
        let overview = Overview {
            students: vec![Student {
                key: "k1".into(),
                ids: Vec::new(),
                name: " ".into(),
            }],
            exercises: vec![Exercise {
                id: "EX00".into(),
                title: "Vector clock".into(),
                scale: Scale {
                    maximum: 0.0,
                    passing: 0.0,
                },
                graded_at: None,
                hand_ins: vec![submission("k1"), submission("k2")],
                totals: Totals::default(),
                mistakes: Mistakes::default(),
                criteria: Vec::new(),
                tests: Vec::new(),
            }],
            ..Overview::default()
        };
        let page = render(&overview);
        for text in ["<h1>Class</h1>", ">k1</a>", ">k2</a>", "<p>a report</p>"] {
            assert!(page.contains(text), "{text} is missing in {page}");
        }
        assert!(!page.contains("=\"NaN"), "{page}");

        let page = render(&Overview {
            without_names: true,
            ..overview
        });
        assert!(page.contains("Vector clock"), "{page}");
        for text in ["k1", "k2", "a report", "<script"] {
            assert!(!page.contains(text), "{text} appears in {page}");
        }
    }
}
