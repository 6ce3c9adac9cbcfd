//! Checks that a simulation lets nothing cross a cut link.

use std::collections::BTreeSet;

use spacetime::story::{Event, Node};
use testbed::Random;

use crate::game::{Game, Start};
use crate::guard::{TIME_LIMIT, within};
use crate::links::Links;
use crate::random::draw_move;
use crate::steered::Protocol;
use crate::{story, words};

const RUNS: u64 = 24;
/// The number of moves before the partition. They give the nodes some state, and put messages in
/// flight.
const MOVES_BEFORE: usize = 12;
const MOVES_AFTER: usize = 40;
/// The first number used in inputs after the partition. It is large, so that no counter of a
/// protocol is mistaken for a leaked value.
const FIRST_NUMBER: usize = 7_001;

/// Splits the nodes into two sides, and plays random moves. The error describes a run in which a
/// move on one side has changed a node on the other, or in which a node shows a value that only the
/// other side was given.
pub(crate) fn check(protocol: &Protocol) -> Result<(), String> {
    let names = words::split(protocol.vocabulary.nodes);
    let start = Start::Nodes(names.clone());
    if names.len() < 2 {
        return Ok(());
    }

    for seed in 0..RUNS {
        let mut run = Run {
            protocol,
            random: Random::from_seed(seed),
            game: Game::new(protocol, &start)
                .map_err(|stop| stop.to_string())?
                .ok_or("the game does not begin")?,
            moves: Vec::new(),
        };
        let context = format!("the moves across a partition, with seed {seed}");
        within(TIME_LIMIT, &context, || run.play()).map_err(|leak| {
            let script = story::script(&start, &run.moves);
            format!("{leak}, after these moves of seed {seed}:\n{script}")
        })?;
    }
    Ok(())
}

struct Run<'a> {
    protocol: &'a Protocol,
    random: Random,
    game: Game,
    moves: Vec<String>,
}

impl Run<'_> {
    fn play(&mut self) -> Result<(), String> {
        let names = self.game.names.clone();
        // Each bit is the side of a node, and neither side is empty.
        let bits = 1 + self.random.below((1 << names.len()) - 2);
        let side = |node: usize| bits >> node & 1;
        let members = |wanted| {
            let nodes = (0..names.len()).filter(|node| side(*node) == wanted);
            nodes
                .map(|node| names[node].as_str())
                .collect::<Vec<_>>()
                .join(" ")
        };
        let cut = format!("cut {} | {}", members(0), members(1));

        for number in 0..MOVES_BEFORE {
            self.play_random_move(number);
        }
        self.play_line(&cut);

        // A side's secrets are the values that only its own nodes have been given.
        let mut secrets = [BTreeSet::new(), BTreeSet::new()];
        for number in (FIRST_NUMBER..).take(MOVES_AFTER) {
            let before = self.game.frame.nodes.clone();
            let first_entry = self.game.timeline.len();
            let writes = self.game.shared_links().map(Links::writes);
            self.play_random_move(number);
            if writes != self.game.shared_links().map(Links::writes) {
                // The input has cut or healed a link, and has done nothing else.
                self.play_line(&cut);
                continue;
            }

            // Find out on which sides the move took place.
            let mut has_acted = [false; 2];
            for entry in &self.game.timeline[first_entry..] {
                match &entry.event {
                    Event::Delivered(from, to, text) if side(*from) != side(*to) => {
                        return Err(format!("`{text}` has crossed a cut link"));
                    }
                    Event::Delivered(_, node, _) => has_acted[side(*node)] = true,
                    Event::Local(node, text) => {
                        has_acted[side(*node)] = true;
                        let values =
                            values(text).filter(|value| value.contains(&number.to_string()));
                        secrets[side(*node)].extend(values.map(str::to_owned));
                    }
                    _ => {}
                }
            }

            // A side that did not act must be unchanged, and neither may know the secrets of the
            // other.
            for (index, node) in self.game.frame.nodes.iter().enumerate() {
                if !has_acted[side(index)] && *node != before[index] {
                    return Err(format!("{} has changed across a cut link", node.name));
                }
                if let Some(value) = shown_among(node, &secrets[1 - side(index)]) {
                    return Err(format!("{} has got {value} across a cut link", node.name));
                }
            }
        }
        Ok(())
    }

    fn play_random_move(&mut self, number: usize) {
        let line = draw_move(self.protocol, &self.game, &mut self.random, number);
        self.play_line(&line);
    }

    /// Plays a line and ignores errors, since other checks report failures of the code.
    fn play_line(&mut self, line: &str) {
        if self.game.play(line).is_ok() {
            self.moves.push(line.to_owned());
        }
    }
}

fn values(text: &str) -> impl Iterator<Item = &str> {
    text.split(|letter: char| !letter.is_alphanumeric())
}

fn shown_among<'a>(node: &'a Node, secrets: &BTreeSet<String>) -> Option<&'a str> {
    let mut shown = node.facts.iter().flat_map(|(_, text)| values(text));
    shown.find(|value| secrets.contains(*value))
}
