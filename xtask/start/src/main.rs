//! Implements `cargo xtask start`, `list`, and the commands `write-solution` and `add-exercise`,
//! which a learner's workspace calls.
//!
//! This is the first program that a learner waits for, so it does without clap. The launcher sends
//! `--help` to `xtask` instead.

use std::ffi::OsString;
use std::io::{self, Write};
use std::path::Path;
use std::process::ExitCode;

use course::{Course, CourseError, Version, WhoseFault};
use formats::exported::protocol;
use lexopt::{Arg, Parser, ValueExt};
use starter::export::{self, ExportError, Selection};

// These exit codes match those in `commands::exit`.
const USAGE: u8 = 2;
const SETUP_FAULT: u8 = 3;
const BUG: u8 = 70;

const USAGE_MESSAGE: &str = "`start` needs the folder for your workspace: \
                             cargo xtask start ../my-course\n\
                             To choose exercises, add their names, `--plan NAME` or `--all`. To \
                             choose a version, add either `--syllabus` or `--full`.";

struct Failure {
    code: u8,
    message: String,
}

impl Failure {
    fn new(code: u8, message: impl ToString) -> Self {
        let message = message.to_string();
        Self { code, message }
    }
}

impl From<ExportError> for Failure {
    fn from(error: ExportError) -> Self {
        Self::new(if error.is_usage() { USAGE } else { SETUP_FAULT }, error)
    }
}

impl From<lexopt::Error> for Failure {
    fn from(error: lexopt::Error) -> Self {
        Self::new(USAGE, format!("{error}.\n{USAGE_MESSAGE}"))
    }
}

fn main() -> ExitCode {
    let arguments: Vec<OsString> = std::env::args_os().skip(1).collect();
    let result = std::panic::catch_unwind(|| run(&arguments)).unwrap_or_else(|_| {
        let message = "this is a bug in the course's tools; please report it with the lines above";
        Err(Failure::new(BUG, message))
    });
    match result {
        Ok(()) => ExitCode::SUCCESS,
        Err(failure) => {
            let _ = writeln!(io::stderr(), "error: {}", failure.message);
            ExitCode::from(failure.code)
        }
    }
}

fn run(arguments: &[OsString]) -> Result<(), Failure> {
    protocol::check_caller().map_err(|error| Failure::new(SETUP_FAULT, error))?;
    match arguments {
        [verb, rest @ ..] if verb == "start" => start(rest),
        [verb] if verb == "list" => print(&find_course()?.listing()),
        [verb, ..] if verb == "list" => Err(Failure::new(USAGE, "`list` takes no arguments")),
        [verb, exercise, to] if verb == "write-solution" => {
            let exercise = exercise.to_string_lossy();
            export::write_solution(&find_course()?, &exercise, Path::new(to))?;
            Ok(())
        }
        [verb, to, exercise] if verb == "add-exercise" => {
            let exercise = exercise.to_string_lossy();
            print(&starter::start::add(
                &find_course()?,
                &exercise,
                Path::new(to),
            )?)
        }
        _ => Err(Failure::new(USAGE, USAGE_MESSAGE)),
    }
}

fn start(arguments: &[OsString]) -> Result<(), Failure> {
    let mut versions = Vec::new();
    let mut selection = Selection::default();
    let mut words = Vec::new();
    let mut parser = Parser::from_args(arguments);
    while let Some(argument) = parser.next()? {
        match argument {
            Arg::Long("syllabus") => versions.push(Version::Syllabus),
            Arg::Long("full") => versions.push(Version::Full),
            Arg::Long("plan") => selection.plan = Some(parser.value()?.string()?),
            Arg::Long("all") => selection.all = true,
            Arg::Value(word) => words.push(word),
            other => return Err(other.unexpected().into()),
        }
    }

    let mut words = words.iter();
    let to = words.next().filter(|to| !to.is_empty());
    selection.exercises = words.map(|word| word.to_string_lossy().into()).collect();
    let (course, to) = match (to, &versions[..]) {
        (Some(to), []) => (find_course()?, to),
        (Some(to), [version]) => {
            let course = find_course()?.choosing(*version, &selection.exercises);
            (course.map_err(|error| Failure::new(USAGE, error))?, to)
        }
        _ => return Err(Failure::new(USAGE, USAGE_MESSAGE)),
    };
    print(&starter::start::run(
        &course,
        &selection,
        Path::new(to),
        None,
    )?)
}

fn find_course() -> Result<Course, Failure> {
    let here = std::env::current_dir().map_err(|error| {
        let message = format!("the current folder cannot be read: {error}");
        Failure::new(SETUP_FAULT, message)
    })?;
    Course::find(&here).map_err(|error| match error {
        CourseError::NoCourse { .. } => Failure::new(USAGE, error),
        _ => Failure::new(SETUP_FAULT, error),
    })
}

/// Prints to standard output. A closed pipe, as after `| head`, is not an error.
fn print(text: &str) -> Result<(), Failure> {
    match io::stdout().write_all(text.as_bytes()) {
        Err(error) if error.kind() != io::ErrorKind::BrokenPipe => {
            let message = format!("cannot write to standard output: {error}");
            Err(Failure::new(SETUP_FAULT, message))
        }
        _ => Ok(()),
    }
}
