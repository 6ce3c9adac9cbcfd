//! Implements `progress`, which shows the results so far and imports grades from reports.

mod overview;

use std::path::{Path, PathBuf};

use serde::Deserialize;

use crate::exit::{Failure, SUCCESS};
use crate::state::{self, Change, Grade};
use crate::workspace::Workspace;
use crate::{input, terminal};
use overview::Overview;
pub use overview::done_summary;

/// The fields that we need from the grader's JSON report.
#[derive(Deserialize)]
struct Report {
    schema_version: u32,
    verdicts: Vec<Verdict>,
}

#[derive(Deserialize)]
struct Verdict {
    exercise: String,
    points: Option<f64>,
    passed: bool,
}

pub fn command(workspace: &Workspace, reports: &[PathBuf], json: bool) -> Result<u8, Failure> {
    let mut grades = Vec::new();
    for path in reports {
        for verdict in read_report(path)? {
            let Verdict { points, passed, .. } = verdict;
            let exercise = verdict.exercise;
            if workspace.find_exercise(&exercise).is_none() {
                terminal::note(&format!(
                    "the grade of `{exercise}` is not recorded: this workspace does not have \
                     that exercise"
                ));
            } else if let Some(points) = points {
                // If an exercise has several grades, the last one counts.
                grades.retain(|(other, _)| *other != exercise);
                grades.push((exercise, Change::Graded(Some(Grade { points, passed }))));
            } else {
                terminal::note(&format!(
                    "the report has no grade for `{exercise}`; read it, or ask your instructor"
                ));
            }
        }
    }

    let state = state::add(workspace.root(), grades)?;
    let overview = Overview::new(workspace, &state);
    if json {
        terminal::print(&(serde_json::to_string_pretty(&overview).map_err(Failure::bug)? + "\n"));
    } else {
        terminal::print(&overview.table(workspace, &state));
    }
    Ok(SUCCESS)
}

/// Reads the grade from a report on a single exercise.
pub fn grade_in(report: &Path) -> Option<Grade> {
    let Verdict { points, passed, .. } = read_report(report).ok()?.pop()?;
    let points = points?;
    Some(Grade { points, passed })
}

fn read_report(path: &Path) -> Result<Vec<Verdict>, Failure> {
    let failure = |cause: String| {
        Failure::usage(format!(
            "{} was not read: {cause}; `--add` takes a report in the grader's JSON format",
            path.display()
        ))
    };
    let bytes = formats::exported::read_at_most(path, input::MAX_FILE_BYTES)
        .map_err(|error| failure(error.to_string()))?;
    let text = formats::text::decode(&bytes)
        .map_err(|_| failure("it is not saved as UTF-8".to_owned()))?;
    input::check_nesting(path.display(), &text)?;
    let report: Report = serde_json::from_str(&text).map_err(|error| failure(error.to_string()))?;
    match report.schema_version {
        1 => Ok(report.verdicts),
        other => Err(failure(format!(
            "its schema_version is {other}, but only 1 is supported"
        ))),
    }
}
