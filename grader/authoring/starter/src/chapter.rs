//! Reads the chapters, which are pages of theory that belong to no exercise. They are listed in
//! `spec/course.json`, and stored in [`Chapter::FOLDER`] with their quizzes and the glossary.

use std::io::{self, ErrorKind};

use course::Course;
use formats::outline::{Chapter, Quizzes};

/// The path of the glossary, which is optional.
pub const GLOSSARY: &str = "docs/book/glossary.md";
/// The path of the chapters' quizzes, which are optional.
pub const QUIZZES: &str = "docs/book/quizzes.json";
/// The folder of the drawings that lessons, chapters and slides share.
pub const DRAWINGS: &str = "docs/book/drawings";

/// Reads a chapter's Markdown.
pub fn read(course: &Course, chapter: &Chapter) -> io::Result<String> {
    let is_allowed = |letter: char| matches!(letter, 'a'..='z' | '0'..='9' | '-');
    if !chapter.name.chars().all(is_allowed) {
        return Err(io::Error::other(
            "a chapter's name may contain only lowercase letters, digits and hyphens",
        ));
    }
    formats::text::read(&course.root().join(chapter.path()))
}

/// Returns the text of a page's first top-level heading.
pub fn title(text: &str) -> Option<&str> {
    text.lines().find_map(|line| line.strip_prefix("# "))
}

/// Reads the chapters' quizzes. The result is empty if [`QUIZZES`] does not exist.
pub fn quizzes(course: &Course) -> io::Result<Quizzes> {
    match formats::text::read(&course.root().join(QUIZZES)) {
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(Quizzes::new()),
        text => formats::json::from_str(&text?),
    }
}

/// Turns the exercise name that follows each term of the glossary into a link. `pages` pairs each
/// exercise's name with the target of its link.
pub fn linked_glossary<'a>(text: String, pages: impl Iterator<Item = (&'a str, String)>) -> String {
    pages.fold(text, |text, (name, page)| {
        text.replace(&format!("({name})"), &format!("([{name}]({page}))"))
    })
}
