//! Checks the length of a handout's lines, and its word count if the spec limits that.

use starter::handout::{Handout, HandoutBreach};

/// The longest line, in characters.
const MAX_LINE_LEN: usize = 129;

/// Reports a handout that has more than `max_words` words.
pub fn check_word_count(handout: &Handout, max_words: u32) -> Option<HandoutBreach> {
    let words = words(&handout.text);
    (words > max_words as usize).then(|| {
        HandoutBreach::missing(
            format!("the handout has {words} words, but at most {max_words} are allowed"),
            "drop rules that only a test needs, or raise `handout_words` in the spec",
        )
    })
}

/// Reports the lines that are too long.
pub fn check_line_length(handout: &Handout) -> Vec<HandoutBreach> {
    let lines = handout.text.lines().zip(1..);
    let long = lines.filter(|(line, _)| line.chars().count() > MAX_LINE_LEN);
    let breach = |(line, number): (&str, usize)| {
        HandoutBreach::at(
            number,
            format!("this line has {} characters", line.chars().count()),
            format!("wrap it at {MAX_LINE_LEN} characters"),
        )
    };
    long.map(breach).collect()
}

/// Counts words, ignoring HTML comments and punctuation that is not part of a word.
fn words(text: &str) -> usize {
    let mut count = 0;
    for part in text.split("<!--") {
        let read = part.split_once("-->").map_or(part, |(_, read)| read);
        count += read
            .split_whitespace()
            .filter(|word| word.contains(char::is_alphanumeric))
            .count();
    }
    count
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use super::{check_line_length, check_word_count, words};
    use crate::handout::Handout;

    fn messages(text: &str, max_words: u32) -> Vec<String> {
        let handout = Handout::from_markdown(text.to_owned(), Path::new("README.md"));
        check_word_count(&handout, max_words)
            .iter()
            .chain(&check_line_length(&handout))
            .map(ToString::to_string)
            .collect()
    }

    #[test]
    fn only_what_a_person_reads_is_counted() {
        assert_eq!(
            words("<!-- generated: a -->\n| one | `two` |\n|---|---|\nthree - 4\n"),
            4
        );
    }

    #[test]
    fn a_handout_that_is_too_long_or_too_wide_is_reported() {
        let text = "word ".repeat(12) + "\n" + &"w".repeat(130) + "\n" + &"w".repeat(129);
        assert_eq!(
            messages(&text, 14),
            ["line 2: this line has 130 characters; wrap it at 129 characters"]
        );
        assert!(messages(&text, 13)[0].contains("has 14 words, but at most 13 are allowed"));
    }
}
