//! `splitbrain exam`, which writes a personal exam sheet for each student, and an answer key.

use std::fs;
use std::hash::{BuildHasher, RandomState};
use std::path::PathBuf;

use classroom::setup::Flags;
use classroom::{Progress, Results, Setup, Sources};
use commands::args::ExamArgs;
use commands::exit::{Failure, SUCCESS};
use commands::output;
use commands::sandboxing::Confinement;
use commands::session::Session;
use exam_questions::Scope;
use exams::{Exam, ExamError, ExamFiles, Inquiry, Papers};
use gradebook::Details;
use source::deep_stack::on_a_deep_stack;
use verdict::cache::Cache;
use verdict::grade::Options;
use verdict::output_file::Outlet;

use crate::class_files::{beside, name_legacy_encodings};
use crate::downloads::{Download, install_interrupt_handler};
use crate::progress;
use crate::term::{Location, Term, open_gradebook};

pub fn run(arguments: &ExamArgs, session: Session) -> Result<u8, Failure> {
    let named = std::slice::from_ref(&arguments.exercise);
    commands::edited_reference::refuse(session.course(), named)?;
    let anchor = arguments.class.as_ref().or(arguments.roster.first());
    let location = Location::new(
        anchor.map(PathBuf::as_path),
        arguments.rules.as_deref(),
        None,
    )?;
    let flags = Flags {
        exercises: named,
        syllabus: arguments.syllabus,
        ..Flags::default()
    };
    let setup = location.read_only(session.course(), &flags)?;
    let prefix = arguments.prefix.as_deref();
    let download = Download::only(&location, &setup, named, &arguments.roster, prefix)?;
    let rosters = &download.inputs.rosters;
    let first_roster = rosters.first().ok_or_else(|| {
        Failure::usage("an exam needs a roster; name one with --roster, or in class.toml")
    })?;
    let session = session.map(|_| Ok(setup.course().clone()))?;
    let exercise = session.exercise(&arguments.exercise)?;
    let outline = session.course().outline();
    let scope = match &arguments.plan {
        Some(plan) => Scope::in_plan(outline, &exercise.name, plan).map_err(Failure::usage)?,
        None => Scope::of_exercise(outline, &exercise.name),
    };

    // Read the students and, if they were passed, their submissions.
    name_legacy_encodings(rosters)?;
    let roster = classroom::roster(rosters, &setup.rules().zone()).map_err(Failure::usage)?;
    let mut exam = Exam::new(roster.unwrap_or_default());
    if exam.students().is_empty() {
        return Err(Failure::usage(
            "the roster lists no student; it needs one row for each student, with an id",
        ));
    }
    if arguments.class.is_some() {
        let class = download.class(&setup);
        let results = results(&location, &setup)?;
        let standings = results.as_ref().and_then(|it| it.of(&exercise.name));
        let sources = on_a_deep_stack(|| Sources::read(&class, exam.students(), standings))
            .map_err(Failure::setup)??;
        exam.notes.extend(sources.unclear);
        exam.set_submissions(sources.submissions);
    }

    // Sheets from an earlier run may have been handed out, so they can only be added to.
    let folder = arguments
        .to
        .clone()
        .unwrap_or_else(|| beside(first_roster, "exams"));
    verdict::private::create_dir_all(&folder).map_err(|error| {
        Failure::usage(format!(
            "cannot create {}: {error}; name another folder with `--to`",
            folder.display()
        ))
    })?;
    let files = ExamFiles::new(&folder, &exercise.name);
    let printed = files.read().map_err(Failure::usage)?;
    let ExamFiles {
        record,
        sheets,
        key,
        unfinished,
    } = &files;
    let other_exam = || {
        let remedy = if printed.is_complete() {
            "to add students to it, pass the seed from its key with `--seed`"
        } else {
            "to write its missing file again, use the version of the course that made the exam, \
             and pass its seed with `--seed`"
        };
        Failure::usage(format!(
            "{} holds another exam of {}, which may have been handed out; {remedy}; for a new \
             exam, name another folder with `--to`, or delete its files",
            folder.display(),
            exercise.name
        ))
    };
    let interrupted = Cache::new(unfinished, "seed");
    let seed = match (&arguments.seed, printed.seed()) {
        (Some(seed), _) if printed.has_other_seed(seed) => return Err(other_exam()),
        (Some(seed), _) => seed.clone(),
        (None, Some(seed)) if printed.has_any_of(exam.students()) => seed.to_owned(),
        // Use a random seed, because students know the course's own.
        (None, _) if printed.is_empty() => interrupted
            .get(&exercise.name, "")
            .unwrap_or_else(|| format!("{:016x}", RandomState::new().hash_one(()))),
        (None, _) => return Err(other_exam()),
    };

    if arguments.class.is_some() {
        // If this fails, an interrupted run only has to start again.
        let _ = verdict::private::create_dir_all(unfinished)
            .and_then(|()| interrupted.put(&exercise.name, "", &seed));
        let confinement = Confinement::new(None)?;
        if confinement.permits(&exercise.spec) {
            confinement.note_if_weaker();
            install_interrupt_handler();
            let line = progress::Line::new("examined");
            let inquired = session.with_progress(arguments.jobs, |options| {
                let options = Options {
                    profile: confinement.profile(),
                    progress: None,
                    ..options
                };
                let inquiry = Inquiry {
                    course: session.course(),
                    exercise: &exercise,
                    seed: &seed,
                    options: &options,
                    unfinished,
                    show: &|done, of| {
                        line.show(Progress {
                            done,
                            of,
                            ran: done,
                        })
                    },
                };
                exam.inquire(&printed, &inquiry)
            });
            inquired.map_err(Failure::setup)?;
        } else {
            exam.notes.push(format!(
                "no question is about a student's own code, because this machine lacks the sandbox \
                 that the code must run in; `{} doctor` explains the problem",
                sandbox::tools::command()
            ));
        }
    }

    // Generate the papers.
    let papers = session.with_progress(None, |options| {
        options.report_step(&exercise.name, "running the stories");
        exam.papers_after(&printed, session.course(), &exercise, &seed, &scope)
    });
    let papers = papers.map_err(|error| match error {
        ExamError::OtherExam => other_exam(),
        error => Failure::setup(error),
    })?;
    for page in [sheets, key] {
        if papers.kept > 0 && !page.exists() {
            let note = format!("{} was missing, and has been written again", page.display());
            exam.notes.push(note);
        }
    }

    // Write the sheets last, so that a failure cannot leave one that is not recorded.
    for (path, text) in [
        (record, &papers.record),
        (key, &papers.key),
        (sheets, &papers.sheets),
    ] {
        verdict::private::restrict(path);
        if !fs::read(path).is_ok_and(|old| formats::text::decode(&old).as_ref() == Ok(text)) {
            Outlet::open(path)
                .and_then(|file| file.write(text))
                .map_err(Failure::setup)?;
        }
    }

    // The record now has all that the folder kept, so a leftover does no harm.
    if arguments.class.is_some() {
        let _ = fs::remove_dir_all(unfinished);
    }

    let notes = exam.notes.iter().chain(&papers.notes);
    let notes = notes.map(|note| format!("note: {}\n", note.replace(char::is_control, " ")));
    output::print(&format!(
        "{}Students: {}\nSheets:   {} ({})\nKey:      {}\nSeed:     {seed} (keep it secret)\n",
        notes.collect::<String>(),
        exam.students().len(),
        sheets.display(),
        what_to_print(&papers),
        key.display()
    ))?;
    Ok(SUCCESS)
}

/// Calculates which attempts count, if the class has been graded.
fn results(location: &Location, setup: &Setup) -> Result<Option<Results>, Failure> {
    if !location.gradebook.is_file() {
        return Ok(None);
    }
    let gradebook = open_gradebook(&location.gradebook)?;
    let results = Results::calculate(
        &gradebook,
        setup,
        &Term::assessments(setup)?,
        Details::Points,
    );
    results.map(Some).map_err(Failure::from)
}

fn what_to_print(&Papers { kept, added, .. }: &Papers) -> String {
    match (kept, added) {
        (0, _) => "print it from a browser, single-sided".to_owned(),
        (_, 0) => {
            "every student had a sheet already, and none has changed; for a new exam, use `--to`"
                .to_owned()
        }
        (_, 1) => format!("print only page {}; the others have not changed", kept + 1),
        _ => format!(
            "print only pages {} to {}; the others have not changed",
            kept + 1,
            kept + added
        ),
    }
}
