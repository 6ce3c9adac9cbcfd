//! The questions about a student's own code, and how the sheet and the key show them.

use exam_questions::own_code::{CodeQuestion, Rule};
use maud::{Html, html};
use serde::{Deserialize, Serialize};

use crate::printed::Asked;
use crate::prose::prose;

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

/// Renders the change within its function, and asks what it breaks.
pub(crate) fn question(heading: &str, question: &CodeQuestion) -> Html {
    let excerpt = &question.excerpt;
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
                @match &question.replacement {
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

fn rule(rule: &Rule) -> Html {
    html! {
        @match (&rule.quoted, &rule.essential) {
            (Some(quoted), None) => { i { "The rule: " } (prose(quoted)) },
            (Some(quoted), Some(_)) => { i { "The rule, from an essential test: " } (prose(quoted)) },
            (None, Some(essential)) => { i { "The essential rule: " } (prose(essential)) },
            (None, None) => { i { "The rule " } "is the one that the test's message states." },
        }
        " (Handout, " (rule.section) ".)"
    }
}

/// Renders the question again, so that it also serves an oral check, and then its answer.
pub(crate) fn answer(heading: &str, asked: &CodeQuestion) -> Html {
    let proof = &asked.proof;
    let others = proof.other_rules.iter();
    let ordinary = others.clone().filter(|it| !it.is_essential());
    let sections: Vec<&str> = ordinary.map(|it| &*it.section).collect();
    html! {
        .answer {
            (question(heading, asked))
            p { (rule(&proof.rule)) }
            p { i { "One run that shows it" } ", from the test " code { (proof.test) } ":" }
            pre { (proof.run.join("\n")) }
            @if !proof.other_rules.is_empty() {
                p { i { "Tests of other rules fail too. Accept those only with a valid run:" } }
                ul {
                    @for essential in others.filter_map(|it| it.essential.as_ref()) {
                        li { (prose(essential)) }
                    }
                    @if !sections.is_empty() { li { "Sections " (sections.join(", ")) "." } }
                }
            }
        }
    }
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
pub(crate) fn oral_check(own: &OwnQuestions) -> String {
    let check = html! {
        @for question in &own.questions { (answer("Oral check: ", question)) }
        (shortfall(own))
    };
    check.into_string()
}
