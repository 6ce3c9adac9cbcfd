//! The three CRDTs of each phone, with marks where they differ from the changes that the phone has seen.

use std::collections::BTreeSet;

use stories::picture::{Item, Mark, Part, Picture, Shape, Viewpoint};

use super::history::{Operation, in_force};
use super::state::State;

fn shopping_list(state: &State, in_force: &[&Operation]) -> Vec<Item> {
    let tagged = Vec::from_iter(state.list.iter().flat_map(|set| set.tagged()));
    let operations = state.history.values().map(|change| &change.operation);
    let added = BTreeSet::from_iter(operations.filter_map(|operation| match operation {
        Operation::Add(item) => Some(item),
        _ => None,
    }));
    let mut items = Vec::new();
    for name in added {
        let tags = tagged.iter().filter(|it| it.value == *name);
        let tags = BTreeSet::from_iter(tags.map(|it| format!("{}{}", it.tag.replica, it.tag.time)));
        let is_wanted = in_force.contains(&&Operation::Add(name.clone()));
        let item = Item::value(name);
        items.push(if tags.is_empty() && is_wanted {
            item.mark(Mark::Missing).note("never removed")
        } else if tags.is_empty() {
            item.mark(Mark::Gone).note("removed")
        } else if is_wanted {
            item.note(stories::list(tags))
        } else {
            item.mark(Mark::Wrong).note("was removed")
        });
    }
    items
}

fn title(state: &State, in_force: &[&Operation]) -> Vec<Item> {
    let Some((register, shown)) = state.title.as_ref().zip(state.shown_title()) else {
        return Vec::new();
    };
    let stamp = register.timestamp();
    let item = Item::value(shown).note(format!("({}, {})", stamp.time, stamp.replica));
    if in_force.contains(&&Operation::Title(shown.clone())) {
        return vec![item];
    }
    let later = in_force.iter().filter_map(|operation| match operation {
        Operation::Title(word) => Some(Item::value(word).mark(Mark::Missing).note("later")),
        _ => None,
    });
    [item.mark(Mark::Wrong)].into_iter().chain(later).collect()
}

pub(super) fn of(state: &State, at: Viewpoint<'_>) -> Picture {
    let in_force = Vec::from_iter(in_force(&state.history));
    let seen = in_force
        .iter()
        .filter(|it| ***it == Operation::Like)
        .count() as u64;
    let total = state.likes.as_ref().map(|likes| {
        let item = Item::new(format!("♥ {}", likes.value()));
        if likes.value() == seen {
            return item;
        }
        item.mark(Mark::Wrong).note(format!("of {seen}"))
    });
    let counts = at.names.iter().map(|name| {
        let likes = state.likes.as_ref();
        (name, likes.map_or(0, |likes| likes.replica_value(name)))
    });
    Picture::new(Shape::Phone, "")
        .holds(total)
        .with(Part::items(
            "List (OR-set)",
            shopping_list(state, &in_force),
        ))
        .with(Part::items(
            "Title (last writer wins)",
            title(state, &in_force),
        ))
        .with(Part::bars("Likes (grow-only counter)", counts))
}
