//! Builds an exam's files by adding sheets for new students to those that are already printed.

use std::collections::BTreeSet;

use exam_questions::{Pool, Scope};
use platforms::note::list;
use platforms::person::Person;

use super::migrate::Restorer;
use super::printed::{Entry, Printed, ids, main_id};
use super::{Exam, ExamError, Papers, deal, files, pages};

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

        if !latecomers.is_empty() || !exam.submissions.is_empty() || !printed.is_complete() {
            let pool = pool().map_err(ExamError::Course)?;
            let restorer = Restorer {
                pool: &pool,
                exercise,
                seed: &self.dealing_seed(),
            };
            notes.extend(restorer.restore_all(&mut entries, &exam.students, &entry_indices)?);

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
        let edition = Printed {
            seed: Some(seed.to_owned()),
            sheets: Some(sheets),
            key: Some(key),
            entries,
        };
        Ok(Papers {
            record: files::record_text(&edition),
            sheets: edition.sheets_page(),
            key: edition.key_page(),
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
                main_ids: vec![main_id(student).to_owned()],
                ids: ids(student),
                code: sheet.code.clone(),
                ..Entry::default()
            };
            pages::fill_in(&mut entry, self.exercise, &pool.legend, &sheet);
            entry
        });
        Ok(entries.collect())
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
