//! Renders the sheets and the key as HTML.

use exam_questions::Place;
use maud::{DOCTYPE, Markup, PreEscaped, html};
use platforms::note::one_line;
use platforms::person::Person;
use spacetime::story::Narration;

use super::deal::{Question, Sheet};
use super::drawing::{NO_REACTION, VISUALLY_HIDDEN, event};
use super::printed::{Entry, Frame};
use crate::page::format::prose;

pub(super) fn label(student: &Person) -> String {
    let name = one_line(&student.name);
    match student.ids.iter().min().map(|id| one_line(&id.text)) {
        Some(id) if name.is_empty() || name == id => id,
        Some(id) => format!("{name} ({id})"),
        None => name,
    }
}

fn frame(title: &str, top: &Markup) -> Frame {
    let head = html! {
        head {
            meta charset="utf-8";
            title { (title) }
            style { (PreEscaped(include_str!("print.css"))) }
        }
    };
    Frame {
        before: format!(
            "{}<html lang=\"en\">{}<body><main>{}",
            DOCTYPE.0, head.0, top.0
        ),
        after: "</main></body></html>".to_owned(),
    }
}

fn header(exercise: &str, entry: &Entry) -> Markup {
    html! {
        header {
            b dir="auto" role="heading" aria-level="2" { (entry.label) }
            span { (exercise) ", sheet " (entry.code) }
        }
    }
}

pub(super) fn frame_of_sheets(exercise: &str) -> Frame {
    let title = format!("Exam: {exercise}");
    let top = html! {
        h1 style=(VISUALLY_HIDDEN) { (title) }
        svg.markers width="0" height="0" aria-hidden="true" {
            marker #arrow markerWidth="7" markerHeight="6" refX="9" refY="3" orient="auto" {
                path d="M0 0L7 3L0 6z" {}
            }
        }
    };
    frame(&title, &top)
}

/// Renders the sheet and the answers of an `entry`, unless it has them already.
pub(super) fn fill_in(entry: &mut Entry, exercise: &str, legend: &str, dealt: &Sheet<'_>) {
    let page = sheet(exercise, legend, entry, dealt);
    let answers = answers(exercise, entry, dealt);
    entry.sheet.get_or_insert(page);
    entry.answers.get_or_insert(answers);
}

/// Renders a student's page, for [`Entry::sheet`].
fn sheet(exercise: &str, legend: &str, entry: &Entry, sheet: &Sheet<'_>) -> String {
    let content = html! {
        (header(exercise, entry))
        p.legend {
            "You may use the handout, and continue on the back. Judge only the reactions: a \
             timer may fire early or late, and a message may arrive late, twice or never. A \
             value stays as it is until a reaction lists a new one. "
            (prose(legend))
        }
        p {
            b { "1. The solution in this run has one mistake. Which is the first step whose \
                 reaction is not allowed? " }
            "Name the rule that it breaks, and say what harm can follow."
        }
        (sheet.wrong_step.drawing.figure(1))
        .space {}
        p {
            b {
                "2. This is a new run, on correct code. What may the node do in step "
                (sheet.next_step.case.step + 1) "? "
            }
            "Say what changes and what it sends or answers, if anything, and give the reason."
        }
        (sheet.next_step.drawing.figure(2))
        .space {}
        @if let Some(open) = sheet.open {
            p { b { "3. " } (prose(&open.question)) " Give your reasons." }
            .space {}
        }
    };
    format!("<section class=\"sheet\">{}", content.0)
}

fn rule(story: &Narration) -> Markup {
    html! { (prose(&story.rule)) " (Handout, " (story.sections.join(", ")) ".)" }
}

fn answer(number: u8, Question { topic, case, .. }: &Question<'_>) -> Markup {
    let spelled = |reaction: &str| {
        if reaction == NO_REACTION {
            "none of the values shown changes, and nothing is sent".to_owned()
        } else {
            reaction.to_owned()
        }
    };
    html! {
        p { b { (number) ". Step " (case.step + 1) } " (" (event(&case.trace, case.step)) ")" }
        ul {
            @for (index, reaction) in case.allowed.iter().enumerate() {
                li {
                    i { @if index == 0 { "The reference: " } @else { "Also correct: " } }
                    (spelled(reaction))
                }
            }
            @if let Some(forbidden) = &case.forbidden {
                li { i { "Not allowed: " } (spelled(forbidden)) }
                li { i { "The rule: " } (rule(&topic.narration)) }
                @if let (1, Some(finding)) = (number, &case.trace.finding) {
                    li { i { "The mistake: " } (prose(&topic.narration.mistake)) }
                    li {
                        i { "The harm, in this run or a continuation: " }
                        (prose(&finding.to_string()))
                    }
                }
            }
        }
    }
}

fn oral_question(place: &Place) -> Markup {
    html! {
        p {
            b { "Oral check: " } code { (place.function) } " in " code { (place.path) } ". "
            @if let Some(story) = &place.story {
                "Ask: “Suppose this mistake: " (prose(&story.mistake)) " Which of your lines \
                 prevent it, and which run would go wrong without them?” "
                i { "Listen for: " } (rule(story))
            } @else {
                "Ask: “When does this run, what do these lines decide, and what would go wrong \
                 if they decided otherwise?”"
            }
        }
        pre { @for (number, line) in &place.lines { (format!("{number:4}  {line}\n")) } }
    }
}

/// Renders the questions about a student's own code, for [`Entry::oral_check`].
pub(super) fn oral_check(places: &Result<Vec<Place>, &String>) -> String {
    let check = html! {
        @match places {
            Ok(places) if places.is_empty() => p {
                b { "No oral check: " }
                "the hand-in has no finished function that decides something"
            },
            Ok(places) => { @for place in places { (oral_question(place)) } },
            Err(reason) => p { b { "No oral check: " } (reason) },
        }
    };
    check.0
}

pub(super) fn frame_of_key(exercise: &str, seed: &str, has_oral_checks: bool) -> Frame {
    let title = format!("Key: {exercise}");
    let top = html! {
        h1 { (title) }
        p {
            "For the examiner only. The seed is " code { (seed) } ". Check that a sheet has the \
                 same code as its key. The reference shows one correct reaction: accept any \
                 other that the handout allows, in any notation. In question 1, accept any rule \
                 that the step breaks."
            @if has_oral_checks { " Places for the oral check are found by resemblance, so a \
                 rule may be kept in a function nearby." }
        }
    };
    frame(&title, &top)
}

/// Renders a student's section of the key, for [`Entry::answers`].
fn answers(exercise: &str, entry: &Entry, sheet: &Sheet<'_>) -> String {
    let content = html! {
        (header(exercise, entry))
        @for id in &entry.ids { data value=(id) {} }
        (answer(1, &sheet.wrong_step))
        (answer(2, &sheet.next_step))
        @if let Some(open) = sheet.open {
            p { b { "3. " } i { (prose(&open.question)) } " " (prose(&open.answer)) }
        }
    };
    format!("<section class=\"key\">{}", content.0)
}
