//! Chooses the rule that a report shows when a random call gives different results on the two
//! brokers.

use super::brokers::{Answer, Report};
use super::random_calls::Call;
use crate::DeliverySemantics::{self, AtMostOnce};

pub(super) const REFUSAL_CHANGES_NOTHING: &str =
    "A refused call changes nothing, not even in one of several partitions that it names. (1.15)";

/// The rule for what a poll delivers. `event` is the latest call that could move the group's
/// position, other than a poll.
pub(super) fn for_poll(event: Option<&Call>, semantics: DeliverySemantics) -> &'static str {
    match event {
        Some(Call::Report { .. }) => {
            "After a nack, the next poll delivers the nacked message again, followed by all later \
             messages of its partition. (1.9)"
        }
        Some(Call::Seek { .. }) => {
            "After a seek, the next poll of that partition starts at the offset of the seek. \
             (1.13)"
        }
        Some(Call::Join(_) | Call::Leave(_) | Call::Rebalance { .. })
            if semantics == AtMostOnce =>
        {
            "A join, leave or rebalance restarts each partition at its committed offset. With \
             `AtMostOnce`, every delivered message is committed, so none is repeated. (1.7, 1.14)"
        }
        Some(Call::Join(_) | Call::Leave(_) | Call::Rebalance { .. }) => {
            "A join, leave or rebalance restarts each partition at its committed offset, so every \
             unacknowledged message is delivered again. (1.7)"
        }
        Some(Call::PassAndPoll { .. } | Call::WorkFor { .. }) => {
            "A message is delivered again, with all later ones, if it is still in flight \
             `ack_timeout_ms` after its latest delivery. An acknowledgement, a seek or a rebalance \
             stops that timer. (1.9, 1.15)"
        }
        Some(Call::CleanUp) => {
            "If a cleanup drops a group's next message, the group continues at the first message \
             that is kept. Otherwise, it continues where it was. (1.12)"
        }
        _ => {
            "A poll delivers the waiting messages of the consumer's partitions, in order, from \
             where the last poll stopped. (1.5)"
        }
    }
}

/// The rule for the answer to a report or a seek. `answer` is the reference's.
pub(super) fn for_answer(call: &Call, is_owner: bool, answer: Answer) -> &'static str {
    if !is_owner {
        return "Only the owner of a partition may acknowledge, commit, nack or seek in it. (1.7)";
    }
    let Call::Report { call, .. } = call else {
        return "A seek may go to any message that is kept, or to the end of the partition. Any \
                other offset is refused with `InvalidOffset`. (1.13)";
    };
    match (call, answer) {
        (Report::Acknowledge, Ok(())) => {
            "The owner may acknowledge any message that was delivered, even late or a second time. \
             (1.8)"
        }
        (Report::Acknowledge, Err(_)) => {
            "A message that was not delivered in this generation cannot be acknowledged. (1.7, \
             1.8)"
        }
        (Report::Commit, Ok(())) => {
            "The owner may commit any offset up to that of the next message to deliver, even late \
             or a second time. (1.8)"
        }
        (Report::Commit, Err(_)) => {
            "Committing offset n says that all messages before n are done. It is refused if one of \
             them still has to be delivered. (1.8)"
        }
        (Report::Nack, _) => {
            "A nack is valid only for a message in flight, which has been delivered and awaits its \
             acknowledgement. (1.9)"
        }
    }
}

/// The rule for a group's committed offset after a call.
pub(super) fn for_committed(
    call: &Call,
    is_refused: bool,
    semantics: DeliverySemantics,
) -> &'static str {
    match call {
        _ if is_refused => REFUSAL_CHANGES_NOTHING,
        Call::Report {
            call: Report::Acknowledge,
            ..
        } => {
            "Acknowledging offset n raises the committed offset to n + 1. The committed offset \
             never decreases. (1.8)"
        }
        Call::Report {
            call: Report::Commit,
            ..
        } => {
            "Committing offset n raises the committed offset to n. The committed offset never \
             decreases. (1.8)"
        }
        Call::Report {
            call: Report::Nack, ..
        } => "A nack commits nothing, not even the messages before the nacked one. (1.9)",
        Call::Seek { .. } => "A seek does not change the committed offset. (1.13)",
        Call::Poll { .. } | Call::WorkFor { .. } if semantics == AtMostOnce => {
            "With `AtMostOnce`, a poll commits the messages that it delivers. (1.14)"
        }
        Call::Poll { .. } | Call::WorkFor { .. } => {
            "With `AtLeastOnce` or `ExactlyOnce`, a poll commits nothing. (1.14)"
        }
        _ => {
            "Publishing, joining, leaving and rebalancing do not change a group's committed \
             offsets. (1.7, 1.8)"
        }
    }
}
