//! `splitbrain grade --final`, which computes the marks at the end of the term.

use std::path::Path;

use classroom::Overlays;
use classroom::term::{Term, TermError};
use commands::args::ClassArgs;
use commands::exit::{FINDINGS, Failure, SUCCESS};
use commands::host::Host;
use commands::output;
use commands::session::Session;
use gradebook::{Contradiction, Gradebook, Rules};
use grader::course::Course;
use grader::output_file::Outlet;
use platforms::grades::Filled;

use crate::class::{self, overlay_failure};
use crate::class_files::{column_files, name_legacy_encodings, read_rules, rules_path};
use crate::outputs::{
    OutputFile, file_roles, flavour, graded_copy_path, open_optional, report_file,
};
use crate::{correct, specs, upload, versions};

/// Writes the marks to the table `to`, and into the file of `--grades`.
pub fn write(to: &Path, arguments: &ClassArgs, host: &dyn Host) -> Result<u8, Failure> {
    let gradebook_path = arguments
        .gradebook
        .clone()
        .unwrap_or_else(|| "gradebook.db".into());
    let mut gradebook = correct::open_existing_gradebook(&gradebook_path)?;
    let rules = read_rules(arguments.rules.as_deref(), &gradebook_path)?;
    let rules_path = rules_path(arguments.rules.as_deref(), &gradebook_path);
    let tables = arguments.roster.iter().chain(&arguments.grades).cloned();
    name_legacy_encodings(tables.chain(column_files(&rules, &rules_path)))?;

    // Use the versions and overlays that the exercises were graded with.
    let session = Session::new(host)?.map(|course| versions::recall(course, &gradebook))?;
    let mut overlays =
        Overlays::choose(session.course(), &[], None, &gradebook, &[]).map_err(overlay_failure)?;
    let course = overlays.course().map_err(overlay_failure)?;

    // A spec that has changed since then is reported, and is applied only by grading again.
    let class_specs = specs::named_in(&rules, &rules_path, &course)?;
    let of_rules = session.course().clone().without_versions();
    versions::recall(
        versions::choose(of_rules, &rules, &rules_path, [])?,
        &gradebook,
    )?
    .with_class_specs(&rules_path, &class_specs)
    .map_err(Failure::usage)?;
    overlays
        .add_class_specs(&class_specs)
        .map_err(overlay_failure)?;
    let graded = gradebook.exercises().map_err(Failure::setup)?;
    let mut unnamed = graded.clone();
    unnamed.retain(|name| !class_specs.contains_key(name));
    let mut warnings = overlays.changed_since_grading();
    warnings.extend(specs::unused(&course, &rules_path, &unnamed));

    let mut files = file_roles(arguments, &gradebook_path, &rules_path, &rules);
    files.reads_course(&course);
    files.check()?;
    let table = Outlet::open(to).map_err(Failure::usage)?;

    // Store the roster and the upload records only if every file is accepted.
    let upload = open_optional(arguments.grades.as_deref().map(graded_copy_path))?;
    let (mut term, filled) = gradebook
        .all_or_nothing(|gradebook| {
            compute_marks(arguments, gradebook, &course, &rules, &rules_path)
        })
        .map_err(|error| class::failure(error.into()))??;

    // Write the files, and then print the summary.
    term.add_ineffective_settings(warnings);
    let mut message = term.summary();
    let exercises = graded.iter().flat_map(|name| course.exercise(name));
    for note in exercises.flat_map(|exercise| exercise.notes_on_spec()) {
        message += &format!("\n{note}\n");
    }
    let what = "the marks, each with its explanation";
    report_file(&mut message, to, what, &term.notes_on_table());
    if let (Some(OutputFile { path, outlet }), Some(filled)) = (upload, filled) {
        outlet.write_bytes(&filled.bytes).map_err(Failure::setup)?;
        let what = format!("{} marks, ready to upload", filled.filled);
        report_file(&mut message, &path, &what, &filled.notes);
    }
    table
        .write_bytes(&term.csv(flavour(arguments)))
        .map_err(Failure::setup)?;
    output::print(&message)?;
    Ok(if term.is_complete() {
        SUCCESS
    } else {
        FINDINGS
    })
}

/// Computes the marks, and fills them into the file of `--grades` if there is one.
fn compute_marks<'a>(
    arguments: &ClassArgs,
    gradebook: &mut Gradebook,
    course: &Course,
    rules: &'a Rules,
    rules_path: &Path,
) -> Result<(Term<'a>, Option<Filled>), Failure> {
    // Any of these files may be a Canvas export that shows what its late policy has deducted.
    for export in arguments.roster.iter().chain(&arguments.grades) {
        Term::note_scores(gradebook, export).map_err(failure)?;
    }

    let contradiction = if arguments.trust_roster {
        Contradiction::TrustTheList
    } else {
        Contradiction::Ask
    };
    let rosters = &arguments.roster;
    let term =
        Term::new(gradebook, course, rules, rules_path, rosters, contradiction).map_err(failure)?;

    let filled = match &arguments.grades {
        Some(file) => Some(fill(&term, file, arguments, gradebook)?),
        None => None,
    };
    Ok((term, filled))
}

/// Fills the marks into a platform's file, and records that in the gradebook.
fn fill(
    term: &Term<'_>,
    file: &Path,
    arguments: &ClassArgs,
    gradebook: &mut Gradebook,
) -> Result<Filled, Failure> {
    let overwrite = upload::students_to_overwrite(arguments, gradebook)?;
    let mut records = gradebook
        .upload_records(Term::RECORDS)
        .map_err(Failure::setup)?;
    let filled = term
        .fill(file, arguments.column.as_deref(), &overwrite, &mut records)
        .map_err(failure)?;
    gradebook
        .keep_upload_records(Term::RECORDS, &records)
        .map_err(Failure::setup)?;
    Ok(filled)
}

fn failure(error: TermError) -> Failure {
    match error {
        TermError::Class(error) => class::failure(error),
        _ => Failure::usage(error),
    }
}
