//! Word wrapping.

use unicode_width::UnicodeWidthStr as _;

/// Wraps `words` into lines of at most `room` columns. A longer word gets a line of its own.
pub fn fill<'a>(words: impl IntoIterator<Item = &'a str>, room: usize) -> Vec<String> {
    let mut lines = vec![String::new()];
    for word in words {
        let line = lines.last_mut().expect("there is always one");
        if line.is_empty() {
            line.push_str(word);
        } else if line.width() + 1 + word.width() <= room {
            line.push(' ');
            line.push_str(word);
        } else {
            lines.push(word.to_owned());
        }
    }
    lines
}

#[cfg(test)]
mod tests {
    use super::fill;

    #[test]
    fn lines_break_between_words_and_a_long_word_stays_whole() {
        let lines = fill("one two three/four/five six".split(' '), 9);
        assert_eq!(lines, ["one two", "three/four/five", "six"]);
        assert_eq!(fill("語 語 a".split(' '), 5), ["語 語", "a"]);
    }
}
