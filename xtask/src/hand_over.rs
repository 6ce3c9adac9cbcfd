//! Handing a command over to the full program, which cargo builds when it is first needed.

use std::io::IsTerminal;
use std::path::Path;
use std::process::Command;

use commands::exit::Failure;

/// Runs the command that this process was asked for with `splitbrain`. It is built without its copy of the
/// course, so that editing an exercise does not build it again.
///
/// # Errors
///
/// Cargo does not start. Otherwise the exit code is the other program's.
pub fn to_splitbrain() -> Result<u8, Failure> {
    hand_over(
        "--package splitbrain --no-default-features",
        "debug/splitbrain",
        "cargo builds the full program now, which takes a minute or more",
    )
}

pub use to_splitbrain as to_authoring;

/// The same with the program as it is released.
///
/// # Errors
///
/// As for [`to_splitbrain`].
pub fn to_optimised_splitbrain() -> Result<u8, Failure> {
    hand_over(
        "--package splitbrain --release",
        "release/splitbrain",
        "cargo builds the full program with optimisations now, which takes some minutes",
    )
}

/// The same with this program and the feature `archives`.
pub(crate) fn to_archives() -> Result<u8, Failure> {
    hand_over(
        "--package xtask --bin xtask-archives --features archives --profile xtask",
        "xtask/xtask-archives",
        "cargo builds the program that opens archives now",
    )
}

/// The same with [`start_program`].
pub(crate) fn to_start() -> Result<u8, Failure> {
    let mut command = start_program();
    command.args(std::env::args_os().skip(1));
    replace_process(command)
}

/// This program with the feature `start`, which adds seconds to the first build instead of minutes.
pub(crate) fn start_program() -> Command {
    cargo_run(
        "--package xtask --bin xtask-start --features start --profile xtask",
        "xtask/xtask-start",
        "cargo builds the program that recognises known mistakes and writes workspaces now",
    )
}

fn hand_over(flags: &str, program: &str, notice: &str) -> Result<u8, Failure> {
    let mut command = cargo_run(flags, program, notice);
    command.args(std::env::args_os().skip(1));
    replace_process(command)
}

/// With `flags`, cargo builds `program` in its target folder. The user reads `notice` before the first build.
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
    // The course at work may be another one, which has none of these programs.
    let manifest = Path::new(env!("CARGO_MANIFEST_DIR")).join("Cargo.toml");
    if manifest.is_file() {
        command.arg("--manifest-path").arg(manifest);
    }
    command.args(flags.split(' ')).arg("--");
    command
}

/// Puts the command in this process's place: signals and the exit code are its own from then on.
#[cfg(unix)]
fn replace_process(mut command: Command) -> Result<u8, Failure> {
    use std::os::unix::process::CommandExt;

    Err(no_cargo(&command.exec()))
}

/// Waits for the command. Ctrl-C reaches every process of a console.
#[cfg(not(unix))]
fn replace_process(mut command: Command) -> Result<u8, Failure> {
    let status = command.status().map_err(|error| no_cargo(&error))?;
    let code = status.code().and_then(|code| u8::try_from(code).ok());
    Ok(code.unwrap_or(commands::exit::SETUP_FAULT))
}

fn no_cargo(error: &std::io::Error) -> Failure {
    Failure::setup(format!(
        "cargo, which builds the program for this command, does not start: {error}"
    ))
}
