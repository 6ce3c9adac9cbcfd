//! `cargo xtask verify`.

use authoring::verify;

use crate::args::VerifyArgs;
use crate::exit::Failure;
use crate::host::Host;
use crate::output;
use crate::session::Session;

pub fn run(arguments: &VerifyArgs, host: &dyn Host) -> Result<u8, Failure> {
    let session = Session::new(host)?;
    let work = |grading| {
        let options = verify::Options {
            grading,
            repeat: arguments.repeat,
            variants: arguments.variants.unwrap_or(usize::MAX),
        };
        verify::verify(session.course(), &arguments.exercises, &options)
    };
    let report = session
        .with_progress(arguments.jobs, work)
        .map_err(Failure::usage)?;
    output::print(&verify::render(&report))?;
    if let Some(note) = verify::deprecation_note(session.course(), &report) {
        eprintln!("note: {note}");
    }
    Ok(report.exit_code())
}
