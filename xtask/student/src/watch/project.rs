//! Watches a student's own project, and runs its tests and saved games whenever a file changes.

use std::process::Command;
use std::time::Duration;

use formats::exported::PROJECTS;
use processes::rerun::{IsObsolete, supervise};

use super::events::{Event, Watcher};
use super::keyboard::{Key, Keyboard};
use super::screen::{self, Screen};
use crate::cargo::{self, Build, Profile};
use crate::exit::{Failure, SUCCESS};
use crate::terminal::{self, BAD, BOLD, GOOD};
use crate::workspace::Workspace;
use crate::{check, excerpt, project};

/// The beginnings of the test harness's lines that tell the student nothing.
const NOISE: [&str; 4] = [
    "failures:",
    "note: run with `RUST_BACKTRACE",
    "running 0 tests",
    "test result: ok. 0 passed",
];

#[derive(PartialEq)]
enum Status {
    DoesNotCompile,
    NoTests,
    Failed,
    Passed,
}

struct Tested {
    status: Status,
    /// The compiler's errors, or the output of the tests.
    reports: Vec<String>,
    warnings: Vec<String>,
}

pub fn watch(workspace: &Workspace, name: &str) -> Result<u8, Failure> {
    let keyboard = Keyboard::open()?;
    let path = format!("{PROJECTS}/{name}");
    let folders = vec![project::folder(workspace, name)];
    let mut watcher = Watcher::new(&keyboard, workspace.root(), folders);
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

/// Runs the same commands as `check`, but collects their output.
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

    let mut tests = project::test_command(workspace, name);
    let mut finished =
        supervise(&mut tests, Duration::MAX, is_obsolete).map_err(cargo::not_started)?;
    // Cargo repeats the compiler's warnings before the first test program starts.
    let start = finished.output.find("\nrunning ").unwrap_or(0);
    let mut output = finished.output.split_off(start);

    let has_games = !project::saved_games(workspace, name).is_empty();
    if finished.has_passed() && has_games {
        let program = project::build(workspace, name, Profile::Dev)?;
        let mut games = Command::new(&program.path);
        games
            .arg("test")
            .envs(program.environment.clone())
            .current_dir(workspace.root());
        finished = supervise(&mut games, Duration::MAX, is_obsolete)
            .map_err(|error| check::not_run(&program, &error))?;
        output += &finished.output;
    }

    let mut report = condense(&output);
    if !finished.has_passed() {
        tested.status = Status::Failed;
        // Leave out the test programs that passed before the failure.
        if let Some((_, rest)) = output.rsplit_once("\ntest result: ok.") {
            report = condense(rest.split_once('\n').unwrap_or_default().1);
        }
    } else if has_games || has_run_tests(&report) {
        tested.status = Status::Passed;
    }
    tested.reports.push(report);
    Ok(tested)
}

/// Whether the condensed output shows more than the count and the marks of ignored tests.
fn has_run_tests(report: &str) -> bool {
    report
        .lines()
        .any(|line| !line.starts_with("running ") && !line.trim_matches('i').is_empty())
}

/// Removes the lines that the test harness prints around failures, and for programs without tests.
fn condense(output: &str) -> String {
    // The list at the end only repeats the names of the failed tests.
    let report = output.rsplit_once("\nfailures:\n    ");
    let lines = report.map_or(output, |(report, _)| report).lines();
    lines
        .filter(|line| !line.is_empty() && !NOISE.iter().any(|start| line.starts_with(start)))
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
