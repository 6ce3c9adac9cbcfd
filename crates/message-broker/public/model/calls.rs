//! The settings and calls of a random run, and what the tests observe after each call.

use std::collections::BTreeMap;
use std::fmt;

use crate::{DeliverySemantics, Offset, PartitionId};

// Time passes in multiples of 10 seconds, so no call arrives exactly at one of these limits.
pub const ACK_TIMEOUT_SECS: u64 = 25;
/// A late redelivery breaks no essential rule, until it is this late.
pub const LOST_AFTER_SECS: u64 = 10 * ACK_TIMEOUT_SECS;
pub const RETENTION_SECS: u64 = 45;
/// Topic t2 overrides the broker's retention.
pub const T2_RETENTION_SECS: u64 = 85;
pub const SESSION_SECS: u64 = 1_005;
/// A limit of messages in flight that a run soon reaches.
pub const LOW_MAX_UNACKED: usize = 3;

pub const CONSUMERS: [Consumer; 3] = ["ann", "bob", "cat"];
pub const TOPICS: &[Topic] = &["t", "t2"];
pub const PARTITIONS: [Partition; 3] = [
    Partition::new("t", 0),
    Partition::new("t", 1),
    Partition::new("t2", 0),
];

pub type Consumer = &'static str;
pub type Topic = &'static str;
pub type Offsets = BTreeMap<Partition, Offset>;
/// A number in the payload that identifies a message even if its id is used again.
pub type Serial = u32;

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Partition {
    pub topic: Topic,
    pub number: PartitionId,
}

impl Partition {
    pub const fn new(topic: Topic, number: PartitionId) -> Self {
        Self { topic, number }
    }
}

impl fmt::Debug for Partition {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}:{}", self.topic, self.number)
    }
}

#[derive(Debug, Clone, Copy)]
pub struct Settings {
    pub semantics: DeliverySemantics,
    pub max_delivery_attempts: u32,
    pub max_unacked_messages: usize,
}

#[derive(Debug, Clone)]
pub enum Call {
    /// Calls `publish` for one id, or `publish_batch` for several.
    Publish {
        topic: Topic,
        ids: Vec<u64>,
        /// The index of a message that exceeds the size limit.
        too_large: Option<usize>,
    },
    By(Consumer, Action),
    Rebalance,
    Wait {
        seconds: u64,
    },
    Cleanup,
    CreateExisting(Topic),
    DeleteAndCreate(Topic),
    DeleteDeadLetterTopic(Topic),
    AnotherGroupReads(Topic),
    /// Another group nacks one message until it is a dead letter.
    AnotherGroupGivesUp(Topic),
}

impl Call {
    /// Whether a broker can keep the essential rules without implementing this call.
    pub fn is_optional(&self) -> bool {
        matches!(
            self,
            Self::Rebalance
                | Self::Cleanup
                | Self::DeleteAndCreate(_)
                | Self::DeleteDeadLetterTopic(_)
                | Self::By(
                    _,
                    Action::Seek(..) | Action::SeekToBeginning(_) | Action::SeekToEnd(_)
                )
        )
    }
}

/// A call by a consumer of the group under test.
#[derive(Debug, Clone)]
pub enum Action {
    Join(&'static [Topic], DeliverySemantics),
    Leave,
    Poll(usize),
    /// Polls and acknowledges until no new message arrives.
    PollAndAcknowledgeAll,
    Acknowledge(Offsets),
    Commit(Offsets),
    Nack(Offsets),
    Seek(Partition, Offset),
    SeekToBeginning(Partition),
    SeekToEnd(Partition),
}

impl Action {
    /// The offsets that an acknowledgement, a commit or a nack names.
    pub fn offsets(&self) -> Option<&Offsets> {
        match self {
            Self::Acknowledge(offsets) | Self::Commit(offsets) | Self::Nack(offsets) => {
                Some(offsets)
            }
            _ => None,
        }
    }
}

/// A message that was published or delivered. Offset 3 of partition 0 of `t` is shown as `t:0[3]`.
#[derive(Clone, Copy)]
pub struct Record {
    pub serial: Serial,
    pub id: u64,
    pub partition: Partition,
    pub offset: Offset,
}

impl fmt::Debug for Record {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:?}[{}]", self.partition, self.offset)
    }
}

/// What the broker reports about the group after a call.
#[derive(Clone, Default)]
pub struct Status {
    pub committed: Offsets,
    pub members: Vec<Consumer>,
    pub assignments: Vec<(Consumer, Partition)>,
    /// The messages that the call has added to a dead letter topic.
    pub dead_letters: Vec<Serial>,
}

impl Status {
    pub fn committed(&self, partition: Partition) -> Offset {
        self.committed.get(&partition).copied().unwrap_or(0)
    }

    pub fn owners(&self, partition: Partition) -> Vec<Consumer> {
        let mut owners = CONSUMERS.to_vec();
        owners.retain(|&consumer| self.assignments.contains(&(consumer, partition)));
        owners
    }
}
