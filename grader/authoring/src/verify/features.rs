//! Measures and checks `features.json`, so that a criterion which is called optional can really be
//! left out. As with `costs.json`, the measurement is stored, and `verify` checks that it is current.

use std::io;

use rules::source::{Files, SourceTree};
use verdict::course::{Course, Exercise, Feature, Features};
use verdict::grade::digest_of;
use verdict::score::Status;

use super::digest::current_digest;
use super::matrix;
use super::opening::open;
use crate::mutant::{self, DiesBy};
use crate::report::{ExerciseReport, Law};
use crate::under_test::{ExerciseUnderTest, Options, PreparedMutant};

const FILE: &str = "features.json";

/// Checks the file, if the exercise has one.
pub(super) fn check(exercise: &Exercise, report: &mut ExerciseReport) {
    let mut breach = |message| report.breach(Law::Costs, FILE, message);
    let features = match exercise.features() {
        Ok(features) => features,
        Err(error) => return breach(error.to_string()),
    };
    if reason_to_skip(exercise).is_none() {
        let name = &exercise.name;
        return breach(format!(
            "has no measurements for the current code; run `cargo xtask verify {name} --update`"
        ));
    }
    for (name, feature) in &features.criteria {
        if feature.optional && !feature.needed_by.is_empty() {
            breach(format!(
                "calls `{name}` optional, but a solution without it also loses points in `{}`; \
                 keep the feature out of those tests, or remove `optional`",
                feature.needed_by.join("`, `")
            ));
        }
    }
}

/// Says why the features need not be measured, or returns `None` if they do.
pub(super) fn reason_to_skip(exercise: &Exercise) -> Option<&'static str> {
    let features = exercise.features().ok()?;
    if features.criteria.is_empty() {
        return Some("the exercise has no features.json");
    }
    (features.made_from == digest(exercise, &features)).then_some("features.json is up to date")
}

/// Runs all hidden tests on each solution that lacks a feature, and stores which criteria fail,
/// unless the file is up to date. Returns the problems that kept it from doing so.
///
/// # Errors
///
/// Fails if the file is invalid, or cannot be written.
#[doc(hidden)]
pub fn update_features(
    course: &Course,
    exercise: &Exercise,
    options: &Options,
) -> io::Result<Vec<String>> {
    if reason_to_skip(exercise).is_some() {
        return Ok(Vec::new());
    }
    let mut report = ExerciseReport::new(&exercise.name);
    let Some(mut under_test) = open(course, &exercise.name, options, &mut report) else {
        let breaches = report.breaches.into_iter().map(|breach| breach.message);
        return Ok(breaches.chain(report.fault).collect());
    };
    let criteria = &exercise.spec.criteria;
    let mut features = exercise.features().map_err(io::Error::other)?;

    let mut problems = Vec::new();
    let mut solutions = Vec::new();
    for (name, feature) in &features.criteria {
        match solutions_without(&under_test, name, feature) {
            Ok(more) => solutions.extend(more),
            Err(problem) => problems.push(format!("{FILE}: `{name}` {problem}")),
        }
    }
    if !problems.is_empty() {
        return Ok(problems);
    }
    for (solution, number) in solutions.iter_mut().zip(1..) {
        solution.number = solution.fit.is_body_only().then_some(number);
    }
    under_test.mutants = solutions;
    let matrix = matrix::of_hidden_tests(under_test);
    problems = matrix.troubles;

    for (name, feature) in &mut features.criteria {
        let rows = matrix.rows.iter();
        let rows: Vec<_> = rows.filter(|row| is_without(&row.mutant, name)).collect();
        feature.needed_by.clear();
        for criterion in criteria {
            let fails = |ends: &[Status]| {
                let mut results = matrix.hidden.iter().zip(ends);
                results.any(|(test, end)| *end != Status::Passed && criterion.tests.contains(test))
            };
            if criterion.name == *name {
                let unnoticed = rows.iter().filter(|row| !fails(&row.ends));
                problems.extend(unnoticed.map(|row| {
                    format!("{FILE}: {} passes all tests of that criterion", row.mutant)
                }));
            } else if rows.iter().any(|row| fails(&row.ends)) {
                feature.needed_by.push(criterion.name.clone());
            }
        }
    }
    if problems.is_empty() {
        features.made_from = digest(exercise, &features);
        let text = serde_json::to_string_pretty(&features)? + "\n";
        std::fs::write(exercise.features_path(), text)?;
    }
    Ok(problems)
}

/// Returns the solutions that lack the feature of the criterion called `name`.
fn solutions_without(
    exercise: &ExerciseUnderTest,
    name: &str,
    feature: &Feature,
) -> Result<Vec<PreparedMutant>, String> {
    let criteria = &exercise.kit.spec().criteria;
    if !criteria.iter().any(|criterion| criterion.name == name) {
        return Err("is not a criterion of the spec".to_owned());
    }

    let tree = SourceTree::parse(&exercise.sources).expect("it was parsed before");
    let mut fits = Vec::new();
    if !feature.functions.is_empty() {
        let fit = mutant::leave_unwritten(&tree, &feature.functions)
            .map_err(|function| format!("names `{function}`, which the reference lacks"))?;
        fits.push(fit);
    }
    for wanted in &feature.mutants {
        let mutant = exercise.mutants.iter().find(|it| it.name == *wanted);
        let mutant = mutant.ok_or(format!("names `{wanted}`, which is not a mutant"))?;
        fits.push(mutant.fit.clone());
    }
    if fits.is_empty() {
        return Err("needs `functions` or `mutants`".to_owned());
    }

    let prepare = |fit: mutant::Fit| PreparedMutant {
        name: format!("{} ({})", describe(name), fit.name()),
        file: FILE.to_owned(),
        killed_by: Vec::new(),
        dies_by: DiesBy::default(),
        costs: None,
        breaks: None,
        files: mutant::splice(&tree, &fit),
        fit,
        number: None,
    };
    Ok(fits.into_iter().map(prepare).collect())
}

fn describe(criterion: &str) -> String {
    format!("the solution without `{criterion}`")
}

fn is_without(solution: &str, criterion: &str) -> bool {
    solution.starts_with(&describe(criterion))
}

/// Hashes the code, the tests of each criterion, and the entries, so that editing one is noticed too.
fn digest(exercise: &Exercise, features: &Features) -> String {
    let criteria = exercise.spec.criteria.iter();
    let mut inputs: Files = criteria
        .map(|criterion| (criterion.name.clone(), criterion.tests.join(" ")))
        .collect();
    let entries = serde_json::to_string(&features.criteria).expect("it was read from JSON");
    inputs.insert(FILE.to_owned(), entries);
    inputs.insert(
        "src/".to_owned(),
        current_digest(exercise).unwrap_or_default(),
    );
    digest_of(&inputs)
}
