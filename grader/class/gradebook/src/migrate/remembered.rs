//! Reads what format 8 held that later formats do not: the settings, and the dates of downloads.

use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;

use formats::version::{Version, Versions};
use jiff::Timestamp;
use rusqlite::types::Type;
use rusqlite::{Connection, Row, params};
use source::Files;
use verdict::score::Points;

use crate::graded_with::GradedWith;
use crate::identity::StudentKey;

/// One student in one exercise.
type Place = (StudentKey, String);

/// What an older gradebook held that now belongs in `class.toml`, or is replaced by closing.
#[derive(Debug, Clone, Default)]
pub struct Remembered {
    /// The version of each exercise for which one was chosen.
    pub versions: Versions,
    /// Each exercise's private seed, in the order in which they were stored.
    pub seeds: Vec<(String, String)>,
    /// The instructor's spec and tests, by exercise.
    pub overlays: BTreeMap<String, Overlay>,
    /// The name of the time zone.
    pub zone: Option<String>,
    /// The students who were no longer on a roster.
    pub left: BTreeSet<StudentKey>,
    /// When the last download was saved that would have had each student's submission.
    pub downloaded_at: BTreeMap<Place, Timestamp>,
    /// The corrections for which it is unknown what they overruled, each with the points that it
    /// replaced, if those are known.
    pub corrections_without_basis: BTreeMap<Place, Option<Points>>,
    /// The time of the last submission in each exercise for which the platform called all work on time.
    pub last_on_time: BTreeMap<String, Timestamp>,
    /// The exercises for which formats 1 to 3 lack a fact.
    incomplete: BTreeSet<String>,
}

/// An exercise's part of an overlay, or its spec.
#[derive(Debug, Clone, Default)]
pub struct Overlay {
    /// The folder or file that it was read from. A relative path starts at the gradebook's folder.
    pub origin: Option<PathBuf>,
    /// The contents of its files, or `None` if the gradebook has no copy.
    pub files: Option<Files>,
    /// Whether the exercise has been graded with it.
    pub is_used: bool,
}

fn all<T, C: FromIterator<T>>(
    connection: &Connection,
    sql: &str,
    read: impl FnMut(&Row<'_>) -> rusqlite::Result<T>,
) -> rusqlite::Result<C> {
    connection.prepare(sql)?.query_map([], read)?.collect()
}

impl Remembered {
    pub(super) fn read(db: &Connection) -> rusqlite::Result<Self> {
        let place = |row: &Row<'_>| Ok::<Place, rusqlite::Error>((row.get(0)?, row.get(1)?));

        // A copy that grades depend on replaces the entry for an unknown overlay.
        let sql = "SELECT exercise, folder, files, is_used, 2 * is_used AS rank FROM overlay \
                   UNION ALL SELECT exercise, folder, NULL, 1, 1 FROM unknown_overlay ORDER BY rank";
        let overlays = all(db, sql, |row| {
            let files: Option<String> = row.get("files")?;
            let files = files.map(|json| serde_json::from_str(&json)).transpose();
            let damaged = |error| rusqlite::Error::FromSqlConversionFailure(2, Type::Text, error);
            let overlay = Overlay {
                origin: row.get::<_, Option<String>>("folder")?.map(PathBuf::from),
                files: files.map_err(|error| damaged(error.into()))?,
                is_used: row.get("is_used")?,
            };
            Ok((row.get("exercise")?, overlay))
        })?;

        // A student's own date replaces the one for the whole class.
        let sql = "SELECT id, exercise, saved_at AS time, 0 AS rank FROM student, download UNION ALL \
                   SELECT student, exercise, downloaded_at, 1 FROM enrolment \
                   WHERE downloaded_at IS NOT NULL ORDER BY rank";
        let downloaded_at = all(db, sql, |row| {
            let time: String = row.get("time")?;
            Ok((place(row)?, time.parse().unwrap_or(Timestamp::MIN)))
        })?;

        let sql = "SELECT student, exercise, replaced FROM correction WHERE basis IS NULL";
        let corrections_without_basis = all(db, sql, |row| {
            Ok((place(row)?, row.get::<_, Option<f64>>(2)?.map(Points::from)))
        })?;

        let sql = "SELECT exercise, max(handed_in_at) FROM attempt WHERE late IS NOT NULL \
                   AND handed_in_at IS NOT NULL GROUP BY exercise HAVING NOT max(late)";
        let last_on_time = all(db, sql, |row| {
            let time: String = row.get(1)?;
            Ok((row.get(0)?, time.parse().unwrap_or(Timestamp::MIN)))
        })?;

        let sql = "SELECT exercise FROM undated_download EXCEPT SELECT exercise FROM download \
                   EXCEPT SELECT exercise FROM enrolment WHERE downloaded_at IS NOT NULL";
        let incomplete = all(db, sql, |row| row.get(0))?;
        let zones: Vec<Option<String>> = all(db, "SELECT name FROM time_zone", |row| row.get(0))?;
        Ok(Self {
            versions: all(db, "SELECT exercise, is_syllabus FROM version", |row| {
                Ok((row.get(0)?, Version::syllabus_if(row.get(1)?)))
            })?,
            seeds: all(db, "SELECT exercise, text FROM seed ORDER BY id", |row| {
                row.try_into()
            })?,
            zone: zones.into_iter().flatten().next(),
            // A student whom an anonymous roster had hidden was unlisted too, but kept their section.
            left: all(
                db,
                "SELECT id FROM student WHERE NOT is_listed AND section IS NULL",
                |row| row.get(0),
            )?,
            overlays,
            downloaded_at,
            corrections_without_basis,
            last_on_time,
            incomplete,
        })
    }

    /// Records what each exercise was graded with. Those that lack a fact get no record, and so have
    /// to be graded again.
    pub(super) fn record_graded_with(&self, db: &Connection) -> rusqlite::Result<()> {
        let sql = "SELECT exercise FROM attempt UNION SELECT exercise FROM enrolment";
        let graded: BTreeSet<String> = all(db, sql, |row| row.get(0))?;
        for exercise in graded.difference(&self.incomplete) {
            let files = match self.overlays.get(exercise).filter(|it| it.is_used) {
                Some(Overlay { files: None, .. }) => continue,
                overlay => overlay.and_then(|it| GradedWith::digest(it.files.as_ref()?)),
            };
            let seed = self.seeds.iter().find(|(name, _)| name == exercise);
            db.execute(
                "INSERT INTO graded_with (exercise, is_syllabus, files, seed) VALUES (?, ?, ?, ?)",
                params![
                    exercise,
                    self.versions.get(exercise) == Some(&Version::Syllabus),
                    files,
                    seed.map(|(_, seed)| seed)
                ],
            )?;
        }
        Ok(())
    }
}
