//! Watches a student's own project, and runs its tests and saved games whenever a file changes.

use std::time::Duration;

use rules::exported::PROJECTS;
use rules::rerun::{IsObsolete, Program};

use super::events::{Event, Watcher};
use super::keyboard::{Key, Keyboard};
use super::screen::{self, Screen};
use crate::cargo::{self, Build, Profile};
use crate::exit::{Failure, SUCCESS};
use crate::terminal::{self, BAD, BOLD, GOOD};
use crate::workspace::Workspace;
use crate::{check, excerpt, project};

/// A project is not graded, so its tests get more memory than any laptop has.
const MEMORY_MIB: u64 = 1 << 20;

#[derive(PartialEq)]
enum Status {
    DoesNotCompile,
    NoTests,
    Failed,
    Passed,
}

struct Tested {
    status: Status,
    /// The compiler's errors, or the output of the test programs. A failure comes first.
    reports: Vec<String>,
    warnings: Vec<String>,
}

pub fn watch(workspace: &Workspace, name: &str) -> Result<u8, Failure> {
    let keyboard = Keyboard::open()?;
    let path = format!("{PROJECTS}/{name}");
    let mut watcher = Watcher::new(&keyboard, vec![project::folder(workspace, name)]);
    while let Some((result, time)) = watcher.run(|stop| run_tests(workspace, name, stop)) {
        let prompt = screen::prompt(&keyboard, &path, time, &[]);
        let screen = render(name, &result, &prompt);
        screen.show();
        loop {
            match watcher.wait()? {
                Event::Saved | Event::Pressed(Key::Rerun) => break,
                Event::Resized => screen.show(),
                Event::Pressed(Key::Quit) => return Ok(SUCCESS),
                Event::Pressed(Key::ShowAll) => {
                    show_all(&result);
                    terminal::print(&prompt);
                }
                Event::Pressed(_) => {
                    terminal::note("a project has no hints or grades; press a, q or Enter");
                }
            }
        }
    }
    Ok(SUCCESS)
}

/// Runs the test programs directly, because a search that `cargo test` has started cannot be
/// stopped when a file is saved.
fn run_tests(
    workspace: &Workspace,
    name: &str,
    is_obsolete: IsObsolete<'_>,
) -> Result<Tested, Failure> {
    let folder = project::folder(workspace, name);
    let binary = match cargo::build_project_tests(workspace.root(), &folder)? {
        Build::Binary(binary) => binary,
        Build::Errors(errors) => {
            return Ok(Tested {
                status: Status::DoesNotCompile,
                reports: errors
                    .into_iter()
                    .map(|error| error.rendered + "\n")
                    .collect(),
                warnings: Vec::new(),
            });
        }
    };
    let mut tested = Tested {
        status: Status::NoTests,
        reports: Vec::new(),
        warnings: binary
            .warnings
            .into_iter()
            .map(|warning| warning.rendered)
            .collect(),
    };

    let mut programs = Vec::new();
    for path in binary.tests {
        let mut program = Program::default();
        program.path = path;
        program.folder = folder.clone();
        programs.push(program.with("CARGO_MANIFEST_DIR", folder.display()));
    }
    if !project::saved_games(workspace, name).is_empty() {
        let mut games = project::build(workspace, name, Profile::Dev)?;
        games.arguments.push("test".to_owned());
        programs.push(games);
    }

    for mut program in programs {
        program.limit = Duration::MAX;
        program.memory_mib = MEMORY_MIB;
        let finished = program
            .execute(is_obsolete)
            .map_err(|error| check::not_run(&program, &error))?;
        if !finished.has_passed() {
            tested.status = Status::Failed;
            tested.reports = vec![condense(&finished.output)];
            break;
        }
        if !finished.output.contains("test result: ok. 0 passed") {
            tested.status = Status::Passed;
            tested.reports.push(condense(&finished.output));
        }
    }
    Ok(tested)
}

/// Removes the lines that the test harness prints around every failure.
fn condense(output: &str) -> String {
    // The list at the end only repeats the names of the failed tests.
    let report = output.rsplit_once("\nfailures:\n    ");
    let lines = report.map_or(output, |(report, _)| report).lines();
    lines
        .filter(|line| !matches!(*line, "" | "failures:"))
        .filter(|line| !line.starts_with("note: run with `RUST_BACKTRACE"))
        .map(|line| excerpt::line(line) + "\n")
        .collect()
}

fn render(name: &str, result: &Result<Tested, Failure>, prompt: &str) -> Screen {
    let mut screen = Screen {
        footer: prompt.to_owned(),
        ..Screen::default()
    };
    match result {
        Ok(tested) => {
            let (style, status) = match tested.status {
                Status::DoesNotCompile => (BAD, "does not compile"),
                Status::NoTests => (
                    BAD,
                    "no test ran; docs/own-protocol.md shows how to add one",
                ),
                Status::Failed => (BAD, "a test fails"),
                Status::Passed => (GOOD, "all tests pass"),
            };
            screen.header = format!("{BOLD}{name}{BOLD:#}: {style}{status}{style:#}\n");
            screen.notes = tested.reports.clone();
            screen.add_warnings(&tested.warnings, tested.status == Status::Passed);
        }
        Err(failure) => screen.results = vec![screen::show_error(&failure.message)],
    }
    screen
}

fn show_all(result: &Result<Tested, Failure>) {
    terminal::clear();
    match result {
        Ok(tested) => {
            for text in tested.reports.iter().chain(&tested.warnings) {
                terminal::print(&format!("{text}\n"));
            }
        }
        Err(failure) => terminal::error(&failure.message),
    }
}
