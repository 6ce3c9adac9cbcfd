//! Writes steps as the moves of a story. Each timer or input gets one line, together with the
//! messages that it causes.

use serde::Serialize;

use super::steps::{MessageId, Replay, Step, origin};
use crate::buttons::selector_among;
use crate::command::link;
use crate::game::Start;
use crate::steered::{Message, Protocol};

#[derive(Serialize)]
pub(crate) struct Script {
    pub(super) start: String,
    pub(super) moves: Vec<String>,
}

/// Writes the steps whose indices are in `kept`. It must be possible to play all of them.
pub(super) fn write(
    protocol: &Protocol,
    names: &[String],
    steps: &[Step],
    kept: &[usize],
) -> Result<Script, String> {
    let mut writer = Writer {
        names,
        in_flight: Vec::new(),
        held: Vec::new(),
        commands: Vec::new(),
        last_wait: None,
    };
    let mut replay = Replay::new(protocol, names)?;
    writer.note_sent(&replay, None);

    let mut moves = Vec::new();
    for (place, &index) in kept.iter().enumerate() {
        let rest = &kept[place + 1..];
        let is_needed = |id: MessageId| {
            let mut later = rest.iter().map(|index| &steps[*index]);
            later.any(|step| matches!(step, Step::Deliver(delivered) if *delivered == id))
        };
        writer.write_step(&steps[index], &is_needed);
        replay.play(index, &steps[index], names);
        writer.note_sent(&replay, Some(index));

        // End the line, unless the next step is part of the same exchange.
        match rest.first() {
            Some(&next) if belong_together(steps, index, next) => continue,
            Some(_) => writer.clear_network(&is_needed),
            None => {}
        }
        moves.push(std::mem::take(&mut writer.commands).join("; "));
    }
    Ok(Script {
        start: Start::Nodes(names.to_vec()).line(),
        moves,
    })
}

fn belong_together(steps: &[Step], one: usize, next: usize) -> bool {
    match (&steps[one], &steps[next]) {
        (Step::Wait(_), _) | (Step::Cut(_) | Step::Heal(_), Step::Cut(_) | Step::Heal(_)) => true,
        _ => origin(steps, one) == origin(steps, next),
    }
}

struct Writer<'a> {
    names: &'a [String],
    /// The messages that will be in flight when a game has played the script so far.
    in_flight: Vec<(MessageId, Message)>,
    /// The messages that were held back with `keep`. The script calls them `late1`, `late2` and so
    /// on.
    held: Vec<MessageId>,
    /// The commands of the current line.
    commands: Vec<String>,
    /// The length of the last command in milliseconds, if it is a `wait`.
    last_wait: Option<u64>,
}

impl Writer<'_> {
    fn note_sent(&mut self, replay: &Replay, step: Option<usize>) {
        for (id, sent) in replay.messages.iter().filter(|(id, _)| id.sent_in == step) {
            self.in_flight
                .push((*id, replay.world.message(sent.number)));
        }
    }

    fn write_step(&mut self, step: &Step, is_needed: &dyn Fn(MessageId) -> bool) {
        let names = self.names;
        let earlier_wait = self.last_wait.take();
        let command = match step {
            Step::Deliver(id) => {
                if is_needed(*id) {
                    self.hold(*id);
                }
                match self.held.iter().position(|held| held == id) {
                    Some(place) => format!("release late{}", place + 1),
                    None => format!("deliver {}", self.take(*id).unwrap_or_default()),
                }
            }
            Step::Timeout(node, timer) => format!("timeout {} {timer}", names[*node]),
            Step::Input(node, text) => format!("do {} {text}", names[*node]),
            Step::Crash(node) => format!("crash {}", names[*node]),
            Step::Restart(node) => format!("restart {}", names[*node]),
            Step::Cut(cut @ (one, other)) => {
                self.in_flight
                    .retain(|(_, message)| link(message.from, message.to) != *cut);
                format!("cut {} {}", names[*one], names[*other])
            }
            Step::Heal((one, other)) => format!("heal {} {}", names[*one], names[*other]),
            Step::Wait(time) => {
                // Consecutive waits are merged into one command.
                if earlier_wait.is_some() {
                    self.commands.pop();
                }
                let total = earlier_wait.unwrap_or(0) + time;
                self.last_wait = Some(total);
                format!("wait {total}ms")
            }
        };
        self.commands.push(command);
    }

    /// Holds back the messages that a later line delivers, and drops the others.
    fn clear_network(&mut self, is_needed: &dyn Fn(MessageId) -> bool) {
        let ids: Vec<_> = self.in_flight.iter().map(|(id, _)| *id).collect();
        for id in ids.into_iter().filter(|id| is_needed(*id)) {
            self.hold(id);
        }
        if !std::mem::take(&mut self.in_flight).is_empty() {
            self.commands.push("drop".to_owned());
        }
    }

    fn hold(&mut self, id: MessageId) {
        if let Some(selector) = self.take(id) {
            self.held.push(id);
            let number = self.held.len();
            self.commands
                .push(format!("keep {selector} as late{number}"));
        }
    }

    /// Takes a message out of the network, and returns a selector that matches only that message.
    fn take(&mut self, id: MessageId) -> Option<String> {
        let place = self.in_flight.iter().position(|(other, _)| *other == id)?;
        let in_flight = self.in_flight.iter().map(|(_, message)| message);
        let selector = selector_among(in_flight, self.names, &self.in_flight[place].1);
        self.in_flight.remove(place);
        Some(selector)
    }
}
