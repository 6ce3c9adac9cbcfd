//! A run as the list of its steps, without their times. Unlike a run, such a list can be played with steps left out.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use super::run::Failure;
use crate::command::{Link, link};
use crate::guard::catch_panic;
use crate::steered::{Protocol, Sent, Steered};

/// Nodes are indices.
#[derive(Clone)]
pub(super) enum Step {
    Deliver(MessageId),
    /// With the name of the timer.
    Timeout(usize, String),
    Input(usize, String),
    Crash(usize),
    Restart(usize),
    /// With whether the link is cut.
    SetLink(Link, bool),
    /// In milliseconds.
    Wait(u64),
}

/// Unlike the number of a message, this keeps its meaning when other steps are left out.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct MessageId {
    /// The index of the step that has sent it; none for the start of the nodes.
    pub(super) sent_in: Option<usize>,
    to: usize,
    /// How many messages that step had sent to the same receiver before.
    earlier: usize,
}

impl MessageId {
    /// For all messages of one step.
    pub(super) fn assign(step: Option<usize>, sent: Vec<Sent>) -> Vec<(Sent, Self)> {
        let id = |(index, message): (usize, &Sent)| {
            let earlier = sent[..index].iter().filter(|other| other.to == message.to);
            let id = Self {
                sent_in: step,
                to: message.to,
                earlier: earlier.count(),
            };
            (*message, id)
        };
        sent.iter().enumerate().map(id).collect()
    }
}

/// The steps of a run, if they are wanted.
pub(super) struct Log(Option<Vec<Step>>);

impl Log {
    pub(super) fn new() -> Self {
        Self(Some(Vec::new()))
    }

    pub(super) fn none() -> Self {
        Self(None)
    }

    pub(super) fn push(&mut self, step: impl FnOnce() -> Step) {
        if let Some(steps) = &mut self.0 {
            steps.push(step());
        }
    }

    pub(super) fn last_step(&self) -> Option<usize> {
        self.steps().len().checked_sub(1)
    }

    pub(super) fn steps(&self) -> &[Step] {
        self.0.as_deref().unwrap_or_default()
    }
}

/// Plays some of the steps of a run on new nodes.
pub(super) struct Replay {
    pub(super) world: Box<dyn Steered>,
    /// All that have been sent, but for those that a cut has lost.
    pub(super) messages: BTreeMap<MessageId, Sent>,
    cut_links: BTreeSet<Link>,
    /// The indices of the steps that were possible.
    pub(super) played: Vec<usize>,
    pub(super) failure: Option<Failure>,
}

impl Replay {
    pub(super) fn new(protocol: &Protocol, names: &[String]) -> Result<Self, String> {
        let mut replay = Self {
            world: (protocol.open)(names)?,
            messages: BTreeMap::new(),
            cut_links: BTreeSet::new(),
            played: Vec::new(),
            failure: None,
        };
        replay.guarded(None, |replay| Some(replay.world.boot()));
        Ok(replay)
    }

    /// Plays the step with this index, if it is possible and the run has not failed.
    pub(super) fn play(&mut self, index: usize, step: &Step, names: &[String]) {
        if self.failure.is_none() && self.guarded(Some(index), |replay| replay.attempt(step, names))
        {
            self.played.push(index);
        }
    }

    fn guarded(
        &mut self,
        index: Option<usize>,
        work: impl FnOnce(&mut Self) -> Option<testbed::Check>,
    ) -> bool {
        self.failure = match catch_panic(|| work(self)) {
            Ok(None) => return false,
            Ok(Some(step)) => step.err().map(Failure::from),
            Err(place) => Some(Failure::from_panic(place)),
        };
        for (sent, id) in MessageId::assign(index, self.world.take_sent()) {
            if !self.cut_links.contains(&link(sent.from, sent.to)) {
                self.messages.insert(id, sent);
            }
        }
        true
    }

    /// None if the step is not possible.
    fn attempt(&mut self, step: &Step, names: &[String]) -> Option<testbed::Check> {
        match step {
            Step::Deliver(id) => return Some(self.world.deliver(self.messages.get(id)?.number)),
            Step::Timeout(node, name) => {
                let timers = self.world.timers(*node);
                let index = timers.iter().position(|timer| timer == name)?;
                return Some(self.world.fire_timer(*node, index));
            }
            Step::Input(node, text) => return self.world.input(*node, text, names).ok(),
            Step::Restart(node) => return Some(self.world.restart(*node)),
            Step::Crash(node) => self.world.crash(*node),
            Step::SetLink(changed, true) => {
                self.cut_links.insert(*changed);
                self.world.set_link(changed.0, changed.1, true);
                self.messages
                    .retain(|_, sent| link(sent.from, sent.to) != *changed);
            }
            Step::SetLink(changed, false) => {
                self.cut_links.remove(changed);
                self.world.set_link(changed.0, changed.1, false);
            }
            Step::Wait(time) => self.world.wait(Duration::from_millis(*time)),
        }
        Some(Ok(()))
    }
}

/// The timer, input or other step from which the step with this index descends through messages.
pub(super) fn origin(steps: &[Step], mut index: usize) -> usize {
    while let Step::Deliver(MessageId {
        sent_in: Some(sender),
        ..
    }) = steps[index]
    {
        index = sender;
    }
    index
}
