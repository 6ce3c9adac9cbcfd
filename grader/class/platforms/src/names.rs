//! Compares people's names, which different programs spell differently.

use std::collections::BTreeSet;

use unicode_normalization::UnicodeNormalization;

/// Normalises text to NFKC and removes zero-width characters. This is needed because macOS writes
/// `é` as two characters, Chinese and Japanese keyboards produce wide digits, and pasted text often
/// contains invisible characters.
pub(crate) fn normalize(text: &str) -> String {
    if text.is_ascii() {
        return text.to_owned();
    }
    let has_width =
        |letter: &char| !matches!(letter, '\u{200b}'..='\u{200f}' | '\u{2060}' | '\u{feff}');
    text.nfkc().filter(has_width).collect()
}

/// Checks whether `text` consists of one or more ASCII digits.
pub(crate) fn is_number(text: &str) -> bool {
    !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit())
}

/// Checks whether two names must belong to different people, because they have no word in common.
///
/// A word also matches inside a longer one, since some platforms write Ada Example as `exampleada`.
/// Returns `false` if `one` is empty or `other` has no letters.
pub fn disagree(one: &str, other: &str) -> bool {
    let one = words(one);
    let other = words(other);
    let is_name = |words: &BTreeSet<String>| {
        let mut letters = words.iter().flat_map(|word| word.chars());
        letters.any(char::is_alphabetic)
    };
    !one.is_empty() && is_name(&other) && !share_a_word(&one, &other)
}

fn share_a_word(one: &BTreeSet<String>, other: &BTreeSet<String>) -> bool {
    // Shorter words occur inside many names by chance.
    const MIN_WORD_LEN: usize = 3;
    let is_in = |some: &BTreeSet<String>, all: &BTreeSet<String>| {
        let mut long = some
            .iter()
            .filter(|word| word.chars().count() >= MIN_WORD_LEN);
        long.any(|word| all.iter().any(|other| other.contains(word.as_str())))
    };
    !one.is_disjoint(other) || is_in(one, other) || is_in(other, one)
}

fn words(name: &str) -> BTreeSet<String> {
    let name = normalize(name);
    let words = name.split(|letter: char| !letter.is_alphanumeric());
    let words = words.filter(|word| !word.is_empty());
    words.map(str::to_lowercase).collect()
}

#[cfg(test)]
mod tests {
    use super::disagree;

    #[test]
    fn names_disagree_only_where_nothing_in_them_is_the_same() {
        for other in ["Example, Ada", "exampleada", "ADA Lovelace", "Ada-Marie E."] {
            assert!(!disagree("Ada Example", other), "{other}");
        }
        assert!(disagree("Ada Example", "Bob Sample"));
        assert!(disagree("Team 1", "Ada Example"));
        assert!(!disagree("Ada Example", "1001"));
    }
}
