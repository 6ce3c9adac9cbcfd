//! Finds the placeholders that remain in a new exercise.

use std::path::{Path, PathBuf};

use course::Course;
use starter::marked;

/// The text that marks a placeholder.
pub const MARKER: &str = "FILL IN";

/// A placeholder that the author has yet to fill in.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Unfilled {
    /// The path of the file.
    pub path: PathBuf,
    /// The line, counted from 1.
    pub line: usize,
    /// What the line says, without the white space around it.
    pub text: String,
}

/// Lists the placeholders in the exercise `name`, in the best order for filling them in. Files that
/// are missing or not text are skipped.
pub fn unfilled(course: &Course, name: &str) -> Vec<Unfilled> {
    let in_crate = walkdir::WalkDir::new(course.folder_of(name))
        .sort_by_file_name()
        .into_iter()
        .filter_entry(|entry| entry.file_name() != "target")
        .filter_map(Result::ok)
        .filter(|entry| entry.file_type().is_file())
        .map(walkdir::DirEntry::into_path);
    let in_spec = [
        course.spec_path_of(name),
        course.contract_path_of(name),
        course.syllabus_path_of(name),
    ];
    let mut files: Vec<PathBuf> = in_crate.chain(in_spec).collect();
    files.sort_by_key(|path| writing_order(path, course.root()));
    files
        .iter()
        .flat_map(|path| placeholders_in(path))
        .collect()
}

/// Ranks a file so that it comes after the files that it depends on.
fn writing_order(path: &Path, root: &Path) -> usize {
    const ORDER: [&str; 7] = [
        "/src/",
        "contract.rs",
        "/hidden/",
        "/public/",
        ".json",
        "README.md",
        "/mutants/",
    ];
    // The checkout itself may be in a folder called `src`.
    let path = path.trim_prefix(root);
    let path = path.to_string_lossy().replace('\\', "/");
    ORDER
        .iter()
        .position(|part| path.contains(part))
        .unwrap_or(ORDER.len())
}

fn placeholders_in(path: &Path) -> Vec<Unfilled> {
    let text = formats::text::read(path).unwrap_or_default();
    // Placeholders in generated text must be filled in at their source.
    marked::handwritten_lines(&text)
        .filter(|(_, line)| line.contains(MARKER))
        .map(|(number, line)| Unfilled {
            path: path.to_owned(),
            line: number,
            text: line.trim().to_owned(),
        })
        .collect()
}

#[cfg(test)]
mod tests {
    #[test]
    fn the_order_does_not_depend_on_where_the_checkout_is() {
        let root = std::path::Path::new("/usr/src/course");
        let rank = |path| super::writing_order(&root.join(path), root);
        assert_eq!(rank("crates/quorum/src/lib.rs"), 0);
        assert_eq!(rank("crates/quorum/README.md"), 5);
    }
}
