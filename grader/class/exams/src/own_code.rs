//! The questions about a student's own code, and how the sheet and the key show them.

use exam_questions::own_code::{Check, CodeQuestion, Excerpt, Subject};
use maud::{Html, html};
use serde::{Deserialize, Serialize};

use crate::printed::Asked;
use crate::prose::prose;

const FIRST_RULE: &str = "The rule that breaks: ";

/// The questions about one student's code.
#[derive(Clone, Default, Serialize, Deserialize)]
pub(crate) struct OwnQuestions {
    /// The digest of the code. It is empty if there is no submission.
    pub(crate) digest: String,
    pub(crate) questions: Vec<CodeQuestion>,
    /// Why there are fewer than three.
    pub(crate) shortfall: Option<String>,
}

impl OwnQuestions {
    pub(crate) fn none(digest: &str, reason: &str) -> Self {
        Self {
            digest: digest.to_owned(),
            questions: Vec::new(),
            shortfall: Some(reason.to_owned()),
        }
    }

    pub(crate) fn asked(&self) -> Asked {
        Asked {
            digest: self.digest.clone(),
            changes: self.questions.iter().map(|it| it.name.clone()).collect(),
        }
    }
}

pub(crate) fn question(heading: &str, question: &CodeQuestion) -> Html {
    match &question.subject {
        Subject::Change {
            excerpt,
            replacement,
            ..
        } => change(heading, excerpt, replacement.as_deref()),
        Subject::OwnBug { check, .. } => html! {
            p {
                b { (heading) "Your code gives a wrong result in the situation below. " }
                "Which of your functions goes wrong, what does it overlook, and how would you \
                 correct it?"
            }
            pre.excerpt { (check.run.join("\n")) }
        },
    }
}

/// Renders a change within its function, and asks what it breaks.
fn change(heading: &str, excerpt: &Excerpt, replacement: Option<&str>) -> Html {
    let marked = excerpt.lines.iter().filter(|line| !line.marked.is_empty());
    let mut marked = marked.filter_map(|line| line.number);
    html! {
        p {
            b { (heading) } code { (excerpt.function) } " in your " code { (excerpt.path) } ". "
            b {
                "Suppose that the marked code in "
                @match (marked.next(), marked.next_back()) {
                    (Some(first), Some(last)) => { "lines " (first) " to " (last) },
                    (only, _) => { "line " (only.unwrap_or_default()) },
                }
                @match replacement {
                    Some(new) => { " were replaced by " code { (new) } ". " },
                    None => " were removed. ",
                }
            }
            "Which rule could now break? Give a short run that shows it."
        }
        pre.excerpt {
            @for line in &excerpt.lines {
                @match line.number {
                    Some(number) => (format!("{number:4}  ")),
                    None => "   …",
                }
                (line.before)
                @if !line.marked.is_empty() { mark { (line.marked) } }
                (line.after) "\n"
            }
        }
    }
}

/// Renders the question again, so that it also serves an oral check, and then its answer.
pub(crate) fn answer(heading: &str, asked: &CodeQuestion) -> Html {
    html! {
        (question(heading, asked))
        @match &asked.subject {
            Subject::Change { checks, .. } => {
                @for (index, check) in checks.iter().enumerate() {
                    (rule(if index == 0 { FIRST_RULE } else { "It also breaks: " }, check))
                    p { i { "A run that shows it" } ", from the test " code { (check.test) } ":" }
                    pre { (check.run.join("\n")) }
                }
                (acceptable(
                    "states the first rule in any words, or another that really breaks, and gives a \
                     run in which the change leads to a wrong result"
                ))
            },
            Subject::OwnBug { check, hints } => {
                (rule(FIRST_RULE, check))
                p {
                    "The submission fails the test " code { (check.test) } ". "
                    @if !hints.is_empty() { i { "Its mistake may be like one of these:" } }
                }
                ul { @for hint in hints { li { (prose(hint)) } } }
                (acceptable(
                    "names the function of the submission that causes this result, the case that \
                     it overlooks, and a correction that gives the expected result"
                ))
            },
        }
    }
}

/// Renders the rule that a `check` saw broken, and the essential rule that its test belongs to.
fn rule(label: &str, check: &Check) -> Html {
    html! {
        p {
            b { (label) }
            @match (&check.rule, &check.essential_rule) {
                (Some(rule), Some(essential)) => {
                    (prose(rule)) " " i { "Its test belongs to this essential rule: " }
                    (prose(essential))
                },
                (Some(rule), None) | (None, Some(rule)) => (prose(rule)),
                (None, None) => "See the expected result.",
            }
        }
    }
}

/// Renders the last sentence of an answer.
pub(crate) fn acceptable(predicate: &str) -> Html {
    html! { p { b { "An acceptable answer " } (predicate) "." } }
}

/// Keeps an `answer` on one page, and names the student, since that page may lack their header.
pub(crate) fn signed(answer: &Html, student: &str) -> Html {
    html! { .answer { (answer) footer dir="auto" { (student) } } }
}

/// Says why a student has fewer than three questions about their code, if they have.
pub(crate) fn shortfall(own: &OwnQuestions) -> Html {
    html! {
        @if let Some(reason) = &own.shortfall {
            p {
                @if own.questions.is_empty() { b { "No question about the student's code: " } }
                @else { b { "Fewer than three questions about the student's code: " } }
                (reason)
            }
        }
    }
}

/// Renders the questions for a student whose sheet was printed without them.
pub(crate) fn oral_check(own: &OwnQuestions, student: &str) -> String {
    let check = html! {
        @for question in &own.questions { (signed(&answer("Oral check: ", question), student)) }
        (shortfall(own))
    };
    check.into_string()
}
