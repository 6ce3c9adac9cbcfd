//! Reads `mutants/stories.txt`, which has a line `STORY: MUTANT` for each story.
//!
//! The stories cannot name their mutants themselves, because students get them.

use std::path::Path;

pub(crate) const STORIES_FILE: &str = "mutants/stories.txt";

/// Returns the pairs of a story's name and its mutant's name for the exercise in `folder`.
pub(crate) fn story_mutants(folder: &Path) -> Vec<(String, String)> {
    let text = rules::text::read(&folder.join(STORIES_FILE)).unwrap_or_default();
    text.lines()
        .filter_map(|line| line.split_once(':'))
        .map(|(story, mutant)| (story.trim().to_owned(), mutant.trim().to_owned()))
        .collect()
}
