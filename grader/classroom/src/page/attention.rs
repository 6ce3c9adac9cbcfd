//! Hand-ins that somebody should look at, those first that are our fault.

use grader::score::Outcome;
use maud::{Markup, html};

use super::overview::{HandIn, Overview, Places, report_anchor};
use super::text;
use crate::message::one_line;

/// Why a look is worth it, by outcome; an outcome that needs none is missing.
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
        "The submission contains no library that can be graded, and its report says why. This is often easy to fix.",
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

/// So many names are shown at once; a longer list opens with a click.
const SHOWN: usize = 6;

pub(super) fn section(overview: &Overview, places: &Places<'_>) -> Markup {
    let groups = REASONS.map(|(outcome, title, why)| {
        let found = all(overview, places).filter(|it| it.hand_in.outcome == Some(outcome));
        (title, why, found.collect::<Vec<Found<'_>>>())
    });
    let remarked: Vec<Found<'_>> = all(overview, places)
        .filter(|it| !it.hand_in.remarks.is_empty())
        .collect();
    let nothing = remarked.is_empty() && groups.iter().all(|(_, _, found)| found.is_empty());
    html! {
        section #attention {
            h2 { "Submissions to review" }
            @if nothing { p { "There is nothing to review: every submission was tested." } }
            @for (title, why, found) in groups.iter().filter(|(_, _, found)| !found.is_empty()) {
                details.group open[found.len() <= SHOWN] {
                    summary { h3 { (title) ": " (found.len()) } " " span.quiet { (why) } }
                    p.links { @for it in found { (it.link(overview)) " " } }
                }
            }
            @if !remarked.is_empty() {
                details.group open[remarked.len() <= SHOWN] {
                    summary { h3 { "No verdict yet, or a remark: " (remarked.len()) } }
                    ul { @for it in &remarked {
                        li { (it.link(overview)) ": " (one_line(&it.hand_in.remarks.join(" "))) }
                    } }
                }
            }
        }
    }
}

struct Found<'a> {
    student: usize,
    name: &'a str,
    exercise: usize,
    hand_in: &'a HandIn,
}

impl Found<'_> {
    fn link(&self, overview: &Overview) -> Markup {
        html! {
            a href={ "#" (report_anchor(self.student, self.exercise)) } {
                (text(self.name))
                @if overview.exercises.len() > 1 { " (" (text(&overview.exercises[self.exercise].id)) ")" }
            }
        }
    }
}

/// Every hand-in that counts, exercise by exercise, in the order of the class.
fn all<'a>(
    overview: &'a Overview,
    places: &'a Places<'a>,
) -> impl Iterator<Item = Found<'a>> + use<'a> {
    (0..overview.exercises.len()).flat_map(move |exercise| {
        let students = places.students.iter().enumerate();
        students.filter_map(move |(student, (_, name))| {
            Some(Found {
                student,
                name,
                exercise,
                hand_in: places.hand_in(student, exercise)?,
            })
        })
    })
}
