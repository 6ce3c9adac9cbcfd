//! Stage 1: what is taken of what was handed in.
//!
//! Only the library crate of the exercise: `lib.rs` and the files that its `mod` declarations lead
//! to, and only within bounds. Manifests, build scripts and all else are left where they are and
//! never opened; a link is never followed.

use std::path::{Path, PathBuf};

use crate::course::Entry;
use rules::source::Files;

mod archive;
#[cfg_attr(not(feature = "archives"), allow(dead_code))]
mod bounds;
mod candidate;
mod choice;
mod fault;
mod folder;
mod label;
mod left;
mod library;
#[cfg_attr(not(feature = "archives"), allow(dead_code))]
mod listing;
mod nothing;
mod test_files;
mod tests_alone;
mod text;

pub use bounds::{LARGEST_FILE, LARGEST_SUBMISSION, MOST_FILES};
pub use fault::{SubmissionFault, Unusable};
use listing::{Content, Listing};

/// What a student handed in for one exercise.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Submission {
    /// Where it was read from.
    pub origin: PathBuf,
    /// The crate's folder, which may lie inside `origin`, in archives too.
    pub folder: PathBuf,
    /// Its sources, by their path inside the crate: `src/lib.rs` and the like.
    pub files: Files,
    /// What lies beside the sources and plays no part in a grade, such as `build.rs`.
    pub ignored: Vec<String>,
}

impl Submission {
    /// Reads the submission for `exercise`, one of `known`, at `path`.
    ///
    /// # Errors
    ///
    /// As for [`HandIn::open`] and [`HandIn::submission`].
    pub fn read(path: &Path, exercise: &str, known: &[Entry]) -> Result<Self, SubmissionFault> {
        HandIn::open(path)?.submission(exercise, known)
    }
}

/// What was handed in, listed once for any number of exercises.
#[derive(Debug)]
pub struct HandIn {
    path: PathBuf,
    listing: Listing,
}

impl HandIn {
    /// Looks through what lies at `path`: a folder, one `.rs` file, an archive, or a folder in an
    /// archive.
    ///
    /// # Errors
    ///
    /// [`SubmissionFault::Unusable`] is the student's to mend; the other variants are the caller's
    /// or the machine's.
    pub fn open(path: &Path) -> Result<Self, SubmissionFault> {
        Ok(Self {
            path: path.to_owned(),
            listing: list(path)?,
        })
    }

    /// Those of `known` exercises that crates in it are named after.
    #[must_use]
    pub fn exercises(&self, known: &[Entry]) -> Vec<String> {
        choice::exercises_in(&self.listing, known)
    }

    /// The sources for `exercise`, which is one of `known`.
    ///
    /// # Errors
    ///
    /// As for [`HandIn::open`]; and [`SubmissionFault::Ambiguous`] if there are several.
    pub fn submission(
        &self,
        exercise: &str,
        known: &[Entry],
    ) -> Result<Submission, SubmissionFault> {
        let chosen = choice::choose(&self.listing, exercise, known);
        let (candidate, files) = chosen.map_err(|fault| match fault {
            SubmissionFault::Ambiguous {
                exercise,
                candidates,
            } => SubmissionFault::Ambiguous {
                exercise,
                candidates: candidates.iter().map(|folder| self.at(folder)).collect(),
            },
            fault => fault,
        })?;
        Ok(Submission {
            origin: self.path.clone(),
            folder: self.at(Path::new(&candidate.folder)),
            ignored: left::beside(&self.listing, &candidate, &files),
            files,
        })
    }

    /// The Rust files in `src/` and `tests/` of the crate for `exercise`, in which the student's own tests may stand.
    ///
    /// # Errors
    ///
    /// As for [`HandIn::submission`].
    pub fn test_files(&self, exercise: &str, known: &[Entry]) -> Result<Files, SubmissionFault> {
        let (candidate, library) = choice::choose(&self.listing, exercise, known)?;
        test_files::read(&self.listing, &candidate, library)
    }

    /// As [`HandIn::test_files`], for a hand-in that need not have a library.
    ///
    /// # Errors
    ///
    /// A file cannot be read, or there are several crates for `exercise`.
    pub fn test_files_alone(
        &self,
        exercise: &str,
        known: &[Entry],
    ) -> Result<Files, SubmissionFault> {
        if candidate::all(&self.listing).is_empty() {
            return tests_alone::read(&self.listing);
        }
        match self.test_files(exercise, known) {
            Err(SubmissionFault::Unusable(_)) => tests_alone::read(&self.listing),
            files => files,
        }
    }

    fn at(&self, inner: &Path) -> PathBuf {
        // Joined part by part: no separator at the end.
        self.path.iter().chain(inner.iter()).collect()
    }
}

/// Whether `path` is an archive or holds one, and this build lacks the feature `archives`.
#[must_use]
pub fn needs_archives(path: &Path) -> bool {
    if cfg!(feature = "archives") {
        return false;
    }
    match list(path) {
        Ok(listing) => listing
            .closed
            .iter()
            .any(|(_, fault)| fault.is_lack_of_archives()),
        Err(fault) => fault.is_lack_of_archives(),
    }
}

fn list(path: &Path) -> Result<Listing, SubmissionFault> {
    if path.is_dir() {
        return folder::list(path);
    }
    // `ada.zip/v1` is the folder `v1` in the archive.
    let file = path
        .ancestors()
        .find(|path| path.exists())
        .filter(|found| found.is_file())
        .ok_or_else(|| SubmissionFault::NoSuchPath(path.to_owned()))?;
    if file
        .extension()
        .is_some_and(|end| end.eq_ignore_ascii_case("rs"))
    {
        return Ok(single(file));
    }
    let listing = archive::list(file)?;
    let inner = path.strip_prefix(file).unwrap_or(Path::new(""));
    if inner.as_os_str().is_empty() {
        return Ok(listing);
    }
    let listing = listing.below(&inner.to_string_lossy().replace('\\', "/"));
    if listing.entries.is_empty() {
        return Err(SubmissionFault::NoSuchPath(path.to_owned()));
    }
    Ok(listing)
}

/// One source file counts as the library.
fn single(file: &Path) -> Listing {
    let mut listing = Listing::named(file);
    let content = Content::Disk(file.to_owned());
    let place = "lib.rs".to_owned();
    listing.entries.insert(place, listing::Entry::Text(content));
    listing
}

#[cfg(test)]
mod tests;
