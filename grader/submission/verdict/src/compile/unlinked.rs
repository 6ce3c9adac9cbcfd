//! Recognises compiler errors about a path that begins with an unknown crate.

/// The error codes for an unresolved path and an unresolved import.
const UNRESOLVED: [&str; 2] = ["E0433", "E0432"];

/// Returns the first segment of the path, if the error says that no module or crate has that name.
pub(super) fn name(code: &str, message: &str, label: Option<&str>) -> Option<String> {
    if !UNRESOLVED.contains(&code) {
        return None;
    }
    let texts = label.into_iter().chain([message]);
    texts.filter_map(named_in).next().map(str::to_owned)
}

/// Extracts the name from "unlinked crate `rand`", or from "`rand` in the list of imported crates",
/// which the compiler prints for `::rand`.
fn named_in(text: &str) -> Option<&str> {
    if let Some((_, rest)) = text.split_once("crate `") {
        return rest.split('`').next();
    }
    let (before, _) = text.split_once("` in the list of imported crates")?;
    before.rsplit('`').next()
}

/// Returns whether the compiler suggests adding a dependency, which a submission cannot do.
pub(super) fn is_about_a_manifest(suggestion: &str) -> bool {
    ["cargo add", "Cargo.toml", "missing a crate"]
        .iter()
        .any(|words| suggestion.contains(words))
}

#[cfg(test)]
mod tests {
    use super::named_in;

    #[test]
    fn the_crate_is_found_in_the_words_of_old_and_new_compilers() {
        for text in [
            "use of unresolved module or unlinked crate `rand`",
            "cannot find module or crate `rand` in this scope",
            "no external crate `rand`",
            "could not find `rand` in the list of imported crates",
        ] {
            assert_eq!(named_in(text), Some("rand"), "{text}");
        }
        for text in [
            "unresolved import `crate::clock`",
            "could not find `clock` in the crate root",
            "cannot find `clock` in `crate`",
            "use of undeclared type `Clock`",
        ] {
            assert_eq!(named_in(text), None, "{text}");
        }
    }
}
