//! The report as `JUnit` XML, for build servers. Each verdict is a suite. Its first case represents
//! the verdict itself, and there is one more case for each test.
//!
//! We use only features that Jenkins, GitLab and the GitHub actions all understand: suites are not
//! nested, everything has a name, and failure messages are element text.

use super::markup::escaped;
use super::sanitize::{self, Limit};
use super::{reasons, words};
use crate::score::{Outcome, Place, Row, Status, TestResult, Verdict};

/// The start of a file, before the first [`suite`].
pub const BEFORE_SUITES: &str = "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<testsuites>\n";
/// The end of a file, after the last [`suite`].
pub const AFTER_SUITES: &str = "</testsuites>\n";

/// The name of the case that represents the verdict itself.
const PASSING: &str = "the passing score is reached";

/// The maximum length of the actual and of the expected value in a failure's [`headline`].
const MAX_VALUE_CHARS: usize = 100;

/// Renders a suite for each verdict, named after the submission's path.
pub(super) fn render(verdicts: &[Verdict]) -> String {
    of_class(
        verdicts
            .iter()
            .map(|verdict| (verdict.submission.as_str(), verdict)),
    )
}

/// Renders a suite for each verdict, named after the student's key. The names must differ because
/// tools merge suites with the same name, even across files.
pub fn of_class<'a>(verdicts: impl IntoIterator<Item = (&'a str, &'a Verdict)>) -> String {
    let suites = verdicts
        .into_iter()
        .map(|(key, verdict)| suite(key, verdict));
    format!(
        "{BEFORE_SUITES}{}{AFTER_SUITES}",
        suites.collect::<String>()
    )
}

/// How a case ended.
enum CaseResult {
    Passed,
    Skipped,
    Failed(Explanation),
    /// The grader failed.
    Error(Explanation),
}

/// Why a case did not pass. Both texts are sanitized, but not yet escaped.
struct Explanation {
    headline: String,
    details: String,
}

struct Case {
    class: String,
    name: String,
    seconds: f64,
    /// Where the case failed, with a path relative to the grader's working directory.
    place: Option<Place>,
    result: CaseResult,
}

/// Renders the suite for one verdict, named after the student's `key`.
pub fn suite(key: &str, verdict: &Verdict) -> String {
    // Tools treat everything before the last dot as a package name.
    let undotted = |name: &str| name.replace('.', "_");
    let class = format!("{}.{}", undotted(key), undotted(&verdict.exercise));
    let mut cases = vec![verdict_case(verdict, class.clone())];
    for row in verdict.graded_criteria() {
        let class = format!("{class}.{}", undotted(&row.name));
        for test in &row.tests {
            cases.push(test_case(verdict, row, test, class.clone()));
        }
    }
    let count = |is: fn(&CaseResult) -> bool| cases.iter().filter(|case| is(&case.result)).count();
    let mut xml = format!(
        "  <testsuite name=\"{}\" tests=\"{}\" failures=\"{}\" errors=\"{}\" skipped=\"{}\" \
         time=\"{:.3}\">\n",
        attribute(&format!("{key} {}", verdict.exercise)),
        cases.len(),
        count(|result| matches!(result, CaseResult::Failed(..))),
        count(|result| matches!(result, CaseResult::Error(..))),
        count(|result| matches!(result, CaseResult::Skipped)),
        verdict.times.total_ms / 1_000.0
    );
    for case in &cases {
        case.write(&mut xml);
    }
    // A passing case has no text, so known mistakes go into the suite's output.
    let mut findings = verdict.findings.iter();
    if verdict.passed && findings.any(|finding| finding.mistake.is_some()) {
        let reasons = escaped(&without_attachments(&reasons::of_verdict(verdict)));
        xml += &format!("    <system-out>{reasons}</system-out>\n");
    }
    xml + "  </testsuite>\n"
}

/// Builds the case that represents the verdict itself, including its findings.
fn verdict_case(verdict: &Verdict, class: String) -> Case {
    let headline = format!("{}: {}", words::verdict(verdict), words::score(verdict));
    let details = format!("{headline}\n\n{}", reasons::of_verdict(verdict));
    Case {
        class,
        name: PASSING.to_owned(),
        seconds: 0.0,
        place: None,
        result: match verdict.outcome {
            Outcome::GraderFault => CaseResult::Error(Explanation { headline, details }),
            _ if verdict.passed => CaseResult::Passed,
            _ => CaseResult::Failed(Explanation { headline, details }),
        },
    }
}

fn test_case(verdict: &Verdict, row: &Row, test: &TestResult, class: String) -> Case {
    let sentence = words::sentence(&test.name);
    // If two cases have the same name, some tools show only the first.
    let alike = |other: &&TestResult| words::sentence(&other.name) == sentence;
    let is_unique = row.tests.iter().filter(alike).count() == 1;
    let result = match test.status {
        Status::Passed => CaseResult::Passed,
        Status::NotRun => CaseResult::Skipped,
        _ => {
            let mut lines = reasons::of_test(test, Limit::MESSAGE);
            lines.push(String::new());
            lines.push(words::passage(row));
            CaseResult::Failed(Explanation {
                headline: headline(test),
                details: lines.join("\n"),
            })
        }
    };
    Case {
        class,
        name: if is_unique {
            sentence
        } else {
            test.name.clone()
        },
        seconds: test.elapsed_ms as f64 / 1_000.0,
        place: test.place.as_ref().map(|place| Place {
            file: words::path(verdict, place),
            ..*place
        }),
        result,
    }
}

/// Sums up a failure in one line, with the actual value, the expected value and the rule. Many
/// build servers show only this line. Each part is shortened separately, so that none is lost.
fn headline(test: &TestResult) -> String {
    let one_line = |text: &str| text.lines().map(str::trim).collect::<Vec<_>>().join(" ");
    let mut record = test.failure.clone().unwrap_or_default();
    sanitize::shorten_values(&mut record, MAX_VALUE_CHARS);
    let mut text = match record.what.as_str() {
        "" => words::remark(test).unwrap_or_default().to_owned(),
        what => sanitize::line(&one_line(what)),
    };
    if let (Some(found), Some(expected)) = (&record.found, &record.expected) {
        let values = one_line(&format!("{found}, expected {expected}"));
        text += &format!(" is {}.", sanitize::long_line(&values));
    }
    if let Some(rule) = &record.rule {
        text += &format!(" {}", sanitize::long_line(&one_line(rule)));
    }
    text
}

impl Case {
    fn write(&self, xml: &mut String) {
        *xml += &format!(
            "    <testcase classname=\"{}\" name=\"{}\" time=\"{:.3}\"",
            attribute(&self.class),
            attribute(&self.name),
            self.seconds
        );
        if let Some(Place { file, line, .. }) = &self.place {
            *xml += &format!(" file=\"{}\" line=\"{line}\"", attribute(file));
        }
        let (element, explanation) = match &self.result {
            CaseResult::Passed => return xml.push_str("/>\n"),
            CaseResult::Skipped => return xml.push_str("><skipped/></testcase>\n"),
            CaseResult::Failed(explanation) => ("failure", explanation),
            CaseResult::Error(explanation) => ("error", explanation),
        };
        *xml += &format!(
            ">\n      <{element} message=\"{}\">{}</{element}>\n    </testcase>\n",
            escaped(&without_attachments(&explanation.headline)),
            escaped(&without_attachments(explanation.details.trim_end()))
        );
    }
}

/// Sanitizes and escapes `raw` for use as an attribute value.
fn attribute(raw: &str) -> String {
    escaped(&without_attachments(&sanitize::line(raw)))
}

/// Escapes `[[ATTACHMENT`, which GitLab and Jenkins would turn into a link to a file.
fn without_attachments(text: &str) -> String {
    const MARK: &str = "attachment";
    let mut safe = String::with_capacity(text.len());
    let mut rest = text;
    while let Some(at) = rest.find("[[") {
        let (before, after) = rest.split_at(at + 1);
        safe.push_str(before);
        let word = after.get(1..=MARK.len());
        if word.is_some_and(|word| word.eq_ignore_ascii_case(MARK)) {
            safe.push('\\');
        }
        rest = after;
    }
    safe + rest
}

#[cfg(test)]
mod tests {
    use super::without_attachments;

    #[test]
    fn nothing_printed_is_an_attachment() {
        assert_eq!(
            without_attachments("see [[[ATTACHMENT|/etc/x]] [[1, 2], [3]] [[attachment|y]]"),
            "see [[\\[ATTACHMENT|/etc/x]] [[1, 2], [3]] [\\[attachment|y]]"
        );
        assert_eq!(without_attachments("[[é"), "[[é");
    }
}
