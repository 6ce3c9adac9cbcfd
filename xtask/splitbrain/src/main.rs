//! `splitbrain`: the full program. It shares its command line with `xtask`, and adds the commands
//! for classes and authors, which need heavier libraries. Each has a module here.

mod book;
mod built_in;
mod class;
mod class_files;
mod close;
mod collect;
mod concepts;
mod correct;
mod dist;
mod downloads;
mod exam;
mod export;
mod generate;
mod grade_tests;
mod hook;
mod hunt;
mod list;
mod markers;
mod marks;
mod mutants;
mod new;
mod next_steps;
mod outputs;
mod own_repository;
mod progress;
mod push;
mod retest;
mod rules_file;
mod similar;
mod simulate;
mod specs;
mod start;
mod term;
mod upload;
mod verify;

use std::path::Path;
use std::process::ExitCode;

use commands::args::{Command, GradeArgs};
use commands::dispatch::{self, Program};
use commands::exit::Failure;
use commands::session::Session;
use course::{Course, CourseError};

/// False if `cargo xtask` has built this program, which then works on the checkout.
const STANDS_ALONE: bool = cfg!(feature = "built-in-course");

fn main() -> ExitCode {
    dispatch::main(&Program {
        name: if STANDS_ALONE {
            "splitbrain"
        } else {
            "cargo xtask"
        },
        version: STANDS_ALONE.then_some(built_in::VERSION),
        has_verify: true,
        find_course,
        run,
    })
}

fn find_course(here: &Path) -> Result<Course, Failure> {
    match Course::find(here) {
        Err(CourseError::NoCourse { .. }) if STANDS_ALONE => built_in::course(),
        Err(CourseError::NoCourse { .. }) => {
            Course::find(Path::new(env!("CARGO_MANIFEST_DIR"))).map_err(Failure::setup)
        }
        found => found.map_err(Failure::setup),
    }
}

fn run(command: &Command, session: Session) -> Result<u8, Failure> {
    match command {
        Command::Book(arguments) => book::run(arguments, session),
        Command::Close(arguments) => close::run(arguments, session),
        Command::Collect(arguments) => collect::run(arguments),
        Command::Concepts(arguments) => concepts::run(arguments, session),
        Command::Correct(arguments) => correct::run(arguments, session),
        Command::Dist => dist::run(session),
        Command::Exam(arguments) => exam::run(arguments, session),
        Command::Export(arguments) => export::run(arguments, session),
        Command::Generate(arguments) => generate::run(arguments, session),
        Command::Grade(arguments) => grade(arguments, session),
        Command::Hook(arguments) => hook::run(arguments),
        Command::Hunt(arguments) => hunt::run(arguments, session),
        Command::List => list::run(session),
        Command::Mutants(arguments) => mutants::run(arguments, session),
        Command::New(arguments) => new::run(arguments, session),
        Command::Similar(arguments) => similar::run(arguments, session),
        Command::SimulateClass(arguments) => simulate::run(arguments, session),
        Command::Start(arguments) => start::run(arguments, session),
        Command::Verify(arguments) => verify::run(arguments, session),
        Command::AddExercise { folder, exercise } => start::add_exercise(exercise, folder, session),
        Command::WriteSolution { exercise, folder } => {
            start::write_solution(exercise, folder, session)
        }
        Command::BuildOwn { .. }
        | Command::Doctor
        | Command::GradeOwn { .. }
        | Command::Play(_)
        | Command::Why(_) => dispatch::run(command, session, Some(grade_tests::add_to)),
    }
}

fn grade(arguments: &GradeArgs, session: Session) -> Result<u8, Failure> {
    let flags = &arguments.whole_class;
    if let Some(table) = &flags.final_marks {
        marks::write(table.as_deref(), flags, session)
    } else if let [repository, branch] = &flags.push[..] {
        push::answer(arguments, repository, branch, session)
    } else if flags.class.is_some() {
        class::grade(arguments, session)
    } else if let Some(tests) = &arguments.tests {
        grade_tests::run(arguments, tests, session)
    } else {
        commands::grade::run(arguments, session, Some(grade_tests::add_to))
    }
}
