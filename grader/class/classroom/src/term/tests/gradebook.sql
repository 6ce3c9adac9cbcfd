-- A gradebook of format 3 at the end of a term on Canvas. Never change it: it stands for files that people have.
PRAGMA application_id = 1399865970;
PRAGMA user_version = 3;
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
INSERT INTO result VALUES('14359cd228d95981e3bd2377e7209a67790a9d999bfde3e6b4bbcba641a57ed2','quorum','graded','A tiny course ','rustc 1.95.0 (59807616e 2026-04-14)','2026-12-30T04:17:36Z',1.3547590000000000465,replace('{\n  "schema_version": 1,\n  "verdicts": [\n    {\n      "exercise": "quorum",\n      "id": "EX00",\n      "title": "Quorum: who decides",\n      "submission": "ada_LATE_1",\n      "folder": "ada_LATE_1",\n      "provenance": {\n        "graded_at": "2026-12-30T04:17:36Z",\n        "course": "A tiny course ",\n        "toolchain": "rustc 1.95.0 (59807616e 2026-04-14)"\n      },\n      "outcome": "graded",\n      "summary": "100 of 100 points: passed (from 70)",\n      "points": 100.0,\n      "passing_score": 70,\n      "passed": true,\n      "criteria": [\n        {\n          "name": "majorities",\n          "category": "Core",\n          "points": 60.0,\n          "max": 60,\n          "credit": "proportional",\n          "given": "Clusters of any size.",\n          "expect": "A majority is the least number that is more than half.",\n          "passage": "1.2 Majorities",\n          "tests": [\n            {\n              "name": "majorities::a_majority_is_more_than_half",\n              "status": "passed",\n              "message": null,\n              "place": null,\n              "output": null,\n              "elapsed_ms": 4\n            }\n          ]\n        },\n        {\n          "name": "decisions",\n          "category": "Core",\n          "points": 40.0,\n          "max": 40,\n          "credit": "proportional",\n          "given": "Votes in a cluster.",\n          "expect": "A majority decides, and nothing less.",\n          "passage": "1.3 Decisions",\n          "tests": [\n            {\n              "name": "decisions::a_majority_decides",\n              "status": "passed",\n              "message": null,\n              "place": null,\n              "output": null,\n              "elapsed_ms": 5\n            }\n          ]\n        }\n      ],\n      "findings": [],\n      "ignored": [],\n      "profile": "full",\n      "times": {\n        "check_ms": 0.843,\n        "compile_ms": 1294.969,\n        "run_ms": 56.133,\n        "total_ms": 1354.759\n      }\n    }\n  ]\n}\n','\n',char(10)));
INSERT INTO result VALUES('5f6878bafb2ad28055ecff19b9029aa55179ca80e6a33bc10ad18357ed3ff7f5','quorum','graded','A tiny course ','rustc 1.95.0 (59807616e 2026-04-14)','2026-12-30T04:17:36Z',0.73017499999999990745,replace('{\012  "schema_version": 1,\012  "verdicts": [\012    {\012      "exercise": "quorum",\012      "id": "EX00",\012      "title": "Quorum: who decides",\012      "submission": "bo_2",\012      "folder": "bo_2",\012      "provenance": {\012        "graded_at": "2026-12-30T04:17:36Z",\012        "course": "A tiny course ",\012        "toolchain": "rustc 1.95.0 (59807616e 2026-04-14)"\012      },\012      "outcome": "graded",\012      "summary": "60 of 100 points: not passed (from 70)",\012      "points": 60.0,\012      "passing_score": 70,\012      "passed": false,\012      "criteria": [\012        {\012          "name": "majorities",\012          "category": "Core",\012          "points": 60.0,\012          "max": 60,\012          "credit": "proportional",\012          "given": "Clusters of any size.",\012          "expect": "A majority is the least number that is more than half.",\012          "passage": "1.2 Majorities",\012          "tests": [\012            {\012              "name": "majorities::a_majority_is_more_than_half",\012              "status": "passed",\012              "message": null,\012              "place": null,\012              "output": null,\012              "elapsed_ms": 0\012            }\012          ]\012        },\012        {\012          "name": "decisions",\012          "category": "Core",\012          "points": 0.0,\012          "max": 40,\012          "credit": "proportional",\012          "given": "Votes in a cluster.",\012          "expect": "A majority decides, and nothing less.",\012          "passage": "1.3 Decisions",\012          "tests": [\012            {\012              "name": "decisions::a_majority_decides",\012              "status": "failed",\012              "message": "two of three decide",\012              "place": null,\012              "output": null,\012              "elapsed_ms": 5\012            }\012          ]\012        }\012      ],\012      "findings": [\012        {\012          "subject": "A wrong value",\012          "place": null,\012          "message": "In the test \"a majority decides\":\ntwo of three decide",\012          "remedy": null,\012          "source_line": null\012        }\012      ],\012      "ignored": [],\012      "profile": "full",\012      "times": {\012        "check_ms": 1.14,\012        "compile_ms": 637.125,\012        "run_ms": 90.872,\012        "total_ms": 730.175\012      }\012    }\012  ]\012}\012','\012',char(10)));
CREATE TABLE test_outcome (
    fingerprint TEXT NOT NULL REFERENCES result ON DELETE CASCADE,
    test        TEXT NOT NULL,
    status      TEXT NOT NULL,
    PRIMARY KEY (fingerprint, test)
) STRICT, WITHOUT ROWID;
INSERT INTO test_outcome VALUES('14359cd228d95981e3bd2377e7209a67790a9d999bfde3e6b4bbcba641a57ed2','decisions::a_majority_decides','passed');
INSERT INTO test_outcome VALUES('14359cd228d95981e3bd2377e7209a67790a9d999bfde3e6b4bbcba641a57ed2','majorities::a_majority_is_more_than_half','passed');
INSERT INTO test_outcome VALUES('5f6878bafb2ad28055ecff19b9029aa55179ca80e6a33bc10ad18357ed3ff7f5','decisions::a_majority_decides','failed');
INSERT INTO test_outcome VALUES('5f6878bafb2ad28055ecff19b9029aa55179ca80e6a33bc10ad18357ed3ff7f5','majorities::a_majority_is_more_than_half','passed');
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
INSERT INTO attempt VALUES(1,'quorum','9ba71e9c9663155d6a927d379d3f67c9ba7f3d6c49dc4b24ef96ef19793025f7',1,'14359cd228d95981e3bd2377e7209a67790a9d999bfde3e6b4bbcba641a57ed2','ada_LATE_1','ada_LATE_1','[]',NULL,1,1,'[]',NULL,'35e962c8d135d28758d7f6c34740ec328d3ac0f6dd713e053e1d9ea737069ae0',NULL);
INSERT INTO attempt VALUES(2,'quorum','7f9173688a9b7d1336e1aa0398d7542ba5112a062a1c169867e5b613688ab502',1,'5f6878bafb2ad28055ecff19b9029aa55179ca80e6a33bc10ad18357ed3ff7f5','bo_2','bo_2','[]',NULL,0,1,'[]',NULL,'35e962c8d135d28758d7f6c34740ec328d3ac0f6dd713e053e1d9ea737069ae0',NULL);
CREATE TABLE correction (
    student  INTEGER NOT NULL REFERENCES student ON DELETE CASCADE,
    exercise TEXT NOT NULL,
    points   REAL NOT NULL,
    reason   TEXT NOT NULL,
    made_at  TEXT NOT NULL,
    PRIMARY KEY (student, exercise)
) STRICT, WITHOUT ROWID;
INSERT INTO correction VALUES(3,'quorum',85.0,'handed in by email','2026-12-30T04:17:39.093425951Z');
CREATE TABLE grade (
    student  INTEGER NOT NULL REFERENCES student ON DELETE CASCADE,
    exercise TEXT NOT NULL,
    points   REAL NOT NULL, earlier TEXT NOT NULL DEFAULT '[]',
    PRIMARY KEY (student, exercise)
) STRICT, WITHOUT ROWID;
INSERT INTO grade VALUES(1,'quorum',100.0,'[]');
INSERT INTO grade VALUES(2,'quorum',60.0,'[]');
INSERT INTO grade VALUES(3,'quorum',85.0,'[]');
CREATE TABLE IF NOT EXISTS "student_id" (
    kind       TEXT NOT NULL,
    text       TEXT NOT NULL,
    student    INTEGER NOT NULL REFERENCES student ON DELETE CASCADE,
    -- Whether the last list with this student had it.
    is_current INTEGER NOT NULL,
    PRIMARY KEY (student, kind, text)
) STRICT, WITHOUT ROWID;
INSERT INTO student_id VALUES('canvas-user','1',1,1);
INSERT INTO student_id VALUES('username','ada',1,1);
INSERT INTO student_id VALUES('canvas-user','2',2,1);
INSERT INTO student_id VALUES('username','bo',2,1);
INSERT INTO student_id VALUES('canvas-user','3',3,1);
INSERT INTO student_id VALUES('username','cy',3,1);
INSERT INTO student_id VALUES('canvas-user','4',4,1);
INSERT INTO student_id VALUES('username','di',4,1);
CREATE TABLE upload (
    exercise     TEXT NOT NULL,
    -- The platform's ids of the assignment and the student, such as `Canvas/5512/812`.
    platform_row TEXT NOT NULL,
    -- JSON.
    record       TEXT NOT NULL,
    PRIMARY KEY (exercise, platform_row)
) STRICT, WITHOUT ROWID;
INSERT INTO upload VALUES('final mark','Canvas/56/1','{"writes":[{"points":91.0,"comment":null}],"seen":{"grade":"","comment":"","graded_at":"2026-12-30T04:17:40.116710015Z","submitted_at":"","is_reopened":false,"is_draft":false},"is_foreign":false,"is_withdrawn":false,"is_comment_removed":false,"missing_score":null,"kept":null}');
INSERT INTO upload VALUES('final mark','Canvas/56/2','{"writes":[{"points":64.5,"comment":null}],"seen":{"grade":"","comment":"","graded_at":"2026-12-30T04:17:40.116710015Z","submitted_at":"","is_reopened":false,"is_draft":false},"is_foreign":false,"is_withdrawn":false,"is_comment_removed":false,"missing_score":null,"kept":null}');
INSERT INTO upload VALUES('final mark','Canvas/56/3','{"writes":[{"points":55.0,"comment":null}],"seen":{"grade":"","comment":"","graded_at":"2026-12-30T04:17:40.116710015Z","submitted_at":"","is_reopened":false,"is_draft":false},"is_foreign":false,"is_withdrawn":false,"is_comment_removed":false,"missing_score":null,"kept":null}');
INSERT INTO upload VALUES('final mark','Canvas/56/4','{"writes":[{"points":75.0,"comment":null}],"seen":{"grade":"","comment":"","graded_at":"2026-12-30T04:17:40.116710015Z","submitted_at":"","is_reopened":false,"is_draft":false},"is_foreign":false,"is_withdrawn":false,"is_comment_removed":false,"missing_score":null,"kept":null}');
INSERT INTO upload VALUES('quorum','Canvas/55/1','{"writes":[],"seen":{"grade":"18.00","comment":"","graded_at":"2026-12-30T04:17:40.116710015Z","submitted_at":"","is_reopened":false,"is_draft":false},"is_foreign":true,"is_withdrawn":false,"is_comment_removed":false,"missing_score":null,"kept":{"person":{"name":"Ada","ids":[{"kind":"canvas-user","text":"1"},{"kind":"username","text":"ada"}]},"percent":90.0}}');
INSERT INTO upload VALUES('quorum','Canvas/55/2','{"writes":[{"points":12.0,"comment":null}],"seen":{"grade":"12.00","comment":"","graded_at":"2026-12-30T04:17:40.116710015Z","submitted_at":"","is_reopened":false,"is_draft":false},"is_foreign":false,"is_withdrawn":false,"is_comment_removed":false,"missing_score":null,"kept":null}');
INSERT INTO upload VALUES('quorum','Canvas/55/3','{"writes":[{"points":17.0,"comment":null}],"seen":{"grade":"","comment":"","graded_at":"2026-12-30T04:17:40.116710015Z","submitted_at":"","is_reopened":false,"is_draft":false},"is_foreign":false,"is_withdrawn":false,"is_comment_removed":false,"missing_score":null,"kept":null}');
INSERT INTO upload VALUES('quorum','Canvas/55/4','{"writes":[],"seen":{"grade":"","comment":"","graded_at":"2026-12-30T04:17:40.116710015Z","submitted_at":"","is_reopened":false,"is_draft":false},"is_foreign":false,"is_withdrawn":false,"is_comment_removed":false,"missing_score":null,"kept":null}');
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
CREATE UNIQUE INDEX lasting_id ON student_id (kind, text)
    WHERE kind NOT IN ('moodle-participant', 'folder');
CREATE INDEX attempt_place ON attempt (exercise, label);
COMMIT;
