//! Parses the command line, and calls the module that implements the command.

use std::path::Path;
use std::process::ExitCode;
use std::sync::atomic::Ordering;

use course::Course;

use crate::args::{self, Command};
use crate::exit::{self, Failure};
use crate::grade::StudentTestsGrader;
use crate::session::Session;
use crate::{doctor, edited_reference, grade, guesses, play};

/// The differences between the two programs that share this command line.
pub struct Program {
    /// The name that users type to run the program, such as `cargo xtask`.
    pub name: &'static str,
    /// The text for `--version`. A program that is built from the checkout has no such flag.
    pub version: Option<&'static str>,
    /// Whether the program has the command `verify`. If not, it runs that through `cargo xtask`.
    pub has_verify: bool,
    /// Finds the course to work on, given the current folder.
    pub find_course: fn(&Path) -> Result<Course, Failure>,
    /// Runs a command, and returns its exit code.
    pub run: fn(&Command, Session) -> Result<u8, Failure>,
}

/// Runs the command that this process's arguments name. A program's `main` only has to call this.
pub fn main(program: &Program) -> ExitCode {
    // The grader runs this same executable as its sandbox helper and in place of rustc.
    verdict::become_helper_if_asked();
    exit::report_panics();
    // Tell the libraries which command to name in their messages.
    sandbox::tools::is_called(program.name);
    edited_reference::HAS_VERIFY.store(program.has_verify, Ordering::Relaxed);

    let code = exit::code_of(|| {
        formats::exported::protocol::check_caller().map_err(Failure::setup)?;
        args::refuse_workspace_command(program.name)?;
        guesses::refuse_guessed_command(program.name)?;
        guesses::refuse_guessed_flag(program.name)?;
        let command = args::parse(program.name, program.version);
        let session = Session::new(program.find_course)?;
        guesses::refuse_misplaced_words(&command, program.name, session.course())?;
        (program.run)(&command, session)
    });
    for note in verdict::grade::notes() {
        anstream::eprintln!("note: {note}");
    }
    code
}

/// Runs one of the commands that both programs have, and returns its exit code.
pub fn run(
    command: &Command,
    session: Session,
    student_tests: Option<StudentTestsGrader>,
) -> Result<u8, Failure> {
    match command {
        Command::Doctor => doctor::run(session),
        Command::Play(arguments) => play::run(arguments, session),
        Command::Why(arguments) => play::why(arguments, session),
        Command::Grade(arguments) if arguments.is_for_one_solution() => {
            grade::run(arguments, session, student_tests)
        }
        Command::GradeOwn {
            exercise,
            folder,
            json,
        } => grade::run_own(exercise, folder, json, session, student_tests),
        Command::BuildOwn {
            exercise,
            folder,
            test,
            json,
        } => grade::build_own(exercise, folder, test, json, session),
        _ => Err(Failure::usage(
            "this program only grades single submissions; run the command with `cargo xtask`, \
             which builds the program for it",
        )),
    }
}
