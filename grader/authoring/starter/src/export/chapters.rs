//! Exports the chapters, their quizzes, the glossary and the guides. Every workspace gets all of
//! them, since any lesson may link to them. Drawings are included only if a page shows them.

use std::path::Path;

use course::{Course, Exercise};
use formats::outline::Chapter;
use source::Files;

use super::error::ExportError;
use super::exercise::{LESSON, first_page, read};
use crate::chapter::{self, DRAWINGS, GLOSSARY, QUIZZES};
use crate::markdown::images;

/// The pages of the manual that a student needs.
const GUIDES: [&str; 8] = [
    "docs/book/failed-runs.md",
    "docs/book/paxos-rules.md",
    "docs/book/raft-rules.md",
    "docs/book/stories.md",
    "docs/own-protocol.md",
    "docs/reference/simulator.md",
    "docs/reference/workspace-commands.md",
    "docs/reference/workspace.md",
];

/// Returns these pages and their drawings, keyed by their paths in the workspace.
pub(super) fn files(course: &Course, exercises: &[Exercise]) -> Result<Files, ExportError> {
    let unreadable = |path: &str| {
        let path = course.root().join(path);
        |error| ExportError::Read { path, error }
    };
    let mut files = Files::new();
    for chapter in &course.outline().chapters {
        let text = chapter::read(course, chapter).map_err(unreadable(&chapter.path()))?;
        files.insert(chapter.path(), text);
    }
    let quizzes = chapter::quizzes(course).map_err(unreadable(QUIZZES))?;
    if !quizzes.is_empty() {
        let text = serde_json::to_string_pretty(&quizzes).expect("quizzes are JSON");
        files.insert(Chapter::QUIZZES_PATH.to_owned(), text + "\n");
    }

    for guide in GUIDES {
        let path = course.root().join(guide);
        if path.is_file() {
            files.insert(guide.to_owned(), read(&path)?);
        }
    }
    let glossary = course.root().join(GLOSSARY);
    if glossary.is_file() {
        let pages = exercises
            .iter()
            .map(|exercise| (&*exercise.name, format!("../../{}", first_page(exercise))));
        let text = chapter::linked_glossary(read(&glossary)?, pages);
        files.insert(GLOSSARY.to_owned(), text);
    }

    // Lessons and handouts can show drawings too.
    let mut pages = files.clone();
    pages.retain(|path, _| path.ends_with(".md"));
    for exercise in exercises {
        let lesson = (LESSON, exercise.version_folder().join(LESSON));
        for (name, path) in [lesson, ("README.md", exercise.handout_path())] {
            if path.is_file() {
                pages.insert(format!("crates/{}/{name}", exercise.name), read(&path)?);
            }
        }
    }
    files.extend(drawings(&pages, course.root())?);
    Ok(files)
}

/// Reads the drawings that the `pages` show. A missing drawing does not stop an export, since
/// `verify` reports it.
fn drawings(pages: &Files, root: &Path) -> Result<Files, ExportError> {
    let mut drawings = Files::new();
    for (page, text) in pages {
        for image in images(text) {
            let path = path_clean::clean(Path::new(page).with_file_name(image.target));
            let is_drawing =
                path.starts_with(DRAWINGS) && path.extension().is_some_and(|end| end == "svg");
            if is_drawing && root.join(&path).is_file() {
                let text = read(&root.join(&path))?;
                drawings.insert(path.to_string_lossy().replace('\\', "/"), text);
            }
        }
    }
    Ok(drawings)
}
