//! Splits the Markdown of a deck into slides and notes. `docs/lectures/README.md` describes the
//! format.

use course::Course;
use pulldown_cmark::{Event, Parser, Tag};
use starter::markdown;
use texts::handout::{Handout, HandoutBreach};
use texts::lesson;

use super::super::markdown::page_of;
use super::super::story::escape_html;
use super::super::unit::Unit;
use super::content::Content;
use super::{FOLDER, html, preview, references};

#[derive(Default)]
struct Slide {
    lines_before: usize,
    body: String,
    notes: Option<String>,
}

/// Returns the HTML of all slides, or the deck's first mistake.
pub(super) fn slides(text: &str, course: &Course, units: &[Unit]) -> Result<String, HandoutBreach> {
    let text = &preview::blank_out(text);
    let page = Handout::from_markdown(text.to_owned(), FOLDER.as_ref());
    if let Some(dead) = lesson::dead_links(&page, course, FOLDER).into_iter().next() {
        return Err(dead);
    }

    let resolve = |target: &str| address(target, course, units);
    let mut images = markdown::images(text).into_iter();
    if let Some(image) = images.find(|image| resolve(&image.target).is_none()) {
        let message = format!("the book does not contain the image `{}`", image.target);
        let remedy = "move it to docs/book/drawings";
        return Err(HandoutBreach::at(image.line, message, remedy));
    }

    let mut sections = String::new();
    for (number, slide) in (1..).zip(split(text)) {
        let mut content = Content::default();
        let body = html::render(&slide.body, &resolve, &mut |comment, offset| {
            let line = slide.lines_before + 1 + slide.body[..offset].matches('\n').count();
            references::parse(comment, course, units)
                .and_then(|reference| {
                    reference.map_or(Ok(String::new()), |reference| content.add(reference))
                })
                .map_err(|error| HandoutBreach::at(line, error.message, error.remedy))
        })?;

        let (minutes, notes) = minutes_and_notes(slide.notes.as_deref().unwrap_or_default());
        sections += &format!("<section id=\"{number}\" data-minutes=\"{minutes}\">\n");
        // Each key frame is a page of its own, under the slide's heading.
        if content.pages.is_empty() {
            content.pages.push(String::new());
        }
        for figure in content.pages {
            sections +=
                &format!("<div class=\"page\" data-number=\"{number}\">{body}{figure}</div>\n");
        }
        let notes = html::text(&format!("{notes}\n\n{}", content.notes), &resolve);
        sections += &format!("<aside>{notes}</aside></section>\n");
    }
    Ok(sections)
}

/// Returns the HTML of a single slide that says why the deck could not be built.
pub(super) fn placeholder(message: &str) -> String {
    let page = format!(
        "<h2>This deck has a mistake</h2><p>{}</p>",
        escape_html(message)
    );
    format!(
        "<section id=\"1\" data-minutes=\"0\">\n<div class=\"page\" \
         data-number=\"1\">{page}</div>\n<aside></aside></section>\n"
    )
}

/// Returns the book's address for a link in a deck, or `None` if the book lacks that file.
fn address(target: &str, course: &Course, units: &[Unit]) -> Option<String> {
    if target.contains(':') {
        return Some(target.to_owned());
    }
    let (file, anchor) = target.split_at(target.find('#').unwrap_or(target.len()));
    let path = path_clean::clean(course.root().join(FOLDER).join(file));
    let page = page_of(&path, units)?;
    // mdBook does not rewrite the links in a deck, so they must name the rendered page.
    Some(match page.strip_suffix(".md") {
        Some(name) => format!("{name}.html{anchor}"),
        None => format!("{page}{anchor}"),
    })
}

fn split(text: &str) -> Vec<Slide> {
    let events = Parser::new(text).into_offset_iter();
    // Inside a code block or a comment, `---` and `Notes:` are ordinary text.
    let code: Vec<_> = events
        .filter(|(event, place)| match event {
            Event::Start(Tag::HtmlBlock) => text[place.clone()].trim_start().starts_with("<!--"),
            _ => matches!(event, Event::Start(Tag::CodeBlock(_))),
        })
        .collect();

    let mut slides = Vec::new();
    let mut slide = Slide::default();
    let mut offset = 0;
    for (number, line) in (1..).zip(text.split_inclusive('\n')) {
        let is_code = code.iter().any(|(_, place)| place.contains(&offset));
        offset += line.len();
        if !is_code && line.trim_end() == "---" {
            slides.push(std::mem::take(&mut slide));
            slide.lines_before = number;
        } else if let Some(notes) = &mut slide.notes {
            *notes += line;
        } else if !is_code && let Some(notes) = line.strip_prefix("Notes:") {
            slide.notes = Some(notes.to_owned());
        } else {
            slide.body += line;
        }
    }

    slides.push(slide);
    slides.retain(|slide| !slide.body.trim().is_empty() || slide.notes.is_some());
    slides
}

/// Splits off the planned time, such as `(3 min)`, with which notes may begin.
fn minutes_and_notes(notes: &str) -> (u16, &str) {
    let timed = notes
        .trim_start()
        .strip_prefix('(')
        .and_then(|rest| rest.split_once("min)"));
    let timed = timed.and_then(|(minutes, rest)| Some((minutes.trim().parse().ok()?, rest)));
    timed.unwrap_or((0, notes))
}
