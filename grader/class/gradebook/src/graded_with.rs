//! Describes which of the instructor's settings an exercise's results come from. This is never applied
//! as a setting. It only shows whether the results still fit `class.toml`.

use std::collections::BTreeMap;

use formats::version::Version;
use serde::{Deserialize, Serialize};
use source::Files;
use verdict::grade::digest_of;

/// What an instructor has chosen for the grading of an exercise.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct GradedWith {
    /// The version of the exercise.
    pub version: Version,
    /// A digest of the instructor's own spec and tests, if there are any.
    pub files: Option<String>,
    /// The private seed, if there is one.
    pub seed: Option<String>,
    /// Which work was read, unless an older format did not record that.
    pub selection: Option<Selection>,
}

/// The settings that decide which of the submitted work is read.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Selection {
    /// The graded branch, if the class uses git.
    pub branch: Option<String>,
    /// The entries under `[git.counts]`.
    pub pushes: BTreeMap<String, String>,
    /// The entries under `[choose]`.
    pub folders: BTreeMap<String, String>,
}

impl Selection {
    /// Returns whether the `other` settings may select other work in the submission `label`.
    pub fn differs_on(&self, other: &Self, label: &str, is_pushed: bool) -> bool {
        self.folders.get(label) != other.folders.get(label)
            || is_pushed && (self.branch != other.branch || self.pushes != other.pushes)
    }
}

impl GradedWith {
    /// Returns the value of [`files`](Self::files) for an exercise's part of an overlay.
    pub fn digest(files: &Files) -> Option<String> {
        // A spec can be `NAME.json` or `NAME/spec.json`.
        let files = files.iter().map(|(path, text)| {
            let name = if path.ends_with(".json") {
                "spec"
            } else {
                path
            };
            (name.to_owned(), text.clone())
        });
        let files: Files = files.collect();
        (!files.is_empty()).then(|| digest_of(&files))
    }
}
