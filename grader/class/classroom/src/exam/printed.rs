//! Reads an exam's two files back. They are its only record: the course may have changed since they
//! were written, so a sheet that may have been printed is carried over as text, and never drawn
//! again.
//!
//! Text from outside is escaped in these files, so every `<` in them begins a tag that `pages` has
//! written.
//!
//! If the markup changes, this module must still read the files that earlier versions wrote.

use std::collections::{BTreeSet, HashMap};
use std::io::ErrorKind;
use std::path::Path;

use exam_questions::OpenQuestion;
use formats::text::{Undecodable, decode, read_at_most};
use platforms::note::one_line;
use platforms::person::Person;

use crate::page::format::prose;

const END: &str = "</section>";
/// Enough for the sheets of more than 10,000 students.
const MAX_FILE_MB: u64 = 128;

/// The exam that a folder already holds. The default is no exam.
#[derive(Default)]
pub struct Printed {
    pub(super) seed: Option<String>,
    pub(super) entries: Vec<Entry>,
    pub(super) sheets: Option<Frame>,
    pub(super) key: Option<Frame>,
}

/// The markup before and after the sections of a file.
#[derive(Clone)]
pub(super) struct Frame {
    pub(super) before: String,
    pub(super) after: String,
}

/// One of an exam's two files.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Document {
    Sheets,
    Key,
}

/// One student's part of both files.
#[derive(Clone, Default)]
pub(super) struct Entry {
    /// The name and id on the sheet, as plain text.
    pub(super) label: String,
    /// The ids that the roster had. Keys of version 0.2.0 do not list them.
    pub(super) ids: Vec<String>,
    pub(super) code: String,
    /// Its section of the sheets, without the closing tag; `None` if that file lacks it.
    pub(super) sheet: Option<String>,
    /// Its section of the key without the oral check; `None` if that file lacks it.
    pub(super) answers: Option<String>,
    pub(super) oral_check: String,
}

impl Printed {
    /// Reads those of the two files that exist.
    ///
    /// A file cannot be read, or is not as `exam` has written it.
    pub fn read(sheets: &Path, key: &Path) -> Result<Self, String> {
        let mut printed = Self::default();
        for (path, document) in [(sheets, Document::Sheets), (key, Document::Key)] {
            let to_error = |cause: &str| {
                format!(
                    "{} {cause}, so nothing was replaced; restore the file that `exam` wrote, or \
                     name another folder with `--to`",
                    path.display()
                )
            };
            let text = match read_at_most(path, MAX_FILE_MB).map(|bytes| decode(&bytes)) {
                Ok(Ok(text)) => text,
                Ok(Err(Undecodable::Utf16)) => return Err(to_error("is saved as UTF-16")),
                Ok(Err(_)) => return Err(to_error("is not saved as UTF-8")),
                Err(error) if error.kind() == ErrorKind::NotFound => continue,
                Err(error) => return Err(to_error(&format!("cannot be read ({error})"))),
            };
            printed
                .add(&text, document)
                .ok_or_else(|| to_error("is not an exam, or was edited or cut short"))?;
        }

        // A student with two incomplete entries has different codes in the two files.
        let mut halves = BTreeSet::new();
        let mut entries = printed.entries.iter();
        if !entries.all(|entry| entry.is_complete() || halves.insert(&entry.label)) {
            return Err(format!(
                "{} is not the key of {}, since their codes differ; put the sheets and the key \
                 of the same exam into this folder",
                key.display(),
                sheets.display()
            ));
        }
        Ok(printed)
    }

    /// The seed that the key names.
    pub fn seed(&self) -> Option<&str> {
        self.seed.as_deref()
    }

    /// Whether there is no exam yet.
    pub fn is_empty(&self) -> bool {
        self.entries.is_empty()
    }

    /// Whether one of the students has a sheet.
    pub fn has_any_of(&self, students: &[Person]) -> bool {
        self.entries_of(students).iter().any(Option::is_some)
    }

    /// Merges the sections of one file into the entries. Returns `None` if its markup is not ours.
    fn add(&mut self, text: &str, document: Document) -> Option<()> {
        let start = text.find("<section")?;
        let end = text.rfind(END)? + END.len();
        let frame = Frame {
            before: text[..start].to_owned(),
            after: text[end..].to_owned(),
        };
        if !frame.after.contains("</html>") {
            return None;
        }

        let opening = if document == Document::Key {
            "<section class=\"key\""
        } else {
            "<section class=\"sheet\""
        };
        let entries = self.entries.iter().enumerate();
        let mut indices: HashMap<(String, String), usize> = entries
            .map(|(at, entry)| ((entry.code.clone(), entry.label.clone()), at))
            .collect();
        for section in text.get(start..end)?.split_terminator(END) {
            if !section.trim_start().starts_with(opening) {
                return None;
            }
            let header = between(section, "<header>", "</header>")?;
            let label = unescaped(between(header, ">", "</b>")?);
            let code = between(header, ", sheet ", "</span>")?.to_owned();
            let index = *indices
                .entry((code.clone(), label.clone()))
                .or_insert_with(|| {
                    self.entries.push(Entry {
                        label,
                        code,
                        ..Entry::default()
                    });
                    self.entries.len() - 1
                });

            let entry = &mut self.entries[index];
            if document == Document::Key {
                let oral = ["<p><b>Oral check: ", "<p><b>No oral check: "]
                    .iter()
                    .filter_map(|marker| section.find(marker))
                    .min();
                let (answers, oral_check) = section.split_at(oral.unwrap_or(section.len()));
                let ids = answers.split("<data").skip(1);
                entry.ids = ids
                    .filter_map(|element| between(element, "value=\"", "\"").map(unescaped))
                    .collect();
                entry.answers = Some(answers.to_owned());
                entry.oral_check = oral_check.to_owned();
            } else {
                entry.sheet = Some(section.to_owned());
            }
        }

        if document == Document::Key {
            let seed = between(&frame.before, "The seed is <code>", "</code>")?;
            self.seed = Some(unescaped(seed));
            self.key = Some(frame);
        } else {
            self.sheets = Some(frame);
        }
        Some(())
    }

    /// Returns the index of each student's entry. It matches by id, because names and the roster's
    /// columns may have changed.
    pub(super) fn entries_of(&self, students: &[Person]) -> Vec<Option<usize>> {
        let mut by_main_id: HashMap<&str, Vec<usize>> = HashMap::new();
        let mut by_listed_id: HashMap<&str, Vec<usize>> = HashMap::new();
        for (at, entry) in self.entries.iter().enumerate() {
            for id in entry.main_ids() {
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
    pub(super) fn is_complete(&self) -> bool {
        self.sheet.is_some() && self.answers.is_some()
    }

    pub(super) fn has_open_question(&self) -> bool {
        self.section().contains("<p><b>3. </b>")
    }

    /// Returns whether the student was asked exactly this question.
    pub(super) fn asks(&self, open: &OpenQuestion) -> bool {
        let question = prose(&open.question).0;
        let section = self.section();
        section.contains(&format!("<b>3. </b>{question} Give your reasons."))
            || section.contains(&format!("<b>3. </b><i>{question}</i>"))
    }

    /// Returns the markup of the sheet, or that of the answers if the sheet was lost.
    fn section(&self) -> &str {
        self.sheet
            .as_deref()
            .or(self.answers.as_deref())
            .unwrap_or_default()
    }

    /// Returns whether the label shows this `name`, followed by an id.
    pub(super) fn has_name(&self, name: &str) -> bool {
        one_line(&self.label).starts_with(&format!("{} (", one_line(name)))
    }

    /// Returns the candidates for the [`main_id`] in the label, which is `name (id)` or just the
    /// id. There can be several, since names and ids may contain parentheses.
    pub(super) fn main_ids(&self) -> Vec<&str> {
        let open = self.label.strip_suffix(')').unwrap_or_default();
        let inner = open.rmatch_indices(" (").map(|(at, _)| &open[at + 2..]);
        inner.chain([self.label.as_str()]).collect()
    }
}

/// Returns the id that is printed on a student's sheet, and that seeds its questions.
pub(super) fn main_id(student: &Person) -> &str {
    student
        .ids
        .iter()
        .min()
        .map_or(&student.name, |id| &id.text)
}

impl Frame {
    /// Assembles the file from `sections`, which lack their closing tags.
    pub(super) fn around(&self, sections: impl Iterator<Item = String>) -> String {
        sections.fold(self.before.clone(), |text, section| text + &section + END) + &self.after
    }
}

fn between<'a>(text: &'a str, before: &str, after: &str) -> Option<&'a str> {
    Some(text.split_once(before)?.1.split_once(after)?.0)
}

fn unescaped(html: &str) -> String {
    html.replace("&lt;", "<")
        .replace("&gt;", ">")
        .replace("&quot;", "\"")
        .replace("&amp;", "&")
}
