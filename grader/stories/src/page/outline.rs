//! What the page needs before the first move: the stories in steps, and the words of the protocol.

use std::collections::BTreeSet;

use serde::Serialize;
use spacetime::story::Narration;

use crate::command;
use crate::game::Start;
use crate::random;
use crate::session::PASSES;
use crate::steered::Protocol;
use crate::story::{self, Story};
use crate::words::{self, first_word};

#[derive(Serialize)]
pub(super) struct Outline {
    legend: &'static str,
    /// The start of a game without a story.
    start: String,
    /// Usage and help of all that can be typed.
    commands: Vec<(String, &'static str)>,
    notation: &'static str,
    /// The moves with which the stories let time pass. There are none if the protocol reads no clock.
    waits: Vec<String>,
    plots: Vec<Plot>,
}

#[derive(Serialize)]
pub(super) struct Plot {
    narration: Narration,
    start: String,
    steps: Vec<Step>,
}

/// A move, and the checks around it.
#[derive(Serialize)]
struct Step {
    scene: usize,
    lines: Vec<String>,
}

pub(super) fn of_exercise(protocol: &Protocol, stories: &[Story]) -> Outline {
    let vocabulary = &protocol.vocabulary;
    let inputs = vocabulary.inputs.iter();
    let inputs = inputs.map(|(usage, help)| (format!("do NODE {usage}"), *help));
    let moves = command::moves(vocabulary).into_iter();
    let moves = moves.map(|(usage, help)| (usage.to_owned(), help));
    Outline {
        legend: protocol.legend,
        start: Start::Nodes(words::split(vocabulary.nodes)).line(),
        commands: moves.chain(inputs).collect(),
        notation: command::NOTATION,
        waits: waits(stories),
        plots: stories.iter().map(plot).collect(),
    }
}

/// The shortest and the longest wait, and one between them.
fn waits(stories: &[Story]) -> Vec<String> {
    let lines = Vec::from_iter(stories.iter().flat_map(Story::lines));
    let commands = lines
        .iter()
        .flat_map(|line| line.split([';', ':']))
        .map(str::trim);
    let times = commands
        .filter(|it| first_word(it) == "wait")
        .filter_map(|it| {
            let time = humantime::parse_duration(&it["wait".len()..].replace(' ', "")).ok()?;
            Some((time, it))
        });
    let times = Vec::from_iter(BTreeSet::from_iter(times));
    let chosen = BTreeSet::from([0, times.len() / 2, times.len().saturating_sub(1)]);
    let chosen = chosen.into_iter().filter_map(|index| times.get(index));
    chosen.map(|(_, command)| (*command).to_owned()).collect()
}

fn plot(story: &Story) -> Plot {
    let mut steps: Vec<Step> = Vec::new();
    for (scene, moves) in story.moves.iter().enumerate() {
        for (_, line) in moves {
            let has_no_move = |step: &Step| step.lines.iter().all(|it| story::is_check(it));
            match steps.last_mut() {
                Some(step)
                    if step.scene == scene && (story::is_check(line) || has_no_move(step)) =>
                {
                    step.lines.push(line.clone());
                }
                _ => steps.push(Step {
                    scene,
                    lines: vec![line.clone()],
                }),
            }
        }
    }
    Plot {
        narration: story.narration.clone(),
        start: story.start.line(),
        steps,
    }
}

/// A graded simulation starts just before its failure, and has no steps. A run of random moves fails in its last step.
pub(super) fn of_failure(protocol: &Protocol, seed: &str) -> Result<Plot, String> {
    let seed = words::seed(seed)?;
    let (start, moves) = if (protocol.replay)().is_some() {
        (Start::BeforeFailure(seed), Vec::new())
    } else {
        let found = random::try_seed(protocol, seed).ok_or(PASSES)?;
        (found.start, found.moves)
    };
    let step = |line| Step {
        scene: 0,
        lines: vec![line],
    };
    Ok(Plot {
        narration: Narration::default(),
        start: start.line(),
        steps: moves.into_iter().map(step).collect(),
    })
}
