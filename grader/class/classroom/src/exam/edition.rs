//! Builds an exam's two files by adding sheets for new students to those that are already printed.

use std::collections::BTreeSet;

use exam_questions::{Pool, Scope};
use platforms::note::list;
use platforms::person::Person;

use super::deal::{self, Sheet};
use super::printed::{Entry, Printed};
use super::{Exam, ExamError, Papers, pages};

/// The maximum number of names in a note.
const MAX_NAMES: usize = 5;

pub(super) struct Edition<'a> {
    pub(super) exam: &'a Exam,
    pub(super) printed: &'a Printed,
    pub(super) exercise: &'a str,
    pub(super) seed: &'a str,
    pub(super) scope: &'a Scope,
}

impl Edition<'_> {
    /// Builds the papers. Building the `pool` is slow, so it is skipped if nothing has to be added.
    pub(super) fn papers(
        &self,
        pool: impl FnOnce() -> Result<Pool, String>,
    ) -> Result<Papers, ExamError> {
        let Self {
            exam,
            printed,
            exercise,
            seed,
            ..
        } = *self;
        if printed
            .seed()
            .is_some_and(|printed_seed| printed_seed != seed)
        {
            return Err(ExamError::OtherExam);
        }

        let mut entry_indices = printed.entries_of(&exam.students);
        let students = exam.students.iter().zip(&entry_indices);
        let latecomers: Vec<_> = students
            .filter(|(_, index)| index.is_none())
            .map(|(student, _)| student)
            .collect();
        let mut entries = printed.entries.clone();
        let mut notes = self.notes(&entry_indices, &latecomers);

        if !latecomers.is_empty()
            || !exam.submissions.is_empty()
            || !entries.iter().all(Entry::is_complete)
        {
            let pool = pool().map_err(ExamError::Course)?;
            // Only the key lists all ids of a student, so a key that is written again takes them
            // from the roster.
            for (student, index) in exam.students.iter().zip(&entry_indices) {
                if let Some(index) = index.filter(|&index| entries[index].answers.is_none()) {
                    entries[index].ids = ids(student);
                }
            }
            for entry in entries.iter_mut().filter(|entry| !entry.is_complete()) {
                notes.extend(self.restore(&pool, entry)?);
            }

            // Append the latecomers' sheets, and then add everyone's oral check.
            entries.extend(self.deal(&pool, &latecomers)?);
            let mut added = printed.entries.len()..;
            for index in entry_indices.iter_mut().filter(|index| index.is_none()) {
                *index = added.next();
            }
            for (index, submission) in entry_indices.iter().flatten().zip(&exam.submissions) {
                entries[*index].oral_check =
                    pages::oral_check(&submission.as_ref().map(|files| pool.places_in(files)));
            }
        }

        let has_oral_checks = entries.iter().any(|entry| !entry.oral_check.is_empty());
        let sheets = printed
            .sheets
            .clone()
            .unwrap_or_else(|| pages::frame_of_sheets(exercise));
        let key = match &printed.key {
            Some(frame) if exam.submissions.is_empty() => frame.clone(),
            _ => pages::frame_of_key(exercise, seed, has_oral_checks),
        };
        Ok(Papers {
            sheets: sheets.around(entries.iter().filter_map(|entry| entry.sheet.clone())),
            key: key.around(
                entries
                    .iter()
                    .filter_map(|entry| Some(entry.answers.clone()? + &entry.oral_check)),
            ),
            kept: printed.entries.len(),
            added: latecomers.len(),
            notes,
        })
    }

    fn deal(&self, pool: &Pool, students: &[&Person]) -> Result<Vec<Entry>, ExamError> {
        let open: Vec<_> = pool
            .open_questions
            .iter()
            .filter(|question| self.scope.allows(question))
            .collect();
        let taken: Vec<_> = self
            .printed
            .entries
            .iter()
            .map(|entry| &*entry.code)
            .collect();
        let sheets = deal::deal(pool, &open, students, &self.dealing_seed(), &taken)
            .map_err(ExamError::Course)?;
        let entries = students.iter().zip(sheets).map(|(student, sheet)| {
            let mut entry = Entry {
                label: pages::label(student),
                ids: ids(student),
                code: sheet.code.clone(),
                ..Entry::default()
            };
            self.render_missing_parts(&mut entry, pool, &sheet);
            entry
        });
        Ok(entries.collect())
    }

    /// Regenerates an entry's sheet or answers after their file was lost. A matching code proves
    /// that the runs are the same. Returns a note if the answer to question 3 cannot be restored.
    fn restore(&self, pool: &Pool, entry: &mut Entry) -> Result<Option<String>, ExamError> {
        let seed = self.dealing_seed();
        let mut drawn = entry
            .main_ids()
            .into_iter()
            .flat_map(|id| deal::draws(pool, &[], &seed, id));
        let mut sheet = drawn
            .find(|sheet| sheet.code == deal::code_of_runs(&entry.code))
            .ok_or(ExamError::OtherExam)?;
        drop(drawn);

        // The lesson's questions may have changed, so look for the one in the surviving half.
        sheet.open = pool.open_questions.iter().find(|open| entry.asks(open));
        let is_gone = sheet.open.is_none() && entry.has_open_question();
        if is_gone && entry.sheet.is_none() {
            return Err(ExamError::OtherExam);
        }
        self.render_missing_parts(entry, pool, &sheet);
        Ok(is_gone.then(|| {
            format!(
                "the key has no answer to question 3 on the sheet of {}, because the lesson no \
                 longer asks that question",
                entry.label
            )
        }))
    }

    fn render_missing_parts(&self, entry: &mut Entry, pool: &Pool, sheet: &Sheet<'_>) {
        let page = pages::sheet(self.exercise, &pool.legend, entry, sheet);
        let answers = pages::answers(self.exercise, entry, sheet);
        entry.sheet.get_or_insert(page);
        entry.answers.get_or_insert(answers);
    }

    fn dealing_seed(&self) -> String {
        format!("{} {}", self.exercise, self.seed)
    }

    /// Returns notes about printed sheets whose students are no longer on the roster.
    fn notes(&self, entry_indices: &[Option<usize>], latecomers: &[&Person]) -> Vec<String> {
        let claimed: BTreeSet<_> = entry_indices.iter().flatten().collect();
        let entries = self.printed.entries.iter().enumerate();
        let unclaimed: Vec<_> = entries
            .filter(|(index, _)| !claimed.contains(index))
            .map(|(_, entry)| entry)
            .collect();
        let mut notes = Vec::new();
        if !unclaimed.is_empty() {
            let labels = unclaimed.iter().map(|entry| entry.label.clone());
            notes.push(format!(
                "these students are not in the roster, but their sheets and keys were kept: {}",
                list(labels, MAX_NAMES)
            ));
        }
        for student in latecomers {
            let namesake = unclaimed.iter().find(|entry| entry.has_name(&student.name));
            if let Some(Entry { label, .. }) = namesake {
                notes.push(format!(
                    "{} gets a new sheet; if this is {label} under another id, hand out only \
                     one of the two",
                    pages::label(student)
                ));
            }
        }
        notes
    }
}

fn ids(student: &Person) -> Vec<String> {
    student.ids.iter().map(|id| id.text.clone()).collect()
}
