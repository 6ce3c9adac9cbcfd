//! The gradebook's tables, defined as a sequence of migrations.
//!
//! Only this module knows about formats. If an old one lacks a fact that marks depend on, its
//! migration records that the fact is unknown.

mod remembered;

use rusqlite::Connection;

pub use self::remembered::{Overlay, Remembered};

/// Identifies an SQLite file as a gradebook. It spells `SpBr` in ASCII.
pub(crate) const APPLICATION_ID: i64 = 0x5370_4272;
/// The format that this release writes.
pub(crate) const VERSION: i64 = MIGRATIONS.len() as i64;

/// The last format that held settings.
const LAST_WITH_SETTINGS: usize = 8;

/// Runs all pending migrations in one transaction, which it leaves open. Returns what the old format
/// held that the current one does not.
pub(crate) fn begin(connection: &Connection) -> rusqlite::Result<Option<Remembered>> {
    connection.execute_batch("BEGIN IMMEDIATE")?;
    // Another program may have migrated the file since the caller read its version.
    let version: i64 = connection.pragma_query_value(None, "user_version", |row| row.get(0))?;
    let applied = usize::try_from(version).unwrap_or_default();
    let mut remembered = None;
    for (format, migration) in MIGRATIONS.iter().enumerate().skip(applied) {
        if format == LAST_WITH_SETTINGS && applied > 0 {
            remembered = Some(Remembered::read(connection)?);
        }
        connection.execute_batch(migration)?;
    }
    if let Some(remembered) = &remembered {
        remembered.record_graded_with(connection)?;
    }
    connection.pragma_update(None, "application_id", APPLICATION_ID)?;
    connection.pragma_update(None, "user_version", version.max(VERSION))?;
    Ok(remembered)
}

/// Entry `n` migrates format `n` to the next, where format 0 is an empty file. Never change a
/// released migration, because existing files have already run it.
const MIGRATIONS: &[&str] = &[
    "
CREATE TABLE student (
    id   INTEGER PRIMARY KEY,
    name TEXT NOT NULL
) STRICT;

-- The ids that platforms and universities use for a student.
CREATE TABLE student_id (
    kind    TEXT NOT NULL,
    text    TEXT NOT NULL,
    student INTEGER NOT NULL REFERENCES student ON DELETE CASCADE,
    PRIMARY KEY (kind, text)
) STRICT, WITHOUT ROWID;

-- Cached test results. The fingerprint covers the sources, tests, compiler, limits and seed.
CREATE TABLE result (
    fingerprint TEXT PRIMARY KEY,
    exercise    TEXT NOT NULL,
    outcome     TEXT NOT NULL,
    course      TEXT NOT NULL,
    toolchain   TEXT NOT NULL,
    graded_at   TEXT NOT NULL,
    seconds     REAL NOT NULL,
    -- The whole report, as `--format json` writes it.
    report      TEXT NOT NULL
) STRICT, WITHOUT ROWID;

CREATE TABLE test_outcome (
    fingerprint TEXT NOT NULL REFERENCES result ON DELETE CASCADE,
    test        TEXT NOT NULL,
    status      TEXT NOT NULL,
    PRIMARY KEY (fingerprint, test)
) STRICT, WITHOUT ROWID;

CREATE TABLE attempt (
    student      INTEGER NOT NULL REFERENCES student ON DELETE CASCADE,
    exercise     TEXT NOT NULL,
    -- A digest of what was handed in: the same again is the same attempt.
    content      TEXT NOT NULL,
    -- 1 for a student's first attempt.
    number       INTEGER NOT NULL,
    fingerprint  TEXT NOT NULL REFERENCES result,
    -- Its place in the download, the folder in it that was graded, and what was left aside (JSON).
    label        TEXT NOT NULL,
    folder       TEXT,
    ignored      TEXT NOT NULL,
    handed_in_at TEXT,
    -- What the platform itself says, if it does.
    late         INTEGER,
    -- Whether it was in the last download that had this student.
    is_current   INTEGER NOT NULL,
    PRIMARY KEY (student, exercise, content)
) STRICT, WITHOUT ROWID;

-- Points that an instructor has set by hand. Grading never changes them.
CREATE TABLE correction (
    student  INTEGER NOT NULL REFERENCES student ON DELETE CASCADE,
    exercise TEXT NOT NULL,
    points   REAL NOT NULL,
    reason   TEXT NOT NULL,
    made_at  TEXT NOT NULL,
    PRIMARY KEY (student, exercise)
) STRICT, WITHOUT ROWID;

-- The points out of 100 that the last run reported, for detecting changes.
CREATE TABLE grade (
    student  INTEGER NOT NULL REFERENCES student ON DELETE CASCADE,
    exercise TEXT NOT NULL,
    points   REAL NOT NULL,
    PRIMARY KEY (student, exercise)
) STRICT, WITHOUT ROWID;
",
    "
-- A group shares a folder, so only the ids that outlast an assignment have to be unique.
CREATE TABLE student_id_2 (
    kind       TEXT NOT NULL,
    text       TEXT NOT NULL,
    student    INTEGER NOT NULL REFERENCES student ON DELETE CASCADE,
    -- Whether the last list with this student had it.
    is_current INTEGER NOT NULL,
    PRIMARY KEY (student, kind, text)
) STRICT, WITHOUT ROWID;
INSERT INTO student_id_2 SELECT kind, text, student, 1 FROM student_id;
DROP TABLE student_id;
ALTER TABLE student_id_2 RENAME TO student_id;
CREATE UNIQUE INDEX lasting_id ON student_id (kind, text)
    WHERE kind NOT IN ('moodle-participant', 'folder');

-- Whether the last list of the class had the student.
ALTER TABLE student ADD COLUMN is_listed INTEGER NOT NULL DEFAULT 1;

-- The points that earlier runs reported (JSON), which a platform may still show.
ALTER TABLE grade ADD COLUMN earlier TEXT NOT NULL DEFAULT '[]';

-- Every time at which this code was submitted (JSON); `handed_in_at` is the first.
ALTER TABLE attempt ADD COLUMN times TEXT NOT NULL DEFAULT '[]';
-- The group that handed it in.
ALTER TABLE attempt ADD COLUMN handed_in_by TEXT;
-- A digest of the tests that ran.
ALTER TABLE attempt ADD COLUMN tests TEXT;
-- Until when the platform gave more time.
ALTER TABLE attempt ADD COLUMN extended_until TEXT;
CREATE INDEX attempt_place ON attempt (exercise, label);
UPDATE attempt SET handed_in_by = label WHERE EXISTS (
    SELECT 1 FROM attempt other WHERE other.student <> attempt.student
    AND other.exercise = attempt.exercise AND other.content = attempt.content
    AND other.label = attempt.label
);
",
    "
-- What was written for a student into a platform's files, and what the last download showed.
CREATE TABLE upload (
    exercise     TEXT NOT NULL,
    -- The platform's ids of the assignment and the student, such as `Canvas/5512/812`.
    platform_row TEXT NOT NULL,
    -- JSON.
    record       TEXT NOT NULL,
    PRIMARY KEY (exercise, platform_row)
) STRICT, WITHOUT ROWID;

-- An instructor's own tests and spec.
CREATE TABLE overlay (
    exercise TEXT PRIMARY KEY,
    -- Where they were read; a relative path starts at the gradebook's folder.
    folder   TEXT,
    -- The texts by their paths (JSON).
    files    TEXT NOT NULL,
    -- Whether the exercise was graded with them.
    is_used  INTEGER NOT NULL
) STRICT, WITHOUT ROWID;

-- Students whose hand-in got no verdict in the last run of an exercise.
CREATE TABLE ungraded (
    student  INTEGER NOT NULL REFERENCES student ON DELETE CASCADE,
    exercise TEXT NOT NULL,
    reason   TEXT NOT NULL,
    PRIMARY KEY (student, exercise)
) STRICT, WITHOUT ROWID;
",
    "
-- The newest download of an exercise that was graded: it has nothing that was handed in later.
CREATE TABLE download (
    exercise TEXT PRIMARY KEY,
    saved_at TEXT NOT NULL
) STRICT, WITHOUT ROWID;

-- What the last roster of an exercise says about a student's deadline, with or without a hand-in.
CREATE TABLE enrolment (
    student        INTEGER NOT NULL REFERENCES student ON DELETE CASCADE,
    exercise       TEXT NOT NULL,
    -- An extension may name it.
    group_name     TEXT,
    -- Until when the platform gave more time.
    extended_until TEXT,
    PRIMARY KEY (student, exercise)
) STRICT, WITHOUT ROWID;
",
    "
-- The seed that an instructor has chosen for an exercise.
CREATE TABLE seed (
    -- The seed that was stored last has the highest id.
    id       INTEGER PRIMARY KEY,
    exercise TEXT NOT NULL UNIQUE,
    text     TEXT NOT NULL
) STRICT;
",
    "
-- The version of an exercise that the class takes. Without a row, it is the full one.
CREATE TABLE version (
    exercise    TEXT PRIMARY KEY,
    is_syllabus INTEGER NOT NULL
) STRICT, WITHOUT ROWID;
",
    "
-- The version that the result was graded with, and whether the code was written for the other one.
ALTER TABLE result ADD COLUMN is_syllabus INTEGER NOT NULL DEFAULT 0;
ALTER TABLE result ADD COLUMN is_for_other_version INTEGER NOT NULL DEFAULT 0;
-- Format 6 had the version only in the title. If a finished run has stored no version for the
-- exercise, such a title is the instructor's own.
UPDATE result SET is_syllabus = 1
    WHERE iif(json_valid(report), report ->> '$.verdicts[0].title', '') GLOB '* (syllabus version)'
    AND (exercise IN (SELECT exercise FROM version)
        OR fingerprint NOT IN (SELECT fingerprint FROM attempt));
",
    "
-- The students of a section were last seen on one roster. A student who has left is in none.
ALTER TABLE student ADD COLUMN section INTEGER DEFAULT 0;
UPDATE student SET section = NULL WHERE NOT is_listed;

-- The newest download that covered this student. The table `download` covers the others, and from
-- now on has only the downloads that were graded without a roster.
ALTER TABLE enrolment ADD COLUMN downloaded_at TEXT;

-- The exercises whose last download has no known time. Formats 1 to 3 recorded none, and recorded
-- extensions and groups only with a submission.
CREATE TABLE undated_download (
    exercise     TEXT PRIMARY KEY,
    graded_at    TEXT NOT NULL,
    -- Whether uploads and submissions without a verdict were recorded, which began with format 3.
    has_outcomes INTEGER NOT NULL
) STRICT, WITHOUT ROWID;
INSERT INTO undated_download
    SELECT attempt.exercise, max(graded_at),
        -- Format 1 stored no tests, and format 2 no overlays.
        NOT max(is_current AND tests IS NULL AND outcome = 'graded')
        AND attempt.exercise IN (SELECT exercise FROM overlay WHERE is_used)
    FROM attempt JOIN result USING (fingerprint)
    WHERE attempt.exercise NOT IN (SELECT exercise FROM download) GROUP BY attempt.exercise;

-- The exercises that were graded with an overlay whose files are unknown. Formats 1 and 2 named
-- its folder only in the provenance of each result.
CREATE TABLE unknown_overlay (
    exercise TEXT PRIMARY KEY,
    folder   TEXT NOT NULL
) STRICT, WITHOUT ROWID;
INSERT INTO unknown_overlay
    SELECT exercise, substr(course, instr(course, marker) + length(marker)) FROM (
        SELECT attempt.exercise, course, max(graded_at), ', the tests and specs in ' AS marker
        FROM attempt JOIN result USING (fingerprint) GROUP BY attempt.exercise
    )
    WHERE instr(course, marker) AND exercise NOT IN (SELECT exercise FROM overlay WHERE is_used);

-- Format 1 stored only the first time of an attempt.
UPDATE attempt SET times = json_insert(times, '$[#]', handed_in_at)
    WHERE json_valid(times) AND handed_in_at IS NOT NULL
    AND handed_in_at NOT IN (SELECT value FROM json_each(times));

-- What the run said about the submission, when the roster says that it was made, and when that
-- run's download was saved.
ALTER TABLE ungraded ADD COLUMN detail TEXT NOT NULL DEFAULT '';
ALTER TABLE ungraded ADD COLUMN submitted_at TEXT;
ALTER TABLE ungraded ADD COLUMN downloaded_at TEXT;

-- The submissions that match no student, in the last download of a section (0 without a roster).
CREATE TABLE stray (
    exercise      TEXT NOT NULL,
    section       INTEGER NOT NULL,
    detail        TEXT NOT NULL,
    downloaded_at TEXT NOT NULL
) STRICT;

-- The zone in which times without one are read, and whether there is no need to ask for it.
CREATE TABLE time_zone (
    id         INTEGER PRIMARY KEY CHECK (id = 1),
    name       TEXT,
    is_settled INTEGER NOT NULL
) STRICT;
INSERT INTO time_zone SELECT 1, NULL, 1 FROM attempt LIMIT 1;

-- Whether the times named their zone. Those of Moodle, Blackboard and Brightspace never do.
ALTER TABLE attempt ADD COLUMN has_zone INTEGER NOT NULL DEFAULT 0;
UPDATE attempt SET has_zone = NOT (label GLOB '*_assignsubmission_*'
    OR label GLOB '*_attempt_????-??-??-??-??-??' OR label GLOB '[0-9]*-[0-9]* - * - *');
-- Whether the code came with a time that other code of the student already had.
ALTER TABLE attempt ADD COLUMN is_time_reused INTEGER NOT NULL DEFAULT 0;
-- When the newest download with this code was saved, and the one that its last time came with or,
-- if it has none, the first.
ALTER TABLE attempt ADD COLUMN downloaded_at TEXT;
ALTER TABLE attempt ADD COLUMN timed_by TEXT;
UPDATE attempt SET downloaded_at = saved_at FROM download
    WHERE download.exercise = attempt.exercise AND is_current;
-- Whether a later attempt had already replaced this one before format 8. If this one was graded with
-- the exercise's other version, it then raises no doubt.
ALTER TABLE attempt ADD COLUMN was_replaced INTEGER NOT NULL DEFAULT 0;
UPDATE attempt SET was_replaced = NOT is_current;

-- The time and the commit of each push that brought this code, earliest first (JSON). These
-- times are not repeated in `times`.
ALTER TABLE attempt ADD COLUMN pushes TEXT NOT NULL DEFAULT '[]';

-- What was found in the commits of a repository (JSON). It is only a cache.
CREATE TABLE commit_cache (
    search  TEXT PRIMARY KEY,
    commits TEXT NOT NULL
) STRICT;

-- The tests with which an exercise was last graded. Here and in `attempt`, the digest of the tests
-- is followed by the instructor's seed, if there is one. A second line identifies the contract, the
-- policy and the limits, if they are known.
CREATE TABLE latest_tests (
    exercise TEXT PRIMARY KEY,
    tests    TEXT NOT NULL
) STRICT, WITHOUT ROWID;
UPDATE attempt SET tests = tests || ' ' || seed.text FROM seed WHERE seed.exercise = attempt.exercise;
INSERT INTO latest_tests SELECT exercise, tests FROM (
    SELECT attempt.exercise, tests, max(graded_at) FROM attempt JOIN result USING (fingerprint)
    WHERE is_current AND tests IS NOT NULL AND outcome = 'graded' GROUP BY attempt.exercise
);

-- Each student's result as the last command computed it: the points that count unless they are in
-- doubt, and what a correction would overrule (JSON).
CREATE TABLE reported (
    student  INTEGER NOT NULL REFERENCES student ON DELETE CASCADE,
    exercise TEXT NOT NULL,
    points   REAL,
    basis    TEXT,
    PRIMARY KEY (student, exercise)
) STRICT, WITHOUT ROWID;
INSERT INTO reported (student, exercise, points) SELECT student, exercise, points FROM grade;
REPLACE INTO reported (student, exercise, points) SELECT student, exercise, points FROM correction;

-- What a correction has overruled. Until a command has filled that in, the points that it replaced
-- are those of the attempts up to `last_attempt`, unless `replaced` has them.
ALTER TABLE correction ADD COLUMN basis TEXT;
ALTER TABLE correction ADD COLUMN last_attempt INTEGER NOT NULL DEFAULT 0;
ALTER TABLE correction ADD COLUMN replaced REAL;
ALTER TABLE correction ADD COLUMN is_relative INTEGER NOT NULL DEFAULT 0;
UPDATE correction SET last_attempt = (
    SELECT coalesce(max(number), 0) FROM attempt
    WHERE attempt.student = correction.student AND attempt.exercise = correction.exercise
);
-- A correction above all points that were ever reported is a raise, and no deliberate deduction.
UPDATE correction SET replaced = (
    SELECT max(value) FROM grade, json_each(json_insert(earlier, '$[#]', grade.points))
    WHERE grade.student = correction.student AND grade.exercise = correction.exercise
    AND value <> correction.points
);
UPDATE correction SET replaced = NULL WHERE replaced > points;
",
    "
-- The instructor's settings for an exercise's last run: the version, a digest of their own spec and
-- tests, the private seed, and which work was read (JSON). An exercise with attempts but without a row
-- has to be graded again.
CREATE TABLE graded_with (
    exercise    TEXT PRIMARY KEY,
    is_syllabus INTEGER NOT NULL,
    files       TEXT,
    seed        TEXT,
    selection   TEXT
) STRICT, WITHOUT ROWID;

-- A student's result when the instructor closed the exercise (JSON).
CREATE TABLE closing (
    student  INTEGER NOT NULL REFERENCES student ON DELETE CASCADE,
    exercise TEXT NOT NULL,
    result   TEXT NOT NULL,
    PRIMARY KEY (student, exercise)
) STRICT, WITHOUT ROWID;

-- When each of the platform's files was first read, in seconds since 1970.
CREATE TABLE export (
    digest TEXT PRIMARY KEY,
    second INTEGER NOT NULL
) STRICT, WITHOUT ROWID;

-- The exports from which an upload was made, each with a digest of its grades.
CREATE TABLE used_export (
    exercise TEXT NOT NULL,
    export   TEXT NOT NULL,
    grades   TEXT NOT NULL
) STRICT;

-- The maximum grade that the platform has shown.
CREATE TABLE platform_maximum (
    exercise TEXT PRIMARY KEY,
    maximum  REAL NOT NULL
) STRICT, WITHOUT ROWID;

-- A student has an enrolment if a run of the exercise has covered them, and only it has their
-- extension.
INSERT OR IGNORE INTO enrolment (student, exercise)
    SELECT student, exercise FROM attempt
    UNION SELECT id, exercise FROM student, download WHERE exercise NOT IN (
        SELECT exercise FROM attempt WHERE student NOT IN (
            SELECT student FROM student_id WHERE kind NOT IN ('moodle-participant', 'folder')));
UPDATE enrolment SET extended_until = (
    SELECT max(time) FROM (
        SELECT enrolment.extended_until AS time UNION SELECT extended_until FROM attempt
        WHERE attempt.student = enrolment.student AND attempt.exercise = enrolment.exercise));
ALTER TABLE enrolment DROP COLUMN downloaded_at;
ALTER TABLE attempt DROP COLUMN extended_until;
-- The members of the student's group (JSON), or none if they are unknown.
ALTER TABLE enrolment ADD COLUMN team TEXT NOT NULL DEFAULT '[]';

-- Canvas's number for the upload. Older attempts get a presumed order, in which the one from the
-- newest download is the last.
ALTER TABLE attempt ADD COLUMN upload_number INTEGER;
UPDATE attempt SET upload_number = number - 10000 * (2 - is_current);
-- Whether a download without a log of pushes has had this code.
ALTER TABLE attempt ADD COLUMN was_downloaded INTEGER NOT NULL DEFAULT 0;
UPDATE attempt SET was_downloaded = timed_by IS NOT NULL OR pushes = '[]';
ALTER TABLE attempt DROP COLUMN downloaded_at;
ALTER TABLE attempt DROP COLUMN timed_by;
ALTER TABLE attempt DROP COLUMN is_time_reused;

-- A student may have several submissions without a verdict. `source` names the download.
CREATE TABLE ungraded_2 (
    student       INTEGER NOT NULL REFERENCES student ON DELETE CASCADE,
    exercise      TEXT NOT NULL,
    reason        TEXT NOT NULL,
    detail        TEXT NOT NULL,
    submitted_at  TEXT,
    upload_number INTEGER,
    source        TEXT NOT NULL,
    -- For a push that was tested but does not count: its digest, and the key of its cached result.
    content       TEXT,
    fingerprint   TEXT
) STRICT;
INSERT INTO ungraded_2
    SELECT student, exercise, reason, detail, submitted_at, NULL, '', NULL, NULL FROM ungraded;
DROP TABLE ungraded;
ALTER TABLE ungraded_2 RENAME TO ungraded;
CREATE INDEX ungraded_student ON ungraded (student);

DELETE FROM stray WHERE section <> 0
    AND section NOT IN (SELECT section FROM student WHERE section IS NOT NULL);
ALTER TABLE stray DROP COLUMN section;
ALTER TABLE stray DROP COLUMN downloaded_at;
ALTER TABLE stray ADD COLUMN label TEXT NOT NULL DEFAULT '';
ALTER TABLE stray ADD COLUMN source TEXT NOT NULL DEFAULT '';

-- The lowest cap on the points, which a correction with a sign must not cross.
ALTER TABLE reported ADD COLUMN cap REAL;
ALTER TABLE correction DROP COLUMN replaced;

-- Settings and leavers are in class.toml. `time_zone` only says how the stored times were read.
ALTER TABLE student DROP COLUMN section;
ALTER TABLE student DROP COLUMN is_listed;
ALTER TABLE time_zone DROP COLUMN is_settled;
DROP TABLE version;
DROP TABLE seed;
DROP TABLE overlay;
DROP TABLE unknown_overlay;
DROP TABLE download;
DROP TABLE undated_download;

-- Each cell that has been read from the markers' tables (JSON).
CREATE TABLE mark_cell (
    id          INTEGER PRIMARY KEY,
    exercise    TEXT NOT NULL,
    cell        TEXT NOT NULL,
    is_replaced INTEGER NOT NULL DEFAULT 0
) STRICT;

-- The attempts for which it is unknown which documents the markers have read.
CREATE TABLE marked_as_code (
    exercise TEXT NOT NULL,
    label    TEXT NOT NULL,
    content  TEXT NOT NULL,
    PRIMARY KEY (exercise, label, content)
) STRICT, WITHOUT ROWID;
INSERT INTO marked_as_code SELECT DISTINCT exercise, label, content FROM attempt;
",
];
