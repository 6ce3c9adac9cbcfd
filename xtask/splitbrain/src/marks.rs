//! `splitbrain grade --final`: the marks at the end of the term.

use std::path::Path;

use classroom::Overlays;
use classroom::term::{Term, TermError};
use commands::args::ClassArgs;
use commands::exit::{FINDINGS, Failure, SUCCESS};
use commands::host::Host;
use commands::output;
use commands::session::Session;
use gradebook::{Contradiction, Gradebook, Rules};
use grader::output_file::Outlet;
use platforms::grades::Filled;

use crate::class::{self, beside, overlay_failure};
use crate::outputs::{flavour, graded, refuse_overwriting, tell};
use crate::{correct, upload};

/// Writes the marks to the table `to`, and into the file of `--grades`.
pub fn write(to: &Path, arguments: &ClassArgs, host: &dyn Host) -> Result<u8, Failure> {
    let book = arguments
        .gradebook
        .clone()
        .unwrap_or_else(|| "gradebook.db".into());
    let mut gradebook = correct::open(&book)?;
    let rules_path = arguments
        .rules
        .clone()
        .unwrap_or_else(|| beside(&book, "class.toml"));
    let rules = match arguments.rules.is_some() || rules_path.exists() {
        true => Rules::read(&rules_path).map_err(Failure::usage)?,
        false => Rules::default(),
    };
    refuse_overwriting(arguments, &book, &rules_path, &rules)?;
    let table = Outlet::open(to).map_err(Failure::usage)?;

    let session = Session::new(host)?;
    let overlays = Overlays::choose(session.course(), &[], None, &gradebook, &[]);
    let mut overlays = overlays.map_err(overlay_failure)?;
    let course = overlays.course().map_err(overlay_failure)?;
    let contradiction = match arguments.trust_roster {
        true => Contradiction::TrustTheList,
        false => Contradiction::Ask,
    };
    let upload = match &arguments.grades {
        Some(file) => {
            let outlet = Outlet::open(&graded(file)).map_err(Failure::usage)?;
            Some((file, outlet))
        }
        None => None,
    };
    // The roster and the records are stored only if every input is accepted.
    let computed = gradebook.all_or_nothing(|gradebook| {
        for export in arguments.roster.iter().chain(&arguments.grades) {
            Term::note_scores(gradebook, export).map_err(failure)?;
        }
        let term = Term::new(
            gradebook,
            &course,
            &rules,
            &rules_path,
            &arguments.roster,
            contradiction,
        );
        let term = term.map_err(failure)?;
        let filled = match &arguments.grades {
            Some(file) => Some(fill(&term, file, arguments, gradebook)?),
            None => None,
        };
        Ok((term, filled))
    });
    let (term, filled) = computed.map_err(|error| class::failure(error.into()))??;

    let mut said = term.summary();
    let what = "the marks, each with its explanation";
    tell(&mut said, to, what, &term.notes_on_table());
    if let Some(((file, outlet), filled)) = upload.zip(filled) {
        outlet.write_bytes(&filled.bytes).map_err(Failure::setup)?;
        let what = format!("{} marks, ready to upload", filled.filled);
        tell(&mut said, &graded(file), &what, &filled.notes);
    }
    table
        .write_bytes(&term.csv(flavour(arguments)))
        .map_err(Failure::setup)?;
    output::print(&said)?;
    Ok(if term.is_complete() {
        SUCCESS
    } else {
        FINDINGS
    })
}

/// Fills the marks into a platform's file, and records that in the gradebook.
fn fill(
    term: &Term<'_>,
    file: &Path,
    arguments: &ClassArgs,
    gradebook: &mut Gradebook,
) -> Result<Filled, Failure> {
    let overwrite = upload::students(arguments, gradebook)?;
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
