//! Adds what is known for certain about the first failure: where the code stopped, and what has
//! changed since the test last passed.

use std::collections::BTreeMap;
use std::time::Duration;

use formats::catalogue::Exercise;
use processes::rerun::{Program, STEP_SECONDS_VARIABLE};
use source::{Files, SourceTree};

use super::backtrace;
use super::cause::Kind;
use super::outcome::FailedTest;
use crate::history::{Change, History};
use crate::lesson::Lesson;
use crate::terminal::{BOLD, wrap};
use crate::workspace::Workspace;

const MAX_FRAMES: usize = 3;
/// In a deadlock, the function that holds the lock may be several calls above the one that waits.
const MAX_HANG_FRAMES: usize = 5;
/// The maximum number of functions in a list.
pub const MAX_LISTED: usize = 3;
/// The time after which a test that is known to hang is handed to the debugger.
const HANG_LIMIT: Duration = Duration::from_secs(1);

/// Adds the results of the `exercise`'s public tests to the history, and moves the failure that the
/// student should look at first to the front.
pub fn update_history(
    workspace: &Workspace,
    exercise: &Exercise,
    library: &Files,
    failed: &mut [FailedTest],
    history: &mut History,
) {
    let tests = exercise.public_tests.iter();
    let passed = tests.filter(|test| failed.iter().all(|it| it.test != **test));
    history.add_passes(passed.map(|test| test.name.as_str()), library);

    // A test that has passed once never takes the student back to its step. The catalogue also has
    // the tests that `--step` leaves out.
    let lesson = Lesson::read(workspace, exercise);
    let whole = workspace.find_exercise(&exercise.spec.package);
    let mut tests = whole.unwrap_or(exercise).public_tests.iter();
    let step = match tests.find(|test| !history.has_passed(&test.name)) {
        Some(test) => lesson.step_of(test),
        None => lesson.last_step(),
    };
    if let Some(step) = step {
        history.set_step(step.number, library);
    }

    // A panic shows its line, and so says more than the wrong values that may have the same cause.
    let step = history.step().unwrap_or(usize::MAX);
    let is_telling = |it: &FailedTest| {
        it.cause.is_panic_or_hang()
            && (lesson.has_reached(step, &it.test) || history.has_passed(&it.test.name))
    };
    if let Some(index) = failed.iter().position(is_telling) {
        failed[..=index].rotate_right(1);
    }
}

/// Returns the student's step of the lesson, if it has yet to be written. A test that has never
/// passed does not show that by itself, since the code may be complete and have a bug.
pub fn unwritten_step(
    workspace: &Workspace,
    exercise: &Exercise,
    library: &Files,
    history: &History,
) -> Option<usize> {
    let step = history.step()?;
    let lesson = Lesson::read(workspace, exercise);
    let mut has_passed_step = BTreeMap::new();
    for test in &exercise.public_tests {
        let number = lesson.step_of(test)?.number;
        *has_passed_step.entry(number).or_insert(true) &= history.has_passed(&test.name);
    }
    if has_passed_step.range(step..).any(|(_, passed)| *passed) {
        return None;
    }

    let tree = SourceTree::parse(library).ok()?.without_tests();
    let has_todo = !tree.unwritten_functions().is_empty();
    (has_todo || step > exercise.last_step_with_stubs).then_some(step)
}

/// Reruns the `program` of a test that has panicked, crashed or hung, and returns its backtrace.
pub fn find_backtrace(
    workspace: &Workspace,
    package: &str,
    program: &Program,
    kind: Kind,
) -> Option<String> {
    let mut program = program.with(STEP_SECONDS_VARIABLE, 0);
    match kind {
        Kind::Hang => program.limit = HANG_LIMIT,
        Kind::Panic => {}
        Kind::Todo | Kind::Assertion => return None,
    }
    let rerun = program.run_whole().ok()?;
    let root = workspace.root();
    match rerun.transcript.students_panic() {
        Some(panic) if panic.frames.is_empty() => None,
        Some(panic) => Some(backtrace::frames(root, "crates", &panic.frames, MAX_FRAMES)),
        None => rerun
            .needs_a_debugger()
            .then(|| backtrace::from_debugger(root, "crates", package, &rerun, MAX_HANG_FRAMES)),
    }
}

/// Says that `subject`, such as "This test", has passed before, and lists the `changes` since.
pub fn describe_changes(subject: &str, package: &str, changes: &[Change]) -> String {
    if changes.is_empty() {
        let text = format!(
            "{subject} passed at an earlier save, and no function of {package} has changed since. \
             Look for something that varies from run to run, such as the order of a `HashMap` or \
             the timing of threads."
        );
        return wrap(&text, "  ");
    }
    let more = match changes.len().saturating_sub(MAX_LISTED) {
        0 => String::new(),
        count => format!("    and {count} more\n"),
    };
    let text = format!("{subject} passed at an earlier save. Since then, you have changed:");
    wrap(&text, "  ") + &list(package, changes) + &more
}

/// Lists the first few `functions` with their places.
pub fn list(package: &str, functions: &[Change]) -> String {
    let row = |Change { name, place }: &Change| match place {
        Some((file, line)) => format!("    {BOLD}{name}{BOLD:#}  crates/{package}/{file}:{line}\n"),
        None => format!("    {BOLD}{name}{BOLD:#}  (removed)\n"),
    };
    functions.iter().take(MAX_LISTED).map(row).collect()
}
