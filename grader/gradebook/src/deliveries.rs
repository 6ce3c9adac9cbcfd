//! Entering a whole download: whose each hand-in is, and whose it is no longer.

use std::collections::{BTreeMap, BTreeSet};

use platforms::person::Person;
use rusqlite::{Connection, params};

use crate::attempts::{HandedIn, record};
use crate::error::GradebookError;
use crate::identity::{Contradiction, StudentKey};
use crate::people::enrol;
use crate::store::Gradebook;

/// One hand-in of a download.
#[derive(Debug, Clone, Copy)]
pub struct Delivery<'a> {
    /// Whose it is.
    pub members: &'a [Person],
    /// What it came to.
    pub handed_in: &'a [HandedIn],
}

/// What came of entering a download.
#[derive(Debug, Default)]
pub struct Entered {
    /// The students that each hand-in was entered for, in the order of the deliveries.
    pub owners: Vec<Vec<StudentKey>>,
    /// People who may be one or another student, with the reason and what to do; each once. Nothing was
    /// entered for them.
    pub unclear: Vec<(Person, String)>,
}

impl Gradebook {
    /// Enters all that one download holds, in one step, and everybody in `others`, who handed in nothing.
    ///
    /// A hand-in belongs to the people whom the download and the lists name now. Students who had it from an
    /// earlier run, because the list had them in its group or there was no list, lose it.
    ///
    /// # Errors
    ///
    /// The file cannot be written.
    pub fn enter(
        &mut self,
        deliveries: &[Delivery<'_>],
        others: Option<&[Person]>,
        contradiction: Contradiction,
    ) -> Result<Entered, GradebookError> {
        self.in_one_step(|step| enter(step, deliveries, others, contradiction))
    }
}

fn enter(
    step: &Connection,
    deliveries: &[Delivery<'_>],
    others: Option<&[Person]>,
    contradiction: Contradiction,
) -> rusqlite::Result<Entered> {
    let known = deliveries
        .iter()
        .map(|delivery| known_owners(step, delivery));
    let known: Vec<Vec<StudentKey>> = known.collect::<rusqlite::Result<_>>()?;
    let unknown = deliveries.iter().zip(&known);
    let unknown = unknown.filter(|(_, owners)| owners.is_empty());
    let members = unknown.flat_map(|(delivery, _)| delivery.members);
    let people: Vec<&Person> = members.chain(others.unwrap_or_default()).collect();
    let enrolled = enrol(step, &people, contradiction)?;

    let mut entered = Entered::default();
    let mut unclear = BTreeSet::new();
    for (person, enrolled) in people.iter().zip(&enrolled) {
        if let Err(why) = enrolled
            && unclear.insert((&person.name, &person.ids))
        {
            entered.unclear.push(((*person).clone(), why.clone()));
        }
    }
    let nameless = nameless(step)?;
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
            let own = by_student.entry(owner).or_default();
            own.extend(delivery.handed_in);
        }
        if is_settled {
            take_from_others(step, delivery, &owners, &nameless)?;
        }
        entered.owners.push(owners);
    }
    for handed_in in by_student.values_mut() {
        handed_in.sort_by_key(|one| (one.handed_in_at, one.verdict.submission.clone()));
    }
    record(step, &by_student)?;
    if others.is_some() {
        // A person whose ids are unclear may be any student, so no student has left until that is settled.
        if entered.unclear.is_empty() {
            step.execute("UPDATE student SET is_listed = 0", [])?;
        }
        // Notes whom the list of the class has now.
        for student in enrolled.iter().flatten() {
            step.prepare_cached("UPDATE student SET is_listed = 1 WHERE id = ?")?
                .execute([student])?;
        }
    }
    Ok(entered)
}

/// Whether the student of an attempt `a` has an id that lasts. Others are known by a place in a download alone.
const IS_NAMED: &str = "EXISTS (SELECT 1 FROM student_id i WHERE i.student = a.student \
                        AND i.kind NOT IN ('moodle-participant', 'folder'))";

/// The students who are known by a place in a download alone, and have attempts; as JSON.
fn nameless(step: &Connection) -> rusqlite::Result<String> {
    let sql =
        format!("SELECT json_group_array(DISTINCT student) FROM attempt a WHERE NOT {IS_NAMED}");
    step.query_row(&sql, [], |row| row.get(0))
}

/// The known students of a hand-in without a name: the same was there in a run with a list.
fn known_owners(step: &Connection, delivery: &Delivery<'_>) -> rusqlite::Result<Vec<StudentKey>> {
    let mut owners = BTreeSet::new();
    if is_named(delivery) {
        return Ok(Vec::new());
    }
    for one in delivery.handed_in {
        let mut query = step.prepare_cached(&format!(
            "SELECT student FROM attempt a WHERE exercise = ? AND label = ? AND content = ? AND {IS_NAMED}"
        ))?;
        let found = query.query_map(
            params![one.exercise, one.verdict.submission, one.content],
            |row| row.get(0),
        )?;
        for student in found {
            owners.insert(student?);
        }
    }
    Ok(owners.into_iter().collect())
}

/// Whether the download or a list says more of the members than their place in the download.
fn is_named(delivery: &Delivery<'_>) -> bool {
    let mut ids = delivery.members.iter().flat_map(|member| &member.ids);
    ids.any(|id| !id.kind.belongs_to_one_assignment())
}

/// Removes a hand-in from students whose it is not: the same at the same place from all others, and an earlier
/// one at that place from former members of the group.
fn take_from_others(
    step: &Connection,
    delivery: &Delivery<'_>,
    owners: &[StudentKey],
    nameless: &str,
) -> rusqlite::Result<()> {
    let owners_json = serde_json::to_string(owners).expect("numbers are JSON");
    for one in delivery.handed_in {
        let mut remove = step.prepare_cached(&format!(
            "DELETE FROM attempt AS a WHERE exercise = ?1 AND label = ?2 \
             AND student NOT IN (SELECT value FROM json_each(?3)) AND {IS_NAMED} \
             AND (content = ?4 OR ?5 AND handed_in_by IS NOT NULL)"
        ))?;
        remove.execute(params![
            one.exercise,
            one.verdict.submission,
            owners_json,
            one.content,
            is_named(delivery)
        ])?;
        if is_named(delivery) {
            replace_nameless(step, one, owners, &owners_json, nameless)?;
        }
    }
    Ok(())
}

/// Removes what a run without a list entered for students who turn out to be `owners`: by the place, by a member's
/// number in this assignment, or by the same content.
fn replace_nameless(
    step: &Connection,
    one: &HandedIn,
    owners: &[StudentKey],
    owners_json: &str,
    nameless: &str,
) -> rusqlite::Result<()> {
    let mut query = step.prepare_cached(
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
            one.exercise,
            one.verdict.submission,
            owners_json,
            one.content,
            nameless
        ],
        |row| Ok((row.get(0)?, row.get(1)?, row.get(2)?)),
    )?;
    let found: Vec<(StudentKey, String, bool)> = found.collect::<rusqlite::Result<_>>()?;
    for (student, content, is_same) in found {
        step.execute(
            "DELETE FROM attempt WHERE student = ? AND exercise = ? AND content = ?",
            params![student, one.exercise, content],
        )?;
        // Two students may hand in the same: that alone does not say whose a correction is.
        hand_over(step, student, if is_same { owners } else { &[] })?;
    }
    Ok(())
}

/// Gives the corrections of a student without a name to those who it turned out to be, and forgets the
/// student once nothing else is left.
fn hand_over(
    step: &Connection,
    nameless: StudentKey,
    owners: &[StudentKey],
) -> rusqlite::Result<()> {
    for owner in owners {
        step.execute(
            "INSERT OR IGNORE INTO correction (student, exercise, points, reason, made_at) \
             SELECT ?, exercise, points, reason, made_at FROM correction WHERE student = ?",
            params![owner, nameless],
        )?;
    }
    if !owners.is_empty() {
        step.execute("DELETE FROM correction WHERE student = ?", [nameless])?;
    }
    step.execute(
        "DELETE FROM student WHERE id = ?1 \
         AND NOT EXISTS (SELECT 1 FROM attempt WHERE student = ?1) \
         AND NOT EXISTS (SELECT 1 FROM correction WHERE student = ?1)",
        [nameless],
    )?;
    Ok(())
}
