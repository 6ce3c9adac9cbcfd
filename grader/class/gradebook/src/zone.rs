//! Looks up time zones in bundled data, so that marks do not depend on the computer, and keeps the
//! stored times in the zone of the class.

use jiff::Timestamp;
use jiff::tz::{TimeZone, TimeZoneDatabase};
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

/// Returns the zone with this name, according to the data that is built into the program.
pub(crate) fn named(name: &str) -> Option<TimeZone> {
    TimeZoneDatabase::bundled().get(name).ok()
}

/// Returns the zone that the computer names, or UTC if it names none.
pub(crate) fn of_computer() -> TimeZone {
    let name = TimeZone::system().iana_name().map(str::to_owned);
    name.and_then(|name| named(&name)).unwrap_or(TimeZone::UTC)
}

impl Gradebook {
    /// Returns the name of the zone that was last used, if any stored times do not move with it.
    pub fn zone_of_fixed_times(&self) -> Result<Option<String>, GradebookError> {
        let sql = "SELECT name FROM time_zone WHERE name IS NOT NULL \
                   AND EXISTS (SELECT 1 FROM attempt WHERE has_zone AND handed_in_at IS NOT NULL)";
        let names: Vec<String> = self.select(sql, [], |row| row.get(0))?;
        Ok(names.into_iter().next())
    }

    /// Records that times without a zone are read in `zone`. If the stored ones were read in another,
    /// they move, so that they still show what the platform showed.
    pub fn read_times_in(&mut self, zone: &TimeZone) -> Result<(), GradebookError> {
        let name = zone.iana_name();
        let earlier: Vec<Option<String>> =
            self.select("SELECT name FROM time_zone", [], |row| row.get(0))?;
        let earlier = earlier.into_iter().flatten().next();
        if earlier.as_deref() == name {
            return Ok(());
        }
        self.transaction(|tx| {
            if let Some(earlier) = earlier.as_deref().and_then(named) {
                move_local_times(tx, &earlier, zone)?;
            }
            tx.execute("REPLACE INTO time_zone (id, name) VALUES (1, ?)", [name])?;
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

    let sql = "SELECT student, exercise, content, times FROM attempt WHERE NOT has_zone";
    let mut query = tx.prepare(sql)?;
    let attempts = query.query_map([], |row| {
        let key: (StudentKey, String, String) = row.try_into()?;
        Ok((key, times_in(row)?))
    })?;
    for ((student, exercise, content), times) in attempts.collect::<Result<Vec<_>, _>>()? {
        let times: Vec<Timestamp> = times.into_iter().map(moved).collect();
        tx.execute(
            "UPDATE attempt SET handed_in_at = ?, times = ? \
             WHERE student = ? AND exercise = ? AND content = ?",
            params![
                times.first().map(ToString::to_string),
                serde_json::to_string(&times).expect("times are JSON"),
                student,
                exercise,
                content
            ],
        )?;
    }
    Ok(())
}
