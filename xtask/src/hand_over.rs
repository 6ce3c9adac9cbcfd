//! Passes a command on to a program with more features, which cargo builds on first use.

use std::io::IsTerminal;
use std::path::Path;
use std::process::Command;

use commands::exit::Failure;

/// Runs the current command line with `splitbrain`. That program is built without its embedded copy
/// of the course, so that editing an exercise does not trigger a rebuild.
///
/// # Errors
///
/// Fails if cargo cannot be started. Otherwise the exit code is that of `splitbrain`.
pub fn to_splitbrain() -> Result<u8, Failure> {
    hand_over(
        "--package splitbrain --no-default-features",
        "debug/splitbrain",
        "cargo is building the full program, which takes a minute or more",
    )
}

pub use to_splitbrain as to_authoring;

/// Runs the current command line with the release build of `splitbrain`.
///
/// # Errors
///
/// Fails if cargo cannot be started.
pub fn to_optimised_splitbrain() -> Result<u8, Failure> {
    hand_over(
        "--package splitbrain --release",
        "release/splitbrain",
        "cargo is building the full program with optimisations, which takes several minutes",
    )
}

/// Runs the current command line with `xtask` built with the feature `archives`.
pub(crate) fn to_archives() -> Result<u8, Failure> {
    hand_over(
        "--package xtask --bin xtask-archives --features archives --profile xtask",
        "xtask/xtask-archives",
        "cargo is building the program that opens archives",
    )
}

/// Runs the current command line with [`start_program`].
pub(crate) fn to_start() -> Result<u8, Failure> {
    let mut command = start_program();
    command.args(std::env::args_os().skip(1));
    replace_process(command)
}

/// Returns the command that runs `xtask` with the feature `start`. Its first build takes seconds,
/// whereas `splitbrain` takes minutes.
pub(crate) fn start_program() -> Command {
    cargo_run(
        "--package xtask --bin xtask-start --features start --profile xtask",
        "xtask/xtask-start",
        "cargo is building the program that recognises known mistakes and writes workspaces",
    )
}

fn hand_over(flags: &str, program: &str, notice: &str) -> Result<u8, Failure> {
    let mut command = cargo_run(flags, program, notice);
    command.args(std::env::args_os().skip(1));
    replace_process(command)
}

/// Returns a `cargo run` command with these `flags`. `program` is the executable's path in the
/// target folder. If it has not been built yet, `notice` is printed to explain the wait.
fn cargo_run(flags: &str, program: &str, notice: &str) -> Command {
    let file = format!("../{program}{}", std::env::consts::EXE_SUFFIX);
    let is_built = std::env::current_exe().is_ok_and(|own| own.with_file_name(file).is_file());
    if !is_built {
        anstream::eprintln!("note: {notice}");
    }
    let cargo = std::env::var_os("CARGO").unwrap_or_else(|| "cargo".into());
    let mut command = Command::new(cargo);
    let shows_progress = !is_built && std::io::stderr().is_terminal();
    command
        .arg("run")
        .args((!shows_progress).then_some("--quiet"));
    // The current folder may belong to a different course that does not contain these programs.
    let manifest = Path::new(env!("CARGO_MANIFEST_DIR")).join("Cargo.toml");
    if manifest.is_file() {
        command.arg("--manifest-path").arg(manifest);
    }
    command.args(flags.split(' ')).arg("--");
    command
}

/// Replaces this process with the command, which then receives signals and sets the exit code.
#[cfg(unix)]
fn replace_process(mut command: Command) -> Result<u8, Failure> {
    use std::os::unix::process::CommandExt;

    Err(no_cargo(&command.exec()))
}

/// Runs the command and waits for it. Ctrl-C needs no forwarding, because the console sends it to
/// every process.
#[cfg(not(unix))]
fn replace_process(mut command: Command) -> Result<u8, Failure> {
    let status = command.status().map_err(|error| no_cargo(&error))?;
    let code = status.code().and_then(|code| u8::try_from(code).ok());
    Ok(code.unwrap_or(commands::exit::SETUP_FAULT))
}

fn no_cargo(error: &std::io::Error) -> Failure {
    Failure::setup(format!(
        "this command needs cargo to build a program, but cargo cannot be started: {error}"
    ))
}
