//! Messages for the instructor about a file that is to be uploaded.

use std::collections::HashSet;
use std::fmt;

use crate::person::Person;

/// One line for the instructor: what happened, what to do, and whom it is about.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Note {
    /// What happened and what to do.
    pub text: String,
    /// The names of the students concerned. This is empty for a note about the whole file.
    pub people: Vec<String>,
}

impl Note {
    /// A note about the file.
    pub fn on_file(text: impl Into<String>) -> Self {
        Self {
            text: text.into(),
            people: Vec::new(),
        }
    }

    /// Adds a note about `people` to `notes`, if there are any.
    pub fn add(notes: &mut Vec<Self>, text: impl Into<String>, people: Vec<String>) {
        if !people.is_empty() {
            notes.push(Self {
                text: text.into(),
                people,
            });
        }
    }
}

/// Groups students by the message that applies to them, in order of each message's first use.
#[derive(Default)]
pub(crate) struct Causes(Vec<(&'static str, Vec<Person>)>);

impl Causes {
    pub(crate) fn add(&mut self, cause: &'static str, person: &Person) {
        match self.0.iter_mut().find(|(known, _)| *known == cause) {
            Some((_, people)) if people.last() == Some(person) => {}
            Some((_, people)) => people.push(person.clone()),
            None => self.0.push((cause, vec![person.clone()])),
        }
    }

    /// Adds a note for each cause. A person gets an id if they share their name with another person
    /// of the `class`.
    pub(crate) fn report(self, class: &[Person], notes: &mut Vec<Note>) {
        let namesakes = Namesakes::among(class);
        for (cause, people) in self.0 {
            let names = people.iter().map(|person| namesakes.display_name(person));
            Note::add(notes, cause, names.collect());
        }
    }
}

/// Writes a single line, even if a name contains line breaks.
impl fmt::Display for Note {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(&self.text)?;
        for (nth, name) in self.people.iter().enumerate() {
            formatter.write_str(if nth == 0 { ": " } else { "; " })?;
            formatter.write_str(&one_line(name))?;
        }
        Ok(())
    }
}

/// Replaces control characters, line breaks and direction marks with spaces.
pub fn one_line(text: &str) -> String {
    text.replace(|char| !is_printable(char), " ")
        .trim()
        .to_owned()
}

/// Shortens a cell to one line for use in a message.
pub fn excerpt(text: &str) -> String {
    const MAX_CHARS: usize = 120;
    match text.char_indices().nth(MAX_CHARS) {
        Some((end, _)) => one_line(&text[..end]) + "…",
        None => one_line(text),
    }
}

/// Lists the first `max` of the `items` for a message, and counts the rest: `a, b and 3 more`.
pub fn list(items: impl IntoIterator<Item = String>, max: usize) -> String {
    let mut items = items.into_iter();
    let shown = items.by_ref().take(max).collect::<Vec<_>>().join(", ");
    match items.count() {
        0 => shown,
        more => format!("{shown} and {more} more"),
    }
}

pub(crate) fn is_printable(char: char) -> bool {
    let affects_layout = matches!(
        char,
        '\u{61c}' | '\u{200b}' | '\u{200e}' | '\u{200f}' | '\u{2028}'..='\u{202e}' | '\u{2066}'..='\u{2069}'
    );
    !char.is_control() && !affects_layout
}

/// The names that several people of a list share.
pub(crate) struct Namesakes<'p>(HashSet<&'p str>);

impl<'p> Namesakes<'p> {
    pub(crate) fn among(people: impl IntoIterator<Item = &'p Person>) -> Self {
        let mut seen = HashSet::new();
        let names = people.into_iter().map(|person| person.name.trim());
        Self(names.filter(|name| !seen.insert(*name)).collect())
    }

    /// Returns what a note calls `person`: their name, with an id if another person has the same
    /// name.
    pub(crate) fn display_name(&self, person: &Person) -> String {
        let name = person.name.trim();
        match (name, person.ids.first(), person.ids.iter().min()) {
            ("", Some(id), _) => id.text.clone(),
            ("", None, _) => "a student with no name or id".to_owned(),
            (_, _, Some(id)) if self.0.contains(name) => format!("{name} [{id}]"),
            _ => person.name.clone(),
        }
    }
}
