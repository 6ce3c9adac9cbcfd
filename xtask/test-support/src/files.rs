//! Files for a test to work on.

use std::fs;
use std::path::{Path, PathBuf};

/// A temporary folder. The methods take paths relative to it.
pub struct Folder(tempfile::TempDir);

impl Folder {
    /// Creates an empty folder.
    pub fn empty() -> Self {
        Self(tempfile::tempdir().expect("there is room for a temporary folder"))
    }

    /// Creates a folder with these paths and texts.
    pub fn with(files: &[(&str, &str)]) -> Self {
        let folder = Self::empty();
        for (path, text) in files {
            folder.write(path, text);
        }
        folder
    }

    /// Copies the tiny course as it is checked in, without its generated files.
    pub fn tiny_course() -> Self {
        let folder = Self::empty();
        let course = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../grader/tests/gate/course");
        copy_texts(&course, folder.path(), &str::to_owned);
        folder
    }

    /// Copies a course. Of the grader's work it keeps only the build recipes, so that dependencies
    /// are built only once.
    #[cfg(unix)]
    pub fn copy_of_course(&self) -> Self {
        let folder = Self::empty();
        copy(self.path(), folder.path(), |inner| {
            inner.parent() != Some(Path::new("target/grader")) || inner.ends_with("recipes")
        });
        folder
    }

    /// The folder's own path.
    pub fn path(&self) -> &Path {
        self.0.path()
    }

    /// The full path of a file or folder in it.
    pub fn join(&self, path: &str) -> PathBuf {
        self.path().join(path)
    }

    /// Writes a file, and the folders above it.
    pub fn write(&self, path: &str, text: &str) {
        write(&self.join(path), text);
    }

    /// Reads a text file.
    #[track_caller]
    pub fn read(&self, path: &str) -> String {
        fs::read_to_string(self.join(path)).expect(path)
    }

    /// Replaces `from` with `to` in a file, where it must occur exactly once.
    #[track_caller]
    pub fn change(&self, path: &str, from: &str, to: &str) {
        let text = self.read(path);
        assert_eq!(text.matches(from).count(), 1, "{from:?} in {path}");
        self.write(path, &text.replace(from, to));
    }
}

/// Writes a file, and creates its parent folders if necessary.
pub fn write(path: &Path, contents: impl AsRef<[u8]>) {
    fs::create_dir_all(path.parent().expect("a file lies in a folder"))
        .and_then(|()| fs::write(path, contents))
        .unwrap_or_else(|error| panic!("cannot write {}: {error}", path.display()));
}

/// Copies the files below `from`, skipping each file or folder whose relative path `keep`
/// rejects. A symbolic link stays a link to the same file.
#[cfg(unix)]
pub fn copy(from: &Path, to: &Path, keep: impl Fn(&Path) -> bool) {
    let inner = |path: &Path| path.strip_prefix(from).expect("it lies there").to_owned();
    let entries = walkdir::WalkDir::new(from).into_iter();
    for entry in entries.filter_entry(|entry| keep(&inner(entry.path()))) {
        let entry = entry.expect("the folder can be read");
        let from = entry.path();
        let to = to.join(inner(entry.path()));
        let copied = match entry.file_type() {
            kind if kind.is_dir() => fs::create_dir_all(to),
            kind if kind.is_file() => fs::copy(from, to).map(drop),
            _ => fs::canonicalize(from).and_then(|file| std::os::unix::fs::symlink(file, to)),
        };
        copied.unwrap_or_else(|error| panic!("cannot copy {}: {error}", from.display()));
    }
}

/// Copies a text file or a folder of them, and applies `change` to each text. It skips the build
/// output in folders called `target`.
pub fn copy_texts(from: &Path, to: &Path, change: &dyn Fn(&str) -> String) {
    if from.is_file() {
        let text = fs::read_to_string(from).expect("the file holds text");
        return write(to, change(&text));
    }
    fs::create_dir_all(to).expect("the folder can be created");
    for entry in fs::read_dir(from).expect("the folder can be read") {
        let name = entry.expect("the folder can be read").file_name();
        if name != "target" {
            copy_texts(&from.join(&name), &to.join(&name), change);
        }
    }
}
