//! The findings that a report begins with: what kind of failure the tests saw, each reason once.

use crate::report::{sanitize, sentence};
use crate::run::{FailureKind, Status, TestResult};
use crate::score::lead::{BROKEN_GUARANTEE, HANG, Lead, PANIC, STALL, WRONG_VALUE};
use crate::score::{Finding, Verdict};
use rules::source::{Enclosing, Files};

/// One finding for each of the verdict's leads. `files` are the submission's.
pub(super) fn findings(verdict: &Verdict, files: &Files) -> Vec<Finding> {
    let leads = verdict.leads();
    leads.iter().map(|it| finding(verdict, it, files)).collect()
}

pub(super) fn finding(verdict: &Verdict, lead: &Lead<'_>, files: &Files) -> Finding {
    let test = lead.tests[0];
    let text = test.place.as_ref().and_then(|place| files.get(&place.file));
    let at = test.place.as_ref().map_or(String::new(), |place| {
        let function = Enclosing::of(text.map_or("", String::as_str), place).in_function();
        format!(" at {}:{}{function}", place.file, place.line)
    });
    let subject = match (lead.kind, test.status) {
        (FailureKind::Panic, _) => format!("{PANIC}{at}"),
        (FailureKind::Hang, Status::TimedOut) if at.is_empty() => format!("{HANG} in time"),
        (FailureKind::Hang, _) if at.is_empty() => HANG.to_owned(),
        (FailureKind::Hang, _) => format!("{HANG}: it was stopped{at}"),
        (FailureKind::Stall, _) => format!("{STALL}: your code makes no progress"),
        _ if breaks_a_guarantee(verdict, test) => BROKEN_GUARANTEE.to_owned(),
        _ => WRONG_VALUE.to_owned(),
    };
    let name = sentence(&test.name);
    let mut message = match lead.tests.len() {
        1 => format!("In the test \"{name}\":\n"),
        count => format!("In {count} tests, such as \"{name}\":\n"),
    };
    message += &lead.excerpt().0;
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
    let is_invariant = |message: &String| message.starts_with("broken: ");
    essential.any(|name| *name == test.name) || test.message.as_ref().is_some_and(is_invariant)
}
