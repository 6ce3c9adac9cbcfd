//! An index of the files in a submission, made before any of them is used.

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use formats::exported::is_document;
use formats::version::Version;

use super::bounds::LARGEST_FILE;
use super::error::{SubmissionError, Unusable};
use super::text;

/// The kind of file at a path in a submission.
#[derive(Debug, Clone)]
pub(super) enum Entry {
    /// A file that [`is_text`] accepts.
    Text(Content),
    /// A file that may be one of the student's documents, if those are [`Wanted`].
    Document(Content),
    /// A symbolic link, which is never followed.
    Link,
    /// Any other file. It is never read as source code.
    Other,
}

/// Which files' contents may be needed.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(super) enum Wanted {
    #[default]
    Code,
    CodeAndDocuments,
}

impl Wanted {
    /// Returns whether the file at `path` is wanted as a document. It is not yet known where the
    /// exercise's folder begins.
    pub(super) fn has_document(self, path: &str) -> bool {
        let name = path.rsplit('/').next().unwrap_or(path);
        self == Self::CodeAndDocuments && is_document(&format!("folder/{name}"))
    }
}

/// A file's bytes, or where to find them. Files on disk are read only when needed, so that
/// unrelated files cannot cause errors.
#[derive(Debug, Clone)]
pub(super) enum Content {
    /// A file on disk.
    Disk(PathBuf),
    /// A file that was unpacked from an archive.
    Memory(Vec<u8>),
    /// A file that is larger than the limit for its kind.
    TooLarge,
    /// A file in an archive that cannot be unpacked, with the reason.
    Damaged(Unusable),
}

impl Content {
    /// Returns the file's bytes. `name` is used in error messages.
    pub(super) fn bytes(&self, name: &str) -> Result<Cow<'_, [u8]>, SubmissionError> {
        self.at_most(LARGEST_FILE, name)
    }

    /// Works like [`bytes`](Self::bytes), with another `limit` on the size.
    pub(super) fn at_most(&self, limit: u64, name: &str) -> Result<Cow<'_, [u8]>, SubmissionError> {
        let too_large = || Unusable::FileTooLarge { path: name.into() };
        match self {
            Self::Memory(bytes) => Ok(Cow::Borrowed(bytes)),
            Self::TooLarge => Err(too_large().into()),
            Self::Damaged(Unusable::BrokenArchive { fault }) => Err(Unusable::BrokenArchive {
                fault: format!("{name}: {fault}"),
            }
            .into()),
            Self::Damaged(error) => Err(error.clone().into()),
            Self::Disk(path) => {
                let unreadable = |error| SubmissionError::unreadable(path, &error);
                // Check the size first, so that a huge file is never read.
                if std::fs::metadata(path).map_err(unreadable)?.len() > limit {
                    return Err(too_large().into());
                }
                std::fs::read(path).map(Cow::Owned).map_err(unreadable)
            }
        }
    }
}

/// All files of a submission, keyed by their `/`-separated path. A nested archive is treated as a
/// folder with the archive's name.
#[derive(Debug, Clone, Default)]
pub(super) struct Listing {
    pub(super) entries: BTreeMap<String, Entry>,
    /// The name of the submitted folder or archive, which may identify the exercise.
    pub(super) name: String,
    /// The folders and archives that could not be read. They are reported only if the sources are
    /// missing.
    pub(super) unreadable_paths: Vec<(String, SubmissionError)>,
}

impl Listing {
    pub(super) fn named(path: &Path) -> Self {
        let whole = std::fs::canonicalize(path).unwrap_or_else(|_| path.to_owned());
        let name = whole.file_name().unwrap_or_default().to_string_lossy();
        Self {
            name: name.into_owned(),
            ..Self::default()
        }
    }

    /// Returns the text of a file that [`is_text`] accepts, if it exists and can be read.
    pub(super) fn text(&self, path: &str) -> Option<String> {
        let Some(Entry::Text(content)) = self.entries.get(path) else {
            return None;
        };
        text::decode(path, &content.bytes(path).ok()?).ok()
    }

    /// Adds the contents of an archive, as if it were a folder at `place`.
    pub(super) fn mount(&mut self, place: &str, inner: Self) {
        for (path, entry) in inner.entries {
            self.entries.insert(format!("{place}/{path}"), entry);
        }
        for (path, error) in inner.unreadable_paths {
            self.unreadable_paths
                .push((format!("{place}/{path}"), error));
        }
    }

    /// Returns the part of the listing inside the folder or archive at `place`.
    pub(super) fn below(self, place: &str) -> Self {
        let prefix = format!("{place}/");
        let name = place.rsplit('/').next().unwrap_or_default().to_owned();
        let inner = |path: String| path.strip_prefix(&prefix).map(str::to_owned);
        Self {
            name,
            entries: self
                .entries
                .into_iter()
                .filter_map(|(path, entry)| Some((inner(path)?, entry)))
                .collect(),
            unreadable_paths: self
                .unreadable_paths
                .into_iter()
                .filter_map(|(path, error)| Some((inner(path)?, error)))
                .collect(),
        }
    }
}

/// Returns whether we may need a file's contents. We need Rust sources, manifests for their
/// package name, and the file with the exercise's version.
pub(super) fn is_text(path: &str) -> bool {
    path.ends_with(".rs") || path.ends_with("Cargo.toml") || path.ends_with(Version::FILE)
}

/// Returns whether the folder at `path` was generated by a tool, such as a build or version
/// control. A folder below `src` is always treated as a module, whatever its name.
pub(super) fn is_generated_folder(path: &str) -> bool {
    let (parents, name) = path.rsplit_once('/').unwrap_or(("", path));
    if parents.split('/').any(|part| part == "src") {
        return false;
    }
    name.starts_with('.')
        || matches!(
            name,
            "target" | "node_modules" | "venv" | "__pycache__" | "__MACOSX" | "vendor"
        )
}

/// Returns whether the file at `path` is inside a folder that a tool generated.
pub(super) fn is_in_generated_folder(path: &str) -> bool {
    path.match_indices('/')
        .any(|(at, _)| is_generated_folder(&path[..at]))
}

#[cfg(test)]
mod tests {
    use super::is_in_generated_folder;

    #[test]
    fn what_tools_make_is_passed_over_but_no_module_of_that_name() {
        for path in [
            "target/debug/build/x.rs",
            "vector-clock/target/a.o",
            "ada/.git/config",
            "__MACOSX/src/._lib.rs",
        ] {
            assert!(is_in_generated_folder(path), "{path}");
        }
        for path in [
            "src/target/mod.rs",
            "vector-clock/src/vendor/a.rs",
            "target",
        ] {
            assert!(!is_in_generated_folder(path), "{path}");
        }
    }
}
