//! Shows authors the failure messages that students would get, by running each hidden test on a
//! mutant that names it.

use std::fmt::Write as _;

use builds::report::ExerciseReport;
use builds::under_test::{ExerciseUnderTest, Options, Runnable};
use course::{Course, CourseError};
use verdict::grade::HIDDEN;
use verdict::report::sanitize::{self, Limit};

use super::opening::{open, resolve_names};

/// The messages of one exercise's hidden tests.
#[derive(Debug)]
pub struct Messages {
    /// A listing of each test's name, its mutant, and the message as a report shows it.
    pub text: String,
    /// Whether each test has failed on its mutant.
    pub is_complete: bool,
}

/// Runs each hidden test of the exercises in `names` on one mutant, and shrinks the failure as a
/// grade does.
///
/// Fails if an exercise name is unknown.
pub fn messages(
    course: &Course,
    names: &[String],
    options: &Options,
) -> Result<Vec<Messages>, CourseError> {
    let mut listings = Vec::new();
    for name in &resolve_names(course, names)? {
        let mut report = ExerciseReport::new(name);
        let mut text = format!("# {name}\n");
        let outcome = match open(course, name, options, &mut report) {
            Some(exercise) => write_all(&exercise, &mut text),
            None => Err(format!("run `cargo xtask verify {name}` to see why")),
        };
        if let Err(why) = &outcome {
            // Writing to a string cannot fail.
            let _ = writeln!(text, "\nnot all messages can be shown: {why}");
        }
        listings.push(Messages {
            text,
            is_complete: outcome.is_ok(),
        });
    }
    Ok(listings)
}

fn write_all(exercise: &ExerciseUnderTest, text: &mut String) -> Result<(), String> {
    let suites = [(HIDDEN, &exercise.kit.hidden)];
    let folded = exercise.fold(exercise.mutants.iter());
    let shared = Runnable::build(exercise, &folded, &suites).map_err(|error| error.to_string())?;
    let mut silent = Vec::new();
    for test in exercise.kit.hidden.names() {
        let mutants = exercise.mutants.iter();
        let mutants = mutants.filter(|mutant| mutant.killed_by.iter().any(|name| name == test));
        // Prefer a mutant that needs no extra build, and then the one most specific to this test.
        let mutant = mutants.min_by_key(|mutant| (!mutant.is_folded(), mutant.killed_by.len()));
        if let Some(mutant) = mutant {
            let runnable = shared.switch_or_build(mutant, &suites);
            if let Some(message) = message_of(test, &runnable.map_err(|it| it.to_string())?)? {
                *text += &format!("\n{test} on {}\n    {message}\n", mutant.file);
                continue;
            }
        }
        silent.push(format!("`{test}`"));
    }
    if silent.is_empty() {
        return Ok(());
    }
    let silent = silent.join(", ");
    Err(format!("no mutant that was tried fails {silent}"))
}

/// Runs `test`, and returns its message as the listing shows it, or `None` if it passes.
fn message_of(test: &str, runnable: &Runnable<'_>) -> Result<Option<String>, String> {
    let options = verdict::grade::Options {
        shrink: true,
        ..runnable.exercise.options.grading.clone()
    };
    let results = runnable.run_with(&runnable.cases(|it| it.name == test), &options)?;
    let failed = results.into_iter().find(|result| !result.passed());
    Ok(failed.map(|result| {
        sanitize::lines(&result.message.unwrap_or_default(), Limit::MESSAGE).join("\n    ")
    }))
}
