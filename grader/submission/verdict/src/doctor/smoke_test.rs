//! Checks that grading works on this machine, by compiling and testing a tiny submission.

use std::path::Path;
use std::time::Instant;

use course::Course;
use source::{Files, ROOT_FILE};

use super::finding::{Finding, State};
use crate::grade::{BuildRequest, Built, NegativeControls, Options, Prepared, build, run};
use crate::score::Status;
use crate::stage::{Names, Suite};

/// The tiny submission. A line is added to it for each dependency.
const SUBMISSION: &str = "pub fn answer() -> u64 { 42 }\n";
/// The hidden test for the tiny submission.
const TEST: &str = "#[test]\nfn the_answer_is_right() { assert_eq!(crate::answer(), 42); }\n";

/// Checks the grader's work folder and, if that is usable, grades the tiny submission.
pub(super) fn examine(course: &Course, options: &Options) -> Vec<Finding> {
    let folder = check_folder(&course.work_folder());
    if folder.state != State::Good {
        return vec![folder];
    }
    let mut findings = vec![folder];
    findings.extend(check_grading(course, options));
    findings
}

/// Checks that the grader can write files to its folder and execute them.
pub(super) fn check_folder(folder: &Path) -> Finding {
    let what = "work folder";
    let at = folder.display();
    match try_executing(folder) {
        Ok(()) => Finding::good(what, format!("{at} can be written to and executed from")),
        Err((doing, error)) => Finding::bad(
            what,
            State::Missing,
            format!("{at}: {doing} failed: {error}"),
            "give this user write permission there, on a disk that is mounted neither read-only \
             nor `noexec`",
        ),
    }
}

/// Writes a program into `folder` and runs it. On failure, returns the step that failed and its
/// error.
fn try_executing(folder: &Path) -> Result<(), (&'static str, std::io::Error)> {
    let writing = |error| ("writing", error);
    std::fs::create_dir_all(folder).map_err(writing)?;
    let scratch = tempfile::tempdir_in(folder).map_err(writing)?;
    let program = scratch.path().join("program");
    std::fs::write(&program, "#!/bin/sh\n").map_err(writing)?;
    #[cfg(unix)]
    {
        use std::os::unix::fs::PermissionsExt;
        let executing = |error| ("executing a file", error);
        let mode = std::fs::Permissions::from_mode(0o700);
        std::fs::set_permissions(&program, mode).map_err(writing)?;
        std::process::Command::new(&program)
            .status()
            .map_err(executing)?;
    }
    Ok(())
}

/// Grades the tiny submission with the recipe of the course's first exercise. Returns `None` if
/// there is no exercise, which another check reports.
fn check_grading(course: &Course, options: &Options) -> Option<Finding> {
    let name = *course.written().first()?;
    let began = Instant::now();
    Some(match grade_sample(course, name, options) {
        Ok(()) => Finding::good(
            "grading",
            format!(
                "compiled and tested a tiny submission in {:.1} s, sandbox: {}",
                began.elapsed().as_secs_f64(),
                options.profile
            ),
        ),
        Err(error) => Finding::bad(
            "grading",
            State::Missing,
            format!("a tiny submission to `{name}` cannot be graded: {error}"),
            "fix this first: nothing can be graded until then",
        ),
    })
}

fn grade_sample(course: &Course, name: &str, options: &Options) -> Result<(), String> {
    let exercise = course.exercise(name).map_err(text)?;
    options.report_step(name, "preparing");
    let context = Prepared::of(course, &exercise).map_err(text)?.kit;
    let file = |path: &str, text: &str| (path.to_owned(), text.to_owned());
    let suite = Files::from([file("mod.rs", "mod only;\n"), file("only.rs", TEST)]);
    let suite = Suite::read(&suite, Path::new("hidden")).map_err(|errors| text(&errors[0]))?;
    let submission = context.recipe.every_extern() + SUBMISSION;
    let files = Files::from([file(ROOT_FILE, &submission)]);
    let suites = [("hidden", &suite)];
    let names = Names::fresh();
    let request = BuildRequest::new(&files, &suites, &names);
    options.report_step(name, "trying");
    let ready = match build(&context, &request, options.profile).map_err(text)? {
        Built::Ready(ready) => ready,
        Built::Rejected(errors) => return Err(text(&errors[0])),
        Built::Stopped(why) => return Err(why),
    };
    let case = context.case(&ready.tests[0], 0);
    let controls = NegativeControls::sampled(1);
    let ran = run(&context, &ready, &[case], controls, options).map_err(text)?;
    let result = &ran[0];
    match result.status {
        Status::Passed => Ok(()),
        _ => Err(result.message.clone().unwrap_or_default()),
    }
}

fn text(error: impl ToString) -> String {
    error.to_string()
}
