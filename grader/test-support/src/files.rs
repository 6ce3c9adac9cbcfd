//! Files for a test to work on.

use std::fs;
use std::path::Path;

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
