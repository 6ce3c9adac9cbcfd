//! The steps of a lesson: each ends with public tests of its own.

use std::collections::BTreeMap;

use super::{Command, Surroundings, commands};
use crate::handout::{Handout, HandoutBreach, Heading, section_number};

pub(super) fn check(lesson: &Handout, around: &Surroundings<'_>) -> Vec<HandoutBreach> {
    let mut breaches = Vec::new();
    let mut steps_of_tests = BTreeMap::new();
    let is_inner = |heading: &Heading| heading.level > 2;
    let sections =
        (lesson.passages).chunk_by(|_, next| next.heading.as_ref().is_some_and(is_inner));
    let mut has_steps = false;
    for section in sections {
        let step = (section[0].heading.as_ref()).and_then(|it| section_number(&it.text));
        has_steps |= step.is_some();
        let mut has_test = false;
        for command in section.iter().flat_map(commands) {
            let selected = selected(&command, around, &mut breaches);
            let Some(step) = step.filter(|_| command.has_prompt) else {
                continue;
            };
            has_test |= !selected.is_empty();
            for test in selected {
                let first = *steps_of_tests.entry(test).or_insert(step);
                if first != step {
                    breaches.push(HandoutBreach::at(
                        command.line,
                        format!("steps {first} and {step} both select the test `{test}`"),
                        "use filters that select only the tests of their own step",
                    ));
                }
            }
        }
        if let Some(step) = step.filter(|_| !has_test) {
            breaches.push(HandoutBreach::at(
                section[0].line(),
                format!("step {step} has no test"),
                format!("end it with `$ cargo test -p {} FILTER`", around.exercise),
            ));
        }
    }
    if !has_steps {
        breaches.push(HandoutBreach::missing(
            "the lesson has no steps",
            "give each step a heading like `## 1. What does silence mean?`",
        ));
    }
    breaches
}

/// The public tests that the filters of `command` select. A command without a filter runs
/// everything, and so belongs to no step.
fn selected<'a>(
    command: &Command<'_>,
    around: &'a Surroundings<'_>,
    breaches: &mut Vec<HandoutBreach>,
) -> Vec<&'a str> {
    let ["test", "-p", package, rest @ ..] = &command.words[..] else {
        return Vec::new();
    };
    let mut tell = |message: String, remedy: &str| {
        breaches.push(HandoutBreach::at(command.line, message, remedy));
    };
    if *package != around.exercise {
        let exercise = package.trim_end_matches("-simulation");
        if !around.exercises.contains(&exercise) {
            tell(
                format!("`{package}` is not an exercise"),
                "correct the name",
            );
        }
        return Vec::new();
    }
    let (mut filters, mut skipped) = (Vec::new(), Vec::new());
    let mut words = rest.iter().copied();
    let mut is_for_cargo = true;
    while let Some(word) = words.next() {
        match word {
            "--" => is_for_cargo = false,
            "--skip" => skipped.extend(words.next()),
            "--features" | "--test-threads" => drop(words.next()),
            // These run something other than the public tests.
            "--test" | "--example" | "--doc" => return Vec::new(),
            flag if flag.starts_with('-') => {}
            filter if is_for_cargo && !filters.is_empty() => tell(
                format!("cargo refuses the second filter `{filter}`"),
                "put `--` before the filters",
            ),
            filter => filters.push(filter),
        }
    }
    let matches = |test: &str, filter: &str| {
        let path = format!("public::{test}");
        path == filter || (!rest.contains(&"--exact") && path.contains(filter))
    };
    let tests = around.tests.iter().map(String::as_str);
    let tests = tests.filter(|test| !skipped.iter().any(|filter| matches(test, filter)));
    let mut selected = Vec::new();
    for filter in filters {
        let before = selected.len();
        selected.extend(tests.clone().filter(|test| matches(test, filter)));
        if selected.len() == before {
            tell(
                format!("the filter `{filter}` selects no public test"),
                "name a test or a module of `public/`",
            );
        }
    }
    selected
}
