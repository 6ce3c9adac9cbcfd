//! A simulated submission before it is packed.

use std::collections::BTreeMap;

use source::Files;

use super::expected::Answer;
use super::kind::Kind;

/// The raw contents of files, by path.
pub(super) type RawFiles = BTreeMap<String, Vec<u8>>;

#[derive(Debug, Clone)]
pub(super) struct Submission {
    pub(super) kind: Kind,
    /// The name of the mutant or mistake, if there is one.
    pub(super) detail: Option<String>,
    /// The package that the folder and the manifest are named after.
    pub(super) package: String,
    /// The files of the crate.
    pub(super) files: RawFiles,
    /// The crate's manifest, for those who hand in the whole folder.
    pub(super) manifest: String,
    /// Whether leftovers may be added, such as notes or Windows line endings.
    pub(super) may_be_untidy: bool,
    /// How it has to be packed.
    pub(super) wrapping: Wrapping,
    pub(super) answer: Answer,
}

impl Submission {
    /// The files of the crate with its manifest.
    pub(super) fn whole(&self) -> RawFiles {
        let mut files = self.files.clone();
        let manifest = self.manifest.clone().into_bytes();
        files.insert("Cargo.toml".to_owned(), manifest);
        files
    }
}

/// A constraint on how a submission is packed.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Wrapping {
    /// Any will do.
    Any,
    /// The packing must preserve the exercise's name.
    Named,
    /// The archive is truncated.
    CutOff,
    /// This earlier version is submitted too.
    Beside(RawFiles),
}

/// Encodes `files` as plain UTF-8.
pub(super) fn to_raw_files(files: &Files) -> RawFiles {
    files
        .iter()
        .map(|(path, text)| (path.clone(), text.clone().into_bytes()))
        .collect()
}
