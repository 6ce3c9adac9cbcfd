//! The places at which a reader stops in a story. They depend on the code, since that decides how
//! often a loop runs.

use std::collections::BTreeSet;

use serde::Serialize;

use super::outline::Step;
use crate::command::{Command, Origin};
use crate::game::{Game, Played, Start};
use crate::guard::{TIME_LIMIT, within};
use crate::meaning::{Meaning, MoveDescription};
use crate::steered::Protocol;

const NOTHING: &str = "Nothing happens.";
const TIME_PASSES: &str = "Time passes, and the nodes' timers fire.";

#[derive(Serialize)]
pub(super) struct Stop {
    scene: usize,
    /// How many steps of the story have been played to their end.
    step: usize,
    /// The same as `step`, plus any steps without effect that follow and are played along with it.
    last_step: usize,
    /// The moves of the next step that have already been played.
    lines: Vec<String>,
    /// The moves since the previous stop.
    #[serde(flatten)]
    description: MoveDescription,
    #[serde(flatten)]
    meaning: Meaning,
    /// The index of this stop's first entry in the timeline, or `None` once a step has failed.
    first_entry: Option<usize>,
}

/// The moves between two stops.
pub(super) struct MoveGroup {
    lines: Vec<String>,
    /// Describes the moves. It is never empty.
    pub(super) sentences: Vec<String>,
    meaning: Meaning,
    first_entry: usize,
}

/// Plays a story and returns its stops. Once the code fails to play a step, each remaining step
/// becomes a single stop, whose view reports the problem.
pub(super) fn find(protocol: &Protocol, start: &str, steps: &[Step]) -> Result<Vec<Stop>, String> {
    let start = Start::parse(start)?;
    let game = within(TIME_LIMIT, "the start of the game.", || {
        Game::new(protocol, &start)
    });
    let mut game = game.ok().flatten();
    if let Some(game) = &mut game {
        game.start_captions();
    }

    let mut stops: Vec<Stop> = Vec::new();
    for (index, step) in steps.iter().enumerate() {
        let end_of_step = |sentences: &[String], first_entry| Stop {
            scene: step.scene,
            step: index + 1,
            last_step: index + 1,
            lines: Vec::new(),
            description: MoveDescription::from_sentences(sentences),
            meaning: Meaning::default(),
            first_entry,
        };
        let Some(mut groups) = game.as_mut().and_then(|game| play_step(game, step)) else {
            game = None;
            stops.push(end_of_step(std::slice::from_ref(&step.sentence), None));
            continue;
        };

        // Each group becomes a stop. A step without any joins a neighbour in its scene.
        if let Some(last) = groups.pop() {
            let mut lines = Vec::new();
            for group in groups {
                lines.extend(group.lines);
                stops.push(Stop {
                    step: index,
                    last_step: index,
                    lines: lines.clone(),
                    meaning: group.meaning,
                    ..end_of_step(&group.sentences, Some(group.first_entry))
                });
            }
            stops.push(Stop {
                meaning: last.meaning,
                ..end_of_step(&last.sentences, Some(last.first_entry))
            });
        } else if let Some(last) = stops.last_mut().filter(|other| other.scene == step.scene) {
            last.last_step = index + 1;
        } else if steps
            .get(index + 1)
            .is_none_or(|other| other.scene != step.scene)
        {
            stops.push(end_of_step(
                &[NOTHING.to_owned()],
                game.as_ref().map(|game| game.timeline.len()),
            ));
        }
    }
    Ok(stops)
}

/// Plays the lines of a step and groups their moves. Returns `None` if a line cannot be played.
fn play_step(game: &mut Game, step: &Step) -> Option<Vec<MoveGroup>> {
    let mut played = Vec::new();
    for line in &step.lines {
        let moves = within(TIME_LIMIT, &format!("`{line}`."), || {
            game.play_and_list(line)
        });
        played.extend(moves.ok()?);
    }
    Some(group_moves(game, &played))
}

/// Returns whether the end of `before` and the start of `after` form one series of timeouts on
/// three or more nodes. Such a series stands for the passing of time, and gets a single stop.
fn is_timeout_series(before: &[&Played], after: &[&Played]) -> bool {
    let node = |played: &&Played| match played.source.command {
        Command::Timeout(node, _) => Some(node),
        _ => None,
    };
    let earlier: Vec<_> = before.iter().rev().map_while(node).collect();
    let later: Vec<_> = after.iter().map_while(node).collect();
    let nodes: BTreeSet<_> = earlier.iter().chain(&later).collect();
    !earlier.is_empty() && !later.is_empty() && nodes.len() >= 3
}

/// Divides moves into groups, normally one for each move that has an effect. Moves stay together
/// if they form a shorthand with a sentence of its own, an exchange that ends in a `drop`, or a
/// shorthand's series of timeouts on many nodes.
pub(super) fn group_moves(game: &Game, played: &[Played]) -> Vec<MoveGroup> {
    let wording = game.wording();
    let mut groups: Vec<MoveGroup> = Vec::new();
    for expansion in played.chunk_by(|_, next| next.source.origin == Origin::InShorthand) {
        let effective: Vec<_> = expansion
            .iter()
            .filter(|played| played.has_effect)
            .collect();
        if let Origin::OpensShorthand(text) = &expansion[0].source.origin
            && let Some(sentence) = wording.custom_sentence(text)
            && effective.len() > 1
        {
            groups.push(MoveGroup {
                lines: effective
                    .iter()
                    .map(|played| played.source.text.clone())
                    .collect(),
                sentences: vec![sentence],
                meaning: Meaning::default(),
                first_entry: effective[0].first_entry,
            });
            continue;
        }
        for (index, current) in effective.iter().enumerate() {
            let line = current.source.text.clone();
            let sentences = wording.describe_played(&current.source.command, &current.events);
            let ends_exchange = index > 0 && matches!(current.source.command, Command::Drop(_));
            let continues_timeouts = is_timeout_series(&effective[..index], &effective[index..]);
            match groups.last_mut() {
                Some(last) if continues_timeouts => {
                    last.lines.push(line);
                    last.sentences = vec![TIME_PASSES.to_owned()];
                }
                Some(last) if ends_exchange => {
                    last.lines.push(line);
                    last.sentences.extend(sentences);
                }
                _ => groups.push(MoveGroup {
                    lines: vec![line],
                    sentences,
                    meaning: Meaning::default(),
                    first_entry: current.first_entry,
                }),
            }
        }
    }

    // A group's events end where those of the next one begin.
    let mut end = game.timeline.len();
    for group in groups.iter_mut().rev() {
        group.meaning = game.meaning(group.first_entry..end);
        end = group.first_entry;
    }
    groups
}
