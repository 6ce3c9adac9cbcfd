//! The commands `start`, `add-exercise` and `write-solution` of an installed program. `cargo xtask`
//! runs the smaller package `start` instead.

use std::path::Path;

use commands::args::StartArgs;
use commands::exit::{Failure, SUCCESS};
use commands::output;
use commands::session::Session;
use starter::export::{self, Selection};

pub fn run(arguments: &StartArgs, session: Session) -> Result<u8, Failure> {
    let session = session
        .with_syllabus(arguments.syllabus, &arguments.exercises)?
        .with_full(arguments.full, &arguments.exercises)?;
    let to = &arguments.folder;
    let course = session.course();
    // The workspace can rebuild a checkout's program with cargo. For any other program, it has to
    // remember the path of the executable.
    let is_built_by_cargo = !crate::STANDS_ALONE && course.root().join("xtask").is_dir();
    let program = if is_built_by_cargo {
        None
    } else {
        Some(std::env::current_exe().map_err(|error| {
            Failure::setup(format!("cannot find this program's own path: {error}"))
        })?)
    };
    let selection = Selection {
        plan: arguments.plan.clone(),
        all: arguments.all,
        exercises: arguments.exercises.clone(),
    };
    output::print(&starter::start::run(course, &selection, to, program)?)?;
    Ok(SUCCESS)
}

pub fn add_exercise(exercise: &str, to: &Path, session: Session) -> Result<u8, Failure> {
    output::print(&starter::start::add(session.course(), exercise, to)?)?;
    Ok(SUCCESS)
}

pub fn write_solution(exercise: &str, to: &Path, session: Session) -> Result<u8, Failure> {
    export::write_solution(session.course(), exercise, to)?;
    Ok(SUCCESS)
}
