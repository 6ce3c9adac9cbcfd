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
    let sections: Vec<_> = sections.collect();
    let listed = formats::lesson::listed_filters(&lesson.text);

    let mut has_steps = false;
    for (index, section) in sections.iter().enumerate() {
        let heading = section[0].heading.as_ref();
        let step = heading.and_then(|it| section_number(&it.text));
        let next = sections.get(index + 1);
        let lines = section[0].line()..next.map_or(usize::MAX, |next| next[0].line());

        // A listed filter selects what it would as an argument of `cargo test`.
        let lists = listed.iter().filter(|it| lines.contains(&it.line));
        let lists = lists.map(|filter| Command {
            line: filter.line,
            has_prompt: true,
            words: vec!["test", "-p", context.exercise, filter.text],
        });
        let mut all: Vec<_> = lists.collect();
        let has_list = !all.is_empty();
        all.extend(section.iter().flat_map(commands));

        let mut has_test = false;
        for command in &all {
            let selected = selected_tests(command, context, &mut breaches);
            let (Some(step), true) = (step, command.has_prompt) else {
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

        let Some(step) = step else {
            continue;
        };
        has_steps = true;
        let step = step.to_string();
        let own_check = ["xtask", "check", context.exercise, "--step", &step];
        let is_last = !sections[index + 1..].iter().any(|later| {
            let heading = later[0].heading.as_ref();
            heading.is_some_and(|it| section_number(&it.text).is_some())
        });
        let runs_list =
            |it: &Command<'_>| it.words == own_check || is_last && it.words == own_check[..3];
        let (problem, remedy) = if !has_test {
            let remedy = "list its tests in a comment like `<!-- tests: FILTER -->`";
            ("has no test", remedy.to_owned())
        } else if has_list && !all.iter().any(runs_list) {
            let remedy = format!("end it with `$ cargo {}`", own_check.join(" "));
            ("has no command that runs its tests", remedy)
        } else {
            continue;
        };
        let message = format!("step {step} {problem}");
        breaches.push(HandoutBreach::at(lines.start, message, remedy));
    }

    if !has_steps && context.is_complete {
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
