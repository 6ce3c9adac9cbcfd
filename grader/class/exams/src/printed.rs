//! The record of an exam. The course may change after the sheets have been printed, so each one is
//! kept as markup, and is never drawn again.

use std::collections::{BTreeSet, HashMap};

use platforms::note::one_line;
use platforms::person::Person;
use serde::{Deserialize, Serialize};

/// The tag that closes each student's section.
pub(crate) const END: &str = "</section>";

/// The exam that a folder already holds. The default is no exam.
#[derive(Default, Serialize, Deserialize)]
pub struct Printed {
    pub(crate) seed: Option<String>,
    pub(crate) sheets: Option<Frame>,
    pub(crate) key: Option<Frame>,
    pub(crate) entries: Vec<Entry>,
}

/// The markup before and after the sections of a file.
#[derive(Clone, Serialize, Deserialize)]
pub(crate) struct Frame {
    pub(crate) before: String,
    pub(crate) after: String,
}

/// One student's part of both files.
#[derive(Clone, Default, Serialize, Deserialize)]
pub(crate) struct Entry {
    /// The name and id on the sheet, as plain text.
    pub(crate) label: String,
    /// The student's [`main_id`], or all candidates for it if it is not known for sure.
    pub(crate) main_ids: Vec<String>,
    /// The ids that the roster had, as far as they are known.
    pub(crate) ids: Vec<String>,
    pub(crate) code: String,
    /// Its section of the sheets, without the closing tag; `None` if it has been lost.
    pub(crate) sheet: Option<String>,
    /// Its section of the key without the oral check; `None` if it has been lost.
    pub(crate) answers: Option<String>,
    /// The questions about the student's code that were added after the sheet was printed.
    pub(crate) oral_check: String,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) asked: Option<Asked>,
}

/// What a student was last asked about their own code.
#[derive(Clone, Serialize, Deserialize)]
pub(crate) struct Asked {
    /// The digest of the code.
    pub(crate) digest: String,
    /// The name of each question's change.
    pub(crate) changes: Vec<String>,
}

impl Printed {
    /// The seed, unless it has been lost.
    pub fn seed(&self) -> Option<&str> {
        self.seed.as_deref()
    }

    /// Whether the exam is known to have another seed than this one.
    pub fn has_other_seed(&self, seed: &str) -> bool {
        self.seed().is_some_and(|own| own != seed)
    }

    /// Whether there is no exam yet.
    pub fn is_empty(&self) -> bool {
        self.entries.is_empty()
    }

    /// Whether both the sheet and the answers of every student are known.
    #[must_use]
    pub fn is_complete(&self) -> bool {
        self.entries.iter().all(Entry::is_complete)
    }

    /// Whether one of the students has a sheet.
    pub fn has_any_of(&self, students: &[Person]) -> bool {
        self.entries_of(students).iter().any(Option::is_some)
    }

    /// Returns the page with all sheets.
    pub(crate) fn sheets_page(&self) -> String {
        let sections = self.entries.iter().filter_map(|entry| entry.sheet.clone());
        let page = self.sheets.as_ref().map(|frame| frame.around(sections));
        page.unwrap_or_default()
    }

    /// Returns the page with all answers and oral checks.
    pub(crate) fn key_page(&self) -> String {
        let entries = self.entries.iter();
        let sections = entries.filter_map(|entry| Some(entry.answers.clone()? + &entry.oral_check));
        let page = self.key.as_ref().map(|frame| frame.around(sections));
        page.unwrap_or_default()
    }

    /// Returns the index of each student's entry. It matches by id, because names and the roster's
    /// columns may have changed.
    pub(crate) fn entries_of(&self, students: &[Person]) -> Vec<Option<usize>> {
        let mut by_main_id: HashMap<&str, Vec<usize>> = HashMap::new();
        let mut by_listed_id: HashMap<&str, Vec<usize>> = HashMap::new();
        for (at, entry) in self.entries.iter().enumerate() {
            for id in &entry.main_ids {
                by_main_id.entry(id).or_default().push(at);
            }
            for id in &entry.ids {
                by_listed_id.entry(id).or_default().push(at);
            }
        }
        let mut taken = BTreeSet::new();
        let mut take_first = |found: Vec<&Vec<usize>>| {
            let free = found
                .into_iter()
                .flatten()
                .filter(|at| !taken.contains(*at));
            let first = *free.min()?;
            taken.insert(first);
            Some(first)
        };

        // Match the id on the sheet first, and fall back to any lasting id.
        let mut indices: Vec<Option<usize>> = students
            .iter()
            .map(|student| take_first(by_main_id.get(main_id(student)).into_iter().collect()))
            .collect();
        for (student, index) in students.iter().zip(&mut indices) {
            let found = student
                .lasting_ids()
                .flat_map(|id| [by_main_id.get(&*id.text), by_listed_id.get(&*id.text)]);
            *index = index.or_else(|| take_first(found.flatten().collect()));
        }
        indices
    }
}

impl Entry {
    pub(crate) fn is_complete(&self) -> bool {
        self.sheet.is_some() && self.answers.is_some()
    }

    /// Returns whether the label shows this `name`, followed by an id.
    pub(crate) fn has_name(&self, name: &str) -> bool {
        one_line(&self.label).starts_with(&format!("{} (", one_line(name)))
    }
}

/// Returns the id that is printed on a student's sheet, and that seeds its questions.
pub(crate) fn main_id(student: &Person) -> &str {
    student
        .ids
        .iter()
        .min()
        .map_or(&student.name, |id| &id.text)
}

pub(crate) fn ids(student: &Person) -> Vec<String> {
    student.ids.iter().map(|id| id.text.clone()).collect()
}

impl Frame {
    /// Assembles the file from `sections`, which lack their closing tags.
    fn around(&self, sections: impl Iterator<Item = String>) -> String {
        sections.fold(self.before.clone(), |text, section| text + &section + END) + &self.after
    }
}
