//! Implements `replay`, which reruns a test, story or simulation and shows what the code prints.

mod debugger;
mod render;

use std::io;
use std::path::Path;
use std::sync::Mutex;
use std::time::{Duration, Instant};

use rules::catalogue::Exercise;
use rules::rerun::{END_MARK, Program, Rerun, STEP_SECONDS_VARIABLE};

pub use debugger::Debugger;

use crate::cargo::Profile;
use crate::exit::{FINDINGS, Failure, SUCCESS};
use crate::workspace::Workspace;
use crate::{check, course, excerpt, project, report_text, simulation, state, terminal};

/// The time limit for all scenarios and seeds of a simulation together.
const SIMULATION_LIMIT: Duration = Duration::from_secs(120);
/// The time limit for one story, whose moves normally take milliseconds.
const STORY_LIMIT: Duration = Duration::from_secs(10);
/// The default limit for one step of a project. Its search as a whole may take any time.
const STEP_LIMIT: Duration = Duration::from_secs(10);
/// The time after which a search shows that it is still running.
const SLOW_SEARCH: Duration = Duration::from_secs(3);
/// The maximum number of lines that are shown of the error about an invalid story or seed.
const MAX_ERROR_LINES: usize = 40;

#[derive(Debug, Default, PartialEq, Eq)]
pub struct Request {
    /// A test, a story or a seed.
    pub wanted: Option<String>,
    /// Whether a simulation prints its whole schedule.
    pub all: bool,
    pub debugger: Option<Debugger>,
}

#[derive(Clone, Copy, PartialEq)]
enum Kind {
    PublicTest,
    HiddenTest,
    Story,
    Simulation,
    Project,
}

pub fn command(
    workspace: &Workspace,
    exercise: &Exercise,
    request: &Request,
) -> Result<u8, Failure> {
    let Some((kind, program)) = build(workspace, exercise, request)? else {
        return Ok(FINDINGS);
    };
    let can_play = workspace.story_package(exercise).is_some();
    show(
        workspace,
        &exercise.spec.package,
        kind,
        program,
        request,
        can_play,
    )
}

/// Searches for a failing run of a student's own project, or repeats a seed's run or a saved game.
pub fn of_project(workspace: &Workspace, name: &str, request: &Request) -> Result<u8, Failure> {
    let wanted = request.wanted.as_deref();
    let games = project::saved_games(workspace, name);
    let stem = wanted.and_then(|it| Path::new(it).file_stem()?.to_str());
    if let Some(game) = games.iter().find(|game| Some(game.as_str()) == stem) {
        let mut program = project::build(workspace, name, Profile::Dev)?;
        program.arguments = vec!["test".to_owned(), game.clone()];
        program.limit = STORY_LIMIT;
        return show(workspace, name, Kind::Story, program, request, true);
    }
    if let Some(wanted) = wanted
        && !looks_like_a_seed(wanted)
    {
        return Err(Failure::usage(format!(
            "`{wanted}` is not a seed, and no game in projects/{name}/stories has this name.\n\
             To replay a test, give the seed from its report. To search again, give no argument."
        )));
    }

    let profile = match request.debugger {
        Some(_) => Profile::Dev,
        None => Profile::Test,
    };
    let mut program = project::build(workspace, name, profile)?;
    let arguments = wanted.into_iter().chain(request.all.then_some("--all"));
    program.arguments = arguments.map(str::to_owned).collect();
    let seconds = std::env::var(STEP_SECONDS_VARIABLE).ok();
    program.limit = match seconds.and_then(|it| it.parse().ok()) {
        None => STEP_LIMIT,
        Some(0) => Duration::MAX,
        Some(seconds) => Duration::from_secs(seconds),
    };
    show(workspace, name, Kind::Project, program, request, true)
}

fn looks_like_a_seed(word: &str) -> bool {
    word.starts_with(|first: char| first.is_ascii_digit()) || u64::from_str_radix(word, 16).is_ok()
}

fn search_with_progress(program: &Program, journal: &Path) -> io::Result<Rerun> {
    let started = Instant::now();
    let status = Mutex::new(terminal::StatusLine::default());
    program.run_search(journal, &|| {
        if started.elapsed() > SLOW_SEARCH {
            let seconds = format!("{} s", started.elapsed().as_secs());
            let mut status = status.lock().expect("no holder panics");
            status.show("the search is still running", &seconds);
        }
    })
}

/// Runs the program, and prints how it failed.
fn show(
    workspace: &Workspace,
    package: &str,
    kind: Kind,
    program: Program,
    request: &Request,
    can_play: bool,
) -> Result<u8, Failure> {
    let transcript_path = format!("target/replay/{package}.txt");
    let journal = workspace
        .root()
        .join(format!("target/replay/{package}.run"));
    state::replace(&journal, b"")?;
    let rerun = match kind {
        Kind::PublicTest => program.run_whole(),
        Kind::Story => program.run_announced(&journal),
        Kind::HiddenTest | Kind::Simulation => program.run_shortest(&journal),
        Kind::Project => search_with_progress(&program, &journal),
    };
    let rerun = rerun.map_err(|error| check::not_run(&program, &error))?;

    // A simulation exits with 2 if the story or the seed is invalid.
    let has_own_result = matches!(kind, Kind::Story | Kind::Simulation | Kind::Project);
    if has_own_result && rerun.finished.status.code() == Some(2) {
        let output = rerun.finished.output.replace(END_MARK, "");
        let error = report_text::final_error(&output);
        return Err(Failure::usage(excerpt::message(error, MAX_ERROR_LINES)));
    }
    if let Some(debugger) = request.debugger {
        return debugger.start(workspace, &rerun.program);
    }

    // Save the full transcript, since only its end is printed.
    let lines = render::lines(&rerun.transcript);
    state::replace(
        &workspace.root().join(&transcript_path),
        (lines.join("\n") + "\n").as_bytes(),
    )?;
    let result = render::result(&rerun, request.all);
    if rerun.finished.has_passed() {
        let summary = if has_own_result {
            &result
        } else {
            "The test passes."
        };
        // A successful search has output from thousands of runs, which is not worth showing.
        let shown = if matches!(kind, Kind::PublicTest | Kind::Story) {
            &lines[..]
        } else {
            &[]
        };
        terminal::print(&format!(
            "{}{summary}\n",
            render::end_of(shown, &transcript_path)
        ));
        return Ok(SUCCESS);
    }

    // Report the failure, and suggest ways to investigate it.
    let mut text = render::end_of(&lines, &transcript_path);
    text += &render::failure(workspace, package, &rerun, &result, has_own_result);
    let wanted = request
        .wanted
        .iter()
        .map(|it| format!(" {it}"))
        .collect::<String>();
    let again = format!("cargo xtask replay {package}{wanted}");
    text += &debugger::advice(&again, std::env::consts::OS);
    if matches!(kind, Kind::Simulation | Kind::Project)
        && can_play
        && let Some(seed) = report_text::seed(&rerun.result)
    {
        text += &format!(
            "To take over just before the last step:\n    cargo xtask play {package} --seed \
             {seed}\n"
        );
    }
    terminal::print(&text);
    Ok(FINDINGS)
}

/// Builds the program for the requested test, story or seed. If the student's code is refused or
/// does not compile, this prints the reason and returns `None`.
fn build(
    workspace: &Workspace,
    exercise: &Exercise,
    request: &Request,
) -> Result<Option<(Kind, Program)>, Failure> {
    let simulation = |kind, arguments: Vec<&str>, limit| {
        let mut program = simulation::for_replay(workspace, exercise)?;
        program.arguments = arguments.into_iter().map(str::to_owned).collect();
        program.limit = limit;
        Ok(Some((kind, program)))
    };
    let all = request.all.then_some("--all");
    let Some(wanted) = request.wanted.as_deref() else {
        return simulation(
            Kind::Simulation,
            all.into_iter().collect(),
            SIMULATION_LIMIT,
        );
    };

    // Accept a public test's name as `cargo test` or `check` prints it. For a learner, the form
    // `file::test` means a hidden test.
    let public = exercise.public_tests.iter().find(|test| {
        wanted.strip_prefix("public::") == Some(&test.name)
            || test.name.rsplit("::").next() == Some(wanted)
            || test.name == wanted && !workspace.is_learners()
    });
    let story = wanted.trim_end_matches(".story");
    if let Some(test) = public {
        let program = check::public_test(workspace, exercise, test)?;
        Ok(program.map(|it| (Kind::PublicTest, it)))
    } else if workspace
        .folder(exercise)
        .join(format!("stories/{story}.story"))
        .is_file()
    {
        simulation(Kind::Story, vec!["test", story], STORY_LIMIT)
    } else if looks_like_a_seed(wanted) {
        simulation(
            Kind::Simulation,
            [wanted].into_iter().chain(all).collect(),
            SIMULATION_LIMIT,
        )
    } else {
        let program = course::hidden_test(workspace, exercise, wanted)?;
        Ok(program.map(|it| (Kind::HiddenTest, it)))
    }
}
