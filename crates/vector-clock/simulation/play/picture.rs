//! Each server's vector clock as bars, and the edits that it shows, with marks where it keeps the wrong ones.

use stories::node_named;
use stories::picture::{Item, Mark, Part, Picture, Shape, Viewpoint};
use vector_clock::VectorClock;

use super::history::{Edit, History};
use super::note::Note;
use super::server::Server;
use super::title::Title;

/// Draws an edit in the colour that its author has among the bars.
fn shown(edit: &Edit, history: &History, names: &[String]) -> Item {
    let author = node_named(edit.author(), names).unwrap_or_default();
    Item::new(&edit.text)
        .colour(author)
        .mark_if(history.successor(edit).is_some(), Mark::Wrong)
}

fn lost(edit: &Edit) -> Item {
    Item::new(&edit.text).mark(Mark::Missing).note("lost")
}

fn vector(clock: &VectorClock, names: &[String]) -> String {
    let counts = Vec::from_iter(names.iter().map(|name| clock.get(name)));
    format!("{counts:?}")
}

fn versions(note: &Note, names: &[String]) -> Vec<Item> {
    let kept = note.versions.iter();
    let kept =
        kept.map(|it| shown(&it.payload, &note.history, names).note(vector(&it.clock, names)));
    let is_lost = |edit: &&Edit| note.versions.iter().all(|it| it.payload != **edit);
    kept.chain(note.history.latest().filter(is_lost).map(lost))
        .collect()
}

fn titles(title: &Title, names: &[String]) -> Vec<Item> {
    let Some((edit, stamp)) = &title.winner else {
        return Vec::new();
    };
    let winner =
        shown(edit, &title.history, names).note(format!("({}, {})", stamp.time, stamp.node));
    let later = title.history.successor(edit).map(lost);
    [winner].into_iter().chain(later).collect()
}

pub(super) fn of(server: &Server, at: Viewpoint<'_>) -> Picture {
    let note = server.note.as_ref();
    let counts = at.names.iter();
    let counts = counts.map(|name| (name, note.map_or(0, |note| note.clock.get(name))));
    let versions = note.map(|note| versions(note, at.names));
    let titles = server.title.as_ref().map(|title| titles(title, at.names));
    Picture::new(Shape::Server, "")
        .holds(note.map(|note| Item::new(vector(&note.clock, at.names))))
        .with(Part::bars("Events that each server knows of", counts))
        .with(Part::items(
            "Versions of the note",
            versions.unwrap_or_default(),
        ))
        .with(Part::items(
            "The title, with its Lamport timestamp",
            titles.unwrap_or_default(),
        ))
}
