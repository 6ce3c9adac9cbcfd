//! Sentences for moves that no author has written: what happens in each line, and what it changes.

use serde::Serialize;
use spacetime::story::{Event, Node};

use crate::game::{Game, Start};
use crate::guard::{TIME_LIMIT, within};
use crate::lines::MOST_LINES;
use crate::steered::Protocol;
use crate::words::with_plain_spaces;

#[derive(Serialize)]
pub(crate) struct Narrated {
    /// One for each move.
    pub(super) sentences: Vec<String>,
    /// The text of a story with a scene for each move.
    pub(super) story: String,
}

pub(crate) fn narrate(
    protocol: &Protocol,
    start: &str,
    moves: &[String],
) -> Result<Narrated, String> {
    if moves.len() > MOST_LINES {
        return Err(format!(
            "This run has more than {MOST_LINES} moves, which is the limit."
        ));
    }
    let start = Start::parse(start)?;
    within(TIME_LIMIT, "the moves that bad weather has found.", || {
        let game = Game::new(protocol, &start).map_err(|stop| stop.to_string())?;
        let mut game = game.ok_or("expected `nodes NAME…` before the moves")?;
        let mut narrated = Narrated {
            sentences: Vec::new(),
            story: start.line(),
        };
        for line in moves {
            let before = game.take_frame().nodes;
            let cut_before = game.cut_links.clone();
            let played = game.play(line);
            let mut sentences = Vec::new();
            for (links, verb) in [
                (game.cut_links.difference(&cut_before), "is cut"),
                (cut_before.difference(&game.cut_links), "heals"),
            ] {
                let name = |node: &usize| &game.names[*node];
                sentences.extend(links.map(|(one, other)| {
                    format!("The link between {} and {} {verb}.", name(one), name(other))
                }));
            }
            sentences.extend(events(&game.frame.events, &game.names));
            sentences.extend(changes(&before, &game.frame.nodes));
            sentences.extend(played.as_ref().err().map(ToString::to_string));
            let text = with_plain_spaces(&sentences.join(" "));
            narrated.story += &format!("\n> {text}\n{}", with_plain_spaces(line));
            narrated.sentences.push(text);
            if played.is_err() {
                break;
            }
        }
        Ok(narrated)
    })
}

fn events(events: &[Event], names: &[String]) -> Vec<String> {
    let node = |index: usize| subject(&names[index]);
    let mut sentences = Vec::new();
    // The node at which the exchange begins, and those that it talks to.
    let mut first = None;
    let mut reached: Vec<usize> = Vec::new();
    let mut answering: Vec<usize> = Vec::new();
    for event in events {
        match event {
            Event::Waited(millis) => sentences.push(format!("{millis} ms pass.")),
            Event::Local(at, text) => {
                first = Some(*at);
                sentences.push(match text.as_str() {
                    "crashes" | "restarts" => capitalized(&format!("{} {text}.", node(*at))),
                    _ if text.ends_with(" timer fires") => format!("At {}, the {text}.", node(*at)),
                    _ => format!("A client gives {} `{text}`.", node(*at)),
                });
            }
            Event::Delivered(from, to, text) if first.is_none() => {
                first = Some(*to);
                sentences.push(format!(
                    "A late message from {} reaches {}: `{text}`.",
                    node(*from),
                    node(*to)
                ));
            }
            Event::Delivered(from, to, _) if Some(*to) == first => answering.push(*from),
            Event::Delivered(_, to, _) => reached.push(*to),
            _ => {}
        }
    }
    for list in [&mut reached, &mut answering] {
        list.sort_unstable();
        list.dedup();
    }
    let listed =
        |nodes: &[usize]| in_words(nodes.iter().map(|node| names[*node].clone()).collect());
    if !answering.is_empty() && answering == reached {
        sentences.push(format!("It talks with {}.", listed(&reached)));
    } else {
        if !reached.is_empty() {
            sentences.push(format!("Its messages reach {}.", listed(&reached)));
        }
        if !answering.is_empty() {
            sentences.push(format!("It hears from {}.", listed(&answering)));
        }
    }
    sentences
}

/// Nodes with the same new facts are named together.
fn changes(before: &[Node], after: &[Node]) -> Option<String> {
    let mut groups: Vec<(Vec<String>, String)> = Vec::new();
    for (old, new) in before.iter().zip(after) {
        let changed = new.facts.iter().filter(|fact| !old.facts.contains(fact));
        let facts = in_words(
            changed
                .map(|(name, value)| format!("{name} `{value}`"))
                .collect(),
        );
        match groups.iter_mut().find(|(_, other)| *other == facts) {
            Some((nodes, _)) => nodes.push(new.name.clone()),
            None if facts.is_empty() => {}
            None => groups.push((vec![new.name.clone()], facts)),
        }
    }
    let clauses = Vec::from_iter(groups.into_iter().map(|(nodes, facts)| {
        let verb = if nodes.len() == 1 { "has" } else { "have" };
        format!("{} {verb} {facts}", in_words(nodes))
    }));
    (!clauses.is_empty()).then(|| format!("Now {}.", clauses.join("; ")))
}

/// A bare number would not be read as a name.
fn subject(name: &str) -> String {
    if name.parse::<u64>().is_ok() {
        format!("node {name}")
    } else {
        name.to_owned()
    }
}

/// A node's own name keeps its case.
fn capitalized(sentence: &str) -> String {
    match sentence.strip_prefix("node ") {
        Some(rest) => format!("Node {rest}"),
        None => sentence.to_owned(),
    }
}

/// `a`, `a and b`, `a, b and c`.
fn in_words(mut items: Vec<String>) -> String {
    let last = items.pop().unwrap_or_default();
    if items.is_empty() {
        last
    } else {
        format!("{} and {last}", items.join(", "))
    }
}
