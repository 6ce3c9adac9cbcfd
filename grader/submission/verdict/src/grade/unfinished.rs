//! Notes in each failed test which unfinished work it is waiting for. A report needs these notes
//! because it has neither the sources nor the lesson.

use course::{Exercise, Features};
use formats::spec::Spec;
use source::{Files, SourceTree, Unwritten};
use spacetime::failure::LessonStep;

use super::lesson::Progress;
use crate::score::{FailureKind, TestResult};

/// Adds the notes to the `results` of the submission with these `files`.
pub(super) fn add_notes(exercise: &Exercise, files: &Files, results: &mut [TestResult]) {
    if results.iter().all(TestResult::passed) {
        return;
    }
    // The notes are only advice, so a damaged file must not prevent the grade.
    let features = exercise.features().unwrap_or_default();
    if let Ok(own_spec) = exercise.spec_without_overlay() {
        let plan = Plan {
            features,
            titles: exercise.step_titles(),
            own_spec,
        };
        add_notes_by(&plan, &exercise.spec, files, results);
    }
}

/// What the course knows about the order in which an exercise is solved.
struct Plan {
    features: Features,
    /// The titles of the lesson's steps.
    titles: Vec<String>,
    /// The spec with which the features were measured.
    own_spec: Spec,
}

fn add_notes_by(plan: &Plan, spec: &Spec, files: &Files, results: &mut [TestResult]) {
    let unwritten = unwritten_functions(files, results);
    note_functions(&plan.features, &unwritten, results);
    let steps = &plan.features.steps;
    if !unwritten.is_empty() && steps.len() == plan.titles.len() {
        let progress = Progress::new(steps, &plan.own_spec, spec, &unwritten, results);
        note_steps(&progress, &plan.titles, spec, &unwritten, results);
    }
}

/// Returns the stubs, and the other functions in which a test has ended at a `todo!()`.
fn unwritten_functions(files: &Files, results: &[TestResult]) -> Vec<Unwritten> {
    let Ok(tree) = SourceTree::parse(files) else {
        return Vec::new();
    };
    let mut functions = tree.without_tests().unwritten_functions();
    functions.retain(|it| it.is_stub || results.iter().any(|test| has_ended_in(test, it)));
    functions
}

fn has_ended_in(test: &TestResult, function: &Unwritten) -> bool {
    test.place.as_ref().is_some_and(|place| {
        place.file == function.place.file
            && function.lines.contains(&(place.line as usize))
            && test.is_unfinished()
    })
}

/// Notes the function at which each test has ended, and the stubs that it would reach later.
/// Scoring removes these notes from the tests that are not essential.
fn note_functions(features: &Features, unwritten: &[Unwritten], results: &mut [TestResult]) {
    for test in results {
        let is_needed = |function: &&Unwritten| {
            let recorded_test = features.needed_to_pass.get(&function.name);
            has_ended_in(test, function) || function.is_stub && recorded_test == Some(&test.name)
        };
        let names = unwritten
            .iter()
            .filter(is_needed)
            .map(|it| it.name.clone())
            .collect();
        if let Some(record) = &mut test.failure {
            record.unwritten = names;
        }
    }
}

fn note_steps(
    progress: &Progress<'_>,
    titles: &[String],
    spec: &Spec,
    unwritten: &[Unwritten],
    results: &mut [TestResult],
) {
    let step_of = |test: &TestResult| match test.failure_kind()? {
        _ if spec.leaves_out(&test.name) => None,
        FailureKind::Panic if test.is_unfinished() => {
            let function = unwritten.iter().rfind(|it| has_ended_in(test, it));
            progress.step_of_todo(&test.name, function)
        }
        FailureKind::Assertion | FailureKind::Setup | FailureKind::Stall => {
            progress.step_of_placeholder(&test.name)
        }
        _ => None,
    };
    let steps: Vec<Option<usize>> = results.iter().map(step_of).collect();

    // If all tests of the next step run into the stubs of later ones, they wait for it too.
    let next = progress.open_steps().next();
    let hidden_step = next.filter(|next| steps.iter().flatten().all(|step| step > next));
    for (test, step) in results.iter_mut().zip(steps) {
        let Some(step) = step else { continue };
        let index = hidden_step
            .filter(|next| progress.works_on(*next, &test.name))
            .unwrap_or(step);
        let step = LessonStep {
            number: index + 1,
            title: titles[index].clone(),
        };
        if let Some(record) = &mut test.failure {
            record.step = Some(step);
        }
    }
}

#[cfg(test)]
mod tests;
