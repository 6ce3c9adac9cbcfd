//! Implements `mutants --public`, which shows the mistakes that students can find with the public
//! tests and stories. It compiles no hidden test.

use std::collections::BTreeMap;

use builds::report::{Check, ExerciseReport};
use builds::under_test::{
    BuildError, ExerciseUnderTest, Options, PUBLIC, PreparedMutant, Runnable,
};
use course::{Course, CourseError};
use mutation::mutant::Cost;
use processes::parallel;
use verdict::score::TestResult;

use super::mutants::failed_public_test;
use super::opening::{open, resolve_names};
use super::outcome::Observations;
use super::stories;
use super::{costs, essential};

/// What the public tests and the stories of one exercise find.
#[derive(Debug)]
pub struct AtHome {
    /// Each mutant with what rejects it, and the counts.
    pub text: String,
    /// The results of all checks that do not run hidden tests.
    pub report: ExerciseReport,
}

/// Runs the public tests and the stories of the exercises in `names` on all mutants and correct
/// variants. With `write`, it also records the stories again.
///
/// Fails if an exercise name is unknown.
pub fn at_home(
    course: &Course,
    names: &[String],
    options: &Options,
    write: bool,
) -> Result<Vec<AtHome>, CourseError> {
    let mut results = Vec::new();
    for name in &resolve_names(course, names)? {
        let mut report = ExerciseReport::new(name);
        let mut text = format!("{name}\n");
        if let Some(exercise) = open(course, name, options, &mut report) {
            match try_mutants(&exercise, write, &mut report) {
                Ok(found) => text += &render(&exercise, &found, &report),
                Err(BuildError::Internal(error)) => report.fault = Some(error),
                Err(BuildError::Rejected(why, _)) => report.breach(
                    Check::Reference,
                    "the public tests",
                    format!("do not compile: {why}"),
                ),
            }
        }
        report.make_paths_relative(course.root());
        for breach in &report.breaches {
            let number = breach.check.number();
            text += &format!("check {number}: {}: {}\n", breach.culprit, breach.message);
        }
        results.push(AtHome { text, report });
    }
    Ok(results)
}

/// What caught each rejected mutant, by the mutant's name.
type Found = BTreeMap<String, CaughtBy>;

enum CaughtBy {
    Tests { first: String, others: usize },
    Story,
}

fn try_mutants(
    exercise: &ExerciseUnderTest,
    write: bool,
    report: &mut ExerciseReport,
) -> Result<Found, BuildError> {
    let suites = [(PUBLIC, &exercise.public)];
    let reference = Runnable::build(exercise, &exercise.folded, &suites)?;
    let failures_on = |mutant| failing_tests(&reference.switch_or_build(mutant, &suites)?);

    // The reference and the correct variants must pass every public test.
    let mut observed = Observations::default();
    for failed in failing_tests(&reference)? {
        report.breaches.push(failed_public_test(&failed));
        observed.reference_fails_public_test = true;
    }
    for variant in &exercise.variants {
        for failed in failures_on(variant)? {
            let failure = failed.message.unwrap_or_default();
            let message = format!("fails test `{}`: {failure}", failed.name);
            report.breach(Check::Variants, &variant.file, message);
        }
    }

    // Run the public tests on each mutant.
    let mut found = Found::new();
    let mut unseen = Vec::new();
    let jobs = exercise.options.grading.jobs;
    let failures = parallel::map(jobs, &exercise.mutants, failures_on);
    for (mutant, failed) in exercise.mutants.iter().zip(failures) {
        match failed?.as_slice() {
            [] => unseen.push(mutant),
            [first, others @ ..] => {
                let tests = CaughtBy::Tests {
                    first: first.name.clone(),
                    others: others.len(),
                };
                found.insert(mutant.name.clone(), tests);
            }
        }
    }
    report.counts.tried = exercise.mutants.len();
    report.counts.unseen_by_public = unseen.len();

    // Play each story on its own mutant, and all stories on the fatal mutants that remain.
    unseen.retain(|mutant| mutant.costs == Some(Cost::Fails));
    stories::check(exercise, write).add_to(report, &mut observed);
    stories::add_rejected(exercise, unseen, &mut observed.caught_publicly, report);
    for name in &observed.caught_publicly {
        found.entry(name.clone()).or_insert(CaughtBy::Story);
    }

    observed.caught_publicly = found.keys().cloned().collect();
    essential::check(exercise, &observed, true, report);
    Ok(found)
}

/// Returns the failing tests. To save time, they run separately only if the whole suite fails.
fn failing_tests(runnable: &Runnable<'_>) -> Result<Vec<TestResult>, BuildError> {
    let mut failed = Vec::new();
    for tests in [&runnable.binary.wholes, &runnable.binary.tests] {
        let cases: Vec<_> = tests.iter().map(|test| runnable.case(test)).collect();
        failed = runnable.run(&cases).map_err(BuildError::Internal)?;
        failed.retain(|result| !result.passed());
        if failed.is_empty() {
            break;
        }
    }
    Ok(failed)
}

fn render(exercise: &ExerciseUnderTest, found: &Found, report: &ExerciseReport) -> String {
    let share = |mutants: Vec<&PreparedMutant>| {
        let seen = mutants
            .iter()
            .filter(|mutant| found.contains_key(&mutant.name));
        format!("{} of {}", seen.count(), mutants.len())
    };
    let mut text = String::new();
    for mutant in &exercise.mutants {
        let by = match found.get(&mutant.name) {
            None => "-".to_owned(),
            Some(CaughtBy::Story) => "a story".to_owned(),
            Some(CaughtBy::Tests { first, others: 0 }) => first.clone(),
            Some(CaughtBy::Tests { first, others }) => format!("{first} and {others} more"),
        };
        let costs = mutant.costs.unwrap_or_default().word();
        text += &format!("  {costs:7} {}: {by}\n", mutant.name);
    }
    for rule in &exercise.kit.spec().essential_rules {
        text += &format!(
            "{} caught by public tests or stories: {}\n",
            share(costs::mutants_of(exercise, rule).collect()),
            rule.rule
        );
    }
    let fails = |mutant: &&PreparedMutant| mutant.costs == Some(Cost::Fails);
    let failing = share(exercise.mutants.iter().filter(fails).collect());
    let unseen = report.counts.unseen_by_public;
    let all = report.counts.tried;
    text + &format!(
        "{failing} mutants that fail the exercise are caught by public tests or stories; {unseen} \
         of all {all} pass the public tests\n"
    )
}
