//! `splitbrain grade --class`, which grades a whole term, or one download of it.

use std::path::Path;

use classroom::setup::Flags;
use classroom::{Assessments, Intake, Run, Setup};
use commands::args::{ClassArgs, GradeArgs};
use commands::exit::{FINDINGS, Failure, SETUP_FAULT, SUCCESS};
use commands::output;
use commands::session::Session;
use course::Exercise;
use gradebook::{Details, Gradebook, StudentKey};
use jiff::Timestamp;

use crate::downloads::{Download, Grader, install_interrupt_handler};
use crate::next_steps::NextSteps;
use crate::outputs::{Outputs, file_roles};
use crate::term::{Location, Term, open_gradebook, print_lines};
use crate::upload::Uploads;
use crate::{markers, retest, upload};

/// Grades the class that the arguments name, and returns the exit code.
pub fn grade(arguments: &GradeArgs, session: Session) -> Result<u8, Failure> {
    let flags = &arguments.whole_class;
    let session = session.with_diagnosis(!arguments.no_diagnosis);

    // Resolve the settings.
    let location = Location::of_class(flags)?;
    let is_whole_term = location.download.is_none();
    refuse_unused_flags(flags, is_whole_term)?;
    let (mut setup, gradebook) = location.open(session.course(), flags.shard.is_none())?;
    apply_flags(&mut setup, arguments, gradebook.as_ref())?;
    let all = Download::all(
        &location,
        &setup,
        &arguments.exercises,
        &flags.roster,
        flags.prefix.as_deref(),
    )?;
    let (downloads, missing): (Vec<_>, Vec<_>) = all
        .into_iter()
        .partition(|it| !is_whole_term || it.inputs.download.exists());

    // Read all input before anything is written, so that a mistake in it changes nothing.
    file_roles(flags, &location, &setup, &downloads).check()?;
    let mut outputs = Outputs::open(flags)?;
    let mut assessments = Term::assessments(&setup)?;
    let maximum = upload::maximum_of_grades(arguments, &setup)?;
    let intakes: Vec<Intake> = downloads
        .iter()
        .map(|it| it.read(&setup))
        .collect::<Result<_, _>>()?;
    setup.choose_zone(intakes.iter().map(Intake::kinds_of_time))?;
    let shards: Vec<Gradebook> = flags
        .results_of
        .iter()
        .map(|path| open_shard(path))
        .collect::<Result<_, _>>()?;
    let exercises: Vec<&str> = downloads
        .iter()
        .flat_map(|it| it.possible_exercises(&setup))
        .collect();
    for gradebook in gradebook.iter().chain(&shards) {
        setup.check_nothing_is_lost(gradebook, &exercises)?;
    }
    let mut gradebook = gradebook.map_or_else(|| open_gradebook(&location.gradebook), Ok)?;
    retest::prepare(flags, &mut gradebook)?;
    if let ([download], [intake]) = (&downloads[..], &intakes[..]) {
        rehearse(flags, download, intake, maximum, &setup, &mut gradebook)?;
    }
    let grader = Grader::new(arguments, &session)?;
    if flags.shard.is_none() && setup.owns(&location.gradebook) {
        print_lines(&setup.save()?)?;
    }

    // Grade the submissions that have no stored result.
    for shard in shards {
        gradebook.take_results_of(&shard)?;
    }
    install_interrupt_handler();
    let mut term = Term { setup, gradebook };
    let mut runs = Vec::new();
    for (download, intake) in downloads.iter().zip(intakes) {
        let check = |run: &Run, setup: &Setup, gradebook: &Gradebook| {
            if downloads.len() > 1 {
                return Ok(());
            }
            retest::check(flags, &run.owners.concat(), gradebook)?;
            let graded: Vec<&str> = run.exercises.iter().map(|it| it.name.as_str()).collect();
            upload::check(flags, &graded, setup.rules(), maximum, gradebook)
        };
        let run;
        (term, run) = grader.grade(term, download, intake, check)?;
        runs.push(run);
    }

    // Calculate the points. An upload leaves out those in doubt, and may itself raise or settle a doubt.
    let writes_all = is_whole_term && flags.shard.is_none();
    let mut uploads = Uploads::find(flags, &mut term, &downloads, &runs, writes_all)?;
    let mut results = term.calculate(&assessments, Details::Summaries)?;
    // A shard knows too little of the class for the markers' tables.
    let mut for_markers = String::new();
    if flags.shard.is_none() {
        let problems = session.with_progress(arguments.jobs, |options| {
            markers::write_folders(&term.setup, &downloads, &runs, &results, options.jobs)
        });
        for_markers = markers::write_tables(flags, &term.setup, &assessments, &results)?;
        if !for_markers.is_empty() {
            // The doubts say which table to fill in.
            assessments = Assessments::read(term.setup.rules()).map_err(Failure::usage)?;
            results = term.calculate(&assessments, Details::Summaries)?;
        }
        for_markers += &problems;
    }
    if uploads.fill(flags, &mut term, &results)? {
        results = term.calculate(&assessments, Details::Summaries)?;
    }
    results.store(&mut term.gradebook)?;

    // Write the summary and the files.
    let now = Timestamp::now();
    output::print(&classroom::summary(&runs, &results, now))?;
    for note in runs
        .iter()
        .flat_map(|run| &run.exercises)
        .flat_map(Exercise::notes_on_spec)
    {
        output::print(&format!("\n{note}\n"))?;
    }
    output::print(&for_markers)?;
    if writes_all {
        outputs.add_defaults(&term.setup)?;
    }
    output::print(&outputs.write(&term, &downloads, &runs, &results)?)?;
    output::print(&uploads.write()?)?;

    let has_doubts = classroom::to_do(&runs, &results).need_attention(flags.shard.is_some());
    if flags.shard.is_none() {
        let next = NextSteps {
            location: &location,
            setup: &term.setup,
            results: &results,
            has_doubts,
            now,
        };
        output::print(&next.text(&uploads.steps(), &missing))?;
    }
    // A run succeeds if no points are in doubt, even if students have failed.
    Ok(if runs.iter().any(|run| !run.faults.is_empty()) {
        SETUP_FAULT
    } else if has_doubts {
        FINDINGS
    } else {
        SUCCESS
    })
}

/// Applies the flags that stand for a setting.
pub fn apply_flags(
    setup: &mut Setup,
    arguments: &GradeArgs,
    gradebook: Option<&Gradebook>,
) -> Result<(), Failure> {
    let graded = gradebook.map(Gradebook::exercises).transpose()?;
    let flags = Flags {
        exercises: &arguments.exercises,
        syllabus: arguments.syllabus,
        overlay_or_spec: arguments.overlay_or_spec(),
        seed: arguments.seed.as_deref(),
    };
    setup
        .apply(&flags, &graded.unwrap_or_default())
        .map_err(Failure::from)
}

/// Fails if a flag could have no effect in this form of the command.
fn refuse_unused_flags(flags: &ClassArgs, is_whole_term: bool) -> Result<(), Failure> {
    let overwrites = flags.overwrite_all || !flags.overwrite.is_empty();
    let problem = if is_whole_term {
        if flags.grades.is_none() && flags.feedback.is_none() {
            return Ok(());
        }
        "with class.toml, the uploads and the feedback are always written into the folder `results`; \
         leave out --grades and --feedback"
    } else if overwrites && flags.grades.is_none() {
        "--overwrite and --overwrite-all need --grades"
    } else if (flags.without_names || flags.similar.is_some()) && flags.html.is_none() {
        "--without-names and --similar need --html"
    } else if flags.excel.is_some() && flags.csv.is_none() {
        "--excel needs --csv"
    } else if flags.trust_roster && flags.roster.is_empty() {
        "--trust-roster needs --roster"
    } else {
        return Ok(());
    };
    Err(Failure::usage(problem))
}

/// Checks the students whom the flags name, so that a wrong id is refused before any work is done.
fn rehearse(
    flags: &ClassArgs,
    download: &Download,
    intake: &Intake,
    maximum: Option<f64>,
    setup: &Setup,
    gradebook: &mut Gradebook,
) -> Result<(), Failure> {
    if flags.grades.is_none() && flags.retest.is_empty() {
        return Ok(());
    }
    let check = |gradebook: &Gradebook, submitters: &[StudentKey]| {
        // Without a roster, only the grading shows whose a submission is.
        if !download.inputs.rosters.is_empty() {
            retest::check(flags, submitters, gradebook)?;
        }
        let named: Vec<&str> = download.exercises.iter().map(String::as_str).collect();
        upload::check(flags, &named, setup.rules(), maximum, gradebook)
    };
    intake.rehearse(gradebook, check)?
}

/// Opens a gradebook that was passed with `--results-of`.
fn open_shard(path: &Path) -> Result<Gradebook, Failure> {
    // `Gradebook::open` would create a missing file.
    if !path.is_file() {
        return Err(Failure::usage(format!(
            "there is no gradebook {}; correct the path",
            path.display()
        )));
    }
    open_gradebook(path)
}
