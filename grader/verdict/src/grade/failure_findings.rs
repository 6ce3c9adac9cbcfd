//! The findings that a report begins with: what kind of failure the tests saw, each reason once.

use spacetime::phrase::BROKEN;

use crate::report::{sanitize, sentence};
use crate::run::{FailureKind, Status, TestResult};
use crate::score::failure_group::{
    BROKEN_GUARANTEE, FailureGroup, HANG, PANIC, STALL, TODO, WRONG_VALUE,
};
use crate::score::{Finding, Verdict};
use rules::source::{Enclosing, Files};

/// One finding for each group of failed tests. `files` are the submission's.
pub(super) fn findings(verdict: &Verdict, files: &Files) -> Vec<Finding> {
    let groups = verdict.failure_groups();
    groups
        .iter()
        .map(|it| finding(verdict, it, files))
        .collect()
}

pub(super) fn finding(verdict: &Verdict, group: &FailureGroup<'_>, files: &Files) -> Finding {
    let test = group.tests[0];
    let text = test.place.as_ref().and_then(|place| files.get(&place.file));
    let at = test.place.as_ref().map_or(String::new(), |place| {
        let function = Enclosing::of(text.map_or("", String::as_str), place).in_function();
        format!(" at {}:{}{function}", place.file, place.line)
    });
    let subject = match (group.kind, test.status) {
        _ if group.is_todo() => format!("{TODO}{at}"),
        (FailureKind::Panic, _) => format!("{PANIC}{at}"),
        (FailureKind::Hang, Status::TimedOut) if at.is_empty() => format!("{HANG} in time"),
        (FailureKind::Hang, _) if at.is_empty() => HANG.to_owned(),
        (FailureKind::Hang, _) => format!("{HANG}: it was stopped{at}"),
        (FailureKind::Stall, _) => format!("{STALL}: your code makes no progress"),
        _ if breaks_a_guarantee(verdict, test) => BROKEN_GUARANTEE.to_owned(),
        _ => WRONG_VALUE.to_owned(),
    };
    let name = sentence(&test.name);
    let mut message = match group.tests.len() {
        1 => format!("In the test \"{name}\":\n"),
        count => format!("In {count} tests, such as \"{name}\":\n"),
    };
    message += &group.excerpt().0;
    let printed = sanitize::last_lines(test.output.as_deref().unwrap_or_default());
    if !printed.is_empty() {
        message += &format!("\nit printed:\n  {}", printed.join("\n  "));
    }
    let source_line = test.place.as_ref().zip(text).and_then(|(place, text)| {
        let index = (place.line as usize).checked_sub(1)?;
        text.lines().nth(index).map(str::to_owned)
    });
    Finding {
        place: test.place.clone(),
        source_line,
        ..Finding::new(&subject, message, None)
    }
}

fn breaks_a_guarantee(verdict: &Verdict, test: &TestResult) -> bool {
    let mut essential = verdict.broken_rules.iter().flat_map(|rule| &rule.tests);
    let is_invariant = |message: &String| message.starts_with(BROKEN);
    essential.any(|name| *name == test.name) || test.message.as_ref().is_some_and(is_invariant)
}

#[cfg(test)]
mod tests {
    use rules::spec::{EssentialRule, Spec};

    use super::super::{Options, verdict::verdict};
    use super::{Files, Status, TestResult, Verdict, findings};
    use crate::report::{Format, Style, render};
    use crate::score::{Place, Points};

    const ESSENTIAL: &str = "decisions::a_majority_decides";
    const OTHER: &str = "majorities::a_majority_is_more_than_half";

    fn failed(name: &str, status: Status, message: &str, line: Option<usize>) -> TestResult {
        TestResult {
            status,
            message: Some(message.to_owned()),
            place: line.map(|line| Place::new("src/lib.rs", line, 1)),
            ..TestResult::not_run(name)
        }
    }

    /// The verdict and its report in the tiny course, with one essential test.
    fn graded(results: Vec<TestResult>) -> (Verdict, String) {
        let mut spec = Spec::load("../tests/gate/course/spec/quorum.json".as_ref()).unwrap();
        spec.passing_score = 50;
        spec.essential_rules = vec![EssentialRule {
            rule: "A majority decides.".to_owned(),
            tests: vec![ESSENTIAL.to_owned()],
        }];
        let options = Options {
            profile: sandbox::Profile::Off,
            jobs: 1,
            seed: String::new(),
            shrink: true,
            progress: None,
        };
        let mut verdict = verdict(&spec, "ada".as_ref(), &options, |_| Ok(results));
        let files = Files::from([(
            "src/lib.rs".to_owned(),
            "fn half() {\n    a[9]\n}".to_owned(),
        )]);
        verdict.findings = findings(&verdict, &files);
        let report = render(
            std::slice::from_ref(&verdict),
            Format::Terminal,
            &Style::default(),
        );
        (verdict, report)
    }

    #[test]
    fn each_kind_has_its_finding_and_the_same_points_and_only_one_breaks_the_rule() {
        for (status, message, subject) in [
            (
                Status::Failed,
                "after `a`: the submission panics: no",
                "Your code panics",
            ),
            (
                Status::TimedOut,
                "still running after 10.0 s",
                "A call does not return in time",
            ),
            (
                Status::Crashed,
                "the stack overflowed",
                "A call does not return",
            ),
            (
                Status::Failed,
                "no progress: a leader",
                "A stall: your code makes no progress",
            ),
            (
                Status::Failed,
                "while the test was being set up: 2",
                "A wrong value",
            ),
            (Status::Failed, "two leaders", "A broken guarantee"),
        ] {
            let passed = TestResult {
                status: Status::Passed,
                ..TestResult::not_run(OTHER)
            };
            let (verdict, report) = graded(vec![failed(ESSENTIAL, status, message, None), passed]);
            assert_eq!(verdict.findings[0].subject, subject);
            assert_eq!(verdict.points, Some(Points::whole(49)), "{report}");
            let is_broken = subject == "A broken guarantee";
            assert_eq!(!verdict.broken_rules.is_empty(), is_broken, "{report}");
            assert_eq!(report.contains("rule is broken"), is_broken, "{report}");
            assert_eq!(report.contains("being checked"), !is_broken, "{report}");
            assert_eq!(report.matches(message).count(), 1, "{report}");
        }
    }

    #[test]
    fn a_mistake_comes_before_what_is_not_written_yet() {
        let todo = failed(
            OTHER,
            Status::Panicked,
            "your code panicked: not yet implemented",
            Some(2),
        );
        let (verdict, _) = graded(vec![
            todo,
            failed(ESSENTIAL, Status::Failed, "two leaders", None),
        ]);
        let subjects = Vec::from_iter(verdict.findings.iter().map(|it| it.subject.as_str()));
        let todo = "Your code reaches a `todo!()` at src/lib.rs:2, in `half`";
        assert_eq!(subjects, ["A broken guarantee", todo]);
    }

    #[test]
    fn tests_that_die_on_one_line_are_one_finding_with_the_call_and_the_last_prints() {
        let caught = TestResult {
            output: Some((1..=99).map(|line| format!("print {line}\n")).collect()),
            ..failed(
                OTHER,
                Status::Failed,
                "after `half()`: the submission panics: 9 of 3",
                Some(2),
            )
        };
        let bare = failed(
            ESSENTIAL,
            Status::Panicked,
            "your code panicked: 9 of 4",
            Some(2),
        );
        let (verdict, report) = graded(vec![bare, caught]);
        let subjects = Vec::from_iter(verdict.findings.iter().map(|it| it.subject.as_str()));
        assert_eq!(subjects, ["Your code panics at src/lib.rs:2, in `half`"]);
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
