//! Matches students to the rows of a platform's file by their ids.
//!
//! A name can veto a match but never make one, because two students may share a name, and one
//! student's name may be spelled in several ways.

use std::collections::{BTreeMap, BTreeSet, HashMap};

use super::Grade;
use crate::note::{Namesakes, Note};
use crate::person::{Id, Person};

/// The people in a platform's file, row by row.
pub(crate) struct Rows<'p> {
    people: &'p [Person],
    by_id: HashMap<Id, Vec<usize>>,
    /// How messages refer to the file, such as "the worksheet".
    file: &'static str,
}

/// The students who could not be matched to a row, grouped by the reason.
#[derive(Default)]
pub(crate) struct Unmatched {
    missing: Vec<Person>,
    ambiguous: Vec<Person>,
    /// Students whose number matches another student's row, each with that row.
    mismatched: Vec<(Person, usize)>,
}

impl<'p> Rows<'p> {
    pub(crate) fn new(people: &'p [Person], file: &'static str) -> Self {
        let mut by_id: HashMap<Id, Vec<usize>> = HashMap::new();
        for (row, person) in people.iter().enumerate() {
            for id in &person.ids {
                by_id.entry(id.without_zeros()).or_default().push(row);
            }
        }
        Self {
            people,
            by_id,
            file,
        }
    }

    fn rows_with<'i>(&self, ids: impl Iterator<Item = &'i Id>) -> BTreeSet<usize> {
        let rows = ids.filter_map(|id| self.by_id.get(&id.without_zeros()));
        rows.flatten().copied().collect()
    }

    /// Returns the row of `person`, or records in `unmatched` why there is no single match.
    pub(crate) fn find(&self, person: &Person, unmatched: &mut Unmatched) -> Option<usize> {
        // Prefer lasting ids. An id from one assignment may be another student's in the next.
        let mut rows = self.rows_with(person.lasting_ids());
        let is_certain = !rows.is_empty();
        if !is_certain {
            rows = self.rows_with(person.ids.iter());
        }
        match rows.first() {
            None => unmatched.missing.push(person.clone()),
            Some(_) if rows.len() > 1 => unmatched.ambiguous.push(person.clone()),
            Some(&row) if !is_certain && !may_be_same_person(&self.people[row], person) => {
                unmatched.mismatched.push((person.clone(), row));
            }
            Some(&row) => return Some(row),
        }
        None
    }

    /// Pairs rows with grades, in the order of the file. Adds notes on grades without a row, and on
    /// rows with no grade or several.
    pub(super) fn pair<'g>(
        &self,
        grades: &'g [Grade],
        notes: &mut Vec<Note>,
    ) -> Vec<(usize, &'g Grade)> {
        let mut unmatched = Unmatched::default();
        let mut by_row: BTreeMap<usize, Vec<&Grade>> = BTreeMap::new();
        for grade in grades {
            if let Some(row) = self.find(&grade.person, &mut unmatched) {
                by_row.entry(row).or_default().push(grade);
            }
        }
        unmatched.report(self, notes);

        let namesakes = Namesakes::among(self.people);
        let mut ungraded = Vec::new();
        let mut duplicated = Vec::new();
        let mut pairs = Vec::new();
        for (row, person) in self.people.iter().enumerate() {
            match by_row.get(&row).map(Vec::as_slice) {
                None => ungraded.push(namesakes.display_name(person)),
                Some(&[grade]) => pairs.push((row, grade)),
                Some(_) => duplicated.push(namesakes.display_name(person)),
            }
        }

        let file = self.file;
        Note::add(
            notes,
            format!(
                "Several grades match the same row of {file}, so none was filled in; keep only \
                 one of them"
            ),
            duplicated,
        );
        Note::add(
            notes,
            format!("These students are in {file} but have no grade, so their rows are unchanged"),
            ungraded,
        );
        pairs
    }
}

impl Unmatched {
    pub(crate) fn report(self, rows: &Rows<'_>, notes: &mut Vec<Note>) {
        let file = rows.file;
        let mismatched = self.mismatched.iter().map(|(person, _)| person);
        let namesakes = Namesakes::among(rows.people.iter().chain(&self.missing).chain(mismatched));
        let names = |people: &[Person]| {
            people
                .iter()
                .map(|person| namesakes.display_name(person))
                .collect()
        };
        let mismatched = self.mismatched.iter().map(|(person, row)| {
            let current = namesakes.display_name(&rows.people[*row]);
            format!("{} ({file} says {current})", namesakes.display_name(person))
        });

        let mut add = |text, people| Note::add(notes, text, people);
        add(
            format!("These students are not in {file}, so they were left out"),
            names(&self.missing),
        );
        add(
            format!(
                "These students match several rows of {file}, so they were left out; fill in \
                 their grades by hand"
            ),
            names(&self.ambiguous),
        );
        add(
            format!(
                "These students were left out, because their number belongs to another student in \
                 {file}; check whether the number is from another assignment or belongs to a \
                 group"
            ),
            mismatched.collect(),
        );
    }
}

/// Checks that the two names share a word or, if a name is missing, that no ids conflict.
fn may_be_same_person(one: &Person, other: &Person) -> bool {
    let names = words(&one.name);
    let others = words(&other.name);
    if !names.is_empty() && !others.is_empty() {
        return !names.is_disjoint(&others);
    }
    let differs = |id: &Id| other.id(id.kind).is_some_and(|known| known != id);
    !one.ids.iter().any(differs)
}

fn words(name: &str) -> BTreeSet<String> {
    let words = name.split(|char: char| !char.is_alphanumeric());
    words
        .filter(|word| word.len() > 1)
        .map(str::to_lowercase)
        .collect()
}
