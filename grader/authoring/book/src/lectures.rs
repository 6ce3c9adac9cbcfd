//! The lectures: a page of slides for each deck in `docs/lectures`, and a chapter that lists them.
//!
//! `deck` splits a deck into slides, `references` parses the comments that name figures and
//! questions, and `content` renders those. `assets/slides.js` presents the result.

use std::io;
use std::path::Path;

use course::Course;
use source::Files;
use starter::chapter;

use super::markdown::{LECTURES as FOLDER, cell, deck_page};
use super::story::escape_html;
use super::unit::Unit;
use super::{BookError, file_error, read};

mod content;
mod deck;
mod html;
mod preview;
mod references;
#[cfg(test)]
mod tests;

/// The chapter that lists the decks.
pub(super) const INDEX: &str = "lectures.md";

/// Returns the decks' pages, their assets and [`INDEX`], or no files if the course has no decks.
pub(super) fn files(course: &Course, units: &[Unit]) -> Result<Files, BookError> {
    let folder = course.root().join(FOLDER);
    let plans = &course.outline().plans;
    let mut index = include_str!("assets/lectures.md").to_owned() + "\n| Lecture |";
    index.extend(plans.iter().map(|it| format!(" Plan `{}` |", it.name)));
    index += &format!("\n|{}\n", "---|".repeat(plans.len() + 1));

    let mut files = Files::new();
    for (file, page) in decks(&folder).map_err(file_error(&folder))? {
        let path = folder.join(&file);
        let text = read(&path)?;
        // Some editors begin a file with a byte order mark.
        let text = text.trim_start_matches('\u{feff}');

        // An instructor who has removed an exercise that a deck refers to must still get the rest
        // of the book.
        let slides = deck::slides(text, course, units).unwrap_or_else(|mistake| {
            let message = format!("{FOLDER}/{file}: {mistake}");
            eprintln!("warning: the slides of one deck are left out: {message}");
            deck::placeholder(&message)
        });
        let title = chapter::title(text).unwrap_or(&file);
        let html = include_str!("assets/slides.html").replace("{{title}}", &escape_html(title));
        files.insert(page.clone(), html.replace("{{slides}}", &slides));

        index += &format!("| [{}]({page}) |", cell(title));
        for plan in plans {
            let weeks: Vec<_> = (1..)
                .zip(&plan.weeks)
                .filter(|(_, week)| week.slides.as_deref() == file.strip_suffix(".md"))
                .map(|(number, _)| format!("Week {number}"))
                .collect();
            index += &format!(" {} |", weeks.join(", "));
        }
        index.push('\n');
    }

    if !files.is_empty() {
        files.insert(INDEX.into(), index);
        files.insert(
            "slides.css".into(),
            include_str!("assets/slides.css").into(),
        );
        files.insert("slides.js".into(), include_str!("assets/slides.js").into());
    }
    Ok(files)
}

/// Returns the path of each deck, and its text with up-to-date previews. Decks and exercises that
/// cannot be read are skipped, because `book` and `verify` report them.
pub fn decks_with_previews(course: &Course) -> Files {
    let decks = decks(&course.root().join(FOLDER)).unwrap_or_default();
    if decks.is_empty() {
        return Files::new();
    }
    let units: Vec<Unit> = course
        .written()
        .into_iter()
        .filter_map(|name| Unit::load(course.exercise(name).ok()?).ok())
        .collect();

    let updated = decks.keys().filter_map(|file| {
        let path = format!("{FOLDER}/{file}");
        let text = read(&course.root().join(&path)).ok()?;
        Some((path, preview::update(&text, course, &units)))
    });
    updated.collect()
}

/// Returns the file name of each deck in `folder`, with the name of its page.
fn decks(folder: &Path) -> io::Result<Files> {
    let mut decks = Files::new();
    if folder.is_dir() {
        for entry in std::fs::read_dir(folder)? {
            let file = entry?.file_name().to_string_lossy().into_owned();
            if let Some(page) = deck_page(&file) {
                decks.insert(file, page);
            }
        }
    }
    Ok(decks)
}
