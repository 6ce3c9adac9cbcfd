//! Passes a command on to a program with more features, which cargo builds on first use.

use std::io::IsTerminal;
use std::path::Path;
use std::process::Command;

use commands::exit::Failure;

/// Runs the current command line with `splitbrain`. That program is built without its embedded copy
/// of the course, so that editing an exercise does not trigger a rebuild.
pub(crate) fn to_splitbrain() -> Result<u8, Failure> {
    hand_over(cargo_run(&Build {
        flags: "--package splitbrain --no-default-features",
        executable: "debug/splitbrain",
        notice: "cargo is building the full program, which takes a minute or more",
    }))
}

/// Runs the current command line with the release build of `splitbrain`.
pub(crate) fn to_optimised_splitbrain() -> Result<u8, Failure> {
    hand_over(cargo_run(&Build {
        flags: "--package splitbrain --release",
        executable: "release/splitbrain",
        notice: "cargo is building the full program with optimisations, which takes several \
                 minutes",
    }))
}

/// Runs the current command line with [`start_program`].
pub(crate) fn to_start() -> Result<u8, Failure> {
    hand_over(start_program())
}

/// Returns the command that runs `xtask` with the feature `start`. Its first build takes seconds,
/// whereas `splitbrain` takes minutes.
pub(crate) fn start_program() -> Command {
    cargo_run(&Build {
        flags: "--package xtask --bin xtask-start --features start",
        executable: "debug/xtask-start",
        notice: "cargo is building the program that recognises known mistakes and writes \
                 workspaces",
    })
}

fn hand_over(mut command: Command) -> Result<u8, Failure> {
    command.args(std::env::args_os().skip(1));
    replace_process(command)
}

/// How cargo builds one of the other programs.
struct Build {
    /// The flags for `cargo run`, separated by spaces.
    flags: &'static str,
    /// The program's path in the target folder.
    executable: &'static str,
    /// Explains the wait for the first build.
    notice: &'static str,
}

/// Returns the `cargo run` command for a program, and prints its notice if it is not built yet.
fn cargo_run(build: &Build) -> Command {
    let file = format!("../{}{}", build.executable, std::env::consts::EXE_SUFFIX);
    let is_built = std::env::current_exe().is_ok_and(|own| own.with_file_name(file).is_file());
    if !is_built {
        anstream::eprintln!("note: {}", build.notice);
    }
    let cargo = std::env::var_os("CARGO").unwrap_or_else(|| "cargo".into());
    let mut command = Command::new(cargo);
    command.arg("run");
    if is_built || !std::io::stderr().is_terminal() {
        command.arg("--quiet");
    }
    // The current folder may belong to a different course that does not contain these programs.
    let manifest = Path::new(env!("CARGO_MANIFEST_DIR")).join("Cargo.toml");
    if manifest.is_file() {
        command.arg("--manifest-path").arg(manifest);
    }
    command.args(build.flags.split(' ')).arg("--");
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
