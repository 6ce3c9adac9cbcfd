//! Finds a diagram in the message of a stored report, which holds it only as text.

use super::{KEY, LEFT_MARGIN};
use crate::Run;

impl Run {
    /// Removes the diagram that [`text`](Self::text) drew from `message`. It is recognised by its
    /// shape, because another version of the grader may have stored the message.
    #[must_use]
    pub fn without_text(message: &str) -> String {
        let mut lines: Vec<&str> = message.split_inclusive('\n').collect();
        let Some(key) = lines.iter().position(|line| line.trim_end().ends_with(KEY)) else {
            return message.to_owned();
        };

        // Walk up from the key, past the rows, the heading and the legend.
        let is_row = |line: &&str| line.contains(['│', '●', '○', '✗']);
        let heading = lines[..key].iter().rposition(|line| !is_row(line));
        let is_legend = |line: &&str| line.starts_with(&" ".repeat(LEFT_MARGIN));
        let above = &lines[..heading.unwrap_or(0)];
        let before = above.iter().rposition(|line| !is_legend(line));
        lines.drain(before.map_or(0, |before| before + 1)..=key);
        lines.concat()
    }
}

#[cfg(test)]
mod tests {
    use crate::Run;
    use crate::tests::{two_leaders, with_names};

    #[test]
    fn a_picture_is_taken_out_of_its_message() {
        for text in [two_leaders().text(), with_names().text()] {
            let released = text.replace("node   ", "       ");
            for text in [text, released] {
                let message = format!("after 1 calls:\n  1. Vote\n{text}\nseed 7");
                assert_eq!(
                    Run::without_text(&message),
                    "after 1 calls:\n  1. Vote\nseed 7"
                );
            }
        }
        assert_eq!(Run::without_text("no picture\n"), "no picture\n");
    }
}
