//! Parses the command line, and calls the module that implements the command.

use std::process::ExitCode;

use crate::args::{self, Command};
use crate::exit::{self, Failure};
use crate::host::Host;
use crate::session::Session;
use crate::{diagnose, doctor, edited_reference, grade, guesses, list, play};

/// Runs the command that this process's arguments name. A program's `main` only has to call this.
pub fn main(host: &dyn Host) -> ExitCode {
    // The grader runs this same executable as its sandbox helper and in place of rustc.
    verdict::become_helper_if_asked();
    exit::report_panics();
    // Tell the libraries which command to name in their messages.
    sandbox::tools::is_called(host.name());

    let code = exit::code_of(|| {
        args::refuse_workspace_command(host.name())?;
        guesses::refuse_guessed_command(host.name())?;
        guesses::refuse_guessed_flag(host.name())?;
        let command = args::parse(host.name(), host.version());
        guesses::refuse_misplaced_words(&command, host)?;
        run(&command, host)
    });
    for note in verdict::grade::notes() {
        anstream::eprintln!("note: {note}");
    }
    code
}

/// Runs `command`, and returns its exit code.
fn run(command: &Command, host: &dyn Host) -> Result<u8, Failure> {
    match command {
        Command::List => list::run(host),
        Command::Doctor => doctor::run(host),
        Command::Play(arguments) => play::run(arguments, host),
        Command::Why(arguments) => play::why(arguments, host),
        Command::Grade(arguments) => grade::run(arguments, host),
        Command::Diagnose(arguments) => diagnose::run(arguments, host),
        Command::GradeOwn {
            exercise,
            folder,
            json,
        } => grade::run_own(exercise, folder, json, host),
        Command::BuildOwn {
            exercise,
            folder,
            test,
            json,
        } => grade::build_own(exercise, folder, test, json, host),

        // The package `splitbrain` implements these.
        Command::Correct(arguments) => host.correct(arguments),
        Command::Similar(arguments) => host.find_similar(arguments),
        Command::Exam(arguments) => {
            let exercise = std::slice::from_ref(&arguments.exercise);
            edited_reference::refuse(Session::new(host)?.course(), exercise)?;
            host.write_exam(arguments)
        }
        Command::SimulateClass(arguments) => host.simulate_class(arguments),
        Command::Dist => host.dist(),

        #[cfg(feature = "start")]
        Command::Start(arguments) => crate::start::run(arguments, host),
        #[cfg(feature = "start")]
        Command::WriteSolution { exercise, folder } => {
            crate::start::write_solution(exercise, folder, host)
        }
        #[cfg(not(feature = "start"))]
        Command::Start(_) | Command::WriteSolution { .. } => {
            host.hand_over(crate::host::Feature::Start)
        }

        #[cfg(feature = "authoring")]
        Command::Book(arguments) => crate::book::run(arguments, host),
        #[cfg(feature = "authoring")]
        Command::Concepts(arguments) => crate::concepts::run(arguments, host),
        #[cfg(feature = "authoring")]
        Command::Export(arguments) => crate::export::run(arguments, host),
        #[cfg(feature = "authoring")]
        Command::Generate(arguments) => crate::generate::run(arguments, host),
        #[cfg(feature = "authoring")]
        Command::Hunt(arguments) => crate::hunt::run(arguments, host),
        #[cfg(feature = "authoring")]
        Command::Mutants(arguments) => crate::mutants::run(arguments, host),
        #[cfg(feature = "authoring")]
        Command::New(arguments) => crate::new::run(arguments, host),
        #[cfg(feature = "authoring")]
        Command::Verify(arguments) => crate::verify::run(arguments, host),
        #[cfg(not(feature = "authoring"))]
        Command::Book(_)
        | Command::Concepts(_)
        | Command::Export(_)
        | Command::Generate(_)
        | Command::Hunt(_)
        | Command::Mutants(_)
        | Command::New(_)
        | Command::Verify(_) => host.hand_over(crate::host::Feature::Authoring),
    }
}
