//! `cargo xtask play` and `why` on the reference solution, for lectures.

use std::io::IsTerminal;
use std::path::PathBuf;
use std::process::{Command, ExitStatus, Stdio};

use course::{Course, SIMULATION};
use processes::running_copy::RunningCopy;
use serde_json::Value;

use crate::args::{PlayArgs, WhyArgs};
use crate::exit::{Failure, SETUP_FAULT, USAGE};
use crate::session::Session;

pub(crate) fn run(arguments: &PlayArgs, session: Session) -> Result<u8, Failure> {
    let port = arguments.port.map(|port| port.to_string());
    let mut words = vec!["play"];
    if let Some(seed) = &arguments.seed {
        words.extend(["--seed", seed]);
    }
    if arguments.web {
        words.push("--web");
    }
    if let Some(port) = &port {
        words.extend(["--port", port]);
    }
    run_simulation(&arguments.exercise, &words, session)
}

pub(crate) fn why(arguments: &WhyArgs, session: Session) -> Result<u8, Failure> {
    let mut words = vec!["why"];
    words.extend(arguments.story.as_deref());
    run_simulation(&arguments.exercise, &words, session)
}

/// Builds the exercise's simulation and runs it with these `arguments`.
fn run_simulation(exercise: &str, arguments: &[&str], session: Session) -> Result<u8, Failure> {
    let course = session.course();
    let name = session.playable(exercise)?.name;
    let simulation = RunningCopy::new(build(course, &format!("{name}-{SIMULATION}"))?);
    let path = simulation.path();
    let status = simulation
        .command()
        .args(arguments)
        .envs(target_variable(course))
        .current_dir(course.root())
        .status()
        .map_err(|error| Failure::setup(format!("cannot run {}: {error}", path.display())))?;
    Ok(exit_code(status))
}

/// Returns the environment variable that tells cargo where to build a course which is not a
/// checkout. The simulation gets it too, because `play --web` builds again on each reload.
fn target_variable(course: &Course) -> Option<(&'static str, PathBuf)> {
    (!course.is_checkout()).then(|| ("CARGO_TARGET_DIR", course.work_folder().join("play")))
}

/// Builds `package` and returns the path of its executable. Cargo prints its own progress and
/// errors.
fn build(course: &Course, package: &str) -> Result<PathBuf, Failure> {
    let mut cargo = Command::new(std::env::var_os("CARGO").unwrap_or_else(|| "cargo".into()));
    cargo.current_dir(course.root());
    cargo.args(["build", "--package", package]);
    cargo.arg("--message-format=json-render-diagnostics");
    if !std::io::stderr().is_terminal() {
        cargo.arg("--quiet");
    }
    cargo.envs(target_variable(course));
    let output = cargo.stderr(Stdio::inherit()).output().map_err(|error| {
        Failure::setup(format!(
            "cargo cannot be started: {error}; check your installation of Rust"
        ))
    })?;
    serde_json::Deserializer::from_slice(&output.stdout)
        .into_iter::<Value>()
        .map_while(Result::ok)
        .find_map(|message| message["executable"].as_str().map(PathBuf::from))
        .ok_or_else(|| {
            Failure::setup(format!(
                "cargo cannot build {package}; see its errors above"
            ))
        })
}

/// Returns the exit code for a simulation that has ended. Its own codes go up to [`USAGE`], and
/// anything else, such as a panic or a signal, counts as a fault of the course.
pub fn exit_code(status: ExitStatus) -> u8 {
    let code = status.code().and_then(|code| u8::try_from(code).ok());
    code.filter(|code| *code <= USAGE).unwrap_or(SETUP_FAULT)
}
