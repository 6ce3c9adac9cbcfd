//! Implements `cargo xtask` in a student's workspace. Students receive this source, so it uses only
//! the handouts, contracts and public tests.
//!
//! [`cli`] parses the arguments, and [`run`] hands each command to its module. Start reading at
//! [`check`], which most other commands build on. [`state`] stores the student's progress.

mod build_inputs;
mod cargo;
mod cargo_event;
mod check;
mod cli;
mod course;
mod excerpt;
mod exit;
mod freshness;
mod hint;
mod history;
mod input;
mod lesson;
mod list;
mod merge_driver;
mod migrate;
mod moved;
mod next;
mod progress;
mod project;
mod quiz;
mod replay;
mod reset;
mod route;
mod simulation;
mod sources;
mod state;
mod submit;
mod terminal;
mod watch;
mod workspace;

use std::process::ExitCode;

use cli::Command;
use exit::Failure;
use source::deep_stack::on_a_deep_stack;
use workspace::Workspace;

fn main() -> ExitCode {
    // The parser of Rust code needs the deep stack.
    let result = on_a_deep_stack(run).unwrap_or_else(|error| Err(Failure::bug(error)));
    ExitCode::from(result.unwrap_or_else(|failure| {
        terminal::error(&failure.message);
        failure.code
    }))
}

fn run() -> Result<u8, Failure> {
    let Some(mut request) = cli::parse(std::env::args_os().skip(1))? else {
        terminal::print(&cli::help(
            Workspace::find().is_ok_and(|workspace| workspace.is_learners()),
        ));
        return Ok(exit::SUCCESS);
    };

    // Work out whether the command is about an exercise or one of the student's own projects.
    let mut workspace = Workspace::find()?;
    request.prefer_exercise(|name| {
        workspace.find_exercise(name).is_some()
            || workspace.find_absent(name).is_some()
            || project::find(&workspace, Some(name)).is_some()
    });
    let named = request.exercise.as_deref();
    let project = project::find(&workspace, named);

    if project.is_none()
        && !matches!(request.command, Command::Project { .. })
        && let Some(absent) = named.and_then(|name| workspace.find_absent(name))
    {
        course::add_exercise(&workspace, &absent.package)?;
        workspace = Workspace::find()?;
    }

    merge_driver::define(workspace.root());
    if request.command.builds() {
        moved::remove_stale_builds(&workspace)?;
    }
    if let Some(name) = &project
        && request.command.accepts_a_project()
    {
        project::setup::complete(&workspace, name)?;
    }

    let exercise = || {
        if let Some(name) = &project {
            return Err(project::refusal(name));
        }
        let state = state::load(workspace.root())?;
        workspace.choose(request.exercise.as_deref(), &state)
    };
    match &request.command {
        Command::Check { all, step } => match (&project, step) {
            (Some(_), Some(_)) => Err(Failure::usage("a project has no steps; leave out `--step`")),
            (Some(name), None) => project::check(&workspace, name),
            (None, Some(step)) => check::step_command(&workspace, exercise()?, *step, *all),
            (None, None) => check::command(&workspace, exercise()?, *all),
        },
        Command::CheckOnGithub => {
            let named = request.exercise.is_some().then(exercise).transpose()?;
            check::github::command(&workspace, named)
        }
        Command::Watch => match project {
            Some(name) => watch::project(&workspace, &name),
            None => watch::exercises(&workspace, exercise()?),
        },
        Command::Hint { section } => {
            // The first argument may also be a criterion, and then the current folder decides.
            if named
                .and_then(|name| workspace.find_exercise(name))
                .is_none()
                && let Some(name) = project.or_else(|| project::find(&workspace, None))
            {
                return Err(project::refusal(&name));
            }
            let (exercise, section) = hint::resolve_arguments(
                &workspace,
                request.exercise.as_deref(),
                section.as_deref(),
            )?;
            hint::command(&workspace, exercise, section.as_deref())
        }
        Command::Quiz => match workspace.chapter(request.exercise.as_deref()) {
            Some(chapter) => quiz::chapter_command(&workspace, chapter),
            None => quiz::command(&workspace, exercise()?),
        },
        Command::Progress { reports, json } => progress::command(&workspace, reports, *json),
        Command::List => Ok(list::command(&workspace)),
        Command::Submit => submit::command(&workspace, exercise()?),
        Command::Reset => reset::command(&workspace, exercise()?),
        Command::Next if request.exercise.is_some() => next::command(&workspace, Some(exercise()?)),
        Command::Next => next::command(&workspace, None),
        Command::Grade { verbose } => course::grade(&workspace, exercise()?, *verbose),
        Command::Solution => course::solution(&workspace, exercise()?),
        Command::Hunt { number } => course::hunt(&workspace, exercise()?, number.as_deref()),
        Command::Book { open } => course::book(&workspace, *open),
        Command::Doctor => course::doctor(&workspace),
        Command::Project { name } => project::command(&workspace, name),
        Command::Play { seed, web, port } => {
            let arguments = simulation::play_arguments(seed.as_deref(), *web, *port);
            match project {
                Some(name) => project::run(&workspace, &name, &arguments),
                None => simulation::play(&workspace, exercise()?, &arguments),
            }
        }
        Command::Why { story } => match project {
            Some(name) => project::run(
                &workspace,
                &name,
                &simulation::why_arguments(story.as_deref()),
            ),
            None => simulation::why(&workspace, exercise()?, story.as_deref()),
        },
        Command::Replay(request) => match project {
            Some(name) => replay::project_command(&workspace, &name, request),
            None => replay::command(&workspace, exercise()?, request),
        },
    }
}
