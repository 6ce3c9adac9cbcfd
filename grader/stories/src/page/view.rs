//! A game after some moves, with the moves that can follow.

use serde::Serialize;
use spacetime::story::{Finding, Node};

use crate::game::{Game, Start, Stop};
use crate::guard::{TIME_LIMIT, within};
use crate::hunt::count_moves;
use crate::lines::MOST_LINES;
use crate::picture::{Album, Picture};
use crate::session::PASSES;
use crate::steered::{Message, Protocol};
use crate::timeline::Entry;
use crate::words::first_word;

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
    /// Why the last move had no effect.
    notes: Vec<String>,
    /// As a hunt counts them.
    move_count: usize,
}

#[derive(Serialize)]
struct NodeView {
    state: Node,
    /// The label and the line of each move that the node can make now.
    moves: Vec<(String, String)>,
}

#[derive(Serialize)]
struct MessageView {
    number: usize,
    from: usize,
    to: usize,
    kind: &'static str,
    text: String,
    sent_in: Option<usize>,
    /// What selects this message alone, after `deliver`, `drop` or `keep`.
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
    is_broken_guarantee: bool,
}

/// The error says why a move cannot be made. The page then keeps the view before it.
pub(super) fn after(protocol: &Protocol, start: &str, moves: &[String]) -> Result<View, String> {
    if moves.len() > MOST_LINES {
        return Err(format!(
            "This run has {} moves, and the limit is {MOST_LINES}.",
            moves.len()
        ));
    }
    let start = Start::parse(start)?;
    let game = within(TIME_LIMIT, "the start of the game.", || {
        Game::new(protocol, &start)
    });
    let mut game = game.map_err(|stop| stop.to_string())?.ok_or(PASSES)?;
    game.album = Some(Album::default());
    let (mut first_entries, mut findings) = (Vec::new(), Vec::new());
    let mut note_findings = |after, game: &mut Game| {
        findings.extend(
            game.take_frame()
                .findings
                .iter()
                .map(|it: &Finding| FindingView {
                    after,
                    text: it.to_string(),
                    is_broken_guarantee: it.is_broken_guarantee(),
                }),
        );
    };
    note_findings(0, &mut game);
    for (index, line) in moves.iter().enumerate() {
        first_entries.push(game.timeline.len());
        match within(TIME_LIMIT, &format!("`{line}`."), || game.play(line)) {
            Ok(()) => note_findings(index, &mut game),
            Err(Stop::Failed(finding)) => return Err(finding.to_string()),
            Err(stop) => return Err(format!("`{line}` is not possible: {stop}")),
        }
    }
    let pictures = within(TIME_LIMIT, "the pictures of the nodes.", || {
        Vec::from_iter((0..game.names.len()).filter_map(|node| game.picture(node).cloned()))
    });
    let inputs = moves.iter().filter(|line| first_word(line) == "do").count();
    let inputs = sample_inputs(protocol, inputs + 1, &game.names);
    let messages = |list: &[Message]| Vec::from_iter(list.iter().map(|it| message(&game, it)));
    Ok(View {
        nodes: Vec::from_iter(
            (0..game.names.len()).map(|index| node(protocol, &game, index, &inputs)),
        ),
        pictures,
        in_flight: messages(&game.in_flight),
        kept: Vec::from_iter(game.kept.iter().map(|(name, kept)| KeptView {
            name: name.clone(),
            messages: messages(kept),
            is_released: game.released.contains(name),
        })),
        cut_links: Vec::from_iter(game.cut_links.iter().copied()),
        first_entries,
        findings,
        move_count: count_moves(moves),
        notes: game.notes,
        timeline: game.timeline,
    })
}

/// A sample may alternate between two choices, so the next one adds the inputs that differ by more than a number.
fn sample_inputs(protocol: &Protocol, unique: usize, names: &[String]) -> Vec<String> {
    let without_digits = |text: &str| text.replace(|it: char| it.is_ascii_digit(), "");
    let mut inputs: Vec<String> = Vec::new();
    for input in (protocol.sample_inputs)(unique, names) {
        if !inputs.contains(&input) {
            inputs.push(input);
        }
    }
    for input in (protocol.sample_inputs)(unique + 1, names) {
        if inputs
            .iter()
            .all(|it| without_digits(it) != without_digits(&input))
        {
            inputs.push(input);
        }
    }
    inputs
}

fn node(protocol: &Protocol, game: &Game, index: usize, inputs: &[String]) -> NodeView {
    let state = game.frame.nodes[index].clone();
    let (name, mut moves) = (&state.name, Vec::new());
    if !state.is_down {
        for timer in game.timers(index) {
            let offer = (
                format!("Fire the {timer} timer"),
                format!("timeout {name} {timer}"),
            );
            if !moves.contains(&offer) {
                moves.push(offer);
            }
        }
        let accepted = inputs.iter().filter(|input| game.accepts(index, input));
        moves.extend(accepted.map(|input| (format!("`{input}`"), format!("do {name} {input}"))));
        moves.push(("Crash".to_owned(), format!("crash {name}")));
    } else if protocol.vocabulary.no_restart.is_none() {
        moves.push(("Restart".to_owned(), format!("restart {name}")));
    }
    NodeView { state, moves }
}

/// A link keeps its meaning when the same moves run on other code, and a number may not. So the number comes last.
fn message(game: &Game, message: &Message) -> MessageView {
    let Message {
        number,
        from,
        to,
        kind,
        ..
    } = *message;
    let link = format!("{} {}", game.names[from], game.names[to]);
    let on_link = game
        .in_flight
        .iter()
        .filter(|it| (it.from, it.to) == (from, to));
    let selector = match (
        on_link.clone().count(),
        on_link.filter(|it| it.kind == kind).count(),
    ) {
        (1, _) => link,
        (_, 1) => format!("{link} only {kind}"),
        _ => format!("#{number}"),
    };
    MessageView {
        number,
        from,
        to,
        kind,
        text: message.text.clone(),
        sent_in: message.sent_in,
        selector,
    }
}
