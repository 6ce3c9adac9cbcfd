//! `splitbrain`: the full program. It shares its command line with `cargo xtask`, and adds what takes
//! the heavier packages.

mod built_in;
mod class;
mod correct;
mod dist;
mod exam;
mod marks;
mod outputs;
mod progress;
mod similar;
mod simulate;
mod upload;

use std::path::Path;
use std::process::ExitCode;

use commands::Program;
use commands::cli::{
    CorrectArgs, ExamArgs, GradeArgs, Invocation, OtherWorkArgs, OverwriteArgs, SimilarArgs,
    SimulateArgs,
};
use commands::exit::Failure;
use grader::course::{Course, CourseError};

/// False if `cargo xtask` has built this program, to hand commands over to it.
const STANDS_ALONE: bool = cfg!(feature = "built-in-course");

struct Splitbrain;

impl Program for Splitbrain {
    fn name(&self) -> &'static str {
        if STANDS_ALONE {
            "splitbrain"
        } else {
            "cargo xtask"
        }
    }

    fn version(&self) -> Option<&'static str> {
        STANDS_ALONE.then_some(built_in::VERSION)
    }

    fn course(&self, here: &Path) -> Result<Course, Failure> {
        match Course::find(here) {
            Err(CourseError::NoCourse { .. }) if STANDS_ALONE => built_in::course(),
            Err(CourseError::NoCourse { .. }) => {
                Course::find(Path::new(env!("CARGO_MANIFEST_DIR"))).map_err(Failure::setup)
            }
            found => found.map_err(Failure::setup),
        }
    }

    fn grade_class(&self, arguments: &GradeArgs) -> Result<u8, Failure> {
        class::grade(self, arguments, &OverwriteArgs::default(), true)
    }

    fn grade_class_with(
        &self,
        arguments: &GradeArgs,
        invocation: &Invocation,
    ) -> Result<u8, Failure> {
        if let Some(to) = &invocation.final_marks {
            return marks::write(self, to, &arguments.whole, &invocation.overwrite);
        }
        class::grade(
            self,
            arguments,
            &invocation.overwrite,
            !invocation.no_diagnosis,
        )
    }

    fn correct(&self, arguments: &CorrectArgs) -> Result<u8, Failure> {
        correct::run(arguments, self)
    }

    fn find_similar_among(
        &self,
        arguments: &SimilarArgs,
        other_work: &OtherWorkArgs,
    ) -> Result<u8, Failure> {
        similar::run(arguments, other_work, self)
    }

    fn write_exam(&self, arguments: &ExamArgs) -> Result<u8, Failure> {
        exam::run(arguments, self)
    }

    fn simulate_class(&self, arguments: &SimulateArgs) -> Result<u8, Failure> {
        simulate::run(arguments, self)
    }

    fn dist(&self) -> Result<u8, Failure> {
        dist::run(self)
    }
}

fn main() -> ExitCode {
    commands::main(&Splitbrain)
}
