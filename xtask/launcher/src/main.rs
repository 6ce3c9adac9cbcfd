//! The entry point of `cargo xtask`, both in a checkout of the course and in a learner's workspace.
//!
//! The launcher asks cargo to build the program that the command needs, and then starts it. It has
//! no dependencies, because a user's first command has to wait for it to compile.
//!
//! Before a learner's first grade, Cargo builds in three folders. The programs share `target/debug`
//! in the checkout, the exercise is built in the workspace's `target`, and the libraries of the
//! hidden tests go into the checkout's `target/grader/deps`.

mod cargo;
mod help;
mod program;
mod shared;
mod status;

use std::ffi::OsString;
use std::path::{Path, PathBuf};
use std::process::{Command, ExitCode};

use cargo::LaunchError;
use program::Program;

/// Names a file in which a workspace wants the program's path, to start it directly next time.
const NOTE_VARIABLE: &str = "SPLITBRAIN_PROGRAM_NOTE";

fn main() -> ExitCode {
    let arguments: Vec<OsString> = std::env::args_os().skip(1).collect();
    // Prefer the value at run time, which is correct even if the folder has moved since this
    // program was compiled.
    let package = std::env::var_os("CARGO_MANIFEST_DIR")
        .map_or_else(|| PathBuf::from(env!("CARGO_MANIFEST_DIR")), PathBuf::from);
    let root = package.ancestors().nth(2).unwrap_or(&package);
    let result = if package.ends_with("tools/launcher") {
        in_workspace(root, &arguments)
    } else {
        in_checkout(root, &arguments)
    };
    result.unwrap_or_else(|error| {
        eprintln!("error: {error}");
        ExitCode::from(error.exit_code())
    })
}

fn in_checkout(root: &Path, arguments: &[OsString]) -> Result<ExitCode, LaunchError> {
    if !is_xtask_built(root)
        && let Some(code) = help::answer(root, arguments)
    {
        return Ok(code);
    }
    let chosen = Program::choose(root, arguments);
    let program = cargo::build_program(root, chosen)?;
    if let Some(note) = std::env::var_os(NOTE_VARIABLE)
        && arguments.first().is_some_and(|verb| verb == "grade-own")
    {
        // Ignore an error: without this note, the workspace comes through Cargo again.
        let _ = std::fs::write(note, program.as_os_str().as_encoded_bytes());
    }
    let writes_workspace = |verb: &OsString| verb == "start" || verb == "add-exercise";
    if chosen != Program::Start || !writes_workspace(&arguments[0]) {
        return replace_process(&program, arguments);
    }

    let code = wait_for(&program, arguments)?;
    if let (0, Some(workspace)) = (code, workspace_in(arguments)) {
        // Ignore an error: without this record, the workspace builds its own commands.
        let _ = shared::record_origin(root, Path::new(workspace));
    }
    Ok(code.into())
}

/// Returns the first of a command's `arguments` that is not its name, a flag or a flag's value.
fn workspace_in(arguments: &[OsString]) -> Option<&OsString> {
    let is_flag = |word: &OsString| word.as_encoded_bytes().starts_with(b"-");
    let mut pairs = arguments.array_windows();
    let [_, word] = pairs.find(|[before, word]| before != "--plan" && !is_flag(word))?;
    Some(word)
}

/// Whether the real program exists. Its help is better, since it has colours and fits the terminal.
fn is_xtask_built(root: &Path) -> bool {
    let program = format!("target/xtask/xtask{}", std::env::consts::EXE_SUFFIX);
    root.join(program).is_file()
}

fn in_workspace(root: &Path, arguments: &[OsString]) -> Result<ExitCode, LaunchError> {
    let needs_grader = arguments.first().is_some_and(|verb| verb == "grade");
    let program = match shared::find_or_build_commands(root, needs_grader) {
        Some(program) => program,
        None => cargo::build(root, &["--package=student"], &["student"])?,
    };
    replace_process(&program, arguments)
}

fn wait_for(program: &Path, arguments: &[OsString]) -> Result<u8, LaunchError> {
    let status = Command::new(program)
        .args(arguments)
        .status()
        .map_err(|error| LaunchError::NotStarted(program.to_owned(), error))?;
    let code = status.code().and_then(status::exit_code);
    code.ok_or_else(|| LaunchError::Stopped(program.to_owned(), status))
}

/// Replaces this process with the program, which then receives signals and sets the exit code.
#[cfg(unix)]
fn replace_process(program: &Path, arguments: &[OsString]) -> Result<ExitCode, LaunchError> {
    use std::os::unix::process::CommandExt;

    let error = Command::new(program).args(arguments).exec();
    Err(LaunchError::NotStarted(program.to_owned(), error))
}

#[cfg(not(unix))]
fn replace_process(program: &Path, arguments: &[OsString]) -> Result<ExitCode, LaunchError> {
    #[cfg(windows)]
    ignore_ctrl_c();
    wait_for(program, arguments).map(ExitCode::from)
}

/// Makes the launcher survive Ctrl-C, which a console sends to all of its processes. The program
/// may keep running, as a debugger does, and the launcher must keep waiting for it.
#[cfg(windows)]
#[allow(unsafe_code)]
fn ignore_ctrl_c() {
    #[link(name = "kernel32")]
    unsafe extern "system" {
        fn SetConsoleCtrlHandler(handler: extern "system" fn(u32) -> i32, add: i32) -> i32;
    }
    // Unlike a null handler, this is not inherited by the program.
    extern "system" fn ignore(_event: u32) -> i32 {
        1
    }
    // SAFETY: the handler has the signature that Windows expects, touches nothing, and lives as
    // long as the process.
    unsafe { SetConsoleCtrlHandler(ignore, 1) };
}
