//! A game after some moves, with the moves that can follow.

use serde::{Deserialize, Serialize};
use spacetime::story::{Highlight, Node};

use super::stops;
use crate::buttons::{self, Button};
use crate::game::{Game, Played, Start, Stop};
use crate::guard::{TIME_LIMIT, within};
use crate::highlights;
use crate::last_pictures::LastPictures;
use crate::lines::MAX_LINES;
use crate::meaning::{Meaning, MoveDescription};
use crate::picture::Picture;
use crate::sentence::capitalised;
use crate::session::SEED_PASSES;
use crate::steered::{Message, Protocol};
use crate::timeline::Entry;

/// The scene of a story that the moves end in.
#[derive(Default, Deserialize)]
pub(super) struct Scene {
    /// The index in the timeline at which the scene begins.
    first_entry: usize,
    /// The selectors of its `show:` lines.
    shows: Vec<String>,
}

#[derive(Serialize)]
pub(super) struct View {
    nodes: Vec<NodeView>,
    /// The picture of each node, in the order of `nodes`.
    pictures: Vec<Picture>,
    outsiders: Vec<Node>,
    in_flight: Vec<MessageView>,
    kept: Vec<KeptView>,
    cut_links: Vec<(usize, usize)>,
    highlights: Vec<Highlight>,
    timeline: Vec<Entry>,
    /// For each move, the index of its first entry in the timeline.
    first_entries: Vec<usize>,
    findings: Vec<FindingView>,
    guarantees: Vec<String>,
    #[serde(flatten)]
    last_move: MoveDescription,
    /// How the nodes reacted to the last move.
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
    /// The index of the move that caused the finding. A finding at boot counts towards move 0.
    #[serde(rename = "after")]
    move_index: usize,
    /// The finding as the terminal prints it.
    text: String,
    /// The finding as the page shows it. For a broken guarantee, it first says what users would
    /// suffer, from [`Playable::HARMS`](crate::Playable::HARMS).
    verdict: String,
    is_broken_guarantee: bool,
    guarantee: Option<String>,
}

/// Plays a new game from `start` through all `moves`, and returns a view of its final state. The
/// error says why a move is not possible.
pub(super) fn replay(
    protocol: &Protocol,
    start: &str,
    moves: &[String],
    scene: &Scene,
) -> Result<View, String> {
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
    let mut findings = take_findings(protocol, &mut game, 0);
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
        findings.extend(take_findings(protocol, &mut game, index));
    }

    let pictures = within(TIME_LIMIT, "the pictures of the nodes.", || {
        (0..game.names.len())
            .filter_map(|node| game.redraw(node).cloned())
            .collect::<Vec<_>>()
    });
    let last_move_start = first_entries.last().copied().unwrap_or(0);
    Ok(View {
        nodes: (0..game.names.len())
            .map(|index| node_view(protocol, &game, index))
            .collect(),
        pictures,
        in_flight: message_views(&game, &game.in_flight),
        kept: game
            .kept
            .iter()
            .map(|(name, kept)| KeptView {
                name: name.clone(),
                messages: message_views(&game, kept),
                is_released: game.released.contains(name),
            })
            .collect(),
        cut_links: game.cut_links.iter().copied().collect(),
        highlights: highlights::find(&game, scene.first_entry, &scene.shows)?,
        meaning: game.meaning(last_move_start..game.timeline.len()),
        first_entries,
        findings,
        last_move: describe_moves(&game, &last_played),
        move_count: game.move_count,
        outsiders: game.frame.outsiders,
        guarantees: game.guarantees,
        notes: game.notes,
        timeline: game.timeline,
    })
}

/// Takes the game's new findings, and attributes them to the move with this index.
fn take_findings(protocol: &Protocol, game: &mut Game, move_index: usize) -> Vec<FindingView> {
    game.take_frame()
        .findings
        .iter()
        .map(|finding| FindingView {
            move_index,
            text: finding.to_string(),
            verdict: protocol.vocabulary.verdict(finding),
            is_broken_guarantee: finding.is_broken_guarantee(),
            guarantee: finding.guarantee().map(str::to_owned),
        })
        .collect()
}

/// Describes the moves of one line. A long loop is cut short.
fn describe_moves(game: &Game, played: &[Played]) -> MoveDescription {
    const MAX_GROUPS: usize = 3;
    let groups = stops::group_moves(game, played);
    let mut sentences: Vec<_> = groups
        .iter()
        .take(MAX_GROUPS)
        .flat_map(|group| group.sentences.clone())
        .collect();
    if groups.len() > MAX_GROUPS {
        sentences.push("The timeline has the rest.".to_owned());
    }
    MoveDescription::from_sentences(&sentences)
}

fn node_view(protocol: &Protocol, game: &Game, index: usize) -> NodeView {
    NodeView {
        state: game.frame.nodes[index].clone(),
        title: capitalised(&game.wording().title(index)),
        buttons: buttons::of_node(protocol, game, index),
    }
}

fn message_views(game: &Game, messages: &[Message]) -> Vec<MessageView> {
    messages
        .iter()
        .map(|message| MessageView {
            number: message.number,
            from: message.from,
            to: message.to,
            kind: message.kind,
            text: message.text.clone(),
            sent_in: message.sent_in,
            selector: buttons::selector(game, message),
        })
        .collect()
}
