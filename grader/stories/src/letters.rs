//! Letters for the commands in a replicated log, so that a reader cannot confuse them with terms,
//! indexes or nodes.
//!
//! The code that is played still gets a number. Each name from A to ZZZ stands for one number above
//! four billion.

use std::fmt::Display;

/// The names stand for the numbers after this one, so A is `BASE + 1`.
const BASE: u32 = 4_000_000_000;
const MAX_LETTERS: usize = 3;
/// The position of ZZZ in the sequence A, B, … Z, AA, AB, ….
const MAX_POSITION: u32 = 26 + 26 * 26 + 26 * 26 * 26;

/// Returns a name for the command with this number, counted from 1: A, B, … Z, AA, AB, and so on.
/// The names leave out I and O, which look like digits.
#[must_use]
pub fn letters(number: usize) -> String {
    name_at(number, b"ABCDEFGHJKLMNPQRSTUVWXYZ")
}

fn name_at(mut position: usize, alphabet: &[u8]) -> String {
    let mut name = String::new();
    while position > 0 {
        position -= 1;
        name.insert(0, char::from(alphabet[position % alphabet.len()]));
        position /= alphabet.len();
    }
    name
}

/// Reads a command, which is a number or up to three capital letters.
#[must_use]
pub fn parse_command(word: &str) -> Option<u32> {
    let is_name = word.bytes().all(|byte| byte.is_ascii_uppercase());
    if !is_name || !(1..=MAX_LETTERS).contains(&word.len()) {
        return word.parse().ok();
    }
    let digits = word.bytes().map(|byte| u32::from(byte - b'A') + 1);
    Some(BASE + digits.fold(0, |position, digit| 26 * position + digit))
}

/// Returns the text with letters in place of each number that [`parse_command`] has made from
/// letters.
#[must_use]
pub fn with_letters(text: impl Display) -> String {
    let text = text.to_string();
    let mut result = String::new();
    let mut rest = text.as_str();
    while let Some(start) = rest.find(|c: char| c.is_ascii_digit()) {
        result += &rest[..start];
        let after = rest[start..].trim_start_matches(|c: char| c.is_ascii_digit());
        let digits = &rest[start..rest.len() - after.len()];
        let number = digits.parse::<u32>().ok();
        match number.and_then(|number| number.checked_sub(BASE)) {
            Some(position @ 1..=MAX_POSITION) => {
                result += &name_at(position as usize, b"ABCDEFGHIJKLMNOPQRSTUVWXYZ")
            }
            _ => result += digits,
        }
        rest = after;
    }
    result + rest
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_command_is_shown_as_it_was_typed() {
        for word in ["A", "Z", "AA", "BC", "ZZZ", "10", "4000000000"] {
            let command = parse_command(word).unwrap();
            assert_eq!(with_letters(format!("{command}(2)")), format!("{word}(2)"));
        }
        for word in ["", "a", "AAAA", "A1"] {
            assert_eq!(parse_command(word), None, "`{word}` is not a command");
        }
        assert_eq!([1, 9, 24, 25].map(letters), ["A", "J", "Z", "AA"]);
    }
}
