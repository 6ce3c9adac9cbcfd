-- A gradebook of format 5 with a short spec and a private seed. Never change it: it stands for files that people have.
PRAGMA application_id = 1399865970;
PRAGMA user_version = 5;
PRAGMA foreign_keys=OFF;
BEGIN TRANSACTION;
CREATE TABLE student (
    id   INTEGER PRIMARY KEY,
    name TEXT NOT NULL
, is_listed INTEGER NOT NULL DEFAULT 1) STRICT;
INSERT INTO student VALUES(1,'Ada',1);
INSERT INTO student VALUES(2,'Bob',1);
INSERT INTO student VALUES(3,'Cy',1);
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
INSERT INTO result VALUES('748f8f64721b969a2d405b45b56feefa222d1023c41d8fa6316ee087f88cbdd4','quorum','graded','A tiny course , the spec quorum.json','rustc 1.95.0 (59807616e 2026-04-14)','2027-01-03T02:51:06Z',0.77086799999999999766,replace('{\012  "schema_version": 1,\012  "verdicts": [\012    {\012      "exercise": "quorum",\012      "id": "EX00",\012      "title": "Quorum: who decides",\012      "submission": "cy",\012      "folder": "cy",\012      "provenance": {\012        "graded_at": "2027-01-03T02:51:06Z",\012        "course": "A tiny course , the spec quorum.json",\012        "toolchain": "rustc 1.95.0 (59807616e 2026-04-14)"\012      },\012      "outcome": "graded",\012      "summary": "15 of 100 points: not passed (from 60)",\012      "points": 15.0,\012      "passing_score": 60,\012      "passed": false,\012      "criteria": [\012        {\012          "name": "majorities",\012          "category": "Core",\012          "points": 0.0,\012          "max": 85,\012          "credit": "proportional",\012          "given": "Clusters of any size.",\012          "expect": "A majority is the least number that is more than half.",\012          "passage": "1.2 Majorities",\012          "tests": [\012            {\012              "name": "majorities::a_majority_is_more_than_half",\012              "status": "failed",\012              "message": "assertion `left == right` failed: more than half\n  left: (3, 4)\n right: (2, 3)",\012              "place": null,\012              "output": null,\012              "failure": {\012                "kind": "wrong_value",\012                "calls": [],\012                "what": "assertion `left == right` failed: more than half\n  left: (3, 4)\n right: (2, 3)",\012                "found": null,\012                "expected": null,\012                "rule": null,\012                "panic": null,\012                "note": ""\012              },\012              "elapsed_ms": 0\012            }\012          ]\012        },\012        {\012          "name": "decisions",\012          "category": "Core",\012          "points": 15.0,\012          "max": 15,\012          "credit": "proportional",\012          "given": "Votes in a cluster.",\012          "expect": "A majority decides, and nothing less.",\012          "passage": "1.3 Decisions",\012          "tests": [\012            {\012              "name": "decisions::a_majority_decides",\012              "status": "passed",\012              "message": null,\012              "place": null,\012              "output": null,\012              "elapsed_ms": 3\012            }\012          ]\012        }\012      ],\012      "findings": [\012        {\012          "kind": "wrong_value",\012          "subject": "A wrong value",\012          "place": null,\012          "message": "In the test \"a majority is more than half\":\nassertion `left == right` failed: more than half\n  left: (3, 4)\n right: (2, 3)",\012          "remedy": null,\012          "source_line": null\012        }\012      ],\012      "ignored": [],\012      "profile": "full",\012      "times": {\012        "check_ms": 0.945,\012        "compile_ms": 664.095,\012        "run_ms": 100.201,\012        "total_ms": 770.868\012      }\012    }\012  ]\012}\012','\012',char(10)));
INSERT INTO result VALUES('83b04e4f2a9fdaddb3126e235e6a13a567a585ce8b82d0dfe8a2a45738abf5df','quorum','graded','A tiny course , the spec quorum.json','rustc 1.95.0 (59807616e 2026-04-14)','2027-01-03T02:51:06Z',1.7183280000000000775,replace('{\n  "schema_version": 1,\n  "verdicts": [\n    {\n      "exercise": "quorum",\n      "id": "EX00",\n      "title": "Quorum: who decides",\n      "submission": "ada",\n      "folder": "ada",\n      "provenance": {\n        "graded_at": "2027-01-03T02:51:06Z",\n        "course": "A tiny course , the spec quorum.json",\n        "toolchain": "rustc 1.95.0 (59807616e 2026-04-14)"\n      },\n      "outcome": "graded",\n      "summary": "100 of 100 points: passed (from 60)",\n      "points": 100.0,\n      "passing_score": 60,\n      "passed": true,\n      "criteria": [\n        {\n          "name": "majorities",\n          "category": "Core",\n          "points": 85.0,\n          "max": 85,\n          "credit": "proportional",\n          "given": "Clusters of any size.",\n          "expect": "A majority is the least number that is more than half.",\n          "passage": "1.2 Majorities",\n          "tests": [\n            {\n              "name": "majorities::a_majority_is_more_than_half",\n              "status": "passed",\n              "message": null,\n              "place": null,\n              "output": null,\n              "elapsed_ms": 0\n            }\n          ]\n        },\n        {\n          "name": "decisions",\n          "category": "Core",\n          "points": 15.0,\n          "max": 15,\n          "credit": "proportional",\n          "given": "Votes in a cluster.",\n          "expect": "A majority decides, and nothing less.",\n          "passage": "1.3 Decisions",\n          "tests": [\n            {\n              "name": "decisions::a_majority_decides",\n              "status": "passed",\n              "message": null,\n              "place": null,\n              "output": null,\n              "elapsed_ms": 2\n            }\n          ]\n        }\n      ],\n      "findings": [],\n      "ignored": [],\n      "profile": "full",\n      "times": {\n        "check_ms": 0.818,\n        "compile_ms": 1615.617,\n        "run_ms": 88.993,\n        "total_ms": 1718.328\n      }\n    }\n  ]\n}\n','\n',char(10)));
INSERT INTO result VALUES('d49fd8dd52085be9b7cbf8681fbb86c70a6fd8a22b1e018fcb775729ded29b7d','quorum','graded','A tiny course , the spec quorum.json','rustc 1.95.0 (59807616e 2026-04-14)','2027-01-03T02:51:06Z',0.95903099999999996683,replace('{\012  "schema_version": 1,\012  "verdicts": [\012    {\012      "exercise": "quorum",\012      "id": "EX00",\012      "title": "Quorum: who decides",\012      "submission": "bob",\012      "folder": "bob",\012      "provenance": {\012        "graded_at": "2027-01-03T02:51:06Z",\012        "course": "A tiny course , the spec quorum.json",\012        "toolchain": "rustc 1.95.0 (59807616e 2026-04-14)"\012      },\012      "outcome": "graded",\012      "summary": "59 of 100 points: not passed (from 60), since an essential rule is broken",\012      "points": 59.0,\012      "passing_score": 60,\012      "passed": false,\012      "broken_rules": [\012        {\012          "rule": "Only a majority decides.",\012          "tests": [\012            "decisions::a_majority_decides"\012          ]\012        }\012      ],\012      "criteria": [\012        {\012          "name": "majorities",\012          "category": "Core",\012          "points": 85.0,\012          "max": 85,\012          "credit": "proportional",\012          "given": "Clusters of any size.",\012          "expect": "A majority is the least number that is more than half.",\012          "passage": "1.2 Majorities",\012          "tests": [\012            {\012              "name": "majorities::a_majority_is_more_than_half",\012              "status": "passed",\012              "message": null,\012              "place": null,\012              "output": null,\012              "elapsed_ms": 8\012            }\012          ]\012        },\012        {\012          "name": "decisions",\012          "category": "Core",\012          "points": 0.0,\012          "max": 15,\012          "credit": "proportional",\012          "given": "Votes in a cluster.",\012          "expect": "A majority decides, and nothing less.",\012          "passage": "1.3 Decisions",\012          "tests": [\012            {\012              "name": "decisions::a_majority_decides",\012              "status": "failed",\012              "message": "two of three decide",\012              "place": null,\012              "output": null,\012              "failure": {\012                "kind": "wrong_value",\012                "calls": [],\012                "what": "two of three decide",\012                "found": null,\012                "expected": null,\012                "rule": null,\012                "panic": null,\012                "note": ""\012              },\012              "elapsed_ms": 1\012            }\012          ]\012        }\012      ],\012      "findings": [\012        {\012          "kind": "broken_guarantee",\012          "subject": "A broken guarantee",\012          "place": null,\012          "message": "In the test \"a majority decides\":\ntwo of three decide",\012          "remedy": null,\012          "source_line": null\012        }\012      ],\012      "ignored": [],\012      "profile": "full",\012      "times": {\012        "check_ms": 4.742,\012        "compile_ms": 878.932,\012        "run_ms": 69.421,\012        "total_ms": 959.031\012      }\012    }\012  ]\012}\012','\012',char(10)));
CREATE TABLE test_outcome (
    fingerprint TEXT NOT NULL REFERENCES result ON DELETE CASCADE,
    test        TEXT NOT NULL,
    status      TEXT NOT NULL,
    PRIMARY KEY (fingerprint, test)
) STRICT, WITHOUT ROWID;
INSERT INTO test_outcome VALUES('748f8f64721b969a2d405b45b56feefa222d1023c41d8fa6316ee087f88cbdd4','decisions::a_majority_decides','passed');
INSERT INTO test_outcome VALUES('748f8f64721b969a2d405b45b56feefa222d1023c41d8fa6316ee087f88cbdd4','majorities::a_majority_is_more_than_half','failed');
INSERT INTO test_outcome VALUES('83b04e4f2a9fdaddb3126e235e6a13a567a585ce8b82d0dfe8a2a45738abf5df','decisions::a_majority_decides','passed');
INSERT INTO test_outcome VALUES('83b04e4f2a9fdaddb3126e235e6a13a567a585ce8b82d0dfe8a2a45738abf5df','majorities::a_majority_is_more_than_half','passed');
INSERT INTO test_outcome VALUES('d49fd8dd52085be9b7cbf8681fbb86c70a6fd8a22b1e018fcb775729ded29b7d','decisions::a_majority_decides','failed');
INSERT INTO test_outcome VALUES('d49fd8dd52085be9b7cbf8681fbb86c70a6fd8a22b1e018fcb775729ded29b7d','majorities::a_majority_is_more_than_half','passed');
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
INSERT INTO attempt VALUES(1,'quorum','9ba71e9c9663155d6a927d379d3f67c9ba7f3d6c49dc4b24ef96ef19793025f7',1,'83b04e4f2a9fdaddb3126e235e6a13a567a585ce8b82d0dfe8a2a45738abf5df','ada','ada','[]',NULL,NULL,1,'[]',NULL,'35e962c8d135d28758d7f6c34740ec328d3ac0f6dd713e053e1d9ea737069ae0',NULL);
INSERT INTO attempt VALUES(2,'quorum','7f9173688a9b7d1336e1aa0398d7542ba5112a062a1c169867e5b613688ab502',1,'d49fd8dd52085be9b7cbf8681fbb86c70a6fd8a22b1e018fcb775729ded29b7d','bob','bob','[]',NULL,NULL,1,'[]',NULL,'35e962c8d135d28758d7f6c34740ec328d3ac0f6dd713e053e1d9ea737069ae0',NULL);
INSERT INTO attempt VALUES(3,'quorum','2fa2bf6274a9a3f3976eecda90ebe5c3b995b8aa045f89f8ee406015a35dbd13',1,'748f8f64721b969a2d405b45b56feefa222d1023c41d8fa6316ee087f88cbdd4','cy','cy','[]',NULL,NULL,1,'[]',NULL,'35e962c8d135d28758d7f6c34740ec328d3ac0f6dd713e053e1d9ea737069ae0',NULL);
CREATE TABLE correction (
    student  INTEGER NOT NULL REFERENCES student ON DELETE CASCADE,
    exercise TEXT NOT NULL,
    points   REAL NOT NULL,
    reason   TEXT NOT NULL,
    made_at  TEXT NOT NULL,
    PRIMARY KEY (student, exercise)
) STRICT, WITHOUT ROWID;
CREATE TABLE grade (
    student  INTEGER NOT NULL REFERENCES student ON DELETE CASCADE,
    exercise TEXT NOT NULL,
    points   REAL NOT NULL, earlier TEXT NOT NULL DEFAULT '[]',
    PRIMARY KEY (student, exercise)
) STRICT, WITHOUT ROWID;
INSERT INTO grade VALUES(1,'quorum',100.0,'[]');
INSERT INTO grade VALUES(2,'quorum',59.0,'[]');
INSERT INTO grade VALUES(3,'quorum',15.0,'[]');
CREATE TABLE IF NOT EXISTS "student_id" (
    kind       TEXT NOT NULL,
    text       TEXT NOT NULL,
    student    INTEGER NOT NULL REFERENCES student ON DELETE CASCADE,
    -- Whether the last list with this student had it.
    is_current INTEGER NOT NULL,
    PRIMARY KEY (student, kind, text)
) STRICT, WITHOUT ROWID;
INSERT INTO student_id VALUES('username','ada',1,1);
INSERT INTO student_id VALUES('username','bob',2,1);
INSERT INTO student_id VALUES('username','cy',3,1);
CREATE TABLE upload (
    exercise     TEXT NOT NULL,
    -- The platform's ids of the assignment and the student, such as `Canvas/5512/812`.
    platform_row TEXT NOT NULL,
    -- JSON.
    record       TEXT NOT NULL,
    PRIMARY KEY (exercise, platform_row)
) STRICT, WITHOUT ROWID;
CREATE TABLE overlay (
    exercise TEXT PRIMARY KEY,
    -- Where they were read; a relative path starts at the gradebook's folder.
    folder   TEXT,
    -- The texts by their paths (JSON).
    files    TEXT NOT NULL,
    -- Whether the exercise was graded with them.
    is_used  INTEGER NOT NULL
) STRICT, WITHOUT ROWID;
INSERT INTO overlay VALUES('quorum','quorum.json','{"quorum.json":"{\n  \"passing_score\": 60,\n  \"criteria\": { \"majorities\": 85, \"decisions\": 15 },\n  \"essential_rules\": [{ \"rule\": \"Only a majority decides.\", \"tests\": [\"decisions\"] }]\n}\n"}',1);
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
INSERT INTO download VALUES('quorum','2027-01-03T02:51:06.759986606Z');
CREATE TABLE enrolment (
    student        INTEGER NOT NULL REFERENCES student ON DELETE CASCADE,
    exercise       TEXT NOT NULL,
    -- An extension may name it.
    group_name     TEXT,
    -- Until when the platform gave more time.
    extended_until TEXT,
    PRIMARY KEY (student, exercise)
) STRICT, WITHOUT ROWID;
CREATE TABLE seed (
    -- The seed that was stored last has the highest id.
    id       INTEGER PRIMARY KEY,
    exercise TEXT NOT NULL UNIQUE,
    text     TEXT NOT NULL
) STRICT;
INSERT INTO seed VALUES(1,'quorum','our-secret');
CREATE UNIQUE INDEX lasting_id ON student_id (kind, text)
    WHERE kind NOT IN ('moodle-participant', 'folder');
CREATE INDEX attempt_place ON attempt (exercise, label);
COMMIT;
