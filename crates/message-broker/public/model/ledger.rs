//! What the broker's clients know from their calls and its answers. Wherever the handout leaves a
//! choice, the ledger gives the broker the benefit of the doubt.

use std::collections::{BTreeMap, BTreeSet};

use super::calls::{
    Action, Call, Consumer, Offsets, Partition, RETENTION_SECS, Record, SESSION_SECS, Serial,
    Settings, Status, T2_RETENTION_SECS, Topic,
};
use crate::{DeliverySemantics, Offset};

/// A message that the broker has accepted and must still keep.
#[derive(Clone, Copy)]
pub struct Entry {
    pub record: Record,
    expires_at: u64,
    /// Whether the message was ever delivered, or skipped by a seek.
    pub was_reached: bool,
    was_skipped: bool,
    is_acknowledged: bool,
    is_dead_letter: bool,
}

/// How the current owner has read a partition.
#[derive(Clone, Copy, Default)]
pub struct Reading {
    pub last_seek: Option<Offset>,
    /// Where the consumer expects to continue, unless a message times out.
    pub next: Offset,
    /// The time of the latest call that may have restarted the timer.
    pub last_used_at: u64,
    /// Whether a refused nack may have moved the position back since the last delivery.
    pub refused_nack: bool,
}

#[derive(Clone)]
pub struct Session {
    pub topics: Vec<Topic>,
    last_call_at: u64,
}

#[derive(Clone, Default)]
pub struct Ledger {
    /// The seconds since the start of the run.
    pub now: u64,
    pub status: Status,
    pub entries: Vec<Entry>,
    /// The messages of all publishes that succeeded.
    pub accepted: Vec<Serial>,
    pub live_members: BTreeMap<Consumer, Session>,
    pub ever_joined: BTreeSet<(Consumer, Topic)>,
    readings: BTreeMap<Partition, Reading>,
    ends: Offsets,
}

impl Ledger {
    pub fn reading(&self, partition: Partition) -> Reading {
        self.readings.get(&partition).copied().unwrap_or_default()
    }

    pub fn end(&self, partition: Partition) -> Offset {
        self.ends.get(&partition).copied().unwrap_or(0)
    }

    pub fn has_id(&self, topic: Topic, id: u64) -> bool {
        self.entries
            .iter()
            .any(|it| it.record.id == id && it.record.partition.topic == topic)
    }

    /// Whether a message is known at the partition and offset of `record`.
    pub fn has_place(&self, record: &Record) -> bool {
        self.entries
            .iter()
            .any(|it| it.record.partition == record.partition && it.record.offset == record.offset)
    }

    /// Finds a message that was given the partition and offset of an earlier one.
    pub fn find_shared_place(&self) -> Option<Record> {
        let mut places = BTreeSet::new();
        let mut records = self.entries.iter().map(|it| it.record);
        records.find(|it| !places.insert((it.partition, it.offset)))
    }

    /// Keeps only the first message at each partition and offset.
    pub fn forget_shared_places(&mut self) {
        let mut places = BTreeSet::new();
        self.entries
            .retain(|it| places.insert((it.record.partition, it.record.offset)));
    }

    /// The messages from offset `from` on that are neither acknowledged nor dead letters.
    pub fn unfinished(&self, partition: Partition, from: Offset) -> impl Iterator<Item = Record> {
        self.entries
            .iter()
            .filter(|entry| !entry.is_acknowledged && !entry.is_dead_letter)
            .map(|entry| entry.record)
            .filter(move |record| record.partition == partition && record.offset >= from)
    }

    /// Notes what even a refused call can cause: a longer session, a rebalance and dead letters.
    pub fn note_side_effects(&mut self, call: &Call, status: &Status) {
        if let Call::By(consumer, _) = call
            && let Some(session) = self.live_members.get_mut(consumer)
        {
            session.last_call_at = self.now;
        }

        // A rebalance takes messages back even from an owner that stays. A broker that leaves them
        // in flight breaks no essential rule, unless that owner has restarted.
        for (&partition, reading) in &mut self.readings {
            let owners = status.owners(partition);
            let has_restarted = matches!(call, Call::By(who, Action::Join(..)) if owners == [*who]);
            if has_restarted || owners != self.status.owners(partition) {
                *reading = Reading {
                    last_used_at: reading.last_used_at,
                    ..Reading::default()
                };
            }
        }

        for &serial in &status.dead_letters {
            let Some(entry) = self.entry_mut(serial) else {
                continue;
            };
            entry.is_dead_letter = true;
            // Section 1.11 lets a dead letter commit the messages that a seek has skipped.
            let record = entry.record;
            for earlier in self.entries_below(record.partition, record.offset) {
                earlier.is_acknowledged |= earlier.was_skipped;
            }
        }
    }

    pub fn note_success(&mut self, call: &Call, records: &[Record], settings: Settings) {
        match call {
            Call::Publish { .. } => records.iter().for_each(|&record| self.note_publish(record)),
            Call::By(consumer, action) => {
                self.note_action(consumer, action);
                let acknowledges = settings.semantics == DeliverySemantics::AtMostOnce
                    || matches!(action, Action::PollAndAcknowledgeAll);
                for &record in records {
                    self.note_delivery(record);
                    if acknowledges {
                        self.note_commit(record.partition, record.offset + 1);
                    }
                }
            }
            Call::Wait { seconds } => {
                self.now += seconds;
                self.live_members
                    .retain(|_, it| self.now - it.last_call_at < SESSION_SECS);
            }
            Call::Cleanup => self.entries.retain(|it| self.now < it.expires_at),
            Call::DeleteAndCreate(topic) => {
                self.entries
                    .retain(|it| it.record.partition.topic != *topic);
                self.readings.retain(|it, _| it.topic != *topic);
                self.ends.retain(|it, _| it.topic != *topic);
                for session in self.live_members.values_mut() {
                    session.topics.retain(|it| it != topic);
                }
            }
            _ => {}
        }
    }

    /// Allows for a broker that applies the valid part of a refused call. That is a mistake (1.15),
    /// but breaks no essential rule, because the owner did finish those messages.
    pub fn note_refusal(&mut self, call: &Call) {
        let Call::By(consumer, action) = call else {
            return;
        };
        let Some(offsets) = action.offsets() else {
            return;
        };
        // A call for a single partition has no valid part.
        if offsets.len() == 1 {
            return;
        }

        for (&partition, &offset) in offsets {
            if !self.status.owners(partition).contains(consumer) {
                continue;
            }
            match action {
                Action::Acknowledge(_) => self.note_commit(partition, offset + 1),
                Action::Commit(_) => self.note_commit(partition, offset),
                _ => self.readings.entry(partition).or_default().refused_nack = true,
            }
        }
    }

    fn note_publish(&mut self, record: Record) {
        self.accepted.push(record.serial);
        let end = self.end(record.partition).max(record.offset + 1);
        self.ends.insert(record.partition, end);
        if !self.has_id(record.partition.topic, record.id) {
            let retention = match record.partition.topic {
                "t2" => T2_RETENTION_SECS,
                _ => RETENTION_SECS,
            };
            self.entries.push(Entry {
                record,
                expires_at: self.now + retention,
                was_reached: false,
                was_skipped: false,
                is_acknowledged: false,
                is_dead_letter: false,
            });
        }
    }

    fn note_action(&mut self, consumer: Consumer, action: &Action) {
        match action {
            Action::Join(topics, _) => {
                self.ever_joined
                    .extend(topics.iter().map(|&topic| (consumer, topic)));
                let session = Session {
                    topics: topics.to_vec(),
                    last_call_at: self.now,
                };
                self.live_members.insert(consumer, session);
            }
            Action::Leave => _ = self.live_members.remove(consumer),
            Action::Acknowledge(offsets) => {
                for (&partition, &last) in offsets {
                    self.note_commit(partition, last + 1);
                }
            }
            Action::Commit(offsets) => {
                for (&partition, &next) in offsets {
                    self.note_commit(partition, next);
                }
            }
            Action::Nack(offsets) => {
                for (&partition, &offset) in offsets {
                    self.note_nack(partition, offset);
                }
            }
            Action::Seek(partition, offset) => self.note_seek(*partition, *offset),
            Action::SeekToBeginning(partition) => self.note_seek(*partition, 0),
            Action::SeekToEnd(partition) => self.note_seek(*partition, self.end(*partition)),
            Action::Poll(_) | Action::PollAndAcknowledgeAll => {}
        }
    }

    fn note_delivery(&mut self, record: Record) {
        let reading = self.readings.entry(record.partition).or_default();
        reading.next = record.offset + 1;
        reading.last_used_at = self.now;
        reading.refused_nack = false;
        if let Some(entry) = self.entry_mut(record.serial) {
            entry.was_reached = true;
        }
    }

    fn note_commit(&mut self, partition: Partition, next: Offset) {
        self.readings.entry(partition).or_default().last_used_at = self.now;
        for entry in self.entries_below(partition, next) {
            entry.is_acknowledged |= entry.was_reached;
        }
    }

    /// Ignores a nack of a message that is acknowledged, or that the last seek has skipped.
    fn note_nack(&mut self, partition: Partition, offset: Offset) {
        let is_open = self
            .entries_below(partition, offset + 1)
            .any(|it| it.record.offset == offset && !it.is_acknowledged);
        let reading = self.readings.entry(partition).or_default();
        if is_open && offset >= reading.last_seek.unwrap_or(0) {
            reading.next = reading.next.min(offset);
        }
    }

    fn note_seek(&mut self, partition: Partition, offset: Offset) {
        let reading = self.readings.entry(partition).or_default();
        reading.last_seek = Some(offset);
        reading.next = offset;
        for entry in self.entries_below(partition, offset) {
            entry.was_reached = true;
            entry.was_skipped = true;
        }
    }

    fn entry_mut(&mut self, serial: Serial) -> Option<&mut Entry> {
        self.entries
            .iter_mut()
            .find(|it| it.record.serial == serial)
    }

    fn entries_below(&mut self, at: Partition, end: Offset) -> impl Iterator<Item = &mut Entry> {
        self.entries
            .iter_mut()
            .filter(move |it| it.record.partition == at && it.record.offset < end)
    }
}
