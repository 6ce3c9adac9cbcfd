//! The differences between the programs that share this command line.

use std::path::Path;

use verdict::course::Course;

use super::cli::{
    CorrectArgs, ExamArgs, GradeArgs, Invocation, OtherWorkArgs, SimilarArgs, SimulateArgs,
};
use crate::exit::Failure;
use crate::host::find_checkout;

/// A program that offers the course's commands. The methods that run a command return its exit
/// code.
pub trait Program {
    /// The name that users type to run the program, such as `cargo xtask`.
    fn name(&self) -> &'static str;

    /// The text for `--version`. A program that is built from the checkout returns `None`, and has
    /// no such flag.
    fn version(&self) -> Option<&'static str> {
        None
    }

    /// Finds the course to work on. By default, this is the checkout that contains the folder
    /// `here`.
    ///
    /// # Errors
    ///
    /// Fails if there is no course, or it cannot be read.
    fn course(&self, here: &Path) -> Result<Course, Failure> {
        find_checkout(here)
    }

    /// Passes the current command line on to a program that has the commands for authors. A program
    /// built with the feature `authoring` never needs to do this.
    ///
    /// # Errors
    ///
    /// Fails if there is no such program, or it cannot be started.
    fn run_authoring(&self) -> Result<u8, Failure> {
        Err(Failure::usage(
            "this program was built without the commands for authors",
        ))
    }

    /// Like [`run_authoring`](Self::run_authoring), for a command that needs only the feature
    /// `start`.
    ///
    /// # Errors
    ///
    /// Fails if there is no such program, or it cannot be started.
    fn run_start(&self) -> Result<u8, Failure> {
        self.run_authoring()
    }

    /// Like [`run_authoring`](Self::run_authoring), for a command that needs only the feature
    /// `archives`.
    ///
    /// # Errors
    ///
    /// Fails if there is no such program, or it cannot be started.
    fn run_with_archives(&self) -> Result<u8, Failure> {
        Err(Failure::usage(
            "this program was built without the feature `archives`; unpack the submission first",
        ))
    }

    /// Returns the command that starts a program built with the feature `diagnosis`, if there is
    /// one.
    fn diagnosis_program(&self) -> Option<std::process::Command> {
        None
    }

    /// Grades the whole class named in `arguments`.
    ///
    /// # Errors
    ///
    /// Fails if the class could not be graded. A problem with a single submission is not an error.
    fn grade_class(&self, arguments: &GradeArgs) -> Result<u8, Failure>;

    /// Like [`grade_class`](Self::grade_class), but with access to all flags of the `invocation`.
    ///
    /// # Errors
    ///
    /// Fails if the class could not be graded.
    fn grade_class_with(
        &self,
        arguments: &GradeArgs,
        _invocation: &Invocation,
    ) -> Result<u8, Failure> {
        self.grade_class(arguments)
    }

    /// Records an instructor's manual correction in a gradebook, or removes one.
    ///
    /// # Errors
    ///
    /// Fails if the gradebook cannot be used, or the student is not in it.
    fn correct(&self, arguments: &CorrectArgs) -> Result<u8, Failure>;

    /// Compares the submissions of a class with each other to find similar code.
    ///
    /// # Errors
    ///
    /// Fails if the class cannot be read, or the similarity detector is not installed.
    fn find_similar(&self, _arguments: &SimilarArgs) -> Result<u8, Failure> {
        Err(Failure::usage(
            "this program was built without the command `similar`",
        ))
    }

    /// Like [`find_similar`](Self::find_similar), but also compares the submissions with
    /// `other_work`.
    ///
    /// # Errors
    ///
    /// Fails if a class cannot be read, or the similarity detector is not installed.
    fn find_similar_among(
        &self,
        arguments: &SimilarArgs,
        _other_work: &OtherWorkArgs,
    ) -> Result<u8, Failure> {
        self.find_similar(arguments)
    }

    /// Writes exam sheets and their answer key. By default, this is passed on to the full program.
    ///
    /// # Errors
    ///
    /// Fails if the roster cannot be read, or the exercise has no stories.
    fn write_exam(&self, _arguments: &ExamArgs) -> Result<u8, Failure> {
        self.run_authoring()
    }

    /// Writes the submissions of a simulated class.
    ///
    /// # Errors
    ///
    /// Fails if the files cannot be written, or the arguments name something that does not exist.
    fn simulate_class(&self, arguments: &SimulateArgs) -> Result<u8, Failure>;

    /// Builds and packages the full program for this platform.
    ///
    /// # Errors
    ///
    /// Fails if the program does not build, or the package cannot be written.
    fn dist(&self) -> Result<u8, Failure>;
}
