//! `splitbrain`: the full program. It shares its command line with `cargo xtask`, and adds the
//! commands for classes, which need heavier libraries. Each has a module here, which `Splitbrain`
//! below calls.

mod built_in;
mod class;
mod class_files;
mod correct;
mod dist;
mod exam;
mod marks;
mod outputs;
mod progress;
mod retest;
mod seeds;
mod similar;
mod simulate;
mod specs;
mod upload;
mod versions;

use std::path::Path;
use std::process::ExitCode;

use commands::args::{CorrectArgs, ExamArgs, GradeArgs, SimilarArgs, SimulateArgs};
use commands::exit::Failure;
use commands::host::{ClassSpecs, Host};
use course::{Course, CourseError};

/// False if `cargo xtask` has built this program, to hand commands over to it.
const STANDS_ALONE: bool = cfg!(feature = "built-in-course");

struct Splitbrain;

impl Host for Splitbrain {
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
        match &arguments.whole_class.final_marks {
            Some(table) => marks::write(table, &arguments.whole_class, self),
            None => class::grade(arguments, self),
        }
    }

    fn class_specs(&self, path: &Path, course: &Course) -> Result<ClassSpecs, Failure> {
        let rules = gradebook::Rules::read(path).map_err(Failure::usage)?;
        Ok(ClassSpecs {
            specs: specs::named_in(&rules, path, course)?,
            versions: rules.versions(course),
        })
    }

    fn correct(&self, arguments: &CorrectArgs) -> Result<u8, Failure> {
        correct::run(arguments, self)
    }

    fn find_similar(&self, arguments: &SimilarArgs) -> Result<u8, Failure> {
        similar::run(arguments, self)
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
    commands::dispatch::main(&Splitbrain)
}
