//! Finds the stories that a lesson embeds or tells its reader to watch, and checks that they exist.

use std::collections::BTreeMap;
use std::ops::Range;
use std::path::Path;

use super::{Context, commands};
use crate::handout::{Handout, HandoutBreach};

pub const START: &str = "<!-- story: ";
pub const END: &str = "<!-- end story -->";

/// A story's figure in a lesson.
pub struct Embedded<'a> {
    pub name: &'a str,
    line: usize,
    /// The byte range of the figure and its markers, or `None` if the end marker is missing.
    pub place: Option<Range<usize>>,
}

/// Returns the stories that `text` embeds, in order.
pub fn embedded(text: &str) -> impl Iterator<Item = Embedded<'_>> {
    text.match_indices(START).filter_map(|(start, _)| {
        let inside = start + START.len();
        let own = text[inside..].split(START).next()?;
        Some(Embedded {
            name: own.split_once("-->")?.0.trim(),
            line: text[..start].matches('\n').count() + 1,
            place: own.find(END).map(|end| start..inside + end + END.len()),
        })
    })
}

pub(super) fn check(lesson: &Handout, context: &Context<'_>) -> Vec<HandoutBreach> {
    let mut breaches = Vec::new();
    let missing = |line, exercise: &str, what: &str| {
        HandoutBreach::at(
            line,
            format!("{exercise} has no {what}"),
            "name a file of its `stories/`, or a section that one of them lists",
        )
    };

    let own = sections_by_story(context.folder);
    for Embedded { name, line, place } in embedded(&lesson.text) {
        if !own.contains_key(name) {
            breaches.push(missing(line, context.exercise, &format!("story `{name}`")));
        }
        if place.is_none() {
            let remedy = format!("put `{END}` after its figure");
            breaches.push(HandoutBreach::at(line, "the story has no end", remedy));
        }
    }

    // `cargo xtask why` takes either the name of a story or the number of a section.
    for command in lesson.passages.iter().flat_map(commands) {
        let ["xtask", "why", exercise, rest @ ..] = &command.words[..] else {
            continue;
        };
        let wanted = rest.first().filter(|word| !word.starts_with('-'));
        let stories = sections_by_story(&context.folder.with_file_name(exercise));
        let mut known = stories.keys().chain(stories.values().flatten());
        if !known.any(|known| wanted.is_none_or(|wanted| known == wanted)) {
            let what = wanted.map_or("stories".to_owned(), |it| format!("story `{it}`"));
            breaches.push(missing(command.line, exercise, &what));
        }
    }
    breaches
}

/// Maps each story of the exercise in `folder` to the sections of the handout that it is about.
fn sections_by_story(folder: &Path) -> BTreeMap<String, Vec<String>> {
    let entries = std::fs::read_dir(folder.join("stories")).into_iter();
    let story = |entry: std::fs::DirEntry| {
        let file = entry.file_name();
        let name = file.to_str()?.strip_suffix(".story")?;
        let text = formats::text::read(&entry.path()).ok()?;
        let sections = text.lines().find_map(|line| line.strip_prefix("sections:"));
        let sections = sections.unwrap_or_default().split_whitespace();
        Some((name.to_owned(), sections.map(str::to_owned).collect()))
    };
    entries.flatten().flatten().filter_map(story).collect()
}
