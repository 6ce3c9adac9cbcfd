//! The front page of a book whose figures run, and the page of each exercise's playground.
//!
//! The front page loads none of mdBook's files, because they would double its size.

use std::collections::BTreeMap;
use std::path::Path;

use serde_json::Value;
use source::Files;

use super::markdown::escaped;
use super::story::escape_html;
use super::unit::Unit;
use super::{BookError, PLACE_SCRIPT, read, read_json, read_optional_json, repository};

/// The front page's template. It replaces mdBook's `index.html`, a copy of the first chapter.
const TEMPLATE: &str = "front.html";
/// The template's placeholder for the address of the lectures' page.
const LECTURES_LINK: &str = "{{lectures}}";
/// The topic and the one-sentence summary of each exercise in the gallery.
const CARDS: &str = "gallery.json";
/// For each exercise, a frame of its playground. `docs/images/record.mjs` writes this file and the
/// next.
const FRAMES: &str = "gallery-frames.json";
pub(super) const PREVIEW: &str = "preview.png";
/// The environment variable with the book's public URL. Most sites show a link's preview image only
/// if its URL is absolute.
const URL_VARIABLE: &str = "SPLITBRAIN_BOOK_URL";

/// Returns the topic and the sentence of each exercise in the gallery. A course need not have a
/// gallery.
pub(super) fn cards(folder: &Path) -> Result<BTreeMap<String, [String; 2]>, BookError> {
    read_optional_json(&folder.join(CARDS))
}

/// Returns the front page and its assets, given the `folder` of the chapters. Returns `None` if
/// there is no template, or if the exercise that it shows has no live figures.
pub(super) fn files(
    title: &str,
    folder: &Path,
    units: &[Unit],
    has_lectures: bool,
) -> Result<Option<Files>, BookError> {
    if !folder.join(TEMPLATE).exists() {
        return Ok(None);
    }
    let template = read(&folder.join(TEMPLATE))?;
    let running = units.iter().filter(|unit| unit.live_hunts.is_some());
    let (shown, others): (Vec<&Unit>, Vec<&Unit>) =
        running.partition(|unit| shows_playground(&template, unit));
    if shown.is_empty() {
        return Ok(None);
    }

    let texts = cards(folder)?;
    let frames: Value = read_json(&folder.join(FRAMES))?;
    let cards = others.iter().map(|unit| {
        let has_picture = frames.get(unit.name()).is_some();
        card(unit, texts.get(unit.name()), has_picture)
    });
    let address = std::env::var(URL_VARIABLE)
        .ok()
        .filter(|url| !url.is_empty());
    let address = address.map_or(String::new(), |url| {
        format!("{}/", url.trim_end_matches('/'))
    });

    let template = if has_lectures {
        template
    } else {
        without_lectures_link(&template)
    };
    let page = repository::fill(&template)
        .replace(LECTURES_LINK, "lectures.html")
        .replace("{{gallery}}", &cards.collect::<String>())
        .replace("{{address}}", &escape_html(&address))
        .replace("{{title}}", &escape_html(title));

    let style = include_str!("assets/front.css").to_owned();
    let theme = include_str!("assets/theme.js").to_owned();
    Ok(Some(Files::from([
        ("index.html".to_owned(), page),
        ("live/front.css".to_owned(), style),
        ("live/theme.js".to_owned(), theme),
        (
            "live/front.js".to_owned(),
            format!("{PLACE_SCRIPT}startFrontPage({frames});\n"),
        ),
    ])))
}

/// Returns whether `template` embeds the playground of `unit`. A course chooses the exercise of its
/// front page with the attribute `data-playground`, which the page's script reads too.
fn shows_playground(template: &str, unit: &Unit) -> bool {
    template.contains(&format!("data-playground=\"{}\"", unit.name()))
}

/// Removes the link to the lectures, for a course that has none. The link must be on a line of its
/// own, because the whole line is removed.
fn without_lectures_link(template: &str) -> String {
    template
        .split_inclusive('\n')
        .filter(|line| !line.contains(LECTURES_LINK))
        .collect()
}

fn card(unit: &Unit, texts: Option<&[String; 2]>, has_picture: bool) -> String {
    let name = unit.name();
    let sentence = texts.map_or(&unit.exercise.spec.title, |[_, sentence]| sentence);
    let mut card = format!(
        "<li><a href=\"{name}-playground.html\"><h3>{}</h3><p>{}</p>",
        escape_html(&unit.topic),
        escape_html(sentence)
    );
    if has_picture {
        card += &format!("<div class=\"live\" data-picture=\"{name}\" aria-hidden=\"true\"></div>");
    }
    card + "</a></li>\n"
}

pub(super) fn playground_page(unit: &Unit) -> String {
    let name = unit.name();
    let topic = escaped(&unit.topic);
    format!(
        "# {topic}: playground\n\n<div data-playground=\"{name}\"><noscript>A playground needs \
         JavaScript.</noscript></div>\n\nThese nodes run the course's own solution. The \
         [lesson]({}) explains the protocol, and the [stories]({}) show what goes wrong without \
         each of its rules. `cargo xtask play {name} --web` runs this playground on your code.\n",
        unit.lesson_page(),
        unit.stories_page()
    )
}
