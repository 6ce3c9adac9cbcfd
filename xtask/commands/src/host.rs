//! The differences between the programs that share this command line.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use course::{Course, CourseError};
use formats::version::Versions;

use crate::args::{CorrectArgs, ExamArgs, GradeArgs, SimilarArgs, SimulateArgs};
use crate::exit::Failure;

/// A Cargo feature of this package that a command may need.
#[derive(Debug, Clone, Copy)]
pub enum Feature {
    /// Writes a learner's workspace.
    Start,
    /// The commands for authors. Only the full program has this feature.
    Authoring,
}

/// The program in which the commands run. The methods that run a command return its exit code.
///
/// Only `splitbrain` links the libraries for classes. It therefore implements those commands
/// itself, and by default they are handed over to it.
pub trait Host {
    /// The name that users type to run the program, such as `cargo xtask`.
    fn name(&self) -> &'static str;

    /// The text for `--version`. A program that is built from the checkout has no such flag.
    fn version(&self) -> Option<&'static str> {
        None
    }

    /// Finds the course to work on. By default, this is the checkout that contains `here`.
    fn course(&self, here: &Path) -> Result<Course, Failure> {
        find_checkout(here)
    }

    /// Passes the current command line on to a program that has the `needed` feature.
    fn hand_over(&self, _needed: Feature) -> Result<u8, Failure> {
        Err(Failure::usage(
            "this program was built without that command",
        ))
    }

    /// Returns the command that starts a program with the feature `diagnosis`, if there is one.
    fn diagnosis_program(&self) -> Option<std::process::Command> {
        None
    }

    /// Runs `grade --class` or `grade --final`.
    fn grade_class(&self, _arguments: &GradeArgs) -> Result<u8, Failure> {
        self.hand_over(Feature::Authoring)
    }

    /// Reads the `class.toml` at `path`, and returns the versions and specs that it names.
    fn class_specs(&self, path: &Path, _course: &Course) -> Result<ClassSpecs, Failure> {
        Err(Failure::usage(format!(
            "this program was built without the code that reads {}",
            path.display()
        )))
    }

    /// Runs `correct`.
    fn correct(&self, _arguments: &CorrectArgs) -> Result<u8, Failure> {
        self.hand_over(Feature::Authoring)
    }

    /// Runs `similar`.
    fn find_similar(&self, _arguments: &SimilarArgs) -> Result<u8, Failure> {
        self.hand_over(Feature::Authoring)
    }

    /// Runs `exam`.
    fn write_exam(&self, _arguments: &ExamArgs) -> Result<u8, Failure> {
        self.hand_over(Feature::Authoring)
    }

    /// Runs `simulate-class`.
    fn simulate_class(&self, _arguments: &SimulateArgs) -> Result<u8, Failure> {
        self.hand_over(Feature::Authoring)
    }

    /// Runs `dist`.
    fn dist(&self) -> Result<u8, Failure>;
}

/// Opens the checkout of the course that contains the folder `here`.
fn find_checkout(here: &Path) -> Result<Course, Failure> {
    Course::find(here).map_err(|error| match error {
        CourseError::NoCourse { .. } => Failure::usage(error),
        _ => Failure::setup(error),
    })
}

/// What a `class.toml` says about each exercise's rubric.
#[derive(Debug, Default)]
pub struct ClassSpecs {
    /// The versions that the class takes.
    pub versions: Versions,
    /// The path of the instructor's spec, by exercise.
    pub specs: BTreeMap<String, PathBuf>,
}
