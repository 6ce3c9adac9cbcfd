//! Finds and rewrites links in Markdown, for the book and for workspaces.

use std::ops::Range;

use pulldown_cmark::{Event, Options, Parser, Tag, TagEnd};

/// An image in a Markdown text.
#[derive(Debug)]
pub struct Image {
    /// The path or address of the image's file.
    pub target: String,
    /// Whether the image has a text for people who cannot see it.
    pub is_described: bool,
    /// The line on which the image begins, counted from 1.
    pub line: usize,
}

/// Finds the images that `text` shows.
pub fn images(text: &str) -> Vec<Image> {
    let mut images = Vec::new();
    let mut events = Parser::new_ext(text, Options::ENABLE_TABLES).into_offset_iter();
    while let Some((event, place)) = events.next() {
        if let Event::Start(Tag::Image { dest_url, .. }) = event {
            let mut inside = events
                .by_ref()
                .take_while(|(event, _)| *event != Event::End(TagEnd::Image));
            images.push(Image {
                target: dest_url.to_string(),
                is_described: inside.any(|(event, _)| match event {
                    Event::Text(words) | Event::Code(words) => !words.trim().is_empty(),
                    _ => false,
                }),
                line: text[..place.start].matches('\n').count() + 1,
            });
        }
    }
    images
}

/// Returns `text` with each range replaced. The ranges must be in order, and must not overlap.
pub fn replaced(text: &str, edits: Vec<(Range<usize>, String)>) -> String {
    let mut text = text.to_owned();
    for (place, new) in edits.into_iter().rev() {
        text.replace_range(place, &new);
    }
    text
}

/// Extracts the label from a link's Markdown, such as `label` from `[label](target)`.
pub fn label(source: &str) -> Option<&str> {
    let end = source
        .rfind("](")
        .or(source.rfind("]["))
        .or(source.rfind(']'))?;
    source.get(1..end)
}
