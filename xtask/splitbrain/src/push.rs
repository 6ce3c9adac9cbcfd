//! `grade --class --push`, which tells a student the result of a push.
//!
//! The server's hook shows the standard output to the student, so that must say nothing about the
//! rest of the class, or about a fault of the course.

use std::sync::Mutex;

use classroom::Setup;
use commands::args::GradeArgs;
use commands::exit::{Failure, SUCCESS};
use commands::output;
use commands::session::Session;
use gradebook::Rules;
use gradebook::rules::{Git, Inputs};

use crate::class::apply_flags;
use crate::downloads::{Download, Grader};
use crate::own_repository::is_repository;
use crate::term::{Location, Term, open_gradebook};

/// Grades the last push to a `repository`, for the exercises that the rules list.
pub fn answer(
    arguments: &GradeArgs,
    repository: &str,
    branch: &str,
    session: Session,
) -> Result<u8, Failure> {
    let session = session.with_diagnosis(!arguments.no_diagnosis);
    let location = Location::of_class(&arguments.whole_class)?;
    let rules = Rules::read(&location.rules).map_err(Failure::usage)?;
    let git = rules
        .git()
        .ok_or_else(|| lacks("the section [git]", &location))?;
    if !rules
        .push_log()
        .is_some_and(|log| log.grades(repository, branch))
    {
        output::print(&not_graded(git))?;
        return Ok(SUCCESS);
    }

    let (mut setup, gradebook) = location.open(session.course(), false)?;
    apply_flags(&mut setup, arguments, gradebook.as_ref())?;
    let downloads = find_downloads(arguments, &location, &setup)?;
    let gradebook = gradebook.map_or_else(|| open_gradebook(&location.gradebook), Ok)?;
    let mut intakes = Vec::new();
    for download in &downloads {
        setup.check_nothing_is_lost(&gradebook, &download.possible_exercises(&setup))?;
        intakes.push(download.read(&setup)?);
    }
    // A marker's half-finished table must not keep a student from their answer.
    let assessments = Term::assessments(&setup).unwrap_or_default();

    let grader = Grader::new(arguments, &session)?;
    let gradebook = Mutex::new(gradebook);
    let outcome = session.with_progress(arguments.jobs, |options| {
        let orders = downloads
            .iter()
            .map(|it| grader.order(&setup, it, options.clone()));
        let orders: Vec<_> = orders.collect();
        let read = orders.iter().zip(intakes).collect();
        classroom::test_push(
            &grader,
            read,
            &setup,
            &assessments,
            &gradebook,
            (repository, branch),
        )
    });
    let push = outcome?.map_err(|refused| grader.confinement.refusal(&refused.exercises))?;
    let gradebook = gradebook.into_inner().map_err(Failure::setup)?;
    output::print(&classroom::answer::text(
        &push,
        git,
        &gradebook,
        &output::style(),
    )?)?;
    Ok(SUCCESS)
}

/// Returns the answer to a push to another branch, or to a tag.
pub fn not_graded(git: &Git) -> String {
    format!(
        "Only the branch `{}` is graded, so this push is not a submission.\n",
        git.branch
    )
}

fn lacks(what: &str, location: &Location) -> Failure {
    Failure::usage(format!(
        "--push needs {what} in {}",
        location.rules.display()
    ))
}

/// Returns the downloads of repositories, each with its exercises.
fn find_downloads(
    arguments: &GradeArgs,
    location: &Location,
    setup: &Setup,
) -> Result<Vec<Download>, Failure> {
    let rules = setup.rules();
    let mut exercises = Vec::new();
    for name in &arguments.exercises {
        exercises.push(setup.course().package_of(name)?);
    }
    if exercises.is_empty() {
        exercises.extend(rules.listed_exercises());
    }
    if exercises.is_empty() {
        return Err(lacks(
            "a section [exercises.NAME] for each exercise",
            location,
        ));
    }

    // An exercise without a `download` of its own is looked for in the folder that `--class` names.
    let found = exercises.into_iter().filter_map(|name| {
        let mut inputs = rules.inputs(name).or_else(|| {
            Some(Inputs {
                download: location.download.clone()?,
                rosters: rules.rosters(name),
                prefix: None,
            })
        })?;
        inputs.prefix = arguments.whole_class.prefix.clone().or(inputs.prefix);
        Some((name.to_owned(), inputs))
    });
    let mut downloads = Download::grouped(found);
    downloads.retain(|it| has_repositories(&it.inputs));
    Ok(downloads)
}

/// Returns whether the download is a folder in which some repository has the prefix.
fn has_repositories(inputs: &Inputs) -> bool {
    let prefix = inputs.prefix.as_deref().unwrap_or_default().to_lowercase();
    let mut entries = std::fs::read_dir(&inputs.download)
        .into_iter()
        .flatten()
        .flatten();
    entries.any(|entry| {
        let name = entry.file_name().to_string_lossy().to_lowercase();
        name.starts_with(&prefix) && is_repository(&entry.path())
    })
}
