-- A gradebook of format 9. Never change it: it stands for files that people have.
PRAGMA application_id = 1399865970;
PRAGMA user_version = 9;
PRAGMA foreign_keys=OFF;
BEGIN TRANSACTION;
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
    is_current   INTEGER NOT NULL, times TEXT NOT NULL DEFAULT '[]', handed_in_by TEXT, tests TEXT, has_zone INTEGER NOT NULL DEFAULT 0, was_replaced INTEGER NOT NULL DEFAULT 0, pushes TEXT NOT NULL DEFAULT '[]', upload_number INTEGER, was_downloaded INTEGER NOT NULL DEFAULT 0,
    PRIMARY KEY (student, exercise, content)
) STRICT, WITHOUT ROWID;
INSERT INTO "attempt" VALUES(1,'leases','c',1,'result of c','c',NULL,'[]','2026-10-11T20:00:00Z',NULL,0,'["2026-10-11T20:00:00Z"]',NULL,NULL,1,1,'[]',1,1);
INSERT INTO "attempt" VALUES(1,'leases','d',2,'result of d','d',NULL,'[]','2026-10-12T20:00:00Z',NULL,1,'["2026-10-12T20:00:00Z"]',NULL,NULL,1,0,'[["2026-10-12T20:00:00Z","5d1c0ffee0a4b7c2e9f3a6d8b1c4e7f0a2b5c8d9"]]',10002,0);
INSERT INTO "attempt" VALUES(1,'quorum','a',1,'result of a','a',NULL,'[]','2026-10-05T20:00:00Z',NULL,0,'["2026-10-05T20:00:00Z"]',NULL,NULL,1,1,'[]',1,1);
INSERT INTO "attempt" VALUES(1,'quorum','b',2,'result of b','b',NULL,'[]','2026-10-05T21:00:00Z',NULL,1,'["2026-10-05T21:00:00Z"]',NULL,NULL,1,0,'[]',99500,1);
INSERT INTO "attempt" VALUES(2,'quorum','98532e311aff4c6cde319a6623e7ca7342feab8cb607c3c4f6eb18c1b95d2e91',1,'98532e311aff4c6cde319a6623e7ca7342feab8cb607c3c4f6eb18c1b95d2e91','bob',NULL,'[]',NULL,NULL,1,'[]',NULL,'35e962c8d135d28758d7f6c34740ec328d3ac0f6dd713e053e1d9ea737069ae0 our secret',1,0,'[]',10001,1);
CREATE TABLE closing (
    student  INTEGER NOT NULL REFERENCES student ON DELETE CASCADE,
    exercise TEXT NOT NULL,
    result   TEXT NOT NULL,
    PRIMARY KEY (student, exercise)
) STRICT, WITHOUT ROWID;
INSERT INTO "closing" VALUES(1,'quorum','{"at":"2026-10-09T08:00:00Z","earned":90.0,"content":"b","unmarked":["design"],"unchecked":["oral"]}');
CREATE TABLE commit_cache (
    search  TEXT PRIMARY KEY,
    commits TEXT NOT NULL
) STRICT;
CREATE TABLE correction (
    student  INTEGER NOT NULL REFERENCES student ON DELETE CASCADE,
    exercise TEXT NOT NULL,
    points   REAL NOT NULL,
    reason   TEXT NOT NULL,
    made_at  TEXT NOT NULL, basis TEXT, last_attempt INTEGER NOT NULL DEFAULT 0, is_relative INTEGER NOT NULL DEFAULT 0,
    PRIMARY KEY (student, exercise)
) STRICT, WITHOUT ROWID;
INSERT INTO "correction" VALUES(1,'quorum',95.0,'the network was down','2027-01-05T16:54:31.087763054Z','{"earned":90.0,"on_platform":{"points":80.0},"ungraded":null,"failed_checks":["oral"]}',2,0);
CREATE TABLE enrolment (
    student        INTEGER NOT NULL REFERENCES student ON DELETE CASCADE,
    exercise       TEXT NOT NULL,
    -- An extension may name it.
    group_name     TEXT,
    -- Until when the platform gave more time.
    extended_until TEXT, team TEXT NOT NULL DEFAULT '[]',
    PRIMARY KEY (student, exercise)
) STRICT, WITHOUT ROWID;
INSERT INTO "enrolment" VALUES(1,'leases',NULL,NULL,'[]');
INSERT INTO "enrolment" VALUES(1,'quorum','Team 1','2026-10-08T21:59:00Z','[1]');
INSERT INTO "enrolment" VALUES(2,'quorum',NULL,NULL,'[]');
CREATE TABLE export (
    digest TEXT PRIMARY KEY,
    second INTEGER NOT NULL
) STRICT, WITHOUT ROWID;
INSERT INTO "export" VALUES('digest of the worksheet',1791273600);
CREATE TABLE grade (
    student  INTEGER NOT NULL REFERENCES student ON DELETE CASCADE,
    exercise TEXT NOT NULL,
    points   REAL NOT NULL, earlier TEXT NOT NULL DEFAULT '[]',
    PRIMARY KEY (student, exercise)
) STRICT, WITHOUT ROWID;
INSERT INTO "grade" VALUES(1,'quorum',95.0,'[]');
INSERT INTO "grade" VALUES(2,'quorum',0.0,'[]');
CREATE TABLE graded_with (
    exercise    TEXT PRIMARY KEY,
    is_syllabus INTEGER NOT NULL,
    files       TEXT,
    seed        TEXT,
    selection   TEXT
) STRICT, WITHOUT ROWID;
INSERT INTO "graded_with" VALUES('quorum',0,'digest of the spec','our secret','{"branch":"main","pushes":{"hw-ada/master":"true"},"folders":{"bo":"v2"}}');
CREATE TABLE latest_tests (
    exercise TEXT PRIMARY KEY,
    tests    TEXT NOT NULL
) STRICT, WITHOUT ROWID;
INSERT INTO "latest_tests" VALUES('quorum','35e962c8d135d28758d7f6c34740ec328d3ac0f6dd713e053e1d9ea737069ae0 our secret');
CREATE TABLE platform_maximum (
    exercise TEXT PRIMARY KEY,
    maximum  REAL NOT NULL
) STRICT, WITHOUT ROWID;
INSERT INTO "platform_maximum" VALUES('quorum',20.0);
CREATE TABLE reported (
    student  INTEGER NOT NULL REFERENCES student ON DELETE CASCADE,
    exercise TEXT NOT NULL,
    points   REAL,
    basis    TEXT, cap REAL,
    PRIMARY KEY (student, exercise)
) STRICT, WITHOUT ROWID;
INSERT INTO "reported" VALUES(1,'quorum',95.0,'{"earned":90.0,"on_platform":{"points":80.0},"ungraded":null,"failed_checks":["oral"]}',69.0);
INSERT INTO "reported" VALUES(2,'quorum',0.0,NULL,NULL);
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
, is_syllabus INTEGER NOT NULL DEFAULT 0, is_for_other_version INTEGER NOT NULL DEFAULT 0) STRICT, WITHOUT ROWID;
INSERT INTO "result" VALUES('98532e311aff4c6cde319a6623e7ca7342feab8cb607c3c4f6eb18c1b95d2e91','quorum','unusable','A tiny course , the tests and specs in /tmp/term/ours','rustc 1.95.0 (59807616e 2026-04-14)','2026-12-26T23:49:26Z',2.0e-06,'{
  "schema_version": 1,
  "verdicts": [
    {
      "exercise": "quorum",
      "id": "EX00",
      "title": "Quorum: who decides",
      "submission": "bob",
      "provenance": {
        "graded_at": "2026-12-26T23:49:26Z",
        "course": "A tiny course , the tests and specs in /tmp/term/ours",
        "toolchain": "rustc 1.95.0 (59807616e 2026-04-14)"
      },
      "outcome": "unusable",
      "summary": "not tested: the submission contains no sources that can be graded",
      "points": 0.0,
      "passing_score": 70,
      "passed": false,
      "criteria": [
        {
          "name": "majorities",
          "category": "Core",
          "points": 0.0,
          "max": 60,
          "credit": "proportional",
          "given": "Clusters of any size.",
          "expect": "A majority is the least number that is more than half.",
          "passage": "1.2 Majorities",
          "tests": [
            {
              "name": "majorities::a_majority_is_more_than_half",
              "status": "not_run",
              "message": null,
              "place": null,
              "output": null,
              "elapsed_ms": 0
            }
          ]
        },
        {
          "name": "decisions",
          "category": "Core",
          "points": 0.0,
          "max": 40,
          "credit": "proportional",
          "given": "Votes in a cluster.",
          "expect": "A majority decides, and nothing less.",
          "passage": "1.3 Decisions",
          "tests": [
            {
              "name": "decisions::a_majority_decides",
              "status": "not_run",
              "message": null,
              "place": null,
              "output": null,
              "elapsed_ms": 0
            }
          ]
        }
      ],
      "findings": [
        {
          "subject": "submission",
          "place": null,
          "message": "there is no src/lib.rs for `quorum`, no Rust file at all; hand in the exercise''s folder (with src/ in it), the workspace that holds crates/quorum, or an archive of either",
          "remedy": null,
          "source_line": null
        }
      ],
      "ignored": [],
      "profile": "full",
      "times": {
        "check_ms": 0.0,
        "compile_ms": 0.0,
        "run_ms": 0.0,
        "total_ms": 0.002
      }
    }
  ]
}
',0,0);
INSERT INTO "result" VALUES('result of a','quorum','graded','','','',0.0,'{
  "schema_version": 1,
  "verdicts": [
    {
      "exercise": "quorum",
      "id": "EX99",
      "title": "Quorums",
      "submission": "a",
      "outcome": "graded",
      "summary": "",
      "points": 50.0,
      "passing_score": 70,
      "passed": false,
      "criteria": [],
      "findings": [],
      "ignored": [],
      "profile": "full",
      "times": {
        "check_ms": 0.0,
        "compile_ms": 0.0,
        "run_ms": 0.0,
        "total_ms": 0.0
      }
    }
  ]
}
',0,0);
INSERT INTO "result" VALUES('result of b','quorum','graded','','','',0.0,'{
  "schema_version": 1,
  "verdicts": [
    {
      "exercise": "quorum",
      "id": "EX99",
      "title": "Quorums",
      "submission": "b",
      "outcome": "graded",
      "summary": "",
      "points": 90.0,
      "passing_score": 70,
      "passed": true,
      "criteria": [],
      "findings": [],
      "ignored": [],
      "profile": "full",
      "times": {
        "check_ms": 0.0,
        "compile_ms": 0.0,
        "run_ms": 0.0,
        "total_ms": 0.0
      }
    }
  ]
}
',0,1);
INSERT INTO "result" VALUES('result of c','leases','graded','','','',0.0,'{
  "schema_version": 1,
  "verdicts": [
    {
      "exercise": "leases",
      "id": "EX98",
      "title": "Leases",
      "submission": "c",
      "outcome": "graded",
      "summary": "",
      "points": 40.0,
      "passing_score": 70,
      "passed": false,
      "criteria": [],
      "findings": [],
      "ignored": [],
      "profile": "full",
      "times": {
        "check_ms": 0.0,
        "compile_ms": 0.0,
        "run_ms": 0.0,
        "total_ms": 0.0
      }
    }
  ]
}
',0,0);
INSERT INTO "result" VALUES('result of d','leases','graded','','','',0.0,'{
  "schema_version": 1,
  "verdicts": [
    {
      "exercise": "leases",
      "id": "EX98",
      "title": "Leases (syllabus version)",
      "submission": "d",
      "outcome": "graded",
      "summary": "",
      "points": 100.0,
      "passing_score": 70,
      "passed": true,
      "criteria": [],
      "findings": [],
      "ignored": [],
      "profile": "full",
      "times": {
        "check_ms": 0.0,
        "compile_ms": 0.0,
        "run_ms": 0.0,
        "total_ms": 0.0
      }
    }
  ]
}
',1,0);
CREATE TABLE stray (
    exercise      TEXT NOT NULL,
    detail        TEXT NOT NULL, label TEXT NOT NULL DEFAULT '', source TEXT NOT NULL DEFAULT '') STRICT;
INSERT INTO "stray" VALUES('quorum','`by mail` matches no student','by mail','hw1');
CREATE TABLE student (
    id   INTEGER PRIMARY KEY,
    name TEXT NOT NULL
) STRICT;
INSERT INTO "student" VALUES(1,'Ada Example');
INSERT INTO "student" VALUES(2,'bob');
CREATE TABLE "student_id" (
    kind       TEXT NOT NULL,
    text       TEXT NOT NULL,
    student    INTEGER NOT NULL REFERENCES student ON DELETE CASCADE,
    -- Whether the last list with this student had it.
    is_current INTEGER NOT NULL,
    PRIMARY KEY (student, kind, text)
) STRICT, WITHOUT ROWID;
INSERT INTO "student_id" VALUES('email','ada@example.org',1,1);
INSERT INTO "student_id" VALUES('student-number','00123',1,1);
INSERT INTO "student_id" VALUES('folder','bob',2,1);
CREATE TABLE test_outcome (
    fingerprint TEXT NOT NULL REFERENCES result ON DELETE CASCADE,
    test        TEXT NOT NULL,
    status      TEXT NOT NULL,
    PRIMARY KEY (fingerprint, test)
) STRICT, WITHOUT ROWID;
INSERT INTO "test_outcome" VALUES('98532e311aff4c6cde319a6623e7ca7342feab8cb607c3c4f6eb18c1b95d2e91','decisions::a_majority_decides','not_run');
INSERT INTO "test_outcome" VALUES('98532e311aff4c6cde319a6623e7ca7342feab8cb607c3c4f6eb18c1b95d2e91','majorities::a_majority_is_more_than_half','not_run');
CREATE TABLE time_zone (
    id         INTEGER PRIMARY KEY CHECK (id = 1),
    name       TEXT) STRICT;
INSERT INTO "time_zone" VALUES(1,'Europe/Berlin');
CREATE TABLE "ungraded" (
    student       INTEGER NOT NULL REFERENCES student ON DELETE CASCADE,
    exercise      TEXT NOT NULL,
    reason        TEXT NOT NULL,
    detail        TEXT NOT NULL,
    submitted_at  TEXT,
    upload_number INTEGER,
    source        TEXT NOT NULL,
    content       TEXT,
    fingerprint   TEXT
) STRICT;
INSERT INTO "ungraded" VALUES(2,'quorum','not in the download','bob has submitted again','2026-10-06T07:00:00Z',99600,'hw1',NULL,NULL);
CREATE TABLE upload (
    exercise     TEXT NOT NULL,
    -- The platform's ids of the assignment and the student, such as `Canvas/5512/812`.
    platform_row TEXT NOT NULL,
    -- JSON.
    record       TEXT NOT NULL,
    PRIMARY KEY (exercise, platform_row)
) STRICT, WITHOUT ROWID;
INSERT INTO "upload" VALUES('quorum','Moodle/1','{"writes":[{"points":19.0,"comment":"95 of 100 points: passed (from 70)\nSet to 95 of 100 points by your instructor: the network was down.\nThe tests gave your latest hand-in 90 of 100 points."}],"seen":{"grade":"","comment":"","graded_at":"-","submitted_at":"Monday, 5 October 2026, 9:00 PM","is_reopened":false,"is_draft":false},"is_foreign":false,"is_withdrawn":false,"is_comment_removed":false}');
CREATE TABLE used_export (
    exercise TEXT NOT NULL,
    export   TEXT NOT NULL,
    grades   TEXT NOT NULL
) STRICT;
INSERT INTO "used_export" VALUES('quorum','digest of the worksheet','digest of the grades');
CREATE TABLE mark_cell (
    id          INTEGER PRIMARY KEY,
    exercise    TEXT NOT NULL,
    cell        TEXT NOT NULL,
    is_replaced INTEGER NOT NULL DEFAULT 0
) STRICT;
INSERT INTO "mark_cell" VALUES(1,'quorum','{"file":"quorum-marks.csv","ids":[{"kind":"email","text":"ada@example.org"}],"submission":"ada","code":"code-b","criterion":"design (of 20)","value":{"points":5.0}}',1);
INSERT INTO "mark_cell" VALUES(2,'quorum','{"file":"quorum-marks.csv","ids":[{"kind":"email","text":"ada@example.org"}],"submission":"ada","code":"code-b","criterion":"design (of 20)","value":{"points":17.5}}',0);
INSERT INTO "mark_cell" VALUES(3,'quorum','{"file":"quorum-marks-kim.xlsx","ids":[],"submission":"Owls","code":"code-b","criterion":"design (of 20)","value":{"comment":"Say why"}}',0);
CREATE TABLE marked_as_code (
    exercise TEXT NOT NULL,
    label    TEXT NOT NULL,
    content  TEXT NOT NULL,
    PRIMARY KEY (exercise, label, content)
) STRICT, WITHOUT ROWID;
INSERT INTO "marked_as_code" VALUES('quorum','ada','b');
CREATE UNIQUE INDEX lasting_id ON student_id (kind, text)
    WHERE kind NOT IN ('moodle-participant', 'folder');
CREATE INDEX attempt_place ON attempt (exercise, label);
CREATE INDEX ungraded_student ON ungraded (student);
COMMIT;
