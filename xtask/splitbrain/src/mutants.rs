//! `cargo xtask mutants`.

use commands::args::MutantsArgs;
use commands::exit::{FINDINGS, Failure, SUCCESS};
use commands::output;
use commands::session::Session;
use course::{Course, CourseError};
use mutation::mutant;
use verify::Matrix;

pub fn run(arguments: &MutantsArgs, session: Session) -> Result<u8, Failure> {
    if arguments.messages {
        return print_messages(&session, arguments);
    }
    if arguments.public {
        return print_public_coverage(&session, arguments);
    }
    if let Some(name) = &arguments.record {
        return record(&session, arguments, name);
    }
    if arguments.generated {
        return try_generated(&session, arguments);
    }
    if arguments.write {
        return update_mutants(&session, arguments);
    }
    let matrices = with_options(&session, arguments, |options| {
        verify::matrix(session.course(), &arguments.exercises, options)
    })?;
    for matrix in &matrices {
        output::print(&format!("{}\n", verify::render_matrix(matrix)))?;
    }
    Ok(exit_code(matrices.iter().all(Matrix::is_sound)))
}

/// Runs `mutants --messages`, which prints the failure messages that the mutants cause.
fn print_messages(session: &Session, arguments: &MutantsArgs) -> Result<u8, Failure> {
    let results = with_options(session, arguments, |options| {
        verify::messages(session.course(), &arguments.exercises, options)
    })?;
    for messages in &results {
        output::print(&format!("{}\n", messages.text))?;
    }
    Ok(exit_code(
        results.iter().all(|messages| messages.is_complete),
    ))
}

/// Runs `mutants --public`, which shows the mutants that students can catch without hidden tests.
fn print_public_coverage(session: &Session, arguments: &MutantsArgs) -> Result<u8, Failure> {
    let course = if arguments.write {
        session.checkout()?
    } else {
        session.course()
    };
    let results = with_options(session, arguments, |options| {
        verify::at_home(course, &arguments.exercises, options, arguments.write)
    })?;
    for exercise in &results {
        output::print(&format!("{}\n", exercise.text))?;
    }
    let mut reports = results.iter().map(|result| &result.report);
    if let Some(error) = reports.clone().find_map(|report| report.fault.as_ref()) {
        return Err(Failure::setup(error));
    }
    Ok(exit_code(reports.all(|report| report.breaches.is_empty())))
}

/// Runs `work` while showing progress. An error can only mean an unknown name, so it is a usage
/// error.
fn with_options<T>(
    session: &Session,
    arguments: &MutantsArgs,
    work: impl FnOnce(&verify::Options) -> Result<T, CourseError>,
) -> Result<T, Failure> {
    let work = |grading| work(&verify::Options::once(grading));
    session
        .with_progress(arguments.jobs, work)
        .map_err(Failure::usage)
}

fn exit_code(is_sound: bool) -> u8 {
    if is_sound { SUCCESS } else { FINDINGS }
}

/// Runs `mutants --write`, which updates the mutants' headers and patches, and lists what the
/// author still has to fix.
fn update_mutants(session: &Session, arguments: &MutantsArgs) -> Result<u8, Failure> {
    // Check that the course is writable before running the slow tests.
    let course = session.checkout()?;
    let matrices = with_options(session, arguments, |options| {
        verify::matrix_for_headers(course, &arguments.exercises, options)
    })?;
    for matrix in &matrices {
        let name = &matrix.exercise;
        for trouble in &matrix.troubles {
            output::print(&format!("{trouble}\n"))?;
        }
        for mutant in matrix.alive() {
            output::print(&format!(
                "{name}: no hidden test fails on the mutant `{mutant}`\n"
            ))?;
        }
        for test in matrix.idle() {
            output::print(&format!(
                "{name}: the test `{test}` does not fail on any mutant\n"
            ))?;
        }
        reanchor_patches(session, name)?;
        write_headers(course, matrix)?;
    }
    Ok(exit_code(matrices.iter().all(Matrix::is_sound)))
}

fn try_generated(session: &Session, arguments: &MutantsArgs) -> Result<u8, Failure> {
    let survivors = if arguments.keep_survivors {
        verify::Survivors::Keep
    } else {
        verify::Survivors::Retry
    };
    let results = with_options(session, arguments, |options| {
        verify::try_generated(session.course(), &arguments.exercises, options, survivors)
    })?;
    for result in &results {
        output::print(&result.render())?;
    }
    Ok(exit_code(results.iter().all(verify::Generated::is_enough)))
}

/// Updates the line numbers in the mutants' patches to match the current reference solution.
fn reanchor_patches(session: &Session, name: &str) -> Result<(), Failure> {
    let exercise = session.exercise(name)?;
    // If the reference cannot be read, the matrix has already reported it.
    let Ok(reference) = exercise.reference() else {
        return Ok(());
    };
    let written = mutant::reanchor(&exercise.folder.join("mutants"), &reference)
        .map_err(|error| Failure::setup(format!("a mutant cannot be written: {error}")))?;
    for path in written {
        let shown = path.strip_prefix(session.course().root()).unwrap_or(&path);
        output::print(&format!(
            "wrote {}: its lines have moved\n",
            shown.display()
        ))?;
    }
    Ok(())
}

/// Writes each mutant's test results into its header.
fn write_headers(course: &Course, matrix: &Matrix) -> Result<(), Failure> {
    let written = verify::write_proposals(course, matrix)
        .map_err(|error| Failure::setup(format!("a mutant cannot be written: {error}")))?;
    for path in written {
        output::print(&format!("wrote {path}; check it before you commit it\n"))?;
    }
    if let Ok(exercise) = course.exercise(&matrix.exercise) {
        for failure in verify::undecided_failures(matrix, &exercise.spec) {
            output::print(&format!("{failure}\n"))?;
        }
    }
    Ok(())
}

fn record(session: &Session, arguments: &MutantsArgs, name: &str) -> Result<u8, Failure> {
    let course = session.checkout()?;
    let [exercise] = &arguments.exercises[..] else {
        return Err(Failure::usage(
            "a mutant belongs to one exercise: name it, as in `cargo xtask mutants raft-core \
             --record vote-not-persisted`",
        ));
    };
    let exercise = session.exercise(exercise)?;
    let path = mutant::record(&exercise.folder, name).map_err(Failure::usage)?;
    let shown = path.trim_prefix(course.root()).display();
    output::print(&format!(
        "wrote {shown}, and restored the reference to its committed state\n"
    ))?;
    let matrix = with_options(session, arguments, |options| {
        verify::matrix_of(course, &exercise.name, name, options)
    })?;
    let Some(row) = matrix.rows.first() else {
        for trouble in &matrix.troubles {
            output::print(&format!("{trouble}\n"))?;
        }
        output::print(&format!(
            "the mutant could not be tested; fix that, and `cargo xtask verify {} --update` will \
             complete its header\n",
            exercise.name
        ))?;
        return Ok(FINDINGS);
    };
    let failed = row.kills.iter().filter(|fails| **fails).count();
    output::print(&format!(
        "{failed} of {} hidden tests fail on the mutant, which scores {} points\n",
        row.kills.len(),
        row.points
    ))?;
    if failed == 0 {
        output::print(&format!(
            "add a hidden test that fails on it, then run `cargo xtask verify {} --update`\n",
            exercise.name
        ))?;
        return Ok(FINDINGS);
    }
    write_headers(course, &matrix)?;
    Ok(SUCCESS)
}
