//! Rewriting the links of a Markdown text, for the book and for the students' workspace.

use std::ops::Range;
use std::path::{Component, Path, PathBuf};

/// `text` with each place replaced. The places are in order and do not overlap.
pub fn replaced(text: &str, edits: Vec<(Range<usize>, String)>) -> String {
    let mut text = text.to_owned();
    for (place, new) in edits.into_iter().rev() {
        text.replace_range(place, &new);
    }
    text
}

/// The text that a reader sees of the link with this `source`, as Markdown.
pub fn label(source: &str) -> Option<&str> {
    let end = (source.rfind("](").or(source.rfind("]["))).or(source.rfind(']'))?;
    source.get(1..end)
}

/// The path without `.` and `..`.
pub fn plain(path: &Path) -> PathBuf {
    let mut plain = PathBuf::new();
    for part in path.components() {
        match part {
            Component::ParentDir => drop(plain.pop()),
            Component::CurDir => {}
            part => plain.push(part),
        }
    }
    plain
}
