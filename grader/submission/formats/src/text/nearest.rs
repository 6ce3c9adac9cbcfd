//! Finds the most similar name for a "did you mean" suggestion.

/// Returns the name in `names` that is most similar to `wanted`, if any is similar enough.
pub fn nearest<'a>(wanted: &str, names: impl IntoIterator<Item = &'a str>) -> Option<&'a str> {
    let normalise = |name: &str| name.replace(['_', '-'], "").to_lowercase();
    let normalised = normalise(wanted);
    names
        .into_iter()
        .filter(|name| *name != wanted)
        .map(|name| (strsim::levenshtein(&normalised, &normalise(name)), name))
        .filter(|(distance, name)| is_near(*distance, &normalised, &normalise(name)))
        .min()
        .map(|(_, name)| name)
}

/// Whether two names at this edit `distance` are similar enough. We allow one typo, and one more
/// for every four letters. A prefix counts too, unless it is so short that it could match by
/// chance.
fn is_near(distance: usize, a: &str, b: &str) -> bool {
    let shorter = a.len().min(b.len());
    distance <= 1 + shorter / 4 || shorter >= 4 && (a.starts_with(b) || b.starts_with(a))
}

#[cfg(test)]
mod tests {
    use super::nearest;

    #[test]
    fn a_slip_of_the_pen_is_found_and_another_word_is_not() {
        let names = ["merge", "tick", "is_concurrent", "known_nodes"];
        assert_eq!(nearest("knownNodes", names), Some("known_nodes"));
        assert_eq!(nearest("merged", names), Some("merge"));
        assert_eq!(nearest("ticks", names), Some("tick"));
        assert_eq!(nearest("is_concurrent_with", names), Some("is_concurrent"));
        assert_eq!(nearest("compare", names), None);
        assert_eq!(nearest("get", names), None);
    }
}
