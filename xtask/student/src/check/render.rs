//! The text of a check: one line for all stages, then the first fault.

use rules::catalogue::Exercise;
use rules::rerun::CAN_LIMIT_MEMORY;

use super::cause::Kind;
use super::outcome::{Checked, FailedTest, Outcome};
use crate::excerpt::last_lines;
use crate::terminal::{BAD, BOLD, FAINT, GOOD, wrap};
use crate::workspace::Workspace;

/// The most lines of a test's prints that are shown, and the most warnings.
const PRINTED_LINES: usize = 20;
const WARNINGS: usize = 3;

/// The findings, and what to do next.
pub fn report(workspace: &Workspace, exercise: &Exercise, checked: &Checked, all: bool) -> String {
    let advice = match &checked.outcome {
        outcome if outcome.is_success() => wrap(
            &format!(
                "Your grade comes from the hidden tests, so compare your code with the handout's \
                 rules, then run `cargo xtask {}`.",
                workspace.finishing_command()
            ),
            "",
        ),
        Outcome::Tested {
            is_started: false, ..
        } if workspace.has_lesson(exercise) => format!(
            "The lesson is crates/{}/LESSON.md.\n",
            exercise.spec.package
        ),
        Outcome::Tested {
            is_started: false, ..
        } => {
            format!(
                "The handout is crates/{}/README.md.\n",
                exercise.spec.package
            )
        }
        outcome
            if outcome
                .first_failure()
                .is_some_and(|it| it.cause.kind != Kind::PanicOrHang) =>
        {
            "Your grade comes from the hidden tests. If you are stuck, run `cargo xtask hint`.\n"
                .to_owned()
        }
        _ => String::new(),
    };
    findings(exercise, checked, all) + &advice
}

/// The summary, the first fault or `all`, and the notes.
pub fn findings(exercise: &Exercise, checked: &Checked, all: bool) -> String {
    let (package, outcome) = (&exercise.spec.package, &checked.outcome);
    let mut text = format!("{}\n", summary(exercise, outcome));
    let faults = faults(package, outcome, PRINTED_LINES);
    let limit = |most: usize| if all { usize::MAX } else { most };
    let shown = faults.len().min(limit(1));
    text += &faults[..shown].concat();
    if faults.len() > shown {
        text += &format!(
            "To see {} more, run: cargo xtask check {package} --all\n",
            faults.len() - shown
        );
    }
    let warnings = &checked.warnings;
    let shown = warnings.len().min(limit(WARNINGS));
    text.extend(warnings[..shown].iter().map(|it| format!("{it}\n")));
    if let more @ 1.. = warnings.len() - shown {
        text += &format!("To see {more} more warnings, run: cargo xtask check {package} --all\n");
    }
    text + &notes(exercise, checked).concat()
}

/// Returns versions of the summary and the first fault, with less and less of the test's output.
pub fn first_finding(exercise: &Exercise, outcome: &Outcome) -> Vec<String> {
    let summary = summary(exercise, outcome);
    let version = |printed_lines| {
        let faults = faults(&exercise.spec.package, outcome, printed_lines);
        format!("{summary}\n{}", faults.first().map_or("", String::as_str))
    };
    (0..=PRINTED_LINES).rev().map(version).collect()
}

/// Returns what else the student should know, such as the result of the stories.
pub fn notes(exercise: &Exercise, checked: &Checked) -> Vec<String> {
    let render = |note: &String| match note.contains('\n') {
        true => format!("{note}\n"),
        false => wrap(note, ""),
    };
    let mut notes: Vec<String> = checked.notes.iter().map(render).collect();
    if checked.outcome.is_success() && !CAN_LIMIT_MEMORY {
        let limit = exercise.spec.limits.memory_mib;
        notes.push(format!(
            "The grader allows a test {limit} MiB of memory. This command checks that limit only \
             on Linux.\n"
        ));
    }
    notes
}

fn faults(package: &str, outcome: &Outcome, printed_lines: usize) -> Vec<String> {
    match outcome {
        Outcome::Unreadable(faults)
        | Outcome::Refused(faults)
        | Outcome::PrototypeBroken(faults) => {
            let marked =
                |fault: &String| format!("{BAD}✗{BAD:#} {}", wrap(fault, "  ").trim_start());
            faults.iter().map(marked).collect()
        }
        Outcome::DoesNotCompile(errors) | Outcome::EarlierExerciseBroken(errors) => {
            errors.iter().map(|it| format!("{it}\n")).collect()
        }
        Outcome::Tested {
            is_started: false, ..
        } => Vec::new(),
        Outcome::Tested { failed, .. } => {
            // Tests that end in one panic have one fault.
            let mut places = std::collections::BTreeSet::new();
            let is_new = |it: &&FailedTest| {
                let place = it
                    .cause
                    .place
                    .as_ref()
                    .filter(|_| it.cause.kind == Kind::PanicOrHang);
                place.is_none_or(|place| places.insert(place.clone()))
            };
            failed
                .iter()
                .filter(is_new)
                .map(|it| failed_test(package, it, printed_lines))
                .collect()
        }
    }
}

/// The stages in one line, up to the first with a fault.
pub fn summary(exercise: &Exercise, outcome: &Outcome) -> String {
    let stages = match outcome {
        Outcome::Unreadable(_) => format!("{BAD}the sources cannot be read{BAD:#}"),
        Outcome::Refused(_) => format!("{BAD}the grader would refuse this code{BAD:#}"),
        Outcome::PrototypeBroken(_) => format!("rules ok, {BAD}differs from the prototype{BAD:#}"),
        Outcome::DoesNotCompile(_) => format!("{BAD}does not compile{BAD:#}"),
        Outcome::EarlierExerciseBroken(_) => format!(
            "rules ok, prototype ok, compiles, {BAD}your earlier exercise keeps the public tests from running{BAD:#}"
        ),
        Outcome::Tested {
            is_started: false,
            failed,
            ..
        } if !failed.is_empty() => {
            let todo = failed.iter().find(|it| it.cause.kind == Kind::Todo);
            let place = todo.and_then(|it| it.cause.place.as_deref());
            format!("not started: begin in {}", place.unwrap_or("src/lib.rs"))
        }
        Outcome::Tested { story_fails, .. } => {
            let stories = if *story_fails { ", a story fails" } else { "" };
            let style = if outcome.is_success() { GOOD } else { BAD };
            let share = outcome.share(exercise);
            format!(
                "rules ok, prototype ok, compiles, {style}public tests {} of {}{stories}{style:#}",
                share.passed, share.total
            )
        }
    };
    format!("{BOLD}{}{BOLD:#}: {stages}", exercise.spec.package)
}

fn failed_test(package: &str, failed: &FailedTest, printed_lines: usize) -> String {
    let FailedTest { test, cause, .. } = failed;
    let function = test.name.rsplit("::").next().unwrap_or_default();
    let mut text = format!("{BAD}✗ {} (failed){BAD:#}", function.replace('_', " "));
    if let Some(section) = test
        .section
        .as_ref()
        .filter(|_| cause.kind != Kind::PanicOrHang)
    {
        text += &format!("  (handout {section})");
    }
    text += &format!("\n{}", wrap(&cause.message, "  "));
    if let Some(place) = &cause.place {
        text += &format!("  at {place}\n");
    }
    if !failed.printed.is_empty() {
        let (lines, skipped) = last_lines(&failed.printed, printed_lines);
        let gap = if skipped > 0 {
            "  │ … (`replay` has the earlier lines)\n"
        } else {
            ""
        };
        text += &format!("  The test printed:\n{gap}{lines}");
    }
    text + &format!(
        "  {FAINT}To rerun this test: cargo xtask replay {package} {function}{FAINT:#}\n"
    )
}
