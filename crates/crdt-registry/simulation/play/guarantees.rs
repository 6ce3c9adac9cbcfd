//! What the users of the phones rely on.

use std::collections::BTreeSet;

use crdt_registry::GCounter;
use stories::list;
use testbed::World;

use super::history::{Operation, in_force};
use super::phone::Phone;

pub(super) fn add_all(world: &mut World<Phone>) {
    let mut on_each_phone = |name, check: fn(&Phone) -> Result<(), String>| {
        world.invariant(name, move |world| {
            world.nodes().try_for_each(|(_, phone)| check(phone))
        });
    };
    on_each_phone("each like counts once", check_likes);
    on_each_phone(
        "a write wins against the writes that it has seen",
        check_title,
    );
    on_each_phone(
        "an insertion stays exactly until a user who has seen it removes it",
        check_list,
    );
    world.invariant(
        "phones that have seen the same changes show the same",
        |world| {
            world.nodes().try_for_each(|(_, one)| {
                world
                    .nodes()
                    .try_for_each(|(_, other)| check_agreement(one, other))
            })
        },
    );
}

fn check_likes(Phone { name, state, .. }: &Phone) -> Result<(), String> {
    let seen = state
        .history
        .values()
        .filter(|it| it.operation == Operation::Like)
        .count();
    let shown = state.likes.as_ref().map_or(0, GCounter::value);
    if shown != seen as u64 {
        return Err(format!(
            "the counter on phone {name} shows {shown} instead of {seen}"
        ));
    }
    Ok(())
}

fn check_title(Phone { name, state, .. }: &Phone) -> Result<(), String> {
    let latest = Vec::from_iter(in_force(&state.history).filter_map(|it| match it {
        Operation::Title(word) => Some(word.as_str()),
        _ => None,
    }));
    let shown = list(state.shown_title());
    if !latest.is_empty() && !latest.contains(&shown.as_str()) {
        return Err(format!(
            "phone {name} shows `{shown}` instead of `{}`",
            latest.join("` or `")
        ));
    }
    Ok(())
}

fn check_list(Phone { name, state, .. }: &Phone) -> Result<(), String> {
    let wanted = BTreeSet::from_iter(in_force(&state.history).filter_map(|it| match it {
        Operation::Add(item) => Some(item.clone()),
        _ => None,
    }));
    match wanted.symmetric_difference(&state.items()).next() {
        Some(item) if wanted.contains(item) => Err(format!("phone {name} has lost `{item}`")),
        Some(item) => Err(format!(
            "phone {name} shows `{item}`, although it has seen its removal"
        )),
        None => Ok(()),
    }
}

/// The other checks settle the likes and the list, but not which of two concurrent titles wins.
fn check_agreement(one: &Phone, other: &Phone) -> Result<(), String> {
    let (ours, theirs) = (one.state.shown_title(), other.state.shown_title());
    if ours != theirs && one.state.history.keys().eq(other.state.history.keys()) {
        return Err(format!(
            "phone {} shows `{}` and phone {} shows `{}`",
            one.name,
            list(ours),
            other.name,
            list(theirs)
        ));
    }
    Ok(())
}
