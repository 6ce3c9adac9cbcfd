//! What an operation means for the replicas and for its client.

use stories::{Step, and_list};

use super::Node;
use super::action::Answer;
use super::shop::{GONE, HINTS, KEPT};

pub(super) const HARMS: &[(&str, &str)] = &[
    (KEPT, "A write that was confirmed or read was lost."),
    (GONE, "A deleted value came back."),
    (
        HINTS,
        "A copy of a write was thrown away before it was delivered.",
    ),
];

pub(super) fn of(node: &Node, step: &mut Step<'_, Node>) {
    let shop = node.shop.borrow();
    let [added, removed] = [step.added("cart"), step.removed("cart")].map(and_list);
    match (added.as_str(), removed.as_str()) {
        ("", "") if step.changed("seen").is_some() && shop.record(node.id).seen.is_empty() => {
            step.say("forgets that the cart was deleted")
        }
        ("", "") => {}
        (_, "") => step.say(format!("stores {added}")),
        ("", _) => step.say(format!("deletes {removed}")),
        _ => step.say(format!("replaces {removed} with {added}")),
    }

    for target in step.added("hints") {
        step.announce(format!(
            "keeps a copy of the write as a hint for node {target}"
        ));
    }
    for target in step.removed("hints") {
        step.announce(format!("drops its hint for node {target}"));
    }

    let Some(answer) = shop.answers.get(node.id) else {
        return;
    };
    let phrase = match (step.input, answer) {
        (["get", client], Ok(Answer::Cart(values))) if values.is_empty() => {
            format!("shows {client} an empty cart")
        }
        (["get", client], Ok(Answer::Cart(values))) => {
            format!("shows {client} a cart with {}", and_list(values))
        }
        (["get", client], Err(_)) => format!("refuses {client}'s read for lack of a quorum"),
        (["put", client, value], Ok(_)) => format!("confirms {client}'s write of {value}"),
        (["delete", client], Ok(_)) => format!("confirms {client}'s deletion"),
        (["put" | "delete", client, ..], Err(error)) => {
            format!("tells {client} that the write has failed with `{error:?}`")
        }
        (["purge"], Ok(Answer::Purged(0))) => return step.say("finds nothing that it may purge"),
        (["purge"], _) => "purges the deleted cart".to_owned(),
        _ => return,
    };
    step.announce(phrase);
}
