//! `cargo xtask verify`.

use std::path::Path;

use commands::args::VerifyArgs;
use commands::exit::{Failure, SUCCESS};
use commands::output;
use commands::session::{Session, named_or_all};
use course::Course;
use serde_json::{Value, json};
use verdict::output_file::Outlet;
use verdict::verified::{self, RELEASED, Reference};

pub fn run(arguments: &VerifyArgs, session: Session) -> Result<u8, Failure> {
    if arguments.release {
        return list_released(session.checkout()?);
    }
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
    let references = read_references(session.course(), &names);
    let work = |grading| verify::verify(session.course(), &names, &options(grading));
    let report = session
        .with_progress(arguments.jobs, work)
        .map_err(Failure::usage)?;
    output::print(&verify::render(&report))?;
    if let Some(path) = &arguments.counts {
        write_counts(&report, path)?;
    }

    // A pass says nothing about a reference that was edited during the run.
    let is_unchanged = references == read_references(session.course(), &names);
    if report.exit_code() == SUCCESS && !arguments.syllabus && is_unchanged {
        for reference in references {
            reference
                .remember(session.course())
                .map_err(Failure::setup)?;
        }
    }
    Ok(report.exit_code())
}

/// Reads the references of the exercises in `names`. `verify` reports those that cannot be read.
fn read_references(course: &Course, names: &[String]) -> Vec<Reference> {
    let packages = named_or_all(course, names).into_iter();
    packages
        .flat_map(|name| Reference::read(course, name))
        .collect()
}

/// Lists all references in the course, so that no copy of it has to verify them again.
fn list_released(course: &Course) -> Result<u8, Failure> {
    commands::edited_reference::refuse(course, &[])?;
    let list = verified::list(course, &course.written()).map_err(Failure::setup)?;
    std::fs::write(course.root().join(RELEASED), list)
        .map_err(|error| Failure::setup(format!("{RELEASED} cannot be written: {error}")))?;
    output::print(&format!("wrote {RELEASED}\n"))?;
    Ok(SUCCESS)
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
