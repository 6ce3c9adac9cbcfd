//! Decides who is in the class. A class may have several sections, each with its own roster.

use std::collections::{BTreeMap, BTreeSet};

use rusqlite::{Connection, params};

use crate::identity::{Contradiction, StudentKey};
use crate::people::load_students;
use crate::ungraded::Ungraded;

/// The section of the students who have never been on a roster.
const WITHOUT_ROSTER: i64 = 0;

/// What a roster says about the students whom it does not list.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Coverage {
    /// All of them have left.
    WholeClass,
    /// Those in the sections that the roster replaces have left.
    Section,
    /// None of them has left, because a person whose ids are unclear may be any student.
    Unclear,
}

impl Coverage {
    pub(crate) fn new(contradiction: Contradiction, has_unclear: bool) -> Self {
        match contradiction {
            Contradiction::TrustTheList => Self::WholeClass,
            Contradiction::Ask if has_unclear => Self::Unclear,
            Contradiction::Ask => Self::Section,
        }
    }
}

/// Returns the students of all sections.
pub(crate) fn members(tx: &Connection) -> rusqlite::Result<BTreeSet<StudentKey>> {
    Ok(load_sections(tx)?.into_values().flatten().collect())
}

/// Puts the students on a `roster` into sections. `newcomers` are those of them who were not among
/// the [`members`] before they were enrolled.
pub(crate) fn enter(
    tx: &Connection,
    roster: &BTreeSet<StudentKey>,
    newcomers: &BTreeSet<StudentKey>,
    coverage: Coverage,
) -> rusqlite::Result<()> {
    let students = load_students(tx)?.into_iter();
    let named: BTreeSet<StudentKey> = students
        .filter(|student| student.is_named())
        .map(|student| student.key)
        .collect();
    let has_names = !named.is_disjoint(roster);
    let sections = load_sections(tx)?;
    let with_work = with_work(tx)?;
    let mut update = tx.prepare("UPDATE student SET section = ?, is_listed = ? WHERE id = ?")?;

    // The sections that the roster replaces keep their students, so that each can have a roster of
    // its own again. All other students join the largest of them, or form a new section.
    let mut kept = BTreeMap::new();
    let mut largest = (0, sections.keys().max().map_or(1, |last| last + 1));
    for (&number, members) in &sections {
        // Only students of the roster's own kind, with or without names, can be on it.
        let comparable: BTreeSet<StudentKey> = members
            .iter()
            .filter(|key| named.contains(key) == has_names && !newcomers.contains(key))
            .copied()
            .collect();
        // A section without any work is what remains of a roster that was passed by mistake.
        let is_replaced = coverage == Coverage::WholeClass
            || is_successor(roster, &comparable)
            || comparable.is_disjoint(&with_work);
        if is_replaced && number != WITHOUT_ROSTER {
            kept.extend(comparable.iter().map(|&student| (student, number)));
            let shared = comparable.intersection(roster).count();
            if shared > largest.0 {
                largest = (shared, number);
            }
        }
        for student in members.difference(roster) {
            let (section, is_listed) = match (comparable.contains(student), has_names) {
                _ if coverage == Coverage::Unclear => continue,
                (true, _) if is_replaced => (None, false),
                (true, _) => (Some(number), true),
                // The student only stood in for one whose name is now known.
                (false, true) => (None, false),
                // The student may be any of the anonymous ones, until their names are revealed.
                (false, false) => (Some(number), false),
            };
            update.execute(params![section, is_listed, student])?;
        }
    }

    let (_, section) = largest;
    for student in roster {
        update.execute(params![
            kept.get(student).unwrap_or(&section),
            true,
            student
        ])?;
    }
    if newcomers.len() * 2 < roster.len() {
        share_downloads(tx, section, newcomers)?;
    }
    Ok(())
}

/// Returns whether `roster` is a newer version of the roster of `section`. It is if it omits at most
/// a third of the section, or only one student.
fn is_successor(roster: &BTreeSet<StudentKey>, section: &BTreeSet<StudentKey>) -> bool {
    let shared = roster.intersection(section).count();
    let omitted = section.len() - shared;
    // A section of two that shares one student with other people is a different one.
    let has_majority = shared > omitted || shared == roster.len();
    has_majority && omitted <= (section.len() / 3).max(1)
}

/// Lets the downloads of a section cover the students who have joined it late, so that their
/// earlier exercises count as missing.
fn share_downloads(
    tx: &Connection,
    section: i64,
    newcomers: &BTreeSet<StudentKey>,
) -> rusqlite::Result<()> {
    if newcomers.is_empty() {
        return Ok(());
    }
    tx.execute(
        "INSERT OR IGNORE INTO enrolment (student, exercise, downloaded_at) \
         SELECT value, exercise, time FROM json_each(?), ( \
             SELECT exercise, min(downloaded_at) AS time FROM enrolment \
             JOIN student ON student.id = enrolment.student WHERE section = ? GROUP BY exercise)",
        params![
            serde_json::to_string(newcomers).expect("numbers are JSON"),
            section
        ],
    )?;
    Ok(())
}

fn load_sections(tx: &Connection) -> rusqlite::Result<BTreeMap<i64, BTreeSet<StudentKey>>> {
    let mut query = tx.prepare("SELECT section, id FROM student WHERE section IS NOT NULL")?;
    let mut sections: BTreeMap<i64, BTreeSet<StudentKey>> = BTreeMap::new();
    for row in query.query_map([], |row| row.try_into())? {
        let (section, student) = row?;
        sections.entry(section).or_default().insert(student);
    }
    Ok(sections)
}

/// Returns the students who have an attempt, a correction, or a submission without a verdict.
fn with_work(tx: &Connection) -> rusqlite::Result<BTreeSet<StudentKey>> {
    let sql = "SELECT student FROM attempt UNION SELECT student FROM correction \
               UNION SELECT student FROM ungraded WHERE reason = ?";
    let mut query = tx.prepare(sql)?;
    query
        .query_map([Ungraded::NoVerdict.outcome()], |row| row.get(0))?
        .collect()
}
