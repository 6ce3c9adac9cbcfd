//! Builds an exam's files by adding sheets for new students to those that are already printed.

use std::collections::BTreeSet;

use exam_questions::own_code::QUESTIONS;
use exam_questions::{Pool, Scope};
use platforms::note::list;
use platforms::person::Person;

use crate::migrate::{Restorer, add_excerpt_style};
use crate::own_code::OwnQuestions;
use crate::printed::{Entry, Printed, ids, main_id};
use crate::{Exam, ExamError, Papers, deal, files, own_code, pages};

/// The maximum number of names in a note.
const MAX_NAMES: usize = 5;

pub(crate) struct Edition<'a> {
    pub(crate) exam: &'a Exam,
    pub(crate) printed: &'a Printed,
    pub(crate) exercise: &'a str,
    pub(crate) seed: &'a str,
    pub(crate) scope: &'a Scope,
}

/// A student who has no sheet yet.
struct Latecomer<'a> {
    student: &'a Person,
    own: Option<&'a OwnQuestions>,
}

impl Latecomer<'_> {
    fn has_own_questions(&self) -> bool {
        self.own.is_some_and(|own| !own.questions.is_empty())
    }

    /// Whether the questions about the student's own code do not fill a sheet.
    fn needs_pool(&self) -> bool {
        self.own.is_none_or(|own| own.questions.len() < QUESTIONS)
    }
}

impl Edition<'_> {
    /// Builds the papers. Building the `pool` is slow, so it is skipped if no sheet needs it.
    pub(crate) fn papers(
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
        if printed.has_other_seed(seed) {
            return Err(ExamError::OtherExam);
        }

        let entry_indices = printed.entries_of(&exam.students);
        let latecomers: Vec<Latecomer<'_>> = (0..exam.students.len())
            .filter(|student| entry_indices[*student].is_none())
            .map(|student| Latecomer {
                student: &exam.students[student],
                own: exam.own_questions.get(&student),
            })
            .collect();
        let mut entries = printed.entries.clone();
        let mut notes = self.notes(&entry_indices, &latecomers);

        let pool = match latecomers.iter().any(Latecomer::needs_pool) || !printed.is_complete() {
            true => pool().map_err(ExamError::Course)?,
            false => Pool::default(),
        };
        let restorer = Restorer {
            pool: &pool,
            exercise,
            seed: &self.dealing_seed(),
        };
        notes.extend(restorer.restore_all(&mut entries, &exam.students, &entry_indices)?);

        // A printed sheet never changes, so new questions for its student go into the key only.
        for (student, own) in &exam.own_questions {
            let Some(entry) = entry_indices[*student].map(|index| &mut entries[index]) else {
                continue;
            };
            let had_questions = entry.asked.is_some() || !entry.oral_check.is_empty();
            if !own.questions.is_empty() || !had_questions {
                // Questions that we have no record of cannot be made again, so they stay.
                if entry.asked.is_some() {
                    entry.oral_check.clear();
                }
                entry.oral_check += &own_code::oral_check(own, &entry.label);
                entry.asked = Some(own.asked());
            }
        }
        entries.extend(self.deal(&pool, &latecomers)?);

        let mut sheets = printed
            .sheets
            .clone()
            .unwrap_or_else(|| pages::frame_of_sheets(exercise));
        if latecomers.iter().any(Latecomer::has_own_questions) {
            add_excerpt_style(&mut sheets);
        }
        let key = match &printed.key {
            Some(frame) if exam.own_questions.is_empty() => frame.clone(),
            _ => pages::frame_of_key(exercise, seed),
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

    fn deal(&self, pool: &Pool, latecomers: &[Latecomer<'_>]) -> Result<Vec<Entry>, ExamError> {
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
        let needy = latecomers.iter().filter(|it| it.needs_pool());
        let needy: Vec<&Person> = needy.map(|it| it.student).collect();
        let dealt = deal::deal(pool, &open, &needy, &self.dealing_seed(), &taken);
        let mut dealt = dealt.map_err(ExamError::Course)?.into_iter();

        let entries = latecomers.iter().map(|latecomer| {
            let Latecomer { student, own } = *latecomer;
            let usual = latecomer.needs_pool().then(|| dealt.next()).flatten();
            let seed = format!("{}\n{}", self.dealing_seed(), main_id(student));
            let mut spare = deal::shuffled(open.iter().copied(), &seed);
            spare.extend(deal::shuffled(&pool.last_resort, &seed));
            let questions = own.map_or(&[][..], |own| &own.questions);
            let sheet = usual.unwrap_or_default().with(questions, spare);

            let mut entry = Entry {
                label: pages::label(student),
                main_ids: vec![main_id(student).to_owned()],
                ids: ids(student),
                code: sheet.code.clone(),
                asked: own.map(OwnQuestions::asked),
                ..Entry::default()
            };
            pages::fill_in(&mut entry, self.exercise, &pool.legend, &sheet, own);
            entry
        });
        Ok(entries.collect())
    }

    fn dealing_seed(&self) -> String {
        format!("{} {}", self.exercise, self.seed)
    }

    /// Returns notes about printed sheets whose students are no longer on the roster.
    fn notes(&self, entry_indices: &[Option<usize>], latecomers: &[Latecomer<'_>]) -> Vec<String> {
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
        for Latecomer { student, .. } in latecomers {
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
