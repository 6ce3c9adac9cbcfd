//! `splitbrain similar`, which looks for submissions that resemble each other.

use classroom::setup::Flags;
use classroom::similar;
use commands::args::SimilarArgs;
use commands::exit::{Failure, SUCCESS};
use commands::file_roles::without_detours;
use commands::output;
use commands::session::Session;

use crate::class_files::beside;
use crate::downloads::Download;
use crate::term::Location;

pub fn run(arguments: &SimilarArgs, session: Session) -> Result<u8, Failure> {
    let location = Location::new(Some(&arguments.class), arguments.rules.as_deref(), None)?;
    let flags = Flags {
        exercises: &arguments.exercises,
        syllabus: arguments.syllabus,
        ..Flags::default()
    };
    let setup = location.read_only(session.course(), &flags)?;
    let prefix = arguments.prefix.as_deref();
    let download = Download::only(
        &location,
        &setup,
        &arguments.exercises,
        &arguments.roster,
        prefix,
    )?;
    let class = download.class(&setup);
    let to = match &arguments.to {
        Some(to) => without_detours(to),
        None => beside(&arguments.class, "similarity"),
    };
    let mut others = similar::OtherWork::default();
    others.earlier_terms.clone_from(&arguments.earlier);
    others.reference = arguments.reference;
    let compared = similar::compare_among(&class, &others, &to)?;
    output::print(&similar::summary(&compared, &to))?;
    Ok(SUCCESS)
}
