//! How long the reference takes for each hidden test on this machine. Only a submission that hangs
//! again and again makes anybody ask, so it is measured then, and kept.

use std::collections::BTreeMap;
use std::time::Duration;

use super::build_context::BuildContext;
use super::judge::{BuildRequest, Built, HIDDEN, build, run_within};
use super::options::Options;
use crate::cache::Cache;
use crate::compile::digest::Digest;
use crate::run::{Case, NegativeControls, ReferenceTimes, TestDeadlines};
use crate::stage::Names;
use rules::deep_stack::on_a_deep_stack;
use rules::source::Files;

/// The time that the reference takes for each hidden test that it passes. None is known if it
/// cannot be built: that is no reason to stop grading.
pub(super) fn of(kit: &BuildContext, options: &Options) -> ReferenceTimes {
    let reference = on_a_deep_stack(|| {
        let tree = kit.exercise.reference().ok()?;
        Some(tree.without_tests().texts())
    });
    let Ok(Some(reference)) = reference else {
        return ReferenceTimes::new();
    };
    let name = &kit.exercise.name;
    let fingerprint = fingerprint(kit, &reference, options);
    let cache = Cache::new(&kit.work_folder, "reference-times");
    let known: Option<BTreeMap<String, u64>> = cache.get(name, &fingerprint);
    let milliseconds = known.or_else(|| {
        let milliseconds = measured(kit, &reference, options)?;
        // What cannot be kept is measured again the next time.
        let _ = cache.put(name, &fingerprint, &milliseconds);
        Some(milliseconds)
    });
    let milliseconds = milliseconds.into_iter().flatten();
    milliseconds
        .map(|(test, milliseconds)| (test, Duration::from_millis(milliseconds)))
        .collect()
}

/// A digest of all that the figures depend on: what is built, with what, and how it is confined.
fn fingerprint(kit: &BuildContext, reference: &Files, options: &Options) -> String {
    let mut digest = Digest::default();
    digest.add_files(reference);
    digest.add_files(&kit.hidden.files);
    digest.add(kit.recipe.fingerprint());
    digest.add(options.profile.to_string());
    digest.text()
}

/// Builds the reference and runs its hidden tests once.
fn measured(
    kit: &BuildContext,
    reference: &Files,
    options: &Options,
) -> Option<BTreeMap<String, u64>> {
    options.report_step(&kit.exercise.name, "measuring the reference");
    let request = BuildRequest {
        files: reference,
        suites: &[(HIDDEN, &kit.hidden)],
        probes: None,
        own_name: None,
        names: &Names::fresh(),
    };
    let Ok(Built::Ready(ready)) = build(kit, &request, options.profile) else {
        return None;
    };
    let cases: Vec<Case> = ready.tests.iter().map(|test| kit.case(test, 0)).collect();
    // A reference that hangs itself shall not cost as much again.
    let no_time = |name: &str| (name.to_owned(), Duration::ZERO);
    let at_once = || kit.hidden.names().map(no_time).collect();
    let deadlines = TestDeadlines::by_the_pace_of(&at_once);
    let controls = NegativeControls::None;
    let ran = run_within(kit, &ready, &cases, controls, options, &deadlines).ok()?;
    let passed = ran.into_iter().filter(|result| result.passed());
    Some(passed.map(|test| (test.name, test.elapsed_ms)).collect())
}
