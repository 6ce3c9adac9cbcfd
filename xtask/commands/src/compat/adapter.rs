//! Lets a [`Program`] act as a [`Host`].

use std::path::Path;
use std::process::{Command, ExitCode};

use verdict::course::Course;

use super::program::Program;
use super::types::Invocation;
use crate::args::{CorrectArgs, ExamArgs, GradeArgs, SimilarArgs, SimulateArgs};
use crate::dispatch;
use crate::exit::Failure;
use crate::host::{Feature, Host};
use crate::session::Session;

/// Parses this process's arguments and runs the command. A program's `main` only has to call this.
pub fn main(program: &dyn Program) -> ExitCode {
    dispatch::main(&Adapter(program))
}

impl Session {
    /// Opens the course that `program` works on in the current folder.
    ///
    /// # Errors
    ///
    /// Fails if there is no course, or it cannot be read.
    pub fn open(program: &dyn Program) -> Result<Self, Failure> {
        Self::new(&Adapter(program))
    }
}

pub(super) struct Adapter<'a>(pub(super) &'a dyn Program);

impl Host for Adapter<'_> {
    fn name(&self) -> &'static str {
        self.0.name()
    }

    fn version(&self) -> Option<&'static str> {
        self.0.version()
    }

    fn course(&self, here: &Path) -> Result<Course, Failure> {
        self.0.course(here)
    }

    fn hand_over(&self, needed: Feature) -> Result<u8, Failure> {
        match needed {
            Feature::Archives => self.0.run_with_archives(),
            Feature::Start => self.0.run_start(),
            Feature::Authoring => self.0.run_authoring(),
        }
    }

    fn diagnosis_program(&self) -> Option<Command> {
        self.0.diagnosis_program()
    }

    fn grade_class(&self, arguments: &GradeArgs) -> Result<u8, Failure> {
        let invocation = Invocation::from_grade(arguments);
        self.0.grade_class_with(&arguments.into(), &invocation)
    }

    fn correct(&self, arguments: &CorrectArgs) -> Result<u8, Failure> {
        self.0.correct(&arguments.into())
    }

    fn find_similar(&self, arguments: &SimilarArgs) -> Result<u8, Failure> {
        self.0
            .find_similar_among(&arguments.into(), &arguments.into())
    }

    fn write_exam(&self, arguments: &ExamArgs) -> Result<u8, Failure> {
        self.0.write_exam(arguments)
    }

    fn simulate_class(&self, arguments: &SimulateArgs) -> Result<u8, Failure> {
        self.0.simulate_class(&arguments.into())
    }

    fn dist(&self) -> Result<u8, Failure> {
        self.0.dist()
    }
}
