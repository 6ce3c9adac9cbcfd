//! Names of people, as different programs write the same one.

use std::collections::BTreeSet;

use unicode_normalization::UnicodeNormalization;

/// A text in the one form that the same letters always have. macOS writes `é` as two characters, keyboards
/// for Chinese and Japanese have wide digits, and copied texts hold characters without width.
pub(crate) fn one_form(text: &str) -> String {
    if text.is_ascii() {
        return text.to_owned();
    }
    let has_width =
        |letter: &char| !matches!(letter, '\u{200b}'..='\u{200f}' | '\u{2060}' | '\u{feff}');
    text.nfkc().filter(has_width).collect()
}

/// Whether a text has digits and nothing else.
pub(crate) fn is_number(text: &str) -> bool {
    !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit())
}

/// Whether two names can't be those of one person: no word of one is in the other, and both are names, not
/// numbers. Some platforms write names without blanks: `exampleada` may be Ada Example.
#[must_use]
pub fn disagree(one: &str, other: &str) -> bool {
    let (one, other) = (words(one), words(other));
    let is_name = |words: &BTreeSet<String>| {
        let mut letters = words.iter().flat_map(|word| word.chars());
        letters.any(char::is_alphabetic)
    };
    !one.is_empty() && is_name(&other) && !share_a_word(&one, &other)
}

fn share_a_word(one: &BTreeSet<String>, other: &BTreeSet<String>) -> bool {
    // Shorter ones are in many names by chance.
    const LONG: usize = 3;
    let is_in = |some: &BTreeSet<String>, all: &BTreeSet<String>| {
        let mut long = some.iter().filter(|word| word.chars().count() >= LONG);
        long.any(|word| all.iter().any(|other| other.contains(word.as_str())))
    };
    !one.is_disjoint(other) || is_in(one, other) || is_in(other, one)
}

fn words(name: &str) -> BTreeSet<String> {
    let name = one_form(name);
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
