//! Turns the moves of a counterexample into a story.

use serde::Serialize;

use crate::command::Command;
use crate::game::{Game, Played, Start};
use crate::guard::{TIME_LIMIT, within};
use crate::lines::MAX_LINES;
use crate::meaning::{Meaning, MoveDescription};
use crate::sentence::{and_list, duration};
use crate::steered::{Message, Protocol};
use crate::words::with_plain_spaces;

#[derive(Serialize)]
pub(crate) struct Narrated {
    /// Explains the protocol's terms.
    background: &'static str,
    /// Says how many nodes there are, if there are several and they are all of one kind.
    size: Option<String>,
    /// There is one step for each move. The page merges an idle step into the next one, and the
    /// sentences number the steps accordingly.
    steps: Vec<Step>,
    /// Each step as one text.
    sentences: Vec<String>,
    /// The text of a story with a scene for each move. It leaves out the meaning, which differs
    /// with the rule.
    story: String,
    /// Says which guarantee the moves break, if they break one.
    verdict: Option<String>,
}

#[derive(Serialize)]
struct Step {
    /// What begins the step: a timer, an input, a fault or a late message.
    #[serde(flatten)]
    description: MoveDescription,
    #[serde(flatten)]
    meaning: Meaning,
}

impl Step {
    fn text(&self) -> String {
        [
            std::slice::from_ref(&self.description.full),
            &self.meaning.sentences,
        ]
        .concat()
        .join(" ")
    }
}

/// Plays the moves and describes each one. It stops after the first move that the code cannot make.
pub(crate) fn narrate(
    protocol: &Protocol,
    start: &str,
    moves: &[String],
) -> Result<Narrated, String> {
    if moves.len() > MAX_LINES {
        return Err(format!(
            "This run has more than {MAX_LINES} moves, which is the limit."
        ));
    }
    let start = Start::parse(start)?;
    within(TIME_LIMIT, "the moves that bad weather has found.", || {
        let game = Game::new(protocol, &start).map_err(|stop| stop.to_string())?;
        let mut game = game.ok_or("expected `nodes NAME…` before the moves")?;
        game.start_captions();

        let mut steps: Vec<Step> = Vec::new();
        let mut story = start.line();
        let mut history = History::default();
        for line in moves {
            let first_entry = game.timeline.len();
            history.move_start = first_entry;
            if !steps.last().is_some_and(|step| step.meaning.is_idle) {
                history.first_entries.push(first_entry);
            }
            let outcome = game.play_and_list(line);
            let step = match &outcome {
                Ok(played) => history.describe(
                    &game,
                    played,
                    meaning_with_delays(&game, played, first_entry),
                ),
                Err(stop) => {
                    let sentence = game.wording().describe_line(line)?;
                    Step {
                        description: MoveDescription::from_sentences(&[sentence]),
                        meaning: Meaning::from_sentence(stop.to_string()),
                    }
                }
            };
            let text = with_plain_spaces(&step.description.full);
            story += &format!("\n> {text}\n{}", with_plain_spaces(line));
            steps.push(step);
            if outcome.is_err() {
                break;
            }
        }

        let findings = game.take_frame().findings;
        let count = game.names.len();
        let noun = if count > 1 {
            game.wording().common_noun()
        } else {
            None
        };
        Ok(Narrated {
            background: protocol.background,
            size: noun.map(|noun| format!("The cluster has {count} {noun}s.")),
            sentences: steps.iter().map(Step::text).collect(),
            steps,
            story,
            verdict: findings
                .first()
                .map(|finding| protocol.vocabulary.verdict(finding)),
        })
    })
}

/// Remembers earlier steps, in order to say where a late message comes from.
#[derive(Default)]
struct History {
    /// For each step that the page shows, the index of its first entry in the timeline.
    first_entries: Vec<usize>,
    /// The index of the current move's first entry.
    move_start: usize,
    /// The numbers of the messages that have arrived.
    delivered: Vec<usize>,
}

impl History {
    /// Describes the timers, inputs, faults and late messages of a step. The captions describe all
    /// other messages.
    fn describe(&mut self, game: &Game, played: &[Played], mut meaning: Meaning) -> Step {
        let mut causes = Vec::new();
        for step in played {
            let command = &step.source.command;
            match command {
                Command::Keep(..) | Command::Drop(_) => {}
                Command::Deliver(_) | Command::Release(_) => {
                    for message in &step.delivered {
                        if let Some(text) = self.note_arrival(game, message) {
                            causes.push((command, text));
                        }
                    }
                }
                _ => causes.push((command, game.wording().describe_command(command))),
            }
        }

        // The reader needs every input, fault and late message, but a timer only if a node reacts.
        meaning.is_idle = meaning.phrase_sentences.is_empty()
            && causes
                .iter()
                .all(|(command, _)| matches!(command, Command::Timeout(..)));

        let lead_up = meaning
            .headline
            .as_ref()
            .and_then(|headline| headline.lead_up.as_ref());
        let short = match (causes.as_slice(), lead_up) {
            ([], _) => "No message arrives.".to_owned(),
            // What a node does says more than the timer that made it act.
            ([(Command::Timeout(..), _), ..], Some(lead_up)) => lead_up.clone(),
            ([(Command::Wait(time), _), (_, next), ..], _) => {
                format!("After {}: {next}", duration(*time))
            }
            ([(_, first), ..], _) => first.clone(),
        };
        let sentences: Vec<_> = causes.into_iter().map(|(_, text)| text).collect();
        let full = if sentences.is_empty() {
            short.clone()
        } else {
            sentences.join(" ")
        };
        Step {
            description: MoveDescription { full, short },
            meaning,
        }
    }

    /// Notes that a message has arrived, and describes it if it is late or a duplicate.
    fn note_arrival(&mut self, game: &Game, message: &Message) -> Option<String> {
        let is_duplicate = self.delivered.contains(&message.number);
        self.delivered.push(message.number);

        // Steps count from 1 here, and a message that was sent at boot comes from step 0.
        let has_begun = |first: &usize| Some(*first) <= message.sent_in;
        let origin = self.first_entries.partition_point(has_begun);
        let present = self.first_entries.len();
        let [from, to] = [message.from, message.to].map(|node| game.wording().title(node));
        let when = match origin {
            0 => "at the start".to_owned(),
            step if step < present => format!("in step {step}"),
            _ if is_duplicate => "in this step".to_owned(),
            _ if message.sent_in < Some(self.move_start) => "a moment ago".to_owned(),
            _ => return None,
        };
        let how = if is_duplicate { "again" } else { "only now" };
        Some(format!(
            "A message that {from} sent {when} reaches {to} {how}."
        ))
    }
}

/// Returns the captions of a step, and says which of its messages are delayed.
fn meaning_with_delays(game: &Game, played: &[Played], first_entry: usize) -> Meaning {
    let mut meaning = game.meaning(first_entry..game.timeline.len());
    let title = |node| game.wording().title(node);
    let mut delayed = Vec::new();
    for step in played {
        if let Command::Keep(_, name) = &step.source.command
            && !game.released.contains(name)
        {
            let kept = game.kept.get(name).into_iter().flatten();
            delayed.extend(
                kept.map(|message| {
                    format!("from {} to {}", title(message.from), title(message.to))
                }),
            );
        }
    }
    if !delayed.is_empty() {
        let noun = if delayed.len() == 1 {
            "the message"
        } else {
            "the messages"
        };
        let text = format!("The network delays {noun} {}.", and_list(delayed));
        meaning.sentences.push(text);
    }
    meaning
}
