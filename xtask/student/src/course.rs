//! Implements the commands that need the grader, the hidden tests or the reference: `grade`,
//! `doctor`, `solution`, `hunt`, `book`, `replay` of a hidden test, and adding an exercise. They
//! call the course's program, which works in its own folders so that nothing hidden ends up in the
//! workspace.

mod last_grade;
mod link;
mod shortcut;

use std::process::{Command, Stdio};
use std::time::Duration;

use formats::catalogue::Exercise;
use processes::rerun::{BRIEF_VARIABLE, IsObsolete, Program, supervise};

use last_grade::report_path;
pub use last_grade::{Finding, LastGrade};

use crate::exit::{self, FINDINGS, Failure, SUCCESS};
use crate::terminal::{self, wrap};
use crate::workspace::Workspace;
use crate::{check, excerpt, input, progress, simulation, sources, state};

pub fn grade(workspace: &Workspace, exercise: &Exercise, verbose: bool) -> Result<u8, Failure> {
    let code = record_grade(workspace, exercise, verbose)?;
    if code == SUCCESS {
        terminal::print(
            "Read the reference solution with `cargo xtask solution`, or continue with `cargo \
             xtask next`.\n",
        );
    }
    Ok(code)
}

/// Runs the grader, prints its report and records the grade. Returns the grader's exit code.
pub fn record_grade(
    workspace: &Workspace,
    exercise: &Exercise,
    verbose: bool,
) -> Result<u8, Failure> {
    let mut program = link::grader(
        workspace,
        "your instructor grades this workspace, but you can run the public tests with `check`",
    )?;
    if !verbose {
        program.env(BRIEF_VARIABLE, "1");
    }

    let package = &exercise.spec.package;
    let folder = workspace.folder(exercise);
    // With the whole folder, the report would list the learner's notes and backups as unused.
    let submission = match exercise.spec.student_tests_percent {
        Some(_) => folder,
        None => folder.join("src"),
    };
    let report = report_path(workspace, exercise);
    if !report.exists() {
        terminal::note("a first grade may have to build the grader and the exercise's libraries");
    }
    last_grade::remember_sources(workspace, exercise)?;
    // Empty the file, so that an old report cannot be mistaken for this run's.
    state::replace(&report, b"")?;
    let library = sources::library(&workspace.folder(exercise))?.unwrap_or_default();
    let code = run(program
        .args(["grade-own", package])
        .arg(submission)
        .arg(&report))?;
    if code > FINDINGS {
        terminal::note("no grade was recorded");
        return Ok(code);
    }

    let grade = progress::grade_in(&report)
        .ok_or_else(|| Failure::setup("the grader gave no points, so no grade was recorded"))?;
    let result = state::Change::Graded(Some(grade));
    state::record(workspace.root(), package, Some(result))?;
    check::LastCheck::forget(workspace, exercise)?;
    last_grade::remember_passes(workspace, exercise, &library)?;
    terminal::print(&format!("\n{}", advice(workspace, exercise)));
    terminal::print("Your grade was recorded.\n");
    Ok(code)
}

/// Suggests ways to investigate the failures of the last grade: a story, a game or a hint.
fn advice(workspace: &Workspace, exercise: &Exercise) -> String {
    let Some(grade) = LastGrade::read(workspace, exercise) else {
        return String::new();
    };
    let package = &exercise.spec.package;
    let has_finding = |kind: &str| grade.findings.iter().any(|finding| finding.kind == kind);
    let mut text = String::new();
    if (grade.breaks_a_rule() || has_finding("known_mistake"))
        && let Some(story) = check::failing_story(workspace, exercise)
    {
        text += &format!("A story fails on your code too: cargo xtask why {package} {story}\n");
    }

    // Only some simulations of the hidden tests are in the workspace too.
    if let Some(seed) = grade.seed()
        && simulation::fails(workspace, exercise, seed)
    {
        text += &format!(
            "To take over a failed run just before its last step:\n    cargo xtask play \
             {package} --seed {seed}\n"
        );
    }

    let kinds_with_hints = ["wrong_value", "broken_guarantee", "stall"];
    if kinds_with_hints.into_iter().any(has_finding) && !has_finding("known_mistake") {
        text += "For a hint: cargo xtask hint\n";
    }
    text
}

/// Asks the course to build a hidden test with the learner's code. If the code does not compile,
/// this prints the reason and returns `None`.
pub fn hidden_test(
    workspace: &Workspace,
    exercise: &Exercise,
    test: &str,
) -> Result<Option<Program>, Failure> {
    build_hidden_test(workspace, exercise, test, run)
}

/// Like [`hidden_test`], but prints nothing, and stops once `is_obsolete` returns true.
pub fn hidden_test_silently(
    workspace: &Workspace,
    exercise: &Exercise,
    test: &str,
    is_obsolete: IsObsolete<'_>,
) -> Result<Program, Failure> {
    let mut output = String::new();
    let program = build_hidden_test(workspace, exercise, test, |command| {
        let finished = supervise(command, Duration::MAX, is_obsolete).map_err(Failure::setup)?;
        output = excerpt::last_error(&finished.output).to_owned();
        Ok(if finished.has_passed() {
            SUCCESS
        } else {
            FINDINGS
        })
    })?;
    program.ok_or_else(|| Failure::setup(output))
}

/// Builds a hidden test. `run` runs the course's program, and returns its exit code.
fn build_hidden_test(
    workspace: &Workspace,
    exercise: &Exercise,
    test: &str,
    run: impl FnOnce(&mut Command) -> Result<u8, Failure>,
) -> Result<Option<Program>, Failure> {
    let package = &exercise.spec.package;
    let refusal = format!(
        "{package} has no public test or story `{test}`, and a workspace from an instructor has \
         no hidden tests"
    );
    let mut program = link::program(workspace, &refusal)?;
    // The course writes the test's command line to this file.
    let command_file = workspace
        .root()
        .join(format!("target/replay/{package}.json"));
    state::replace(&command_file, b"")?;
    program
        .args(["build-own", package])
        .arg(workspace.folder(exercise).join("src"));
    match run(program.arg(test).arg(&command_file))? {
        SUCCESS => {}
        FINDINGS => return Ok(None),
        code => {
            return Err(Failure {
                code,
                message: "nothing was replayed".to_owned(),
            });
        }
    }

    let bytes = input::read(&command_file, input::MAX_FILE_BYTES)?.map_err(Failure::setup)?;
    serde_json::from_slice(&bytes).map(Some).map_err(|error| {
        Failure::setup(format!(
            "cannot read the test's command line that the course has written ({error}); update \
             this workspace with `cargo xtask start` in the course"
        ))
    })
}

/// Asks the course to add an exercise to the workspace, which has to be loaded again afterwards.
pub fn add_exercise(workspace: &Workspace, package: &str) -> Result<(), Failure> {
    let mut program = link::program(workspace, "only your instructor can add an exercise")?;
    terminal::note(&format!("adding {package} to your workspace"));
    program.arg("add-exercise").arg(workspace.root());
    match run(program.arg(package))? {
        SUCCESS => Ok(()),
        code => Err(Failure {
            code,
            message: format!("{package} was not added"),
        }),
    }
}

pub fn solution(workspace: &Workspace, exercise: &Exercise) -> Result<u8, Failure> {
    let mut program = link::program(
        workspace,
        "a workspace from an instructor has no solutions, but `hint` can help if you are stuck",
    )?;
    let package = &exercise.spec.package;
    // The leading dot stops the grader from mistaking this folder for a second solution.
    let folder = workspace.folder(exercise).join(".solution");
    if folder.exists() {
        terminal::print(&format!(
            "crates/{package}/.solution exists already; delete it to get a new copy.\n"
        ));
        return Ok(SUCCESS);
    }
    let progress = state::load(workspace.root())?.progress(package);
    if !progress.graded.is_some_and(|grade| grade.passed) {
        return Err(Failure::findings(format!(
            "the solution is available only after you pass; run `cargo xtask grade {package}`, or \
             `cargo xtask hint` if you are stuck"
        )));
    }
    note_full_exercise(workspace, exercise, "the reference");
    let code = run(program.args(["write-solution", package]).arg(folder))?;
    if code == SUCCESS {
        terminal::print(&wrap(
            &format!(
                "The reference is in crates/{package}/.solution, which git ignores. To compare:"
            ),
            "",
        ));
        terminal::print(&format!(
            "    git diff --no-index crates/{package}/src crates/{package}/.solution\n"
        ));
    }
    Ok(code)
}

pub fn hunt(
    workspace: &Workspace,
    exercise: &Exercise,
    number: Option<&str>,
) -> Result<u8, Failure> {
    let mut program = link::program(
        workspace,
        "a hunt needs the reference solutions, which a workspace from an instructor does not \
         have; use `play` to run your own code",
    )?;
    note_full_exercise(workspace, exercise, "the cluster in a hunt");
    program.args(["hunt", &exercise.spec.package]).args(number);
    run(program
        .stdin(Stdio::inherit())
        .arg("--folder")
        .arg(std::env::current_dir().unwrap_or_else(|_| workspace.root().to_owned())))
}

/// Warns a learner who has the syllabus version that `what` is shared with the full exercise.
fn note_full_exercise(workspace: &Workspace, exercise: &Exercise, what: &str) {
    if workspace.is_of_syllabus(exercise) {
        terminal::note(&format!(
            "{what} implements the full exercise, which has more rules than your syllabus version"
        ));
    }
}

pub fn book(workspace: &Workspace, open: bool) -> Result<u8, Failure> {
    let mut program = link::program(
        workspace,
        "ask your instructor for the book; the lessons and handouts are in crates/",
    )?;
    program.arg("book");
    if open {
        program.arg("--open");
    }
    run(program
        .arg("--to")
        .arg(workspace.root().join("target/book")))
}

pub fn doctor(workspace: &Workspace) -> Result<u8, Failure> {
    let mut program = link::program(
        workspace,
        "your instructor grades this workspace, so this machine only has to run `check`",
    )?;
    run(program.arg("doctor"))
}

fn run(program: &mut Command) -> Result<u8, Failure> {
    let failure = |cause: String| {
        Failure::setup(format!(
            "the course's program failed ({cause}); this is not caused by your code"
        ))
    };
    let status = program
        .status()
        .map_err(|error| failure(error.to_string()))?;
    exit::chosen_code(status).ok_or_else(|| failure(status.to_string()))
}
