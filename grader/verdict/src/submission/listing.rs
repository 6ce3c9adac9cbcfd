//! What was found in a submission, before anything of it is used.

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use super::bounds::LARGEST_FILE;
use super::fault::{SubmissionFault, Unusable};

/// What stands behind a path of a submission.
#[derive(Debug, Clone)]
pub(super) enum Entry {
    /// A Rust source file or a manifest.
    Text(Content),
    /// A link, whatever it points to.
    Link,
    /// Anything else. It is never opened.
    Other,
}

/// A file's bytes, or where to get them. What is not needed is not read, so that nothing beside the
/// sources can cost anybody anything.
#[derive(Debug, Clone)]
pub(super) enum Content {
    /// A file on the disk.
    Disk(PathBuf),
    /// A file of an archive.
    Memory(Vec<u8>),
    /// A file that is larger than [`LARGEST_FILE`].
    TooLarge,
    /// A file of an archive that cannot be unpacked, and why.
    Damaged(Unusable),
}

impl Content {
    /// The bytes of the file, which is called `name` in messages.
    pub(super) fn bytes(&self, name: &str) -> Result<Cow<'_, [u8]>, SubmissionFault> {
        let too_large = || Unusable::FileTooLarge { path: name.into() };
        match self {
            Self::Memory(bytes) => Ok(Cow::Borrowed(bytes)),
            Self::TooLarge => Err(too_large().into()),
            Self::Damaged(Unusable::BrokenArchive { fault }) => Err(Unusable::BrokenArchive {
                fault: format!("{name}: {fault}"),
            }
            .into()),
            Self::Damaged(fault) => Err(fault.clone().into()),
            Self::Disk(path) => {
                let unreadable = |error| SubmissionFault::unreadable(path, &error);
                // The size is asked first: a file of many gigabytes is never read.
                if std::fs::metadata(path).map_err(unreadable)?.len() > LARGEST_FILE {
                    return Err(too_large().into());
                }
                std::fs::read(path).map(Cow::Owned).map_err(unreadable)
            }
        }
    }
}

/// Everything found, by its path with `/` between the parts. The files of an archive inside a
/// submission stand below the archive's own name, as if it were a folder.
#[derive(Debug, Clone, Default)]
pub(super) struct Listing {
    pub(super) entries: BTreeMap<String, Entry>,
    /// The name of the folder or archive itself, which may be the exercise's.
    pub(super) name: String,
    /// Folders that may not be read, and archives that cannot be: no fault unless the sources are
    /// missing.
    pub(super) closed: Vec<(String, SubmissionFault)>,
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

    /// Takes in what an archive holds that lies at `place` of this listing.
    pub(super) fn mount(&mut self, place: &str, inner: Self) {
        let below = |path: String| format!("{place}/{path}");
        let entries = inner.entries.into_iter();
        self.entries
            .extend(entries.map(|(path, entry)| (below(path), entry)));
        let closed = inner.closed.into_iter();
        self.closed
            .extend(closed.map(|(path, fault)| (below(path), fault)));
    }

    /// What lies below the folder (or archive) at `place`.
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
            closed: self
                .closed
                .into_iter()
                .filter_map(|(path, fault)| Some((inner(path)?, fault)))
                .collect(),
        }
    }
}

/// Whether a file is kept to be looked into: Rust sources, and manifests for the name in them.
pub(super) fn is_text(path: &str) -> bool {
    path.ends_with(".rs") || path.ends_with("Cargo.toml")
}

/// Whether a folder is made by tools: build results, version control, installed packages. `path` is
/// its path in the submission. A folder below `src` is a module, whatever it is called.
pub(super) fn is_machine_made(path: &str) -> bool {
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

/// Whether some folder on the way to the file at `path` is made by tools.
pub(super) fn lies_in_machine_made(path: &str) -> bool {
    path.match_indices('/')
        .any(|(at, _)| is_machine_made(&path[..at]))
}

#[cfg(test)]
mod tests {
    use super::lies_in_machine_made;

    #[test]
    fn what_tools_make_is_passed_over_but_no_module_of_that_name() {
        for path in [
            "target/debug/build/x.rs",
            "vector-clock/target/a.o",
            "ada/.git/config",
            "__MACOSX/src/._lib.rs",
        ] {
            assert!(lies_in_machine_made(path), "{path}");
        }
        for path in [
            "src/target/mod.rs",
            "vector-clock/src/vendor/a.rs",
            "target",
        ] {
            assert!(!lies_in_machine_made(path), "{path}");
        }
    }
}
