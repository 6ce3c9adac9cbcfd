//! Stage 1: finds the exercise's library crate in a folder or an archive, and reads its sources.
//!
//! Only `lib.rs` and the files that its `mod` declarations lead to are graded, within size limits.
//! A manifest is read only for its package name, build scripts are never run, and symbolic links
//! inside the submission are never followed.

use std::path::{Path, PathBuf};

use course::Entry;
use formats::version::Version;
use source::Files;

mod archive;
mod bounds;
mod candidate;
mod choice;
mod documents;
mod error;
mod folder;
mod label;
mod library;
mod listing;
mod no_library;
mod test_files;
mod text;
mod unused;

pub use bounds::{Excess, LARGEST_FILE, LARGEST_SUBMISSION, MOST_FILES};
pub use documents::Documents;
pub use error::quoted;
pub use error::{SubmissionError, Unusable};
use listing::{Content, Listing, Wanted};

/// The sources that a student submitted for one exercise.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Submission {
    /// The path that the submission was read from.
    pub origin: PathBuf,
    /// The crate's folder. It may be nested inside `origin`, even if that is an archive.
    pub folder: PathBuf,
    /// The source files, keyed by their path in the crate, such as `src/lib.rs`.
    pub files: Files,
    /// The other files in the crate that do not affect the grade, such as `build.rs`.
    pub ignored: Vec<String>,
}

impl Submission {
    /// Reads the submission at `path` for `exercise`, which must be one of the `known` exercises.
    ///
    /// Fails in the same cases as [`HandIn::open`] and [`HandIn::submission`].
    pub fn read(path: &Path, exercise: &str, known: &[Entry]) -> Result<Self, SubmissionError> {
        HandIn::open(path)?.submission(exercise, known)
    }
}

/// A submitted folder, file or archive. It is scanned once, and may contain several exercises.
#[derive(Debug)]
pub struct HandIn {
    path: PathBuf,
    listing: Listing,
}

impl HandIn {
    /// Scans `path`, which may be a folder, a single `.rs` file, an archive, or a folder inside an
    /// archive.
    ///
    /// [`SubmissionError::Unusable`] is a problem that the student must fix. The other variants are
    /// caused by the caller or the machine.
    pub fn open(path: &Path) -> Result<Self, SubmissionError> {
        Ok(Self {
            path: path.to_owned(),
            listing: list(path, Wanted::Code)?,
        })
    }

    /// Works like [`HandIn::open`], but also prepares for [`HandIn::documents`].
    pub fn open_with_documents(path: &Path) -> Result<Self, SubmissionError> {
        Ok(Self {
            path: path.to_owned(),
            listing: list(path, Wanted::CodeAndDocuments)?,
        })
    }

    /// Reads the documents that belong to a `submission`, or those at the top if there is none.
    ///
    /// Fails if this machine cannot read one of them.
    pub fn documents(&self, submission: Option<&Submission>) -> Result<Documents, SubmissionError> {
        let folder = submission.and_then(|it| it.folder.strip_prefix(&self.path).ok());
        let parts = folder.into_iter().flatten();
        let folder: String = parts.map(|it| format!("{}/", it.display())).collect();
        documents::read(&self.listing, &folder)
    }

    /// Returns the `known` exercises that the submitted crates are named after.
    pub fn exercises(&self, known: &[Entry]) -> Vec<String> {
        choice::exercises_in(&self.listing, known)
    }

    /// Reads the sources for `exercise`, which must be one of the `known` exercises.
    ///
    /// Fails in the same cases as [`HandIn::open`], and with [`SubmissionError::Ambiguous`] if
    /// several crates could be meant.
    pub fn submission(
        &self,
        exercise: &str,
        known: &[Entry],
    ) -> Result<Submission, SubmissionError> {
        let mut chosen = choice::choose(&self.listing, exercise, known);
        if let Err(SubmissionError::Ambiguous { candidates, .. }) = &mut chosen {
            for folder in candidates {
                *folder = self.full_path(folder);
            }
        }
        let (candidate, files) = chosen?;
        Ok(Submission {
            origin: self.path.clone(),
            folder: self.full_path(Path::new(&candidate.folder)),
            ignored: unused::unused_files(&self.listing, &candidate, &files),
            files,
        })
    }

    /// Returns the version of the exercise that one of its submissions says it was written for.
    pub fn stated_version(&self, submission: &Submission) -> Option<Version> {
        let folder = submission.folder.strip_prefix(&self.path).ok()?;
        let path = folder.join(Version::FILE);
        let path = path.to_string_lossy().replace('\\', "/");
        Version::parse(&self.listing.text(&path)?)
    }

    /// Reads the files that may contain the student's own tests, which are the Rust files in `src/`
    /// and `tests/` of the crate for `exercise`.
    ///
    /// Fails in the same cases as [`HandIn::submission`].
    pub fn test_files(&self, exercise: &str, known: &[Entry]) -> Result<Files, SubmissionError> {
        let (candidate, library) = choice::choose(&self.listing, exercise, known)?;
        test_files::read(&self.listing, &candidate, library)
    }

    /// Works like [`HandIn::test_files`], but also accepts a submission that has no library.
    ///
    /// Fails if a file cannot be read, or if several crates could be meant for `exercise`.
    pub fn test_files_alone(
        &self,
        exercise: &str,
        known: &[Entry],
    ) -> Result<Files, SubmissionError> {
        if candidate::find_crates(&self.listing).is_empty() {
            return test_files::read_alone(&self.listing);
        }
        match self.test_files(exercise, known) {
            Err(SubmissionError::Unusable(_)) => test_files::read_alone(&self.listing),
            files => files,
        }
    }

    fn full_path(&self, inner: &Path) -> PathBuf {
        // Join the components one by one, so that the path has no trailing separator.
        self.path.iter().chain(inner.iter()).collect()
    }
}

fn list(path: &Path, wanted: Wanted) -> Result<Listing, SubmissionError> {
    if path.is_dir() {
        return folder::list(path, wanted);
    }
    // `ada.zip/v1` is the folder `v1` in the archive.
    let file = path
        .ancestors()
        .find(|path| path.exists())
        .filter(|found| found.is_file())
        .ok_or_else(|| SubmissionError::NoSuchPath(path.to_owned()))?;
    if file
        .extension()
        .is_some_and(|end| end.eq_ignore_ascii_case("rs"))
    {
        if file != path {
            return Err(SubmissionError::NoSuchPath(path.to_owned()));
        }
        return Ok(list_single_file(file));
    }
    let listing = archive::list(file, wanted)?;
    let inner = path.strip_prefix(file).unwrap_or(Path::new(""));
    if inner.as_os_str().is_empty() {
        return Ok(listing);
    }
    let listing = listing.below(&inner.to_string_lossy().replace('\\', "/"));
    if listing.entries.is_empty() {
        return Err(SubmissionError::NoSuchPath(path.to_owned()));
    }
    Ok(listing)
}

/// Treats a single source file as the library's `lib.rs`.
fn list_single_file(file: &Path) -> Listing {
    let mut listing = Listing::named(file);
    let content = Content::Disk(file.to_owned());
    let place = "lib.rs".to_owned();
    listing.entries.insert(place, listing::Entry::Text(content));
    listing
}

#[cfg(test)]
mod tests;
