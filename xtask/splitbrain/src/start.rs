//! The commands `start` and `write-solution`, for programs that include them. `cargo xtask`
//! normally runs the smaller package `start` instead.

use std::path::Path;

use starter::export::{self, ExportError};

use crate::args::StartArgs;
use crate::exit::{Failure, SUCCESS};
use crate::host::Host;
use crate::output;
use crate::session::Session;

pub(crate) fn run(arguments: &StartArgs, host: &dyn Host) -> Result<u8, Failure> {
    let session = Session::new(host)?
        .with_syllabus(arguments.syllabus, &arguments.exercises)?
        .with_full(arguments.full, &arguments.exercises)?;
    let to = &arguments.folder;
    let course = session.course();
    // The workspace can rebuild a checkout's program with cargo. For any other program, it has to
    // remember the path of the executable.
    let is_built_by_cargo = host.version().is_none() && course.root().join("xtask").is_dir();
    let program = if is_built_by_cargo {
        None
    } else {
        Some(std::env::current_exe().map_err(|error| {
            Failure::setup(format!("cannot find this program's own path: {error}"))
        })?)
    };
    output::print(&starter::start::run(course, to, program).map_err(export_failure)?)?;
    Ok(SUCCESS)
}

pub(crate) fn write_solution(exercise: &str, to: &Path, host: &dyn Host) -> Result<u8, Failure> {
    export::write_solution(Session::new(host)?.course(), exercise, to).map_err(export_failure)?;
    Ok(SUCCESS)
}

pub(crate) fn export_failure(error: ExportError) -> Failure {
    Failure::usage_if(error.is_usage(), error)
}
