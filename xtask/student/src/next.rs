//! Implements `next`, which selects the exercise that other commands use by default.

use formats::catalogue::Exercise;

use crate::exit::{Failure, SUCCESS};
use crate::route;
use crate::state::{self, State};
use crate::terminal::{self, BOLD, wrap};
use crate::workspace::Workspace;

pub fn command(workspace: &Workspace, chosen: Option<&Exercise>) -> Result<u8, Failure> {
    let state = state::load(workspace.root())?;
    let Some(exercise) = chosen.or_else(|| workspace.next(&state)) else {
        terminal::print(&at_the_end(workspace));
        return Ok(SUCCESS);
    };
    let package = &exercise.spec.package;
    let text = format!(
        "{BOLD}{}{BOLD:#}\n{}",
        exercise.spec.title,
        describe(workspace, exercise, &state)
    );
    let route = route::overview(workspace, &state);
    let gap = if route.is_empty() { "" } else { "\n" };
    let verb = if workspace.is_learners() && workspace.is_ready(exercise, &state) {
        "grade"
    } else {
        "check"
    };
    terminal::print(&format!(
        "{route}{gap}{text}\n    cargo xtask {verb} {package}\n"
    ));
    state::record(workspace.root(), package, None)?;
    Ok(SUCCESS)
}

/// Says how to go on once every exercise of the workspace is done.
pub fn at_the_end(workspace: &Workspace) -> String {
    let finished = "You have finished every exercise of this workspace.";
    let core: Vec<_> = workspace.absent_core().collect();
    if let Some(first) = core.first() {
        let text = format!(
            "{finished} The core has {} more, and this command adds the first of them:",
            core.len()
        );
        format!(
            "{}    cargo xtask next {}\n",
            wrap(&text, ""),
            first.package
        )
    } else if workspace.absent_exercises().next().is_some() {
        wrap(
            &format!("{finished} `cargo xtask list` shows the others."),
            "",
        )
    } else {
        wrap(finished, "")
    }
}

/// Lists how long the exercise takes, what to read for it, and what it builds on.
pub fn describe(workspace: &Workspace, exercise: &Exercise, state: &State) -> String {
    let package = &exercise.spec.package;
    let mut text = String::new();
    let placement = workspace.placement(exercise);
    if let Some(part) = placement.and_then(|placement| placement.part.as_ref()) {
        let kind = if workspace.is_elective(exercise) {
            "elective"
        } else {
            "core"
        };
        text += &format!("  Part     {part} ({kind})\n");
    }
    text += &format!(
        "  Time     {} (estimated)\n",
        workspace.working_time(exercise)
    );
    for chapter in workspace.outline().chapters_before(package) {
        text += &format!("  First    {}\n", chapter.path());
    }
    if workspace.has_lesson(exercise) {
        text += &format!("  Lesson   crates/{package}/LESSON.md\n");
    }
    text += &format!("  Handout  crates/{package}/README.md\n");
    for chapter in workspace.outline().chapters_after(package) {
        text += &format!("  Then     {}\n", chapter.path());
    }

    let mut unfinished = placement
        .map(|placement| placement.prerequisites.clone())
        .unwrap_or_default();
    unfinished.retain(|name| match workspace.find_exercise(name) {
        Some(earlier) => !workspace.is_done(earlier, state),
        None => workspace.find_absent(name).is_some(),
    });
    if !unfinished.is_empty() {
        text += &wrap(
            &format!(
                "It builds on {}, which you have not finished.",
                unfinished.join(" and ")
            ),
            "",
        );
    }
    for earlier in unfinished
        .iter()
        .filter_map(|name| workspace.find_exercise(name))
    {
        if workspace.is_learners() && workspace.is_ready(earlier, state) {
            let name = &earlier.spec.package;
            text += &format!("{name} only lacks a passing grade: cargo xtask grade {name}\n");
        }
    }
    text
}
