//! Checks that a workspace has every command that a report suggests to its reader, and that `hint`
//! follows the last report. The course's program is `/bin/sh` here, so each of its commands runs
//! the script of the same name.

use formats::reader::Reader;

use crate::stories::with_a_story;
use crate::workspace::Workspace;

/// One command of each kind that the grader's findings suggest.
const SUGGESTED: [&str; 6] = [
    "cargo xtask why quorum 1.2",
    "cargo xtask replay quorum a_hidden_test",
    "splitbrain doctor",
    "splitbrain verify quorum",
    "splitbrain grade quorum --overlay mine",
    "splitbrain grade quorum --syllabus --submission ada",
];
const USAGE_ERROR: i32 = 2;

#[test]
fn a_report_suggests_exactly_the_commands_that_its_reader_has() {
    let workspace = with_a_story();
    workspace.solve("nodes / 2 + 1");
    workspace.write_course("doctor", "");
    workspace.write_course("build-own", "exit 1");
    for reader in [Reader::Student, Reader::Learner] {
        if reader == Reader::Learner {
            workspace.start("/bin/sh".as_ref());
        }
        for command in SUGGESTED {
            let arguments = command.trim_start_matches("cargo xtask ");
            let arguments = arguments.trim_start_matches("splitbrain ");
            let answer = workspace.run(arguments);
            let expected = (answer.code != USAGE_ERROR).then(|| format!("cargo xtask {arguments}"));
            assert_eq!(reader.adapt(command), expected, "{reader:?}: {answer:?}");
        }
    }
}

#[test]
fn a_hint_is_for_the_report_that_came_last() {
    const REPORT: &str = r#"{"schema_version": 1, "verdicts": [{
        "exercise": "quorum", "points": 60, "passed": false,
        "findings": [{"kind": "panic", "subject": "A hidden panic", "message": "", "test": "a::b"}]
    }]}"#;
    let workspace = Workspace::new();
    workspace.start("/bin/sh".as_ref());
    workspace.write_course("grade-own", format!("echo '{REPORT}' >\"$3\"; exit 1"));
    workspace.solve("nodes.div_ceil(2)");

    workspace.run("check").expect(1, &["half is no majority"]);
    workspace.run("grade").expect(1, &[]);
    workspace.run("hint").expect(0, &["A hidden panic"]);

    workspace.run("check").expect(1, &[]);
    let answer = workspace.run("hint");
    answer.expect(0, &["1.2 Majorities, hint 1 of 2"]);
    answer.expect_no("A hidden panic");
}
