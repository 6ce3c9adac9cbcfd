//! Recognises archives by their file extension.

/// The extensions of supported archives.
const SUPPORTED_EXTENSIONS: [&str; 4] = [".zip", ".tar", ".tar.gz", ".tgz"];

/// The extensions of unsupported archives. They are recognised so that the student gets a helpful
/// error if the submission contains nothing else.
const UNSUPPORTED_EXTENSIONS: [&str; 7] = [".7z", ".rar", ".xz", ".bz2", ".zst", ".lzma", ".gz"];

/// Returns whether `path` has the extension of an archive, supported or not.
pub(in crate::submission) fn has_archive_extension(path: &str) -> bool {
    let lower = path.to_lowercase();
    ending_of(path).is_some()
        || UNSUPPORTED_EXTENSIONS
            .iter()
            .any(|ending| lower.ends_with(ending))
}

pub(super) fn ending_of(path: &str) -> Option<&'static str> {
    let path = path.to_lowercase();
    SUPPORTED_EXTENSIONS
        .into_iter()
        .find(|ending| path.ends_with(ending))
}
