//! What an instructor has to know about a file that was written for a platform.

use std::fmt;

use crate::person::Person;

/// One line for the instructor: what happened, what to do, and whom it is about.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Note {
    /// What happened and what to do.
    pub text: String,
    /// The people it is about, by name; none if it is about the file.
    pub people: Vec<String>,
}

impl Note {
    /// A note about the file.
    pub(crate) fn on_file(text: impl Into<String>) -> Self {
        Self {
            text: text.into(),
            people: Vec::new(),
        }
    }

    /// Adds a note about `people` to `notes`, if there are any.
    pub(crate) fn add(notes: &mut Vec<Self>, text: impl Into<String>, people: Vec<String>) {
        if !people.is_empty() {
            notes.push(Self {
                text: text.into(),
                people,
            });
        }
    }
}

/// People sorted by what concerns them, in the order in which the causes came up.
#[derive(Default)]
pub(crate) struct Causes(Vec<(&'static str, Vec<String>)>);

impl Causes {
    pub(crate) fn add(&mut self, cause: &'static str, name: String) {
        match self.0.iter_mut().find(|(known, _)| *known == cause) {
            Some((_, names)) => names.push(name),
            None => self.0.push((cause, vec![name])),
        }
    }

    pub(crate) fn tell(self, notes: &mut Vec<Note>) {
        for (cause, names) in self.0 {
            Note::add(notes, cause, names);
        }
    }
}

/// One line whatever the people are called.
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

/// A text in which nothing moves the cursor, ends the line or turns the writing direction.
pub(crate) fn one_line(text: &str) -> String {
    text.replace(|char| !is_seen(char), " ").trim().to_owned()
}

/// The beginning of a cell in one line, for a message.
#[must_use]
pub fn excerpt(text: &str) -> String {
    const LETTERS: usize = 120;
    match text.char_indices().nth(LETTERS) {
        Some((end, _)) => one_line(&text[..end]) + "…",
        None => one_line(text),
    }
}

pub(crate) fn is_seen(char: char) -> bool {
    let turns = matches!(char, '\u{200b}' | '\u{200e}' | '\u{200f}' | '\u{2028}'..='\u{202e}' | '\u{2066}'..='\u{2069}');
    !char.is_control() && !turns
}

/// What to call a person.
pub(crate) fn called(person: &Person) -> String {
    match person.ids.first() {
        _ if !person.name.trim().is_empty() => person.name.clone(),
        Some(id) => id.text.clone(),
        None => "a student with no name or id".to_owned(),
    }
}
