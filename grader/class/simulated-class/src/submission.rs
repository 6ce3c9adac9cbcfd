//! A simulated submission before it is packed.

use std::collections::BTreeMap;

use source::Files;

use crate::expected::Answer;
use crate::kind::Kind;

/// The raw contents of files, by path.
pub(crate) type RawFiles = BTreeMap<String, Vec<u8>>;

#[derive(Debug, Clone)]
pub(crate) struct Submission {
    pub(crate) kind: Kind,
    /// The name of the mutant or mistake, if there is one.
    pub(crate) detail: Option<String>,
    /// The package that the folder and the manifest are named after.
    pub(crate) package: String,
    /// The files of the crate.
    pub(crate) files: RawFiles,
    /// The crate's manifest, for those who hand in the whole folder.
    pub(crate) manifest: String,
    /// Whether leftovers may be added, such as notes or Windows line endings.
    pub(crate) may_be_untidy: bool,
    /// How it has to be packed.
    pub(crate) wrapping: Wrapping,
    pub(crate) answer: Answer,
}

impl Submission {
    /// The files of the crate with its manifest.
    pub(crate) fn whole(&self) -> RawFiles {
        let mut files = self.files.clone();
        let manifest = self.manifest.clone().into_bytes();
        files.insert("Cargo.toml".to_owned(), manifest);
        files
    }
}

/// A constraint on how a submission is packed.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Wrapping {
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
pub(crate) fn to_raw_files(files: &Files) -> RawFiles {
    files
        .iter()
        .map(|(path, text)| (path.clone(), text.clone().into_bytes()))
        .collect()
}
