//! Who is in the gradebook.

use std::collections::BTreeSet;

use platforms::person::{Id, IdKind, Person};
use rusqlite::{Connection, params};

use crate::error::GradebookError;
use crate::identity::{Contradiction, Identity, Known, StudentKey, identify};
use crate::store::{Gradebook, word};

/// A student as the gradebook knows them.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Student {
    /// Their number in this gradebook.
    pub key: StudentKey,
    /// Their name and ids, as the last list had them.
    pub person: Person,
    /// Ids of theirs in earlier lists, which no other student has now.
    pub former: Vec<Id>,
    /// Whether the last list of the class had them.
    pub is_listed: bool,
}

impl Student {
    /// All ids that are or were theirs.
    pub fn ids(&self) -> impl Iterator<Item = &Id> {
        self.person.ids.iter().chain(&self.former)
    }

    /// Whether they have an id that lasts beyond one assignment.
    #[must_use]
    pub fn is_named(&self) -> bool {
        self.ids().any(|id| !id.kind.belongs_to_one_assignment())
    }
}

impl Gradebook {
    /// Enters new people and updates the ids of known ones. The keys come in the order of `people`. Where the list contradicts the gradebook, the list is right.
    ///
    /// # Errors
    ///
    /// The file cannot be written.
    pub fn enrol(&mut self, people: &[Person]) -> Result<Vec<StudentKey>, GradebookError> {
        let people: Vec<&Person> = people.iter().collect();
        self.in_one_step(|step| {
            let enrolled = enrol(step, &people, Contradiction::TrustTheList)?;
            let keys = enrolled
                .into_iter()
                .map(|enrolled| enrolled.expect("nothing is unclear where the list is trusted"));
            Ok(keys.collect())
        })
    }

    /// Everybody, in the order in which they were entered.
    ///
    /// # Errors
    ///
    /// The file cannot be read.
    pub fn students(&self) -> Result<Vec<Student>, GradebookError> {
        let known = known(&self.connection).map_err(|error| self.fault(error))?;
        Ok(known.into_iter().map(Student::from).collect())
    }

    /// The students who have left the course: the last list lacks them. Their records stay, and count again once a list has
    /// them. A list that hides the names does not tell who has left.
    ///
    /// # Errors
    ///
    /// The file cannot be read.
    pub fn leavers(&self) -> Result<BTreeSet<StudentKey>, GradebookError> {
        let mut named = self.students()?;
        named.retain(Student::is_named);
        let has_names = named.iter().any(|student| student.is_listed);
        let left = named
            .iter()
            .filter(|student| has_names && !student.is_listed);
        Ok(left.map(|student| student.key).collect())
    }
}

impl From<Known> for Student {
    fn from(known: Known) -> Self {
        let (current, former): (Vec<_>, Vec<_>) = known
            .ids
            .into_iter()
            .partition(|(_, is_current)| *is_current);
        let ids = |ids: Vec<(Id, bool)>| ids.into_iter().map(|(id, _)| id).collect();
        Self {
            key: known.key,
            person: Person {
                name: known.name,
                ids: ids(current),
            },
            former: ids(former),
            is_listed: known.is_listed,
        }
    }
}

/// All students with all their ids.
fn known(connection: &Connection) -> rusqlite::Result<Vec<Known>> {
    let mut query = connection.prepare_cached(
        "SELECT s.id, s.name, s.is_listed, i.kind, i.text, i.is_current \
         FROM student s LEFT JOIN student_id i ON i.student = s.id \
         ORDER BY s.id, i.kind, i.text",
    )?;
    let mut rows = query.query([])?;
    let mut students: Vec<Known> = Vec::new();
    while let Some(row) = rows.next()? {
        let key = row.get(0)?;
        if students.last().is_none_or(|last| last.key != key) {
            students.push(Known {
                key,
                name: row.get(1)?,
                ids: Vec::new(),
                is_listed: row.get(2)?,
            });
        }
        let kind: Option<String> = row.get(3)?;
        if let Some(kind) = kind.as_deref().and_then(kind_of) {
            let text: String = row.get(4)?;
            let student = students.last_mut().expect("one was just added");
            student.ids.push((Id { kind, text }, row.get(5)?));
        }
    }
    Ok(students)
}

/// Finds or enters people; the same person may come several times. An unclear identity is an error text, and
/// nothing is entered for that person.
pub(crate) fn enrol(
    step: &Connection,
    people: &[&Person],
    contradiction: Contradiction,
) -> rusqlite::Result<Vec<Result<StudentKey, String>>> {
    let (distinct, places) = distinct(people);
    let known = known(step)?;
    let identities = identify(&known, &distinct, contradiction);
    // Most runs have a list that the gradebook knows already.
    let unchanged = distinct.iter().zip(&identities);
    let unchanged: Option<Vec<StudentKey>> = unchanged
        .map(|(person, identity)| key_if_unchanged(person, identity, &known))
        .collect();
    if let Some(keys) = unchanged {
        return Ok(places.into_iter().map(|at| Ok(keys[at])).collect());
    }
    let mut keys = Vec::new();
    for (person, identity) in distinct.iter().zip(identities) {
        keys.push(match identity {
            Identity::Unclear(why) => Err(why),
            Identity::New(from) => {
                step.prepare_cached("INSERT INTO student (name) VALUES (?)")?
                    .execute([&person.name])?;
                let key = step.last_insert_rowid();
                if let Some(from) = from {
                    part(step, from, key, person)?;
                }
                Ok(key)
            }
            Identity::Known(key, others) => {
                for other in others {
                    merge(step, key, other)?;
                }
                step.prepare_cached("UPDATE student SET name = ? WHERE id = ? AND ? <> ''")?
                    .execute(params![person.name, key, person.name])?;
                Ok(key)
            }
        });
    }
    for (person, key) in distinct.iter().zip(&keys) {
        if let Ok(key) = key {
            name(step, *key, person)?;
        }
    }
    Ok(places.into_iter().map(|at| keys[at].clone()).collect())
}

/// The student who is `person`, if the gradebook has this name and these ids for them. `known` is sorted by key.
fn key_if_unchanged(person: &Person, identity: &Identity, known: &[Known]) -> Option<StudentKey> {
    let Identity::Known(key, others) = identity else {
        return None;
    };
    let student = &known[known
        .binary_search_by_key(key, |student| student.key)
        .ok()?];
    let current = student.ids.iter().filter(|(_, is_current)| *is_current);
    let is_listed_kind = |id: &&Id| person.id(id.kind).is_some();
    let mut stored: Vec<&Id> = current.map(|(id, _)| id).filter(is_listed_kind).collect();
    let mut listed: Vec<&Id> = person.ids.iter().collect();
    stored.sort();
    listed.sort();
    (others.is_empty() && student.name == person.name && stored == listed).then_some(*key)
}

/// Each person once, with all ids that were given; and the place of every input among them.
fn distinct(people: &[&Person]) -> (Vec<Person>, Vec<usize>) {
    let mut distinct: Vec<Person> = Vec::new();
    let mut by_id = std::collections::HashMap::new();
    let mut places = Vec::new();
    for person in people {
        let is_lasting = |id: &&Id| !id.kind.belongs_to_one_assignment();
        // A folder may be a group's: it tells people apart only where nothing better does.
        let has_lasting = person.ids.iter().any(|id| is_lasting(&id));
        let telling: Vec<&Id> = person
            .ids
            .iter()
            .filter(|id| !has_lasting || is_lasting(id))
            .collect();
        let at = telling.iter().find_map(|id| by_id.get(*id).copied());
        let at = at.unwrap_or_else(|| {
            distinct.push((*person).clone());
            distinct.len() - 1
        });
        by_id.extend(telling.into_iter().map(|id| (id.clone(), at)));
        for id in &person.ids {
            if !distinct[at].ids.contains(id) {
                distinct[at].ids.push(id.clone());
            }
        }
        places.push(at);
    }
    (distinct, places)
}

/// Stores the ids that the list has now. A lasting id that was another student's is no longer theirs.
fn name(step: &Connection, key: StudentKey, person: &Person) -> rusqlite::Result<()> {
    for id in &person.ids {
        step.prepare_cached("UPDATE student_id SET is_current = 0 WHERE student = ? AND kind = ?")?
            .execute(params![key, word(id.kind)])?;
    }
    for id in &person.ids {
        if !id.kind.belongs_to_one_assignment() {
            // Without the last condition, SQLite would not use the index `lasting_id`.
            step.prepare_cached(
                "DELETE FROM student_id WHERE kind = ? AND text = ? AND student <> ? \
                 AND kind NOT IN ('moodle-participant', 'folder')",
            )?
            .execute(params![word(id.kind), id.text, key])?;
        }
        step.prepare_cached(
            "INSERT OR REPLACE INTO student_id (kind, text, student, is_current) VALUES (?, ?, ?, 1)",
        )?
        .execute(params![word(id.kind), id.text, key])?;
    }
    Ok(())
}

/// Gives everything of `other` to `key`. What both have stays as `key` has it.
fn merge(step: &Connection, key: StudentKey, other: StudentKey) -> rusqlite::Result<()> {
    for table in [
        "student_id",
        "attempt",
        "correction",
        "grade",
        "ungraded",
        "enrolment",
    ] {
        step.execute(
            &format!("UPDATE OR IGNORE {table} SET student = ? WHERE student = ?"),
            [key, other],
        )?;
    }
    step.execute("DELETE FROM student WHERE id = ?", [other])?;
    Ok(())
}

/// Gives `key` the attempts of `from` whose place in the download names `person`: an earlier list took both
/// for one.
fn part(
    step: &Connection,
    from: StudentKey,
    key: StudentKey,
    person: &Person,
) -> rusqlite::Result<()> {
    /// Shorter texts are in many names by chance.
    const TELLING: usize = 3;
    let texts = person.ids.iter().map(|id| id.text.as_str());
    let texts = texts.chain([person.name.as_str()]);
    for text in texts.filter(|text| text.chars().count() >= TELLING) {
        step.execute(
            "UPDATE attempt SET student = ? WHERE student = ? AND instr(lower(label), lower(?)) > 0",
            params![key, from, text],
        )?;
    }
    Ok(())
}

fn kind_of(name: &str) -> Option<IdKind> {
    serde_json::from_value(name.into()).ok()
}
