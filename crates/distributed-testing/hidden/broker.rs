//! A partition of a message broker with two consumers, one of which owns it.

use std::collections::BTreeSet;

use crate::{Action, Step, System};

/// What is wrong with the broker: mistakes that people make in `message-broker`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Mistake {
    BatchStoredPartially,
    CommittedAtDelivery,
    FormerOwnerNotFenced,
    NewOwnerContinuesAtItsPosition,
    OffsetCommittedOneTooHigh,
}

pub(crate) const MISTAKES: [Mistake; 5] = [
    Mistake::BatchStoredPartially,
    Mistake::CommittedAtDelivery,
    Mistake::FormerOwnerNotFenced,
    Mistake::NewOwnerContinuesAtItsPosition,
    Mistake::OffsetCommittedOneTooHigh,
];

#[derive(Debug, Clone, Default)]
struct Consumer {
    /// The offset of the next message to deliver to this consumer.
    position: u64,
    /// The offset of the next message that this consumer will process.
    processed: u64,
}

#[derive(Debug, Clone, Default)]
pub(crate) struct Broker {
    mistake: Option<Mistake>,
    messages: u64,
    owner: usize,
    consumers: [Consumer; 2],
    processed: BTreeSet<u64>,
    committed: u64,
    /// The greatest offset that was ever committed.
    greatest: u64,
}

impl Broker {
    pub(crate) fn new(mistake: Option<Mistake>) -> Self {
        Self {
            mistake,
            ..Self::default()
        }
    }

    fn has(&self, mistake: Mistake) -> bool {
        self.mistake == Some(mistake)
    }
}

impl System for Broker {
    fn actions(&self) -> Vec<Action> {
        vec![
            // The argument places a fault before the first message (0), between the two (1) or
            // nowhere (2).
            Action::new("publish_two", &[2]),
            Action::new("poll", &[]),
            Action::new("process", &[1]),
            Action::new("commit", &[1]),
            Action::new("rebalance", &[]),
        ]
    }

    fn allows(&self, step: &Step) -> bool {
        match (step.name, &step.args[..]) {
            ("poll", _) => self.consumers[self.owner].position < self.messages,
            ("process", &[consumer]) => {
                let Consumer {
                    position,
                    processed,
                } = &self.consumers[consumer as usize];
                processed < position
            }
            _ => true,
        }
    }

    fn apply(&mut self, step: &Step) {
        match (step.name, &step.args[..]) {
            ("publish_two", &[fault]) => {
                if fault == 2 {
                    self.messages += 2;
                } else if self.has(Mistake::BatchStoredPartially) {
                    self.messages += fault;
                }
            }
            ("poll", _) => {
                let owner = &mut self.consumers[self.owner];
                owner.position += 1;
                if self.mistake == Some(Mistake::CommittedAtDelivery) {
                    self.committed = owner.position;
                }
            }
            ("process", &[consumer]) => {
                let consumer = &mut self.consumers[consumer as usize];
                self.processed.insert(consumer.processed);
                consumer.processed += 1;
            }
            ("commit", &[consumer]) => {
                let consumer = consumer as usize;
                if consumer == self.owner || self.has(Mistake::FormerOwnerNotFenced) {
                    let one = u64::from(self.has(Mistake::OffsetCommittedOneTooHigh));
                    self.committed = self.consumers[consumer].processed + one;
                }
            }
            _ => {
                self.owner = 1 - self.owner;
                let keeps = self.has(Mistake::NewOwnerContinuesAtItsPosition);
                let owner = &mut self.consumers[self.owner];
                let position = if keeps {
                    owner.position
                } else {
                    self.committed
                };
                *owner = Consumer {
                    position,
                    processed: position,
                };
            }
        }
        self.greatest = self.greatest.max(self.committed);
    }

    fn check(&self) -> Result<(), String> {
        let rules = [
            (
                self.messages.is_multiple_of(2),
                "a batch is stored partially",
            ),
            (
                self.committed == self.greatest,
                "the committed offset has fallen",
            ),
            (
                (0..self.committed).all(|message| self.processed.contains(&message)),
                "a message was committed that no consumer has processed",
            ),
        ];
        let broken = rules.iter().find(|(holds, _)| !holds);
        broken.map_or(Ok(()), |(_, rule)| Err((*rule).to_owned()))
    }
}
