//! Stores the time zone of a class, so that its marks do not depend on the computer.

use jiff::Timestamp;
use jiff::tz::TimeZone;
use rusqlite::{Connection, params};

use crate::attempts::times_in;
use crate::error::GradebookError;
use crate::identity::StudentKey;
use crate::store::Gradebook;

/// Which kinds of time occur among submissions or deadlines.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct TimeKinds {
    /// Some times name no zone, and are read in the zone of the class.
    pub local: bool,
    /// Some times name their zone.
    pub zoned: bool,
}

/// What a gradebook knows about the time zone of its class.
#[derive(Debug, Clone, Default)]
pub struct StoredZone {
    /// The zone that the last command used.
    pub zone: Option<TimeZone>,
    /// Whether there is no need to ask the instructor for the zone.
    pub is_settled: bool,
    /// The kinds of time that the stored submissions have.
    pub times: TimeKinds,
}

impl Gradebook {
    /// Returns the remembered time zone.
    ///
    /// Fails if the file cannot be read, or this computer does not know the zone.
    pub fn zone(&self) -> Result<StoredZone, GradebookError> {
        let sql = "SELECT name, is_settled FROM time_zone";
        let mut rows: Vec<(Option<String>, bool)> = self.select(sql, [], |row| row.try_into())?;
        let (name, is_settled) = rows.pop().unwrap_or_default();
        let zone = name.map(|name| TimeZone::get(&name)).transpose();

        let sql = "SELECT DISTINCT has_zone FROM attempt WHERE handed_in_at IS NOT NULL";
        let kinds: Vec<bool> = self.select(sql, [], |row| row.get(0))?;
        Ok(StoredZone {
            zone: zone.map_err(|error| self.damaged(error))?,
            is_settled,
            times: TimeKinds {
                local: kinds.contains(&false),
                zoned: kinds.contains(&true),
            },
        })
    }

    /// Remembers the `zone`, if it has a name. Stored times that named no zone move with it, so
    /// that they still show what the platform showed.
    pub fn keep_zone(&mut self, zone: &TimeZone, is_chosen: bool) -> Result<(), GradebookError> {
        let Some(name) = zone.iana_name() else {
            return Ok(());
        };
        let stored = self.zone()?;
        self.transaction(|tx| {
            if let Some(old) = stored.zone.filter(|old| old.iana_name() != Some(name)) {
                move_local_times(tx, &old, zone)?;
            }
            tx.execute(
                "INSERT OR REPLACE INTO time_zone (id, name, is_settled) VALUES (1, ?, ?)",
                params![name, is_chosen || stored.is_settled],
            )?;
            Ok(())
        })
    }
}

fn move_local_times(tx: &Connection, from: &TimeZone, to: &TimeZone) -> rusqlite::Result<()> {
    let moved = |time: Timestamp| to.to_timestamp(from.to_datetime(time)).unwrap_or(time);
    let moved_text = |text: String| text.parse().map_or(text, |time| moved(time).to_string());

    // Only Moodle exports extensions, and its times never name a zone.
    let sql = "SELECT student, exercise, extended_until FROM enrolment \
               WHERE extended_until IS NOT NULL";
    let enrolments: Vec<(StudentKey, String, String)> = tx
        .prepare(sql)?
        .query_map([], |row| row.try_into())?
        .collect::<Result<_, _>>()?;
    for (student, exercise, until) in enrolments {
        tx.execute(
            "UPDATE enrolment SET extended_until = ? WHERE student = ? AND exercise = ?",
            params![moved_text(until), student, exercise],
        )?;
    }

    let sql = "SELECT student, exercise, content, extended_until, times FROM attempt \
               WHERE NOT has_zone";
    let mut query = tx.prepare(sql)?;
    let attempts = query.query_map([], |row| {
        let key: (StudentKey, String, String) = row.try_into()?;
        Ok((key, times_in(row)?, row.get::<_, Option<String>>(3)?))
    })?;
    for ((student, exercise, content), times, until) in attempts.collect::<Result<Vec<_>, _>>()? {
        let times: Vec<Timestamp> = times.into_iter().map(moved).collect();
        tx.execute(
            "UPDATE attempt SET handed_in_at = ?, times = ?, extended_until = ? \
             WHERE student = ? AND exercise = ? AND content = ?",
            params![
                times.first().map(ToString::to_string),
                serde_json::to_string(&times).expect("times are JSON"),
                until.map(moved_text),
                student,
                exercise,
                content
            ],
        )?;
    }
    Ok(())
}
