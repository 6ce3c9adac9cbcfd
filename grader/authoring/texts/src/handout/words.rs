//! How texts of a handout are compared.

/// Normalises text for comparison, by removing Markdown's emphasis and collapsing white space.
pub(super) fn plain(text: &str) -> String {
    let unmarked = text.replace(['`', '*', '\\'], "");
    unmarked.split_whitespace().collect::<Vec<_>>().join(" ")
}

/// Returns the first line, counted from 1, that contains `word` as a whole word.
pub(super) fn line_of_word(text: &str, word: &str) -> Option<usize> {
    let at = places_of_word(text, word).next()?;
    Some(text[..at].matches('\n').count() + 1)
}

/// Returns the offsets at which `word` is not adjacent to a letter, a digit, `_` or `-`.
fn places_of_word(text: &str, word: &str) -> impl Iterator<Item = usize> {
    let joins = |other: char| other.is_alphanumeric() || other == '_' || other == '-';
    let found = text.match_indices(word);
    let whole = found.filter(move |(at, word)| {
        let before = text[..*at].chars().next_back();
        let after = text[at + word.len()..].chars().next();
        !before.is_some_and(joins) && !after.is_some_and(joins)
    });
    whole.map(|(at, _)| at)
}
