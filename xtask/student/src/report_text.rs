//! Extracts values from reports that other programs write for people.
//!
//! A workspace may be older than the course that grades it, so the phrases that are matched here
//! must not change. `tests/commands/course.rs` reads the story and the seed from real reports.

/// A simulation's suggestion to look at a failed story.
pub struct FailedStory {
    /// The suggested `why` command.
    pub command: String,
    pub name: String,
}

/// Finds the last story that a simulation's report suggests looking at.
pub fn failed_story(report: &[String]) -> Option<FailedStory> {
    report.iter().rev().find_map(|line| {
        let command = &line[line.find("cargo xtask why")?..];
        let (_, name) = command.rsplit_once(' ')?;
        Some(FailedStory {
            command: command.to_owned(),
            name: name.to_owned(),
        })
    })
}

/// Returns the names of all stories that fail in a simulation's report. It explains the first, and
/// lists the others just before its last line.
pub fn failing_stories(report: &[String]) -> Vec<String> {
    let text = report[..report.len().saturating_sub(1)].join(" ");
    let words_after = |start| {
        let (_, rest) = text.split_once(start).unwrap_or_default();
        rest.split([' ', ',', ':']).filter(|word| !word.is_empty())
    };
    let first = words_after("failed story ").take(1);
    let names = first.chain(words_after("also failing:"));
    names.map(str::to_owned).collect()
}

/// Finds the seed in the report of a failed simulation.
pub fn seed(report: &str) -> Option<&str> {
    report.lines().find_map(|line| {
        line.strip_prefix("seed ")?
            .strip_suffix(" brings this run back")
    })
}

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

/// Returns a simulation's error message, which follows anything that the student's code printed.
pub fn final_error(output: &str) -> &str {
    let error = output.rsplit("\nerror: ").next().unwrap_or_default();
    error.trim().trim_start_matches("error: ")
}

/// Shortens `quote`, such as the message of the student's panic, wherever `report` contains it.
pub fn shorten_quote(report: &str, quote: &str, max_lines: usize) -> String {
    report.replace(quote, &crate::excerpt::message(quote, max_lines))
}

/// Returns a failure's `message`, followed by versions that leave out more and more of its calls.
/// The last call always remains.
pub fn with_fewer_calls(message: &str) -> Vec<String> {
    let mut versions = vec![message.to_owned()];
    if let Some((before, after)) = message.split_once("after these calls:\n") {
        let lines: Vec<&str> = after.lines().collect();
        let calls = lines.iter().take_while(|line| line.starts_with("  "));
        for first in 1..calls.count() {
            let rest = lines[first..].join("\n");
            versions.push(format!(
                "{before}after earlier calls (press a) and these:\n{rest}"
            ));
        }
    }
    versions
}
