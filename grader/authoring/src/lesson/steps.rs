//! Checks that each step of a lesson ends with public tests that no other step runs.

use std::collections::BTreeMap;

use super::{Command, Context, commands};
use crate::handout::{Handout, HandoutBreach, Heading, section_number};

pub(super) fn check(lesson: &Handout, context: &Context<'_>) -> Vec<HandoutBreach> {
    let mut breaches = Vec::new();
    let mut steps_of_tests = BTreeMap::new();
    let is_subsection = |heading: &Heading| heading.level > 2;
    let sections = lesson
        .passages
        .chunk_by(|_, next| next.heading.as_ref().is_some_and(is_subsection));

    let mut has_steps = false;
    for section in sections {
        let step = section[0]
            .heading
            .as_ref()
            .and_then(|it| section_number(&it.text));
        has_steps |= step.is_some();
        let mut has_test = false;
        for command in section.iter().flat_map(commands) {
            let selected = selected_tests(&command, context, &mut breaches);
            let Some(step) = step else {
                continue;
            };
            if !command.has_prompt {
                continue;
            }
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
        if !has_test && let Some(step) = step {
            breaches.push(HandoutBreach::at(
                section[0].line(),
                format!("step {step} has no test"),
                format!("end it with `$ cargo test -p {} FILTER`", context.exercise),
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

/// Returns the public tests that `command` selects, and reports any mistakes in it. A command
/// without a filter runs everything, and so belongs to no step.
fn selected_tests<'a>(
    command: &Command<'_>,
    context: &'a Context<'_>,
    breaches: &mut Vec<HandoutBreach>,
) -> Vec<&'a str> {
    let ["test", "-p", package, rest @ ..] = &command.words[..] else {
        return Vec::new();
    };
    let mut report = |message: String, remedy: &str| {
        breaches.push(HandoutBreach::at(command.line, message, remedy));
    };
    if *package != context.exercise {
        let exercise = package.trim_end_matches("-simulation");
        if !context.exercises.contains(&exercise) {
            report(
                format!("`{package}` is not an exercise"),
                "correct the name",
            );
        }
        return Vec::new();
    }

    // Parse the arguments as cargo and the test harness would.
    let mut filters = Vec::new();
    let mut skipped = Vec::new();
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
            filter if is_for_cargo && !filters.is_empty() => report(
                format!("cargo refuses the second filter `{filter}`"),
                "put `--` before the filters",
            ),
            filter => filters.push(filter),
        }
    }

    // Every filter must match a test.
    let matches = |test: &str, filter: &str| {
        let path = format!("public::{test}");
        path == filter || (!rest.contains(&"--exact") && path.contains(filter))
    };
    let tests = context.tests.iter().map(String::as_str);
    let tests = tests.filter(|test| !skipped.iter().any(|filter| matches(test, filter)));
    let mut selected = Vec::new();
    for filter in filters {
        let before = selected.len();
        selected.extend(tests.clone().filter(|test| matches(test, filter)));
        if selected.len() == before {
            report(
                format!("the filter `{filter}` selects no public test"),
                "name a test or a module of `public/`",
            );
        }
    }
    selected
}
