//! Remembers the result of the last check, so that `hint` need not repeat it on unchanged code.
//!
//! The result belongs to one computer and is stored in `target`, so it may be missing.

use std::hash::{DefaultHasher, Hash, Hasher};
use std::path::PathBuf;

use formats::catalogue::Exercise;
use formats::exported::Given;
use serde::{Deserialize, Serialize};
use source::Files;

use super::outcome::Outcome;
use crate::exit::Failure;
use crate::workspace::Workspace;
use crate::{input, sources, state};

#[derive(Serialize, Deserialize)]
pub struct LastCheck {
    /// The [hash](hash_inputs) of what was checked.
    inputs: u64,
    /// The exercise as it was checked, which lacks the later tests after `check --step`.
    pub exercise: Exercise,
    pub outcome: Outcome,
}

impl LastCheck {
    /// Returns the last check, unless something that it depends on has changed since.
    pub fn load(workspace: &Workspace, exercise: &Exercise) -> Option<Self> {
        let text = input::read_optional(&path(workspace, exercise))?;
        let last: Self = serde_json::from_str(&text).ok()?;
        let library = sources::library(&workspace.folder(exercise)).ok()?.ok()?;
        let given = workspace.given(exercise).ok()?;
        let is_current = last.inputs == hash_inputs(workspace, exercise, &given, &library)
            && last.exercise.spec == exercise.spec;
        // A pass of the first steps says nothing about where the student is stuck.
        let is_conclusive = last.exercise == *exercise || !last.outcome.is_success();
        (is_current && is_conclusive).then_some(last)
    }

    /// Forgets the last check, because the student has since seen another report.
    pub fn forget(workspace: &Workspace, exercise: &Exercise) -> Result<(), Failure> {
        state::replace(&path(workspace, exercise), b"")
    }
}

/// Replaces the last check with one that has found this `outcome` for the `inputs`.
pub(super) fn store(
    workspace: &Workspace,
    exercise: &Exercise,
    inputs: u64,
    outcome: &Outcome,
) -> Result<(), Failure> {
    let last = LastCheck {
        inputs,
        exercise: exercise.clone(),
        outcome: outcome.clone(),
    };
    let json = serde_json::to_vec(&last).expect("all keys are strings");
    state::replace(&path(workspace, exercise), &json)
}

/// Hashes the `library`, and the files of the exercise and of the packages that it uses.
pub(super) fn hash_inputs(
    workspace: &Workspace,
    exercise: &Exercise,
    given: &Given,
    library: &Files,
) -> u64 {
    let package = &exercise.spec.package;
    let mut hasher = DefaultHasher::new();
    library.hash(&mut hasher);
    for name in given.packages[package].uses.iter().chain([package]) {
        given.packages[name].files.hash(&mut hasher);
        sources::hashes(&workspace.folder_of(name), &["rs", "story"]).hash(&mut hasher);
    }
    workspace.tests_checksum(exercise).hash(&mut hasher);
    hasher.finish()
}

fn path(workspace: &Workspace, exercise: &Exercise) -> PathBuf {
    let path = format!("target/history/{}.check.json", exercise.spec.package);
    workspace.root().join(path)
}
