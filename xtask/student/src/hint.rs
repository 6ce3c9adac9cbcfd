//! Implements `hint`. It begins with what is known about the failure, and only then reveals one
//! more of the handout's hints, which cannot know the student's code.

mod list;
mod selection;

use formats::catalogue::{self, Exercise, section_number};
use formats::spec::Criterion;

use self::list::{Hint, section_hints};
use crate::check::evidence::{self, MAX_LISTED};
use crate::check::{self, FailedTest, Kind, LastCheck, Outcome, suspects};
use crate::course::{Finding, LastGrade};
use crate::exit::{FINDINGS, Failure, SUCCESS};
use crate::history::History;
use crate::lesson::Lesson;
use crate::terminal::{self, BOLD, FAINT, wrap};
use crate::workspace::Workspace;
use crate::{input, sources, state};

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

    // Without a section, the hint is for the last report on this code: a check's, or a grade's.
    let package = &exercise.spec.package;
    let last_check = LastCheck::load(workspace, exercise);
    if last_check.is_none()
        && current_grade(workspace, exercise)?.is_some()
        && let Some(hint) = reveal_for_grade(workspace, exercise)?
    {
        terminal::print(&hint);
        return Ok(SUCCESS);
    }
    let (checked, outcome) = match last_check {
        Some(last) => {
            state::record(workspace.root(), package, None)?;
            terminal::print(&check::reminder(&last.exercise, &last.outcome));
            (last.exercise, last.outcome)
        }
        None => {
            let outcome = check::run_and_print(workspace, exercise, false)?;
            (exercise.clone(), outcome)
        }
    };
    if !matches!(outcome, Outcome::Tested { .. }) {
        terminal::print(&format!(
            "There is no hint until `cargo xtask check {package}` can run the tests.\n"
        ));
        return Ok(FINDINGS);
    }

    match reveal_for_outcome(workspace, &checked, &outcome)? {
        Some(hint) => terminal::print(&format!("\n{hint}")),
        None if outcome.is_success() => terminal::print(&format!("{}\n", list_sections(exercise))),
        None => terminal::print(&wrap(why_none(&outcome), "")),
    }
    Ok(SUCCESS)
}

/// Returns the last grade, if it has lost points and the code has not changed since.
fn current_grade(workspace: &Workspace, exercise: &Exercise) -> Result<Option<LastGrade>, Failure> {
    let grade = LastGrade::with_losses(workspace, exercise, &state::load(workspace.root())?);
    Ok(grade.filter(|grade| grade.is_current))
}

/// Returns the next hint for the first failing test or run. If all pass, the hint is for the
/// first finding of the last grade.
pub fn reveal_for_outcome(
    workspace: &Workspace,
    exercise: &Exercise,
    outcome: &Outcome,
) -> Result<Option<String>, Failure> {
    if outcome.is_success() {
        return reveal_for_grade(workspace, exercise);
    }
    if let Some(mistakes) = current_grade(workspace, exercise)?
        .as_ref()
        .and_then(known_mistakes)
    {
        return Ok(Some(mistakes));
    }
    if outcome.first_failure().is_some() {
        return reveal_for_test(workspace, exercise, outcome.failures()).map(Some);
    }
    let Some(run) = outcome.failed_run() else {
        return Ok(None);
    };
    let hints = selection::for_run(exercise, &workspace.folder(exercise), run);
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
    let package = &exercise.spec.package;
    let library = sources::library(&workspace.folder(exercise))?.unwrap_or_default();
    let history = History::load(workspace, exercise);
    let mut text = match history.changes_since_pass(&catalogue::test_key(test), &library) {
        Some(changes) => evidence::describe_changes("The hidden test", package, &changes),
        None => String::new(),
    };

    let first = &grade.findings[0];
    if first.kind == "todo" {
        text = "Replace the `todo!()` that the report names.\n".to_owned();
    } else if first.kind == "panic" || first.kind == "hang" {
        text += &first.describe();
    } else if let Some(mistakes) = known_mistakes(&grade) {
        text += &mistakes;
    } else {
        let table = input::read_optional(&workspace.root().join(catalogue::hints_path(package)))
            .and_then(|text| serde_json::from_str(&text).ok())
            .unwrap_or_default();
        let hints = selection::for_hidden_test(exercise, &table, &grade, test);
        text += &reveal(workspace, exercise, &hints.unwrap_or_default())?;
    }
    Ok(Some(text))
}

/// Describes the known mistakes that the grade has recognised, if there are any.
fn known_mistakes(grade: &LastGrade) -> Option<String> {
    let text: String = grade.known_mistakes().map(Finding::describe).collect();
    (!text.is_empty()).then_some(text)
}

/// Explains why [`reveal_for_outcome`] has no hint, and what to do instead.
pub fn why_none(outcome: &Outcome) -> &'static str {
    if outcome.is_success() {
        "All public tests pass. For a hint on a section of the handout: cargo xtask hint SECTION"
    } else if matches!(outcome, Outcome::Tested { .. }) {
        "No test fails. Only the lines that the grader would refuse are left to change."
    } else {
        "There is no hint until the error above is corrected."
    }
}

/// Returns the functions to look at and the next hint, for the first of the `failed` tests.
fn reveal_for_test(
    workspace: &Workspace,
    exercise: &Exercise,
    failed: &[FailedTest],
) -> Result<String, Failure> {
    let first = &failed[0];
    let package = &exercise.spec.package;
    let given = workspace.given(exercise)?;
    let hints = selection::for_public_test(exercise, &given.packages[package].files, first);
    let lesson = Lesson::read(workspace, exercise);
    Ok(match (first.cause.kind, lesson.step_of(&first.test)) {
        (Kind::Todo, Some(step)) => {
            let place = first.cause.place.as_deref().unwrap_or("src/");
            let mut text = format!("Replace the `todo!()` in {place}.\n");
            text += &format!("  Lesson   {step}\n           {}\n", step.place);
            if let Some(heading) = first.section(exercise) {
                text += &format!("  Handout  {heading}\n           crates/{package}/README.md\n");
            }
            text
        }
        (Kind::Todo, None) => reveal(workspace, exercise, &hints)?,
        (Kind::Panic | Kind::Hang, _) => {
            let start = match first.changes.as_deref() {
                Some([_, ..]) => "what you have changed",
                _ => "where your code has stopped",
            };
            let advice = format!(
                "No rule of the handout explains a panic or a hang, so start from {start}. To see \
                 the output and a longer backtrace, use `replay`, which is the key r in `watch`."
            );
            wrap(&advice, "") + &narrow_down(workspace, exercise, failed)
        }
        (Kind::Assertion, _) => {
            narrow_down(workspace, exercise, failed) + &reveal(workspace, exercise, &hints)?
        }
    })
}

/// Names the functions that are most worth reading, unless the failure's few changes do so already.
fn narrow_down(workspace: &Workspace, exercise: &Exercise, failed: &[FailedTest]) -> String {
    let changes = failed[0].changes.as_deref().unwrap_or_default();
    if (1..=MAX_LISTED).contains(&changes.len()) {
        return String::new();
    }
    let mut ranked = suspects::rank(workspace, exercise, failed).unwrap_or_default();
    if !changes.is_empty() {
        ranked.retain(|it| changes.iter().any(|change| change.name == it.name));
    }
    if ranked.is_empty() {
        return String::new();
    }
    let introduction = "The failing and the passing tests suggest reading these first:";
    wrap(introduction, "") + &evidence::list(&exercise.spec.package, &ranked)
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
            "There are no hints for this. Read crates/{package}/README.md.\n"
        ));
    };
    let number = latest.section();
    let change = first_unseen.map(|_| progress.change_for_hint(number, latest.number));
    state::record(workspace.root(), package, change)?;

    let mut text = format!(
        "{BOLD}{package}{BOLD:#}, {}, hint {shown} of {}. Things to check:\n",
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
            "There are no more hints for section {number} of crates/{package}/README.md.\n"
        );
    }
    Ok(text)
}
