//! The log of one partition: its messages in the order of their arrival.

use std::collections::VecDeque;
use std::time::{Duration, Instant};

use crate::{Message, Offset};

struct Record {
    message: Message,
    /// The time of arrival, by the broker's clock. Retention counts from here, not from the
    /// producer's timestamp.
    arrived: Instant,
}

#[derive(Default)]
pub(crate) struct Log {
    /// The offset of `records[0]`. Retention raises it, so an offset is never used twice.
    start_offset: Offset,
    records: VecDeque<Record>,
}

impl Log {
    /// The offset of the oldest retained message. In an empty log it equals the end offset.
    pub(crate) fn start_offset(&self) -> Offset {
        self.start_offset
    }

    /// The offset that the next message will get.
    pub(crate) fn end_offset(&self) -> Offset {
        self.start_offset + self.len()
    }

    pub(crate) fn len(&self) -> u64 {
        self.records.len() as u64
    }

    pub(crate) fn append(&mut self, message: Message, arrived: Instant) -> Offset {
        let offset = self.end_offset();
        self.records.push_back(Record { message, arrived });
        offset
    }

    pub(crate) fn get(&self, offset: Offset) -> Option<&Message> {
        let index = usize::try_from(offset.checked_sub(self.start_offset)?).ok()?;
        self.records.get(index).map(|record| &record.message)
    }

    /// Removes the oldest message if it arrived at least `retention` ago, and returns its offset
    /// with it.
    pub(crate) fn pop_expired(
        &mut self,
        now: Instant,
        retention: Duration,
    ) -> Option<(Offset, Message)> {
        let age = now.saturating_duration_since(self.records.front()?.arrived);
        if age < retention {
            return None;
        }
        let offset = self.start_offset;
        self.start_offset += 1;
        Some((offset, self.records.pop_front()?.message))
    }
}
