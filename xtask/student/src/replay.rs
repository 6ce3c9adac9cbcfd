//! Implements `replay`, which reruns a test, story or simulation and shows what the code prints.

mod debugger;
mod render;

use std::io;
use std::path::Path;
use std::sync::Mutex;
use std::time::{Duration, Instant};

use formats::catalogue::Exercise;
use processes::rerun::{END_MARK, Program, Rerun, STEP_SECONDS_VARIABLE};

pub use debugger::Debugger;

use crate::cargo::Profile;
use crate::exit::{self, FINDINGS, Failure, SUCCESS, USAGE};
use crate::workspace::Workspace;
use crate::{check, course, excerpt, project, simulation, state, terminal};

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

impl Request {
    /// Returns the arguments for a simulation. `wanted` must be a seed or `None`.
    fn simulation_arguments(&self) -> Vec<String> {
        let mut arguments: Vec<String> = self.wanted.iter().cloned().collect();
        if self.all {
            arguments.push("--all".to_owned());
        }
        arguments
    }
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
    run_and_report(
        workspace,
        &exercise.spec.package,
        kind,
        program,
        request,
        can_play,
    )
}

/// Searches for a failing run of a student's own project, or repeats a seed's run or a saved game.
pub fn project_command(
    workspace: &Workspace,
    name: &str,
    request: &Request,
) -> Result<u8, Failure> {
    let wanted = request.wanted.as_deref();
    let games = project::saved_games(workspace, name);
    let stem = wanted.and_then(|path| Path::new(path).file_stem()?.to_str());
    if let Some(game) = games.iter().find(|game| Some(game.as_str()) == stem) {
        let program = with_story(project::build(workspace, name, Profile::Dev)?, game);
        return run_and_report(workspace, name, Kind::Story, program, request, true);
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
    program.arguments = request.simulation_arguments();
    program.limit = step_limit();
    run_and_report(workspace, name, Kind::Project, program, request, true)
}

/// Returns the time limit for one step of a project. The student may change it with an environment
/// variable, where 0 means no limit.
fn step_limit() -> Duration {
    let seconds = std::env::var(STEP_SECONDS_VARIABLE).unwrap_or_default();
    match seconds.parse() {
        Ok(0) => Duration::MAX,
        Ok(seconds) => Duration::from_secs(seconds),
        Err(_) => STEP_LIMIT,
    }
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
fn run_and_report(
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

    // A simulation reports a usage error if the story or the seed is invalid.
    let has_own_result = matches!(kind, Kind::Story | Kind::Simulation | Kind::Project);
    if has_own_result && exit::chosen_code(rerun.finished.status) == Some(USAGE) {
        let output = rerun.finished.output.replace(END_MARK, "");
        let error = excerpt::last_error(&output);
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
    let again = match &request.wanted {
        Some(wanted) => format!("cargo xtask replay {package} {wanted}"),
        None => format!("cargo xtask replay {package}"),
    };
    text += &debugger::advice(&again, std::env::consts::OS);
    if matches!(kind, Kind::Simulation | Kind::Project)
        && can_play
        && let Some(seed) = &rerun.facts.seed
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
    let Some(wanted) = request.wanted.as_deref() else {
        let program = build_simulation(workspace, exercise, request)?;
        return Ok(Some((Kind::Simulation, program)));
    };

    // Accept a public test's name as `cargo test` or `check` prints it. For a learner, the form
    // `file::test` means a hidden test.
    let public = exercise.public_tests.iter().find(|test| {
        wanted.strip_prefix("public::") == Some(&test.name)
            || test.name.rsplit("::").next() == Some(wanted)
            || test.name == wanted && !workspace.is_learners()
    });
    let story = wanted.trim_end_matches(".story");
    let story_path = workspace
        .folder(exercise)
        .join(format!("stories/{story}.story"));
    if let Some(test) = public {
        let program = check::public_test(workspace, exercise, test)?;
        Ok(program.map(|program| (Kind::PublicTest, program)))
    } else if story_path.is_file() {
        let program = simulation::build_for_replay(workspace, exercise)?;
        Ok(Some((Kind::Story, with_story(program, story))))
    } else if looks_like_a_seed(wanted) {
        let program = build_simulation(workspace, exercise, request)?;
        Ok(Some((Kind::Simulation, program)))
    } else {
        let program = course::hidden_test(workspace, exercise, wanted)?;
        Ok(program.map(|program| (Kind::HiddenTest, program)))
    }
}

fn build_simulation(
    workspace: &Workspace,
    exercise: &Exercise,
    request: &Request,
) -> Result<Program, Failure> {
    let mut program = simulation::build_for_replay(workspace, exercise)?;
    program.arguments = request.simulation_arguments();
    program.limit = SIMULATION_LIMIT;
    Ok(program)
}

/// Makes the program run one story or saved game.
fn with_story(mut program: Program, story: &str) -> Program {
    program.arguments = vec!["test".to_owned(), story.to_owned()];
    program.limit = STORY_LIMIT;
    program
}
