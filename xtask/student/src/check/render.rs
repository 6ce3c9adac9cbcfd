//! Formats the result of a check: a one-line summary, followed by the first problem.

use formats::catalogue::{Exercise, PublicTest};
use processes::rerun::CAN_LIMIT_MEMORY;

use super::cause::Kind;
use super::evidence::describe_changes;
use super::outcome::{Checked, FailedRun, FailedTest, Outcome};
use crate::excerpt::last_lines;
use crate::terminal::{BAD, BOLD, FAINT, GOOD, mark_failed, wrap};
use crate::workspace::Workspace;

/// The maximum number of lines that are shown of a test's output.
const MAX_PRINTED_LINES: usize = 20;
const MAX_WARNINGS: usize = 3;

/// Returns the [`findings`], followed by advice on what to do next.
pub fn report(workspace: &Workspace, exercise: &Exercise, checked: &Checked, all: bool) -> String {
    findings(exercise, checked, all) + &advice(workspace, exercise, &checked.outcome)
}

/// Says what to do next.
pub fn advice(workspace: &Workspace, exercise: &Exercise, outcome: &Outcome) -> String {
    let package = &exercise.spec.package;
    if outcome.is_success() {
        let text = format!(
            "Your grade comes from the hidden tests, so compare your code with the handout's \
             rules, then run `cargo xtask {}`.",
            workspace.finishing_command()
        );
        return wrap(&text, "");
    }
    if let Outcome::Tested { is_started, .. } = outcome
        && !is_started
    {
        return if workspace.has_lesson(exercise) {
            format!("The lesson is crates/{package}/LESSON.md.\n")
        } else {
            format!("The handout is crates/{package}/README.md.\n")
        };
    }
    match outcome.first_failure() {
        Some(failure) if !failure.cause.is_panic_or_hang() => {
            "Your grade comes from the hidden tests. If you are stuck, run `cargo xtask hint`.\n"
                .to_owned()
        }
        _ => String::new(),
    }
}

/// Formats the summary, problems, warnings and notes. Unless `all` is set, only the first problem
/// and the first few warnings are shown.
pub fn findings(exercise: &Exercise, checked: &Checked, all: bool) -> String {
    result(exercise, &checked.outcome, all) + &remarks(exercise, checked, all)
}

/// Formats the first part of the [`findings`]: the summary and the problems.
pub fn result(exercise: &Exercise, outcome: &Outcome, all: bool) -> String {
    let package = &exercise.spec.package;
    let mut text = format!("{}\n", summary(exercise, outcome));
    let problems = problems(exercise, outcome, MAX_PRINTED_LINES);
    let shown = if all {
        problems.clone()
    } else {
        first_problems(outcome, &problems)
    };
    text += &shown.concat();
    let shown = shown.len();
    if problems.len() > shown {
        text += &format!(
            "To see {} more, run: cargo xtask check {package} --all\n",
            problems.len() - shown
        );
    }
    text
}

/// Returns the first of the `problems`. If that is a refusal, the first failed test follows it.
fn first_problems(outcome: &Outcome, problems: &[String]) -> Vec<String> {
    let (refusals, others) = problems.split_at(outcome.refusals().len());
    let first = refusals.first().into_iter().chain(others.first());
    first.cloned().collect()
}

/// Formats the rest of the [`findings`]: the warnings and the notes.
pub fn remarks(exercise: &Exercise, checked: &Checked, all: bool) -> String {
    let package = &exercise.spec.package;
    let warnings = &checked.warnings;
    let limit = if all { usize::MAX } else { MAX_WARNINGS };
    let shown = warnings.len().min(limit);
    let mut text = String::new();
    for warning in &warnings[..shown] {
        text += &format!("{warning}\n");
    }
    let more = warnings.len() - shown;
    if more > 0 {
        text += &format!("To see {more} more warnings, run: cargo xtask check {package} --all\n");
    }
    text + &notes(exercise, checked).concat()
}

/// Recalls an earlier check with its summary, and the name of the test that failed first.
pub fn reminder(exercise: &Exercise, outcome: &Outcome) -> String {
    let mut text = format!("{}\n", summary(exercise, outcome));
    if let Outcome::Tested {
        is_started: true,
        failed,
        ..
    } = outcome
        && let Some(FailedTest { test, cause, .. }) = failed.first()
    {
        let name = function_of(test).replace('_', " ");
        text += &format!("{BAD}✗ {name} (failed in the last check){BAD:#}\n");
        if let (Some(place), true) = (&cause.place, cause.is_panic_or_hang()) {
            text += &format!("  at {place}\n");
        }
    }
    text
}

fn function_of(test: &PublicTest) -> &str {
    test.name.rsplit("::").next().unwrap_or_default()
}

/// Returns versions of the summary and the first problem, with less and less of the test's output.
pub fn first_finding(exercise: &Exercise, outcome: &Outcome) -> Vec<String> {
    let summary = summary(exercise, outcome);
    let version = |printed_lines| {
        let problems = problems(exercise, outcome, printed_lines);
        format!("{summary}\n{}", first_problems(outcome, &problems).concat())
    };
    (0..=MAX_PRINTED_LINES).rev().map(version).collect()
}

/// Returns what else the student should know, such as the result of the stories.
pub fn notes(exercise: &Exercise, checked: &Checked) -> Vec<String> {
    let render = |note: &String| {
        if note.contains('\n') {
            format!("{note}\n")
        } else {
            wrap(note, "")
        }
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

/// Formats each problem, with at most `printed_lines` of a test's output.
pub fn problems(exercise: &Exercise, outcome: &Outcome, printed_lines: usize) -> Vec<String> {
    match outcome {
        Outcome::Unreadable(problems)
        | Outcome::Refused(problems)
        | Outcome::PrototypeBroken(problems) => problems
            .iter()
            .map(|problem| mark_failed(problem))
            .collect(),
        Outcome::DoesNotCompile(errors) | Outcome::EarlierExerciseBroken(errors) => {
            errors.iter().map(|error| format!("{error}\n")).collect()
        }
        Outcome::Tested {
            is_started: false,
            refusals,
            ..
        } if refusals.is_empty() => Vec::new(),
        Outcome::Tested {
            refusals, failed, ..
        } => {
            // If several tests panic at the same place, report only the first.
            let mut places = std::collections::BTreeSet::new();
            let is_new = |test: &&FailedTest| match &test.cause.place {
                Some(place) if test.cause.kind == Kind::Panic => places.insert(place.clone()),
                _ => true,
            };
            let tests = failed
                .iter()
                .filter(is_new)
                .map(|test| failed_test(exercise, test, printed_lines));
            let refusals = refusals.iter().map(|refusal| mark_failed(refusal));
            refusals.chain(tests).collect()
        }
    }
}

/// Summarises the stages on one line, up to the first that failed.
fn summary(exercise: &Exercise, outcome: &Outcome) -> String {
    let stages = match outcome {
        Outcome::Unreadable(_) => format!("{BAD}the sources cannot be read{BAD:#}"),
        Outcome::Refused(_) => format!("{BAD}the grader would refuse this code{BAD:#}"),
        Outcome::PrototypeBroken(_) => format!("rules ok, {BAD}differs from the prototype{BAD:#}"),
        Outcome::DoesNotCompile(_) => format!("{BAD}does not compile{BAD:#}"),
        Outcome::EarlierExerciseBroken(_) => format!(
            "rules ok, prototype ok, compiles, {BAD}your earlier exercise keeps the public tests \
             from running{BAD:#}"
        ),
        Outcome::Tested {
            is_started: false,
            failed,
            ..
        } if !failed.is_empty() => {
            let todo = failed.iter().find(|test| test.cause.kind == Kind::Todo);
            let place = todo.and_then(|test| test.cause.place.as_deref());
            format!("not started: begin in {}", place.unwrap_or("src/lib.rs"))
        }
        Outcome::Tested {
            refusals,
            failed,
            failed_run,
            ..
        } => {
            let earlier = if refusals.is_empty() {
                "rules ok, prototype ok, compiles".to_owned()
            } else {
                format!("{BAD}the grader would refuse this code{BAD:#}")
            };
            let run = match failed_run {
                Some(FailedRun::Story(_)) => ", a story fails",
                Some(FailedRun::Random(_)) => ", a random run fails",
                None => "",
            };
            let has_passed = failed.is_empty() && failed_run.is_none();
            let style = if has_passed { GOOD } else { BAD };
            let score = outcome.score(exercise);
            format!(
                "{earlier}, {style}public tests {} of {}{run}{style:#}",
                score.passed, score.total
            )
        }
    };
    format!("{BOLD}{}{BOLD:#}: {stages}", exercise.spec.package)
}

fn failed_test(exercise: &Exercise, failed: &FailedTest, printed_lines: usize) -> String {
    let package = &exercise.spec.package;
    let FailedTest { test, cause, .. } = failed;
    let function = function_of(test);
    let mut text = format!("{BAD}✗ {} (failed){BAD:#}", function.replace('_', " "));
    if let Some(section) = failed.section(exercise)
        && !cause.is_panic_or_hang()
    {
        text += &format!("  (handout {section})");
    }
    text += &format!("\n{}", wrap(&cause.message, "  "));
    if let Some(backtrace) = &failed.backtrace {
        text += backtrace;
    } else if let Some(place) = &cause.place {
        text += &format!("  at {place}\n");
    }
    if printed_lines == 0 && !failed.printed.is_empty() {
        text += "  `replay` shows what the test printed.\n";
    } else if !failed.printed.is_empty() {
        let (lines, skipped) = last_lines(&failed.printed, printed_lines);
        let gap = if skipped > 0 {
            "  │ … (`replay` has the earlier lines)\n"
        } else {
            ""
        };
        text += &format!("  The test printed:\n{gap}{lines}");
    }
    if let Some(changes) = &failed.changes {
        text += &describe_changes("This test", package, changes);
    }
    text + &format!(
        "  {FAINT}To rerun this test: cargo xtask replay {package} {function}{FAINT:#}\n"
    )
}
