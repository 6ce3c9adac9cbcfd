//! Describes a diagnosed mistake to the student. It quotes the mutant's header, but never its diff.

use std::path::Path;

use verdict::score::{Finding, Verdict};

use crate::mutant::{Mutant, story_mutants};

/// Builds the finding for a `mutant` of the exercise in `folder`.
pub(super) fn finding(mutant: &Mutant, verdict: &Verdict, folder: &Path) -> Finding {
    let exercise = &verdict.exercise;
    let mut rows = verdict.criteria.iter();
    let row = rows.find(|row| {
        row.tests
            .iter()
            .any(|test| mutant.kills_by().contains(&test.name))
    });
    let passage = row.map_or("", |row| &row.passage);
    let mut remedy = format!(
        "This is a guess: your code fails tests in the same way as a solution with this mistake. \
         Read section \"{passage}\" of the handout"
    );
    if folder.join("LESSON.md").is_file() {
        remedy += " and the lesson";
    }
    remedy.push('.');

    let explanation = format!(
        "What is wrong: {}\nWhy people write it: {}",
        mutant.wrong, mutant.reason
    );
    let mut finding = Finding::of_known_mistake(&mutant.title, &explanation, &remedy);
    // The diagnosis is useful without a story, and `verify` reports an unreadable list.
    let stories = story_mutants(folder).unwrap_or_default();
    if let Some((story, _)) = stories.iter().find(|(_, name)| *name == mutant.name) {
        finding.suggest_story(exercise, story);
    }
    finding
}

/// Draws the story of a diagnosed mistake as text, if the exercise in `folder` has one.
pub fn story_figure(finding: &Finding, folder: &Path) -> Option<String> {
    use spacetime::story::{FOLDER, RECORDED, Recording};

    let story = finding.story.as_ref()?;
    let json =
        formats::text::read(&folder.join(format!("{FOLDER}/{RECORDED}/{story}.json"))).ok()?;
    Some(serde_json::from_str::<Recording>(&json).ok()?.figure())
}
