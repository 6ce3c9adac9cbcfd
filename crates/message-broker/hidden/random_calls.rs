//! Random calls of consumers whose partitions are known: in each group, ann is the only member for
//! the topics t and v, and ben for u. The module `progress` makes these calls.

use std::fmt;

use testbed::strategy::{
    BoxedStrategy, Just, Strategy, one_of, option, prop_oneof, select, subsequence, vec,
};

use super::brokers::{Consumer, Place, Report, Target};
use crate::Offset;

pub(super) const PLACES: [Place; 4] = [Place("t", 0), Place("t", 1), Place("v", 0), Place("u", 0)];
/// The index in `PLACES` of ben's only partition. Those before it are ann's.
const BENS_PLACE: usize = 3;
/// A limit for a poll that exceeds any backlog.
pub(super) const ALL: usize = 10_000;

const HOUR_MS: u64 = 3_600_000;
/// An offset that becomes 0 if it is truncated to 32 bits.
const BEYOND_U32: Offset = 1 << 32;

pub(super) const ANN: Consumer = Consumer {
    name: "ann",
    group: "g",
};
const BEN: Consumer = Consumer { name: "ben", ..ANN };
const ANN_OF_H: Consumer = Consumer { group: "h", ..ANN };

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

/// A kind of call, and how often it is drawn.
pub(super) type Weighted = (u32, BoxedStrategy<Call>);

fn consumer() -> BoxedStrategy<Consumer> {
    select(vec![ANN, ANN, ANN, BEN, BEN, ANN_OF_H, ANN_OF_H])
}

pub(super) fn publish(weight: u32) -> Weighted {
    let each = prop_oneof![40 => 1..4_usize, 5 => Just(5), 1 => Just(66)];
    let topics = select(vec!["t", "t", "u", "v"]);
    let call = (topics, each).prop_map(|(topic, each)| Call::Publish { topic, each });
    (weight, call.boxed())
}

pub(super) fn publish_id(weight: u32) -> Weighted {
    let call = (select(vec!["u", "v"]), 0..3_u8);
    let call = call.prop_map(|(topic, id)| Call::PublishId { topic, id });
    (weight, call.boxed())
}

pub(super) fn poll(weight: u32) -> Weighted {
    let call = (consumer(), select(vec![1, 2, 3, ALL, ALL, 0]));
    // Brokers may divide a limited poll among partitions as they like, so only ben, who owns a
    // single partition, polls with a limit.
    let call = call.prop_map(|(by, max)| match by.name {
        "ben" => Call::Poll { by, max },
        _ => Call::Poll { by, max: ALL },
    });
    (weight, call.boxed())
}

/// Reports of one or more partitions, mostly by their owner.
pub(super) fn report(weight: u32, call: Report, max_places: usize) -> Weighted {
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
    (weight, report.boxed())
}

pub(super) fn seek(weight: u32) -> Weighted {
    let offset =
        select(vec![0, 1, 2, 3, 3, 4, 5, 6, 7, BEYOND_U32, u64::MAX]).prop_map(Target::Offset);
    let ends = select(vec![Target::Beginning, Target::End]);
    let to = one_of(vec![(3, offset.boxed()), (1, ends.boxed())]);
    let call = (consumer(), 0..BENS_PLACE, to).prop_map(|(by, place, to)| {
        let place = if by.name == "ann" { place } else { BENS_PLACE };
        let place = PLACES[place];
        Call::Seek { by, place, to }
    });
    (weight, call.boxed())
}

pub(super) fn join(weight: u32) -> Weighted {
    (weight, consumer().prop_map(Call::Join).boxed())
}

pub(super) fn leave(weight: u32) -> Weighted {
    (weight, consumer().prop_map(Call::Leave).boxed())
}

pub(super) fn rebalance(weight: u32) -> Weighted {
    let call = select(vec!["g", "g", "h"]).prop_map(|group| Call::Rebalance { group });
    (weight, call.boxed())
}

/// Pauses that never add up to exactly a timeout, where brokers may differ.
fn time() -> BoxedStrategy<u64> {
    select(vec![40, 40, 80, 120, 200, 360, HOUR_MS])
}

pub(super) fn pass(weight: u32) -> Weighted {
    let ms = select(vec![40, 120, 360, 360, HOUR_MS, HOUR_MS]);
    (weight, ms.prop_map(|ms| Call::Pass { ms }).boxed())
}

pub(super) fn pass_and_poll(weight: u32) -> Weighted {
    let time = select(vec![40, 40, 40, 80, 80, 120, HOUR_MS]);
    let call = time.prop_map(|ms| Call::PassAndPoll { ms, silent: None });
    (weight, call.boxed())
}

pub(super) fn work(weight: u32) -> Weighted {
    let call = select(vec![40, 40, 80]).prop_map(|ms| Call::WorkFor { ms });
    (weight, call.boxed())
}

pub(super) fn fall_silent(weight: u32) -> Weighted {
    let call = (time(), option::weighted(0.7, consumer()));
    let call = call.prop_map(|(ms, silent)| Call::PassAndPoll { ms, silent });
    (weight, call.boxed())
}

pub(super) fn pass_and_join(weight: u32) -> Weighted {
    (
        weight,
        time().prop_map(|ms| Call::PassAndJoin { ms }).boxed(),
    )
}

pub(super) fn clean_up(weight: u32) -> Weighted {
    (weight, Just(Call::CleanUp).boxed())
}

pub(super) fn read_dead_letters(weight: u32) -> Weighted {
    let call = select(vec!["t", "u"]).prop_map(|topic| Call::ReadDeadLetters { topic });
    (weight, call.boxed())
}
