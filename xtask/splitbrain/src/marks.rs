//! `splitbrain grade --final`, which computes the marks at the end of the term.

use std::path::Path;

use classroom::exports::Export;
use classroom::term::{self, Term as Marks};
use classroom::{Assessments, ClassError, Results, Setup, count};
use commands::args::ClassArgs;
use commands::exit::{FINDINGS, Failure, SUCCESS};
use commands::output;
use commands::session::Session;
use gradebook::{Contradiction, Details, Gradebook};
use platforms::grades::Filled;

use crate::class_files::{column_files, name_legacy_encodings};
use crate::outputs::{
    MARKS, OutputFile, file_roles, flavour, graded_copy_path, open_optional, report_file,
};
use crate::term::{Location, Term, print_lines};
use crate::upload;

/// Writes the marks to the table `to` or else into the term's folder, and into the file of `--grades`.
pub fn write(to: Option<&Path>, flags: &ClassArgs, session: Session) -> Result<u8, Failure> {
    if flags.grades.is_none() && (flags.overwrite_all || !flags.overwrite.is_empty()) {
        return Err(Failure::usage(
            "--overwrite and --overwrite-all need --grades",
        ));
    }
    let location = Location::of_class(flags)?;
    if let Some(download) = &location.download {
        return Err(Failure::usage(format!(
            "--final grades nothing, so --class must name class.toml instead of {}",
            download.display()
        )));
    }
    let Term {
        mut setup,
        mut gradebook,
    } = location.open_existing(session.course())?;
    setup.choose_zone([])?;
    let tables = flags.roster.iter().chain(&flags.grades).cloned();
    name_legacy_encodings(tables.chain(column_files(setup.rules())))?;
    let assessments = Term::assessments(&setup)?;

    file_roles(flags, &location, &setup, &[]).check()?;
    let table = match to {
        Some(path) => OutputFile::open(path.to_owned())?,
        None => OutputFile::in_results(&setup, MARKS)?,
    };
    let upload = open_optional(flags.grades.as_deref().map(graded_copy_path))?;

    // Store the rosters and the upload records only if every file is accepted.
    let computed = gradebook.all_or_nothing(|book| compute(flags, &setup, &assessments, book));
    let (marks, results, filled) = computed??;

    // Write the files, and then print the summary.
    let mut message = marks.summary() + &classroom::edited_marks(&results);
    for note in results.graded().flat_map(|it| it.exercise.notes_on_spec()) {
        message += &format!("\n{note}\n");
    }
    table
        .outlet
        .write_bytes(&marks.csv(flavour(flags)))
        .map_err(Failure::setup)?;
    let what = "the marks, each with its explanation";
    report_file(&mut message, &table.path, what, &marks.notes_on_table());
    if let (Some(OutputFile { path, outlet }), Some(filled)) = (upload, filled) {
        outlet.write_bytes(&filled.bytes).map_err(Failure::setup)?;
        let what = format!("{}, ready to upload", count(filled.filled, "mark"));
        report_file(&mut message, &path, &what, &filled.notes);
    }
    let needs_attention = marks.doubts().need_attention(false);
    if setup.owns(&location.gradebook) {
        print_lines(&setup.save()?)?;
    }
    output::print(&message)?;
    Ok(if needs_attention { FINDINGS } else { SUCCESS })
}

/// Computes the marks, and fills them into the file of `--grades` if there is one.
fn compute<'a>(
    flags: &ClassArgs,
    setup: &'a Setup,
    assessments: &Assessments,
    gradebook: &mut Gradebook,
) -> Result<(Marks<'a>, Results, Option<Filled>), Failure> {
    gradebook.read_times_in(&setup.rules().zone())?;
    let contradiction = if flags.trust_roster {
        Contradiction::TrustTheList
    } else {
        Contradiction::Ask
    };
    term::enter_rosters(gradebook, setup, &flags.roster, contradiction)?;
    let export = note_exports(flags, setup, gradebook)?;

    let results = Results::calculate(gradebook, setup, assessments, Details::Points);
    let mut results = results?;
    results.store(gradebook)?;
    let marks = Marks::new(setup, &results)?;
    let Some(export) = export else {
        return Ok((marks, results, None));
    };

    let overwrite = upload::students_to_overwrite(flags, gradebook)?;
    let mut records = gradebook.upload_records(Marks::RECORDS)?;
    let filled = marks.fill(&export, flags.column.as_deref(), &overwrite, &mut records);
    let filled = filled?;
    gradebook.keep_upload_records(Marks::RECORDS, &records)?;
    Ok((marks, results, Some(filled)))
}

/// Records what the platform's files show for the exercises, and returns the one of `--grades`.
fn note_exports(
    flags: &ClassArgs,
    setup: &Setup,
    gradebook: &mut Gradebook,
) -> Result<Option<Export>, ClassError> {
    let of_grades = flags
        .grades
        .as_deref()
        .map(|path| Export::read(path, gradebook))
        .transpose()?;
    for export in Export::among(&flags.roster, gradebook)?
        .iter()
        .chain(&of_grades)
    {
        export.note_known_rows(setup, gradebook)?;
        for exercise in gradebook.exercises()? {
            if let Some(column) = export.column_of(&exercise, true, setup, gradebook)? {
                export.note_assignment(&exercise, column.as_deref(), gradebook)?;
            }
        }
    }
    Ok(of_grades)
}
