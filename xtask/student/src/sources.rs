//! Lists and reads the files in an exercise's folder.

use std::hash::{DefaultHasher, Hasher};
use std::io::ErrorKind;
use std::path::{Path, PathBuf};

use formats::exported::{checksum, read_at_most};
use formats::text::{Undecodable, decode};
use source::{Files, ROOT_FILE, read_modules};
use walkdir::{DirEntry, WalkDir};

use crate::exit::Failure;
use crate::input;

// These are the grader's limits for a solution.
const MAX_SOURCE_BYTES: usize = 1 << 20;
const MAX_LIBRARY_BYTES: usize = 4 << 20;
const MAX_FILES: usize = 500;

/// The reason why a source file could not be read.
enum ReadError {
    /// The grader would reject the file too. This holds the message for the student.
    Finding(String),
    /// The file is too large to read at all, which ends the command.
    TooLarge(Failure),
}

/// Reads `src/lib.rs` and the modules that it declares. The inner error is a message for the
/// student.
pub fn library(folder: &Path) -> Result<Result<Files, String>, Failure> {
    let mut count = 0;
    let mut size = 0;
    let files = read_modules(ROOT_FILE, |path| {
        let Some(text) = read(folder, path)? else {
            return Ok(None);
        };
        count += 1;
        size += text.len();
        if text.len() > MAX_SOURCE_BYTES || size > MAX_LIBRARY_BYTES || count > MAX_FILES {
            return Err(ReadError::Finding(format!(
                "{path} exceeds a limit: the grader accepts at most {MAX_FILES} source files, {} \
                 MiB per file and {} MiB in total; make src/ smaller",
                MAX_SOURCE_BYTES >> 20,
                MAX_LIBRARY_BYTES >> 20
            )));
        }
        Ok(Some(text))
    });
    match files {
        Ok(files) if files.is_empty() => Ok(Err(format!(
            "{} is missing; restore it from git, or get the starter code back with `cargo xtask \
             reset`",
            folder.join(ROOT_FILE).display()
        ))),
        Ok(files) => Ok(Ok(files)),
        Err(ReadError::Finding(message)) => Ok(Err(message)),
        Err(ReadError::TooLarge(failure)) => Err(failure),
    }
}

pub struct RustFiles {
    pub files: Files,
    /// A message for each file that cannot be read.
    pub unreadable: Vec<String>,
}

/// Reads all Rust files in `src/` and `tests/`, where the student's own tests may be.
pub fn rust_files(folder: &Path) -> Result<RustFiles, Failure> {
    let mut files = Files::new();
    let mut unreadable = Vec::new();
    let mut size = 0;
    for full_path in ["src", "tests"]
        .iter()
        .flat_map(|inner| all_files(&folder.join(inner)))
    {
        let path = full_path.trim_prefix(folder);
        let path = path.to_string_lossy().replace('\\', "/");
        if !path.ends_with(".rs") {
            continue;
        }
        match read(folder, &path) {
            Ok(Some(text)) => {
                size += text.len() as u64;
                files.insert(path, text);
            }
            Ok(None) => {}
            Err(ReadError::Finding(message)) => unreadable.push(message),
            Err(ReadError::TooLarge(failure)) => return Err(failure),
        }
        if size > input::MAX_FILE_BYTES {
            let limit = input::MAX_FILE_BYTES >> 20;
            let cause = format!("it would take src/ and tests/ over the limit of {limit} MiB");
            return Err(input::refuse(full_path.display(), &cause));
        }
    }
    Ok(RustFiles { files, unreadable })
}

/// The paths of the `given` files that are changed or missing in the folder.
pub fn edited<'a>(folder: &Path, given: &'a Files) -> impl Iterator<Item = &'a str> {
    let is_unchanged = move |path: &str, text: &str| {
        read_at_most(&folder.join(path), input::MAX_FILE_BYTES)
            .is_ok_and(|bytes| checksum(&bytes) == checksum(text.as_bytes()))
    };
    given
        .iter()
        .filter(move |(path, text)| !is_unchanged(path, text))
        .map(|(path, _)| path.as_str())
}

/// Removes a file, and the folders that become empty.
pub fn remove(path: &Path) -> std::io::Result<()> {
    std::fs::remove_file(path)?;
    for folder in path.ancestors().skip(1) {
        if std::fs::remove_dir(folder).is_err() {
            break;
        }
    }
    Ok(())
}

/// Reads a source file, or returns `None` if it does not exist.
fn read(folder: &Path, path: &str) -> Result<Option<String>, ReadError> {
    let bytes =
        input::read(&folder.join(path), input::MAX_FILE_BYTES).map_err(ReadError::TooLarge)?;
    let message = match bytes.map(|bytes| decode(&bytes)) {
        Ok(Ok(text)) => return Ok(Some(text)),
        Ok(Err(Undecodable::Utf16)) => format!("{path} is saved as UTF-16; save it as UTF-8"),
        Ok(Err(Undecodable::NotUtf8 { line, .. })) => {
            format!("{path}:{line}: this line is not UTF-8; save the file as UTF-8")
        }
        Err(error) if matches!(error.kind(), ErrorKind::NotFound | ErrorKind::NotADirectory) => {
            return Ok(None);
        }
        Err(error) => format!("cannot read {path}: {error}"),
    };
    Err(ReadError::Finding(message))
}

/// Returns the path and a hash of each file below `folder` that has one of these extensions. A file
/// that is too large or cannot be read is left out, since `check` reports it.
pub fn hashes(folder: &Path, extensions: &[&str]) -> Vec<(PathBuf, u64)> {
    let hash = |path: PathBuf| {
        let extension = path.extension()?.to_str()?;
        if !extensions.contains(&extension) {
            return None;
        }
        let mut hasher = DefaultHasher::new();
        hasher.write(&read_at_most(&path, input::MAX_FILE_BYTES).ok()?);
        Some((path, hasher.finish()))
    };
    all_files(folder).into_iter().filter_map(hash).collect()
}

/// Lists the files below `folder` in sorted order, skipping build results and hidden files. A
/// folder that is missing or cannot be listed counts as empty.
pub fn all_files(folder: &Path) -> Vec<PathBuf> {
    let is_wanted = |entry: &DirEntry| {
        let name = entry.file_name();
        let is_built = name == "target" && entry.path().with_file_name("Cargo.toml").exists();
        !is_built && !name.as_encoded_bytes().starts_with(b".")
    };
    WalkDir::new(folder)
        .min_depth(1)
        .sort_by_file_name()
        .into_iter()
        .filter_entry(is_wanted)
        .flatten()
        .filter(|entry| !entry.file_type().is_dir())
        .map(DirEntry::into_path)
        .collect()
}

#[cfg(test)]
mod tests {
    use verdict::submission as grader;

    #[test]
    fn the_bounds_are_the_graders() {
        assert_eq!(super::MAX_SOURCE_BYTES as u64, grader::LARGEST_FILE);
        assert_eq!(super::MAX_LIBRARY_BYTES as u64, grader::LARGEST_SUBMISSION);
        assert_eq!(super::MAX_FILES, grader::MOST_FILES);
    }
}
