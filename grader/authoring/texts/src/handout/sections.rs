//! The sections of the template, and the passages that the spec points to.

use formats::spec::Spec;
use starter::handout::{Block, Handout, HandoutBreach, Passage, SECTIONS, section_number};

use super::words::plain;

/// The section that stays with the instructor.
const CORRECTION: u8 = 4;

/// Checks that section 1, which states the task, is present and not empty.
pub(super) fn check_task(handout: &Handout) -> Option<HandoutBreach> {
    let (number, title) = SECTIONS[0];
    check_section(handout, number, title)
}

/// Checks that the other sections are present and not empty, and that all are in order.
pub(super) fn check(handout: &Handout) -> Vec<HandoutBreach> {
    let mut breaches = check_order(handout);
    for (number, title) in SECTIONS.into_iter().skip(1) {
        breaches.extend(check_section(handout, number, title));
    }
    breaches
}

fn check_section(handout: &Handout, template_number: u8, title: &str) -> Option<HandoutBreach> {
    let section = handout.section(template_number);
    let number = handout.number_here(template_number);
    let Some(first) = section.first() else {
        return Some(HandoutBreach::missing(
            format!("there is no section {number}"),
            format!("add `## {number}. {title}`"),
        ));
    };
    let lacks = |what: &str, remedy| {
        let message = format!("section {number} {what}");
        Some(HandoutBreach::at(first.line(), message, remedy))
    };
    let has_drawing = section.iter().flat_map(|it| &it.blocks).any(is_drawing);
    let has_table = section.iter().any(|passage| !passage.tables.is_empty());
    match template_number {
        _ if section.iter().all(Passage::is_empty) => lacks("is empty", "write it"),
        5 if !has_drawing => lacks(
            "has no drawing",
            "draw what it teaches in a code block marked `text`",
        ),
        6 if !has_table => lacks(
            "has no table",
            "list the pitfalls as a table: pitfall, symptom, remedy",
        ),
        _ => None,
    }
}

fn is_drawing(block: &Block) -> bool {
    block.language.first().is_none_or(|word| word == "text")
}

fn check_order(handout: &Handout) -> Vec<HandoutBreach> {
    let mut breaches = Vec::new();
    let mut last = 0;
    for heading in handout.headings().filter(|heading| heading.level == 2) {
        let Some(number) = section_number(&heading.text) else {
            continue;
        };
        let known = || {
            SECTIONS
                .iter()
                .map(|(number, _)| handout.number_here(*number))
        };
        if number == CORRECTION && handout.has_gap() {
            breaches.push(HandoutBreach::at(
                heading.line,
                "the handout contains section 4, the correction",
                "remove it, because it is for instructors only",
            ));
        } else if known().all(|known| known != number) {
            breaches.push(HandoutBreach::at(
                heading.line,
                format!("there is a section {number}, which the template does not have"),
                "make it a part of another section",
            ));
        } else if number <= last {
            breaches.push(HandoutBreach::at(
                heading.line,
                format!("section {number} comes after section {last}"),
                "put the sections in numerical order, and use each number once",
            ));
        } else {
            last = number;
        }
    }
    breaches
}

/// Checks that each criterion points to a non-empty passage in section 1.
pub(super) fn check_passages(handout: &Handout, spec: &Spec) -> Vec<HandoutBreach> {
    let section = handout.section(1);
    if section.is_empty() {
        return Vec::new(); // The missing section has already been reported.
    }
    spec.criteria
        .iter()
        .filter_map(|row| {
            let named = |passage: &&Passage| {
                passage.has_heading(|heading| plain(&heading.text) == plain(&row.passage))
            };
            match section.iter().find(named) {
                None => Some(HandoutBreach::missing(
                    format!(
                        "criterion `{}` points to the passage \"{}\", but section 1 has no such \
                         heading",
                        row.name, row.passage
                    ),
                    "copy the exact text of a heading in section 1",
                )),
                Some(passage) if passage.is_empty() => Some(HandoutBreach::at(
                    passage.line(),
                    format!(
                        "the passage \"{}\" of criterion `{}` is empty",
                        row.passage, row.name
                    ),
                    "state the rule under its heading",
                )),
                Some(_) => None,
            }
        })
        .collect()
}
