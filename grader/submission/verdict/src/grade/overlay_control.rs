//! Runs an overlay's tests on the reference before they are used to grade a submission.
//!
//! An overlay is a folder in which an instructor adds tests or changes specs. `verify` checks only
//! the course's own tests, so an overlay needs this separate check.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::sync::{Mutex, PoisonError};

use formats::spec::Permission;

use super::control;
use super::judge::run;
use super::options::Options;
use super::prepared::Prepared;
use super::stopped::Stopped;
use crate::cache::Cache;
use crate::run::{Case, NegativeControls};

/// A control's fingerprint, and the overlay's folder, which its error message names.
type Key = (String, Option<PathBuf>);

/// The results of the controls in this process. The lock is held while a control
/// runs, so that other workers wait for its result instead of repeating it.
static ANSWERS: Mutex<BTreeMap<Key, Result<(), Stopped>>> = Mutex::new(BTreeMap::new());

/// Returns the tests that the overlay adds or runs under different limits.
pub(super) fn affected_tests(prepared: &Prepared) -> BTreeSet<&str> {
    let context = &prepared.kit;
    let spec = prepared.spec();
    if context.exercise.overlay_origin().is_none() {
        return BTreeSet::new();
    }
    let Ok(own) = context.exercise.spec_without_overlay() else {
        return context.hidden.names().collect();
    };
    let has_other_limits = own.limits != spec.limits
        || own.permits(Permission::Network) != spec.permits(Permission::Network);
    let known = own.tests();
    let is_affected = |test: &&str| {
        has_other_limits || !known.contains(test) || own.timeout_ms(test) != spec.timeout_ms(test)
    };
    context.hidden.names().filter(is_affected).collect()
}

/// Returns an error if the reference fails one of the [`affected_tests`]. `fingerprint` identifies
/// everything that the reference's results depend on.
pub(super) fn check(
    prepared: &Prepared,
    fingerprint: &str,
    options: &Options,
) -> Result<(), Stopped> {
    let name = &prepared.kit.exercise.name;
    let folder = prepared.kit.exercise.overlay_origin().map(Path::to_owned);
    let key = (fingerprint.to_owned(), folder);
    let mut answers = ANSWERS.lock().unwrap_or_else(PoisonError::into_inner);
    let answer = answers.entry(key).or_insert_with(|| {
        // Only a pass is cached on disk, because a failure may have been caused by the machine.
        if cache(prepared).get(name, fingerprint) != Some(true) {
            options.report_step(name, "testing the overlay on the reference");
            test_reference(prepared, options)?;
            record_pass(prepared, fingerprint);
        }
        Ok(())
    });
    answer.clone()
}

/// Records that the reference has passed, so that later runs can skip the control.
pub(super) fn record_pass(prepared: &Prepared, fingerprint: &str) {
    // If the cache cannot be written, the next run repeats the control.
    let _ = cache(prepared).put(&prepared.kit.exercise.name, fingerprint, true);
}

fn cache(prepared: &Prepared) -> Cache {
    Cache::new(&prepared.kit.work_folder, "overlay-controls")
}

fn test_reference(prepared: &Prepared, options: &Options) -> Result<(), Stopped> {
    let context = &prepared.kit;
    let exercise = &context.exercise;
    let binary = control::build_reference(prepared, options.profile)
        .map_err(|error| error.stop(exercise, Stopped::broken_overlay))?;
    let affected = affected_tests(prepared);
    let tests = binary
        .tests
        .iter()
        .filter(|test| affected.contains(test.name.as_str()));
    let cases: Vec<Case> = tests.map(|test| context.case(test, 0)).collect();
    let mut failed = run(context, &binary, &cases, NegativeControls::None, options)
        .map_err(|error| Stopped::sandbox_error(&error))?;
    failed.retain(|result| !result.passed());
    if failed.is_empty() {
        return Ok(());
    }
    // A student may read this, so the tests' messages are left out.
    let names: Vec<String> = failed
        .iter()
        .map(|result| format!("`{}`", result.name))
        .collect();
    Err(Stopped::broken_overlay(
        exercise,
        &format!("the reference solution fails {}", names.join(", ")),
    ))
}
