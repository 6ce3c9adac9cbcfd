//! Measures how long the reference takes for each hidden test on this machine. The times are needed
//! only when a submission hangs repeatedly, so they are measured on demand and then cached.

use std::time::Duration;

use source::Files;
use source::deep_stack::on_a_deep_stack;

use super::build_context::BuildContext;
use super::judge::{Built, build_hidden, run_within};
use super::options::Options;
use crate::cache::Cache;
use crate::compile::digest::Digest;
use crate::run::{Case, NegativeControls, ReferenceTimes, TestDeadlines};

/// Returns the reference's running time for each hidden test that it passes. If the reference
/// cannot be built, the result is empty and grading continues.
pub(super) fn load_or_measure(context: &BuildContext, options: &Options) -> ReferenceTimes {
    let reference = on_a_deep_stack(|| {
        let tree = context.exercise.reference().ok()?;
        Some(tree.without_tests().texts())
    });
    let Ok(Some(reference)) = reference else {
        return ReferenceTimes::new();
    };
    let name = &context.exercise.name;
    let fingerprint = fingerprint(context, &reference, options);
    let cache = Cache::new(&context.work_folder, "reference-times");
    let times = cache.get(name, &fingerprint).or_else(|| {
        let times = measure(context, &reference, options)?;
        // If the cache cannot be written, the next run measures again.
        let _ = cache.put(name, &fingerprint, &times);
        Some(times)
    });
    times.unwrap_or_default()
}

/// Hashes everything that the times depend on: the sources, the tests, the recipe and the sandbox
/// profile.
fn fingerprint(context: &BuildContext, reference: &Files, options: &Options) -> String {
    let mut digest = Digest::default();
    digest.add_files(reference);
    digest.add_files(&context.hidden.files);
    digest.add(context.recipe.fingerprint());
    digest.add(options.profile.to_string());
    digest.text()
}

/// Builds the reference and runs its hidden tests once.
fn measure(context: &BuildContext, reference: &Files, options: &Options) -> Option<ReferenceTimes> {
    options.report_step(&context.exercise.name, "measuring the reference");
    let Ok(Built::Ready(ready)) = build_hidden(context, reference, None, options.profile) else {
        return None;
    };
    let cases: Vec<Case> = ready
        .tests
        .iter()
        .map(|test| context.case(test, 0))
        .collect();
    // If the reference hangs too, give its remaining tests the shortest deadline.
    let no_time = |name: &str| (name.to_owned(), Duration::ZERO);
    let at_once = || context.hidden.names().map(no_time).collect();
    let deadlines = TestDeadlines::by_the_pace_of(&at_once);
    let controls = NegativeControls::None;
    let ran = run_within(context, &ready, &cases, controls, options, &deadlines).ok()?;
    let passed = ran.into_iter().filter(|result| result.passed());
    let times = passed.map(|test| (test.name, Duration::from_millis(test.elapsed_ms)));
    Some(times.collect())
}
