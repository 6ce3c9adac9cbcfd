//! Chooses random calls. Most are valid, but some come from the wrong consumer, or name an offset
//! that is too early or too late.

use super::calls::{
    Action, CONSUMERS, Call, Offsets, PARTITIONS, Partition, Settings, TOPICS, Topic,
};
use super::ledger::Ledger;
use crate::{DeliverySemantics, Offset};

pub struct Generator {
    state: u64,
}

impl Generator {
    pub fn new(seed: u64) -> Self {
        Self { state: seed }
    }

    pub fn settings(&mut self, semantics: &[DeliverySemantics]) -> Settings {
        Settings {
            semantics: self.pick(semantics),
            max_delivery_attempts: self.pick(&[0, 1, 1, 2]),
            max_unacked_messages: self.pick(&[3, 100, 100]),
        }
    }

    pub fn call(&mut self, ledger: &Ledger, settings: Settings) -> Call {
        let partition = self.pick(&PARTITIONS);
        let topic = partition.topic;
        let anyone = self.pick(&CONSUMERS);
        let owner = ledger.status.owners(partition).pop();
        match self.below(100) {
            0..17 => Call::Publish {
                topic,
                ids: self.ids(ledger, topic),
                last_is_too_large: self.below(8) == 0,
            },
            17..28 => Call::Wait {
                seconds: self.pick(&[10, 20, 20, 30, 30, 50, 60, 110]),
            },
            28..32 => Call::Cleanup,
            32..34 => Call::DeleteAndCreate(topic),
            34 => Call::CreateExisting(topic),
            35 => Call::DeleteDeadLetterTopic(topic),
            36 => Call::AnotherGroupReads(topic),
            37 => Call::Rebalance,
            38..41 => Call::By(anyone, Action::Leave),
            41..44 => {
                let topics = self.pick(&[TOPICS, &['t'], &['u'], &['t', 'u', 't']]);
                let semantics = self.pick(&[settings.semantics, DeliverySemantics::AtMostOnce]);
                Call::By(anyone, Action::Join(topics, semantics))
            }
            44..54 => Call::By(anyone, self.action(ledger, partition)),
            _ => match owner {
                Some(owner) => Call::By(owner, self.action(ledger, partition)),
                None => Call::By(anyone, Action::Join(TOPICS, settings.semantics)),
            },
        }
    }

    /// Reuses ids as soon as the topic must have forgotten them, and sometimes earlier.
    fn ids(&mut self, ledger: &Ledger, topic: Topic) -> Vec<u64> {
        let count = 1 + self.below(5) as usize;
        let free = (0..).filter(|&id| !ledger.has_id(topic, id));
        let mut ids: Vec<u64> = free.take(count).collect();
        if self.below(5) == 0 {
            ids[0] = self.below(6);
        }
        ids
    }

    fn action(&mut self, ledger: &Ledger, partition: Partition) -> Action {
        let mut offsets = Offsets::from([(partition, self.offset(ledger, partition))]);
        if self.below(3) == 0 {
            let second = self.pick(&PARTITIONS);
            offsets.insert(second, self.offset(ledger, second));
        }
        match self.below(32) {
            0..14 => Action::Poll(self.pick(&[1, 2, 4, 100, 100])),
            14..16 => Action::PollAndAcknowledgeAll,
            16..19 => Action::Acknowledge(offsets),
            19..22 => Action::Commit(offsets),
            22..28 => Action::Nack(offsets),
            28..30 => Action::Seek(partition, self.below(ledger.end(partition) + 3)),
            30 => Action::SeekToBeginning(partition),
            _ => Action::SeekToEnd(partition),
        }
    }

    fn offset(&mut self, ledger: &Ledger, partition: Partition) -> Offset {
        let next = ledger.reading(partition).next;
        match self.below(4) {
            0 => self.below(ledger.end(partition) + 2),
            _ => next.saturating_sub(self.pick(&[0, 1, 1, 2, 3])),
        }
    }

    fn pick<T: Copy>(&mut self, choices: &[T]) -> T {
        choices[self.below(choices.len() as u64) as usize]
    }

    /// Draws a number below `limit` from a linear congruential generator.
    fn below(&mut self, limit: u64) -> u64 {
        self.state = self
            .state
            .wrapping_add(1)
            .wrapping_mul(6_364_136_223_846_793_005);
        (self.state >> 33) % limit
    }
}
