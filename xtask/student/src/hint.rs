//! `hint`: one more hint at each call.

use rules::catalogue::{Exercise, section_number};
use rules::spec::Criterion;

use crate::check;
use crate::exit::{FINDINGS, Failure, SUCCESS};
use crate::state;
use crate::terminal::{self, BOLD, FAINT, wrap};
use crate::workspace::Workspace;

/// The exercise and the section that the arguments mean. Without an exercise, they may be the words of a criterion.
pub fn subject<'a>(
    workspace: &'a Workspace,
    first: Option<&str>,
    rest: Option<&str>,
) -> Result<(&'a Exercise, Option<String>), Failure> {
    let state = state::load(workspace.root())?;
    if first.is_some_and(|name| workspace.named(name).is_none()) {
        let words: Vec<&str> = first.into_iter().chain(rest).collect();
        let (usual, criterion) = (workspace.choose(None, &state)?, words.join(" "));
        if heading_of(usual, &criterion).is_ok() {
            return Ok((usual, Some(criterion)));
        }
    }
    Ok((workspace.choose(first, &state)?, rest.map(str::to_owned)))
}

pub fn command(
    workspace: &Workspace,
    exercise: &Exercise,
    wanted: Option<&str>,
) -> Result<u8, Failure> {
    if let Some(wanted) = wanted {
        return show(workspace, exercise, heading_of(exercise, wanted)?);
    }
    let checked = check::run(workspace, exercise, &|| false)?;
    check::record(workspace, exercise, &checked.outcome)?;
    for_outcome(workspace, exercise, &checked)
}

/// The next hint of the section that the first failing test checks.
pub fn for_outcome(
    workspace: &Workspace,
    exercise: &Exercise,
    checked: &check::Checked,
) -> Result<u8, Failure> {
    let outcome = &checked.outcome;
    let failure = outcome.first_failure();
    let story_fails = outcome.story_fails();
    if failure.map_or(story_fails, |it| it.cause.kind == check::Kind::PanicOrHang) {
        // The hints are about the rules of a section, and this failure belongs to none.
        terminal::print(&check::findings(exercise, checked, false));
        return Ok(SUCCESS);
    }
    if let Some(heading) = failure.and_then(|it| it.test.section.as_deref()) {
        return show(workspace, exercise, heading);
    }
    if !matches!(outcome, check::Outcome::Tested { .. }) {
        terminal::print(&check::report(workspace, exercise, checked, false));
        return Ok(FINDINGS);
    }
    let summary = check::summary(exercise, outcome);
    terminal::print(&format!("{summary}\n{}\n", sections(exercise)));
    Ok(SUCCESS)
}

/// The heading that a section number, a heading or the name of a criterion stands for.
fn heading_of<'a>(exercise: &'a Exercise, wanted: &str) -> Result<&'a str, Failure> {
    let is_wanted = |row: &&Criterion| {
        section_number(&row.passage) == section_number(wanted)
            || row.name.eq_ignore_ascii_case(wanted)
    };
    let row = exercise
        .spec
        .criteria
        .iter()
        .find(is_wanted)
        .ok_or_else(|| {
            let package = &exercise.spec.package;
            Failure::usage(format!(
                "{package} has no hints for `{wanted}`\n{}",
                sections(exercise)
            ))
        })?;
    Ok(&row.passage)
}

fn sections(exercise: &Exercise) -> String {
    let rows = exercise.spec.criteria.iter();
    let rows: String = rows
        .map(|row| format!("\n  {:<5} {}", section_number(&row.passage), row.name))
        .collect();
    format!(
        "Name a section: cargo xtask hint {} SECTION{rows}",
        exercise.spec.package
    )
}

/// Prints the hints that were shown before, and one more.
fn show(workspace: &Workspace, exercise: &Exercise, heading: &str) -> Result<u8, Failure> {
    let (package, number) = (&exercise.spec.package, section_number(heading));
    let rows = exercise.spec.criteria.iter();
    let rows = rows.filter(|row| section_number(&row.passage) == number);
    let hints: Vec<&String> = rows.flat_map(|row| &row.hints).collect();
    let counts = state::load(workspace.root())?.of(package).hints;
    let before = counts.get(number).copied().unwrap_or(0);
    let shown = before.saturating_add(1).min(hints.len());
    let count = state::Change::Hints([(number.to_owned(), shown)].into());
    state::record(workspace.root(), package, (shown > before).then_some(count))?;
    let mut text = format!("{BOLD}{package}{BOLD:#}, {heading}");
    if shown > 0 {
        text += &format!(", hint {shown} of {}", hints.len());
    }
    text += ":\n";
    for (place, hint) in (1..=shown).zip(&hints) {
        let style = if place == shown {
            anstyle::Style::new()
        } else {
            FAINT
        };
        text += &format!(
            "{style}  {place}. {}{style:#}\n",
            wrap(hint, "     ").trim()
        );
    }
    if shown == hints.len() {
        text += &format!(
            "There are no more hints. Read section {number} of crates/{package}/README.md.\n"
        );
    }
    terminal::print(&text);
    Ok(SUCCESS)
}
