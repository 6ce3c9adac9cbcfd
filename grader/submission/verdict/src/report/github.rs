//! The report for GitHub Actions. Annotations are printed as workflow commands on standard output,
//! and the step summary goes to a file.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use super::sanitize::{self, Limit};
use super::{failures, markdown, reasons, words};
use crate::score::{Finding, Outcome, Place, Row, TestResult, Verdict};

/// GitHub shows at most this many annotations of each level for a step.
const MAX_ANNOTATIONS: usize = 10;
/// GitHub discards the entire summary if it is longer than this many bytes.
const MAX_SUMMARY_BYTES: u64 = 1024 * 1024;
/// Keeps a message below the length at which GitHub silently truncates it, even if every character
/// counts twice.
const MESSAGE: Limit = Limit {
    lines: 40,
    chars: 1_800,
};

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Level {
    Notice,
    Warning,
    Error,
}

impl Level {
    fn name(self) -> &'static str {
        match self {
            Self::Notice => "notice",
            Self::Warning => "warning",
            Self::Error => "error",
        }
    }
}

/// The subject of an annotation, in order of importance.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Subject {
    Verdict,
    Finding,
    Test,
}

struct Annotation {
    subject: Subject,
    level: Level,
    title: String,
    /// The annotated location, with its path relative to the grader's working directory.
    place: Option<(String, Place)>,
    lines: Vec<String>,
}

/// Renders annotations for the verdicts, then for the findings and the failed tests. Those beyond
/// GitHub's limit are printed as plain log lines.
pub(super) fn render(verdicts: &[Verdict]) -> String {
    let mut annotations: Vec<Annotation> = verdicts.iter().flat_map(annotate_verdict).collect();
    annotations.sort_by_key(|annotation| (annotation.subject, Reverse(annotation.level)));
    let mut shown: BTreeMap<Level, usize> = BTreeMap::new();
    let mut commands = String::new();
    let mut log = String::new();
    for annotation in &annotations {
        let shown = shown.entry(annotation.level).or_default();
        *shown += 1;
        if *shown <= MAX_ANNOTATIONS {
            commands += &annotation.command();
        } else {
            log += &annotation.plain();
        }
    }
    commands + &log
}

/// Renders as much of the Markdown report as fits into a step summary that already has `taken`
/// bytes. If anything is left out, the text says so.
pub fn summary(verdicts: &[Verdict], taken: u64) -> String {
    // Start with a blank line to end whatever block another program wrote last.
    let gap = if taken > 0 { "\n" } else { "" };
    let room = MAX_SUMMARY_BYTES.saturating_sub(taken + gap.len() as u64);
    let room = usize::try_from(room).unwrap_or(usize::MAX);
    match markdown::within(verdicts, room).as_str() {
        "" => String::new(),
        text => format!("{gap}{text}"),
    }
}

fn annotate_verdict(verdict: &Verdict) -> Vec<Annotation> {
    let level = match (verdict.passed, verdict.outcome) {
        (true, Outcome::Graded) => Level::Notice,
        _ => Level::Error,
    };
    // Lost points are only a warning if the submission still passes.
    let level_of_loss = if verdict.passed {
        Level::Warning
    } else {
        Level::Error
    };
    let headline = format!("{}: {}", words::verdict(verdict), words::score(verdict));
    // The findings have annotations of their own.
    let reasons = reasons::without_findings(verdict).join("\n\n");
    let mut annotations = vec![Annotation {
        subject: Subject::Verdict,
        level,
        title: format!("{} {}", verdict.id, verdict.title),
        place: None,
        lines: std::iter::once(headline)
            .chain(reasons.lines().map(str::to_owned))
            .collect(),
    }];
    // Skip findings about failed tests, because those tests get their own annotations.
    let mut findings = verdict.shown_findings();
    findings.retain(|finding| !finding.is_about_failed_tests());
    for finding in &findings {
        annotations.push(annotate_finding(verdict, finding, level_of_loss));
    }
    let mut groups = Vec::new();
    for row in words::rows_to_show(verdict) {
        groups.extend(failures::groups(row).into_iter().map(|group| (row, group)));
    }
    // GitHub shows only the first few annotations, so those about essential rules come first.
    let rules = verdict.unmet_rules();
    groups.sort_by_key(|(_, group)| {
        let mut tests = rules.iter().flat_map(|rule| &rule.tests);
        let index = tests.position(|name| group.iter().any(|test| test.name == *name));
        (index.unwrap_or(usize::MAX), group[0].awaited_step())
    });
    for (row, group) in groups {
        annotations.push(annotate_tests(verdict, row, &group, level_of_loss));
    }
    annotations
}

fn annotate_finding(verdict: &Verdict, finding: &Finding, level: Level) -> Annotation {
    let mut lines = sanitize::lines(&finding.message, MESSAGE);
    let remedy = finding.remedy.as_deref().unwrap_or_default();
    lines.extend(sanitize::lines(remedy, MESSAGE));
    Annotation {
        subject: Subject::Finding,
        level,
        title: format!("{} {}", verdict.id, finding.subject),
        place: locate(verdict, finding.place.as_ref()),
        lines,
    }
}

/// Builds one annotation for a group of tests that failed in the same way.
fn annotate_tests(verdict: &Verdict, row: &Row, group: &[&TestResult], level: Level) -> Annotation {
    let mut lines = reasons::names(group);
    lines.extend(reasons::of_test(group[0], MESSAGE));
    lines.push(words::passage(row));
    Annotation {
        subject: Subject::Test,
        level,
        title: format!("{} {}", verdict.id, row.name),
        place: locate(verdict, group[0].place.as_ref()),
        lines,
    }
}

fn locate(verdict: &Verdict, place: Option<&Place>) -> Option<(String, Place)> {
    place.map(|place| (words::path(verdict, place), place.clone()))
}

impl Annotation {
    /// Formats the annotation as a workflow command. It stays on one line, so that its text cannot
    /// start another command.
    fn command(&self) -> String {
        let place = self.place.as_ref().map_or(String::new(), |(path, place)| {
            let path = escape_property(path);
            format!("file={path},line={},col={},", place.line, place.column)
        });
        format!(
            "::{} {place}title={}::{}\n",
            self.level.name(),
            escape_property(&self.title),
            escape_data(&self.lines.join("\n"))
        )
    }

    /// Formats the annotation as plain log lines, which GitHub does not interpret.
    fn plain(&self) -> String {
        let place = self.place.as_ref().map_or(String::new(), |(path, place)| {
            format!(" at {path}:{}:{}", place.line, place.column)
        });
        let head = format!("{}: {}{place}", self.level.name(), self.title);
        let mut text = sanitize::line(&head) + "\n";
        for line in &self.lines {
            text += &format!("  {}\n", sanitize::guard(line));
        }
        text
    }
}

fn escape_data(text: &str) -> String {
    text.replace('%', "%25")
        .replace('\r', "%0D")
        .replace('\n', "%0A")
}

fn escape_property(raw: &str) -> String {
    escape_data(&sanitize::line(raw))
        .replace(':', "%3A")
        .replace(',', "%2C")
}

#[cfg(test)]
mod tests {
    use super::{escape_data, escape_property, render, summary};
    use crate::report::samples;

    #[test]
    fn what_a_command_is_made_of_is_escaped() {
        assert_eq!(escape_data("100 %\r\na:b,c"), "100 %25%0D%0Aa:b,c");
        assert_eq!(escape_property("src/a,b:c%.rs"), "src/a%2Cb%3Ac%25.rs");
    }

    #[test]
    fn a_failed_test_is_shown_beside_the_line_that_panicked() {
        let text = render(&[samples::half()]);
        let first = "::error title=EX00 Vector clock%3A who knew what::NOT PASSED: 27.5 of 100";
        assert!(text.starts_with(first), "{text}");
        let beside = "::error file=submissions/grace.zip/vector-clock/src/order.rs,line=41,col=17,\
                      title=EX00 causal order::✗ a missing entry";
        assert!(text.contains(beside), "{text}");
    }

    #[test]
    fn github_gets_as_many_annotations_as_it_shows_and_the_log_has_the_rest() {
        let text = render(&vec![samples::half(); 6]);
        let commands = text.lines().take_while(|line| line.starts_with("::"));
        assert_eq!(commands.count(), 10, "{text}");
        assert_eq!(text.matches("\n::").count(), 9, "none comes later");
        assert_eq!(text.matches("index out of bounds").count(), 6, "{text}");
        assert!(text.contains("\nerror: EX00 causal order at "), "{text}");
    }

    #[test]
    fn a_summary_fits_beside_what_is_there_and_says_what_is_left_out() {
        let verdicts = vec![samples::half(); 2_000];
        let full = summary(&verdicts[..2], 0);
        assert!(!full.contains("left out"), "{full}");
        for taken in [0, 1_000_000, 1_048_000] {
            let text = summary(&verdicts, taken);
            assert!(text.len() as u64 + taken <= 1024 * 1024);
            assert!(text.ends_with("left out.**\n"), "{taken}");
            assert_eq!(text.matches("```").count() % 2, 0, "no block stays open");
        }
        assert_eq!(summary(&verdicts, 1024 * 1024), "");
    }
}
