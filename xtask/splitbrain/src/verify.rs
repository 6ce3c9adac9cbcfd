//! `cargo xtask verify`.

use std::path::Path;

use commands::args::VerifyArgs;
use commands::exit::Failure;
use commands::output;
use commands::session::Session;
use serde_json::{Value, json};
use verdict::output_file::Outlet;

pub fn run(arguments: &VerifyArgs, session: Session) -> Result<u8, Failure> {
    let session = session.with_syllabus(arguments.syllabus, &arguments.exercises)?;
    let options = |grading| verify::Options {
        grading,
        repeat: arguments.repeat,
        variants: arguments.variants.unwrap_or(usize::MAX),
        is_thorough: arguments.thorough,
    };
    let mut names = arguments.exercises.clone();
    if arguments.syllabus && names.is_empty() {
        names = session.course().syllabus_exercises();
    }
    if arguments.update {
        let course = session.checkout()?;
        // The steps show the progress themselves. The exit code stands even if they cannot.
        let print = |text: &str| drop(output::print(text));
        let work = |grading| {
            let mut options = options(grading);
            options.grading.progress = None;
            verify::update(course, &names, &options, &print)
        };
        return session
            .with_progress(arguments.jobs, work)
            .map_err(Failure::usage);
    }
    let work = |grading| verify::verify(session.course(), &names, &options(grading));
    let report = session
        .with_progress(arguments.jobs, work)
        .map_err(Failure::usage)?;
    output::print(&verify::render(&report))?;
    if let Some(path) = &arguments.counts {
        write_counts(&report, path)?;
    }
    Ok(report.exit_code())
}

fn write_counts(report: &verify::Report, path: &Path) -> Result<(), Failure> {
    let counts: Value = report
        .exercises
        .iter()
        .map(|result| (&result.exercise, json!({ "killed": result.counts.killed })))
        .collect();
    let file = Outlet::open(path).map_err(Failure::usage)?;
    file.write(&counts.to_string()).map_err(Failure::setup)
}
