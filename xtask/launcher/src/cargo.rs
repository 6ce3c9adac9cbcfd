//! Building a program where the user sees it.

use std::fmt;
use std::io::{self, BufRead, BufReader, IsTerminal, Read, Write};
use std::path::{Path, PathBuf};
use std::process::{Command, ExitStatus, Stdio};

/// Cargo chooses the features of a library for all packages that are named, but compiles only what the wanted programs need.
/// So these three programs share one build of each library, in whichever order they are asked for.
const CHECKOUT_PROGRAMS: [&str; 4] = [
    "--package=start",
    "--package=student",
    "--package=xtask",
    "--profile=xtask",
];

pub enum Fault {
    /// Cargo has said why.
    NotBuilt,
    NotStarted(PathBuf, io::Error),
    Stopped(PathBuf, ExitStatus),
}

impl Fault {
    pub fn exit_code(&self) -> u8 {
        match self {
            // As for `cargo run`. A workspace knows by this code that the course, and not the learner's code, is at fault.
            Self::NotBuilt => 101,
            Self::NotStarted(..) | Self::Stopped(..) => 3,
        }
    }
}

impl fmt::Display for Fault {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::NotBuilt => write!(f, "cargo has not built the program for this command"),
            Self::NotStarted(path, error) => {
                write!(f, "{} does not start: {error}", path.display())
            }
            Self::Stopped(path, status) => write!(f, "{} has ended with {status}", path.display()),
        }
    }
}

/// Builds the programs with these `names` in the checkout of the course at `root`, and returns the path of the first.
pub fn build_in_checkout(root: &Path, names: &[&str]) -> Result<PathBuf, Fault> {
    build(root, &CHECKOUT_PROGRAMS, names)
}

/// The same in any cargo workspace, with `flags` that name the packages.
pub fn build(root: &Path, flags: &[&str], names: &[&str]) -> Result<PathBuf, Fault> {
    let cargo = PathBuf::from(std::env::var_os("CARGO").unwrap_or_else(|| "cargo".into()));
    let mut command = Command::new(&cargo);
    command
        .args(["build", "--message-format=json-render-diagnostics"])
        .args(flags)
        .args(names.iter().map(|name| format!("--bin={name}")))
        .current_dir(root)
        .stdin(Stdio::null())
        .stdout(Stdio::piped());
    // Cargo reads a relative folder from where it runs, and this one runs elsewhere than the user's.
    if let Some(target) = std::env::var_os("CARGO_TARGET_DIR")
        && let Ok(target) = std::path::absolute(target)
    {
        command.env("CARGO_TARGET_DIR", target);
    }
    // On a terminal, cargo draws its progress bar itself.
    if !io::stderr().is_terminal() {
        command.stderr(Stdio::piped());
    }
    let not_started = |error| Fault::NotStarted(cargo.clone(), error);
    let mut child = command.spawn().map_err(not_started)?;
    let output = std::thread::scope(|scope| {
        if let Some(progress) = child.stderr.take() {
            scope.spawn(|| pass_on(progress));
        }
        child.wait_with_output().map_err(not_started)
    })?;
    let target = format!(r#""name":"{}""#, names[0]);
    String::from_utf8_lossy(&output.stdout)
        .lines()
        .filter(|message| message.contains(&target))
        .find_map(executable_in)
        .filter(|_| output.status.success())
        .ok_or(Fault::NotBuilt)
}

/// Leaves out the one line that cargo prints when it has nothing to do, so that `cargo --quiet xtask` is quiet then.
fn pass_on(progress: impl Read) {
    for line in BufReader::new(progress).split(b'\n').map_while(Result::ok) {
        let line = String::from_utf8_lossy(&line);
        if !(line.contains("Finished") && line.contains(" target(s) in ")) {
            let _ = writeln!(io::stderr(), "{line}");
        }
    }
}

/// The field `executable` of one of cargo's JSON messages, unless it is `null`.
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
