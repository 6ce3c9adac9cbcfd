//! Checks that a handwritten quiz matches the spec, and does not reveal the answers.

use formats::spec::Question;
use starter::handout::{Handout, HandoutBreach};
use starter::marked::is_generated;

use super::words::plain;

pub(super) fn check(handout: &Handout, quiz: &[Question]) -> Vec<HandoutBreach> {
    let section = handout.section(7);
    let Some(first) = section.first() else {
        return Vec::new(); // The missing section has already been reported.
    };
    if is_generated(&handout.text, "quiz") {
        return Vec::new();
    }
    let lines: Vec<String> = section
        .iter()
        .flat_map(|passage| passage.prose.lines())
        .map(plain)
        .collect();
    let mut breaches = check_questions(&lines, quiz, first.line());
    breaches.extend(revealed_answers(handout, quiz));
    breaches
}

/// Checks that every question appears. `shown` has a line for each paragraph, list item and cell.
fn check_questions(shown: &[String], quiz: &[Question], line: usize) -> Vec<HandoutBreach> {
    if quiz.is_empty() {
        return vec![HandoutBreach::at(
            line,
            "the spec has no quiz",
            "add the quiz's questions to the spec",
        )];
    }
    let places: Vec<Option<usize>> = quiz
        .iter()
        .map(|question| {
            shown
                .iter()
                .position(|line| line.contains(&plain(&question.question)))
        })
        .collect();
    let mut breaches = Vec::new();
    for (question, place) in quiz.iter().zip(&places) {
        let Some(start) = *place else {
            breaches.push(HandoutBreach::at(
                line,
                format!("section 7 lacks the question \"{}\"", question.question),
                "show every question exactly as the spec words it",
            ));
            continue;
        };
        let end = places
            .iter()
            .flatten()
            .filter(|place| **place > start)
            .min();
        let own = &shown[start + 1..end.copied().unwrap_or(shown.len())];
        breaches.extend(check_choices(own, question, line));
    }
    breaches
}

/// Checks that the choices appear in order in `shown`, the lines below the question.
fn check_choices(mut shown: &[String], question: &Question, line: usize) -> Option<HandoutBreach> {
    for choice in &question.choices {
        let Some(at) = shown.iter().position(|line| is_choice(line, choice)) else {
            return Some(HandoutBreach::at(
                line,
                format!(
                    "the question \"{}\" lacks the choice \"{choice}\"",
                    question.question
                ),
                "show the choices in the spec's words and order, each on its own line",
            ));
        };
        shown = &shown[at + 1..];
    }
    None
}

/// Whether `shown` is `choice`, with or without a label such as `A)`.
fn is_choice(shown: &str, choice: &str) -> bool {
    let choice = plain(choice);
    let unlabelled = shown
        .split_once(' ')
        .filter(|(label, _)| label.ends_with([')', '.', ':']));
    shown == choice || unlabelled.is_some_and(|(_, rest)| rest == choice)
}

fn revealed_answers(handout: &Handout, quiz: &[Question]) -> Vec<HandoutBreach> {
    const REMEDY: &str = "take it out: the answers stay in the spec";
    let mut breaches = revealed_explanations(handout, quiz);
    for passage in handout.section(7) {
        for line in &passage.ticked {
            breaches.push(HandoutBreach::at(
                *line,
                "a choice of the quiz is ticked",
                REMEDY,
            ));
        }
        for bold in &passage.bold {
            let text = plain(&bold.text);
            let right = |question: &Question| is_choice(&text, &question.choices[question.answer]);
            if quiz.iter().any(right) {
                let message = "the right choice of a question stands out in bold";
                breaches.push(HandoutBreach::at(bold.line, message, REMEDY));
            }
        }
        let reveals_answer = |line: &str| {
            let line = plain(line).to_lowercase();
            ["answer:", "answers:", "solution:", "correct:"]
                .iter()
                .any(|word| line.contains(word))
        };
        if passage.prose.lines().any(reveals_answer) {
            let message = "section 7 reveals an answer";
            breaches.push(HandoutBreach::at(passage.line(), message, REMEDY));
        }
    }
    breaches
}

fn revealed_explanations(handout: &Handout, quiz: &[Question]) -> Vec<HandoutBreach> {
    let whole: String = handout
        .passages
        .iter()
        .map(|passage| passage.prose.as_str())
        .collect();
    let whole = plain(&whole);
    quiz.iter()
        .filter(|question| {
            let explanation = plain(&question.explanation);
            !explanation.is_empty() && whole.contains(&explanation)
        })
        .map(|question| {
            HandoutBreach::missing(
                format!(
                    "the handout explains the answer to \"{}\"",
                    question.question
                ),
                "leave the explanation to the spec",
            )
        })
        .collect()
}
