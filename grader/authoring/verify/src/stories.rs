//! Checks that each story passes on every correct solution, and breaks a guarantee on its mutant.

mod files;

use builds::report::{Check, ExerciseReport};
use builds::simulation::patches::mutant_names;
use builds::simulation::{SimulationError, Trial, Version, Workspace, write_if_changed};
use builds::under_test::{ExerciseUnderTest, PreparedMutant};
use course::SIMULATION;
use mutation::mutant::STORIES_FILE;
use spacetime::story::{FOLDER, Finding, Narration, Recording, main_finding};
use texts::handout::Handout;

use super::outcome::Outcome;

/// Checks the exercise's stories. If `write` is set, it updates outdated recordings and figures
/// instead of reporting them.
pub(super) fn check(exercise: &ExerciseUnderTest, write: bool) -> Outcome {
    with_simulation(exercise, |workspace, outcome| {
        check_correct_solutions(exercise, workspace, outcome)?;
        check_on_mutants(exercise, workspace, write, outcome)
    })
}

/// Updates the recordings and figures, without the longer runs on the correct solutions.
pub(super) fn record(exercise: &ExerciseUnderTest) -> Outcome {
    with_simulation(exercise, |workspace, outcome| {
        check_on_mutants(exercise, workspace, true, outcome)
    })
}

/// Builds the simulation and passes it to `work`, if the exercise has stories.
fn with_simulation(
    exercise: &ExerciseUnderTest,
    work: impl FnOnce(&Workspace<'_>, &mut Outcome) -> Result<(), SimulationError>,
) -> Outcome {
    let mut outcome = Outcome::default();
    if exercise.kit.exercise.version_folder().join(FOLDER).is_dir()
        && let Err(error) = build_simulation(exercise).and_then(|it| work(&it, &mut outcome))
    {
        report_error(&error, &mut outcome);
    }
    outcome
}

/// Records `error` as a failure of the machine or as a mistake in the exercise.
fn report_error(error: &SimulationError, outcome: &mut Outcome) {
    match error {
        SimulationError::Io(_) => {
            outcome.fault = Some(format!("cannot build or start the simulation: {error}"));
        }
        SimulationError::Write { .. } => outcome.fault = Some(error.to_string()),
        SimulationError::Rejected { .. } | SimulationError::Invalid(_) => {
            outcome.breach(Check::Agreement, FOLDER, error.to_string());
        }
    }
}

/// Plays all stories on the `mutants` that are not yet in `caught`, and adds those that fail one.
pub(super) fn add_rejected(
    exercise: &ExerciseUnderTest,
    mut mutants: Vec<&PreparedMutant>,
    caught: &mut Vec<String>,
    report: &mut ExerciseReport,
) {
    mutants.retain(|mutant| !caught.contains(&mutant.name));
    match rejected_by_stories(exercise, &mutants) {
        Ok(rejected) => caught.extend(rejected),
        // The exercise fails already, and the cause is probably among its breaches: a broken story,
        // or a mutant that does not compile.
        Err(SimulationError::Rejected { .. } | SimulationError::Invalid(_))
            if !report.breaches.is_empty() => {}
        Err(error) => report.fault = Some(format!("cannot run the stories: {error}")),
    }
}

fn rejected_by_stories(
    exercise: &ExerciseUnderTest,
    mutants: &[&PreparedMutant],
) -> Result<Vec<String>, SimulationError> {
    let mut rejected = Vec::new();
    if mutants.is_empty() || !exercise.kit.exercise.folder.join(FOLDER).is_dir() {
        return Ok(rejected);
    }
    let workspace = build_simulation(exercise)?;
    for mutant in mutants {
        let version = workspace.version(mutant.number, &mutant.files)?;
        if version.failure_of(Trial::Stories)?.is_some() {
            rejected.push(mutant.name.clone());
        }
    }
    Ok(rejected)
}

fn build_simulation(exercise: &ExerciseUnderTest) -> Result<Workspace<'_>, SimulationError> {
    let workspace = Workspace::open(&exercise.kit.exercise, &exercise.kit.work_folder)?;
    workspace.fold(|selector| exercise.fold_with_selector(selector))
}

/// Checks that the stories pass on the reference and on the correct variants.
fn check_correct_solutions(
    exercise: &ExerciseUnderTest,
    workspace: &Workspace<'_>,
    outcome: &mut Outcome,
) -> Result<(), SimulationError> {
    check_correct(&workspace.reference(), Check::Reference, "src", outcome)?;
    if let Some(leak) = workspace.reference().failure_of(Trial::CutLinks)? {
        let message = format!(
            "lets state cross a cut link; nodes that share their state must implement \
             `Playable::links`. {leak}"
        );
        outcome.breach(Check::Agreement, SIMULATION, message);
    }
    for variant in exercise.variants.iter().take(exercise.options.variants) {
        let version = workspace.version(variant.number, &variant.files)?;
        check_correct(&version, Check::Variants, &variant.file, outcome)?;
    }
    Ok(())
}

/// Checks that each story fails on its own mutant, and that both runs are recorded.
fn check_on_mutants(
    exercise: &ExerciseUnderTest,
    workspace: &Workspace<'_>,
    write: bool,
    outcome: &mut Outcome,
) -> Result<(), SimulationError> {
    let folder = &exercise.kit.exercise.folder;
    let runs = workspace.reference().record()?;
    let handout =
        Handout::read(&exercise.kit.exercise.handout_path()).map_err(SimulationError::invalid)?;
    let mut recordings = Vec::new();
    for (index, (narration, with_rule)) in runs.into_iter().enumerate() {
        let mutant = mutant_of(exercise, &narration.name).map_err(SimulationError::Invalid)?;
        let version = workspace.version(mutant.number, &mutant.files)?;
        let (_, without_rule) = version.record()?.swap_remove(index);
        let mut recording = Recording::default();
        recording.narration = narration;
        recording.with_rule = with_rule;
        recording.without_rule = without_rule;

        let story = &recording.narration.name;
        let file = format!("{FOLDER}/{story}.story");
        if let Some(problem) = problem_on_mutant(&recording) {
            let message = format!("on {}, {problem}", mutant.file);
            outcome.breach(Check::Mutants, &file, message);
        } else {
            outcome
                .observations
                .caught_publicly
                .push(mutant.name.clone());
            if let Some(failure) = version.failure_of(Trial::Buttons { story })? {
                let message = format!("must show how its hunt is won by clicks. {failure}");
                outcome.breach(Check::Agreement, &file, message);
            }
        }
        for selector in unused_selectors(&recording) {
            let message = format!(
                "`show: {selector}` selects nothing in either run; copy a part of an event's text \
                 from `cargo xtask play`"
            );
            outcome.breach(Check::Agreement, &file, message);
        }
        if let Some(problem) = problem_in_narration(&recording.narration, &handout) {
            outcome.breach(Check::Handout, file, problem);
        }
        recordings.push(recording);
    }

    // The stored recordings and the lesson's figures must match these runs.
    for (path, text) in files::derive(folder, &recordings).map_err(SimulationError::Invalid)? {
        if write {
            write_if_changed(&folder.join(path), text.as_bytes())?;
        } else if !formats::text::read(&folder.join(&path))
            .is_ok_and(|old| old.lines().eq(text.lines()))
        {
            let message = format!(
                "differs from what the stories show; run `cargo xtask verify {} --update`",
                exercise.name()
            );
            outcome.breach(Check::Agreement, path, message);
        }
    }
    Ok(())
}

/// Checks that a correct solution raises no false alarm, either in the stories or under random
/// moves.
fn check_correct(
    version: &Version,
    check: Check,
    culprit: &str,
    outcome: &mut Outcome,
) -> Result<(), SimulationError> {
    for (trial, what) in [
        (Trial::Stories, "a story"),
        (Trial::RandomMoves, "a run of random moves"),
    ] {
        if let Some(failure) = version.failure_of(trial)? {
            let message = format!("is correct, but fails {what}:\n{failure}");
            outcome.breach(check, culprit, message);
        }
    }
    Ok(())
}

fn mutant_of<'a>(
    exercise: &'a ExerciseUnderTest,
    story: &str,
) -> Result<&'a PreparedMutant, String> {
    let name = mutant_names(&exercise.kit.exercise)
        .map_err(|error| error.to_string())?
        .remove(story)
        .ok_or_else(|| {
            format!(
                "the story `{story}` has no mutant; add the line `{story}: MUTANT` to \
                 {STORIES_FILE}"
            )
        })?;
    let mutant = exercise.mutants.iter().find(|mutant| mutant.name == name);
    mutant.ok_or_else(|| {
        format!(
            "{STORIES_FILE} names the unknown mutant `{name}`; expected a patch in mutants/ that \
         applies, without its extension"
        )
    })
}

/// Says why the run without the rule fails to show the mistake, if it does.
fn problem_on_mutant(recording: &Recording) -> Option<String> {
    let mut findings = recording
        .without_rule
        .iter()
        .flat_map(|frame| &frame.findings);
    if let Some(end) = findings.find(|finding| finding.ends_the_run()) {
        return Some(format!("it does not reach its end. {end}"));
    }
    if main_finding(&recording.without_rule).is_some_and(Finding::is_broken_guarantee) {
        return None;
    }
    Some("it breaks no guarantee; continue the story until the mistake does damage".to_owned())
}

/// Returns the selectors of `show:` lines that add nothing to the picture of either run.
fn unused_selectors(recording: &Recording) -> Vec<&str> {
    let mut unused = Vec::new();
    for (index, scene) in recording.narration.scenes.iter().enumerate() {
        let frames = [&recording.without_rule, &recording.with_rule].map(|run| run.get(index));
        let highlights = frames.iter().flatten().flat_map(|frame| &frame.highlights);
        for (show, selector) in scene.shows.iter().enumerate() {
            if !highlights.clone().any(|it| it.show == show) {
                unused.push(selector.as_str());
            }
        }
    }
    unused
}

/// Returns a message if a text is missing, or if the story names a section that the handout lacks.
fn problem_in_narration(narration: &Narration, handout: &Handout) -> Option<String> {
    let mut texts = [&narration.title, &narration.mistake, &narration.rule]
        .into_iter()
        .chain(narration.scenes.iter().map(|scene| &scene.text));
    let has_question = narration
        .scenes
        .iter()
        .any(|scene| !scene.question.is_empty() && !scene.answer.is_empty());
    if texts.any(String::is_empty) || narration.sections.is_empty() || !has_question {
        return Some(
            "needs `title:`, `sections:`, `mistake:`, `rule:`, a text (`>`) for each scene, and a \
             question (`?`) with its answer (`!`)"
                .to_owned(),
        );
    }
    let unknown = narration
        .sections
        .iter()
        .find(|section| !handout.text.contains(&format!("# {section} ")))?;
    Some(format!(
        "names section {unknown}, which the handout does not have"
    ))
}

#[cfg(test)]
mod tests {
    use serde_json::json;
    use spacetime::story::{Finding, Frame, Recording};

    #[test]
    fn a_story_must_break_a_guarantee_on_its_mutant_and_reach_its_end() {
        let problem = |kinds: &[fn(String) -> Finding]| {
            let mut recording = Recording::default();
            let mut frame = Frame::default();
            frame.findings = kinds.iter().map(|kind| kind(String::new())).collect();
            recording.without_rule.push(frame);
            super::problem_on_mutant(&recording).unwrap_or_default()
        };
        let broken = |guarantee| Finding::Broken {
            guarantee,
            details: String::new(),
        };
        assert_eq!(problem(&[Finding::Unmet, broken]), "");
        assert!(problem(&[]).contains("breaks no guarantee"));
        assert!(problem(&[Finding::Unmet]).contains("breaks no guarantee"));
        assert!(problem(&[Finding::Stalled]).contains("The plot stalls"));
        assert!(problem(&[broken, Finding::Panicked]).contains("does not reach its end"));
    }

    #[test]
    fn a_selector_must_select_something_in_one_of_the_runs() {
        let highlight = json!({"show": 1, "from": 0, "to": 1, "fate": "lost", "label": "vote"});
        let scene = json!({"text": "", "shows": ["1 > 2: vtoe", "1 > 2: vote"]});
        let frame = json!({"events": [], "nodes": [], "highlights": [highlight]});
        let mut recording = Recording::default();
        recording.narration.scenes = vec![serde_json::from_value(scene).unwrap()];
        recording.with_rule = vec![serde_json::from_value(frame).unwrap()];
        assert_eq!(super::unused_selectors(&recording), ["1 > 2: vtoe"]);
    }

    #[test]
    fn a_file_that_cannot_be_written_is_not_blamed_on_the_exercise() {
        let folder = tempfile::tempdir().unwrap();
        let error = super::write_if_changed(folder.path(), b"text").unwrap_err();
        let mut outcome = super::Outcome::default();
        super::report_error(&error, &mut outcome);
        assert_eq!(outcome.breaches, []);
        assert!(outcome.fault.unwrap().starts_with("cannot write"));
    }
}
