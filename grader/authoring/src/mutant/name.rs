//! Validates the names of mutants.

/// Returns the prefix of one or two letters that numbers a mutant in the `.rs` format.
pub(super) fn letter_of(name: &str) -> Option<&str> {
    let (letter, _) = name.split_once('-')?;
    let is_lower = letter.chars().all(|c| c.is_ascii_lowercase());
    (is_lower && letter.len() <= 2 && is_name(name)).then_some(letter)
}

/// Whether `name` is lower-case words joined by hyphens.
pub(crate) fn is_name(name: &str) -> bool {
    let is_allowed = |c: char| c.is_ascii_lowercase() || c.is_ascii_digit();
    name.split('-')
        .all(|word| !word.is_empty() && word.chars().all(is_allowed))
}

#[cfg(test)]
mod tests {
    use super::letter_of;

    #[test]
    fn a_name_is_a_letter_and_words() {
        assert_eq!(letter_of("a-commits-by-count"), Some("a"));
        assert_eq!(letter_of("ab-crc32"), Some("ab"));
        for wrong in ["commits", "A-commits", "a-", "a_commits", "a--b", "1-b"] {
            assert_eq!(letter_of(wrong), None, "{wrong}");
        }
    }
}
