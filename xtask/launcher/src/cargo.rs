//! Builds a program with cargo, and shows cargo's progress to the user.

use std::io::{self, BufRead, BufReader, IsTerminal, Read, Write};
use std::path::{Path, PathBuf};
use std::process::{Command, ExitStatus, Stdio};
use std::{fmt, fs};

use crate::program::Program;

/// The flags for building `start`, `student` or `xtask` in a checkout.
///
/// Cargo unifies a library's features across all named packages, but compiles only what the
/// requested binaries need. Naming all three packages every time therefore lets them share one
/// build of each library, whichever is built first. They use the default profile, so that
/// `cargo test` shares those builds too.
const CHECKOUT_PROGRAMS: [&str; 3] = ["--package=start", "--package=student", "--package=xtask"];

pub enum LaunchError {
    /// The build failed, and cargo has already printed the reason.
    NotBuilt,
    NotStarted(PathBuf, io::Error),
    Stopped(PathBuf, ExitStatus),
}

impl LaunchError {
    pub fn exit_code(&self) -> u8 {
        match self {
            // `cargo run` uses the same code. It tells a workspace that the course failed to build,
            // and that the learner's code is not to blame.
            Self::NotBuilt => 101,
            Self::NotStarted(..) | Self::Stopped(..) => 3,
        }
    }
}

impl fmt::Display for LaunchError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::NotBuilt => write!(
                f,
                "cargo could not build the program for this command; see its errors above"
            ),
            Self::NotStarted(path, error) => {
                write!(f, "{} cannot be started: {error}", path.display())
            }
            Self::Stopped(path, status) => write!(f, "{} ended with {status}", path.display()),
        }
    }
}

/// Builds a program of the checkout at `root`, and returns its path.
pub fn build_program(root: &Path, program: Program) -> Result<PathBuf, LaunchError> {
    let splitbrain = |flag| build(root, &["--package=splitbrain", flag], &["splitbrain"]);
    match program {
        Program::Start => build_in_checkout(root, &["start"]),
        Program::Xtask => build_in_checkout(root, &["xtask"]),
        Program::Splitbrain => splitbrain("--no-default-features"),
        Program::Release => splitbrain("--release"),
    }
}

/// Builds the programs with these `names` in the checkout at `root`, and returns the first one's
/// path.
pub fn build_in_checkout(root: &Path, names: &[&str]) -> Result<PathBuf, LaunchError> {
    let built = build(root, &CHECKOUT_PROGRAMS, names)?;
    // A program that cannot be linked, as on Windows while it runs, is started where it is.
    Ok(link_into_own_folder(&built).unwrap_or(built))
}

/// Links a program from `target/debug` into `target/xtask`, where scripts expect it, and where
/// other builds do not replace it. Returns its new path.
fn link_into_own_folder(built: &Path) -> Option<PathBuf> {
    let debug = built.parent().filter(|folder| folder.ends_with("debug"))?;
    let folder = debug.with_file_name("xtask");
    let link = folder.join(built.file_name()?);
    let modified = |path: &Path| fs::metadata(path).and_then(|file| file.modified()).ok();
    if modified(&link) != modified(built) {
        // Link and then rename, so that a concurrent command always finds a program.
        let unfinished = folder.join(format!("{}.tmp", std::process::id()));
        fs::create_dir_all(&folder).ok()?;
        fs::hard_link(built, &unfinished).ok()?;
        let renamed = fs::rename(&unfinished, &link);
        let _ = fs::remove_file(&unfinished);
        renamed.ok()?;
    }
    Some(link)
}

/// Builds the programs with these `names` in any cargo workspace, and returns the path of the
/// first. The `flags` select the packages.
pub fn build(root: &Path, flags: &[&str], names: &[&str]) -> Result<PathBuf, LaunchError> {
    let cargo = PathBuf::from(std::env::var_os("CARGO").unwrap_or_else(|| "cargo".into()));
    let mut command = Command::new(&cargo);
    command
        .args(["build", "--message-format=json-render-diagnostics"])
        .args(flags)
        .args(names.iter().map(|name| format!("--bin={name}")))
        .current_dir(root)
        .stdin(Stdio::null())
        .stdout(Stdio::piped());
    // Cargo resolves a relative target folder against its working directory, and we run it in a
    // different directory from the user's.
    if let Some(target) = std::env::var_os("CARGO_TARGET_DIR")
        && let Ok(target) = std::path::absolute(target)
    {
        command.env("CARGO_TARGET_DIR", target);
    }
    // On a terminal, cargo draws its progress bar itself.
    if !io::stderr().is_terminal() {
        command.stderr(Stdio::piped());
    }
    let not_started = |error| LaunchError::NotStarted(cargo.clone(), error);
    let mut child = command.spawn().map_err(not_started)?;
    let output = std::thread::scope(|scope| {
        if let Some(progress) = child.stderr.take() {
            scope.spawn(|| forward_progress(progress));
        }
        child.wait_with_output().map_err(not_started)
    })?;
    if !output.status.success() {
        return Err(LaunchError::NotBuilt);
    }

    let target = format!(r#""name":"{}""#, names[0]);
    String::from_utf8_lossy(&output.stdout)
        .lines()
        .filter(|message| message.contains(&target))
        .find_map(executable_in)
        .ok_or(LaunchError::NotBuilt)
}

/// Copies cargo's progress to standard error, except for the "Finished" line. This keeps
/// `cargo --quiet xtask` silent when there is nothing to build.
fn forward_progress(progress: impl Read) {
    for line in BufReader::new(progress).split(b'\n').map_while(Result::ok) {
        let line = String::from_utf8_lossy(&line);
        if !(line.contains("Finished") && line.contains(" target(s) in ")) {
            let _ = writeln!(io::stderr(), "{line}");
        }
    }
}

/// Extracts the field `executable` from one of cargo's JSON messages, unless it is `null`.
fn executable_in(message: &str) -> Option<PathBuf> {
    let (_, rest) = message.split_once(r#""executable":""#)?;
    let mut path = String::new();
    let mut characters = rest.chars();
    loop {
        match characters.next()? {
            '"' => return Some(path.into()),
            '\\' => path.push(match characters.next()? {
                't' => '\t',
                'n' => '\n',
                'r' => '\r',
                escaped => escaped,
            }),
            plain => path.push(plain),
        }
    }
}
