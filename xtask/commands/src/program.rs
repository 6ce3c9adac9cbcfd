//! What differs between the programs that share this command line.

use std::path::Path;

use verdict::course::{Course, CourseFault};

use crate::cli::{
    CorrectArgs, ExamArgs, GradeArgs, Invocation, OtherWorkArgs, SimilarArgs, SimulateArgs,
};
use crate::exit::Failure;

/// One of the programs. The numbers that its verbs return are exit codes.
pub trait Program {
    /// What its users type.
    fn name(&self) -> &'static str;

    /// What `--version` says; a program that is built where it is used has no such flag.
    fn version(&self) -> Option<&'static str> {
        None
    }

    /// The course to work on in the folder `here`: the one whose checkout that lies in.
    ///
    /// # Errors
    ///
    /// There is none, or it cannot be read.
    fn course(&self, here: &Path) -> Result<Course, Failure> {
        Course::find(here).map_err(|fault| match fault {
            CourseFault::NoCourse { .. } => Failure::usage(fault),
            _ => Failure::setup(fault),
        })
    }

    /// Has another program run the command for authors that this process was asked for: one that is
    /// built with the feature `authoring` never needs it.
    ///
    /// # Errors
    ///
    /// There is no such program, or it does not start.
    fn run_authoring(&self) -> Result<u8, Failure> {
        Err(Failure::usage(
            "this program was built without the commands for authors",
        ))
    }

    /// As [`run_authoring`](Self::run_authoring), for a command that needs only the feature `start`.
    ///
    /// # Errors
    ///
    /// There is no such program, or it does not start.
    fn run_start(&self) -> Result<u8, Failure> {
        self.run_authoring()
    }

    /// As [`run_authoring`](Self::run_authoring), for a command that needs only the feature `archives`.
    ///
    /// # Errors
    ///
    /// There is no such program, or it does not start.
    fn run_with_archives(&self) -> Result<u8, Failure> {
        Err(Failure::usage(
            "this program was built without the feature `archives`; unpack the submission first",
        ))
    }

    /// Starts a program that is built with the feature `diagnosis`, if there is one.
    fn diagnosis_program(&self) -> Option<std::process::Command> {
        None
    }

    /// Grades a whole class, which `arguments` name.
    ///
    /// # Errors
    ///
    /// The class could not be graded. What is wrong with a hand-in is no failure.
    fn grade_class(&self, arguments: &GradeArgs) -> Result<u8, Failure>;

    /// As [`grade_class`](Self::grade_class), with all flags of the `invocation`.
    ///
    /// # Errors
    ///
    /// The class could not be graded.
    fn grade_class_with(
        &self,
        arguments: &GradeArgs,
        _invocation: &Invocation,
    ) -> Result<u8, Failure> {
        self.grade_class(arguments)
    }

    /// Enters an instructor's own decision into a gradebook, or takes it back.
    ///
    /// # Errors
    ///
    /// The gradebook cannot be used, or does not know the student.
    fn correct(&self, arguments: &CorrectArgs) -> Result<u8, Failure>;

    /// Compares the hand-ins of a class with each other.
    ///
    /// # Errors
    ///
    /// The class cannot be read, or the detector is missing.
    fn find_similar(&self, _arguments: &SimilarArgs) -> Result<u8, Failure> {
        Err(Failure::usage(
            "this program was built without the command `similar`",
        ))
    }

    /// As [`find_similar`](Self::find_similar), and with `other_work` too.
    ///
    /// # Errors
    ///
    /// A class cannot be read, or the detector is missing.
    fn find_similar_among(
        &self,
        arguments: &SimilarArgs,
        _other_work: &OtherWorkArgs,
    ) -> Result<u8, Failure> {
        self.find_similar(arguments)
    }

    /// Writes exam sheets and their key. By default, the full program does.
    ///
    /// # Errors
    ///
    /// The roster cannot be read, or the exercise has no stories.
    fn write_exam(&self, _arguments: &ExamArgs) -> Result<u8, Failure> {
        self.run_authoring()
    }

    /// Writes an invented class.
    ///
    /// # Errors
    ///
    /// It cannot be written, or what was asked for does not exist.
    fn simulate_class(&self, arguments: &SimulateArgs) -> Result<u8, Failure>;

    /// Packs the full program for this platform.
    ///
    /// # Errors
    ///
    /// It does not build here, or cannot be written.
    fn dist(&self) -> Result<u8, Failure>;
}
