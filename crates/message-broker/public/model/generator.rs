//! Chooses random calls. Most are valid, but some come from the wrong consumer, or name an offset
//! that is too early or too late. A value that appears several times in a list of choices is drawn
//! more often.

use std::collections::VecDeque;

use test_kit::Run;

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
    random: Run,
    /// The rest of the current episode.
    episode: VecDeque<Kind>,
    partition: Partition,
}

impl Generator {
    pub fn new(random: Run) -> Self {
        Self {
            random,
            episode: VecDeque::new(),
            partition: PARTITIONS[0],
        }
    }

    pub fn settings(&self, semantics: &[DeliverySemantics]) -> Settings {
        Settings {
            semantics: self.random.pick(semantics),
            max_delivery_attempts: self.random.pick(&[0, 1, 1, 2]),
            max_unacked_messages: self.random.pick(&[LOW_MAX_UNACKED, ALL, ALL]),
        }
    }

    pub fn call(&mut self, ledger: &Ledger, settings: Settings) -> Call {
        if self.episode.is_empty() {
            self.episode = self.random.pick(EPISODES).iter().copied().collect();
            self.partition = self.random.pick(&PARTITIONS);
        }

        let partition = self.partition;
        let topic = partition.topic;
        let anyone = self.random.pick(&CONSUMERS);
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
            Poll => Call::By(
                owner,
                Action::Poll(self.random.pick(&[0, 1, 2, 4, ALL, ALL])),
            ),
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

    fn membership(&self, consumer: Consumer, settings: Settings) -> Call {
        match self.below(6) {
            0 => Call::Rebalance,
            1..3 => Call::By(consumer, Action::Leave),
            _ => {
                let topics = self
                    .random
                    .pick(&[TOPICS, &["t"], &["t2"], &["t", "t2", "t"]]);
                let semantics = self
                    .random
                    .pick(&[settings.semantics, DeliverySemantics::AtMostOnce]);
                Call::By(consumer, Action::Join(topics, semantics))
            }
        }
    }

    fn publish(&self, ledger: &Ledger, topic: Topic) -> Call {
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
    fn ids(&self, ledger: &Ledger, topic: Topic) -> Vec<u64> {
        let count = 1 + self.below(MAX_BATCH_LEN) as usize;
        let free = (0..).filter(|&id| !ledger.has_id(topic, id));
        let mut ids: Vec<u64> = free.take(count).collect();
        if self.one_in(5) {
            ids[self.below(count as u64) as usize] = self.below(MAX_BATCH_LEN);
        }
        ids
    }

    fn intrude(&self, ledger: &Ledger, owner: Consumer) -> Call {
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
        Call::By(self.random.pick(&others), action)
    }

    fn settle(&self, ledger: &Ledger, partition: Partition) -> Action {
        let offsets = self.offsets(ledger, partition);
        match self.below(2) {
            0 => Action::Acknowledge(offsets),
            _ => Action::Commit(offsets),
        }
    }

    fn seek(&self, ledger: &Ledger, partition: Partition) -> Action {
        match self.below(4) {
            0 => Action::SeekToBeginning(partition),
            1 => Action::SeekToEnd(partition),
            // The two highest offsets are out of range.
            _ => Action::Seek(partition, self.below(ledger.end(partition) + 3)),
        }
    }

    fn offsets(&self, ledger: &Ledger, partition: Partition) -> Offsets {
        let mut offsets = Offsets::from([(partition, self.offset(ledger, partition))]);
        if self.one_in(2) {
            let second = self.random.pick(&PARTITIONS);
            offsets.insert(second, self.offset(ledger, second));
        }
        offsets
    }

    /// Usually picks one of the latest deliveries, and otherwise any offset up to just past the
    /// end.
    fn offset(&self, ledger: &Ledger, partition: Partition) -> Offset {
        let next = ledger.reading(partition).next;
        match self.below(5) {
            0 => self.below(ledger.end(partition) + 2),
            _ => next.saturating_sub(self.random.pick(&[0, 1, 1, 1, 1, 2, 2, 3])),
        }
    }

    fn one_in(&self, chances: u64) -> bool {
        self.below(chances) == 0
    }

    fn below(&self, limit: u64) -> u64 {
        self.random.draw(0..=limit - 1)
    }
}
