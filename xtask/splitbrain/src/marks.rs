//! `splitbrain grade --final`, which computes the marks at the end of the term.

use std::path::Path;

use classroom::term::{Inputs, Term, TermError};
use classroom::{Assessments, Overlays, count};
use commands::args::ClassArgs;
use commands::exit::{FINDINGS, Failure, SUCCESS};
use commands::output;
use commands::session::Session;
use gradebook::{Contradiction, Gradebook, TimeKinds};
use platforms::grades::Filled;
use verdict::output_file::Outlet;

use crate::class::{self, overlay_failure};
use crate::class_files::{column_files, name_legacy_encodings, read_rules, rules_path};
use crate::outputs::{
    OutputFile, file_roles, flavour, graded_copy_path, open_optional, report_file,
};
use crate::{correct, specs, upload, versions};

/// Writes the marks to the table `to`, and into the file of `--grades`.
pub fn write(to: &Path, arguments: &ClassArgs, session: Session) -> Result<u8, Failure> {
    let gradebook_path = arguments
        .gradebook
        .clone()
        .unwrap_or_else(|| "gradebook.db".into());
    let mut gradebook = correct::open_existing_gradebook(&gradebook_path)?;
    let rules = read_rules(arguments.rules.as_deref(), &gradebook_path)?;
    let rules_path = rules_path(arguments.rules.as_deref(), &gradebook_path);
    let zone = gradebook.zone().map_err(Failure::setup)?;
    let rules = classroom::with_zone(rules, &zone);
    classroom::check_zone(&rules, &zone, TimeKinds::default()).map_err(class::failure)?;
    let tables = arguments.roster.iter().chain(&arguments.grades).cloned();
    let tables = tables.chain(Assessments::files(&rules, &rules_path));
    name_legacy_encodings(tables.chain(column_files(&rules, &rules_path)))?;

    // Use the versions and overlays that the exercises were graded with.
    let session = session.map(|course| versions::recall(course, &gradebook))?;
    let mut overlays =
        Overlays::choose(session.course(), &[], None, &gradebook, &[]).map_err(overlay_failure)?;
    let course = overlays.course().map_err(overlay_failure)?;

    // A spec that has changed since then keeps marks open, and is applied only by grading again.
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
    let mut not_applied = overlays.changed_since_grading();
    not_applied.extend(specs::unused(&course, &rules, &rules_path, &gradebook)?);

    let mut files = file_roles(arguments, &gradebook_path, &rules_path, &rules);
    files.reads_course(&course);
    files.check()?;
    let table = Outlet::open(to).map_err(Failure::usage)?;

    // Store the roster and the upload records only if every file is accepted.
    let upload = open_optional(arguments.grades.as_deref().map(graded_copy_path))?;
    let inputs = Inputs {
        course: &course,
        rules: &rules,
        rules_path: &rules_path,
        rosters: &arguments.roster,
        contradiction: if arguments.trust_roster {
            Contradiction::TrustTheList
        } else {
            Contradiction::Ask
        },
        not_applied: &not_applied,
    };
    let (term, filled) = gradebook
        .all_or_nothing(|gradebook| compute_marks(arguments, gradebook, inputs))
        .map_err(|error| class::failure(error.into()))??;

    // Write the files, and then print the summary.
    let mut message = term.summary();
    let exercises = graded.iter().flat_map(|name| course.exercise(name));
    for note in exercises.flat_map(|exercise| exercise.notes_on_spec()) {
        message += &format!("\n{note}\n");
    }
    let what = "the marks, each with its explanation";
    report_file(&mut message, to, what, &term.notes_on_table());
    if let (Some(OutputFile { path, outlet }), Some(filled)) = (upload, filled) {
        outlet.write_bytes(&filled.bytes).map_err(Failure::setup)?;
        let what = format!("{}, ready to upload", count(filled.filled, "mark"));
        report_file(&mut message, &path, &what, &filled.notes);
    }
    table
        .write_bytes(&term.csv(flavour(arguments)))
        .map_err(Failure::setup)?;
    output::print(&message)?;
    Ok(if term.doubts().need_attention(false) {
        FINDINGS
    } else {
        SUCCESS
    })
}

/// Computes the marks, and fills them into the file of `--grades` if there is one.
fn compute_marks<'a>(
    arguments: &ClassArgs,
    gradebook: &mut Gradebook,
    inputs: Inputs<'a>,
) -> Result<(Term<'a>, Option<Filled>), Failure> {
    // Any of these files may show what has become of the exercises' grades on the platform.
    let exports = arguments.roster.iter().chain(&arguments.grades);
    classroom::note_exports(gradebook, exports).map_err(Failure::setup)?;
    let term = Term::new(gradebook, inputs).map_err(failure)?;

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
