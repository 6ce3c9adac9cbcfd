//! Validates the names of mutants.

/// Whether `name` is lower-case words joined by hyphens.
pub fn is_name(name: &str) -> bool {
    let is_allowed = |c: char| c.is_ascii_lowercase() || c.is_ascii_digit();
    name.split('-')
        .all(|word| !word.is_empty() && word.chars().all(is_allowed))
}
