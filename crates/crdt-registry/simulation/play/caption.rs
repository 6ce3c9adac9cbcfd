//! What a change or a merge means for a phone's likes, title and list.

use stories::{Step, and_list};

use super::phone::Phone;

pub(super) const HARMS: &[(&str, &str)] = &[
    ("each like counts once", "The number of likes is wrong."),
    (
        "a write wins against the writes that it has seen",
        "A new title lost against the title that it replaced.",
    ),
    (
        "an insertion stays exactly until a user who has seen it removes it",
        "The shopping list is not what its users made it.",
    ),
    (
        "phones that have seen the same changes show the same",
        "Two phones disagree, and no merge will change that.",
    ),
];

pub(super) fn of(phone: &Phone, step: &mut Step<'_, Phone>) {
    let mut phrases = Vec::new();
    if let Some(likes) = step.changed("likes") {
        let is_one = phone.state.likes.as_ref().is_some_and(|it| it.value() == 1);
        let noun = if is_one { "like" } else { "likes" };
        phrases.push(format!("shows {likes} {noun}"));
    }
    if step.changed("title").or(step.changed("stamp")).is_some() {
        let (title, stamp) = (step.after("title"), step.after("stamp"));
        phrases.push(format!(
            "shows the title {title} with the timestamp {stamp}"
        ));
    }
    for (verb, tags) in [
        ("lists", step.added("tags")),
        ("drops", step.removed("tags")),
    ] {
        // The table writes an insertion as ITEM:TAG.
        let tags = tags.iter().filter_map(|it| it.rsplit_once(':'));
        let items = and_list(tags.map(|(item, tag)| format!("{item} with the tag {tag}")));
        phrases.extend((!items.is_empty()).then(|| format!("{verb} {items}")));
    }
    if let Some((from, _)) = step.received {
        if from == step.id {
            step.say("merges a copy of its own state");
        } else {
            step.say(format!("merges the state of {}", step.title(from)));
        }
        if phrases.is_empty() {
            step.say("shows the same as before");
        }
    }
    for phrase in phrases {
        step.announce(phrase);
    }
}
