//! Implements `check`, which applies the grader's rules, compares the code with the prototype,
//! compiles it, and runs the public tests and stories. It stops at the first stage that fails,
//! except that code which only breaks the grader's rules is still tested.

pub mod backtrace;
mod byte_strings;
mod cause;
pub mod evidence;
pub mod github;
mod last_check;
mod outcome;
mod own_tests;
mod render;
mod solution;
mod stage;
mod stories;
pub mod suspects;
mod test_process;
mod warnings;

use std::sync::atomic::{AtomicBool, Ordering};

use formats::catalogue::{self, Exercise, PublicTest};
use processes::rerun::Program;
use source::Files;

pub use cause::{Cause, Kind};
pub use last_check::LastCheck;
pub use outcome::{Checked, FailedRun, FailedTest, Outcome};
pub use processes::rerun::IsObsolete;
pub use render::{findings, first_finding, notes, reminder, report};
pub use stories::failing_story;
pub use test_process::{not_run, program};

use crate::exit::{FINDINGS, Failure, SUCCESS};
use crate::history::{self, History};
use crate::lesson::Lesson;
use crate::workspace::Workspace;
use crate::{route, sources, state, terminal};
use solution::Solution;
use test_process::TestBinary;

pub fn command(workspace: &Workspace, exercise: &Exercise, all: bool) -> Result<u8, Failure> {
    let outcome = run_and_print(workspace, exercise, all)?;
    terminal::print(&render::advice(workspace, exercise, &outcome));
    Ok(if outcome.is_success() {
        SUCCESS
    } else {
        FINDINGS
    })
}

/// Checks the exercise, prints the [`findings`] and records the result. A failed test is printed at
/// once, since the later stages may need a long build.
pub fn run_and_print(
    workspace: &Workspace,
    exercise: &Exercise,
    all: bool,
) -> Result<Outcome, Failure> {
    let mut is_printed = false;
    let checked = run_with_preview(workspace, exercise, &|| false, &mut |outcome| {
        if !outcome.is_success() {
            terminal::print(&render::result(exercise, &outcome, all));
            is_printed = true;
        }
    })?;
    if !is_printed {
        terminal::print(&render::result(exercise, &checked.outcome, all));
    }
    terminal::print(&render::remarks(exercise, &checked, all));
    record(workspace, exercise, &checked.outcome)?;
    Ok(checked.outcome)
}

/// Checks the code with only the tests of the lesson's steps up to `number`, and without stories.
pub fn step_command(
    workspace: &Workspace,
    exercise: &Exercise,
    number: usize,
    all: bool,
) -> Result<u8, Failure> {
    let package = &exercise.spec.package;
    let lesson = Lesson::read(workspace, exercise);
    if lesson.step(number).is_none() {
        return Err(Failure::usage(match lesson.last_step() {
            Some(last) => format!(
                "{package} has no step {number}; the last is {}",
                last.number
            ),
            None => format!("{package} has no lesson with steps; leave out `--step`"),
        }));
    }
    let mut part = exercise.clone();
    part.public_tests
        .retain(|it| lesson.has_reached(number, it));
    part.simulation = None;

    let checked = run(workspace, &part, &|| false)?;
    // A part of the tests says nothing about the progress of the whole exercise.
    state::record(workspace.root(), package, None)?;
    terminal::print(&format!("Only the tests up to step {number} count here.\n"));
    if !checked.outcome.is_success() {
        terminal::print(&report(workspace, &part, &checked, all));
        return Ok(FINDINGS);
    }
    let next = match lesson.step(number + 1) {
        Some(step) => format!("Next: {step}\n      {}\n", step.place),
        None => format!("Next: cargo xtask check {package}\n"),
    };
    let arrival = route::arrival(workspace, exercise, number);
    terminal::print(&(findings(&part, &checked, all) + &arrival + &next));
    Ok(SUCCESS)
}

/// Records how many public tests pass, which is none unless the grader would run them.
pub fn record(
    workspace: &Workspace,
    exercise: &Exercise,
    outcome: &Outcome,
) -> Result<(), Failure> {
    let mut score = outcome.score(exercise);
    if !outcome.can_be_graded() {
        score.passed = 0;
    }
    let result = state::Change::Check {
        public: Some(score),
        tests: workspace.tests_checksum(exercise),
        story_fails: outcome.failed_run().is_some(),
    };
    state::record(workspace.root(), &exercise.spec.package, Some(result))
}

/// Checks the exercise as it is on the disk.
pub fn run(
    workspace: &Workspace,
    exercise: &Exercise,
    is_obsolete: IsObsolete<'_>,
) -> Result<Checked, Failure> {
    run_with_preview(workspace, exercise, is_obsolete, &mut drop)
}

/// Like [`run`], but hands the result of the public tests to `preview` before the later stages,
/// which may need a long build.
pub fn run_with_preview(
    workspace: &Workspace,
    exercise: &Exercise,
    is_obsolete: IsObsolete<'_>,
    preview: &mut dyn FnMut(Outcome),
) -> Result<Checked, Failure> {
    match sources::library(&workspace.folder(exercise))? {
        Ok(library) => run_on(workspace, exercise, &library, is_obsolete, preview),
        Err(message) => Ok(Outcome::Unreadable(vec![message]).into()),
    }
}

/// Checks these sources as the solution of the exercise. A check that becomes obsolete ends with an
/// error, and stores nothing more.
pub fn run_on(
    workspace: &Workspace,
    exercise: &Exercise,
    library: &Files,
    is_obsolete: IsObsolete<'_>,
    preview: &mut dyn FnMut(Outcome),
) -> Result<Checked, Failure> {
    let given = workspace.given(exercise)?;
    let inputs = last_check::hash_inputs(workspace, exercise, &given, library);
    let remember = |outcome: &Outcome| {
        stop_if(is_obsolete)?;
        last_check::store(workspace, exercise, inputs, outcome)
    };
    let solution = Solution::new(workspace, exercise, &given)?;
    let compiled = match solution.compile(library)? {
        Ok(compiled) => compiled,
        Err(rejected) => {
            remember(&rejected.outcome)?;
            return Ok(rejected);
        }
    };

    let mut failed = run_tests(&compiled.tests, exercise, is_obsolete)?;
    let is_started = catalogue::checksum(library) != exercise.starter;
    let package = &exercise.spec.package;
    let mut history = if is_started {
        History::load(workspace, exercise)
    } else {
        History::empty(workspace, exercise)
    };
    let own_tests = own_tests::OwnTests {
        workspace,
        exercise,
        given: &given.packages[package].files,
        library,
        solution: &compiled.sources,
    };
    evidence::update_history(workspace, exercise, library, &mut failed, &mut history);
    history.store(workspace, exercise)?;
    if let Some(first) = failed.first_mut() {
        let program = compiled.tests.program_of(&first.test);
        let kind = first.cause.kind;
        first.backtrace = evidence::find_backtrace(workspace, package, &program, kind);
        if kind != Kind::Todo {
            first.changes = history.changes_since_pass(&first.test.name, library);
        }
        own_tests.rerun_if_edited(first, is_obsolete)?;
    }
    for FailedTest { cause, .. } in &mut failed {
        cause.message = byte_strings::show_as_text(&cause.message, own_tests.given);
    }

    let step = history.step();
    let outcome = |failed_run| Outcome::Tested {
        refusals: compiled.refusals.clone(),
        failed: failed.clone(),
        is_started,
        failed_run,
        step,
    };
    stop_if(is_obsolete)?;
    if is_started {
        let so_far = outcome(None);
        // A student who has seen a failure may interrupt the later stages, and ask for a hint.
        if !so_far.is_success() {
            remember(&so_far)?;
        }
        preview(so_far);
    }

    // Problems in the student's own tests only produce notes.
    let mut notes = own_tests.check();
    if solution.fails_in_earlier_exercise(&failed) {
        notes.push(solution.note_on_references());
    }

    // The stories take time to build, so skip them for an untouched starter.
    let mut failed_run = None;
    if is_started {
        let stories = run_stories(
            workspace,
            exercise,
            library,
            &failed,
            &mut history,
            is_obsolete,
        )?;
        failed_run = stories.failed_run;
        notes.splice(..0, stories.notes);
    }

    let outcome = outcome(failed_run);
    remember(&outcome)?;
    Ok(Checked {
        outcome,
        notes,
        warnings: compiled.warnings,
    })
}

/// Ends a check whose files have changed, since its stages may have been cut short.
fn stop_if(is_obsolete: IsObsolete<'_>) -> Result<(), Failure> {
    if is_obsolete() {
        return Err(Failure::setup("the files changed during the check"));
    }
    Ok(())
}

/// Plays the stories, and records a pass in `history` or says what has changed since the last one.
fn run_stories(
    workspace: &Workspace,
    exercise: &Exercise,
    library: &Files,
    failed: &[FailedTest],
    history: &mut History,
    is_obsolete: IsObsolete<'_>,
) -> Result<stories::Stories, Failure> {
    stop_if(is_obsolete)?;
    let open_step = evidence::unwritten_step(workspace, exercise, library, history);
    let mut stories = stories::check(workspace, exercise, failed, open_step, is_obsolete)?;
    if stories.all_pass {
        history.add_passes([history::STORIES], library);
        history.store(workspace, exercise)?;
    } else if stories.failed_run.is_some()
        && failed.is_empty()
        && let Some(changes) = history.changes_since_pass(history::STORIES, library)
    {
        let package = &exercise.spec.package;
        let text = evidence::describe_changes("Every simulated run", package, &changes);
        stories.notes.insert(0, text.trim_end().to_owned());
    }
    Ok(stories)
}

/// Builds the program that runs one public test. If the code is refused or does not compile, this
/// prints the reason and returns `None`.
pub fn public_test(
    workspace: &Workspace,
    exercise: &Exercise,
    test: &PublicTest,
) -> Result<Option<Program>, Failure> {
    let library = sources::library(&workspace.folder(exercise))?.map_err(Failure::findings)?;
    let given = workspace.given(exercise)?;
    match Solution::new(workspace, exercise, &given)?.compile(&library)? {
        Ok(compiled) => Ok(Some(compiled.tests.program_of(test))),
        Err(rejected) => {
            terminal::print(&findings(exercise, &rejected, false));
            Ok(None)
        }
    }
}

/// Runs the public tests in parallel, and returns the failures in the catalogue's order.
fn run_tests(
    binary: &TestBinary,
    exercise: &Exercise,
    is_obsolete: IsObsolete<'_>,
) -> Result<Vec<FailedTest>, Failure> {
    let threads = std::thread::available_parallelism().map_or(1, usize::from);
    let has_hung = AtomicBool::new(false);
    let results = processes::parallel::map(threads, &exercise.public_tests, |test| {
        stop_if(is_obsolete)?;
        if has_hung.load(Ordering::Relaxed) {
            return binary.run_briefly(test, is_obsolete);
        }
        let failure = binary.run(test, is_obsolete)?;
        if failure
            .as_ref()
            .is_some_and(|it| it.cause.kind == Kind::Hang)
        {
            has_hung.store(true, Ordering::Relaxed);
        }
        Ok(failure)
    });
    stop_if(is_obsolete)?;
    results.into_iter().filter_map(Result::transpose).collect()
}
