//! Implements `check`, which applies the grader's rules, compares the code with the prototype,
//! compiles it, and runs the public tests and stories. It stops at the first stage that fails.

mod cause;
mod outcome;
mod own_tests;
mod render;
mod solution;
mod stage;
mod stories;
mod test_process;
mod warnings;

use rules::catalogue::{self, Exercise, PublicTest};
use rules::rerun::Program;
use rules::source::Files;

pub use cause::{Cause, Kind, relabel_comparison};
pub use outcome::{Checked, FailedTest, Outcome};
pub use render::{findings, first_finding, notes, report, summary};
pub use rules::rerun::IsObsolete;
pub use stories::failing_story;
pub use test_process::{not_run, program};

use crate::exit::{FINDINGS, Failure, SUCCESS};
use crate::workspace::Workspace;
use crate::{sources, state, terminal};
use solution::Solution;
use test_process::TestBinary;

pub fn command(workspace: &Workspace, exercise: &Exercise, all: bool) -> Result<u8, Failure> {
    let checked = run(workspace, exercise, &|| false)?;
    terminal::print(&report(workspace, exercise, &checked, all));
    record(workspace, exercise, &checked.outcome)?;
    Ok(if checked.outcome.is_success() {
        SUCCESS
    } else {
        FINDINGS
    })
}

/// Records how many public tests pass, which is none if the check stopped before running them.
pub fn record(
    workspace: &Workspace,
    exercise: &Exercise,
    outcome: &Outcome,
) -> Result<(), Failure> {
    let result = state::Change::Check {
        public: Some(outcome.score(exercise)),
        tests: workspace.tests_checksum(exercise),
        story_fails: outcome.story_fails(),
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

/// Checks these sources as the solution of the exercise.
pub fn run_on(
    workspace: &Workspace,
    exercise: &Exercise,
    library: &Files,
    is_obsolete: IsObsolete<'_>,
    preview: &mut dyn FnMut(Outcome),
) -> Result<Checked, Failure> {
    let given = workspace.given(exercise)?;
    let solution = Solution::new(workspace, exercise, &given)?;
    let compiled = match solution.compile(library)? {
        Ok(compiled) => compiled,
        Err(rejected) => return Ok(rejected),
    };
    let mut failed = run_tests(&compiled.tests, exercise, is_obsolete)?;
    let is_started = catalogue::checksum(library) != exercise.starter;
    if is_started && !is_obsolete() {
        preview(Outcome::Tested {
            failed: failed.clone(),
            is_started,
            story_fails: false,
        });
    }

    // Problems in the student's own tests only produce notes.
    let mut notes = Vec::new();
    if !is_obsolete() {
        let own = own_tests::OwnTests {
            workspace,
            exercise,
            given: &given.packages[&exercise.spec.package].files,
            library,
            solution: &compiled.sources,
        };
        notes = own.check(&mut failed, is_obsolete)?;
    }
    if solution.fails_in_earlier_exercise(&failed) {
        notes.push(solution.note_on_references());
    }

    // The stories take time to build, so skip them for an untouched starter.
    let mut story_fails = false;
    if is_started && !is_obsolete() {
        let stories = stories::check(workspace, exercise, &failed, is_obsolete)?;
        story_fails = stories.one_fails;
        notes.splice(..0, stories.notes);
    }

    let outcome = Outcome::Tested {
        failed,
        is_started,
        story_fails,
    };
    Ok(Checked {
        outcome,
        notes,
        warnings: compiled.warnings,
    })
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
    let results = rules::parallel::map(threads, &exercise.public_tests, |test| {
        if is_obsolete() {
            return Ok(None);
        }
        binary.run(test, is_obsolete)
    });
    results.into_iter().filter_map(Result::transpose).collect()
}
