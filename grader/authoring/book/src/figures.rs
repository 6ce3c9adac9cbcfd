//! Copies the authors' drawings into the book, and adds a description to each text figure, since a
//! screen reader would only read out the names of its characters.

use std::collections::BTreeMap;
use std::io::ErrorKind;
use std::path::Path;

use source::Files;
use starter::chapter::DRAWINGS;

use super::story::escape_html;
use super::{BookError, file_error, read_optional_json};

/// The descriptions, keyed by page and then by a figure's first words.
const FILE: &str = "docs/book/figures.json";
const FENCE: &str = "```text\n";

type Descriptions = BTreeMap<String, BTreeMap<String, String>>;

/// Copies the drawings of the `course`, if it has any, into the folder `drawings` of the book's
/// `sources`.
pub(super) fn copy_drawings(course: &Path, sources: &Path) -> Result<(), BookError> {
    let to = sources.join("drawings");
    std::fs::create_dir_all(&to).map_err(file_error(&to))?;
    let from = course.join(DRAWINGS);
    let entries = match std::fs::read_dir(&from) {
        Err(error) if error.kind() == ErrorKind::NotFound => return Ok(()),
        entries => entries.map_err(file_error(&from))?,
    };
    for entry in entries {
        let entry = entry.map_err(file_error(&from))?;
        let path = entry.path();
        if path.is_file() {
            std::fs::copy(&path, to.join(entry.file_name())).map_err(file_error(&path))?;
        }
    }
    Ok(())
}

/// Inserts a description for screen readers before each text figure in `pages`. Returns a message
/// for each figure that lacks a description, and for each unused description.
pub(super) fn describe(pages: &mut Files, course: &Path) -> Result<Vec<String>, BookError> {
    let mut unused: Descriptions = read_optional_json(&course.join(FILE))?;

    let mut problems = Vec::new();
    for (name, page) in pages.iter_mut() {
        let descriptions = unused.entry(name.clone()).or_default();
        let mut parts = page.split(FENCE);
        let mut described = parts.next().unwrap_or_default().to_owned();
        for part in parts {
            if let Some(words) = words_of_drawing(part.split("```").next().unwrap_or_default()) {
                let key = descriptions
                    .keys()
                    .find(|key| words.starts_with(&format!("{key} ")))
                    .cloned();
                match key.and_then(|key| descriptions.remove(&key)) {
                    Some(text) => {
                        let text = escape_html(&text);
                        let indent = described.rsplit('\n').next().unwrap_or_default().to_owned();
                        described +=
                            &format!("<p class=\"spoken\">Figure: {text}</p>\n{indent}\n{indent}");
                    }
                    None => {
                        problems.push(format!("{FILE} has no description for `{words}` in {name}"))
                    }
                }
            }
            described = described + FENCE + part;
        }
        *page = described;
    }

    for (name, descriptions) in &unused {
        for key in descriptions.keys() {
            problems.push(format!(
                "{FILE} describes `{key}`, which {name} does not have"
            ));
        }
    }
    Ok(problems)
}

/// Returns the words of a text figure, each followed by a space. Returns `None` for a block without
/// lines or shapes, which needs no description.
fn words_of_drawing(block: &str) -> Option<String> {
    let is_drawn = block.contains(|it| ('─'..='◿').contains(&it))
        || block.contains("---")
        || block.contains("===");
    let words = block
        .split(|it: char| !it.is_alphanumeric())
        .filter(|it| !it.is_empty());
    is_drawn.then(|| words.fold(String::new(), |all, word| all + word + " "))
}

#[cfg(test)]
mod tests {
    use test_support::files::Folder;
    use test_support::fixtures::write;

    use super::super::{Edition, contents};

    #[test]
    fn every_drawing_of_the_course_has_its_description() {
        let course = test_support::fixtures::real_course();
        let mut pages =
            contents::pages(&course, Edition::Students, &crate::Live::default()).unwrap();
        let problems = super::describe(&mut pages, course.root()).unwrap();
        assert!(problems.is_empty(), "{problems:#?}");
        assert!(pages["failed-runs.md"].contains("of the same term.</p>\n\n```text\n"));
    }

    #[test]
    fn a_description_for_a_deleted_page_is_reported() {
        let course = Folder::with(&[(super::FILE, r#"{"gone.md": {"A B": "Two nodes."}}"#)]);
        let problems = super::describe(&mut super::Files::new(), course.path()).unwrap();
        assert_eq!(
            problems,
            ["docs/book/figures.json describes `A B`, which gone.md does not have"]
        );
    }

    #[test]
    fn the_folder_of_drawings_may_be_missing_but_not_unreadable() {
        let course = tempfile::tempdir().unwrap();
        let sources = course.path().join("src");
        super::copy_drawings(course.path(), &sources).unwrap();

        write(course.path(), super::DRAWINGS, "not a folder");
        let error = super::copy_drawings(course.path(), &sources).unwrap_err();
        assert!(error.to_string().contains(super::DRAWINGS), "{error}");
    }
}
