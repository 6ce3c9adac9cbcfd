//! Chooses random calls. Most are valid, but some come from the wrong consumer, or name an offset
//! that is too early or too late. A value that appears several times in a list of choices is drawn
//! more often.

use std::collections::VecDeque;

use self::Kind::{
    Cleanup, Drain, Intrude, Membership, Nack, Poll, PollAll, Publish, Recreate, Seek, SeekBack,
    Settle, Unrelated, Wait,
};
use super::calls::{
    Action, CONSUMERS, Call, Consumer, LOW_MAX_UNACKED, Offsets, PARTITIONS, Partition, Settings,
    TOPICS, Topic,
};
use super::ledger::Ledger;
use crate::{DeliverySemantics, Offset};

/// A limit that is too high to matter.
const ALL: usize = 100;
const MAX_BATCH_LEN: u64 = 6;

/// A kind of call. Its details are drawn when its turn comes.
#[derive(Clone, Copy)]
enum Kind {
    Publish,
    Poll,
    /// The owner polls as much as it can.
    PollAll,
    /// The owner polls and acknowledges everything, which reveals any message that is missing.
    Drain,
    /// The owner acknowledges or commits.
    Settle,
    Nack,
    Seek,
    SeekBack,
    /// This many seconds pass. The time limits are in `calls`.
    Wait(u64),
    Cleanup,
    Recreate,
    Membership,
    /// A consumer other than the owner tries to use the partition.
    Intrude,
    /// A call that must not affect the group.
    Unrelated,
}

/// A run consists of these episodes, each of which concerns one partition. The longer ones reach
/// states that independent calls would rarely reach.
const EPISODES: &[&[Kind]] = &[
    &[Publish],
    &[Poll],
    &[Settle],
    &[Nack],
    &[Seek],
    &[Cleanup],
    &[Recreate],
    &[Membership],
    &[Unrelated],
    &[Wait(10)],
    &[Wait(20), Poll],
    &[Publish, Poll, Settle],
    &[Publish, PollAll, Nack, Poll],
    &[Publish, PollAll, Nack, Settle],
    &[Publish, Unrelated, Poll],
    &[Poll, Intrude, Intrude, Intrude, Intrude],
    &[Membership, Publish, PollAll, Intrude, Intrude],
    &[Seek, Poll, Membership],
    // A committed message is read again, and fails.
    &[Publish, Drain, SeekBack, PollAll, Nack],
    // Deliveries time out.
    &[Wait(260), Drain],
    &[Publish, PollAll, Nack, Wait(260), Drain],
    // The owner dies, or all members but the owner do.
    &[Wait(1_010), Settle],
    &[PollAll, Wait(1_010), Seek],
    &[Wait(600), Poll, Wait(600), Membership],
    // A cleanup drops only the older of two batches.
    &[Publish, Wait(50), Publish, Poll, Cleanup],
    &[Publish, PollAll, Wait(90), Cleanup, Nack, Publish, Drain],
    &[
        Publish,
        Wait(50),
        Publish,
        PollAll,
        Cleanup,
        Wait(260),
        Drain,
    ],
    &[Publish, Wait(50), Publish, Drain, SeekBack, Cleanup],
    // A new topic reuses the offsets of failed messages.
    &[PollAll, Nack, Recreate, Publish, Publish],
];

pub struct Generator {
    state: u64,
    /// The rest of the current episode.
    episode: VecDeque<Kind>,
    partition: Partition,
}

impl Generator {
    pub fn new(seed: u64) -> Self {
        Self {
            state: seed,
            episode: VecDeque::new(),
            partition: PARTITIONS[0],
        }
    }

    pub fn settings(&mut self, semantics: &[DeliverySemantics]) -> Settings {
        Settings {
            semantics: self.pick(semantics),
            max_delivery_attempts: self.pick(&[0, 1, 1, 2]),
            max_unacked_messages: self.pick(&[LOW_MAX_UNACKED, ALL, ALL]),
        }
    }

    pub fn call(&mut self, ledger: &Ledger, settings: Settings) -> Call {
        if self.episode.is_empty() {
            self.episode = self.pick(EPISODES).iter().copied().collect();
            self.partition = self.pick(&PARTITIONS);
        }

        let partition = self.partition;
        let topic = partition.topic;
        let anyone = self.pick(&CONSUMERS);
        let Some(owner) = ledger.status.owners(partition).pop() else {
            // The episode waits for an owner. Meanwhile, the topic may change under an idle group.
            return match self.below(8) {
                0 => Call::DeleteAndCreate(topic),
                1 => Call::Cleanup,
                2 => self.publish(ledger, topic),
                _ => Call::By(anyone, Action::Join(TOPICS, settings.semantics)),
            };
        };

        match self.episode.pop_front().expect("no episode is empty") {
            Publish => self.publish(ledger, topic),
            Poll => Call::By(owner, Action::Poll(self.pick(&[0, 1, 2, 4, ALL, ALL]))),
            PollAll => Call::By(owner, Action::Poll(ALL)),
            Drain => Call::By(owner, Action::PollAndAcknowledgeAll),
            Settle => Call::By(owner, self.settle(ledger, partition)),
            Nack => Call::By(owner, Action::Nack(self.offsets(ledger, partition))),
            Seek => Call::By(owner, self.seek(ledger, partition)),
            SeekBack => Call::By(owner, Action::SeekToBeginning(partition)),
            Wait(seconds) => Call::Wait { seconds },
            Cleanup => Call::Cleanup,
            Recreate => Call::DeleteAndCreate(topic),
            Membership => self.membership(anyone, settings),
            // An owner that is alone first gets a fellow member, who can intrude later.
            Intrude if ledger.live_members.len() == 1 && anyone != owner => {
                Call::By(anyone, Action::Join(TOPICS, settings.semantics))
            }
            Intrude => self.intrude(ledger, owner),
            Unrelated => match self.below(4) {
                0 => Call::CreateExisting(topic),
                1 => Call::DeleteDeadLetterTopic(topic),
                2 => Call::AnotherGroupReads(topic),
                _ => Call::AnotherGroupGivesUp(topic),
            },
        }
    }

    fn membership(&mut self, consumer: Consumer, settings: Settings) -> Call {
        match self.below(6) {
            0 => Call::Rebalance,
            1..3 => Call::By(consumer, Action::Leave),
            _ => {
                let topics = self.pick(&[TOPICS, &["t"], &["t2"], &["t", "t2", "t"]]);
                let semantics = self.pick(&[settings.semantics, DeliverySemantics::AtMostOnce]);
                Call::By(consumer, Action::Join(topics, semantics))
            }
        }
    }

    fn publish(&mut self, ledger: &Ledger, topic: Topic) -> Call {
        let ids = self.ids(ledger, topic);
        let too_large = self
            .one_in(8)
            .then(|| self.below(ids.len() as u64) as usize);
        Call::Publish {
            topic,
            ids,
            too_large,
        }
    }

    /// Reuses ids as soon as the topic must have forgotten them, and sometimes earlier.
    fn ids(&mut self, ledger: &Ledger, topic: Topic) -> Vec<u64> {
        let count = 1 + self.below(MAX_BATCH_LEN) as usize;
        let free = (0..).filter(|&id| !ledger.has_id(topic, id));
        let mut ids: Vec<u64> = free.take(count).collect();
        if self.one_in(5) {
            ids[self.below(count as u64) as usize] = self.below(MAX_BATCH_LEN);
        }
        ids
    }

    fn intrude(&mut self, ledger: &Ledger, owner: Consumer) -> Call {
        let mut others = CONSUMERS.to_vec();
        // Members are more likely to slip through, so they get extra chances.
        others.extend(ledger.status.members.repeat(3));
        others.retain(|&other| other != owner);
        let action = match self.below(7) {
            0 => Action::Poll(ALL),
            1 => Action::Nack(self.offsets(ledger, self.partition)),
            2..4 => self.settle(ledger, self.partition),
            _ => self.seek(ledger, self.partition),
        };
        Call::By(self.pick(&others), action)
    }

    fn settle(&mut self, ledger: &Ledger, partition: Partition) -> Action {
        let offsets = self.offsets(ledger, partition);
        match self.below(2) {
            0 => Action::Acknowledge(offsets),
            _ => Action::Commit(offsets),
        }
    }

    fn seek(&mut self, ledger: &Ledger, partition: Partition) -> Action {
        match self.below(4) {
            0 => Action::SeekToBeginning(partition),
            1 => Action::SeekToEnd(partition),
            // The two highest offsets are out of range.
            _ => Action::Seek(partition, self.below(ledger.end(partition) + 3)),
        }
    }

    fn offsets(&mut self, ledger: &Ledger, partition: Partition) -> Offsets {
        let mut offsets = Offsets::from([(partition, self.offset(ledger, partition))]);
        if self.one_in(2) {
            let second = self.pick(&PARTITIONS);
            offsets.insert(second, self.offset(ledger, second));
        }
        offsets
    }

    /// Usually picks one of the latest deliveries, and otherwise any offset up to just past the
    /// end.
    fn offset(&mut self, ledger: &Ledger, partition: Partition) -> Offset {
        let next = ledger.reading(partition).next;
        match self.below(5) {
            0 => self.below(ledger.end(partition) + 2),
            _ => next.saturating_sub(self.pick(&[0, 1, 1, 1, 1, 2, 2, 3])),
        }
    }

    fn one_in(&mut self, chances: u64) -> bool {
        self.below(chances) == 0
    }

    fn pick<T: Copy>(&mut self, choices: &[T]) -> T {
        choices[self.below(choices.len() as u64) as usize]
    }

    /// Draws a number below `limit` from a linear congruential generator with Knuth's
    /// multiplier, whose high bits are the most random.
    fn below(&mut self, limit: u64) -> u64 {
        self.state = self
            .state
            .wrapping_add(1)
            .wrapping_mul(6_364_136_223_846_793_005);
        (self.state >> 33) % limit
    }
}
