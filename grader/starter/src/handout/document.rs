//! A handout as a whole.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use super::contents::{Heading, Passage};
use super::parse;

/// The sections that a handout has, in this order, with their numbers where there is a gap.
pub const SECTIONS: [(u8, &str); 7] = [
    (1, "Context and task"),
    (2, "Did you know?"),
    (3, "Usage example"),
    (5, "What it teaches"),
    (6, "Pitfalls"),
    (7, "Quiz"),
    (8, "Recap"),
];

/// A handout, taken apart.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Handout {
    /// Where it was read from.
    pub path: PathBuf,
    /// Its text.
    pub text: String,
    /// What stands under each heading, in the handout's order; ahead of the first heading stands
    /// a passage without one, if there is anything.
    pub passages: Vec<Passage>,
}

/// A handout that cannot be read.
#[derive(Debug, thiserror::Error)]
#[error(
    "the handout {} cannot be read ({error}); every exercise has one, written in UTF-8",
    path.display()
)]
pub struct HandoutError {
    /// Where it should be.
    pub path: PathBuf,
    /// Why it cannot be read.
    pub error: std::io::Error,
}

impl Handout {
    /// Reads the handout at `path`. Any text is Markdown, so only reading can fail.
    ///
    /// # Errors
    ///
    /// [`HandoutError`] if there is no such file or it is not UTF-8.
    pub fn read(path: &Path) -> Result<Self, HandoutError> {
        let text = rules::text::read(path).map_err(|error| HandoutError {
            path: path.to_owned(),
            error,
        })?;
        Ok(Self::from_markdown(text, path))
    }

    /// Takes `text` apart; `path` only says where it comes from.
    #[must_use]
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

    /// Whether its sections are numbered 1 to 3 and 5 to 8. Section 4, the correction, stays with
    /// the instructor; handouts without the gap number theirs from 1 to 7.
    #[must_use]
    pub fn has_gap(&self) -> bool {
        self.headings().any(|heading| {
            let title = heading.text.split_once(". ").map_or("", |(_, title)| title);
            let wanted = SECTIONS.iter().find(|(_, known)| *known == title);
            let number = section_number(&heading.text);
            heading.level == 2
                && wanted.is_some_and(|(with_gap, _)| *with_gap > 4 && number == Some(*with_gap))
        })
    }

    /// The number that a section has here which is `number` where there is a gap.
    pub fn number_here(&self, number: u8) -> u8 {
        number - u8::from(number > 4 && !self.has_gap())
    }

    /// The passages of a level-2 section, by the number that it has where there is a gap, such as 3
    /// for `## 3. Usage example`; none if there is no such section.
    #[must_use]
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

/// The number of a section by its heading: 3 for `3. Usage example`.
pub fn section_number(heading: &str) -> Option<u8> {
    heading.split_once('.')?.0.parse().ok()
}

/// Each heading with its anchor, as GitHub and mdBook make it: `15-calls` for `1.5 Calls`.
pub fn anchors(page: &Handout) -> impl Iterator<Item = (&Heading, String)> {
    let mut counts = BTreeMap::new();
    page.headings().map(move |heading| {
        let mut anchor = heading.text.to_lowercase().replace(' ', "-");
        anchor.retain(|letter| letter.is_alphanumeric() || matches!(letter, '-' | '_'));
        match *(counts.entry(anchor.clone()).and_modify(|it| *it += 1)).or_insert(0) {
            0 => (heading, anchor),
            count => (heading, format!("{anchor}-{count}")),
        }
    })
}
