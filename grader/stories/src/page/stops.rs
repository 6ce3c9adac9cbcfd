//! The places at which a reader stops in a story. They depend on the code, since that decides how often a loop runs.

use std::collections::BTreeSet;

use serde::Serialize;

use super::outline::Step;
use crate::command::{Command, Origin};
use crate::game::{Game, Played, Start};
use crate::guard::{TIME_LIMIT, within};
use crate::meaning::Meaning;
use crate::steered::Protocol;

const NOTHING: &str = "Nothing happens.";
const TIME_PASSES: &str = "Time passes, and the nodes' timers fire.";

#[derive(Serialize)]
pub(super) struct Stop {
    scene: usize,
    /// How many steps of the story have been played to their end.
    step: usize,
    /// Greater if steps follow that have no effect. They are played along with this stop.
    last_step: usize,
    /// What has been played of the step after those.
    lines: Vec<String>,
    /// What has happened since the stop before.
    sentence: String,
    /// The part of `sentence` that the step's summary shows.
    opening: String,
    #[serde(flatten)]
    meaning: Meaning,
    /// Where that begins in the timeline. None after a step that fails.
    first_entry: Option<usize>,
}

/// The moves between two stops.
pub(super) struct Passage {
    lines: Vec<String>,
    /// Describes the moves. It is never empty.
    pub(super) sentences: Vec<String>,
    meaning: Meaning,
    first_entry: usize,
}

/// A step that the code cannot play is one stop, and so is each after it. The view of such a stop says what is wrong.
pub(super) fn of_story(
    protocol: &Protocol,
    start: &str,
    steps: &[Step],
) -> Result<Vec<Stop>, String> {
    let start = Start::parse(start)?;
    let game = within(TIME_LIMIT, "the start of the game.", || {
        Game::new(protocol, &start)
    });
    let mut game = game.ok().flatten();
    game.iter_mut().for_each(Game::start_captions);
    let mut stops: Vec<Stop> = Vec::new();
    for (index, step) in steps.iter().enumerate() {
        let whole = |sentences: &[String], first_entry| Stop {
            scene: step.scene,
            step: index + 1,
            last_step: index + 1,
            lines: Vec::new(),
            sentence: sentences.join(" "),
            opening: sentences[0].clone(),
            meaning: Meaning::default(),
            first_entry,
        };
        let Some(mut passages) = game.as_mut().and_then(|game| play(game, step)) else {
            game = None;
            stops.push(whole(std::slice::from_ref(&step.sentence), None));
            continue;
        };
        if let Some(last) = passages.pop() {
            let mut lines = Vec::new();
            for passage in passages {
                lines.extend(passage.lines);
                stops.push(Stop {
                    step: index,
                    last_step: index,
                    lines: lines.clone(),
                    meaning: passage.meaning,
                    ..whole(&passage.sentences, Some(passage.first_entry))
                });
            }
            stops.push(Stop {
                meaning: last.meaning,
                ..whole(&last.sentences, Some(last.first_entry))
            });
        } else if let Some(last) = stops.last_mut().filter(|it| it.scene == step.scene) {
            last.last_step = index + 1;
        } else if steps.get(index + 1).is_none_or(|it| it.scene != step.scene) {
            stops.push(whole(
                &[NOTHING.to_owned()],
                game.as_ref().map(|it| it.timeline.len()),
            ));
        }
    }
    Ok(stops)
}

fn play(game: &mut Game, step: &Step) -> Option<Vec<Passage>> {
    let mut played = Vec::new();
    for line in &step.lines {
        let moves = within(TIME_LIMIT, &format!("`{line}`."), || {
            game.play_and_list(line)
        });
        played.extend(moves.ok()?);
    }
    Some(passages(game, &played))
}

/// Returns whether the end of `before` and the start of `after` form one series of timeouts on three or more nodes.
fn is_tick(before: &[&Played], after: &[&Played]) -> bool {
    let node = |it: &&Played| match it.source.command {
        Command::Timeout(node, _) => Some(node),
        _ => None,
    };
    let earlier = Vec::from_iter(before.iter().rev().map_while(node));
    let later = Vec::from_iter(after.iter().map_while(node));
    let nodes = BTreeSet::from_iter(earlier.iter().chain(&later));
    !earlier.is_empty() && !later.is_empty() && nodes.len() >= 3
}

/// One for each move that has an effect. A shorthand that the protocol words stays together, and a `drop` stays with
/// the exchange that it ends. The timers that a shorthand fires on many nodes in a row stay together too.
pub(super) fn passages(game: &Game, played: &[Played]) -> Vec<Passage> {
    let wording = game.wording();
    let mut passages: Vec<Passage> = Vec::new();
    for group in played.chunk_by(|_, next| next.source.origin == Origin::InShorthand) {
        let effective = Vec::from_iter(group.iter().filter(|it| it.has_effect));
        if let Origin::OpensShorthand(text) = &group[0].source.origin
            && let Some(sentence) = wording.of_protocol(text)
            && effective.len() > 1
        {
            passages.push(Passage {
                lines: effective.iter().map(|it| it.source.text.clone()).collect(),
                sentences: vec![sentence],
                meaning: Meaning::default(),
                first_entry: effective[0].first_entry,
            });
            continue;
        }
        for (index, one) in effective.iter().enumerate() {
            let line = one.source.text.clone();
            let sentences = wording.of_played(&one.source.command, &one.events);
            let ends_exchange = index > 0 && matches!(one.source.command, Command::Drop(_));
            let continues_tick = is_tick(&effective[..index], &effective[index..]);
            match passages.last_mut() {
                Some(last) if continues_tick => {
                    last.lines.push(line);
                    last.sentences = vec![TIME_PASSES.to_owned()];
                }
                Some(last) if ends_exchange => {
                    last.lines.push(line);
                    last.sentences.extend(sentences);
                }
                _ => passages.push(Passage {
                    lines: vec![line],
                    sentences,
                    meaning: Meaning::default(),
                    first_entry: one.first_entry,
                }),
            }
        }
    }
    let mut end = game.timeline.len();
    for passage in passages.iter_mut().rev() {
        passage.meaning = game.meaning(passage.first_entry..end);
        end = passage.first_entry;
    }
    passages
}
