//! Stores who was on the rosters of an exercise, with their groups and extensions.

use std::collections::{BTreeMap, BTreeSet};

use jiff::Timestamp;
use rusqlite::{Row, params};

use crate::error::GradebookError;
use crate::identity::StudentKey;
use crate::store::{Gradebook, time_in};

/// What the rosters of an exercise have said about one student.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Enrolment {
    /// The student's group, which may have an extension.
    pub group: Option<String>,
    /// The group's members on the last roster that listed the student in it, without those who have
    /// another folder or repository. It is empty if they are unknown.
    pub team: BTreeSet<StudentKey>,
    /// The end of the latest extension that was granted on the platform.
    pub extended_until: Option<Timestamp>,
}

impl Enrolment {
    /// Returns whether two students in groups of the same name may be in one team. Two sections can
    /// use the same names, which shows only if the members of both groups are known.
    pub fn may_share_team(&self, other: &Self) -> bool {
        self.team.is_empty() || other.team.is_empty() || !self.team.is_disjoint(&other.team)
    }
}

fn enrolment_in(row: &Row<'_>) -> rusqlite::Result<Enrolment> {
    Ok(Enrolment {
        group: row.get("group_name")?,
        team: serde_json::from_str(&row.get::<_, String>("team")?).unwrap_or_default(),
        extended_until: time_in(row, "extended_until")?,
    })
}

impl Gradebook {
    /// Returns the students' enrolments in an exercise. A student without one was in none of the
    /// runs that have graded it.
    pub fn enrolments(
        &self,
        exercise: &str,
    ) -> Result<BTreeMap<StudentKey, Enrolment>, GradebookError> {
        let sql = "SELECT * FROM enrolment WHERE exercise = ?";
        self.select(sql, [exercise], |row| {
            Ok((row.get("student")?, enrolment_in(row)?))
        })
    }

    /// Returns the names of all groups that appear in a submission or a roster.
    pub fn groups(&self) -> Result<Vec<String>, GradebookError> {
        let sql = "SELECT handed_in_by FROM attempt WHERE handed_in_by IS NOT NULL \
             UNION SELECT group_name FROM enrolment WHERE group_name IS NOT NULL";
        self.select(sql, [], |row| row.get(0))
    }

    /// Returns the members of a team in an exercise. `name` is the team's, or its submission's.
    pub fn team(&self, exercise: &str, name: &str) -> Result<Vec<StudentKey>, GradebookError> {
        let sql = "SELECT student FROM attempt WHERE exercise = ?1 AND (lower(?2) IN \
                   (lower(handed_in_by), lower(label)) OR lower(label) = lower(?2 || '.git')) \
                   UNION SELECT student FROM enrolment \
                   WHERE exercise = ?1 AND lower(group_name) = lower(?2)";
        self.select(sql, [exercise, name.trim()], |row| row.get(0))
    }

    /// Returns whether several teams have this `name` in an exercise, as in two sections.
    pub fn has_several_teams(&self, exercise: &str, name: &str) -> Result<bool, GradebookError> {
        let sql = "SELECT * FROM enrolment WHERE exercise = ? AND lower(group_name) = lower(?)";
        let members: Vec<_> = self.select(sql, [exercise, name.trim()], enrolment_in)?;
        let is_apart = |one: &Enrolment| members.iter().any(|other| !one.may_share_team(other));
        Ok(members.iter().any(is_apart))
    }

    /// Replaces the given students' `enrolments` in an exercise.
    pub fn keep_enrolments(
        &mut self,
        exercise: &str,
        enrolments: &BTreeMap<StudentKey, Enrolment>,
    ) -> Result<(), GradebookError> {
        self.transaction(|tx| {
            let mut insert = tx.prepare(
                "REPLACE INTO enrolment (student, exercise, group_name, team, extended_until) \
                 VALUES (?, ?, ?, ?, ?)",
            )?;
            for (student, enrolment) in enrolments {
                insert.execute(params![
                    student,
                    exercise,
                    enrolment.group,
                    serde_json::to_string(&enrolment.team).expect("numbers are JSON"),
                    enrolment.extended_until.map(|time| time.to_string()),
                ])?;
            }
            Ok(())
        })
    }
}
