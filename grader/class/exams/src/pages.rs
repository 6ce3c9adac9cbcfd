//! Renders the sheets and the key as HTML.

use maud::{DOCTYPE, Html, html};
use platforms::note::one_line;
use platforms::person::Person;
use spacetime::story::Narration;

use crate::deal::{Question, RunQuestion, Sheet};
use crate::drawing::{NO_REACTION, VISUALLY_HIDDEN, event};
use crate::own_code::{self, OwnQuestions, acceptable, signed};
use crate::printed::{Entry, Frame};
use crate::prose::prose;

/// The CSS for a student's code.
pub(crate) const EXCERPT_STYLE: &str = include_str!("excerpt.css");

pub(crate) fn label(student: &Person) -> String {
    let name = one_line(&student.name);
    match student.ids.iter().min().map(|id| one_line(&id.text)) {
        Some(id) if name.is_empty() || name == id => id,
        Some(id) => format!("{name} ({id})"),
        None => name,
    }
}

fn frame(title: &str, top: Html) -> Frame {
    let head = html! {
        head {
            meta charset="utf-8";
            title { (title) }
            style { (Html::from_already_escaped_const(include_str!("print.css"))) (Html::from_already_escaped_const(EXCERPT_STYLE)) }
        }
    };
    Frame {
        before: format!(
            "{}<html lang=\"en\">{}<body><main>{}",
            DOCTYPE.into_string(),
            head.into_string(),
            top.into_string()
        ),
        after: "</main></body></html>".to_owned(),
    }
}

fn header(exercise: &str, entry: &Entry) -> Html {
    html! {
        header {
            b dir="auto" role="heading" aria-level="2" { (entry.label) }
            span { (exercise) ", sheet " (entry.code) }
        }
    }
}

pub(crate) fn frame_of_sheets(exercise: &str) -> Frame {
    let title = format!("Exam: {exercise}");
    let top = html! {
        h1 style=(VISUALLY_HIDDEN) { (title) }
        svg.markers width="0" height="0" aria-hidden="true" {
            marker #arrow markerWidth="7" markerHeight="6" refX="9" refY="3" orient="auto" {
                path d="M0 0L7 3L0 6z" {}
            }
        }
    };
    frame(&title, top)
}

/// Renders the sheet and the answers of an `entry`, unless it has them already.
pub(crate) fn fill_in(
    entry: &mut Entry,
    exercise: &str,
    legend: &str,
    dealt: &Sheet<'_>,
    own: Option<&OwnQuestions>,
) {
    let page = sheet(exercise, legend, entry, dealt);
    let answers = answers(exercise, entry, dealt, own);
    entry.sheet.get_or_insert(page);
    entry.answers.get_or_insert(answers);
}

/// Renders a student's page, for [`Entry::sheet`].
fn sheet(exercise: &str, legend: &str, entry: &Entry, sheet: &Sheet<'_>) -> String {
    let is_run = |it: &Question<'_>| matches!(it, Question::WrongStep(_) | Question::NextStep(_));
    let is_own = |it: &Question<'_>| matches!(it, Question::OwnCode(_));
    let content = html! {
        (header(exercise, entry))
        p.legend {
            "You may use the handout, and continue on the back. "
            @if sheet.questions.iter().any(is_own) {
                "Your code is shown without its comments, and each change is made alone. Any \
                 rule that it breaks is a right answer. A run is a list of calls or events, with \
                 the wrong result. "
            }
            @if sheet.questions.iter().any(is_run) {
                "In a diagram, judge only the reactions: a timer may fire early or late, and a \
                 message may arrive late, twice or never. A value stays as it is until a reaction \
                 lists a new one. "
                (prose(legend))
            }
        }
        @for (number, asked) in (1..).zip(&sheet.questions) {
            (question(number, asked))
            .space {}
        }
    };
    format!("<section class=\"sheet\">{}", content.into_string())
}

fn question(number: u8, question: &Question<'_>) -> Html {
    html! {
        @match question {
            Question::OwnCode(own) => (own_code::question(&format!("{number}. "), own)),
            Question::WrongStep(run) => {
                p {
                    b {
                        (number) ". This run is of another solution, which has one mistake. Which \
                        is the first step whose reaction is not allowed? "
                    }
                    "Name the rule that it breaks, and say what harm can follow."
                }
                (run.drawing.figure(number))
            },
            Question::NextStep(run) => {
                p {
                    b {
                        (number) ". This is a new run, on correct code. What may the node do in \
                        step " (run.case.step + 1) "? "
                    }
                    "Say what changes and what it sends or answers, if anything, and give the \
                     reason."
                }
                (run.drawing.figure(number))
            },
            Question::Open(open) => {
                p { b { (number) ". " } (prose(&open.question)) " Give your reasons." }
            },
        }
    }
}

fn rule(story: &Narration) -> Html {
    html! { (prose(&story.rule)) " (Handout, " (story.sections.join(", ")) ".)" }
}

/// Renders the allowed reactions, and if the run `has_mistake`, that mistake and its harm.
fn reactions(number: u8, run: &RunQuestion<'_>, has_mistake: bool) -> Html {
    let RunQuestion { topic, case, .. } = run;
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
                @if let (true, Some(finding)) = (has_mistake, &case.trace.finding) {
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

pub(crate) fn frame_of_key(exercise: &str, seed: &str) -> Frame {
    let title = format!("Key: {exercise}");
    let top = html! {
        h1 { (title) }
        p {
            "For the examiner only. The seed is " code { (seed) } ". Check that a sheet has the \
             same code as its key."
        }
        p {
            "For a change to a student's code, the key shows one or two rules that break, each with \
             a run that their code gets right and the changed code gets wrong. One rule is enough, \
             and a simpler run or another rule of the handout is right too."
        }
        p {
            b { "A student passes an oral check " } "if they give acceptable answers to two of their \
             three questions without hints. They must also explain, from memory, one function \
             of their submission that you choose and that the sheet does not show."
        }
        p {
            "For a diagram, the reference shows one correct reaction: accept any other that the \
             handout allows, in any notation. For a wrong step, accept any rule that it breaks."
        }
    };
    frame(&title, top)
}

/// Renders a student's section of the key, for [`Entry::answers`].
fn answers(exercise: &str, entry: &Entry, sheet: &Sheet<'_>, own: Option<&OwnQuestions>) -> String {
    let content = html! {
        (header(exercise, entry))
        @for id in &entry.ids { data value=(id) {} }
        @if let Some(own) = own { (own_code::shortfall(own)) }
        @for (number, question) in (1..).zip(&sheet.questions) {
            (signed(&answer(number, question), &entry.label))
        }
    };
    format!("<section class=\"key\">{}", content.into_string())
}

fn answer(number: u8, question: &Question<'_>) -> Html {
    html! {
        @match question {
            Question::OwnCode(own) => (own_code::answer(&format!("{number}. "), own)),
            Question::WrongStep(run) => {
                (reactions(number, run, true))
                (acceptable("names this step, a rule that it breaks, and a harm that can follow"))
            },
            Question::NextStep(run) => {
                (reactions(number, run, false))
                (acceptable("gives a reaction that the handout allows, and the reason for it"))
            },
            Question::Open(open) => {
                p { b { (number) ". " } i { (prose(&open.question)) } " " (prose(&open.answer)) }
                (acceptable("reaches this conclusion or a better one, and gives a reason"))
            },
        }
    }
}
