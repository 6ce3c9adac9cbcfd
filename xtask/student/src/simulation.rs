//! Implements `play` and `why`, which run an exercise's simulation on the student's code.

use std::path::PathBuf;
use std::process::Command;

use rules::catalogue::Exercise;
use rules::exported::PROJECTS;
use rules::rerun::Program;
use rules::running_copy::RunningCopy;

use crate::cargo::{self, Binary, Build};
use crate::exit::{FINDINGS, Failure};
use crate::workspace::Workspace;
use crate::{check, terminal};

/// The environment variable that tells the server of `play --web` the path of this program, with
/// which it rebuilds the code.
const COMMANDS_VARIABLE: &str = "SPLITBRAIN_WORKSPACE_COMMANDS";

/// Builds the exercise's simulation with debug information. The caller adds the arguments.
pub fn for_replay(workspace: &Workspace, exercise: &Exercise) -> Result<Program, Failure> {
    let package = require(
        workspace,
        exercise,
        "simulation to replay, so name a test",
        |it| it.simulation.as_deref(),
    )?;
    let built = build(workspace, package, true)?;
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
    let built = workspace
        .story_package(exercise)
        .and_then(|it| build(workspace, it, false).ok());
    built.is_some_and(|built| {
        let mut program = check::program(&built, workspace, exercise);
        program.arguments = vec![seed.to_owned()];
        let program = program.with("SPLITBRAIN_SHRINK", 0);
        program
            .execute(&|| false)
            .is_ok_and(|it| it.status.code() == Some(1))
    })
}

pub fn play_arguments(seed: Option<&str>, in_browser: bool, port: Option<u16>) -> Vec<String> {
    let port = port.map(|port| port.to_string());
    let mut arguments = vec!["play"];
    arguments.extend(seed.iter().flat_map(|seed| ["--seed", seed]));
    arguments.extend(in_browser.then_some("--web"));
    arguments.extend(port.iter().flat_map(|port| ["--port", port]));
    arguments.into_iter().map(str::to_owned).collect()
}

pub fn play(
    workspace: &Workspace,
    exercise: &Exercise,
    arguments: &[String],
) -> Result<u8, Failure> {
    let package = require(workspace, exercise, "game", |it| {
        workspace.story_package(it)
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
    let package = require(workspace, exercise, "story", |it| {
        workspace.story_package(it)
    })?;
    run_simulation(workspace, package, &why_arguments(story))
}

/// Returns the exercise's simulation package. If there is none, the error says that the exercise
/// has no `what`, and lists the exercises that do.
fn require<'a>(
    workspace: &'a Workspace,
    exercise: &'a Exercise,
    what: &str,
    package_of: impl Fn(&'a Exercise) -> Option<&'a str>,
) -> Result<&'a str, Failure> {
    package_of(exercise).ok_or_else(|| {
        let others = workspace
            .exercises()
            .iter()
            .filter(|it| package_of(it).is_some());
        let others: Vec<&str> = others.map(|it| it.spec.package.as_str()).collect();
        let advice = match others.as_slice() {
            [] => String::new(),
            others => format!("; these exercises have one: {}", others.join(", ")),
        };
        Failure::usage(format!("{} has no {what}{advice}", exercise.spec.package))
    })
}

fn build(workspace: &Workspace, package: &str, is_for_debugging: bool) -> Result<Binary, Failure> {
    binary(
        cargo::build_program(workspace.root(), package, is_for_debugging)?,
        "the simulation runs on your code, which does not compile; run `cargo xtask check` for \
         details",
    )
}

/// If the build has failed, this prints the compiler's first error and returns the `advice`.
pub fn binary(build: Build, advice: &str) -> Result<Binary, Failure> {
    match build {
        Build::Binary(program) => Ok(program),
        Build::Errors(errors) => {
            terminal::print(&format!("{}\n", errors[0].rendered));
            Err(Failure::findings(advice))
        }
    }
}

fn run_simulation(
    workspace: &Workspace,
    package: &str,
    arguments: &[String],
) -> Result<u8, Failure> {
    run(
        workspace,
        build(workspace, package, false)?.path,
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
    let program = RunningCopy::new(path);
    let program = program.path();
    let status = Command::new(program)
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
    // A panic exits with 101, and counts as a problem in the student's code.
    let code = status.code().and_then(|code| u8::try_from(code).ok());
    Ok(code.filter(|code| *code != 101).unwrap_or(FINDINGS))
}
