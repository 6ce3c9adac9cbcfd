//! Generates the manual's table of rejected and surviving mutants.

use course::Exercise;
use mutation::mutant::{SURVIVORS_FILE, Survivor, SurvivorKind};
use serde::Deserialize;

/// The part of `mutants/generated.json` that is counted.
#[derive(Deserialize)]
struct Trial {
    viable: usize,
    survivors: Vec<String>,
}

/// Counts the course's mutants in a Markdown table. An unreadable file counts as empty, since
/// `verify` reports it.
pub(super) fn table(exercises: &[Exercise]) -> String {
    let written: usize = exercises.iter().map(count_written).sum();
    let rejected: usize = exercises.iter().filter_map(count_rejected).sum();
    let survivors: Vec<_> = exercises.iter().flat_map(survivor_kinds).collect();
    let count = |kind| survivors.iter().filter(|other| **other == kind).count();
    format!(
        "| Mutants | Number |\n|---|--:|\n\
         | Written by an author, and rejected by the hidden tests | {written} |\n\
         | Generated, and rejected | {rejected} |\n\
         | Generated and accepted, because no caller can see the change (*equivalent*) | {} |\n\
         | Generated and accepted, because the handout allows the change (*unspecified*) | {} |\n\
         | Generated and accepted, although the change breaks the handout (*gap*) | {} |",
        count(SurvivorKind::Equivalent),
        count(SurvivorKind::Unspecified),
        count(SurvivorKind::Gap),
    )
}

/// Counts the files that `verify` tries, which include the `.rs` mutants of release 0.1.0.
pub(super) fn count_written(exercise: &Exercise) -> usize {
    super::paths_in(&exercise.folder.join("mutants"))
        .iter()
        .filter(|path| {
            path.extension()
                .is_some_and(|end| end == "patch" || end == "rs")
        })
        .count()
}

fn count_rejected(exercise: &Exercise) -> Option<usize> {
    let text = formats::text::read(&exercise.folder.join("mutants/generated.json")).ok()?;
    let trial: Trial = serde_json::from_str(&text).ok()?;
    trial.viable.checked_sub(trial.survivors.len())
}

fn survivor_kinds(exercise: &Exercise) -> Vec<SurvivorKind> {
    let text = formats::text::read(&exercise.folder.join(SURVIVORS_FILE)).unwrap_or_default();
    let lines = text.lines().filter(|line| !line.trim().starts_with('#'));
    lines
        .filter_map(Survivor::parse)
        .map(|survivor| survivor.kind)
        .collect()
}
