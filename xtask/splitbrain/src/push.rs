//! `grade --class --push`, which tells a student the result of a push.
//!
//! The server's hook shows the standard output to the student, so that must say nothing about the
//! rest of the class, or about a fault of the course.

use std::sync::Mutex;

use classroom::{GradedPush, one_line};
use commands::args::GradeArgs;
use commands::exit::{Failure, SUCCESS};
use commands::output;
use commands::session::Session;
use formats::reader::Reader;
use gradebook::Rules;
use gradebook::rules::OnPush;
use verdict::report::{self, Format};
use verdict::score::Verdict;

use crate::class::apply_flags;
use crate::downloads::{Download, Grader};
use crate::term::{Location, failure, open_gradebook};

/// Grades the last push to a `repository`, for the exercises that the rules list.
pub fn answer(
    arguments: &GradeArgs,
    repository: &str,
    branch: &str,
    session: Session,
) -> Result<u8, Failure> {
    let flags = &arguments.whole_class;
    let session = session.with_diagnosis(!arguments.no_diagnosis);
    let location = Location::of_class(flags)?;
    let rules = Rules::read(&location.rules).map_err(Failure::usage)?;
    let lacks = |section| {
        Failure::usage(format!(
            "--push needs {section} in {}",
            location.rules.display()
        ))
    };
    let graded = &rules
        .git()
        .ok_or_else(|| lacks("the section [git]"))?
        .branch;
    if branch != graded {
        output::print(&format!("Only the branch `{graded}` is graded.\n"))?;
        return Ok(SUCCESS);
    }
    let mut exercises = arguments.exercises.clone();
    if exercises.is_empty() {
        exercises = rules.listed_exercises().map(str::to_owned).collect();
    }
    if exercises.is_empty() {
        return Err(lacks("a section [exercises.NAME] for each exercise"));
    }

    let (mut setup, gradebook) = location.open(session.course(), false)?;
    apply_flags(&mut setup, arguments, gradebook.as_ref())?;
    let mut download = Download::only(&location, &setup, &exercises, &[], flags.prefix.as_deref())?;
    // A student who pushes must neither see a note on the rosters, nor depend on them.
    download.inputs.rosters.clear();
    let intake = download.read(&setup)?;
    let gradebook = gradebook.map_or_else(|| open_gradebook(&location.gradebook), Ok)?;
    setup
        .check_nothing_is_lost(&gradebook, &download.possible_exercises(&setup))
        .map_err(failure)?;

    let grader = Grader::new(arguments, &session)?;
    let gradebook = Mutex::new(gradebook);
    let outcome = session.with_progress(arguments.jobs, |options| {
        let order = grader.order(&setup, &download, options);
        classroom::grade_push(&grader, &order, &intake, &gradebook, repository)
    });
    let push = outcome.map_err(failure)?;
    report(
        push.map_err(|refused| grader.confinement.refusal(&refused.exercises))?,
        &rules,
    )
}

/// Prints as much about a push as the instructor allows.
fn report(mut push: GradedPush, rules: &Rules) -> Result<u8, Failure> {
    if let Some(fault) = push.verdicts.iter().find(|it| it.outcome.is_our_fault()) {
        let messages: Vec<&str> = fault.findings.iter().map(|it| &*it.message).collect();
        return Err(Failure::setup(messages.join("; ")));
    }

    for verdict in &mut push.verdicts {
        verdict.address_to(Reader::Student);
    }
    let commit = &push.commit;
    let mut text = String::new();
    for problem in &push.problems {
        text += &format!("Please tell your instructor: {}.\n", one_line(problem));
    }
    if !push.verdicts.is_empty() {
        text += &format!("The tests of commit {commit}, before any late penalty or other marks:\n");
        text += &match rules.git().map(|git| git.on_push).unwrap_or_default() {
            OnPush::Points => push.verdicts.iter().map(points).collect(),
            OnPush::Report => report::render(&push.verdicts, Format::Terminal, &output::style()),
        };
    } else if push.problems.is_empty() {
        text += &format!("Commit {commit} changes the code of no exercise.\n");
    }
    output::print(&text)?;
    Ok(SUCCESS)
}

fn points(verdict: &Verdict) -> String {
    format!("  {}: {}\n", verdict.exercise, report::headline(verdict))
}
