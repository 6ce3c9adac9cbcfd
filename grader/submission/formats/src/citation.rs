//! Finds the sections of the handout that the author of a test has cited.

/// Returns the numbers of the handout's sections that a failure's message cites. A rule ends with
/// its sections, as in `(1.4)` or `(1.4, 1.6)`.
pub fn cited_sections(message: &str) -> Vec<&str> {
    let is_section = |part: &&str| {
        let number = part.strip_prefix("1.");
        number.is_some_and(|number| number.parse::<u8>().is_ok())
    };
    let mut sections = Vec::new();
    for (before, _) in message.match_indices(" (") {
        // A value such as `got: (1.5, 1.2)` is not a citation.
        let inside = message[before + 2..].split(')').next().unwrap_or_default();
        let parts = inside.split([',', ' ']);
        if parts.clone().next().as_ref().is_some_and(is_section)
            && !message[..before].trim_end().ends_with(':')
        {
            for section in parts.filter(is_section) {
                if !sections.contains(&section) {
                    sections.push(section);
                }
            }
        }
    }
    sections
}
