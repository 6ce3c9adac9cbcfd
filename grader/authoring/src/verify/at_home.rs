//! `mutants --public`: which mistakes a student sees at home. It compiles no hidden test.

use std::collections::BTreeMap;

use super::mutants::{PUBLIC_TEST, Unbuilt, built};
use super::opening::{chosen, open};
use super::options::Options;
use super::report::{ExerciseReport, Law};
use super::stories;
use super::under_test::{ExerciseUnderTest, PUBLIC, PreparedMutant};
use super::{costs, essential};
use crate::mutant::Cost;
use rules::source::Files;
use verdict::course::{Course, CourseError};
use verdict::grade::TestBinary;
use verdict::parallel;
use verdict::score::TestResult;

/// What the public tests and the stories of one exercise find.
#[derive(Debug)]
#[non_exhaustive]
pub struct AtHome {
    /// Each mutant with what rejects it, and the counts.
    pub text: String,
    /// The breaches of all laws that need no hidden test to run.
    pub report: ExerciseReport,
}

/// Runs the public tests and the stories of the exercises in `names` on all mutants and correct variants. With `write`, it
/// also records the stories anew.
///
/// # Errors
///
/// A name that the course does not know.
pub fn at_home(
    course: &Course,
    names: &[String],
    options: &Options,
    write: bool,
) -> Result<Vec<AtHome>, CourseError> {
    let of_exercise = |name: &String| {
        let (mut report, mut text) = (ExerciseReport::new(name), format!("{name}\n"));
        if let Some(exercise) = open(course, name, options, &mut report) {
            match find(&exercise, write, &mut report) {
                Ok(found) => text += &render(&exercise, &found, &report),
                Err(Unbuilt::Fault(fault)) => report.fault = Some(fault),
                Err(Unbuilt::Rejected(why, _)) => report.breach(
                    Law::Reference,
                    "the public tests",
                    format!("do not compile: {why}"),
                ),
            }
        }
        report.tell_from(course.root());
        for breach in &report.breaches {
            let law = breach.law.number();
            text += &format!("check {law}: {}: {}\n", breach.culprit, breach.message);
        }
        AtHome { text, report }
    };
    Ok(chosen(course, names)?.iter().map(of_exercise).collect())
}

/// For each mutant that is rejected, by what.
type Found = BTreeMap<String, String>;

fn find(
    exercise: &ExerciseUnderTest,
    write: bool,
    report: &mut ExerciseReport,
) -> Result<Found, Unbuilt> {
    let suites = [(PUBLIC, &exercise.public)];
    let build = |files: &Files| built(exercise, files, &suites, &exercise.names);
    let shared = build(&exercise.folded)?;
    let failures_on = |mutant: &PreparedMutant| match mutant.number {
        Some(number) => failures(exercise, &shared, number),
        None => failures(exercise, &build(&mutant.files)?, 0),
    };
    for failed in failures(exercise, &shared, 0)? {
        let (test, said) = (failed.name, failed.message.unwrap_or_default());
        let message = format!("fails on the reference: {said}");
        report.breach(Law::Reference, &format!("{PUBLIC_TEST} {test}"), message);
    }
    for variant in &exercise.variants {
        for failed in failures_on(variant)? {
            let (test, said) = (failed.name, failed.message.unwrap_or_default());
            let message = format!("fails test `{test}`: {said}");
            report.breach(Law::Variants, &variant.file, message);
        }
    }
    let (mut found, mut unseen) = (Found::new(), Vec::new());
    let jobs = exercise.options.grading.jobs;
    for (mutant, failed) in parallel::map(jobs, &exercise.mutants, |it| (it, failures_on(it))) {
        match failed?.as_slice() {
            [] => unseen.push(mutant),
            [only] => drop(found.insert(mutant.name.clone(), only.name.clone())),
            [first, others @ ..] => {
                let tests = format!("{} and {} more", first.name, others.len());
                found.insert(mutant.name.clone(), tests);
            }
        }
    }
    (report.counts.tried, report.counts.unseen_by_public) = (exercise.mutants.len(), unseen.len());
    unseen.retain(|mutant| mutant.costs == Some(Cost::Fails));
    let mut outcome = stories::check(exercise, write);
    let mut by_stories = std::mem::take(&mut outcome.seen_at_home);
    outcome.add_to(report);
    stories::add_rejected(exercise, unseen, &mut by_stories, report);
    for name in by_stories {
        found.entry(name).or_insert_with(|| "a story".to_owned());
    }
    essential::check(exercise, &Vec::from_iter(found.keys().cloned()), report);
    Ok(found)
}

/// The tests run one by one only if they fail together.
fn failures(
    exercise: &ExerciseUnderTest,
    binary: &TestBinary,
    number: u32,
) -> Result<Vec<TestResult>, Unbuilt> {
    let mut failed = Vec::new();
    for tests in [&binary.wholes, &binary.tests] {
        let cases = exercise.cases(tests, number);
        failed = exercise
            .run(binary, &cases, &exercise.options.for_mutants())
            .map_err(Unbuilt::Fault)?;
        failed.retain(|result| !result.passed());
        if failed.is_empty() {
            break;
        }
    }
    Ok(failed)
}

fn render(exercise: &ExerciseUnderTest, found: &Found, report: &ExerciseReport) -> String {
    let share = |mutants: Vec<&PreparedMutant>| {
        let seen = mutants.iter().filter(|it| found.contains_key(&it.name));
        format!("{} of {}", seen.count(), mutants.len())
    };
    let mut text = String::new();
    for mutant in &exercise.mutants {
        let by = found.get(&mutant.name).map_or("-", String::as_str);
        let costs = mutant.costs.unwrap_or_default().word();
        text += &format!("  {costs:7} {}: {by}\n", mutant.name);
    }
    for rule in &exercise.kit.spec().essential_rules {
        text += &format!(
            "{} caught by public tests or stories: {}\n",
            share(costs::mutants_of(exercise, &rule.tests).collect()),
            rule.rule
        );
    }
    let fails = |it: &&PreparedMutant| it.costs == Some(Cost::Fails);
    let failing = share(exercise.mutants.iter().filter(fails).collect());
    let (unseen, all) = (report.counts.unseen_by_public, report.counts.tried);
    text + &format!(
        "{failing} mutants that fail the exercise are caught by public tests or stories; {unseen} of all {all} \
         pass the public tests\n"
    )
}
