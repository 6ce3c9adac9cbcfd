//! Makes random variations of stories for exams, and traces their runs. The caller decides which
//! runs become questions.

use std::time::Duration;

use spacetime::story::{Finding, Trace, Variations, main_finding};
use testbed::Random;

use crate::game::Game;
use crate::guard::within;
use crate::random::draw_move;
use crate::steered::Protocol;
use crate::story::{self, Story};
use crate::words::first_word;

/// Only the course's verified code runs here, so a delay is far more likely to come from a busy
/// machine than from an endless loop.
const TIME_LIMIT: Duration = Duration::from_mins(5);
const VARIATIONS_PER_STORY: usize = 80;
/// The number of moves added after a story's end, so that the decisive step is not always the last.
const TRAILING_MOVES: usize = 3;
/// A slot for a random move stays empty if this many draws give no move that can be played.
const MAX_DRAWS_PER_SLOT: usize = 20;

pub(crate) fn draw(
    protocol: &Protocol,
    stories: &[Story],
    seed: u64,
) -> Result<Variations, String> {
    let mut random = Random::from_seed(seed);
    let mut variations = Variations::default();
    protocol.legend.clone_into(&mut variations.legend);
    for story in stories.iter().filter(|story| story.is_examined) {
        let mut scripts = vec![story::script(&story.start, &story.lines())];
        for _ in 0..VARIATIONS_PER_STORY {
            scripts.push(within(TIME_LIMIT, &story.narration.name, || {
                vary(protocol, story, &mut random)
            })?);
        }
        variations.stories.push((story.narration.clone(), scripts));
    }
    Ok(variations)
}

fn open(protocol: &Protocol, story: &Story) -> Result<Game, String> {
    let game = Game::new(protocol, &story.start).map_err(|stop| stop.to_string())?;
    game.ok_or_else(|| {
        format!(
            "the story `{}` must begin with `nodes`",
            story.narration.name
        )
    })
}

/// Returns the script of one random variation. Stored exams depend on the order of the draws.
fn vary(protocol: &Protocol, story: &Story, random: &mut Random) -> Result<String, String> {
    let mut game = open(protocol, story)?;
    let mut plot = story.lines();

    // Let two nodes swap roles, if they start in the same state.
    let [one, other] = [(); 2].map(|()| &game.frame.nodes[random.below(game.names.len())]);
    if one.facts == other.facts {
        for line in &mut plot {
            *line = swap_names(line, &one.name, &other.name);
        }
    }

    // Leave out a move about half of the time.
    let left_out = random.below(2 * plot.len());
    if plot
        .get(left_out)
        .is_some_and(|line| !story::is_check(line))
    {
        plot.remove(left_out);
    }

    // Add empty slots, which will be filled with random moves.
    let mut verbs = vec!["do", "deliver", "timeout"];
    verbs.extend(plot.iter().map(|line| first_word(line)));
    let mut slots: Vec<Option<&String>> = plot.iter().map(Some).collect();
    for _ in 0..1 + random.below(3) {
        slots.insert(random.below(slots.len().max(1)), None);
    }
    slots.extend([None; TRAILING_MOVES]);

    let mut moves = Vec::new();
    // Start above the values that the stories use, so that the new ones are unique.
    for (unique, slot) in (31 + random.below(40)..).zip(slots) {
        if let Some(line) = slot {
            moves.push(line.clone());
            if game.play(line).is_err() {
                break;
            }
        } else {
            for _ in 0..MAX_DRAWS_PER_SLOT {
                let line = draw_move(protocol, &game, random, unique);
                if verbs.contains(&first_word(&line)) && game.play(&line).is_ok() {
                    moves.push(line);
                    break;
                }
            }
        }
    }
    Ok(story::script(&story.start, &moves))
}

fn swap_names(line: &str, one: &str, other: &str) -> String {
    let swapped = |word: &str| match word.trim_end_matches([' ', ';']) {
        name if name == one => word.replacen(one, other, 1),
        name if name == other => word.replacen(other, one, 1),
        _ => word.to_owned(),
    };
    line.split_inclusive(' ').map(swapped).collect()
}

pub(crate) fn trace(protocol: &Protocol, script: &str) -> Result<Trace, String> {
    let story = Story::parse("variation", script, &protocol.vocabulary)?;
    within(TIME_LIMIT, script, || {
        let mut game = open(protocol, &story)?;
        game.tracer.get_or_insert_default().trace.start = game.frame.nodes.clone();
        for line in story.lines() {
            if let Err(stop) = game.play(&line) {
                game.frame.findings.push(Finding::Stalled(stop.to_string()));
                break;
            }
        }
        let mut trace = game.tracer.unwrap_or_default().trace;
        trace.finding = main_finding(&[game.frame]).cloned();
        Ok(trace)
    })
}
