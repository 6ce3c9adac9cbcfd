//! Builds the findings at the top of a report, one for each distinct reason why tests failed.

use source::{Enclosing, Files};

use crate::report::{sanitize, sentence};
use crate::run::Status;
use crate::score::failure_group::FailureGroup;
use crate::score::{Finding, FindingKind, Verdict};

// These limits apply only to findings. The test's own message is kept in full.
const MAX_CALLS: usize = 10;
/// The calls before a hang have not been shrunk, so most of them are irrelevant and fewer are
/// shown.
const MAX_CALLS_BEFORE_HANG: usize = 3;
/// A longer text loses its middle. The beginning says what was checked, and a list of events ends
/// with those that led to the failure.
const MAX_FIRST_LINES: usize = 4;
const MAX_LAST_LINES: usize = 12;
const MAX_LINE_CHARS: usize = 700;
const MAX_VALUE_CHARS: usize = 160;

/// Returns one finding for each group of failed tests. `files` are the submission's sources.
pub(super) fn findings(verdict: &Verdict, files: &Files) -> Vec<Finding> {
    let groups = verdict.failure_groups();
    groups.iter().map(|group| finding(group, files)).collect()
}

pub(super) fn finding(group: &FailureGroup<'_>, files: &Files) -> Finding {
    let test = group.example;
    let name = sentence(&test.name);
    let tests = match group.count {
        1 => format!("In the test \"{name}\""),
        count => format!("In {count} tests, such as \"{name}\""),
    };
    let mut finding = Finding {
        kind: group.kind,
        subject: title(group.kind).to_owned(),
        message: format!("{tests}:\n{}", details(group)),
        test: Some(test.name.clone()),
        ..Finding::default()
    };

    let is_hang = group.kind == FindingKind::Hang;
    if test.status == Status::OutOfMemory {
        // The memory may be the test's own, and every call may have returned.
        finding.subject = "A test runs out of memory".to_owned();
    } else if let Some(place) = &test.place {
        let text = files.get(&place.file).map_or("", String::as_str);
        let function = Enclosing::of(text, place).in_function();
        let stopped = if is_hang { ": it was stopped" } else { "" };
        finding.subject += &format!("{stopped} at {}:{}{function}", place.file, place.line);
        let index = (place.line as usize).checked_sub(1);
        finding.source_line = index.and_then(|index| Some(text.lines().nth(index)?.to_owned()));
        finding.place = Some(place.clone());
    } else if is_hang && test.status == Status::TimedOut {
        finding.subject += " in time";
    } else if let Some(step) = &group.record.step
        && group.kind != FindingKind::Todo
    {
        finding.subject += &format!(", as expected before step {}", step.number);
    }
    finding
}

fn title(kind: FindingKind) -> &'static str {
    match kind {
        FindingKind::BrokenGuarantee => "A broken guarantee",
        FindingKind::Panic => "Your code panics",
        FindingKind::Hang => "A call does not return",
        FindingKind::Stall => "A stall: your code makes no progress",
        FindingKind::Todo => "Your code reaches a `todo!()`",
        _ => "A wrong value",
    }
}

/// Describes the failure of the group's example, shortened to fit into a finding.
fn details(group: &FailureGroup<'_>) -> String {
    let mut record = group.record.clone();
    let max_calls = match group.kind {
        FindingKind::Hang => MAX_CALLS_BEFORE_HANG,
        _ => MAX_CALLS,
    };
    if record.calls.len() > max_calls + 1 {
        let earlier = record.calls.len() - max_calls;
        let remark = format!("… {earlier} earlier calls");
        record.calls.splice(..earlier, [remark]);
    }
    sanitize::shorten_values(&mut record, MAX_VALUE_CHARS);
    for text in [&mut record.what, &mut record.note] {
        let mut lines: Vec<String> = text
            .split('\n')
            .map(|line| sanitize::bounded(line, MAX_LINE_CHARS))
            .collect();
        if let Some(cut @ 2..) = lines.len().checked_sub(MAX_FIRST_LINES + MAX_LAST_LINES) {
            let middle = MAX_FIRST_LINES..MAX_FIRST_LINES + cut;
            lines.splice(middle, [format!("  … {cut} more lines")]);
        }
        *text = lines.join("\n");
    }
    let mut message = record.to_string();
    let printed = sanitize::last_lines(group.example.printed());
    if !printed.is_empty() {
        message += &format!("\nit printed:\n  {}", printed.join("\n  "));
    }
    if let Some(other) = &group.with_calls {
        let name = sentence(&other.example.name);
        message += &format!(
            "\nThe test \"{name}\" ends in the same panic {}",
            details(other)
        );
    }
    message
}

#[cfg(test)]
mod tests {
    use formats::spec::EssentialRule;
    use spacetime::failure::{Kind, Record};

    use super::super::tests::{quorum, shown, shown_briefly, verdict_of};
    use super::super::{advice, scored_anew};
    use super::{Files, Status, Verdict, findings};
    use crate::report::{Format, essential_rule_lines};
    use crate::score::{Place, Points, TestResult};

    const ESSENTIAL: &str = "decisions::a_majority_decides";
    const OTHER: &str = "majorities::a_majority_is_more_than_half";

    fn failed(name: &str, status: Status, kind: Kind, message: &str) -> TestResult {
        let mut test = TestResult::not_run(name);
        test.fail(status, kind, message);
        test
    }

    fn wrong(name: &str, message: &str) -> TestResult {
        failed(name, Status::Failed, Kind::WrongValue, message)
    }

    fn panicked(name: &str, message: &str, line: usize) -> TestResult {
        let message = format!("your code panicked: {message}");
        TestResult {
            place: Some(Place::new("src/lib.rs", line, 1)),
            ..failed(name, Status::Panicked, Kind::Panic, &message)
        }
    }

    /// The verdict and its report in the tiny course, with one essential test.
    fn graded(results: Vec<TestResult>) -> (Verdict, String) {
        let mut spec = quorum();
        spec.passing_score = 50;
        spec.essential_rules = vec![EssentialRule {
            rule: "A majority decides.".to_owned(),
            tests: vec![ESSENTIAL.to_owned()],
        }];
        let files = Files::from([("src/lib.rs".into(), "fn half() {\n    a[9]\n}".into())]);
        let verdict = verdict_of(&spec, &files, results);
        let report = shown(&verdict, Format::Terminal);
        (verdict, report)
    }

    /// Works like [`graded`], if only the `essential` test fails.
    fn graded_with(essential: TestResult) -> (Verdict, String) {
        graded(vec![essential, TestResult::ended(OTHER, Status::Passed)])
    }

    /// The verdict with these failed `tests`, of which none is essential.
    fn with_failures(tests: Vec<TestResult>) -> Verdict {
        let (mut verdict, _) = graded(Vec::new());
        verdict.criteria[0].tests = tests;
        verdict.findings = findings(&verdict, &Files::new());
        verdict
    }

    fn subjects(verdict: &Verdict) -> Vec<&str> {
        verdict.findings.iter().map(|it| &*it.subject).collect()
    }

    #[test]
    fn each_todo_is_blamed_only_for_the_tests_that_reached_it() {
        let (verdict, report) = graded(vec![
            panicked(OTHER, "not yet implemented", 1),
            panicked(ESSENTIAL, "not yet implemented", 2),
        ]);
        assert_eq!(verdict.findings.len(), 2, "{report}");
        for expected in [
            "more than half\": the `todo!()` at src/lib.rs:1",
            "a majority decides\": the `todo!()` at src/lib.rs:2",
        ] {
            assert!(report.contains(expected), "{report}");
        }
    }

    #[test]
    fn a_page_starts_with_the_likely_mistake_and_folds_further_findings() {
        let message = "the result of `half`\n  got:      <1>\n  expected: 2";
        let (mut verdict, _) = graded(vec![
            wrong(ESSENTIAL, message),
            wrong(OTHER, "another value"),
        ]);
        let mistake = super::Finding::of_known_mistake("`half` rounds", "", "");
        verdict.add_known_mistakes(vec![mistake]);
        let page = shown(&verdict, Format::Html);

        let in_order = [
            "<code>half</code> rounds",
            "<dt>got:</dt><dd><code>&lt;1&gt;</code></dd>",
            "<details",
            "another value",
        ];
        let positions = in_order.map(|part| page.find(part).expect(part));
        assert!(positions.is_sorted() && !page.contains('`'), "{page}");
    }

    #[test]
    fn a_panic_with_one_huge_line_gives_a_short_finding() {
        let (verdict, _) = graded(vec![panicked(OTHER, &"7, ".repeat(5_000), 2)]);
        let shown = &verdict.findings[0].message;
        assert!(shown.len() < 1_000 && shown.contains("(cut: "), "{shown}");
    }

    #[test]
    fn each_kind_has_its_finding_and_the_same_points_and_only_one_breaks_the_rule() {
        let message = "what the test saw";
        for (status, kind, subject) in [
            (Status::Failed, Kind::Panic, "Your code panics"),
            (
                Status::TimedOut,
                Kind::Hang,
                "A call does not return in time",
            ),
            (Status::Crashed, Kind::Hang, "A call does not return"),
            (Status::OutOfMemory, Kind::Hang, "A test runs out of memory"),
            (
                Status::Failed,
                Kind::Stall,
                "A stall: your code makes no progress",
            ),
            (Status::Failed, Kind::Setup, "A wrong value"),
            (Status::Failed, Kind::WrongValue, "A broken guarantee"),
        ] {
            let (verdict, report) = graded_with(failed(ESSENTIAL, status, kind, message));
            assert_eq!(verdict.findings[0].subject, subject);
            assert_eq!(verdict.points, Some(Points::whole(49)), "{report}");
            let is_broken = subject == "A broken guarantee";
            assert_eq!(!verdict.broken_rules.is_empty(), is_broken, "{report}");
            assert_eq!(report.contains("rule is broken"), is_broken, "{report}");
            assert_eq!(report.contains("one of the failed"), !is_broken, "{report}");
            assert_eq!(report.matches(message).count(), 1, "{report}");
        }
    }

    #[test]
    fn a_rule_whose_test_hangs_or_stalls_is_not_called_unchecked() {
        for (status, kind) in [
            (Status::Failed, Kind::Stall),
            (Status::TimedOut, Kind::Hang),
        ] {
            let (verdict, report) = graded_with(failed(ESSENTIAL, status, kind, "no answer"));
            assert_eq!(
                verdict.summary,
                "49 of 100 points: not passed (from 50), since the code hangs or stalls in a test \
                 of an essential rule"
            );
            let report = report.split_whitespace().collect::<Vec<_>>().join(" ");
            let expected = "The criteria sum to 60, but one of the failed tests checks an \
                            essential rule, so the submission does not pass.";
            assert!(report.contains(expected), "expected {expected} in {report}");
        }
    }

    #[test]
    fn every_report_starts_with_the_rule_that_could_not_be_shown_to_hold() {
        let mut spec = quorum();
        spec.essential_rules.clear();
        for (kind, ending) in [
            (Kind::Stall, "stalled"),
            (Kind::Hang, "ended in a call"),
            (Kind::Panic, "ended in a panic"),
            (Kind::Unreached, "never reached"),
        ] {
            let essential = recorded(ESSENTIAL, kind, &["a", "b"], "once");
            let (mut verdict, _) = graded_with(essential);
            let simpler = recorded("simpler", Kind::Panic, &["a"], "");
            verdict.criteria[0].tests.push(simpler);
            verdict.findings = findings(&verdict, &Files::new());
            assert!(verdict.findings[0].shows(ESSENTIAL));

            for format in Format::ALL.into_iter().filter(|it| *it != Format::Json) {
                let report = shown(&verdict, format);
                let parts = ["could not be shown to hold", "A majority decides.", ending];
                let positions = parts.map(|part| report.find(part).expect(&report));
                assert!(
                    positions.is_sorted() && !report.contains("is broken"),
                    "{report}"
                );
            }
            let json = shown(&verdict, Format::Json);
            assert!(
                json.contains("unproven_rules") && !json.contains("broken_rules"),
                "{json}"
            );
            assert!(scored_anew(&spec, &verdict).unmet_rules().is_empty());
            verdict.drop_details();
            let comment = essential_rule_lines(&verdict).concat();
            assert!(
                comment.contains(&format!("decides\" {ending}")),
                "{comment}"
            );
        }
    }

    #[test]
    fn a_finding_keeps_the_last_events_and_whole_advice() {
        let events: String = (1..=90).map(|at| format!("\n  event {at};")).collect();
        let advice = format!("an error. {}Discard it. (1.5)", "It is stale. ".repeat(20));
        let record = Record::mismatch(&format!("the state{events}"), "0".into(), advice, "");
        let (verdict, verbose) = graded(vec![TestResult::with_record(OTHER, record)]);

        let finding = &verdict.findings[0].message;
        for part in ["the state", "event 90;", "Discard it. (1.5)"] {
            assert!(finding.contains(part), "expected {part} in {finding}");
        }
        assert!(!finding.contains("event 50;"), "{finding}");
        assert!(verbose.contains("event 50;"), "{verbose}");
    }

    /// A failed test with the record that `testbed` would send. Its message says nothing.
    fn recorded(name: &str, kind: Kind, calls: &[&str], rule: &str) -> TestResult {
        let mut record = Record::mismatch("the time", "0".into(), "1".into(), rule);
        record.kind = kind;
        record.calls = calls.iter().map(|call| (*call).to_owned()).collect();
        TestResult {
            message: Some("…".to_owned()),
            ..TestResult::with_record(name, record)
        }
    }

    #[test]
    fn the_steps_of_the_simplest_stall_are_shown_and_those_of_other_stalls_only_on_request() {
        let stall = |name: &str, calls: &[&str]| TestResult {
            message: Some(format!("{}end", format!("a step of {name}\n").repeat(20))),
            ..recorded(name, Kind::Stall, calls, "Requests finish.")
        };
        let verdict = with_failures(vec![stall("long", &["a", "b"]), stall("short", &["a"])]);
        for (format, long_steps) in [(Format::Markdown, 0), (Format::Terminal, 20)] {
            let report = shown(&verdict, format);
            assert_eq!(report.matches("a step of short").count(), 20, "{report}");
            assert_eq!(
                report.matches("a step of long").count(),
                long_steps,
                "{report}"
            );
        }
    }

    /// The names of the tests in the findings of a verdict with these failures, of which none is
    /// essential.
    fn told(failures: &[(&str, Kind, &[&str])]) -> Vec<String> {
        let tests = failures.iter();
        let tests = tests.map(|(name, kind, calls)| recorded(name, *kind, calls, name));
        let verdict = with_failures(tests.collect());
        let groups = verdict.failure_groups();
        let names = groups.iter().map(|group| group.example.name.clone());
        names.collect()
    }

    #[test]
    fn the_fewest_calls_with_small_numbers_and_plain_texts_come_first() {
        let failures: [(&str, Kind, &[&str]); 6] = [
            ("escapes", Kind::Stall, &["set(\"\\n\", \"é\")"]),
            ("long", Kind::Stall, &["a", "b(1, 2)"]),
            ("large", Kind::WrongValue, &["set(4096)"]),
            ("setup", Kind::Setup, &["a"]),
            ("three", Kind::WrongValue, &["a", "b", "c"]),
            ("two", Kind::Stall, &["a", "b"]),
        ];
        assert_eq!(
            told(&failures),
            ["two", "long", "three", "large", "escapes", "setup"]
        );
    }

    #[test]
    fn a_situation_that_was_never_reached_is_told_only_if_nothing_else_failed() {
        let unreached: (&str, Kind, &[&str]) = ("unreached", Kind::Unreached, &[]);
        assert_eq!(told(&[unreached]), ["unreached"]);
        assert_eq!(told(&[unreached, ("setup", Kind::Setup, &[])]), ["setup"]);
    }

    #[test]
    fn a_broken_essential_rule_comes_first_with_the_simplest_wrong_value_if_there_is_room() {
        let (mut verdict, full) = graded(vec![
            recorded(OTHER, Kind::WrongValue, &["half()"], "a half (1.2)"),
            recorded(
                ESSENTIAL,
                Kind::WrongValue,
                &["vote(1)", "vote(2)"],
                "once (1.3)",
            ),
        ]);
        let brief = shown_briefly(&verdict);
        let expected = "
  ✗ A broken guarantee
    In the test \"a majority decides\":
    after these calls:
      vote(1)
      vote(2)
    the time
      got:      0
      expected: 1
      why:      once (1.3)
";
        assert!(brief.contains(expected), "{brief}");
        let related = "half\":\n    after these calls:\n      half()\n    the time\n";
        assert!(
            brief.contains("may have the same cause") && brief.contains(related),
            "{brief}"
        );
        assert_eq!(brief.matches("✗ A ").count(), 1, "{brief}");

        verdict.findings[1].message += &"\none more line".repeat(38);
        let brief = shown_briefly(&verdict);
        let line = "\n  ✗ A wrong value. In the test \"a majority is more than half\"\n";
        assert!(brief.contains(line) && !brief.contains("half()"), "{brief}");
        assert!(full.contains(expected) && full.contains("half()"), "{full}");
    }

    #[test]
    fn a_long_rule_and_a_long_test_name_are_wrapped_under_their_own_indentation() {
        let rule = "A clock happened before another if none of its counts is greater and at least \
                    one is smaller. A count that is missing from either of the two clocks is \
                    treated as zero, even after a merge. (1.5)";
        let name = "votes::a_candidate_that_hears_from_a_leader_of_the_same_term_steps_down";
        let verdict = with_failures(vec![
            recorded(OTHER, Kind::WrongValue, &["half()"], rule),
            recorded(name, Kind::WrongValue, &["vote(1)", "vote(2)"], "once"),
        ]);
        let brief = shown_briefly(&verdict);
        let wrapped_rule = "
      why:      A clock happened before another if none of its counts is greater
                and at least one is smaller. A count that is missing from either
                of the two clocks is treated as zero, even after a merge. (1.5)
";
        let wrapped_name = "
  ✗ A wrong value. In the test \"a candidate that hears from a leader of the same
    term steps down\"
";
        assert!(brief.contains(wrapped_rule), "{brief}");
        assert!(brief.contains(wrapped_name), "{brief}");
    }

    #[test]
    fn rewording_the_messages_changes_no_kind_group_or_broken_rule() {
        let kinds = [
            Kind::WrongValue,
            Kind::BrokenGuarantee,
            Kind::Setup,
            Kind::Stall,
            Kind::Unreached,
            Kind::Hang,
            Kind::Panic,
        ];
        let misleading = "broken: no progress: the submission panics: it has not returned";
        for kind in kinds {
            let told = |message: &str| {
                let results = [ESSENTIAL, OTHER].map(|name| TestResult {
                    message: Some(format!("{message} in {name}")),
                    ..recorded(name, kind, &["vote(1)"], "once")
                });
                let (verdict, _) = graded(results.into());
                (verdict.findings, verdict.broken_rules, verdict.points)
            };
            assert_eq!(told(misleading), told("quite other words"), "{kind:?}");
            let is_broken = kind <= Kind::BrokenGuarantee;
            assert_eq!(!told(misleading).1.is_empty(), is_broken, "{kind:?}");
        }
    }

    #[test]
    fn json_has_the_kinds_and_the_essential_rule_that_other_reports_leave_out() {
        let broken = recorded(ESSENTIAL, Kind::WrongValue, &["vote(1)"], "once");
        let (mut verdict, _) = graded_with(broken);
        let folder = tempfile::tempdir().unwrap();
        std::fs::create_dir(folder.path().join("stories")).unwrap();
        std::fs::write(folder.path().join("stories/a.story"), "title: A").unwrap();
        let stories = advice::stories_of_broken_rules(&verdict, folder.path());
        verdict.findings.extend(stories);
        for format in Format::ALL {
            let report = shown(&verdict, format);
            assert_eq!(
                report.contains("xtask why"),
                format == Format::Json,
                "{report}"
            );
        }
        let findings = &serde_json::to_value(&verdict).unwrap()["findings"];
        assert_eq!(findings[0]["kind"], "broken_guarantee");
        let found = ["kind", "subject", "remedy"].map(|field| findings[1][field].as_str().unwrap());
        assert_eq!(
            found,
            ["essential_rule", "essential rule", "cargo xtask why quorum"]
        );
    }

    #[test]
    fn a_mistake_comes_before_what_is_not_written_yet() {
        let (verdict, _) = graded(vec![
            panicked(OTHER, "not yet implemented", 2),
            wrong(ESSENTIAL, "two leaders"),
        ]);
        let todo = "Your code reaches a `todo!()` at src/lib.rs:2, in `half`";
        assert_eq!(subjects(&verdict), ["A broken guarantee", todo]);
    }

    #[test]
    fn tests_that_die_on_one_line_are_one_finding_with_the_call_and_the_last_prints() {
        let message = "after `half()`: the submission panics: 9 of 3";
        let mut caught = failed(OTHER, Status::Failed, Kind::Panic, message);
        caught.place = Some(Place::new("src/lib.rs", 2, 1));
        caught.output = Some((1..=99).map(|line| format!("print {line}\n")).collect());
        let bare = panicked(ESSENTIAL, "9 of 4", 2);
        let (verdict, report) = graded(vec![bare, caught]);
        assert_eq!(
            subjects(&verdict),
            ["Your code panics at src/lib.rs:2, in `half`"]
        );
        for part in [
            "In 2 tests",
            "after `half()`",
            "│ a[9]",
            "print 92",
            "print 99",
        ] {
            assert!(report.contains(part), "expected `{part}` in:\n{report}");
        }
        for part in ["9 of 4", "print 91", "Handout"] {
            assert!(!report.contains(part), "expected no `{part}` in:\n{report}");
        }
    }
}
