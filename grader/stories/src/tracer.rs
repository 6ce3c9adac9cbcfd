//! Records each step of a game with its effects, for exam sheets.

use std::collections::BTreeMap;

use spacetime::story::{Event, Frame, Step, Trace};

use crate::steered::Message;

#[derive(Default)]
pub(crate) struct Tracer {
    pub(crate) trace: Trace,
    /// The step that sent each message, by the message's number.
    senders: BTreeMap<usize, usize>,
}

impl Tracer {
    /// Notes the last event of `frame`. `delivered` is the number of its message.
    pub(crate) fn note(&mut self, frame: &Frame, delivered: Option<usize>, sent: &[Message]) {
        let Some(event) = frame
            .events
            .last()
            .filter(|event| !matches!(event, Event::Lost(..)))
        else {
            return;
        };
        let index = self.trace.steps.len();
        let mut step = Step::new(event.clone());
        step.sent_in = delivered.and_then(|number| self.senders.get(&number).copied());
        step.sent = sent
            .iter()
            .map(|message| (message.to, message.text.clone()))
            .collect();
        for (node, old) in self.trace.before(index).into_iter().enumerate() {
            if *old != frame.nodes[node] {
                step.changed.push((node, frame.nodes[node].clone()));
            }
        }
        self.senders
            .extend(sent.iter().map(|message| (message.number, index)));
        self.trace.steps.push(step);
    }
}
