//! Finds out which sections of a handout have a story. This avoids a dependency on the package
//! `stories`, which runs them, so that `grade` and the first `check` compile faster.

use std::fs::File;
use std::io::Read;
use std::path::Path;

use crate::catalogue::section_number;

/// The maximum size of a story file. The package `stories` reports an error for a larger one.
const MAX_STORY_BYTES: u64 = 1 << 20;

/// Reads a story file, but at most one byte beyond the size limit. A file that cannot be read
/// counts as empty.
pub(crate) fn read_bounded(path: &Path) -> Vec<u8> {
    let mut bytes = Vec::new();
    let _ =
        File::open(path).and_then(|file| file.take(MAX_STORY_BYTES + 1).read_to_end(&mut bytes));
    bytes
}

/// Lists the section numbers named by the stories of the exercise in `folder`. Returns `None` if it
/// has no stories.
pub fn sections(folder: &Path) -> Option<Vec<String>> {
    let mut sections: Option<Vec<String>> = None;
    for entry in std::fs::read_dir(folder.join("stories")).ok()?.flatten() {
        if entry.path().extension().is_some_and(|end| end == "story") {
            let text = crate::text::decode(&read_bounded(&entry.path())).unwrap_or_default();
            let lists = text
                .split(['\n', '\r'])
                .filter_map(|line| line.trim().strip_prefix("sections:"));
            let numbers = lists.flat_map(str::split_whitespace).map(str::to_owned);
            sections.get_or_insert_default().extend(numbers);
        }
    }
    sections
}

/// Returns the `why` command for the first of `headings` that has a story, or else the command that
/// lists all stories. Returns `None` if the exercise has no stories.
pub fn why_command<'a>(
    exercise: &str,
    folder: &Path,
    headings: impl IntoIterator<Item = &'a str>,
) -> Option<String> {
    let sections = sections(folder)?;
    let mut numbers = headings.into_iter().map(section_number);
    Some(
        match numbers.find(|number| sections.iter().any(|section| section == number)) {
            Some(number) => format!("cargo xtask why {exercise} {number}"),
            None => format!("cargo xtask why {exercise}"),
        },
    )
}

#[cfg(test)]
mod tests {
    #[test]
    fn the_command_names_only_a_section_that_has_a_story() {
        let folder = tempfile::tempdir().unwrap();
        let why = |headings: [&str; 2]| super::why_command("raft", folder.path(), headings);
        assert_eq!(why(["1.1 Task", "1.5 Voting"]), None);
        std::fs::create_dir(folder.path().join("stories")).unwrap();
        std::fs::write(
            folder.path().join("stories/a.story"),
            "title: A\rsections: 1.11 1.5\r\n",
        )
        .unwrap();
        assert_eq!(
            why(["1.1 Task", "1.5 Voting"]).unwrap(),
            "cargo xtask why raft 1.5"
        );
        assert_eq!(
            why(["1.1 Task", "1.6 Logs"]).unwrap(),
            "cargo xtask why raft"
        );
    }
}
