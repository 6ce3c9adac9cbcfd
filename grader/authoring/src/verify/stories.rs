//! Checks that each story passes on every correct solution, and breaks a guarantee on its mutant.

mod files;

use std::error::Error;

use spacetime::story::{FOLDER, Finding, Recording, main_finding};

use super::outcome::Outcome;
use crate::handout::Handout;
use crate::mutant::STORIES_FILE;
use crate::report::{Breach, ExerciseReport, Law};
use crate::simulation::patches::mutant_names;
use crate::simulation::{Version, Workspace, write_if_changed};
use crate::under_test::{ExerciseUnderTest, PreparedMutant};
use verdict::course::SIMULATION;

/// Checks the exercise's stories. If `write` is set, it updates outdated recordings and figures
/// instead of reporting them.
pub(super) fn check(exercise: &ExerciseUnderTest, write: bool) -> Outcome {
    let mut outcome = Outcome::default();
    if exercise.kit.exercise.folder.join(FOLDER).is_dir()
        && let Err(error) = check_all(exercise, write, &mut outcome)
    {
        if error.is::<std::io::Error>() {
            outcome.fault = Some(format!("cannot build or start the simulation: {error}"));
        } else {
            outcome
                .breaches
                .push(Breach::new(Law::Agreement, FOLDER, error.to_string()));
        }
    }
    outcome
}

/// Plays all stories on the `mutants` that are not yet in `seen`, and adds those that fail one.
pub(super) fn add_rejected(
    exercise: &ExerciseUnderTest,
    mut mutants: Vec<&PreparedMutant>,
    seen: &mut Vec<String>,
    report: &mut ExerciseReport,
) {
    mutants.retain(|mutant| !seen.contains(&mutant.name));
    match rejected(exercise, &mutants) {
        Ok(rejected) => seen.extend(rejected),
        // `check` has already reported this error as a breach.
        Err(_) if !report.breaches.is_empty() => {}
        Err(error) => report.fault = Some(format!("cannot run the stories: {error}")),
    }
}

fn rejected(
    exercise: &ExerciseUnderTest,
    mutants: &[&PreparedMutant],
) -> Result<Vec<String>, Box<dyn Error>> {
    let mut rejected = Vec::new();
    if mutants.is_empty() || !exercise.kit.exercise.folder.join(FOLDER).is_dir() {
        return Ok(rejected);
    }
    let workspace = open(exercise)?;
    for mutant in mutants {
        let version = workspace.version(mutant.number, &mutant.files)?;
        if version.failure_of("test", &[])?.is_some() {
            rejected.push(mutant.name.clone());
        }
    }
    Ok(rejected)
}

fn open(exercise: &ExerciseUnderTest) -> Result<Workspace<'_>, Box<dyn Error>> {
    let workspace = Workspace::open(&exercise.kit.exercise, &exercise.kit.work_folder)?;
    workspace.fold(|selector| exercise.fold_with_selector(selector))
}

fn check_all(
    exercise: &ExerciseUnderTest,
    write: bool,
    outcome: &mut Outcome,
) -> Result<(), Box<dyn Error>> {
    let folder = &exercise.kit.exercise.folder;
    let workspace = open(exercise)?;
    let version = |it: &PreparedMutant| workspace.version(it.number, &it.files);

    // The stories must pass on the reference and on the correct variants.
    let runs = workspace.reference().record()?;
    check_correct(&workspace.reference(), Law::Reference, "src", outcome)?;
    if let Some(leak) = workspace.reference().failure_of("cuts", &[])? {
        let message = format!(
            "lets state cross a cut link; nodes that share their state must implement \
             `Playable::links`. {leak}"
        );
        outcome
            .breaches
            .push(Breach::new(Law::Agreement, SIMULATION, message));
    }
    for variant in exercise.variants.iter().take(exercise.options.variants) {
        check_correct(&version(variant)?, Law::Variants, &variant.file, outcome)?;
    }

    // Each story must fail on its own mutant. Record both runs.
    let handout = Handout::read(&exercise.kit.exercise.handout_path())?;
    let mut recordings = Vec::new();
    for (index, (narration, with_rule)) in runs.into_iter().enumerate() {
        let mutant = mutant_of(exercise, &narration.name)?;
        let mut recording = Recording::default();
        let mistaken = version(mutant)?;
        recording.without_rule = mistaken.record()?.swap_remove(index).1;
        (recording.narration, recording.with_rule) = (narration, with_rule);
        let file = format!("{FOLDER}/{}.story", recording.narration.name);
        match fault_on_mutant(&recording) {
            Some(fault) => outcome.breaches.push(Breach::new(
                Law::Mutants,
                &file,
                format!("on {}, {fault}", mutant.file),
            )),
            None => {
                outcome
                    .observations
                    .caught_publicly
                    .push(mutant.name.clone());
                if let Some(fault) = mistaken.failure_of("buttons", &[&recording.narration.name])? {
                    let message = format!("must show how its hunt is won by clicks. {fault}");
                    outcome
                        .breaches
                        .push(Breach::new(Law::Agreement, &file, message));
                }
            }
        }
        let fault = fault_in_texts(&recording, &handout);
        outcome
            .breaches
            .extend(fault.map(|fault| Breach::new(Law::Handout, file, fault)));
        recordings.push(recording);
    }

    // The stored recordings and the lesson's figures must match these runs.
    for (path, text) in files::derive(folder, &recordings)? {
        if write {
            write_if_changed(&folder.join(path), text.as_bytes())?;
        } else if !rules::text::read(&folder.join(&path))
            .is_ok_and(|old| old.lines().eq(text.lines()))
        {
            let message = format!(
                "differs from what the stories show; run `cargo xtask mutants {} --public --write`",
                exercise.name()
            );
            outcome
                .breaches
                .push(Breach::new(Law::Agreement, path, message));
        }
    }
    Ok(())
}

/// Checks that a correct solution raises no false alarm, either in the stories or under random
/// moves.
fn check_correct(
    version: &Version,
    law: Law,
    culprit: &str,
    outcome: &mut Outcome,
) -> Result<(), Box<dyn Error>> {
    for (command, what) in [("test", "a story"), ("random", "a run of random moves")] {
        let failure = version.failure_of(command, &[])?;
        outcome.breaches.extend(failure.map(|report| {
            Breach::new(
                law,
                culprit,
                format!("is correct, but fails {what}:\n{report}"),
            )
        }));
    }
    Ok(())
}

fn mutant_of<'a>(
    exercise: &'a ExerciseUnderTest,
    story: &str,
) -> Result<&'a PreparedMutant, String> {
    let name = mutant_names(&exercise.kit.exercise)
        .remove(story)
        .ok_or_else(|| {
            format!(
                "the story `{story}` has no mutant; add the line `{story}: MUTANT` to \
                 {STORIES_FILE}"
            )
        })?;
    let mutant = exercise.mutants.iter().find(|mutant| mutant.name == name);
    mutant.ok_or_else(|| format!(
        "{STORIES_FILE} names the unknown mutant `{name}`; expected a file in mutants/, without \
         its extension"))
}

fn fault_on_mutant(recording: &Recording) -> Option<String> {
    let mut findings = recording
        .without_rule
        .iter()
        .flat_map(|frame| &frame.findings);
    if let Some(end) = findings.find(|finding| finding.ends_the_run()) {
        return Some(format!("it does not reach its end. {end}"));
    }
    let is_broken = main_finding(&recording.without_rule).is_some_and(Finding::is_broken_guarantee);
    (!is_broken).then(|| {
        "it breaks no guarantee; continue the story until the mistake does damage".to_owned()
    })
}

fn fault_in_texts(Recording { narration, .. }: &Recording, handout: &Handout) -> Option<String> {
    let mut texts = [&narration.title, &narration.mistake, &narration.rule]
        .into_iter()
        .chain(narration.scenes.iter().map(|it| &it.text));
    let asks = narration
        .scenes
        .iter()
        .any(|it| !it.question.is_empty() && !it.answer.is_empty());
    if texts.any(String::is_empty) || narration.sections.is_empty() || !asks {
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
    use spacetime::story::{Finding, Frame, Recording};

    #[test]
    fn a_story_must_break_a_guarantee_on_its_mutant_and_reach_its_end() {
        let fault = |kinds: &[fn(String) -> Finding]| {
            let mut recording = Recording::default();
            let mut frame = Frame::default();
            frame.findings = kinds.iter().map(|kind| kind(String::new())).collect();
            recording.without_rule.push(frame);
            super::fault_on_mutant(&recording).unwrap_or_default()
        };
        assert_eq!(fault(&[Finding::Unmet, Finding::Broken]), "");
        assert!(fault(&[]).contains("breaks no guarantee"));
        assert!(fault(&[Finding::Unmet]).contains("breaks no guarantee"));
        assert!(fault(&[Finding::Stalled]).contains("The plot stalls"));
        assert!(fault(&[Finding::Broken, Finding::Panicked]).contains("does not reach its end"));
    }
}
