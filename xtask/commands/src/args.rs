//! The command line. The doc comments of the commands and their fields are the help texts.
//!
//! To add a flag, add a field to the command's struct. `grade -h` shows only the flags that
//! `GRADE_SUMMARY` in `args/help.rs` lists, whereas `grade --help` shows them all.
//!
//! To add a command, add a variant to `Command`, list it in `COMMAND_GROUPS` in `args/help.rs` and
//! in the launcher's table, and run it in the `main.rs` of `splitbrain`.

mod author;
mod class;
mod export;
mod grade;
pub(crate) mod help;
mod learner;

use std::path::PathBuf;

use clap::{CommandFactory, FromArgMatches, Parser};

use crate::exit::Failure;

pub use author::*;
pub use class::*;
pub use export::*;
pub use grade::*;
pub use learner::*;

/// Splitbrain: the distributed systems course that grades itself.
#[derive(Debug, Parser)]
#[command(after_help = help::AFTER_HELP)]
pub enum Command {
    /// Create a workspace in which you take the course and get your grades
    Start(StartArgs),
    /// Show the exercises with their numbers
    List,
    /// Run a cluster of the reference solution, and deliver, drop or delay its messages
    Play(PlayArgs),
    /// Show what goes wrong when one rule of a protocol is left out
    Why(WhyArgs),
    /// Find the bug in a running cluster without seeing its code
    Hunt(HuntArgs),
    /// Write a different exam sheet for each student, and an answer key
    Exam(ExamArgs),
    /// Grade a submission, a whole class, or the reference solutions
    Grade(Box<GradeArgs>),
    /// Override a student's points and record the reason
    #[command(after_help = "Examples:\n  \
        cargo xtask correct ada@example.org vector-clock 85 --reason \"the proof is right\"\n  \
        cargo xtask correct ada@example.org vector-clock --withdraw")]
    Correct(CorrectArgs),
    /// Confirm that the submissions for an exercise are complete, so that it counts for final marks
    Close(CloseArgs),
    /// Copy a class's repositories from GitHub, and log their pushes (needs gh)
    Collect(CollectArgs),
    /// Log a push and answer it, as a git server's post-receive hook
    Hook(HookArgs),
    /// Find submissions that resemble each other (needs copydetect)
    Similar(SimilarArgs),
    /// Generate a class of correct and faulty submissions, to try out grading
    SimulateClass(SimulateArgs),
    /// Check that each reference solution gets 100 points and each mutant is rejected
    #[command(after_help = "Examples:\n  \
        cargo xtask verify\n  \
        cargo xtask verify vector-clock --repeat 25        25 runs, with fresh seeds")]
    Verify(VerifyArgs),
    /// Show which tests reject each mutant (a wrong solution), or record a new mutant
    #[command(after_help = "Examples:\n  \
        cargo xtask mutants raft-core\n  \
        cargo xtask mutants raft-core --record vote-not-persisted\n\n\
        To add a mutant, make the mistake in the reference and record it: the change becomes \
        crates/raft-core/mutants/vote-not-persisted.patch, and the reference is restored. To \
        change a mutant, apply its patch in the exercise's folder with `git apply`, edit, and \
        record it again.")]
    Mutants(MutantsArgs),
    /// Write the workspace that students get, without solutions or hidden tests
    #[command(after_help = "Examples:\n  \
        cargo xtask export --to ../workspace\n  \
        cargo xtask export --to ../workspace --plan 6-weeks\n  \
        cargo xtask export --to ../workspace --rules ../term/class.toml\n  \
        cargo xtask export --to ../workspace --overlay ../our-tests\n  \
        cargo xtask export vector-clock --gradescope autograder.zip\n  \
        cargo xtask export vector-clock --gradescope autograder.zip --max-points 25")]
    Export(ExportArgs),
    /// Create a new exercise; `verify` then lists what is left to fill in
    New(NewArgs),
    /// Check whether this machine can grade
    Doctor,
    /// Show which grading criteria cover each concept of the syllabus
    Concepts(ConceptsArgs),
    /// Build the lessons and handouts as a website in target/book (needs mdBook)
    Book(BookArgs),
    /// Update the generated files, such as the schemas and parts of the handouts
    Generate(GenerateArgs),
    /// Pack the program into target/dist, for machines without a checkout
    Dist,

    /// Called by a workspace's `grade`. Prints the report, and writes it as JSON
    #[command(hide = true)]
    GradeOwn {
        exercise: String,
        folder: PathBuf,
        json: PathBuf,
    },
    /// Called by a workspace's `replay`. Builds a hidden test with debug information, and writes
    /// its command line as JSON
    #[command(hide = true)]
    BuildOwn {
        exercise: String,
        folder: PathBuf,
        test: String,
        json: PathBuf,
    },
    /// Called by a workspace's `solution` to copy the reference solution
    #[command(hide = true)]
    WriteSolution { exercise: String, folder: PathBuf },
    /// Called by a workspace's commands to add an exercise that it lacks
    #[command(hide = true)]
    AddExercise { folder: PathBuf, exercise: String },
}

/// Parses this process's arguments. Exits the process if they are invalid or ask for help.
///
/// `name` is what the user types to start this program, and `version` is the text for `--version`,
/// if there is one.
pub(crate) fn parse(name: &'static str, version: Option<&'static str>) -> Command {
    let mut command = help::arrange(Command::command(), name)
        .name(name)
        .bin_name(name);
    if let Some(version) = version {
        command = command.disable_version_flag(false).version(version);
    }
    let matches = command.try_get_matches_from_mut(std::env::args_os());
    let matches = matches.unwrap_or_else(|mut error| {
        // clap would suggest passing an unknown flag as the name of an exercise.
        if error.kind() == clap::error::ErrorKind::UnknownArgument {
            error.remove(clap::error::ContextKind::Suggested);
        }
        error.exit()
    });
    Command::from_arg_matches(&matches).unwrap_or_else(|error| error.format(&mut command).exit())
}

/// The commands that only a workspace has.
const WORKSPACE_COMMANDS: [&str; 11] = [
    "check", "hint", "next", "progress", "project", "quiz", "replay", "reset", "solution",
    "submit", "watch",
];

/// Fails if this process's arguments name a command that only a workspace has. `name` is what the
/// user types to start this program.
pub(crate) fn refuse_workspace_command(name: &str) -> Result<(), Failure> {
    let verb = std::env::args_os().skip(1).find(|word| word != "help");
    match verb.as_ref().and_then(|verb| verb.to_str()) {
        Some(verb) if WORKSPACE_COMMANDS.contains(&verb) => Err(Failure::usage(format!(
            "`cargo xtask {verb}` is a command of your workspace, so run it in that folder.\n\
             To create a workspace: {name} start ../my-course"
        ))),
        _ => Ok(()),
    }
}

#[cfg(test)]
mod tests;
