//! Reads `mutants/stories.txt`, which has a line `STORY: MUTANT` for each story.
//!
//! The stories cannot name their mutants themselves, because students get them.

use std::path::Path;

use course::CourseError;

use crate::optional_file;

pub const STORIES_FILE: &str = "mutants/stories.txt";

/// Returns the pairs of a story's name and its mutant's name for the exercise in `folder`.
pub fn story_mutants(folder: &Path) -> Result<Vec<(String, String)>, CourseError> {
    let text = optional_file::read(&folder.join(STORIES_FILE))?.unwrap_or_default();
    Ok(text
        .lines()
        .filter_map(|line| line.split_once(':'))
        .map(|(story, mutant)| (story.trim().to_owned(), mutant.trim().to_owned()))
        .collect())
}

#[cfg(test)]
mod tests {
    use super::{STORIES_FILE, story_mutants};

    #[test]
    fn the_file_may_be_missing_but_not_unreadable() {
        let folder = tempfile::tempdir().unwrap();
        assert_eq!(story_mutants(folder.path()).unwrap(), []);

        std::fs::create_dir(folder.path().join("mutants")).unwrap();
        std::fs::write(folder.path().join(STORIES_FILE), b"f\xfcr: a\n").unwrap();
        let error = story_mutants(folder.path()).unwrap_err().to_string();
        assert!(error.contains("stories.txt cannot be read"), "{error}");
    }
}
