//! Records a whole download, and notices where its roster contradicts an earlier one.

use std::collections::{BTreeMap, BTreeSet};

use platforms::person::Person;
use rusqlite::{Connection, params};

use crate::attempts::{HandedIn, record};
use crate::error::GradebookError;
use crate::identity::{Contradiction, StudentKey};
use crate::people::enrol;
use crate::store::Gradebook;

/// One submission of a download.
#[derive(Debug, Clone, Copy)]
pub struct Delivery<'a> {
    /// The people who submitted it.
    pub members: &'a [Person],
    /// The results, one for each exercise that was submitted.
    pub handed_in: &'a [HandedIn],
}

/// The result of [`Gradebook::enter`].
#[derive(Debug, Default)]
pub struct Entered {
    /// The students that each submission was entered for, in the order of the deliveries.
    pub owners: Vec<Vec<StudentKey>>,
    /// The people who could not be identified, each with an explanation for the instructor. Nothing
    /// was recorded for them.
    pub unclear: Vec<(Person, String)>,
    /// The submissions on whose authors this roster and an earlier one disagree.
    pub disputed: Vec<Disputed>,
    /// The students whose code keeps an earlier time than the one that it has in this download.
    pub with_earlier_time: BTreeSet<StudentKey>,
}

/// A submission that only one of two rosters gives to a student.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct Disputed {
    /// The student, whose attempts stay as the earlier roster had them.
    pub student: StudentKey,
    /// The exercise's package.
    pub exercise: String,
    /// The submission's name in the download.
    pub label: String,
    /// Whether it is the current roster that has them in the team.
    pub has_joined: bool,
}

impl Gradebook {
    /// Records a download in one transaction. `others` are the remaining people on the roster, if
    /// there is a roster.
    ///
    /// A submission is added for the people whom the download and the roster name. Unless the
    /// instructor trusts this roster, anyone else who has it from an earlier run keeps it, and a
    /// student who has joined its team since then does not get it.
    pub fn enter(
        &mut self,
        deliveries: &[Delivery<'_>],
        others: Option<&[Person]>,
        contradiction: Contradiction,
    ) -> Result<Entered, GradebookError> {
        self.transaction(|tx| enter(tx, deliveries, others, contradiction))
    }
}

fn enter(
    tx: &Connection,
    deliveries: &[Delivery<'_>],
    others: Option<&[Person]>,
    contradiction: Contradiction,
) -> rusqlite::Result<Entered> {
    for delivery in deliveries {
        crate::attempts::update_content(tx, delivery.handed_in)?;
    }

    // Identify everyone, except the owners of submissions that an earlier run has identified.
    let known = deliveries.iter().map(|delivery| known_owners(tx, delivery));
    let known: Vec<Vec<StudentKey>> = known.collect::<rusqlite::Result<_>>()?;
    let unknown = deliveries.iter().zip(&known);
    let unknown = unknown.filter(|(_, owners)| owners.is_empty());
    let members = unknown.flat_map(|(delivery, _)| delivery.members);
    let people: Vec<&Person> = members.chain(others.unwrap_or_default()).collect();
    let enrolled = enrol(tx, &people, contradiction)?;

    let mut entered = Entered::default();
    let mut unclear = BTreeSet::new();
    for (person, enrolled) in people.iter().zip(&enrolled) {
        if let Err(why) = enrolled
            && unclear.insert((&person.name, &person.ids))
        {
            entered.unclear.push(((*person).clone(), why.clone()));
        }
    }

    // Assign each submission to its owners. `enrolled` has the members in the same order.
    let nameless = nameless_students_json(tx)?;
    let listed: BTreeSet<StudentKey> = enrolled.iter().flatten().copied().collect();
    let mut disputed = BTreeSet::new();
    let mut keys = enrolled.iter();
    let mut by_student: BTreeMap<StudentKey, Vec<&HandedIn>> = BTreeMap::new();
    for (delivery, known) in deliveries.iter().zip(known) {
        let (owners, is_settled) = if known.is_empty() {
            let found: Vec<_> = keys.by_ref().take(delivery.members.len()).collect();
            let owners: BTreeSet<StudentKey> = found.iter().copied().flatten().copied().collect();
            (
                owners.into_iter().collect(),
                found.iter().all(|key| key.is_ok()),
            )
        } else {
            (known, true)
        };
        for &owner in &owners {
            let joined = match contradiction {
                Contradiction::TrustTheList => Vec::new(),
                _ => made_before_joining(tx, delivery, owner)?,
            };
            let is_theirs = |it: &&HandedIn| joined.iter().all(|of| of.exercise != it.exercise);
            let own = by_student.entry(owner).or_default();
            own.extend(delivery.handed_in.iter().filter(is_theirs));
            disputed.extend(joined);
        }
        if is_settled && is_named(delivery) {
            let owners_json = serde_json::to_string(&owners).expect("numbers are JSON");
            for submission in delivery.handed_in {
                let mut former = former_owners(tx, submission, &owners_json)?;
                // A roster says nothing about the students whom it omits.
                former.retain(|it| listed.contains(&it.student));
                disputed.extend(former);
                replace_nameless(tx, submission, &owners, &owners_json, &nameless)?;
            }
        }
        entered.owners.push(owners);
    }
    for handed_in in by_student.values_mut() {
        handed_in.sort_by_key(|submission| {
            (
                submission.handed_in_at,
                submission.verdict.submission.clone(),
            )
        });
    }
    if contradiction == Contradiction::TrustTheList {
        for it in std::mem::take(&mut disputed) {
            let sql = "DELETE FROM attempt WHERE student = ? AND exercise = ? AND label = ?";
            tx.execute(sql, params![it.student, it.exercise, it.label])?;
        }
    }
    record(tx, &by_student, contradiction)?;
    let submissions = deliveries.iter().flat_map(|delivery| delivery.handed_in);
    let places: BTreeSet<_> = submissions
        .map(|it| (&it.exercise, &it.verdict.submission))
        .collect();
    for (exercise, label) in places {
        share_within_team(tx, exercise, label)?;
    }
    let mut has_earlier_time = tx.prepare_cached(
        "SELECT 1 FROM attempt WHERE student = ? AND exercise = ? AND content = ? \
         AND pushes = '[]' AND handed_in_at <> ?",
    )?;
    for (&student, submissions) in &by_student {
        for it in submissions {
            let time = it.handed_in_at.map(|time| time.to_string());
            if has_earlier_time.exists(params![student, it.exercise, it.content, time])? {
                entered.with_earlier_time.insert(student);
            }
        }
    }
    entered.disputed = disputed.into_iter().collect();
    Ok(entered)
}

/// Gives all members of a team each of its submissions under this `label`, including the members
/// whom a roster has omitted. Students count as one team if they have one of these in common,
/// because two sections may use the same names.
fn share_within_team(tx: &Connection, exercise: &str, label: &str) -> rusqlite::Result<()> {
    const COLUMNS: &str = "exercise, content, fingerprint, label, folder, ignored, handed_in_at, \
                           late, times, tests, has_zone, pushes, upload_number, was_downloaded, \
                           is_current";
    let of_team = COLUMNS.replace(", ", ", team.");
    let sql = format!(
        "INSERT INTO attempt (student, handed_in_by, number, {COLUMNS}) \
         SELECT own.student, own.handed_in_by, team.number, team.{of_team} \
         FROM attempt own JOIN attempt common USING (exercise, label, content) \
         JOIN attempt team ON team.student = common.student AND team.exercise = own.exercise \
         WHERE own.exercise = ?1 AND own.label = ?2 AND team.label = ?2 \
         AND own.handed_in_by IS NOT NULL AND own.student <> common.student \
         ON CONFLICT DO UPDATE SET fingerprint = excluded.fingerprint, tests = excluded.tests \
         WHERE tests IS NOT excluded.tests \
         AND excluded.tests IN (SELECT tests FROM latest_tests WHERE exercise = ?1)"
    );
    tx.prepare_cached(&sql)?.execute([exercise, label])?;

    // A submission that came while the roster had only one member left is the team's too.
    let sql = "UPDATE attempt SET handed_in_by = (SELECT max(handed_in_by) FROM attempt other \
               WHERE other.student = attempt.student AND exercise = ?1 AND label = ?2) \
               WHERE exercise = ?1 AND label = ?2 AND handed_in_by IS NULL";
    tx.prepare_cached(sql)?.execute([exercise, label]).map(drop)
}

/// An SQL condition: the student of attempt `a` has an id that is valid beyond one assignment.
const IS_NAMED: &str = "EXISTS (SELECT 1 FROM student_id i WHERE i.student = a.student \
                        AND i.kind NOT IN ('moodle-participant', 'folder'))";

/// Returns a JSON array of the students who have attempts, but are known only by a folder or
/// participant number.
fn nameless_students_json(tx: &Connection) -> rusqlite::Result<String> {
    let sql =
        format!("SELECT json_group_array(DISTINCT student) FROM attempt a WHERE NOT {IS_NAMED}");
    tx.query_row(&sql, [], |row| row.get(0))
}

/// Returns the owners of an anonymous submission, if an earlier run with a roster has recorded it.
fn known_owners(tx: &Connection, delivery: &Delivery<'_>) -> rusqlite::Result<Vec<StudentKey>> {
    let mut owners = BTreeSet::new();
    if is_named(delivery) {
        return Ok(Vec::new());
    }
    for submission in delivery.handed_in {
        let mut query = tx.prepare_cached(&format!(
            "SELECT student FROM attempt a WHERE exercise = ? AND label = ? AND content = ? AND \
             {IS_NAMED}"
        ))?;
        let found = query.query_map(
            params![
                submission.exercise,
                submission.verdict.submission,
                submission.content
            ],
            |row| row.get(0),
        )?;
        for student in found {
            owners.insert(student?);
        }
    }
    Ok(owners.into_iter().collect())
}

/// Returns whether any member has an id that is valid beyond this assignment.
fn is_named(delivery: &Delivery<'_>) -> bool {
    let mut ids = delivery.members.iter().flat_map(Person::lasting_ids);
    ids.next().is_some()
}

/// Finds the students besides its owners who have this `submission`, or an earlier one of its group.
fn former_owners(
    tx: &Connection,
    submission: &HandedIn,
    owners_json: &str,
) -> rusqlite::Result<Vec<Disputed>> {
    let label = &submission.verdict.submission;
    let mut query = tx.prepare_cached(
        "SELECT student FROM attempt WHERE exercise = ?1 AND label = ?2 \
         AND student NOT IN (SELECT value FROM json_each(?3)) \
         AND (content = ?4 OR handed_in_by IS NOT NULL)",
    )?;
    let values = params![submission.exercise, label, owners_json, submission.content];
    let former = query.query_map(values, |row| {
        Ok(Disputed {
            student: row.get(0)?,
            exercise: submission.exercise.clone(),
            label: label.clone(),
            has_joined: false,
        })
    })?;
    former.collect()
}

/// Finds the submissions in a `delivery` that were recorded for a team while the class had this
/// `student` outside it.
fn made_before_joining(
    tx: &Connection,
    delivery: &Delivery<'_>,
    student: StudentKey,
) -> rusqlite::Result<Vec<Disputed>> {
    let mut query = tx.prepare_cached(&format!(
        "SELECT 1 FROM attempt a WHERE exercise = ?1 AND label = ?2 AND content = ?3 \
         AND handed_in_by IS NOT NULL AND {IS_NAMED} \
         AND EXISTS (SELECT 1 FROM enrolment WHERE student = ?4 AND exercise = ?1) \
         AND NOT EXISTS (SELECT 1 FROM attempt WHERE student = ?4 AND exercise = ?1 AND label = ?2)"
    ))?;
    let mut found = Vec::new();
    for it in delivery.handed_in {
        let label = &it.verdict.submission;
        if query.exists(params![it.exercise, label, it.content, student])? {
            found.push(Disputed {
                student,
                exercise: it.exercise.clone(),
                label: label.clone(),
                has_joined: true,
            });
        }
    }
    Ok(found)
}

/// Removes the attempts that a run without a roster recorded for placeholders of the `owners`. They
/// are matched by label, participant number or content.
fn replace_nameless(
    tx: &Connection,
    submission: &HandedIn,
    owners: &[StudentKey],
    owners_json: &str,
    nameless: &str,
) -> rusqlite::Result<()> {
    let mut query = tx.prepare_cached(
        "WITH nameless AS (SELECT value AS student FROM json_each(?5)), \
              number AS (SELECT text FROM student_id \
                  WHERE student IN (SELECT value FROM json_each(?3)) \
                  AND kind = 'moodle-participant' AND is_current) \
         SELECT student, content, label = ?2 OR EXISTS ( \
                  SELECT 1 FROM student_id i WHERE i.student = attempt.student \
                  AND i.kind = 'moodle-participant' AND i.text IN number) AS is_same \
         FROM nameless CROSS JOIN attempt USING (student) \
         WHERE exercise = ?1 AND (is_same OR content = ?4)",
    )?;
    let found = query.query_map(
        params![
            submission.exercise,
            submission.verdict.submission,
            owners_json,
            submission.content,
            nameless
        ],
        |row| Ok((row.get(0)?, row.get(1)?, row.get(2)?)),
    )?;
    let found: Vec<(StudentKey, String, bool)> = found.collect::<rusqlite::Result<_>>()?;
    for (student, content, is_same) in found {
        tx.execute(
            "DELETE FROM attempt WHERE student = ? AND exercise = ? AND content = ?",
            params![student, submission.exercise, content],
        )?;
        // Two students may submit identical code, so content alone must not move a correction.
        transfer_corrections(tx, student, if is_same { owners } else { &[] })?;
    }
    Ok(())
}

/// Moves a placeholder's corrections to the real `owners`, and deletes the placeholder if it has no
/// records left.
fn transfer_corrections(
    tx: &Connection,
    nameless: StudentKey,
    owners: &[StudentKey],
) -> rusqlite::Result<()> {
    for owner in owners {
        tx.execute(
            "INSERT OR IGNORE INTO correction (student, exercise, points, reason, made_at, \
             basis, last_attempt, is_relative) SELECT ?, exercise, points, reason, \
             made_at, basis, last_attempt, is_relative FROM correction WHERE student = ?",
            params![owner, nameless],
        )?;
    }
    if !owners.is_empty() {
        tx.execute("DELETE FROM correction WHERE student = ?", [nameless])?;
    }
    tx.execute(
        "DELETE FROM student WHERE id = ?1 \
         AND NOT EXISTS (SELECT 1 FROM attempt WHERE student = ?1) \
         AND NOT EXISTS (SELECT 1 FROM correction WHERE student = ?1)",
        [nameless],
    )?;
    Ok(())
}
