//! Which sections of a handout have a story. The package `stories` runs them; a grade and a first check do without it.

use std::fs::File;
use std::io::Read;
use std::path::Path;

use crate::catalogue::section_number;

/// In bytes. The package `stories` refuses a larger story, and says why.
const LARGEST_STORY: u64 = 1 << 20;

/// The start of a story's file, up to one byte more than a story may have. A file that cannot be read counts as empty.
#[must_use]
pub fn read_bounded(path: &Path) -> Vec<u8> {
    let mut bytes = Vec::new();
    let _ = File::open(path).and_then(|file| file.take(LARGEST_STORY + 1).read_to_end(&mut bytes));
    bytes
}

/// The section numbers that the stories of the exercise in `folder` name; `None` if it has no story.
#[must_use]
pub fn sections(folder: &Path) -> Option<Vec<String>> {
    let mut sections: Option<Vec<String>> = None;
    for entry in std::fs::read_dir(folder.join("stories")).ok()?.flatten() {
        if entry.path().extension().is_some_and(|end| end == "story") {
            let text = crate::text::decode(&read_bounded(&entry.path())).unwrap_or_default();
            let lists = text
                .split(['\n', '\r'])
                .filter_map(|it| it.trim().strip_prefix("sections:"));
            let numbers = lists.flat_map(str::split_whitespace).map(str::to_owned);
            sections.get_or_insert_default().extend(numbers);
        }
    }
    sections
}

/// The command that tells the stories of the first of `headings` that has any, or else lists all stories.
pub fn why_command<'a>(
    exercise: &str,
    folder: &Path,
    headings: impl IntoIterator<Item = &'a str>,
) -> Option<String> {
    let sections = sections(folder)?;
    let mut numbers = headings.into_iter().map(section_number);
    Some(
        match numbers.find(|number| sections.iter().any(|it| it == number)) {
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
