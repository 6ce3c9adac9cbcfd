//! Builds and runs a project's program and its tests.

use std::process::Command;

use formats::exported::PROJECTS;
use processes::rerun::Program;

use super::{folder, package, saved_games};
use crate::cargo::{self, Profile};
use crate::exit::{FINDINGS, Failure, SUCCESS};
use crate::workspace::Workspace;
use crate::{simulation, terminal};

/// Stops a project whose memory grows without bound before it slows down the whole computer.
const MEMORY_MIB: u64 = 4_096;
const DOES_NOT_COMPILE: &str =
    "the project does not compile; run `cargo test` in its folder to see all errors";

/// Runs the program of a student's own project in the terminal.
pub fn run(workspace: &Workspace, name: &str, arguments: &[String]) -> Result<u8, Failure> {
    let program = build(workspace, name, Profile::Dev)?;
    simulation::run(workspace, program.path, arguments, program.environment)
}

/// Builds the program of a student's own project.
pub fn build(workspace: &Workspace, name: &str, profile: Profile) -> Result<Program, Failure> {
    let mut program = Program {
        crates: workspace.root().join(PROJECTS),
        folder: folder(workspace, name),
        memory_mib: MEMORY_MIB,
        ..Program::default()
    };
    let package = package(workspace, name);
    let built = cargo::build_project(workspace.root(), &program.folder, &package, profile)?;
    program.path = built.binary_or_report(DOES_NOT_COMPILE)?.path;
    // As under `cargo run`, this tells the program where its sources and its saved games are.
    Ok(program.with("CARGO_MANIFEST_DIR", program.folder.display()))
}

/// Returns the command with which both `check` and `watch` run the project's tests.
pub fn test_command(workspace: &Workspace, name: &str) -> Command {
    let mut cargo = cargo::for_project(workspace.root(), "test", &folder(workspace, name));
    cargo.arg("--quiet");
    cargo
}

/// Runs the project's tests and its saved games.
pub fn check(workspace: &Workspace, name: &str) -> Result<u8, Failure> {
    let root = workspace.root();
    let folder = folder(workspace, name);
    cargo::build_project_tests(root, &folder)?.binary_or_report(DOES_NOT_COMPILE)?;
    let status = test_command(workspace, name)
        .status()
        .map_err(cargo::not_started)?;
    if !status.success() {
        terminal::print(&format!(
            "To see a failing run with what your code prints:\n    cargo xtask replay {name}\n"
        ));
        return Ok(FINDINGS);
    }
    if saved_games(workspace, name).is_empty() {
        return Ok(SUCCESS);
    }
    run(workspace, name, &["test".to_owned()])
}
