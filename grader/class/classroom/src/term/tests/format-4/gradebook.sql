-- A gradebook of format 4 at the end of a term on Moodle. Never change it: it stands for files that people have.
PRAGMA application_id = 1399865970;
PRAGMA user_version = 4;
PRAGMA foreign_keys=OFF;
BEGIN TRANSACTION;
CREATE TABLE student (
    id   INTEGER PRIMARY KEY,
    name TEXT NOT NULL
, is_listed INTEGER NOT NULL DEFAULT 1) STRICT;
INSERT INTO student VALUES(1,'Ada',1);
INSERT INTO student VALUES(2,'Bo',1);
INSERT INTO student VALUES(3,'Cy',1);
INSERT INTO student VALUES(4,'Di',1);
INSERT INTO student VALUES(5,'Ed',1);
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
INSERT INTO result VALUES('14359cd228d95981e3bd2377e7209a67790a9d999bfde3e6b4bbcba641a57ed2','quorum','graded','A tiny course ','rustc 1.95.0 (59807616e 2026-04-14)','2026-12-31T02:31:39Z',0.25422800000000000952,replace('{\n  "schema_version": 1,\n  "verdicts": [\n    {\n      "exercise": "quorum",\n      "id": "EX00",\n      "title": "Quorum: who decides",\n      "submission": "Bo_2_assignsubmission_file",\n      "folder": "Bo_2_assignsubmission_file",\n      "provenance": {\n        "graded_at": "2026-12-31T02:31:39Z",\n        "course": "A tiny course ",\n        "toolchain": "rustc 1.95.0 (59807616e 2026-04-14)"\n      },\n      "outcome": "graded",\n      "summary": "100 of 100 points: passed (from 70)",\n      "points": 100.0,\n      "passing_score": 70,\n      "passed": true,\n      "criteria": [\n        {\n          "name": "majorities",\n          "category": "Core",\n          "points": 60.0,\n          "max": 60,\n          "credit": "proportional",\n          "given": "Clusters of any size.",\n          "expect": "A majority is the least number that is more than half.",\n          "passage": "1.2 Majorities",\n          "tests": [\n            {\n              "name": "majorities::a_majority_is_more_than_half",\n              "status": "passed",\n              "message": null,\n              "place": null,\n              "output": null,\n              "elapsed_ms": 1\n            }\n          ]\n        },\n        {\n          "name": "decisions",\n          "category": "Core",\n          "points": 40.0,\n          "max": 40,\n          "credit": "proportional",\n          "given": "Votes in a cluster.",\n          "expect": "A majority decides, and nothing less.",\n          "passage": "1.3 Decisions",\n          "tests": [\n            {\n              "name": "decisions::a_majority_decides",\n              "status": "passed",\n              "message": null,\n              "place": null,\n              "output": null,\n              "elapsed_ms": 1\n            }\n          ]\n        }\n      ],\n      "findings": [],\n      "ignored": [],\n      "profile": "full",\n      "times": {\n        "check_ms": 1.065,\n        "compile_ms": 236.805,\n        "run_ms": 16.108,\n        "total_ms": 254.228\n      }\n    }\n  ]\n}\n','\n',char(10)));
INSERT INTO result VALUES('50ed5a4a95308f342737137edbff21112f7511eded9967e7238afbc13fa868ae','quorum','graded','A tiny course ','rustc 1.95.0 (59807616e 2026-04-14)','2026-12-31T02:31:39Z',0.3619970000000000132,replace('{\012  "schema_version": 1,\012  "verdicts": [\012    {\012      "exercise": "quorum",\012      "id": "EX00",\012      "title": "Quorum: who decides",\012      "submission": "Cy_3_assignsubmission_file",\012      "folder": "Cy_3_assignsubmission_file",\012      "provenance": {\012        "graded_at": "2026-12-31T02:31:39Z",\012        "course": "A tiny course ",\012        "toolchain": "rustc 1.95.0 (59807616e 2026-04-14)"\012      },\012      "outcome": "graded",\012      "summary": "60 of 100 points: not passed (from 70)",\012      "points": 60.0,\012      "passing_score": 70,\012      "passed": false,\012      "criteria": [\012        {\012          "name": "majorities",\012          "category": "Core",\012          "points": 60.0,\012          "max": 60,\012          "credit": "proportional",\012          "given": "Clusters of any size.",\012          "expect": "A majority is the least number that is more than half.",\012          "passage": "1.2 Majorities",\012          "tests": [\012            {\012              "name": "majorities::a_majority_is_more_than_half",\012              "status": "passed",\012              "message": null,\012              "place": null,\012              "output": null,\012              "elapsed_ms": 0\012            }\012          ]\012        },\012        {\012          "name": "decisions",\012          "category": "Core",\012          "points": 0.0,\012          "max": 40,\012          "credit": "proportional",\012          "given": "Votes in a cluster.",\012          "expect": "A majority decides, and nothing less.",\012          "passage": "1.3 Decisions",\012          "tests": [\012            {\012              "name": "decisions::a_majority_decides",\012              "status": "failed",\012              "message": "two of three decide",\012              "place": null,\012              "output": null,\012              "failure": {\012                "kind": "wrong_value",\012                "calls": [],\012                "what": "two of three decide",\012                "found": null,\012                "expected": null,\012                "rule": null,\012                "panic": null,\012                "note": ""\012              },\012              "elapsed_ms": 0\012            }\012          ]\012        }\012      ],\012      "findings": [\012        {\012          "kind": "wrong_value",\012          "subject": "A wrong value",\012          "place": null,\012          "message": "In the test \"a majority decides\":\ntwo of three decide",\012          "remedy": null,\012          "source_line": null\012        }\012      ],\012      "ignored": [],\012      "profile": "full",\012      "times": {\012        "check_ms": 0.644,\012        "compile_ms": 345.969,\012        "run_ms": 15.121,\012        "total_ms": 361.997\012      }\012    }\012  ]\012}\012','\012',char(10)));
CREATE TABLE test_outcome (
    fingerprint TEXT NOT NULL REFERENCES result ON DELETE CASCADE,
    test        TEXT NOT NULL,
    status      TEXT NOT NULL,
    PRIMARY KEY (fingerprint, test)
) STRICT, WITHOUT ROWID;
INSERT INTO test_outcome VALUES('14359cd228d95981e3bd2377e7209a67790a9d999bfde3e6b4bbcba641a57ed2','decisions::a_majority_decides','passed');
INSERT INTO test_outcome VALUES('14359cd228d95981e3bd2377e7209a67790a9d999bfde3e6b4bbcba641a57ed2','majorities::a_majority_is_more_than_half','passed');
INSERT INTO test_outcome VALUES('50ed5a4a95308f342737137edbff21112f7511eded9967e7238afbc13fa868ae','decisions::a_majority_decides','failed');
INSERT INTO test_outcome VALUES('50ed5a4a95308f342737137edbff21112f7511eded9967e7238afbc13fa868ae','majorities::a_majority_is_more_than_half','passed');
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
    is_current   INTEGER NOT NULL, times TEXT NOT NULL DEFAULT '[]', handed_in_by TEXT, tests TEXT, extended_until TEXT,
    PRIMARY KEY (student, exercise, content)
) STRICT, WITHOUT ROWID;
INSERT INTO attempt VALUES(1,'quorum','9ba71e9c9663155d6a927d379d3f67c9ba7f3d6c49dc4b24ef96ef19793025f7',1,'14359cd228d95981e3bd2377e7209a67790a9d999bfde3e6b4bbcba641a57ed2','Ada_1_assignsubmission_file','Ada_1_assignsubmission_file','[]','2020-10-08T12:00:00Z',1,1,'["2020-10-08T12:00:00Z"]',NULL,'35e962c8d135d28758d7f6c34740ec328d3ac0f6dd713e053e1d9ea737069ae0',NULL);
INSERT INTO attempt VALUES(2,'quorum','9ba71e9c9663155d6a927d379d3f67c9ba7f3d6c49dc4b24ef96ef19793025f7',1,'14359cd228d95981e3bd2377e7209a67790a9d999bfde3e6b4bbcba641a57ed2','Bo_2_assignsubmission_file','Bo_2_assignsubmission_file','[]','2020-10-11T12:00:00Z',0,1,'["2020-10-11T12:00:00Z"]',NULL,'35e962c8d135d28758d7f6c34740ec328d3ac0f6dd713e053e1d9ea737069ae0','2020-10-12T12:00:00Z');
INSERT INTO attempt VALUES(3,'quorum','f20d85d4801f4f4fd51b68ab63495d96dcaf8786131e6d9f5db25bd9d88eac63',1,'50ed5a4a95308f342737137edbff21112f7511eded9967e7238afbc13fa868ae','Cy_3_assignsubmission_file','Cy_3_assignsubmission_file','[]','2020-10-04T12:00:00Z',0,1,'["2020-10-04T12:00:00Z"]',NULL,'35e962c8d135d28758d7f6c34740ec328d3ac0f6dd713e053e1d9ea737069ae0',NULL);
CREATE TABLE correction (
    student  INTEGER NOT NULL REFERENCES student ON DELETE CASCADE,
    exercise TEXT NOT NULL,
    points   REAL NOT NULL,
    reason   TEXT NOT NULL,
    made_at  TEXT NOT NULL,
    PRIMARY KEY (student, exercise)
) STRICT, WITHOUT ROWID;
INSERT INTO correction VALUES(5,'quorum',85.0,'submitted by email','2026-12-31T02:31:40.134528519Z');
CREATE TABLE grade (
    student  INTEGER NOT NULL REFERENCES student ON DELETE CASCADE,
    exercise TEXT NOT NULL,
    points   REAL NOT NULL, earlier TEXT NOT NULL DEFAULT '[]',
    PRIMARY KEY (student, exercise)
) STRICT, WITHOUT ROWID;
INSERT INTO grade VALUES(1,'quorum',80.0,'[]');
INSERT INTO grade VALUES(2,'quorum',100.0,'[]');
INSERT INTO grade VALUES(3,'quorum',60.0,'[]');
CREATE TABLE IF NOT EXISTS "student_id" (
    kind       TEXT NOT NULL,
    text       TEXT NOT NULL,
    student    INTEGER NOT NULL REFERENCES student ON DELETE CASCADE,
    -- Whether the last list with this student had it.
    is_current INTEGER NOT NULL,
    PRIMARY KEY (student, kind, text)
) STRICT, WITHOUT ROWID;
INSERT INTO student_id VALUES('email','ada@example.org',1,1);
INSERT INTO student_id VALUES('moodle-participant','1',1,1);
INSERT INTO student_id VALUES('email','bo@example.org',2,1);
INSERT INTO student_id VALUES('moodle-participant','2',2,1);
INSERT INTO student_id VALUES('email','cy@example.org',3,1);
INSERT INTO student_id VALUES('moodle-participant','3',3,1);
INSERT INTO student_id VALUES('email','di@example.org',4,1);
INSERT INTO student_id VALUES('moodle-participant','4',4,1);
INSERT INTO student_id VALUES('email','ed@example.org',5,1);
INSERT INTO student_id VALUES('moodle-participant','5',5,1);
CREATE TABLE upload (
    exercise     TEXT NOT NULL,
    -- The platform's ids of the assignment and the student, such as `Canvas/5512/812`.
    platform_row TEXT NOT NULL,
    -- JSON.
    record       TEXT NOT NULL,
    PRIMARY KEY (exercise, platform_row)
) STRICT, WITHOUT ROWID;
INSERT INTO upload VALUES('quorum','Moodle/1','{"writes":[{"points":80.0,"comment":"80 of 100 points: passed (from 70)\n2 days 12 hours late: 20 of 100 points deducted, 1 late day used.\nThe tests gave your latest hand-in 100 of 100 points."}],"seen":{"grade":"","comment":"","graded_at":"-","submitted_at":"2020-10-08 12:00","is_reopened":false,"is_draft":false},"is_foreign":false,"is_withdrawn":false,"is_comment_removed":false,"missing_score":null,"kept":null}');
INSERT INTO upload VALUES('quorum','Moodle/2','{"writes":[{"points":100.0,"comment":"100 of 100 points: passed (from 70)"}],"seen":{"grade":"","comment":"","graded_at":"-","submitted_at":"2020-10-11 12:00","is_reopened":false,"is_draft":false},"is_foreign":false,"is_withdrawn":false,"is_comment_removed":false,"missing_score":null,"kept":null}');
INSERT INTO upload VALUES('quorum','Moodle/3','{"writes":[{"points":60.0,"comment":"60 of 100 points: not passed (from 70)\ndecisions: 0 of 40"}],"seen":{"grade":"","comment":"","graded_at":"-","submitted_at":"2020-10-04 12:00","is_reopened":false,"is_draft":false},"is_foreign":false,"is_withdrawn":false,"is_comment_removed":false,"missing_score":null,"kept":null}');
INSERT INTO upload VALUES('quorum','Moodle/4','{"writes":[],"seen":{"grade":"","comment":"","graded_at":"-","submitted_at":"-","is_reopened":false,"is_draft":false},"is_foreign":false,"is_withdrawn":false,"is_comment_removed":false,"missing_score":null,"kept":null}');
INSERT INTO upload VALUES('quorum','Moodle/5','{"writes":[],"seen":{"grade":"","comment":"","graded_at":"-","submitted_at":"-","is_reopened":false,"is_draft":false},"is_foreign":false,"is_withdrawn":false,"is_comment_removed":false,"missing_score":null,"kept":null}');
CREATE TABLE overlay (
    exercise TEXT PRIMARY KEY,
    -- Where they were read; a relative path starts at the gradebook's folder.
    folder   TEXT,
    -- The texts by their paths (JSON).
    files    TEXT NOT NULL,
    -- Whether the exercise was graded with them.
    is_used  INTEGER NOT NULL
) STRICT, WITHOUT ROWID;
INSERT INTO overlay VALUES('quorum',NULL,'{}',1);
CREATE TABLE ungraded (
    student  INTEGER NOT NULL REFERENCES student ON DELETE CASCADE,
    exercise TEXT NOT NULL,
    reason   TEXT NOT NULL,
    PRIMARY KEY (student, exercise)
) STRICT, WITHOUT ROWID;
CREATE TABLE download (
    exercise TEXT PRIMARY KEY,
    saved_at TEXT NOT NULL
) STRICT, WITHOUT ROWID;
INSERT INTO download VALUES('quorum','2026-12-31T02:31:39.026239384Z');
CREATE TABLE enrolment (
    student        INTEGER NOT NULL REFERENCES student ON DELETE CASCADE,
    exercise       TEXT NOT NULL,
    -- An extension may name it.
    group_name     TEXT,
    -- Until when the platform gave more time.
    extended_until TEXT,
    PRIMARY KEY (student, exercise)
) STRICT, WITHOUT ROWID;
INSERT INTO enrolment VALUES(2,'quorum',NULL,'2020-10-12T12:00:00Z');
INSERT INTO enrolment VALUES(4,'quorum',NULL,'2020-10-12T12:00:00Z');
CREATE UNIQUE INDEX lasting_id ON student_id (kind, text)
    WHERE kind NOT IN ('moodle-participant', 'folder');
CREATE INDEX attempt_place ON attempt (exercise, label);
COMMIT;
