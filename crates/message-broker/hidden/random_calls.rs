//! Random calls of consumers whose partitions are known: in each group, ann is the only member for
//! the topics t and v, and ben for u. The module `progress` makes these calls.
//!
//! A value that appears several times in a list of choices is drawn more often.

use std::fmt;

use testbed::strategy::{
    BoxedStrategy, Just, Strategy, one_of, option, prop_oneof, select, subsequence, vec,
};

use super::brokers::{Consumer, Place, Report, Target};
use crate::Offset;

pub(super) use super::brokers::ALL;

pub(super) const PLACES: [Place; 4] = [Place("t", 0), Place("t", 1), Place("v", 0), Place("u", 0)];
/// The index in `PLACES` of ben's only partition. Those before it are ann's.
const BENS_PLACE: usize = 3;

const HOUR_MS: u64 = 3_600_000;
/// An offset that becomes 0 if it is truncated to 32 bits.
const BEYOND_U32: Offset = 1 << 32;

pub(super) const ANN: Consumer = Consumer {
    name: "ann",
    group: "g",
};
pub(super) const BEN: Consumer = Consumer { name: "ben", ..ANN };
pub(super) const BEN_ALONE: Consumer = Consumer { group: "i", ..BEN };
pub(super) const ANN_OF_H: Consumer = Consumer { group: "h", ..ANN };

#[derive(Clone)]
pub(super) enum Call {
    /// Publishes `each` messages to each partition of the topic.
    Publish {
        topic: &'static str,
        each: usize,
    },
    /// Publishes a message with one of a few ids.
    PublishId {
        topic: &'static str,
        id: u8,
    },
    Poll {
        by: Consumer,
        max: usize,
    },
    Report {
        by: Consumer,
        call: Report,
        offsets: Vec<(Place, Offset)>,
    },
    Seek {
        by: Consumer,
        place: Place,
        to: Target,
    },
    Join(Consumer),
    Leave(Consumer),
    Rebalance {
        group: &'static str,
    },
    /// Time passes.
    Pass {
        ms: u64,
    },
    /// Time passes, then all consumers poll, except for a silent one.
    PassAndPoll {
        ms: u64,
        silent: Option<Consumer>,
    },
    /// Each partition gets a message, time passes, and all consumers poll.
    WorkFor {
        ms: u64,
    },
    /// Time passes, then all consumers join again.
    PassAndJoin {
        ms: u64,
    },
    CleanUp,
    /// A group of its own reads the dead letters of the topic.
    ReadDeadLetters {
        topic: &'static str,
    },
}

impl Call {
    /// Adapts the call to a scene in which ben has a group of his own. A report on the other
    /// member's partitions has no place there.
    pub(super) fn for_solo_scene(mut self) -> Option<Self> {
        if let Call::Report { by, offsets, .. } = &self
            && (*by == BEN) != (offsets[0].0 == PLACES[BENS_PLACE])
        {
            return None;
        }
        if let Call::Poll { by, .. }
        | Call::Report { by, .. }
        | Call::Seek { by, .. }
        | Call::Join(by)
        | Call::Leave(by) = &mut self
            && *by == BEN
        {
            *by = BEN_ALONE;
        }
        Some(self)
    }
}

impl fmt::Debug for Call {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Call::Publish { topic, each } => {
                write!(f, "{each} x publish() to each partition of {topic}")
            }
            Call::PublishId { topic, id } => write!(f, "publish({topic}, id {id})"),
            Call::Poll { by, max } => write!(f, "{by:?}: poll({max})"),
            Call::Report { by, call, offsets } => {
                let offsets = offsets
                    .iter()
                    .map(|(place, at)| format!("{place:?} [{at}]"));
                write!(
                    f,
                    "{by:?}: {call}({})",
                    offsets.collect::<Vec<_>>().join(", ")
                )
            }
            Call::Seek { by, place, to } => write!(f, "{by:?}: {}", to.call_text(*place)),
            Call::Join(by) => write!(f, "{by:?}: join_group()"),
            Call::Leave(by) => write!(f, "{by:?}: leave_group()"),
            Call::Rebalance { group } => write!(f, "rebalance_group({group})"),
            Call::Pass { ms } => write!(f, "{ms} ms pass"),
            Call::PassAndPoll { ms, silent: None } => {
                write!(f, "{ms} ms pass, and all consumers poll")
            }
            Call::PassAndPoll {
                ms,
                silent: Some(by),
            } => write!(f, "{ms} ms pass, and all consumers but {by:?} poll"),
            Call::WorkFor { ms } => write!(
                f,
                "publish() to each partition, {ms} ms pass, and all consumers poll"
            ),
            Call::PassAndJoin { ms } => write!(f, "{ms} ms pass, and all consumers join again"),
            Call::CleanUp => f.write_str("cleanup_expired()"),
            Call::ReadDeadLetters { topic } => write!(f, "another group reads {topic}.dlq"),
        }
    }
}

/// The relative frequency of a kind of call, and the strategy that draws its details.
pub(super) type Weighted = (u32, BoxedStrategy<Call>);

fn consumer() -> BoxedStrategy<Consumer> {
    select(vec![ANN, ANN, ANN, BEN, BEN, ANN_OF_H, ANN_OF_H])
}

pub(super) fn publishes() -> BoxedStrategy<Call> {
    // Once in a while, there are more messages than a 64-bit set could track.
    let each = prop_oneof![40 => 1..4_usize, 5 => Just(5), 1 => Just(66)];
    let topics = select(vec!["t", "t", "u", "v"]);
    (topics, each)
        .prop_map(|(topic, each)| Call::Publish { topic, each })
        .boxed()
}

pub(super) fn publishes_with_few_ids() -> BoxedStrategy<Call> {
    let call = (select(vec!["u", "v"]), 0..3_u8);
    call.prop_map(|(topic, id)| Call::PublishId { topic, id })
        .boxed()
}

pub(super) fn polls() -> BoxedStrategy<Call> {
    let call = (consumer(), select(vec![1, 2, 3, ALL, ALL, 0]));
    // Brokers may divide a limited poll among partitions as they like, so only ben, who owns a
    // single partition, polls with a limit.
    call.prop_map(|(by, max)| match by.name {
        "ben" => Call::Poll { by, max },
        _ => Call::Poll { by, max: ALL },
    })
    .boxed()
}

/// The largest number of partitions that one call may name.
pub(super) struct MaxPartitions(pub(super) usize);

pub(super) fn acks(max: MaxPartitions) -> BoxedStrategy<Call> {
    reports(Report::Acknowledge, max)
}

pub(super) fn commits(max: MaxPartitions) -> BoxedStrategy<Call> {
    reports(Report::Commit, max)
}

pub(super) fn nacks(max: MaxPartitions) -> BoxedStrategy<Call> {
    reports(Report::Nack, max)
}

/// Settles messages of one or more partitions, mostly as their owner. Most offsets are small, so
/// that they are likely to be in flight.
fn reports(call: Report, MaxPartitions(max_places): MaxPartitions) -> BoxedStrategy<Call> {
    let offsets = match call {
        Report::Nack => vec![0, 0, 0, 1, 1, 1, 2, 2, 3, u64::MAX],
        _ => {
            let mut offsets = vec![0, 0, 1, 1, 2, 2, 3, 3, 4, 5, 6, 8];
            offsets.extend([BEYOND_U32, u64::MAX - 1, u64::MAX]);
            offsets
        }
    };
    let places = subsequence(vec![0_usize, 1, 2], 1..=max_places);
    let drawn = (consumer(), places, vec(select(offsets), 3), 0..12_u8);
    let report = drawn.prop_map(move |(by, places, offsets, roll)| {
        // One call in twelve names partitions of the other member.
        let is_by_owner = roll > 0;
        let names_anns_places = (by.name == ANN.name) == is_by_owner;
        let places = if names_anns_places {
            places
        } else {
            vec![BENS_PLACE]
        };
        let offsets = places
            .into_iter()
            .zip(offsets)
            .map(|(place, offset)| (PLACES[place], offset))
            .collect();
        Call::Report { by, call, offsets }
    });
    report.boxed()
}

pub(super) fn seeks() -> BoxedStrategy<Call> {
    let offset =
        select(vec![0, 1, 2, 3, 3, 4, 5, 6, 7, BEYOND_U32, u64::MAX]).prop_map(Target::Offset);
    let ends = select(vec![Target::Beginning, Target::End]);
    let to = one_of(vec![(3, offset.boxed()), (1, ends.boxed())]);
    let call = (consumer(), 0..BENS_PLACE, to).prop_map(|(by, place, to)| {
        let place = if by.name == "ann" { place } else { BENS_PLACE };
        let place = PLACES[place];
        Call::Seek { by, place, to }
    });
    call.boxed()
}

pub(super) fn joins() -> BoxedStrategy<Call> {
    consumer().prop_map(Call::Join).boxed()
}

pub(super) fn leaves() -> BoxedStrategy<Call> {
    consumer().prop_map(Call::Leave).boxed()
}

pub(super) fn rebalances() -> BoxedStrategy<Call> {
    select(vec!["g", "g", "h"])
        .prop_map(|group| Call::Rebalance { group })
        .boxed()
}

/// Pauses that never add up to exactly a timeout, where brokers may differ.
fn time() -> BoxedStrategy<u64> {
    select(vec![40, 40, 80, 120, 200, 360, HOUR_MS])
}

pub(super) fn pauses() -> BoxedStrategy<Call> {
    let ms = select(vec![40, 120, 360, 360, HOUR_MS, HOUR_MS]);
    ms.prop_map(|ms| Call::Pass { ms }).boxed()
}

pub(super) fn pauses_then_polls() -> BoxedStrategy<Call> {
    let time = select(vec![40, 40, 40, 80, 80, 120, HOUR_MS]);
    time.prop_map(|ms| Call::PassAndPoll { ms, silent: None })
        .boxed()
}

pub(super) fn rounds_of_work() -> BoxedStrategy<Call> {
    select(vec![40, 40, 80])
        .prop_map(|ms| Call::WorkFor { ms })
        .boxed()
}

pub(super) fn silences() -> BoxedStrategy<Call> {
    let call = (time(), option::weighted(0.7, consumer()));
    call.prop_map(|(ms, silent)| Call::PassAndPoll { ms, silent })
        .boxed()
}

pub(super) fn pauses_then_joins() -> BoxedStrategy<Call> {
    time().prop_map(|ms| Call::PassAndJoin { ms }).boxed()
}

pub(super) fn cleanups() -> BoxedStrategy<Call> {
    Just(Call::CleanUp).boxed()
}

pub(super) fn dead_letter_reads() -> BoxedStrategy<Call> {
    select(vec!["t", "u"])
        .prop_map(|topic| Call::ReadDeadLetters { topic })
        .boxed()
}
