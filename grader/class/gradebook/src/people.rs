//! Stores students and their ids.

use platforms::person::{Id, IdKind, Person};
use rusqlite::{Connection, params};

use crate::error::GradebookError;
use crate::identity::{Contradiction, Identity, Student, StudentKey, identify};
use crate::store::Gradebook;
use crate::variant::variant_name;

impl Gradebook {
    /// Adds new people and updates known ones, overriding any conflicting ids in the gradebook.
    /// Returns their keys in the order of `people`.
    pub fn enrol(&mut self, people: &[Person]) -> Result<Vec<StudentKey>, GradebookError> {
        let people: Vec<&Person> = people.iter().collect();
        self.transaction(|tx| {
            let enrolled = enrol(tx, &people, Contradiction::TrustTheList)?;
            let keys = enrolled
                .into_iter()
                .map(|enrolled| enrolled.expect("nothing is unclear where the list is trusted"));
            Ok(keys.collect())
        })
    }

    /// Returns all students in the order in which they were added.
    pub fn students(&self) -> Result<Vec<Student>, GradebookError> {
        load_students(&self.connection).map_err(|error| self.wrap_error(error))
    }

    /// Removes the students who only stood in for a folder or a participant number, once a roster has
    /// named the class of these `exercises`. Those who have any work are kept.
    pub fn remove_placeholders(&mut self, exercises: &[&str]) -> Result<(), GradebookError> {
        let sql = "DELETE FROM student WHERE id NOT IN ( \
                   SELECT student FROM student_id WHERE kind NOT IN ('moodle-participant', 'folder') \
                   UNION SELECT student FROM attempt UNION SELECT student FROM correction \
                   UNION SELECT student FROM enrolment \
                   WHERE exercise NOT IN (SELECT value FROM json_each(?)))";
        let exercises = serde_json::to_string(exercises).expect("texts are JSON");
        self.transaction(|tx| tx.execute(sql, [exercises]).map(drop))
    }
}

pub(crate) fn load_students(connection: &Connection) -> rusqlite::Result<Vec<Student>> {
    let mut query = connection.prepare_cached(
        "SELECT s.id, s.name, i.kind, i.text, i.is_current \
         FROM student s LEFT JOIN student_id i ON i.student = s.id \
         ORDER BY s.id, i.kind, i.text",
    )?;
    let mut rows = query.query([])?;
    let mut students: Vec<Student> = Vec::new();
    while let Some(row) = rows.next()? {
        let key = row.get(0)?;
        if students.last().is_none_or(|last| last.key != key) {
            students.push(Student {
                key,
                person: Person::new(&row.get::<_, String>(1)?, []),
                former: Vec::new(),
            });
        }
        let kind: Option<String> = row.get("kind")?;
        if let Some(kind) = kind.as_deref().and_then(parse_id_kind) {
            let text: String = row.get("text")?;
            let student = students.last_mut().expect("one was just added");
            if row.get("is_current")? {
                student.person.ids.push(Id { kind, text });
            } else {
                student.former.push(Id { kind, text });
            }
        }
    }
    Ok(students)
}

/// Finds or adds each of the `people`, who may contain duplicates. Returns each person's key, or
/// the reason why they could not be identified.
pub(crate) fn enrol(
    tx: &Connection,
    people: &[&Person],
    contradiction: Contradiction,
) -> rusqlite::Result<Vec<Result<StudentKey, String>>> {
    let (distinct, indices) = merge_duplicates(people);
    let known = load_students(tx)?;
    let identities = identify(&known, &distinct, contradiction);
    // Most runs use an unchanged roster, and need not write anything.
    let unchanged = distinct.iter().zip(&identities);
    let unchanged: Option<Vec<StudentKey>> = unchanged
        .map(|(person, identity)| key_if_unchanged(person, identity, &known))
        .collect();
    if let Some(keys) = unchanged {
        return Ok(indices.into_iter().map(|index| Ok(keys[index])).collect());
    }

    // Create, split and merge the records before assigning any ids.
    let mut keys = Vec::new();
    for (person, identity) in distinct.iter().zip(identities) {
        keys.push(match identity {
            Identity::Unclear(why) => Err(why),
            Identity::New(from) => {
                tx.prepare_cached("INSERT INTO student (name) VALUES (?)")?
                    .execute([&person.name])?;
                let key = tx.last_insert_rowid();
                if let Some(from) = from {
                    split_attempts(tx, from, key, person)?;
                }
                Ok(key)
            }
            Identity::Known(key, others) => {
                for other in others {
                    merge(tx, key, other)?;
                }
                tx.prepare_cached("UPDATE student SET name = ? WHERE id = ? AND ? <> ''")?
                    .execute(params![person.name, key, person.name])?;
                Ok(key)
            }
        });
    }

    for (person, key) in distinct.iter().zip(&keys) {
        if let Ok(key) = key {
            store_ids(tx, *key, person)?;
        }
    }
    Ok(indices
        .into_iter()
        .map(|index| keys[index].clone())
        .collect())
}

/// Returns the student's key if their record needs no update. `known` must be sorted by key.
fn key_if_unchanged(person: &Person, identity: &Identity, known: &[Student]) -> Option<StudentKey> {
    let Identity::Known(key, others) = identity else {
        return None;
    };
    let student = &known[known
        .binary_search_by_key(key, |student| student.key)
        .ok()?];
    let is_listed_kind = |id: &&Id| person.id(id.kind).is_some();
    let mut stored: Vec<&Id> = student.person.ids.iter().filter(is_listed_kind).collect();
    let mut listed: Vec<&Id> = person.ids.iter().collect();
    stored.sort();
    listed.sort();
    (others.is_empty() && student.person.name == person.name && stored == listed).then_some(*key)
}

/// Merges duplicates. Returns the distinct people, and each input's index among them.
fn merge_duplicates(people: &[&Person]) -> (Vec<Person>, Vec<usize>) {
    let mut distinct: Vec<Person> = Vec::new();
    let mut by_id = std::collections::HashMap::new();
    let mut indices = Vec::new();
    for person in people {
        let identifying = person.best_ids();
        let index = identifying.iter().find_map(|id| by_id.get(*id).copied());
        let index = index.unwrap_or_else(|| {
            distinct.push((*person).clone());
            distinct.len() - 1
        });
        by_id.extend(identifying.into_iter().map(|id| (id.clone(), index)));
        for id in &person.ids {
            if !distinct[index].ids.contains(id) {
                distinct[index].ids.push(id.clone());
            }
        }
        indices.push(index);
    }
    (distinct, indices)
}

/// Makes the person's ids current, and takes the lasting ones away from any other student.
fn store_ids(tx: &Connection, key: StudentKey, person: &Person) -> rusqlite::Result<()> {
    for id in &person.ids {
        tx.prepare_cached("UPDATE student_id SET is_current = 0 WHERE student = ? AND kind = ?")?
            .execute(params![key, variant_name(id.kind)])?;
    }
    for id in &person.ids {
        if !id.kind.belongs_to_one_assignment() {
            // Without the last condition, SQLite would not use the index `lasting_id`.
            tx.prepare_cached(
                "DELETE FROM student_id WHERE kind = ? AND text = ? AND student <> ? \
                 AND kind NOT IN ('moodle-participant', 'folder')",
            )?
            .execute(params![variant_name(id.kind), id.text, key])?;
        }
        tx.prepare_cached(
            "INSERT OR REPLACE INTO student_id (kind, text, student, is_current) VALUES (?, ?, \
             ?, 1)",
        )?
        .execute(params![variant_name(id.kind), id.text, key])?;
    }
    Ok(())
}

/// Moves all records of `other` to `key`. In a conflict, the record of `key` wins.
fn merge(tx: &Connection, key: StudentKey, other: StudentKey) -> rusqlite::Result<()> {
    for table in [
        "student_id",
        "attempt",
        "correction",
        "grade",
        "ungraded",
        "enrolment",
        "reported",
        "closing",
    ] {
        tx.execute(
            &format!("UPDATE OR IGNORE {table} SET student = ? WHERE student = ?"),
            [key, other],
        )?;
    }
    tx.execute("DELETE FROM student WHERE id = ?", [other])?;
    Ok(())
}

/// Separates two people whom an earlier roster took for one. The attempts whose label mentions
/// `person` move from `from` to `key`.
fn split_attempts(
    tx: &Connection,
    from: StudentKey,
    key: StudentKey,
    person: &Person,
) -> rusqlite::Result<()> {
    /// A shorter text would match many labels by chance.
    const MIN_MATCH_CHARS: usize = 3;
    let texts = person.ids.iter().map(|id| id.text.as_str());
    let texts = texts.chain([person.name.as_str()]);
    for text in texts.filter(|text| text.chars().count() >= MIN_MATCH_CHARS) {
        tx.execute(
            "UPDATE attempt SET student = ? WHERE student = ? AND instr(lower(label), lower(?)) \
             > 0",
            params![key, from, text],
        )?;
    }
    Ok(())
}

fn parse_id_kind(name: &str) -> Option<IdKind> {
    serde_json::from_value(name.into()).ok()
}
