-- A gradebook of format 1. Never change it: it stands for files that people have.
PRAGMA application_id = 1399865970;
PRAGMA user_version = 1;
PRAGMA foreign_keys=OFF;
BEGIN TRANSACTION;
CREATE TABLE student (
    id   INTEGER PRIMARY KEY,
    name TEXT NOT NULL
) STRICT;
INSERT INTO student VALUES(1,'Ada Example');
CREATE TABLE student_id (
    kind    TEXT NOT NULL,
    text    TEXT NOT NULL,
    student INTEGER NOT NULL REFERENCES student ON DELETE CASCADE,
    PRIMARY KEY (kind, text)
) STRICT, WITHOUT ROWID;
INSERT INTO student_id VALUES('email','ada@example.org',1);
INSERT INTO student_id VALUES('student-number','00123',1);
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
INSERT INTO result VALUES('result of a','quorum','graded','','','',0.0,replace('{\n  "schema_version": 1,\n  "verdicts": [\n    {\n      "exercise": "quorum",\n      "id": "EX99",\n      "title": "Quorums",\n      "submission": "a",\n      "outcome": "graded",\n      "summary": "",\n      "points": 50.0,\n      "passing_score": 70,\n      "passed": false,\n      "criteria": [],\n      "findings": [],\n      "ignored": [],\n      "profile": "full",\n      "times": {\n        "check_ms": 0.0,\n        "compile_ms": 0.0,\n        "run_ms": 0.0,\n        "total_ms": 0.0\n      }\n    }\n  ]\n}\n','\n',char(10)));
INSERT INTO result VALUES('result of b','quorum','graded','','','',0.0,replace('{\n  "schema_version": 1,\n  "verdicts": [\n    {\n      "exercise": "quorum",\n      "id": "EX99",\n      "title": "Quorums",\n      "submission": "b",\n      "outcome": "graded",\n      "summary": "",\n      "points": 90.0,\n      "passing_score": 70,\n      "passed": true,\n      "criteria": [],\n      "findings": [],\n      "ignored": [],\n      "profile": "full",\n      "times": {\n        "check_ms": 0.0,\n        "compile_ms": 0.0,\n        "run_ms": 0.0,\n        "total_ms": 0.0\n      }\n    }\n  ]\n}\n','\n',char(10)));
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
INSERT INTO attempt VALUES(1,'quorum','a',1,'result of a','a',NULL,'[]','2026-10-05T20:00:00Z',NULL,0);
INSERT INTO attempt VALUES(1,'quorum','b',2,'result of b','b',NULL,'[]','2026-10-05T21:00:00Z',NULL,1);
CREATE TABLE correction (
    student  INTEGER NOT NULL REFERENCES student ON DELETE CASCADE,
    exercise TEXT NOT NULL,
    points   REAL NOT NULL,
    reason   TEXT NOT NULL,
    made_at  TEXT NOT NULL,
    PRIMARY KEY (student, exercise)
) STRICT, WITHOUT ROWID;
INSERT INTO correction VALUES(1,'quorum',95.0,'the network was down','1970-01-01T00:00:00Z');
CREATE TABLE grade (
    student  INTEGER NOT NULL REFERENCES student ON DELETE CASCADE,
    exercise TEXT NOT NULL,
    points   REAL NOT NULL,
    PRIMARY KEY (student, exercise)
) STRICT, WITHOUT ROWID;
INSERT INTO grade VALUES(1,'quorum',95.0);
COMMIT;
