//! Edits a text by byte ranges.

use std::ops::Range;

/// One replacement in a text.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Edit {
    /// The bytes to replace. The range is empty for an insertion.
    pub range: Range<usize>,
    /// The replacement text.
    pub text: String,
}

impl Edit {
    /// Replaces `range` with `text`.
    pub fn replace(range: Range<usize>, text: impl Into<String>) -> Self {
        Self {
            range,
            text: text.into(),
        }
    }

    /// Puts `text` before the byte at `position`.
    pub fn insert(position: usize, text: impl Into<String>) -> Self {
        Self {
            range: position..position,
            text: text.into(),
        }
    }
}

/// Returns `text` with all `edits` applied. Their ranges refer to the original text and must not
/// overlap. Insertions at the same position appear in the order given.
///
/// Panics if two ranges overlap, or if a range is out of bounds.
pub fn apply(text: &str, mut edits: Vec<Edit>) -> String {
    edits.sort_by_key(|edit| (edit.range.start, edit.range.end));
    let mut out = String::with_capacity(text.len());
    let mut done = 0;
    for edit in edits {
        assert!(
            edit.range.start >= done,
            "edits overlap at byte {}",
            edit.range.start
        );
        out.push_str(&text[done..edit.range.start]);
        out.push_str(&edit.text);
        done = edit.range.end;
    }
    out.push_str(&text[done..]);
    out
}

/// Replaces every byte of `text` with a space, but keeps the line breaks.
pub fn blank(text: &str) -> String {
    text.bytes()
        .map(|byte| if byte == b'\n' { '\n' } else { ' ' })
        .collect()
}

/// Returns `text` with each of the `ranges` [blanked](blank). They must not overlap.
pub fn blank_all(text: &str, ranges: Vec<Range<usize>>) -> String {
    let blanked = |range: Range<usize>| Edit::replace(range.clone(), blank(&text[range]));
    apply(text, ranges.into_iter().map(blanked).collect())
}

#[cfg(test)]
mod tests {
    use super::{Edit, apply, blank};

    #[test]
    fn edits_are_made_in_the_order_of_their_places() {
        let edits = vec![
            Edit::replace(4..5, "E"),
            Edit::insert(0, "<"),
            Edit::replace(1..3, ""),
        ];
        assert_eq!(apply("abcde", edits), "<adE");
    }

    #[test]
    fn blanking_keeps_lines() {
        assert_eq!(blank("ab\ncé"), "  \n   ");
    }
}
