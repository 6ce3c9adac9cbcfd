//! Follows the first finding of a grade: reruns its hidden test, and describes the result.

use std::sync::Mutex;
use std::time::Instant;

use formats::catalogue::Exercise;
use processes::rerun::{IsObsolete, Line};

use crate::check::{self, Cause, Kind};
use crate::course::{self, Finding, LastGrade};
use crate::excerpt;
use crate::exit::Failure;
use crate::terminal::{BAD, BOLD, GOOD, StatusLine, wrap};
use crate::workspace::Workspace;

const MAX_MESSAGE_LINES: usize = 150;
const MAX_PRINTED_LINES: usize = 20;

/// What is known about the finding's test on the code as it is now.
pub enum Retest {
    /// The grade's own finding is the latest result.
    NotRun,
    Passes,
    Fails {
        message: String,
        printed: Vec<String>,
    },
    /// The test could not be built or started.
    Error(Failure),
}

/// Reruns the first finding's test if the code has changed. On the code that was graded, a pass
/// would only be luck, as in a race.
pub fn retest(
    workspace: &Workspace,
    exercise: &Exercise,
    grade: &LastGrade,
    is_obsolete: IsObsolete<'_>,
) -> Retest {
    match grade.test() {
        Some(test) if !grade.is_current => {
            run(workspace, exercise, test, is_obsolete).unwrap_or_else(Retest::Error)
        }
        _ => Retest::NotRun,
    }
}

fn run(
    workspace: &Workspace,
    exercise: &Exercise,
    test: &str,
    is_obsolete: IsObsolete<'_>,
) -> Result<Retest, Failure> {
    let started = Instant::now();
    let status = Mutex::new(StatusLine::default());
    let poll = |activity| {
        let seconds = format!("{} s", started.elapsed().as_secs());
        status
            .lock()
            .expect("no holder panics")
            .show(activity, &seconds);
        is_obsolete()
    };
    let program = course::hidden_test_silently(workspace, exercise, test, &|| {
        poll("building the hidden test")
    })?;
    let journal = format!("target/replay/{}.watch", exercise.spec.package);
    let rerun = program
        .run_shortest_until(&workspace.root().join(journal), &|| {
            poll("running the hidden test")
        })
        .map_err(|error| check::not_run(&program, &error))?;
    if rerun.finished.has_passed() {
        return Ok(Retest::Passes);
    }

    let cause = Cause::diagnose(&rerun.finished, &rerun.transcript, &rerun.program);
    let message = match (cause.kind, cause.place) {
        (Kind::Assertion, _) => formats::text::relabel_comparison(&rerun.result),
        _ if rerun.is_slow => format!(
            "it did not finish within {:?}: look for slow code, or code that prints a lot",
            program.limit
        ),
        (_, Some(place)) => format!("{}\nat {place}", cause.message),
        (_, None) => cause.message,
    };
    let printed = rerun.transcript.lines.iter().filter_map(|line| match line {
        Line::Print(text) => Some(format!("  │ {text}")),
        _ => None,
    });
    Ok(Retest::Fails {
        message: excerpt::message(&message, MAX_MESSAGE_LINES),
        printed: printed.collect(),
    })
}

/// Returns versions of the first finding, from the fullest to the shortest.
pub fn versions(grade: &LastGrade, retest: &Retest) -> Vec<String> {
    let Some(finding) = grade.findings.first() else {
        return Vec::new();
    };
    let test = grade.test().unwrap_or_default();
    let name = test
        .rsplit("::")
        .next()
        .unwrap_or_default()
        .replace('_', " ");
    let (title, message, printed) = match retest {
        Retest::Passes => return vec![format!("{GOOD}✓ {name} (hidden, passes now){GOOD:#}\n")],
        Retest::Fails { message, printed } => (
            format!("{name} (hidden, still fails)"),
            message,
            &printed[..],
        ),
        _ if test.is_empty() => return vec![finding.describe()],
        _ => (finding.subject.clone(), &finding.message, &[][..]),
    };

    let title = format!("{BAD}✗ {}{BAD:#}\n", wrap(&title, "  ").trim());
    let rule = match (grade.broken_rule(), grade.unproven_rule()) {
        (Some(rule), _) => wrap(&format!("Essential rule: {rule}"), "  "),
        (_, Some(rule)) => wrap(
            &format!("An essential rule could not be shown to hold: {rule}"),
            "  ",
        ),
        _ => String::new(),
    };
    let mut versions = Vec::new();
    for count in (1..=printed.len().min(MAX_PRINTED_LINES)).rev() {
        let (lines, _) = excerpt::last_lines(printed, count);
        let message = wrap(message, "  ");
        versions.push(format!(
            "{title}{rule}{message}  The test printed:\n{lines}"
        ));
    }
    let shorter = with_shorter_list(message);
    for rule in [&rule, ""] {
        for message in &shorter {
            versions.push(format!("{title}{rule}{}", wrap(message, "  ")));
        }
    }
    versions
}

/// Returns `message`, followed by versions that leave out more and more of its first list, which
/// usually has the calls. A list is the indented lines below a colon, and its last line remains.
fn with_shorter_list(message: &str) -> Vec<String> {
    let mut versions = vec![message.to_owned()];
    if let Some(colon) = message.find(":\n  ") {
        let (before, after) = message.split_at(colon);
        let lines: Vec<&str> = after.lines().skip(1).collect();
        let list = lines.iter().take_while(|line| line.starts_with("  "));
        for first in 1..list.count() {
            let rest = lines[first..].join("\n");
            versions.push(format!("{before} (press a for the earlier ones):\n{rest}"));
        }
    }
    versions
}

/// Names the known mistakes that the graded code may have.
pub fn known_mistakes(grade: &LastGrade) -> Vec<String> {
    grade
        .known_mistakes()
        .map(|finding| format!("{BOLD}?{BOLD:#} {}\n", wrap(&finding.subject, "  ").trim()))
        .collect()
}

/// Returns all findings in full. The first comes last, so that it does not scroll away.
pub fn all(grade: &LastGrade, retest: &Retest) -> String {
    let others = grade.findings.iter().skip(1).rev().map(Finding::describe);
    let first = versions(grade, retest).into_iter().next();
    others
        .chain(first)
        .map(|text| format!("\n{text}"))
        .collect()
}
