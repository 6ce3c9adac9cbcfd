//! What the page needs before the first move: the steps of each story, and the protocol's commands.

use serde::{Deserialize, Serialize};
use spacetime::story::Narration;

use crate::buttons;
use crate::command;
use crate::game::Start;
use crate::random;
use crate::sentence::Wording;
use crate::session::SEED_PASSES;
use crate::steered::Protocol;
use crate::story::{self, Story};
use crate::words;

#[derive(Serialize)]
pub(super) struct Outline {
    legend: &'static str,
    /// The start of a game without a story.
    start: String,
    /// The usage and the help text of each command.
    commands: Vec<(String, &'static str)>,
    notation: &'static str,
    waits: Vec<String>,
    has_messages: bool,
    /// Why a node that has crashed must stay down, if it must.
    no_restart: Option<&'static str>,
    plots: Vec<Plot>,
}

/// A story or a failing run, divided into the steps that the page plays.
#[derive(Serialize)]
pub(super) struct Plot {
    narration: Narration,
    start: String,
    steps: Vec<Step>,
}

/// A line of the plot, the checks around it, and the links that are cut or healed before it. The
/// address of a run counts these steps, so their number must stay the same.
#[derive(Default, Serialize, Deserialize)]
pub(super) struct Step {
    pub(super) scene: usize,
    pub(super) lines: Vec<String>,
    /// The same as `lines`, except for the story's `links:` lines.
    plot_lines: Vec<String>,
    pub(super) sentence: String,
}

pub(super) fn build(protocol: &Protocol, stories: &[Story]) -> Outline {
    let vocabulary = &protocol.vocabulary;
    let inputs = vocabulary
        .inputs
        .iter()
        .map(|(usage, help)| (format!("do NODE {usage}"), *help));
    let moves = command::moves(vocabulary)
        .into_iter()
        .map(|(usage, help)| (usage.to_owned(), help));
    Outline {
        legend: protocol.legend,
        start: Start::Nodes(words::split(vocabulary.nodes)).line(),
        commands: moves.chain(inputs).collect(),
        notation: command::NOTATION,
        waits: buttons::waits(stories),
        has_messages: !vocabulary.kinds.is_empty(),
        no_restart: vocabulary.no_restart,
        plots: stories
            .iter()
            .map(|story| plot_story(protocol, story))
            .collect(),
    }
}

fn plot_story(protocol: &Protocol, story: &Story) -> Plot {
    let mut steps: Vec<Step> = Vec::new();
    for (scene, moves) in story.moves.iter().enumerate() {
        for (number, line) in moves {
            let has_move = |step: &Step| !step.plot_lines.iter().all(|line| story::is_check(line));
            let joins =
                |step: &Step| step.scene == scene && (story::is_check(line) || !has_move(step));
            if !steps.last().is_some_and(joins) {
                steps.push(Step {
                    scene,
                    ..Step::default()
                });
            }
            let last = steps.len() - 1;
            steps[last].lines.push(line.clone());
            if !story.link_lines.contains(number) {
                steps[last].plot_lines.push(line.clone());
            }
        }
    }
    Plot::new(protocol, story.narration.clone(), &story.start, steps)
}

impl Plot {
    fn new(protocol: &Protocol, narration: Narration, start: &Start, mut steps: Vec<Step>) -> Self {
        let wording = Wording {
            vocabulary: &protocol.vocabulary,
            names: match start {
                Start::Nodes(names) => names,
                Start::BeforeFailure(_) => &[],
            },
        };
        for step in &mut steps {
            let in_words =
                |line: &String| wording.describe_line(line).unwrap_or(format!("`{line}`"));
            let sentences: Vec<_> = step.lines.iter().map(in_words).collect();
            sentences.join(" ").trim().clone_into(&mut step.sentence);
        }
        Self {
            narration,
            start: start.line(),
            steps,
        }
    }
}

/// Turns the failing run of a seed into a plot. For a graded simulation, the plot starts just
/// before the failure and has no steps. For random moves, it ends with the step that fails.
pub(super) fn plot_failure(protocol: &Protocol, seed: &str) -> Result<Plot, String> {
    let seed = words::seed(seed)?;
    let (start, moves) = if (protocol.replay)().is_some() {
        (Start::BeforeFailure(seed), Vec::new())
    } else {
        let found = random::try_seed(protocol, seed).ok_or(SEED_PASSES)?;
        (found.start, found.moves)
    };
    let steps = moves.into_iter().map(|line| Step {
        lines: vec![line.clone()],
        plot_lines: vec![line],
        ..Step::default()
    });
    Ok(Plot::new(
        protocol,
        Narration::default(),
        &start,
        steps.collect(),
    ))
}
