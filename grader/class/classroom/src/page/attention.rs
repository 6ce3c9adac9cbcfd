//! Lists the submissions that the instructor should review, starting with the grader's own
//! failures.

use maud::{Markup, html};
use verdict::score::Outcome;

use super::overview::{HandIn, Overview, StudentIndex, report_anchor};
use super::text;
use crate::message::one_line;

/// The outcomes that need a review, each with its heading and explanation.
const REASONS: [(Outcome, &str, &str); 6] = [
    (
        Outcome::GraderFault,
        "No verdict",
        "The grader or the machine failed. No student lost points. Grade these submissions again.",
    ),
    (
        Outcome::Forged,
        "Forged results",
        "A control test that can never pass was reported as passed. Talk to the student.",
    ),
    (
        Outcome::Unusable,
        "Nothing to grade",
        "The submission contains no library that can be graded, and its report says why. This is \
         often easy to fix.",
    ),
    (
        Outcome::Refused,
        "Refused",
        "The sources break the rules for submissions, on purpose or by mistake.",
    ),
    (
        Outcome::ContractBroken,
        "Contract broken",
        "An item of the handout's prototype is missing or was changed. This is often easy to fix.",
    ),
    (
        Outcome::DoesNotCompile,
        "Does not compile",
        "No test could run.",
    ),
];

/// A list with more names than this starts collapsed.
const MAX_SHOWN: usize = 6;

pub(super) fn section(overview: &Overview, roster: &StudentIndex<'_>) -> Markup {
    let groups = REASONS.map(|(outcome, title, why)| {
        let found =
            submissions(overview, roster).filter(|found| found.submission.outcome == Some(outcome));
        (title, why, found.collect::<Vec<ReviewItem<'_>>>())
    });
    let remarked: Vec<ReviewItem<'_>> = submissions(overview, roster)
        .filter(|found| !found.submission.remarks.is_empty())
        .collect();
    let nothing = remarked.is_empty() && groups.iter().all(|(_, _, found)| found.is_empty());
    html! {
        section #attention {
            h2 { "Submissions to review" }
            @if nothing { p { "There is nothing to review: every submission was tested." } }
            @for (title, why, found) in groups.iter().filter(|(_, _, found)| !found.is_empty()) {
                details.group open[found.len() <= MAX_SHOWN] {
                    summary { h3 { (title) ": " (found.len()) } " " span.quiet { (why) } }
                    p.links { @for item in found { (item.link(overview)) " " } }
                }
            }
            @if !remarked.is_empty() {
                details.group open[remarked.len() <= MAX_SHOWN] {
                    summary { h3 { "Open or not graded: " (remarked.len()) } }
                    ul { @for item in &remarked {
                        li {
                            (item.link(overview)) ": "
                            (one_line(&item.submission.remarks.join(" ")))
                        }
                    } }
                }
            }
        }
    }
}

struct ReviewItem<'a> {
    student: usize,
    name: &'a str,
    exercise: usize,
    submission: &'a HandIn,
}

impl ReviewItem<'_> {
    fn link(&self, overview: &Overview) -> Markup {
        html! {
            a href={ "#" (report_anchor(self.student, self.exercise)) } {
                (text(self.name))
                @if overview.exercises.len() > 1 {
                    " (" (text(&overview.exercises[self.exercise].id)) ")"
                }
            }
        }
    }
}

/// Every submission that counts, exercise by exercise, in the order of the class.
fn submissions<'a>(
    overview: &'a Overview,
    roster: &'a StudentIndex<'a>,
) -> impl Iterator<Item = ReviewItem<'a>> + use<'a> {
    (0..overview.exercises.len()).flat_map(move |exercise| {
        let students = roster.students.iter().enumerate();
        students.filter_map(move |(student, (_, name))| {
            Some(ReviewItem {
                student,
                name,
                exercise,
                submission: roster.submission(student, exercise)?,
            })
        })
    })
}
