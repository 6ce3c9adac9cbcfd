//! A game after some moves, with the moves that can follow.

use serde::Serialize;
use spacetime::story::{Finding, Node};

use super::stops;
use crate::buttons::{self, Button};
use crate::game::{Game, Played, Start, Stop};
use crate::guard::{TIME_LIMIT, within};
use crate::last_pictures::LastPictures;
use crate::lines::MAX_LINES;
use crate::meaning::Meaning;
use crate::picture::Picture;
use crate::sentence::capitalised;
use crate::session::SEED_PASSES;
use crate::steered::{Message, Protocol};
use crate::timeline::Entry;

#[derive(Serialize)]
pub(super) struct View {
    nodes: Vec<NodeView>,
    /// One for each node.
    pictures: Vec<Picture>,
    in_flight: Vec<MessageView>,
    kept: Vec<KeptView>,
    cut_links: Vec<(usize, usize)>,
    timeline: Vec<Entry>,
    /// For each move, the index of its first entry in the timeline.
    first_entries: Vec<usize>,
    findings: Vec<FindingView>,
    guarantees: Vec<String>,
    /// What the last move has done.
    sentence: String,
    /// The part of `sentence` that the move's summary shows.
    opening: String,
    #[serde(flatten)]
    meaning: Meaning,
    /// Why the last move had no effect.
    notes: Vec<String>,
    /// The number of moves, as counted for the score of a hunt.
    move_count: usize,
}

#[derive(Serialize)]
struct NodeView {
    state: Node,
    /// The node's title, capitalised.
    title: String,
    buttons: Vec<Button>,
}

#[derive(Serialize)]
struct MessageView {
    number: usize,
    from: usize,
    to: usize,
    kind: &'static str,
    text: String,
    sent_in: Option<usize>,
    /// The arguments of `deliver`, `drop` or `keep` that select only this message.
    selector: String,
}

#[derive(Serialize)]
struct KeptView {
    name: String,
    messages: Vec<MessageView>,
    is_released: bool,
}

#[derive(Serialize)]
struct FindingView {
    /// The index of the move in which it arose.
    after: usize,
    text: String,
    /// The text as the page shows it, beginning with the harm.
    verdict: String,
    is_broken_guarantee: bool,
}

/// Plays the moves and returns the resulting view. The error says why a move is not possible.
pub(super) fn after(protocol: &Protocol, start: &str, moves: &[String]) -> Result<View, String> {
    if moves.len() > MAX_LINES {
        return Err(format!(
            "This run has {} moves, and the limit is {MAX_LINES}.",
            moves.len()
        ));
    }
    let start = Start::parse(start)?;
    let game = within(TIME_LIMIT, "the start of the game.", || {
        Game::new(protocol, &start)
    });
    let mut game = game.map_err(|stop| stop.to_string())?.ok_or(SEED_PASSES)?;
    game.last_pictures = Some(LastPictures::default());
    game.start_captions();

    // Play the moves, and note which of them causes each finding.
    let mut first_entries = Vec::new();
    let mut findings = Vec::new();
    let mut note_findings =
        |after, game: &mut Game| {
            findings.extend(game.take_frame().findings.iter().map(|finding: &Finding| {
                FindingView {
                    after,
                    text: finding.to_string(),
                    verdict: protocol.vocabulary.verdict(finding),
                    is_broken_guarantee: finding.is_broken_guarantee(),
                }
            }));
        };
    note_findings(0, &mut game);
    let mut last_played = Vec::new();
    for (index, line) in moves.iter().enumerate() {
        first_entries.push(game.timeline.len());
        match within(TIME_LIMIT, &format!("`{line}`."), || {
            game.play_and_list(line)
        }) {
            Ok(played) => last_played = played,
            Err(Stop::Failed(finding)) => return Err(finding.to_string()),
            Err(stop) => return Err(format!("`{line}` is not possible: {stop}")),
        }
        note_findings(index, &mut game);
    }

    let pictures = within(TIME_LIMIT, "the pictures of the nodes.", || {
        (0..game.names.len())
            .filter_map(|node| game.picture(node).cloned())
            .collect::<Vec<_>>()
    });
    let messages = |list: &[Message]| list.iter().map(|it| message(&game, it)).collect::<Vec<_>>();
    let sentences = describe_moves(&game, &last_played);
    Ok(View {
        nodes: (0..game.names.len())
            .map(|index| node(protocol, &game, index))
            .collect(),
        pictures,
        in_flight: messages(&game.in_flight),
        kept: game
            .kept
            .iter()
            .map(|(name, kept)| KeptView {
                name: name.clone(),
                messages: messages(kept),
                is_released: game.released.contains(name),
            })
            .collect(),
        cut_links: game.cut_links.iter().copied().collect(),
        meaning: game.meaning(first_entries.last().map_or(0, |it| *it)..game.timeline.len()),
        first_entries,
        findings,
        sentence: sentences.join(" "),
        opening: sentences.first().cloned().unwrap_or_default(),
        move_count: game.move_count,
        guarantees: game.guarantees,
        notes: game.notes,
        timeline: game.timeline,
    })
}

/// Describes the moves of one line. A long loop is cut short.
fn describe_moves(game: &Game, played: &[Played]) -> Vec<String> {
    const MAX_PASSAGES: usize = 3;
    let passages = stops::passages(game, played);
    let first = passages.iter().take(MAX_PASSAGES);
    let mut sentences: Vec<_> = first
        .flat_map(|passage| passage.sentences.clone())
        .collect();
    if passages.len() > MAX_PASSAGES {
        sentences.push("The timeline has the rest.".to_owned());
    }
    sentences
}

fn node(protocol: &Protocol, game: &Game, index: usize) -> NodeView {
    NodeView {
        state: game.frame.nodes[index].clone(),
        title: capitalised(&game.wording().title(index)),
        buttons: buttons::of_node(protocol, game, index),
    }
}

fn message(game: &Game, message: &Message) -> MessageView {
    let Message {
        number,
        from,
        to,
        kind,
        ..
    } = *message;
    MessageView {
        number,
        from,
        to,
        kind,
        text: message.text.clone(),
        sent_in: message.sent_in,
        selector: buttons::selector(game, message),
    }
}
