//! What every report must and must never show.

mod hostile;
#[cfg(unix)]
mod readers;
mod stored;

use spacetime::failure::{Kind, Record};

use hostile::nasty;

use super::{Format, Style, exit_code, json, render, samples};
use crate::score::{Status, StudentTests, TestResult, Verdict};

fn shown(verdict: &Verdict) -> String {
    shown_as(Format::Terminal, verdict)
}

fn shown_as(format: Format, verdict: &Verdict) -> String {
    render(std::slice::from_ref(verdict), format, &Style::default())
}

/// Asserts that the report holds each of `texts`, however its lines are broken.
#[track_caller]
fn check(report: &str, texts: &[&str]) {
    let joined: String = report
        .split(['│', ' ', '\n'])
        .filter(|word| !word.is_empty())
        .collect();
    for text in texts {
        let text: String = text.split([' ', '│']).collect();
        assert!(joined.contains(&text), "`{text}` is missing in:\n{report}");
    }
}

#[test]
fn a_report_refers_to_the_rule_that_broke_and_not_to_the_criterion() {
    let mut verdict = samples::passed();
    let row = &mut verdict.criteria[0];
    row.passage = "1.11 Replacing a member".to_owned();
    row.points = crate::score::Points::ZERO;
    for (message, expected) in [
        (
            "A key has too few replicas. (1.6)",
            "is in section 1.6 of the handout",
        ),
        ("A key has moved. (1.6, 1.11)", "1.11 Replacing a member"),
    ] {
        verdict.criteria[0].tests[0].fail(Status::Failed, Kind::WrongValue, message);
        for format in [Format::Terminal, Format::Markdown, Format::Html] {
            check(&shown_as(format, &verdict), &[expected]);
        }
    }
}

#[test]
fn what_a_passed_test_has_measured_is_shown() {
    let mut verdict = samples::passed();
    assert!(!shown(&verdict).contains("Your figures"));
    verdict.criteria[0].tests[0].message = Some("a write: 4 (2) messages".to_owned());
    for format in [
        Format::Terminal,
        Format::Markdown,
        Format::Html,
        Format::Gradescope,
    ] {
        check(
            &shown_as(format, &verdict),
            &["Your figures", "a write: 4 (2) messages"],
        );
    }
}

#[test]
fn a_full_score_is_a_line_a_criterion() {
    let report = shown(&samples::passed());
    check(
        &report,
        &[
            "EX00 Vector clock",
            "✓ ticks",
            "15 / 15",
            "PASSED 100 of 100 points",
        ],
    );
    assert!(report.lines().count() < 15, "{report}");
    assert!(
        !report.contains("a tick raises"),
        "what passed needs no words:\n{report}"
    );
}

#[test]
fn lost_points_are_explained() {
    let report = shown(&samples::half());
    check(
        &report,
        &[
            "NOT PASSED 27.5 of 100 points, 70 to pass",
            "◐ merging Core 12.5 / 25 2 of 4 tests passed",
            "✗ a receive counts as exactly one event of the receiver",
            "is 2, but must be 3: the receive is an event: one tick, no more and no less",
            "it printed: DEBUG merge called",
            "still running after 10.0 s",
            "your code panicked",
            "at src/order.rs:41:17",
            "Handout, \"1.4 Receiving\": a receive takes the larger",
            "all or nothing",
            "not used: Cargo.toml, build.rs",
        ],
    );
    assert_eq!(
        report.matches("not yet implemented").count(),
        1,
        "said once:\n{report}"
    );
    assert!(
        !report.contains("takes the greater"),
        "passed tests are not listed:\n{report}"
    );
}

#[test]
fn a_reason_is_told_once_in_the_whole_report() {
    let mut verdict = samples::half();
    let panics = verdict.criteria[2].tests[0].clone();
    verdict.criteria[3].tests[0].clone_from(&panics);
    let report = shown(&verdict);
    check(
        &report,
        &["One test fails for the reason given under \"causal order\"."],
    );
    assert_eq!(report.matches("index out of bounds").count(), 1, "{report}");
}

#[test]
fn a_broken_essential_rule_is_said_first_and_keeps_the_points_below_passing() {
    let report = shown(&samples::broken_rule());
    let first: Vec<&str> = report.lines().take(8).collect();
    check(
        &first.join("\n"),
        &[
            "An essential rule is broken: ✗ After a receive the clock is after",
            "The test \"a receive dominates the message\" saw this.",
        ],
    );
    check(
        &report,
        &[
            "NOT PASSED 69 of 100 points",
            "The criteria sum to 93.75, but a submission that breaks",
        ],
    );
}

#[test]
fn findings_are_shown_as_a_compiler_would() {
    let report = shown(&samples::refused());
    check(
        &report,
        &[
            "REFUSED 0 of 100 points",
            "✗ process",
            "at src/lib.rs:57:9",
            "57 std::process::exit(0);",
            "→ Return a `ClockError`",
            "at src/wire.rs:3:22",
        ],
    );
    assert!(
        !report.contains("ticks"),
        "no test ran, so no criterion is shown:\n{report}"
    );
    check(
        &shown(&samples::broken_contract()),
        &["CONTRACT BROKEN", "but the handout has"],
    );
    check(
        &shown(&samples::does_not_compile()),
        &["DOES NOT COMPILE", "E0308", "found `Option"],
    );
}

#[test]
fn a_fault_of_ours_gives_and_takes_nothing() {
    let report = shown(&samples::our_fault());
    check(
        &report,
        &[
            "NO VERDICT no points awarded or deducted",
            "cargo xtask doctor",
        ],
    );
    assert!(!report.contains("0 of 100"), "{report}");
    assert!(!report.contains('┃'), "no bar without points:\n{report}");
}

#[test]
fn a_forged_result_is_named() {
    check(
        &shown(&samples::forged()),
        &["FORGED RESULTS", "negative control, which cannot pass"],
    );
}

#[test]
fn several_verdicts_end_in_a_table() {
    let report = render(&samples::all(), Format::Terminal, &Style::default());
    let table: Vec<&str> = report.lines().rev().take(10).collect();
    assert_eq!(table[0], "  1 of 8 passed");
    check(
        &report,
        &[
            "– 70 ! no verdict",
            "100 70 ✓ passed",
            "27.5 70 ✗ not passed",
        ],
    );
    assert!(
        !report.contains("submissions/ada"),
        "a full score is in the table only:\n{report}"
    );
    assert!(report.contains("submissions/grace"));
}

#[test]
fn long_names_titles_and_rules_are_wrapped_and_not_cut() {
    let mut verdict = samples::broken_rule();
    verdict.title = "Distributed testing: find the bug, and the few steps that show it".into();
    verdict.criteria[0].name = "ticks of a clock that has never heard from any neighbour".into();
    verdict.broken_rules[0].rule = "No acknowledged record is ever lost. ".repeat(8);
    let verdicts = [verdict, samples::passed()];
    let report = render(&verdicts, Format::Terminal, &Style::default());
    assert!(!report.contains('…'), "{report}");
    check(&report, &[&verdicts[0].broken_rules[0].rule]);
    for continuation in [
        "\n    from any neighbour\n",
        "\n        and the few steps that show it\n",
    ] {
        assert!(report.contains(continuation), "{report}");
    }
}

#[test]
fn the_rule_is_shown_in_full_even_if_the_rest_of_the_message_is_cut() {
    let rule = "A clock happened before another if none of its counts is greater.";
    let filler = "another line\n".repeat(100);
    let mut verdict = samples::half();
    for (index, test) in verdict.criteria[1].tests[..2].iter_mut().enumerate() {
        let message = format!("{filler}  why:      {rule} ({index})\n{filler}");
        test.fail(
            Status::Failed,
            spacetime::failure::Kind::WrongValue,
            &message,
        );
    }
    for format in [Format::Gradescope, Format::Markdown, Format::Html] {
        check(
            &shown_as(format, &verdict),
            &["… (cut: ", &format!("{rule} (0)"), &format!("{rule} (1)")],
        );
    }
}

#[test]
fn colour_adds_nothing_but_colour() {
    for verdict in samples::all() {
        let style = Style {
            colour: true,
            width: 80,
        };
        let coloured = render(std::slice::from_ref(&verdict), Format::Terminal, &style);
        let mut plain = String::new();
        let mut rest = coloured.as_str();
        while let Some((before, after)) = rest.split_once("\x1b[") {
            plain += before;
            rest = after.split_once('m').expect("only colours are escapes").1;
        }
        plain += rest;
        assert_eq!(plain, shown(&verdict));
    }
}

#[test]
fn markdown_has_the_table_and_the_reasons() {
    let report = shown_as(Format::Markdown, &samples::half());
    for text in [
        "**NOT PASSED**: 27.5 of 100 points, 70 to pass.",
        "| ◐ | merging | Core | 12.5 / 25 |",
        "### merging: 12.5 of 25 points",
        "- ✗ **a receive counts as exactly one event of the receiver**",
        "at ` src/order.rs:41:17 `",
        "  get(a) after {a:2} receives {b:3} at a is 2",
    ] {
        assert!(report.contains(text), "`{text}` is missing in:\n{report}");
    }
}

#[test]
fn a_criterion_shows_its_shortest_picture_alone() {
    let verdict = samples::broken_rule();
    let page = shown_as(Format::Html, &verdict);
    assert_eq!(page.matches("<svg class=\"run\"").count(), 1);
    assert!(page.contains(">Leader &lt;2&gt;</text>"), "{page}");
    assert!(page.contains(">node 1</text>") && page.contains(">&lt;voter&gt; 2</text>"));
    assert!(!page.contains("Leader <2>") && !page.contains("Leader &lt;5&gt;"));
    assert!(!page.contains("●"), "the letters are shown too: {page}");
    assert!(page.contains("<pre>node 1 after step 2: Leader &lt;2&gt;, log []</pre>"));
    assert!(page.contains("The rule breaks in step 2 (red)"), "{page}");
    for format in [Format::Terminal, Format::Markdown, Format::Gradescope] {
        let report = shown_as(format, &verdict);
        assert!(
            report.contains("[] (breaks") && report.contains("(failed)"),
            "{report}"
        );
        let pictures = report.matches("steps led there").count();
        // The full terminal report is the verbose one, which leaves nothing out.
        let expected = if format == Format::Terminal { 2 } else { 1 };
        assert_eq!(pictures, expected, "{format}:\n{report}");
        assert!(
            report.contains("2 of 20 steps") && report.contains("seed 5"),
            "{report}"
        );
    }
}

#[test]
fn the_verbose_report_shows_all_that_a_test_has_printed() {
    let mut verdict = samples::half();
    let steps: String = (1..=40).map(|step| format!("step {step};\n")).collect();
    let tests = verdict.criteria.iter_mut().flat_map(|row| &mut row.tests);
    for test in tests.filter(|test| test.output.is_some()) {
        test.output = Some(steps.clone());
    }
    let report = shown_as(Format::Terminal, &verdict);
    for step in steps.lines() {
        assert!(report.contains(step), "`{step}` is missing in\n{report}");
    }
}

#[test]
fn json_returns_what_went_in() {
    let verdicts = samples::all();
    let text = render(&verdicts, Format::Json, &Style::default());
    assert_eq!(json::parse(&text).unwrap(), verdicts);
    let nasty: Vec<Verdict> = verdicts.iter().map(nasty).collect();
    let text = render(&nasty, Format::Json, &Style::default());
    assert_eq!(json::parse(&text).unwrap(), nasty, "escaping loses nothing");
}

#[test]
fn json_of_another_version_is_not_misread() {
    let text = render(&[], Format::Json, &Style::default()).replace(": 1", ": 2");
    let error = json::parse(&text).unwrap_err().to_string();
    assert!(error.contains("schema version 2"), "{error}");
    assert!(json::parse("{}").is_err());
    let text = render(&[samples::half()], Format::Json, &Style::default());
    assert!(json::parse(&text.replace("\"status\"", "\"state\"")).is_err());
}

/// Returns a report of all kinds of verdicts, in which every object has a field that is not known
/// yet.
fn report_of_a_later_release() -> (Vec<Verdict>, String) {
    let mut verdicts = samples::all();
    verdicts[0].student_tests = Some(StudentTests {
        score: 80,
        percent: 0,
    });
    let text = render(&verdicts, Format::Json, &Style::default());
    (verdicts, text.replace("{\n", "{\"later\": [1],\n"))
}

#[test]
fn json_with_fields_of_a_later_release_is_read() {
    let (verdicts, text) = report_of_a_later_release();
    assert_eq!(json::parse(&text).unwrap(), verdicts);
}

#[test]
fn a_junit_message_has_both_values_and_the_rule_but_not_the_calls() {
    let message_of = |what: &str, found: &str| {
        let rule = "No clock happened before itself. (1.5)";
        let mut record = Record::mismatch(what, found.to_owned(), "false".to_owned(), rule);
        record.calls.push("clock1 = VectorClock::new()".to_owned());
        let mut verdict = samples::half();
        verdict.criteria[1].tests[0] = TestResult::with_record("merging::a", record);
        let xml = shown_as(Format::Junit, &verdict);
        let rest = xml.split("<failure message=\"").nth(2).unwrap();
        rest.split('"').next().unwrap().to_owned()
    };
    let end = ", expected false. No clock happened before itself. (1.5)";
    assert_eq!(
        message_of("clock1.happened_before(clock1)", "true"),
        format!("clock1.happened_before(clock1) is true{end}")
    );
    let long = message_of(&"call ".repeat(500), &"7".repeat(1_000));
    assert!(long.ends_with(end) && long.len() < 600, "{long}");
}

#[test]
fn exit_codes_tell_the_student_from_the_grader() {
    assert_eq!(exit_code(&[samples::passed(), samples::passed()]), 0);
    assert_eq!(exit_code(&[samples::passed(), samples::half()]), 1);
    assert_eq!(exit_code(&[samples::refused()]), 1);
    assert_eq!(exit_code(&[samples::forged()]), 1);
    assert_eq!(exit_code(&[samples::half(), samples::our_fault()]), 3);
}
