//! Implements `play` and `why`, which run an exercise's simulation on the student's code.

use std::path::PathBuf;

use formats::catalogue::Exercise;
use formats::exported::PROJECTS;
use processes::rerun::Program;
use processes::running_copy::RunningCopy;

use crate::cargo::{self, Binary, Purpose};
use crate::exit::{self, FINDINGS, Failure};
use crate::workspace::Workspace;
use crate::{check, terminal};

/// The environment variable that tells the server of `play --web` the path of this program, with
/// which it rebuilds the code.
const COMMANDS_VARIABLE: &str = "SPLITBRAIN_WORKSPACE_COMMANDS";

/// Builds the exercise's simulation with debug information. The caller adds the arguments.
pub fn build_for_replay(workspace: &Workspace, exercise: &Exercise) -> Result<Program, Failure> {
    let package = require_package(
        workspace,
        exercise,
        "simulation to replay, so name a test",
        |exercise| exercise.simulation.as_deref(),
    )?;
    let built = build(workspace, package, Purpose::Debugging)?;
    Ok(check::program(&built, workspace, exercise))
}

/// Returns the folder of the workspace that holds the program's sources: `crates`, or `projects`.
pub fn sources_folder(program: &Program) -> &str {
    if program.crates.ends_with(PROJECTS) {
        PROJECTS
    } else {
        "crates"
    }
}

/// Whether the workspace's simulation fails with this seed, so that `play` can open that run.
pub fn fails(workspace: &Workspace, exercise: &Exercise, seed: &str) -> bool {
    let Some(package) = workspace.story_package(exercise) else {
        return false;
    };
    let Ok(binary) = build(workspace, package, Purpose::Running) else {
        return false;
    };
    let mut program = check::program(&binary, workspace, exercise);
    program.arguments = vec![seed.to_owned()];
    program
        .with("SPLITBRAIN_SHRINK", 0)
        .execute(&|| false)
        .is_ok_and(|finished| exit::chosen_code(finished.status) == Some(FINDINGS))
}

pub fn play_arguments(seed: Option<&str>, in_browser: bool, port: Option<u16>) -> Vec<String> {
    let mut arguments = vec!["play".to_owned()];
    if let Some(seed) = seed {
        arguments.extend(["--seed".to_owned(), seed.to_owned()]);
    }
    if in_browser {
        arguments.push("--web".to_owned());
    }
    if let Some(port) = port {
        arguments.extend(["--port".to_owned(), port.to_string()]);
    }
    arguments
}

pub fn play(
    workspace: &Workspace,
    exercise: &Exercise,
    arguments: &[String],
) -> Result<u8, Failure> {
    let package = require_package(workspace, exercise, "game", |exercise| {
        workspace.story_package(exercise)
    })?;
    run_simulation(workspace, package, arguments)
}

pub fn why_arguments(story: Option<&str>) -> Vec<String> {
    ["why"]
        .into_iter()
        .chain(story)
        .map(str::to_owned)
        .collect()
}

pub fn why(workspace: &Workspace, exercise: &Exercise, story: Option<&str>) -> Result<u8, Failure> {
    let package = require_package(workspace, exercise, "story", |exercise| {
        workspace.story_package(exercise)
    })?;
    run_simulation(workspace, package, &why_arguments(story))
}

/// Returns the exercise's simulation package. If there is none, the error says that the exercise
/// has no `what`, and lists the exercises that do.
fn require_package<'a>(
    workspace: &'a Workspace,
    exercise: &'a Exercise,
    what: &str,
    package_of: impl Fn(&'a Exercise) -> Option<&'a str>,
) -> Result<&'a str, Failure> {
    if let Some(package) = package_of(exercise) {
        return Ok(package);
    }
    let others: Vec<&str> = workspace
        .exercises()
        .iter()
        .filter(|other| package_of(other).is_some())
        .map(|other| other.spec.package.as_str())
        .collect();
    let advice = match others.as_slice() {
        [] => String::new(),
        others => format!("; these exercises have one: {}", others.join(", ")),
    };
    let version = if workspace.is_of_syllabus(exercise) {
        "the syllabus version of "
    } else {
        ""
    };
    Err(Failure::usage(format!(
        "{version}{} has no {what}{advice}",
        exercise.spec.package
    )))
}

fn build(workspace: &Workspace, package: &str, purpose: Purpose) -> Result<Binary, Failure> {
    cargo::build_program(workspace.root(), package, purpose, cargo::SIMULATOR)?.binary_or_report(
        "the simulation runs on your code, which does not compile; run `cargo xtask check` for \
         details",
    )
}

fn run_simulation(
    workspace: &Workspace,
    package: &str,
    arguments: &[String],
) -> Result<u8, Failure> {
    run(
        workspace,
        build(workspace, package, Purpose::Running)?.path,
        arguments,
        Vec::new(),
    )
}

/// Runs a built program in the terminal, and returns the command's exit code.
pub fn run(
    workspace: &Workspace,
    path: PathBuf,
    arguments: &[String],
    environment: Vec<(String, String)>,
) -> Result<u8, Failure> {
    let copy = RunningCopy::new(path);
    let program = copy.path();
    let status = copy
        .command()
        .args(arguments)
        .envs(environment)
        .envs(std::env::current_exe().map(|own| (COMMANDS_VARIABLE, own)))
        .current_dir(workspace.root())
        .status()
        .map_err(|error| Failure::setup(format!("cannot run {}: {error}", program.display())))?;
    if status.code().is_none() {
        terminal::error(&format!(
            "the simulation crashed ({status}); look for a function that calls itself endlessly, \
             or run `cargo xtask check` for details"
        ));
    }
    // A panic or a crash counts as a problem in the student's code.
    Ok(exit::chosen_code(status).unwrap_or(FINDINGS))
}
