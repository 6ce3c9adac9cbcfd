//! The essential rules, as checks of a single step.

use super::calls::{
    Action, Call, Consumer, LOST_AFTER_SECS, LOW_MAX_UNACKED, Offsets, PARTITIONS, Record,
};
use super::search::{Rule, Step};
use crate::DeliverySemantics::{AtLeastOnce, AtMostOnce, ExactlyOnce};

pub const ONE_OWNER: Rule = Rule {
    runs: 100,
    semantics: &[AtLeastOnce, ExactlyOnce, AtMostOnce],
    checks: &[check_fencing, check_owners],
};

pub const COMMITS: Rule = Rule {
    runs: 100,
    semantics: &[AtLeastOnce, ExactlyOnce, AtMostOnce],
    checks: &[check_commits],
};

pub const ORDER: Rule = Rule {
    runs: 100,
    semantics: &[AtLeastOnce, ExactlyOnce, AtMostOnce],
    checks: &[check_batch_order, check_order],
};

pub const NO_LOSS: Rule = Rule {
    runs: 200,
    semantics: &[AtLeastOnce, ExactlyOnce],
    checks: &[
        check_whole_batch,
        check_refused,
        check_unfinished,
        check_due,
    ],
};

/// A consumer can use only the partitions that it owns.
fn check_fencing(step: &Step<'_>) -> Result<(), String> {
    let (Call::By(consumer, action), Ok(delivered)) = (step.call, step.outcome) else {
        return Ok(());
    };
    let used = match action {
        Action::Acknowledge(offsets) | Action::Commit(offsets) | Action::Nack(offsets) => {
            offsets.keys().copied().collect()
        }
        Action::Seek(at, _) | Action::SeekToBeginning(at) | Action::SeekToEnd(at) => vec![*at],
        _ => delivered.iter().map(|record| record.partition).collect(),
    };
    for partition in used {
        let owners = step.after.status.owners(partition);
        if !owners.contains(consumer) {
            return Err(format!(
                "only the owner should be able to read, settle or seek in {partition:?}, but \
                 {consumer} did while it was assigned to {owners:?} (1.7)"
            ));
        }
    }
    Ok(())
}

/// After a call that names the group, each partition that it reads has one live owner.
fn check_owners(step: &Step<'_>) -> Result<(), String> {
    if !matches!(step.call, Call::By(..) | Call::Rebalance) {
        return Ok(());
    }
    let live = &step.after.live_members;
    let is_gone = |owner: &Consumer| match step.call {
        // If a leave overlooks a dead member, no message waits: the next poll removes that member.
        Call::By(leaver, Action::Leave) => owner == leaver,
        _ => !live.contains_key(owner),
    };

    for partition in PARTITIONS {
        let owners = step.after.status.owners(partition);
        if let Some(gone) = owners.iter().copied().find(is_gone) {
            return Err(format!(
                "{gone} has left or is dead, and should no longer own {partition:?} (1.6)"
            ));
        }

        let topic = partition.topic;
        if let Some(owner) = owners
            .iter()
            .find(|&&owner| !step.after.ever_joined.contains(&(owner, topic)))
        {
            return Err(format!(
                "{owner} has never joined for {topic}, and should not own {partition:?} (1.6)"
            ));
        }

        // Ending a session too early breaks no essential rule, so only members that the broker
        // still knows are counted.
        let members = step.after.status.members.iter();
        let is_read = members
            .filter_map(|member| live.get(member))
            .any(|session| session.topics.contains(&topic));
        if is_read && owners.len() != 1 {
            return Err(format!(
                "{partition:?} should have exactly one owner, but is assigned to {owners:?} (1.6)"
            ));
        }
    }
    Ok(())
}

/// The committed offset stays between its previous value and the first undelivered message.
fn check_commits(step: &Step<'_>) -> Result<(), String> {
    for partition in PARTITIONS {
        let previous = step.before.status.committed(partition);
        let actual = step.after.status.committed(partition);
        let is_new = matches!(step.call, Call::DeleteAndCreate(it) if *it == partition.topic);
        if actual < previous && !is_new {
            return Err(format!(
                "the committed offset of {partition:?} should never go back, but went from \
                 {previous} to {actual} (1.8)"
            ));
        }

        let mut entries = step.after.entries.iter();
        let undelivered = entries.find(|it| !it.was_reached && it.record.partition == partition);
        let limit = undelivered.map_or(step.after.end(partition), |it| it.record.offset);
        if actual > limit {
            return Err(format!(
                "the committed offset of {partition:?} is {actual}, but should be at most {limit}, \
                 or it covers a message that was not delivered (1.8)"
            ));
        }
    }
    Ok(())
}

/// Within a partition, the new messages of a batch keep their order.
fn check_batch_order(step: &Step<'_>) -> Result<(), String> {
    let mut last_offsets = Offsets::new();
    for entry in step.after.entries.iter().skip(step.before.entries.len()) {
        let record = entry.record;
        // A retry returns the offset of an earlier message.
        if record.offset < step.before.end(record.partition) {
            continue;
        }
        let previous = last_offsets.insert(record.partition, record.offset);
        if let Some(last) = previous
            && record.offset < last
        {
            return Err(format!(
                "a batch should keep its order, but {record:?} follows offset {last} (1.4, 1.5)"
            ));
        }
    }
    Ok(())
}

/// Offsets ascend within a poll, and no delivery passes over an unfinished message.
fn check_order(step: &Step<'_>) -> Result<(), String> {
    let mut next_offsets = Offsets::new();
    for actual in step.delivered() {
        let reading = step.before.reading(actual.partition);
        let next_in_poll = next_offsets.insert(actual.partition, actual.offset + 1);

        // Find the offset from which this delivery must continue.
        let from = match next_in_poll {
            Some(next) if actual.offset < next => {
                return Err(format!(
                    "offsets should ascend, but {actual:?} was delivered after offset {} (1.5)",
                    next - 1
                ));
            }
            Some(next) => next,
            None if reading.refused_nack => actual.offset.min(reading.next),
            // After a timeout, the redelivery begins with the first message in flight.
            None if actual.offset < reading.next => reading.last_seek.unwrap_or(0),
            None => reading.next,
        };

        if let Some(expected) = step.before.unfinished(actual.partition, from).next()
            && expected.offset < actual.offset
        {
            return Err(format!(
                "the last call should deliver {expected:?} before {actual:?}: a partition is \
                 delivered in order and without gaps (1.5)"
            ));
        }
    }
    Ok(())
}

/// A publish that succeeds stores each of its new messages.
fn check_whole_batch(step: &Step<'_>) -> Result<(), String> {
    if let Some(record) = step.not_stored {
        return Err(format!(
            "id {} is new, so its message should be stored, but the publish returned {record:?}, \
             where another message is, and no consumer receives it (1.4, 1.14)",
            record.id
        ));
    }
    if let (Call::Publish { topic, ids, .. }, Ok(_)) = (step.call, step.outcome)
        && let Some(id) = ids.iter().find(|&&id| !step.after.has_id(topic, id))
    {
        return Err(format!(
            "a batch should be stored whole or refused, but there is no result for id {id} (1.4)"
        ));
    }
    Ok(())
}

/// No message of a refused publish is delivered.
fn check_refused(step: &Step<'_>) -> Result<(), String> {
    for record in step.delivered() {
        if !step.after.accepted.contains(&record.serial) {
            return Err(format!(
                "{record:?} should not have been stored, because its publish was refused (1.4)"
            ));
        }
    }
    Ok(())
}

/// The committed offset covers no unfinished message, because the next generation would skip it.
fn check_unfinished(step: &Step<'_>) -> Result<(), String> {
    for partition in PARTITIONS {
        let committed = step.after.status.committed(partition);
        if let Some(lost) = step
            .after
            .unfinished(partition, 0)
            .find(|it| it.offset < committed)
        {
            return Err(format!(
                "the message last published as {lost:?} is lost: it is neither acknowledged nor in \
                 the dead letter topic, so the committed offset should be at most {}, but is \
                 {committed} (1.14)",
                lost.offset
            ));
        }
    }
    Ok(())
}

/// A consumer that polls until nothing arrives has received every waiting or overdue message.
fn check_due(step: &Step<'_>) -> Result<(), String> {
    // How a broker answers a poll at the limit of flow control is no essential rule.
    let is_empty = step.delivered().is_empty();
    let is_limited = step.settings.max_unacked_messages == LOW_MAX_UNACKED;
    let consumer = match step.call {
        Call::By(consumer, Action::PollAndAcknowledgeAll) => consumer,
        Call::By(consumer, Action::Poll(1..)) if is_empty && !is_limited => consumer,
        _ => return Ok(()),
    };
    let ledger = step.before;
    let is_overdue = |it| ledger.now - ledger.reading(it).last_used_at > LOST_AFTER_SECS;

    // Flow control may refuse the poll as long as any message can still be in flight. Messages
    // that are read again after a seek need not time out, and counting those of other members
    // breaks no essential rule.
    let may_be_in_flight = |it| {
        let has_other_owner = step
            .after
            .status
            .owners(it)
            .iter()
            .any(|owner| owner != consumer);
        !is_overdue(it) || ledger.reading(it).last_seek.is_some() || has_other_owner
    };
    let is_refused = step.outcome.is_err() || (is_empty && is_limited);
    if is_refused && PARTITIONS.into_iter().any(may_be_in_flight) {
        return Ok(());
    }

    for partition in PARTITIONS {
        let reading = ledger.reading(partition);
        let from = if is_overdue(partition) {
            reading.last_seek.unwrap_or(0)
        } else {
            reading.next
        };
        let is_missing = |due: &Record| step.delivered().iter().all(|it| it.serial != due.serial);
        if step.after.status.owners(partition).contains(consumer)
            && let Some(lost) = ledger.unfinished(partition, from).find(is_missing)
        {
            return Err(format!(
                "the last call should deliver the message last published as {lost:?}: it is \
                 waiting or overdue, and is not in the dead letter topic (1.9, 1.14)"
            ));
        }
    }
    Ok(())
}
