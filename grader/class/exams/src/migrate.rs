//! Builds the record of an exam that has only its sheets and its key, as those of release 0.6.0 and
//! earlier do.
//!
//! Text from outside is escaped in these files, so every `<` in them begins a tag of ours.

use std::collections::{BTreeSet, HashMap};

use exam_questions::{OpenQuestion, Pool};
use platforms::person::Person;

use crate::printed::{END, Entry, Frame, Printed, ids};
use crate::prose::prose;
use crate::{ExamError, deal, pages};

/// The markup with which an oral check can begin in a student's section of the key.
const ORAL_CHECKS: [&str; 3] = [
    "<div class=\"answer\"><p><b>Oral check: ",
    "<p><b>Oral check: ",
    "<p><b>No oral check: ",
];

/// One of an exam's two pages.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Document {
    Sheets,
    Key,
}

/// Why the pages are no record of an exam.
pub(crate) enum PageError {
    /// The markup of this page is not ours.
    Foreign(Document),
    /// The two pages belong to different exams.
    Mismatched,
}

/// Reads those of the two pages that exist. If one is lost, a [`Restorer`] completes the entries.
pub(crate) fn read(sheets: Option<&str>, key: Option<&str>) -> Result<Printed, PageError> {
    let mut printed = Printed::default();
    for (text, document) in [(sheets, Document::Sheets), (key, Document::Key)] {
        if let Some(text) = text {
            add(&mut printed, text, document).ok_or(PageError::Foreign(document))?;
        }
    }

    // A student with two incomplete entries has different codes in the two files.
    let mut halves = BTreeSet::new();
    let mut entries = printed.entries.iter();
    if !entries.all(|entry| entry.is_complete() || halves.insert(&entry.label)) {
        return Err(PageError::Mismatched);
    }
    Ok(printed)
}

/// Merges the sections of one file into the entries. Returns `None` if its markup is not ours.
fn add(printed: &mut Printed, text: &str, document: Document) -> Option<()> {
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
    let entries = printed.entries.iter().enumerate();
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
                printed.entries.push(Entry {
                    main_ids: main_ids(&label),
                    label,
                    code,
                    ..Entry::default()
                });
                printed.entries.len() - 1
            });

        let entry = &mut printed.entries[index];
        if document == Document::Key {
            let oral = ORAL_CHECKS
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
        printed.seed = Some(unescaped(seed));
        printed.key = Some(frame);
    } else {
        printed.sheets = Some(frame);
    }
    Some(())
}

/// Adds the CSS for a student's code to a `frame` that lacks it. The printed sheets do not use it,
/// and so stay as they are.
pub(crate) fn add_excerpt_style(frame: &mut Frame) {
    if !frame.before.contains(".excerpt {")
        && let Some(end) = frame.before.find("</style>")
    {
        frame.before.insert_str(end, pages::EXCERPT_STYLE);
    }
}

/// Returns the candidates for the id in a `label`, which is `name (id)` or just the id. There can
/// be several, since names and ids may contain parentheses.
fn main_ids(label: &str) -> Vec<String> {
    let open = label.strip_suffix(')').unwrap_or_default();
    let inner = open.rmatch_indices(" (").map(|(at, _)| &open[at + 2..]);
    inner.chain([label]).map(str::to_owned).collect()
}

/// Draws the sheets or the answers again, if one of the two pages was lost.
pub(crate) struct Restorer<'a> {
    pub(crate) pool: &'a Pool,
    pub(crate) exercise: &'a str,
    /// The seed from which the sheets were dealt.
    pub(crate) seed: &'a str,
}

impl Restorer<'_> {
    /// Completes the `entries`, and returns notes for the instructor. `indices` has the position of
    /// each student's entry.
    pub(crate) fn restore_all(
        &self,
        entries: &mut [Entry],
        students: &[Person],
        indices: &[Option<usize>],
    ) -> Result<Vec<String>, ExamError> {
        // Only the key lists all ids of a student, so a new key takes them from the roster.
        for (student, index) in students.iter().zip(indices) {
            if let Some(index) = index.filter(|&index| entries[index].answers.is_none()) {
                entries[index].ids = ids(student);
            }
        }
        let mut notes = Vec::new();
        for entry in entries.iter_mut().filter(|entry| !entry.is_complete()) {
            notes.extend(self.restore(entry)?);
        }
        Ok(notes)
    }

    /// Regenerates an entry's sheet or answers after their file was lost. A matching code proves
    /// that the runs are the same. Returns a note if the answer to question 3 cannot be restored.
    fn restore(&self, entry: &mut Entry) -> Result<Option<String>, ExamError> {
        let pool = self.pool;
        let mut drawn = entry
            .main_ids
            .iter()
            .flat_map(|id| deal::draws(pool, &[], self.seed, id));
        let mut sheet = drawn
            .find(|sheet| sheet.code == deal::code_of_runs(&entry.code))
            .ok_or(ExamError::OtherExam)?;
        drop(drawn);

        // The lesson's questions may have changed, so look for the one in the surviving half.
        let open = pool.open_questions.iter().find(|open| asks(entry, open));
        sheet.questions.extend(open.map(deal::Question::Open));
        let is_gone = open.is_none() && has_open_question(entry);
        if is_gone && entry.sheet.is_none() {
            return Err(ExamError::OtherExam);
        }
        pages::fill_in(entry, self.exercise, &pool.legend, &sheet, None);
        Ok(is_gone.then(|| {
            format!(
                "the key has no answer to question 3 on the sheet of {}, because the lesson no \
                 longer asks that question",
                entry.label
            )
        }))
    }
}

fn has_open_question(entry: &Entry) -> bool {
    section(entry).contains("<p><b>3. </b>")
}

/// Returns whether the student was asked exactly this question.
fn asks(entry: &Entry, open: &OpenQuestion) -> bool {
    let question = prose(&open.question).into_string();
    let section = section(entry);
    section.contains(&format!("<b>3. </b>{question} Give your reasons."))
        || section.contains(&format!("<b>3. </b><i>{question}</i>"))
}

/// Returns the markup of the sheet, or that of the answers if the sheet was lost.
fn section(entry: &Entry) -> &str {
    entry
        .sheet
        .as_deref()
        .or(entry.answers.as_deref())
        .unwrap_or_default()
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
