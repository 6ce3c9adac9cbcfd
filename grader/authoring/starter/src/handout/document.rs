//! Reads a handout, and finds its sections.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use super::contents::{Heading, Passage};
use super::parse;

/// The sections of a handout, in order. These numbers skip 4; see [`Handout::has_gap`].
pub const SECTIONS: [(u8, &str); 7] = [
    (1, "Context and task"),
    (2, "Did you know?"),
    (3, "Usage example"),
    (5, "What it teaches"),
    (6, "Pitfalls"),
    (7, "Quiz"),
    (8, "Recap"),
];

/// A parsed handout.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Handout {
    /// The file that the handout was read from.
    pub path: PathBuf,
    /// The Markdown source.
    pub text: String,
    /// The content under each heading, in order. Any content before the first heading forms a
    /// passage of its own.
    pub passages: Vec<Passage>,
}

/// A handout that cannot be read.
#[derive(Debug, thiserror::Error)]
#[error(
    "the handout {} cannot be read ({error}); every exercise has one, written in UTF-8",
    path.display()
)]
pub struct HandoutError {
    /// The handout's expected path.
    pub path: PathBuf,
    /// Why it cannot be read.
    pub error: std::io::Error,
}

impl Handout {
    /// Reads the handout at `path`. Any text is Markdown, so only reading can fail.
    ///
    /// Fails if there is no such file or it is not UTF-8.
    pub fn read(path: &Path) -> Result<Self, HandoutError> {
        let text = formats::text::read(path).map_err(|error| HandoutError {
            path: path.to_owned(),
            error,
        })?;
        Ok(Self::from_markdown(text, path))
    }

    /// Parses `text`. The `path` is stored, but not read.
    pub fn from_markdown(text: String, path: &Path) -> Self {
        let passages = parse::passages(&text);
        Self {
            path: path.to_owned(),
            text,
            passages,
        }
    }

    /// All headings.
    pub fn headings(&self) -> impl Iterator<Item = &Heading> {
        self.passages
            .iter()
            .filter_map(|passage| passage.heading.as_ref())
    }

    /// Whether the section numbers skip 4, which is reserved for the instructor's solution. Other
    /// handouts number their sections from 1 to 7.
    pub fn has_gap(&self) -> bool {
        self.headings().any(|heading| {
            let title = heading.text.split_once(". ").map_or("", |(_, title)| title);
            let wanted = SECTIONS.iter().find(|(_, known)| *known == title);
            let number = section_number(&heading.text);
            heading.level == 2
                && wanted.is_some_and(|(with_gap, _)| *with_gap > 4 && number == Some(*with_gap))
        })
    }

    /// Converts a number from [`SECTIONS`] to this handout's numbering.
    pub fn number_here(&self, number: u8) -> u8 {
        number - u8::from(number > 4 && !self.has_gap())
    }

    /// Returns the passages of the section that has this `number` in [`SECTIONS`]. The result is
    /// empty if the section is missing.
    pub fn section(&self, number: u8) -> &[Passage] {
        let number = self.number_here(number);
        let begins = |passage: &Passage| {
            passage.has_heading(|heading| {
                heading.level == 2 && section_number(&heading.text) == Some(number)
            })
        };
        let Some(start) = self.passages.iter().position(begins) else {
            return &[];
        };
        let rest = &self.passages[start..];
        let ends = |passage: &Passage| passage.has_heading(|heading| heading.level <= 2);
        let length = rest
            .iter()
            .skip(1)
            .position(ends)
            .map_or(rest.len(), |position| position + 1);
        &rest[..length]
    }
}

/// Parses the number in a section's heading, such as 3 in `3. Usage example`.
pub fn section_number(heading: &str) -> Option<u8> {
    heading.split_once('.')?.0.parse().ok()
}

/// Each heading with its anchor, as GitHub and mdBook make it: `15-calls` for `1.5 Calls`.
pub fn anchors(page: &Handout) -> impl Iterator<Item = (&Heading, String)> {
    let mut counts = BTreeMap::new();
    page.headings().map(move |heading| {
        let mut anchor = heading.text.to_lowercase().replace(' ', "-");
        anchor.retain(|letter| letter.is_alphanumeric() || matches!(letter, '-' | '_'));

        // A repeated heading gets a numbered anchor.
        let count = counts.entry(anchor.clone()).or_insert(0);
        if *count > 0 {
            anchor = format!("{anchor}-{count}");
        }
        *count += 1;
        (heading, anchor)
    })
}
