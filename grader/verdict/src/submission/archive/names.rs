//! Which files are called like archives.

/// The endings of archives that are opened.
const ENDINGS: [&str; 4] = [".zip", ".tar", ".tar.gz", ".tgz"];

/// The endings of archives that are not: what they are is told if nothing else was handed in.
const FOREIGN: [&str; 7] = [".7z", ".rar", ".xz", ".bz2", ".zst", ".lzma", ".gz"];

/// Whether a file is called like an archive.
pub(in crate::submission) fn is_called_one(path: &str) -> bool {
    let lower = path.to_lowercase();
    ending_of(path).is_some() || FOREIGN.iter().any(|ending| lower.ends_with(ending))
}

pub(super) fn ending_of(path: &str) -> Option<&'static str> {
    let path = path.to_lowercase();
    ENDINGS.into_iter().find(|ending| path.ends_with(ending))
}
