//! Checks an exercise's `LESSON.md`, above all that everything it refers to exists.
//!
//! A lesson explains the ideas in numbered steps, and the handout beside it has the exact rules.
//! Both are Markdown, so a lesson is read as a [`Handout`] too. An exercise need not have a lesson.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use course::{Course, Exercise};
use formats::outline::Chapter;
use source::names_of_tests;
use source_checks::contract::Contract;
use starter::derive::{self, Kept, PublicTests};

use crate::handout::{self, Handout, HandoutBreach, Passage};

pub mod links;
pub mod minutes;
pub mod quiz;
mod steps;
pub mod stories;

/// The name of a lesson's file, in the exercise's folder.
pub const FILE: &str = "LESSON.md";

/// The widest text figure that fits both a terminal and the book, in columns.
const MAX_FIGURE_WIDTH: usize = 80;

/// Returns the path of the exercise's lesson, if it has one.
pub fn path_of(exercise: &Exercise) -> Option<PathBuf> {
    Some(exercise.folder.join(FILE)).filter(|path| path.exists())
}

/// The files, exercises and tests that a lesson may refer to.
struct Context<'a> {
    root: &'a Path,
    folder: &'a Path,
    exercise: &'a str,
    /// All exercises of the course.
    exercises: Vec<&'a str>,
    /// The public tests, as `file::name`.
    tests: Vec<String>,
    /// The starter's files, or `None` if it cannot be derived, which another check reports.
    starter: Option<BTreeSet<String>>,
    /// Whether the lesson must follow the house style.
    is_complete: bool,
}

/// Runs all checks on the `lesson` of `exercise`, and returns the problems in line order.
pub fn check(lesson: &Handout, course: &Course, exercise: &Exercise) -> Vec<HandoutBreach> {
    let context = Context {
        root: course.root(),
        folder: &exercise.folder,
        exercise: &exercise.name,
        exercises: course
            .entries()
            .iter()
            .map(|entry| &*entry.package)
            .collect(),
        tests: names_of_tests(&exercise.public_files().unwrap_or_default()),
        starter: starter_files(exercise),
        is_complete: course.outline().is_complete(&exercise.name),
    };
    let mut breaches = check_in(lesson, &context);

    // A hidden test may share its name with a public one.
    let contract = formats::text::read(&exercise.contract_path()).unwrap_or_default();
    let public = contract + &context.tests.join(" ");
    let named = handout::secrets::named(&lesson.text, &exercise.spec, &public, context.folder);
    breaches.extend(named.into_iter().map(|(line, secret)| {
        let message = format!("the lesson names {secret}");
        HandoutBreach::at(line, message, "describe the case instead")
    }));

    breaches.sort_by_key(|breach| breach.line);
    breaches
}

/// Checks the links, images and figures of a chapter, or of the glossary.
pub fn check_chapter(page: &Handout, course: &Course) -> Vec<HandoutBreach> {
    let mut breaches = dead_links(page, course, Chapter::FOLDER);
    breaches.extend(links::undescribed_images(page).chain(wide_figures(page)));
    breaches
}

/// Reports the dead links and missing images of a page that is in this `folder` of the course.
pub fn dead_links(page: &Handout, course: &Course, folder: &str) -> Vec<HandoutBreach> {
    let context = Context {
        root: course.root(),
        folder: &course.root().join(folder),
        exercise: "",
        exercises: Vec::new(),
        tests: Vec::new(),
        starter: None,
        is_complete: false,
    };
    let remedy = "write a link like `../book/quorums.md` or `../../crates/raft-core/LESSON.md`";
    links::dead_links(page, &context, "page", remedy)
}

fn check_in(lesson: &Handout, context: &Context<'_>) -> Vec<HandoutBreach> {
    let mut breaches = steps::check(lesson, context);
    breaches.extend(stories::check(lesson, context));
    breaches.extend(links::check(lesson, context));
    if context.is_complete {
        breaches.extend(wide_figures(lesson));
    }
    breaches
}

fn starter_files(exercise: &Exercise) -> Option<BTreeSet<String>> {
    let kept = Kept::of(&Contract::load(&exercise.contract_path()).ok()?);
    let files = derive::starter(&exercise.reference().ok()?, &kept, PublicTests::Mounted).ok()?;
    Some(files.into_keys().collect())
}

fn wide_figures(lesson: &Handout) -> impl Iterator<Item = HandoutBreach> {
    let blocks = lesson.passages.iter().flat_map(|passage| &passage.blocks);
    let figures = blocks.filter(|block| block.language.first().is_none_or(|word| word == "text"));
    figures.filter_map(|figure| {
        let widths = figure.code.lines().map(|line| line.chars().count());
        let (width, line) = widths.zip(figure.code_line..).max()?;
        (width > MAX_FIGURE_WIDTH).then(|| {
            let message = format!("the figure is {width} columns wide");
            HandoutBreach::at(line, message, format!("narrow it to {MAX_FIGURE_WIDTH}"))
        })
    })
}

/// A `cargo` command that appears in a lesson.
struct Command<'a> {
    line: usize,
    /// Whether the command follows a prompt in a code block, rather than being part of a sentence.
    has_prompt: bool,
    /// The arguments after `cargo`.
    words: Vec<&'a str>,
}

fn commands(passage: &Passage) -> impl Iterator<Item = Command<'_>> {
    let lines = passage
        .blocks
        .iter()
        .flat_map(|block| block.code.lines().zip(block.code_line..));
    let typed = lines.filter_map(|(text, line)| Some((text.strip_prefix("$ ")?, line, true)));
    let quoted = passage
        .code
        .iter()
        .map(|span| (&*span.text, span.line, false));
    typed.chain(quoted).filter_map(|(text, line, has_prompt)| {
        let words = text.strip_prefix("cargo ")?.split_whitespace();
        let words = words.take_while(|word| !word.starts_with(['#', '|', '>', '&']));
        Some(Command {
            line,
            has_prompt,
            words: words.collect(),
        })
    })
}

#[cfg(test)]
mod tests;
