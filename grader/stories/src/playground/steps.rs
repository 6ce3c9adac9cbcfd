//! A run as the list of its steps, without their times. Unlike a run, such a list can be played
//! with steps left out.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use super::run::Failure;
use crate::command::{Link, link};
use crate::guard::catch_panic;
use crate::steered::{Protocol, Sent, Steered};

/// One event of a run. It refers to nodes by index.
#[derive(Clone)]
pub(super) enum Step {
    Deliver(MessageId),
    /// Fires the node's timer with this name.
    Timeout(usize, String),
    Input(usize, String),
    Crash(usize),
    Restart(usize),
    Cut(Link),
    Heal(Link),
    /// Advances the clock by this many milliseconds.
    Wait(u64),
}

/// Identifies a message in a way that stays valid when other steps are removed.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct MessageId {
    /// The index of the step that sent the message, or `None` if it was sent at boot.
    pub(super) sent_in: Option<usize>,
    to: usize,
    /// How many messages that step had sent to the same receiver before.
    earlier: usize,
}

impl MessageId {
    /// Gives an id to each message that one step has sent.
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

/// Records the steps of a run. It can be turned off, which makes a search faster.
pub(super) struct Log(Option<Vec<Step>>);

impl Log {
    pub(super) fn new() -> Self {
        Self(Some(Vec::new()))
    }

    pub(super) fn disabled() -> Self {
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
    /// Every message sent so far, except those lost on a cut link.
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

    /// Runs `work` as the step with this index, or as the boot for `None`, and records its failure
    /// and its messages. Returns whether the step was possible.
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

    /// Plays a step, or returns `None` if it is not possible.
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
            Step::Cut(changed) => {
                self.cut_links.insert(*changed);
                self.world.set_link(changed.0, changed.1, true);
                self.messages
                    .retain(|_, sent| link(sent.from, sent.to) != *changed);
            }
            Step::Heal(changed) => {
                self.cut_links.remove(changed);
                self.world.set_link(changed.0, changed.1, false);
            }
            Step::Wait(time) => self.world.wait(Duration::from_millis(*time)),
        }
        Some(Ok(()))
    }
}

/// Follows a chain of messages back to the timer, input or fault that started it, and returns the
/// index of that step.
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
