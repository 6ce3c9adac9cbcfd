//! Implements `hint`, which reveals one more hint each time.

mod selection;

use rules::catalogue::{Exercise, PublicTest, section_number};
use rules::spec::{Criterion, Spec};

use crate::check::{self, FailedTest, Kind, Outcome};
use crate::exit::{FINDINGS, Failure, SUCCESS};
use crate::lesson::{Lesson, Step};
use crate::terminal::{self, BOLD, FAINT, wrap};
use crate::workspace::Workspace;
use crate::{course, state};

/// Resolves the arguments to an exercise and an optional section. If the first one is not an
/// exercise, they may together name a criterion of the current exercise.
pub fn resolve_arguments<'a>(
    workspace: &'a Workspace,
    first: Option<&str>,
    rest: Option<&str>,
) -> Result<(&'a Exercise, Option<String>), Failure> {
    let state = state::load(workspace.root())?;
    if first.is_some_and(|name| workspace.find_exercise(name).is_none()) {
        let words: Vec<&str> = first.into_iter().chain(rest).collect();
        let current = workspace.choose(None, &state)?;
        let criterion = words.join(" ");
        if heading_of(current, &criterion).is_ok() {
            return Ok((current, Some(criterion)));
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
        let heading = heading_of(exercise, wanted)?;
        let hints = section_hints(&exercise.spec, heading);
        terminal::print(&reveal(workspace, exercise, heading, &hints)?);
        return Ok(SUCCESS);
    }

    // Without a section, run the tests to find out where the student is stuck.
    let checked = check::run(workspace, exercise, &|| false)?;
    let outcome = &checked.outcome;
    check::record(workspace, exercise, outcome)?;
    if !matches!(outcome, Outcome::Tested { .. }) {
        terminal::print(&check::report(workspace, exercise, &checked, false));
        return Ok(FINDINGS);
    }

    let explains_itself = match outcome.first_failure() {
        Some(failure) => failure.cause.kind == Kind::PanicOrHang,
        None => outcome.story_fails(),
    };
    terminal::print(&match reveal_for_outcome(workspace, exercise, outcome)? {
        Some(hint) => hint,
        None if explains_itself => check::findings(exercise, &checked, false),
        None => format!(
            "{}\n{}\n",
            check::summary(exercise, outcome),
            list_sections(exercise)
        ),
    });
    Ok(SUCCESS)
}

/// Returns the next hint for the first failing test. If all public tests pass, the hint is for the
/// first criterion that lost points in the last grade.
pub fn reveal_for_outcome(
    workspace: &Workspace,
    exercise: &Exercise,
    outcome: &Outcome,
) -> Result<Option<String>, Failure> {
    if let Some(failure) = outcome.first_failure() {
        return reveal_for_test(workspace, exercise, failure);
    }
    if outcome.is_success()
        && let Some(criterion) = course::failed_criterion(workspace, exercise)
    {
        let mut hints = section_hints(&exercise.spec, &criterion.passage);
        hints.retain(|hint| criterion.hints.iter().any(|text| text == hint.text));
        return reveal(workspace, exercise, &criterion.passage, &hints).map(Some);
    }
    Ok(None)
}

/// Explains why [`reveal_for_outcome`] has no hint, and what to do instead in `watch`.
pub fn why_none(outcome: &Outcome) -> &'static str {
    if outcome.is_success() {
        "All public tests pass. For a hint on a section of the handout: cargo xtask hint SECTION"
    } else if outcome.first_failure().is_some() {
        "No hint covers this failure. Press r to see where your code stopped."
    } else if outcome.story_fails() {
        "Stories have no hints. Press r to see the failing run step by step."
    } else {
        "There is no hint until the error above is corrected."
    }
}

fn reveal_for_test(
    workspace: &Workspace,
    exercise: &Exercise,
    FailedTest { test, cause, .. }: &FailedTest,
) -> Result<Option<String>, Failure> {
    let package = &exercise.spec.package;
    let lesson = Lesson::read(workspace, exercise);
    let step = lesson.step_of(test);
    let reading = what_to_read(package, test, step);
    let heading = match (cause.kind, &test.section) {
        (Kind::Todo, _) if step.is_some() => {
            let place = cause.place.as_deref().unwrap_or("src/");
            return Ok(Some(format!(
                "Replace the `todo!()` in {place}.\n{reading}"
            )));
        }
        // The hints are about the rules of a section, and such a failure belongs to none.
        (Kind::PanicOrHang, _) | (_, None) => return Ok(None),
        (_, Some(heading)) => heading,
    };

    let mut hints = section_hints(&exercise.spec, heading);
    let given = workspace.given(exercise)?;
    if let Some(numbers) = selection::hint_numbers(&given.packages[package].files, &test.name) {
        hints.retain(|hint| numbers.contains(&hint.number));
    }
    if hints.is_empty() {
        return Ok(Some(format!(
            "This test has no hint of its own.\n{reading}"
        )));
    }
    reveal(workspace, exercise, heading, &hints).map(Some)
}

/// Names the lesson's step and the handout's section that a test belongs to.
fn what_to_read(package: &str, test: &PublicTest, step: Option<&Step>) -> String {
    let mut text = String::new();
    if let Some(step) = step
        && step.runs(test)
    {
        text += &format!("  Lesson   {step}\n           {}\n", step.place);
    }
    if let Some(heading) = &test.section {
        text += &format!("  Handout  {heading}\n           crates/{package}/README.md\n");
    }
    text
}

/// Finds the handout's heading for a section number, a heading or a criterion's name.
fn heading_of<'a>(exercise: &'a Exercise, wanted: &str) -> Result<&'a str, Failure> {
    let is_wanted = |criterion: &&Criterion| {
        section_number(&criterion.passage) == section_number(wanted)
            || criterion.name.eq_ignore_ascii_case(wanted)
    };
    let criterion = exercise
        .spec
        .criteria
        .iter()
        .find(is_wanted)
        .ok_or_else(|| {
            let package = &exercise.spec.package;
            Failure::usage(format!(
                "{package} has no hints for `{wanted}`\n{}",
                list_sections(exercise)
            ))
        })?;
    Ok(&criterion.passage)
}

fn list_sections(exercise: &Exercise) -> String {
    let rows: String = exercise
        .spec
        .criteria
        .iter()
        .map(|criterion| {
            let number = section_number(&criterion.passage);
            format!("\n  {number:<5} {}", criterion.name)
        })
        .collect();
    format!(
        "Name a section: cargo xtask hint {} SECTION{rows}",
        exercise.spec.package
    )
}

struct Hint<'a> {
    /// The hint's position among those of its section, counted from 1.
    number: usize,
    text: &'a str,
}

fn section_hints<'a>(spec: &'a Spec, heading: &str) -> Vec<Hint<'a>> {
    spec.criteria
        .iter()
        .filter(|criterion| section_number(&criterion.passage) == section_number(heading))
        .flat_map(|criterion| &criterion.hints)
        .zip(1..)
        .map(|(text, number)| Hint { number, text })
        .collect()
}

/// Returns the `hints` up to the first that the student has not seen, and records that one as seen.
fn reveal(
    workspace: &Workspace,
    exercise: &Exercise,
    heading: &str,
    hints: &[Hint<'_>],
) -> Result<String, Failure> {
    let package = &exercise.spec.package;
    let number = section_number(heading);
    let progress = state::load(workspace.root())?.progress(package);
    let first_unseen = hints
        .iter()
        .position(|hint| !progress.has_seen_hint(number, hint.number));
    let change = first_unseen.map(|index| progress.change_for_hint(number, hints[index].number));
    state::record(workspace.root(), package, change)?;

    let shown = first_unseen.map_or(hints.len(), |index| index + 1);
    let mut text = format!("{BOLD}{package}{BOLD:#}, {heading}");
    if shown > 0 {
        text += &format!(", hint {shown} of {}", hints.len());
    }
    text += ":\n";
    for (place, hint) in (1..=shown).zip(hints) {
        let style = if place == shown {
            anstyle::Style::new()
        } else {
            FAINT
        };
        text += &format!(
            "{style}  {place}. {}{style:#}\n",
            wrap(hint.text, "     ").trim()
        );
    }
    if shown == hints.len() {
        text += &format!(
            "There are no more hints. Read section {number} of crates/{package}/README.md.\n"
        );
    }
    Ok(text)
}
