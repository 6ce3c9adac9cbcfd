//! Makes an exam's two files from what is printed already and from the students who have no sheet yet.

use std::collections::BTreeSet;

use grader::authoring::exam::{OpenQuestion, Pool, Scope};
use platforms::person::Person;

use super::deal::{self, Sheet};
use super::printed::{Entry, Printed};
use super::{Exam, ExamError, Papers, pages};

/// So many names are listed in a note.
const NAMED: usize = 5;

pub(super) struct Edition<'a> {
    pub(super) exam: &'a Exam,
    pub(super) printed: &'a Printed,
    pub(super) exercise: &'a str,
    pub(super) seed: &'a str,
    pub(super) scope: &'a Scope,
}

impl Edition<'_> {
    /// The pool takes long to build, and is only asked for if there is something to draw or to look up.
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
        if printed.seed().is_some_and(|it| it != seed) {
            return Err(ExamError::OtherExam);
        }
        let mut places = printed.entries_of(&exam.students);
        let students = exam.students.iter().zip(&places);
        let late = Vec::from_iter(students.filter(|it| it.1.is_none()).map(|it| it.0));
        let (mut entries, mut notes) = (printed.entries.clone(), self.notes(&places, &late));
        if !late.is_empty() || !exam.submissions.is_empty() || !entries.iter().all(Entry::is_whole)
        {
            let pool = pool().map_err(ExamError::Course)?;
            // Only the key lists all ids of a student, so a key that is written again takes them from the roster.
            for (student, place) in exam.students.iter().zip(&places) {
                if let Some(place) = place.filter(|&place| entries[place].answers.is_none()) {
                    entries[place].ids = ids(student);
                }
            }
            for entry in entries.iter_mut().filter(|it| !it.is_whole()) {
                notes.extend(self.restore(&pool, entry)?);
            }
            entries.extend(self.deal(&pool, &late)?);
            let mut added = printed.entries.len()..;
            for place in places.iter_mut().filter(|it| it.is_none()) {
                *place = added.next();
            }
            for (place, submission) in places.iter().flatten().zip(&exam.submissions) {
                entries[*place].oral_check =
                    pages::oral_check(&submission.as_ref().map(|it| pool.places_in(it)));
            }
        }
        let has_oral_checks = entries.iter().any(|it| !it.oral_check.is_empty());
        let sheets = printed
            .sheets
            .clone()
            .unwrap_or_else(|| pages::frame_of_sheets(exercise));
        let key = printed.key.clone().filter(|_| exam.submissions.is_empty());
        let key = key.unwrap_or_else(|| pages::frame_of_key(exercise, seed, has_oral_checks));
        Ok(Papers {
            sheets: sheets.around(entries.iter().filter_map(|it| it.sheet.clone())),
            key: key.around(
                entries
                    .iter()
                    .filter_map(|it| Some(it.answers.clone()? + &it.oral_check)),
            ),
            kept: printed.entries.len(),
            added: late.len(),
            notes,
        })
    }

    fn deal(&self, pool: &Pool, students: &[&Person]) -> Result<Vec<Entry>, ExamError> {
        let open = Vec::from_iter(
            pool.open_questions
                .iter()
                .filter(|it| self.scope.allows(it)),
        );
        let taken = Vec::from_iter(self.printed.entries.iter().map(|entry| &*entry.code));
        let sheets = deal::deal(pool, &open, students, &self.dealing_seed(), &taken)
            .map_err(ExamError::Course)?;
        let entries = students.iter().zip(sheets).map(|(student, sheet)| {
            let mut entry = Entry {
                label: pages::label(student),
                ids: ids(student),
                code: sheet.code.clone(),
                ..Entry::default()
            };
            self.complete(&mut entry, pool, &sheet);
            entry
        });
        Ok(entries.collect())
    }

    /// Writes the half of an entry that was lost with its file. The code proves that the runs are the same ones.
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
        let half = entry
            .sheet
            .as_ref()
            .or(entry.answers.as_ref())
            .cloned()
            .unwrap_or_default();
        let is_asked = |open: &&OpenQuestion| pages::asks(&half, open);
        sheet.open = pool.open_questions.iter().find(is_asked);
        let is_gone = sheet.open.is_none() && half.contains("<p><b>3. </b>");
        if is_gone && entry.sheet.is_none() {
            return Err(ExamError::OtherExam);
        }
        self.complete(entry, pool, &sheet);
        Ok(is_gone.then(|| {
            format!(
                "the key has no answer to question 3 on the sheet of {}, because the lesson no longer asks that question",
                entry.label
            )
        }))
    }

    fn complete(&self, entry: &mut Entry, pool: &Pool, sheet: &Sheet<'_>) {
        let page = pages::sheet(self.exercise, &pool.legend, entry, sheet);
        let answers = pages::answers(self.exercise, entry, sheet);
        entry.sheet.get_or_insert(page);
        entry.answers.get_or_insert(answers);
    }

    fn dealing_seed(&self) -> String {
        format!("{} {}", self.exercise, self.seed)
    }

    /// About the sheets whose students the roster no longer has.
    fn notes(&self, places: &[Option<usize>], late: &[&Person]) -> Vec<String> {
        let claimed = BTreeSet::from_iter(places.iter().flatten());
        let entries = self.printed.entries.iter().enumerate();
        let left = Vec::from_iter(
            entries
                .filter(|it| !claimed.contains(&it.0))
                .map(|it| it.1.label.as_str()),
        );
        let mut notes = Vec::new();
        if !left.is_empty() {
            let (named, others) = left.split_at(left.len().min(NAMED));
            let others = match others.len() {
                0 => String::new(),
                count => format!(" and {count} more"),
            };
            notes.push(format!(
                "these students are not in the roster, but their sheets and keys were kept: {}{others}",
                named.join(", ")
            ));
        }
        for student in late {
            let namesake = left
                .iter()
                .find(|it| it.starts_with(&format!("{} (", student.name)));
            notes.extend(namesake.map(|label| {
                format!("{} gets a new sheet; if this is {label} under another id, hand out only one of the two", pages::label(student))
            }));
        }
        notes
    }
}

fn ids(student: &Person) -> Vec<String> {
    student.ids.iter().map(|id| id.text.clone()).collect()
}
