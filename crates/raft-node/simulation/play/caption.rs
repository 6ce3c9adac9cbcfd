//! What a server's step means for the products and for the clients.

use axum::http::StatusCode;
use stories::{Step, and_list};

use super::history::{ONCE, ORDER, STRONG_READS};
use super::message::Body;
use super::node::Node;
use super::observed::Answer;

pub(super) const HARMS: &[(&str, &str)] = &[
    (STRONG_READS, "A read missed a confirmed product."),
    (ONCE, "One request was carried out twice."),
    (ORDER, "The nodes disagree about the products."),
];

pub(super) fn of(node: &Node, step: &mut Step<'_, Node>) {
    describe_role(step);
    describe_products(node, step);
    describe_answer(node, step);
}

fn describe_role(step: &mut Step<'_, Node>) {
    let term = step.after("term");
    let asks = step
        .sent
        .iter()
        .any(|(_, it)| matches!(it.body, Body::Request(_)));
    match (step.changed("leads"), step.changed("term")) {
        (Some("yes"), _) => step.announce(format!("becomes the leader of term {term}")),
        (Some(_), _) => step.announce("steps down as leader"),
        (None, Some(_)) if asks => step.announce(format!("starts an election for term {term}")),
        (None, Some(_)) => step.say(format!("moves on to term {term}")),
        (None, None) => {}
    }
}

fn describe_products(node: &Node, step: &mut Step<'_, Node>) {
    // Besides products, the columns hold markers for a full disk and for a refused read.
    let products = |mut items: Vec<&str>| {
        items.retain(|item| !["(full)", "?"].contains(item));
        Some(and_list(items)).filter(|text| !text.is_empty())
    };
    if let Some(removed) = products(step.removed("disk")) {
        step.say(format!("deletes {removed} from its disk"));
    }
    if let Some(stored) = products(step.added("disk")) {
        step.say(format!("stores {stored} on its disk"));
    }
    let responds = step
        .sent
        .iter()
        .any(|(_, it)| matches!(it.body, Body::Response(_)));
    if responds && node.is_disk_full {
        let (_, response) = step.sent[0];
        step.say(format!("answers `{response:?}` while its disk is full"));
    }
    if let Some(applied) = products(step.added("lists")) {
        step.say(format!("adds {applied} to its list of products"));
    }
}

fn describe_answer(node: &Node, step: &mut Step<'_, Node>) {
    // A new client may get the same answer as the last one.
    let is_asked = matches!(step.input, ["create" | "read", ..]);
    if is_asked || step.changed("answer").is_some() {
        match &*node.answer.borrow() {
            Answer::NotAsked => {}
            Answer::Waiting => step.say("lets its client wait"),
            Answer::Creation(StatusCode::CREATED, product) => {
                step.announce(format!("confirms to its client that {product} is created"))
            }
            Answer::Products(names) if names.is_empty() => {
                step.announce("answers a strong read with no products")
            }
            Answer::Products(names) => {
                step.announce(format!("answers a strong read with {}", and_list(names)))
            }
            answer => step.announce(format!("turns its client away with `{answer}`")),
        }
    }
}
