//! The ways in which students package a crate.

use crate::Platform;
use crate::submission::{RawFiles, Submission};

/// A way to hand in a crate.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Form {
    Zip,
    ZipOfContents,
    ZipOfSources,
    ZipFromMac,
    ZipWithTarget,
    ZipInZip,
    ZipOfWorkspace,
    Tar,
    TarFromMac,
    Twice,
    FlatFiles,
    SourceFolder,
    CrateFolder,
}

use Form::*;

/// The forms to draw from. Common ones are repeated to make them more likely.
pub(crate) const FORMS: &[Form] = &[
    Zip,
    Zip,
    Zip,
    Zip,
    ZipOfContents,
    ZipOfContents,
    ZipOfSources,
    ZipFromMac,
    ZipFromMac,
    ZipWithTarget,
    ZipInZip,
    ZipOfWorkspace,
    Tar,
    TarFromMac,
    Twice,
    FlatFiles,
    FlatFiles,
    FlatFiles,
    FlatFiles,
    SourceFolder,
    SourceFolder,
    CrateFolder,
    CrateFolder,
];

impl Form {
    /// Describes the form for `expected.json`.
    pub(crate) fn description(self) -> &'static str {
        match self {
            Zip => "zip of the crate's folder",
            ZipOfContents => "zip of what lies in the crate's folder",
            ZipOfSources => "zip of src alone",
            ZipFromMac => "zip from macOS, with __MACOSX",
            ZipWithTarget => "zip with build results",
            ZipInZip => "zip in a zip",
            ZipOfWorkspace => "zip of the whole workspace",
            Tar => "tar",
            TarFromMac => "tar.gz from macOS, with ._ files",
            Twice => "zip, and the same unpacked in another",
            FlatFiles => "source files alone",
            SourceFolder => "folder src alone",
            CrateFolder => "the crate's folder",
        }
    }

    /// Returns whether this form can hold `submission`. If `keeps_name` is set, the form must
    /// preserve the exercise's name.
    pub(crate) fn suits(
        self,
        submission: &Submission,
        keeps_name: bool,
        platform: Platform,
    ) -> bool {
        match self {
            // Only Moodle keeps folders.
            SourceFolder | CrateFolder if platform == Platform::Canvas => false,
            FlatFiles if has_folders(&submission.files) => false,
            ZipOfSources | FlatFiles | SourceFolder => !keeps_name,
            _ => true,
        }
    }
}

/// Returns whether `src` has subfolders, in which case the files cannot be uploaded one by one.
fn has_folders(files: &RawFiles) -> bool {
    let mut inner = files.keys().filter_map(|path| path.strip_prefix("src/"));
    inner.any(|path| path.contains('/'))
}
