//! The figures that authors make by hand: drawings, and figures made of characters. The latter get a description, since a
//! screen reader finds only the names of lines in them.

use std::collections::BTreeMap;
use std::path::Path;

use rules::source::Files;

use super::story::entities;
use super::{BookError, failed, read_json};
use crate::chapter::DRAWINGS;

/// By page and by the first words of a figure, its description.
const FILE: &str = "docs/book/figures.json";
const FENCE: &str = "```text\n";

type Descriptions = BTreeMap<String, BTreeMap<String, String>>;

/// Copies the drawings of the `course`, if it has any, into the folder `drawings` of the book's `sources`.
pub(super) fn copy_drawings(course: &Path, sources: &Path) -> Result<(), BookError> {
    let to = sources.join("drawings");
    std::fs::create_dir_all(&to).map_err(failed(&to))?;
    let entries = std::fs::read_dir(course.join(DRAWINGS))
        .into_iter()
        .flatten();
    for entry in entries.flatten().filter(|it| it.path().is_file()) {
        std::fs::copy(entry.path(), to.join(entry.file_name())).map_err(failed(&entry.path()))?;
    }
    Ok(())
}

/// Puts its description before each drawing of the `pages`, where only a screen reader shows it. Returns the drawings that
/// have none, and the descriptions that have no drawing.
pub(super) fn describe(pages: &mut Files, course: &Path) -> Result<Vec<String>, BookError> {
    let path = course.join(FILE);
    let mut unused: Descriptions = match path.exists() {
        true => read_json(&path)?,
        false => Descriptions::new(),
    };
    let mut faults = Vec::new();
    for (name, page) in pages.iter_mut() {
        let own = unused.entry(name.clone()).or_default();
        let mut parts = page.split(FENCE);
        let mut described = parts.next().unwrap_or_default().to_owned();
        for part in parts {
            if let Some(words) = words_of_drawing(part.split("```").next().unwrap_or_default()) {
                let key = own
                    .keys()
                    .find(|key| words.starts_with(&format!("{key} ")))
                    .cloned();
                match key.and_then(|key| own.remove(&key)) {
                    Some(text) => {
                        let text = entities(&text);
                        let indent = described.rsplit('\n').next().unwrap_or_default().to_owned();
                        described +=
                            &format!("<p class=\"spoken\">Figure: {text}</p>\n{indent}\n{indent}");
                    }
                    None => {
                        faults.push(format!("{FILE} has no description for `{words}` in {name}"))
                    }
                }
            }
            described = described + FENCE + part;
        }
        *page = described;
        faults.extend(
            own.keys()
                .map(|key| format!("{FILE} describes `{key}`, which {name} does not have")),
        );
    }
    Ok(faults)
}

/// Each with a space after it. `None` for a block without lines or shapes, which can be read as it is.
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
    use std::path::Path;

    use verdict::course::Course;

    use super::super::{Edition, contents};

    #[test]
    fn every_drawing_of_the_course_has_its_description() {
        let course = Course::find(Path::new(env!("CARGO_MANIFEST_DIR"))).unwrap();
        let mut pages =
            contents::pages(&course, Edition::Students, &crate::book::Live::default()).unwrap();
        let faults = super::describe(&mut pages, course.root()).unwrap();
        assert!(faults.is_empty(), "{faults:#?}");
        assert!(pages["failed-runs.md"].contains("of the same term.</p>\n\n```text\n"));
    }
}
