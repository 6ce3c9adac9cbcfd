//! JSON reports as earlier versions wrote them. Never change the files: they stand for reports that
//! people have.

use serde_json::Value;

use crate::report::{Format, Style, json, render};
use crate::score::{FailureKind, Finding, FindingKind, VersionNote};

/// Version 1 with the fields that it began with.
const FIRST: &str = include_str!("report-1-first.json");
const LATER: &str = include_str!("report-1-latest.json");
/// One failed simulation and its findings, with the fields of release 0.6.0.
const SIMULATION: &str = include_str!("report-1-simulation.json");

#[test]
fn a_stored_report_opens_and_keeps_every_field() {
    for stored in [FIRST, LATER, SIMULATION] {
        let verdicts = json::parse(stored).unwrap();
        let written = render(&verdicts, Format::Json, &Style::default());
        let [stored, written] = [stored, &written].map(|text| serde_json::from_str(text).unwrap());
        assert_contains(&written, &stored, "report");
    }
}

#[test]
fn a_failure_without_a_record_gets_its_kind_from_its_status_and_message() {
    for (status, message, expected) in [
        ("failed", "two of three decide", FailureKind::Assertion),
        ("failed", "the submission panics: no", FailureKind::Panic),
        ("failed", "`vote` has not returned", FailureKind::Hang),
        ("failed", "no progress: a leader", FailureKind::Stall),
        (
            "failed",
            "while the test was being set up: 2",
            FailureKind::Setup,
        ),
        ("timed_out", "still running", FailureKind::Hang),
        ("crashed", "the stack overflowed", FailureKind::Hang),
        ("crashed", "signal 9", FailureKind::Other),
    ] {
        let stored = LATER
            .replace("\"failed\"", &format!("\"{status}\""))
            .replace("two of three decide", message);
        let criteria = json::parse(&stored).unwrap().remove(0).criteria;
        assert_eq!(criteria[0].tests[0].failure_kind(), None);
        assert_eq!(
            criteria[1].tests[0].failure_kind(),
            Some(expected),
            "{message}"
        );
    }
}

#[test]
fn a_stored_simulation_gets_its_seed_and_the_lines_of_its_picture() {
    let verdict = json::parse(SIMULATION).unwrap().remove(0);
    let test = &verdict.criteria[0].tests[0];
    let seed = test.failure.as_ref().unwrap().seed.as_deref();
    assert_eq!(seed, Some("0x8c1828f8989a8270"));

    let diagram = test.picture.as_ref().unwrap().text() + "\n";
    let message = test.message.as_deref().unwrap();
    assert!(message.contains(&diagram), "{message}");
    assert_eq!(
        test.message_without_picture(),
        message.replace(&diagram, "")
    );
}

#[test]
fn stored_findings_get_the_fields_that_their_texts_state() {
    let without_kinds = SIMULATION.replace("\"kind\"", "\"unknown\"");
    for stored in [SIMULATION, &without_kinds] {
        let findings = json::parse(stored).unwrap().remove(0).findings;
        let [failure, mistake, rule] = <[Finding; 3]>::try_from(findings).unwrap();
        assert_eq!(failure.kind, FindingKind::BrokenGuarantee);
        assert!(failure.shows("log_matching::the_logs_of_four_members_match"));

        let title = "A member does not check whether it has already voted in this term";
        let command = "cargo xtask why raft-core two-leaders";
        assert_eq!(mistake.kind, FindingKind::KnownMistake);
        assert_eq!(mistake.mistake.as_deref(), Some(title));
        assert_eq!(mistake.story.as_deref(), Some("two-leaders"));
        assert_eq!(mistake.command.as_deref(), Some(command));

        assert_eq!(rule.kind, FindingKind::EssentialRule);
        assert_eq!(rule.command.unwrap(), "cargo xtask why raft-core 1.11");
    }

    let stored = FIRST.replace(
        "\"process\"",
        "\"The course asks for more than the syllabus\"",
    );
    let findings = json::parse(&stored).unwrap().remove(1).findings;
    assert_eq!(findings[0].version_note, Some(VersionNote::Other));
    assert_eq!(findings[0].command, findings[0].remedy);
    assert_eq!(
        (findings[1].version_note, &findings[1].command),
        (None, &None)
    );
}

#[test]
fn a_stored_note_of_a_kind_that_is_no_longer_written_keeps_its_text() {
    let note = r#""A note", "version_note": "beyond_syllabus""#;
    let stored = FIRST.replace("\"process\"", note);
    let finding = json::parse(&stored).unwrap().remove(1).findings.remove(0);
    assert_eq!(finding.subject, "A note");
    assert_eq!(finding.version_note, Some(VersionNote::Other));
}

fn assert_contains(new: &Value, old: &Value, path: &str) {
    match old {
        Value::Object(fields) => {
            for (name, old) in fields {
                assert_contains(&new[name], old, &format!("{path}.{name}"));
            }
        }
        Value::Array(items) => {
            for (index, old) in items.iter().enumerate() {
                assert_contains(&new[index], old, &format!("{path}[{index}]"));
            }
        }
        _ => assert_eq!(new, old, "{path}"),
    }
}
