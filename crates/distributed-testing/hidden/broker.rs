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

/// The number of messages that `publish_two` must store, all or none.
const BATCH_SIZE: u64 = 2;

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

    /// Publishes a batch. If fewer messages are `written`, a fault has interrupted it.
    fn publish(&mut self, written: u64) {
        if written == BATCH_SIZE || self.has(Mistake::BatchStoredPartially) {
            self.messages += written;
        }
    }

    fn poll(&mut self) {
        let owner = &mut self.consumers[self.owner];
        owner.position += 1;
        if self.mistake == Some(Mistake::CommittedAtDelivery) {
            self.committed = owner.position;
        }
    }

    fn process(&mut self, consumer: usize) {
        let consumer = &mut self.consumers[consumer];
        self.processed.insert(consumer.processed);
        consumer.processed += 1;
    }

    fn commit(&mut self, consumer: usize) {
        if consumer == self.owner || self.has(Mistake::FormerOwnerNotFenced) {
            self.committed = self.consumers[consumer].processed;
            if self.has(Mistake::OffsetCommittedOneTooHigh) {
                self.committed += 1;
            }
        }
    }

    /// Hands the partition to the other consumer.
    fn rebalance(&mut self) {
        self.owner = 1 - self.owner;
        let position = if self.has(Mistake::NewOwnerContinuesAtItsPosition) {
            self.consumers[self.owner].position
        } else {
            self.committed
        };
        self.consumers[self.owner] = Consumer {
            position,
            processed: position,
        };
    }
}

impl System for Broker {
    fn actions(&self) -> Vec<Action> {
        vec![
            Action::new("publish_two", &[BATCH_SIZE]),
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
                let consumer = &self.consumers[consumer as usize];
                consumer.processed < consumer.position
            }
            _ => true,
        }
    }

    fn apply(&mut self, step: &Step) {
        match (step.name, &step.args[..]) {
            ("publish_two", &[written]) => self.publish(written),
            ("poll", _) => self.poll(),
            ("process", &[consumer]) => self.process(consumer as usize),
            ("commit", &[consumer]) => self.commit(consumer as usize),
            _ => self.rebalance(),
        }
        self.greatest = self.greatest.max(self.committed);
    }

    fn check(&self) -> Result<(), String> {
        if !self.messages.is_multiple_of(BATCH_SIZE) {
            return Err("a batch is stored partially".to_owned());
        }
        if self.committed != self.greatest {
            return Err("the committed offset has fallen".to_owned());
        }
        if !(0..self.committed).all(|message| self.processed.contains(&message)) {
            return Err("a message was committed that no consumer has processed".to_owned());
        }
        Ok(())
    }
}
