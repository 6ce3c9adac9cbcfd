//! Implements `hint`, which reveals one more hint each time.

mod finding;
mod list;
mod selection;

use rules::catalogue::{self, Exercise, PublicTest, section_number};
use rules::spec::Criterion;

use self::list::{Hint, section_hints};
use crate::check::{self, FailedTest, Kind, Outcome};
use crate::course::LastGrade;
use crate::exit::{FINDINGS, Failure, SUCCESS};
use crate::lesson::{Lesson, Step};
use crate::terminal::{self, BOLD, FAINT, wrap};
use crate::workspace::Workspace;
use crate::{input, state};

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
        terminal::print(&reveal(workspace, exercise, &hints)?);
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
        Some(hint) if explains_itself => check::findings(exercise, &checked, false) + &hint,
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

/// Returns the next hint for the first failing test or story. If all pass, the hint is for the
/// first finding of the last grade.
pub fn reveal_for_outcome(
    workspace: &Workspace,
    exercise: &Exercise,
    outcome: &Outcome,
) -> Result<Option<String>, Failure> {
    if let Some(failure) = outcome.first_failure() {
        return reveal_for_test(workspace, exercise, failure);
    }
    if outcome.story_fails() {
        return reveal_for_story(workspace, exercise);
    }
    if outcome.is_success() {
        return reveal_for_grade(workspace, exercise);
    }
    Ok(None)
}

/// Returns the next hint of the handout's sections that the failing story is about.
fn reveal_for_story(workspace: &Workspace, exercise: &Exercise) -> Result<Option<String>, Failure> {
    let Some(story) = check::failing_story(workspace, exercise) else {
        return Ok(None);
    };
    let path = format!("stories/{}.story", story.name);
    let text = input::read_optional(&workspace.folder(exercise).join(path)).unwrap_or_default();
    let hints: Vec<Hint<'_>> = text
        .lines()
        .filter_map(|line| line.trim().strip_prefix("sections:"))
        .flat_map(str::split_whitespace)
        .flat_map(|section| section_hints(&exercise.spec, section))
        .collect();
    if hints.is_empty() {
        return Ok(None);
    }
    reveal(workspace, exercise, &hints).map(Some)
}

/// Returns the next hint for the first finding of the last grade.
pub fn reveal_for_grade(
    workspace: &Workspace,
    exercise: &Exercise,
) -> Result<Option<String>, Failure> {
    let Some(grade) = LastGrade::read(workspace, exercise) else {
        return Ok(None);
    };
    let Some(test) = grade.failed_test() else {
        return Ok(None);
    };
    if grade.findings.first().is_some_and(|it| it.kind == "todo") {
        return Ok(Some(
            "Replace the `todo!()` that the report names.\n".to_owned(),
        ));
    }

    let path = workspace
        .root()
        .join(catalogue::hints_path(&exercise.spec.package));
    let table = input::read_optional(&path)
        .and_then(|text| serde_json::from_str(&text).ok())
        .unwrap_or_default();
    let hints = finding::hints(&exercise.spec, &table, &grade, test);
    if hints.is_empty() {
        return Ok(None);
    }
    reveal(workspace, exercise, &hints).map(Some)
}

/// Explains why [`reveal_for_outcome`] has no hint, and what to do instead in `watch`.
pub fn why_none(outcome: &Outcome) -> &'static str {
    if outcome.is_success() {
        "All public tests pass. For a hint on a section of the handout: cargo xtask hint SECTION"
    } else if outcome.first_failure().is_some() {
        "No hint covers this failure. Press r to see where your code stopped."
    } else if outcome.story_fails() {
        "No hint covers this run. Press r to see it step by step."
    } else {
        "There is no hint until the error above is corrected."
    }
}

fn reveal_for_test(
    workspace: &Workspace,
    exercise: &Exercise,
    failed: &FailedTest,
) -> Result<Option<String>, Failure> {
    let FailedTest { test, cause, .. } = failed;
    let section = failed.section(exercise);
    let package = &exercise.spec.package;
    let lesson = Lesson::read(workspace, exercise);
    let step = lesson.step_of(test);
    let reading = what_to_read(package, test, section, step);
    let heading = match (cause.kind, section) {
        (Kind::Todo, _) if step.is_some() => {
            let place = cause.place.as_deref().unwrap_or("src/");
            return Ok(Some(format!(
                "Replace the `todo!()` in {place}.\n{reading}"
            )));
        }
        (_, None) => return Ok(None),
        (_, Some(heading)) => heading,
    };

    let mut hints = section_hints(&exercise.spec, heading);
    let given = workspace.given(exercise)?;
    // A test selects only among the hints of its own section.
    if section == test.section.as_deref()
        && let Some(numbers) = selection::hint_numbers(&given.packages[package].files, &test.name)
    {
        hints.retain(|hint| numbers.contains(&hint.number));
    }
    if hints.is_empty() {
        return Ok(Some(format!(
            "This test has no hint of its own.\n{reading}"
        )));
    }
    reveal(workspace, exercise, &hints).map(Some)
}

/// Names the lesson's step and the handout's section that a test belongs to.
fn what_to_read(
    package: &str,
    test: &PublicTest,
    section: Option<&str>,
    step: Option<&Step>,
) -> String {
    let mut text = String::new();
    if let Some(step) = step
        && step.runs(test)
    {
        text += &format!("  Lesson   {step}\n           {}\n", step.place);
    }
    if let Some(heading) = section {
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

/// Returns the `hints` up to the first that the student has not seen, and records that one as seen.
fn reveal(
    workspace: &Workspace,
    exercise: &Exercise,
    hints: &[Hint<'_>],
) -> Result<String, Failure> {
    let package = &exercise.spec.package;
    let progress = state::load(workspace.root())?.progress(package);
    let first_unseen = hints
        .iter()
        .position(|hint| !progress.has_seen_hint(hint.section(), hint.number));
    let shown = first_unseen.map_or(hints.len(), |index| index + 1);
    let Some(latest) = hints[..shown].last() else {
        return Ok(format!(
            "There are no hints. Read crates/{package}/README.md.\n"
        ));
    };
    let number = latest.section();
    let change = first_unseen.map(|_| progress.change_for_hint(number, latest.number));
    state::record(workspace.root(), package, change)?;

    let mut text = format!(
        "{BOLD}{package}{BOLD:#}, {}, hint {shown} of {}:\n",
        latest.criterion.passage,
        hints.len()
    );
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
