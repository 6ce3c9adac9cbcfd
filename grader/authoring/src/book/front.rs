//! The front page of a book whose figures run, and the page of each exercise's playground.
//!
//! The front page loads none of mdBook's files, because they would double its size.

use std::collections::BTreeMap;
use std::path::Path;

use serde_json::Value;

use super::markdown::escaped;
use super::story::entities;
use super::unit::Unit;
use super::{BookError, read, read_json, repository};
use rules::source::Files;

/// Beside the chapters. It takes the place of the copy of the first chapter that mdBook writes as `index.html`.
const TEMPLATE: &str = "front.html";
/// For each exercise, its topic and a sentence.
const CARDS: &str = "gallery.json";
/// For each exercise, a frame of its playground. `docs/images/record.mjs` writes this file and the next.
const FRAMES: &str = "gallery-frames.json";
pub(super) const PREVIEW: &str = "preview.png";
/// Where the book is published. Most sites show a link's preview image only if its address is absolute.
const ADDRESS: &str = "SPLITBRAIN_BOOK_URL";

/// Returns the topic and the sentence of each exercise in the gallery. A course need not have a gallery.
pub(super) fn cards(folder: &Path) -> Result<BTreeMap<String, [String; 2]>, BookError> {
    match folder.join(CARDS) {
        path if path.exists() => read_json(&path),
        _ => Ok(BTreeMap::new()),
    }
}

/// None unless the course has a front page, and the exercise on it runs. `folder` has the chapters.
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
    let is_shown =
        |unit: &&Unit| template.contains(&format!("data-playground=\"{}\"", unit.name()));
    let running = units.iter().filter(|unit| unit.live_hunts.is_some());
    let (shown, others): (Vec<&Unit>, Vec<&Unit>) = running.partition(is_shown);
    if shown.is_empty() {
        return Ok(None);
    }
    let texts = cards(folder)?;
    let frames: Value = read_json(&folder.join(FRAMES))?;
    let cards = others.iter().map(|unit| {
        let has_picture = frames.get(unit.name()).is_some();
        card(unit, texts.get(unit.name()), has_picture)
    });
    let address = std::env::var(ADDRESS).ok().filter(|url| !url.is_empty());
    let address = address.map_or(String::new(), |url| {
        format!("{}/", url.trim_end_matches('/'))
    });
    // A course without decks has no page for such a link to lead to.
    let template: String = template
        .split_inclusive('\n')
        .filter(|line| has_lectures || !line.contains("{{lectures}}"))
        .collect();
    let page = repository::fill(&template)
        .replace("{{lectures}}", "lectures.html")
        .replace("{{gallery}}", &cards.collect::<String>())
        .replace("{{address}}", &entities(&address))
        .replace("{{title}}", &entities(title));
    let style = include_str!("assets/front.css").to_owned();
    Ok(Some(Files::from([
        ("index.html".to_owned(), page),
        ("live/front.css".to_owned(), style),
        (
            "live/front.js".to_owned(),
            format!("startFrontPage({frames});\n"),
        ),
    ])))
}

fn card(unit: &Unit, texts: Option<&[String; 2]>, has_picture: bool) -> String {
    let name = unit.name();
    let sentence = texts.map_or(&unit.exercise.spec.title, |[_, sentence]| sentence);
    let mut card = format!(
        "<li><a href=\"{name}-playground.html\"><h3>{}</h3><p>{}</p>",
        entities(&unit.topic),
        entities(sentence)
    );
    if has_picture {
        card += &format!("<div class=\"live\" data-picture=\"{name}\" aria-hidden=\"true\"></div>");
    }
    card + "</a></li>\n"
}

pub(super) fn playground_page(unit: &Unit) -> String {
    let (name, topic) = (unit.name(), escaped(&unit.topic));
    format!(
        "# {topic}: playground\n\n<div data-playground=\"{name}\"><noscript>A playground needs JavaScript.</noscript></div>\n\n\
         These nodes run the course's own solution. The [lesson]({}) explains the protocol, and the [stories]({}) show what goes \
         wrong without each of its rules. `cargo xtask play {name} --web` runs this playground on your code.\n",
        unit.first_page(),
        unit.stories_page()
    )
}
