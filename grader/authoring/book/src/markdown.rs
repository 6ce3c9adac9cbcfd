//! Adapts the checkout's Markdown to the book: its links, section numbers and prototypes.

use std::ops::Range;
use std::path::Path;

use formats::outline::Chapter;
use pulldown_cmark::{Event, Options, Parser, Tag};
use starter::chapter::DRAWINGS;
use starter::handout::SECTIONS;
use starter::markdown::{label, replaced};
use texts::lesson;

use super::unit::Unit;

/// The title of a handout's second section, which tells anecdotes.
const ANECDOTES_HEADING: &str = SECTIONS[1].1;
/// The heading under which a handout shows its prototype.
const PROTOTYPE_HEADING: &str = "Prototype";

/// Maps links in the checkout to the pages that the book generates in place of their targets.
const GENERATED_PAGES: [(&str, &str); 2] = [
    ("../../README.md#the-course", "path.md"),
    ("concepts.json", "concepts.md"),
];

/// Escapes a sentence for Markdown, so that `Vec<u8>` is not read as a tag, nor `a*b*c` as
/// emphasis. Code in backticks is left alone.
pub(super) fn escaped(text: &str) -> String {
    let parts = text
        .split('`')
        .enumerate()
        .map(|(index, part)| match index % 2 {
            0 => part.replace('<', "&lt;").replace('*', "\\*"),
            _ => part.to_owned(),
        });
    parts.collect::<Vec<_>>().join("`")
}

/// Escapes a sentence for a cell of a Markdown table.
pub(super) fn cell(text: &str) -> String {
    escaped(text).replace('|', "\\|")
}

/// Parses `text`, and skips the contents of elements in which no link can be added.
fn linkable(text: &str) -> impl Iterator<Item = (Event<'_>, Range<usize>)> {
    let mut skipped_to = 0;
    let events = Parser::new_ext(text, Options::ENABLE_TABLES).into_offset_iter();
    events.filter(move |(event, place)| {
        let is_outside = place.start >= skipped_to;
        if let Event::Start(
            Tag::Link { .. } | Tag::Image { .. } | Tag::Heading { .. } | Tag::CodeBlock(_),
        ) = event
        {
            skipped_to = skipped_to.max(place.end);
        }
        is_outside
    })
}

/// Points the links in `text`, a file in `folder`, at the book's pages. The name of another
/// exercise becomes a link, and a link to a file that the book lacks becomes plain text.
pub(super) fn with_links(text: &str, folder: &Path, units: &[Unit]) -> String {
    let edit = |event, source: &str| match event {
        Event::Code(code) => {
            let unit = units.iter().find(|unit| unit.name() == &*code)?;
            (unit.exercise.folder != folder).then(|| format!("[{source}]({})", unit.first_page()))
        }
        Event::Start(Tag::Link { dest_url, .. }) if !dest_url.starts_with('#') => {
            let (file, anchor) = dest_url.split_at(dest_url.find('#').unwrap_or(dest_url.len()));
            let label = label(source)?;
            let path = path_clean::clean(folder.join(file));
            if let Some((_, page)) = GENERATED_PAGES.iter().find(|(link, _)| *link == &*dest_url) {
                return Some(format!("[{label}]({page})"));
            }
            match page_of(&path, units) {
                Some(page) => Some(format!("[{label}]({page}{anchor})")),
                None => path.exists().then(|| label.to_owned()),
            }
        }
        Event::Start(Tag::Image { dest_url, .. }) => {
            let page = page_of(&path_clean::clean(folder.join(&*dest_url)), units)?;
            Some(format!("![{}]({page})", label(&source[1..])?))
        }
        _ => None,
    };
    let edits = linkable(text)
        .filter_map(|(event, place)| Some((place.clone(), edit(event, &text[place])?)));
    replaced(text, edits.collect())
}

/// Returns the book's page for a file of the checkout, if it has one.
pub(super) fn page_of(path: &Path, units: &[Unit]) -> Option<String> {
    let folder = path.parent()?;
    let file = path.file_name()?.to_str()?;
    let unit = units
        .iter()
        .find(|unit| path_clean::clean(&unit.exercise.folder) == folder);
    match (unit, file) {
        (Some(unit), lesson::FILE) => Some(unit.lesson_page()),
        (Some(unit), "README.md") => Some(unit.handout_page()),
        _ if folder.ends_with(DRAWINGS) => Some(format!("drawings/{file}")),
        _ if folder.ends_with(LECTURES) => deck_page(file),
        _ => folder.ends_with(Chapter::FOLDER).then(|| file.to_owned()),
    }
}

/// The folder of the lectures' decks.
pub(super) const LECTURES: &str = "docs/lectures";

/// Returns the book's page for a file in [`LECTURES`], or `None` if the file is not a deck.
pub(super) fn deck_page(file: &str) -> Option<String> {
    if file == "README.md" || file.starts_with('.') {
        return None;
    }
    let name = file.strip_suffix(".md")?;
    let name = name.replace(|it: char| !it.is_ascii_alphanumeric() && it != '_', "-");
    Some(format!("slides-{name}.html"))
}

/// Turns a handout's references to its own sections, such as "(1.5)" or "as in 1.7", into links.
pub(super) fn with_section_links(text: &str, unit: &Unit) -> String {
    let mut edits = Vec::new();
    let mut is_anecdote = false;
    for (event, place) in linkable(text) {
        let source = &text[place.clone()];
        match event {
            // In that section, such numbers are versions of other software.
            Event::Start(Tag::Heading { .. }) => is_anecdote = source.contains(ANECDOTES_HEADING),
            Event::Text(_) if !is_anecdote => {
                for (offset, _) in source.match_indices("1.") {
                    let start = place.start + offset;
                    let digits = text[start + 2..]
                        .bytes()
                        .take_while(u8::is_ascii_digit)
                        .count();
                    let end = start + 2 + digits;
                    if digits > 0 && refers_to_section(&text[..start], &text[end..]) {
                        edits.push((start..end, unit.section_link(&text[start..end])));
                    }
                }
            }
            _ => {}
        }
    }
    replaced(text, edits)
}

/// Guesses from the surrounding text whether a number refers to a section of the same page, rather
/// than to a quantity or a version.
fn refers_to_section(before: &str, after: &str) -> bool {
    const WORDS_BEFORE_SECTION: [&str; 9] = [
        "in", "of", "see", "section", "sections", "and", "or", "to", "|",
    ];
    const WORDS_AFTER_QUANTITY: [&str; 8] =
        ["s", "ms", "seconds", "times", "million", "MB", "MiB", "of"];

    let lead = before.split_whitespace().next_back().unwrap_or_default();
    let lead = lead.trim_start_matches('(').to_lowercase();
    let is_introduced = before.ends_with('(')
        || WORDS_BEFORE_SECTION.contains(&&*lead)
        || (lead.starts_with("1.") && lead.ends_with(','));

    let next = after
        .trim_start()
        .split(|it: char| !it.is_alphabetic())
        .next();
    let number_continues = after
        .trim_start_matches('.')
        .starts_with(|it: char| it.is_alphanumeric() || it == '%');
    is_introduced
        && !number_continues
        && !next.is_some_and(|word| WORDS_AFTER_QUANTITY.contains(&word))
}

/// Folds a handout's prototype, which would otherwise put hundreds of lines before the rules.
pub(super) fn with_folded_prototype(text: &str) -> String {
    let mut edits = Vec::new();
    let mut is_prototype = false;
    for (event, place) in linkable(text) {
        let source = &text[place.clone()];
        match event {
            Event::Start(Tag::Heading { .. }) => is_prototype = source.contains(PROTOTYPE_HEADING),
            Event::Start(Tag::CodeBlock(_)) if is_prototype && source.starts_with("```rust") => {
                let lines = source.lines().count().saturating_sub(2);
                let summary = format!("<summary>Types and signatures ({lines} lines)</summary>");
                edits.push((
                    place,
                    format!("<details>{summary}\n\n{source}\n\n</details>\n"),
                ));
            }
            _ => {}
        }
    }
    replaced(text, edits)
}
