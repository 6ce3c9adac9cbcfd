//! The commands `start` and `write-solution`, for programs that include them. `cargo xtask`
//! normally runs the smaller package `start` instead.

use std::path::Path;

use starter::export::{self, ExportError};

use crate::exit::{Failure, SUCCESS};
use crate::output;
use crate::program::Program;
use crate::session::Session;

pub fn run(to: &Path, program: &dyn Program) -> Result<u8, Failure> {
    let session = Session::open(program)?;
    let course = session.course();
    // The workspace can rebuild a checkout's program with cargo. For any other program, it has to
    // remember the path of the executable.
    let is_built_by_cargo = program.version().is_none() && course.root().join("xtask").is_dir();
    let path = (!is_built_by_cargo).then(std::env::current_exe).transpose();
    let path = path
        .map_err(|error| Failure::setup(format!("cannot find this program's own path: {error}")))?;
    output::print(&starter::start::run(course, to, path).map_err(failure)?)?;
    Ok(SUCCESS)
}

pub fn write_solution(exercise: &str, to: &Path, program: &dyn Program) -> Result<u8, Failure> {
    export::write_solution(Session::open(program)?.course(), exercise, to).map_err(failure)?;
    Ok(SUCCESS)
}

pub fn failure(fault: ExportError) -> Failure {
    Failure::usage_if(fault.is_usage(), fault)
}
