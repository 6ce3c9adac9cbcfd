//! The scripts in the root of the zip.

use course::{Course, Exercise};
use sandbox::tools::first_line;
use verdict::report::gradescope::Presentation;

use super::settings::Settings;

/// The folders of the zip, beside the scripts.
pub(super) const COURSE: &str = "course";
pub(super) const OVERLAY: &str = "overlay";
/// Gradescope runs this once, when it builds the image.
const SETUP: &str = include_str!("setup.sh");
/// Gradescope runs this for every submission.
const RUN: &str = include_str!("run_autograder");
/// How much of the timeout is left for starting the container and uploading the result.
const MARGIN_SECONDS: u32 = 30;

/// Returns the smallest package whose program can grade the `exercise`.
pub(super) fn program(exercise: &Exercise) -> &'static str {
    match exercise.spec.student_tests_percent {
        Some(_) => "splitbrain",
        None => "xtask",
    }
}

/// Returns the name and text of each script.
pub(super) fn render(
    course: &Course,
    exercise: &Exercise,
    has_overlay: bool,
    settings: &Settings,
) -> [(&'static str, String); 3] {
    let variables = format!(
        "# What `export --gradescope` was asked for. setup.sh and run_autograder read it.\n\
         program={}\n\
         exercise={}\n\
         options=({})\n\
         seconds={}\n\
         rust={}\n",
        program(exercise),
        exercise.name,
        grade_options(course, exercise, has_overlay, settings.presentation).join(" "),
        (u32::from(settings.timeout_minutes) * 60).saturating_sub(MARGIN_SECONDS),
        rust_version(course),
    );
    // A checkout on Windows may have other line endings, which bash does not accept.
    [
        ("setup.sh", SETUP.replace('\r', "")),
        ("run_autograder", RUN.replace('\r', "")),
        ("settings.sh", variables),
    ]
}

/// Returns the flags for `grade`, without those that have their default values.
fn grade_options(
    course: &Course,
    exercise: &Exercise,
    has_overlay: bool,
    presentation: Presentation,
) -> Vec<String> {
    let default = Presentation::default();
    let mut options = vec!["--format gradescope".to_owned()];
    if exercise.is_of_syllabus() {
        options.push("--syllabus".to_owned());
    }
    if !course.has_diagnosis() {
        options.push("--no-diagnosis".to_owned());
    }
    if has_overlay {
        options.push(format!("--overlay ../{OVERLAY}"));
    }
    if presentation.max_points != default.max_points {
        options.push(format!("--max-points {}", presentation.max_points));
    }
    if presentation.visibility != default.visibility {
        options.push(format!("--visibility {}", presentation.visibility.name()));
    }
    options
}

/// The version of Rust that grades the course on this machine if it is a released one, else
/// `stable`.
fn rust_version(course: &Course) -> String {
    let line = first_line("rustc", &["--version"], course.root()).unwrap_or_default();
    let version = line.split(' ').nth(1).unwrap_or_default();
    let is_released =
        !version.is_empty() && version.chars().all(|it| it == '.' || it.is_ascii_digit());
    if is_released { version } else { "stable" }.to_owned()
}
