//! The progress of one group in one partition.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::time::{Duration, Instant};

use crate::{BrokerError, Offset};

/// ```text
///   log start       committed        position           log end
///       │     done      │   in flight    │  not delivered  │
/// ```
///
/// A seek moves only the position, so after a seek the messages in flight need not begin at the
/// committed offset.
#[derive(Default)]
pub(crate) struct Cursor {
    /// Where the group continues after a rebalance. It never decreases.
    pub(crate) committed: Option<Offset>,
    /// The next offset to deliver. It is never below the start of the log, and never a dead letter.
    pub(crate) position: Offset,
    /// Delivered and not yet acknowledged. The offsets ascend up to the position, and only dead
    /// letters are missing between them: a commit removes from the front, and a failure from the
    /// back.
    in_flight: VecDeque<Delivery>,
    /// How often each message has failed. The counts survive a rebalance, since every death of a
    /// member causes one.
    failures: BTreeMap<Offset, u32>,
    /// Dead letters that no commit has passed yet. The next owner of the partition must skip them
    /// too.
    dead_letters: BTreeSet<Offset>,
}

struct Delivery {
    offset: Offset,
    time: Instant,
}

impl Cursor {
    pub(crate) fn in_flight_count(&self) -> usize {
        self.in_flight.len()
    }

    pub(crate) fn first_in_flight(&self) -> Option<Offset> {
        self.in_flight.front().map(|delivery| delivery.offset)
    }

    /// Whether the message is committed or a dead letter.
    pub(crate) fn is_settled(&self, offset: Offset) -> bool {
        Some(offset) < self.committed || self.dead_letters.contains(&offset)
    }

    /// The first message in flight, if it was delivered at least `timeout` ago.
    pub(crate) fn overdue(&self, now: Instant, timeout: Duration) -> Option<Offset> {
        let first = self.in_flight.front()?;
        let waited = now.saturating_duration_since(first.time);
        (waited >= timeout).then_some(first.offset)
    }

    /// Puts the message at the position in flight, and moves on to the next.
    pub(crate) fn deliver(&mut self, time: Instant) {
        let offset = self.position;
        self.in_flight.push_back(Delivery { offset, time });
        self.position = self.skip_dead_letters(offset + 1);
    }

    /// Marks the messages up to and including `last` as done. If none of them is in flight, nothing
    /// changes.
    pub(crate) fn acknowledge(&mut self, last: Offset) {
        if self.first_unacked() <= last {
            self.commit(last + 1);
        }
    }

    /// Marks the messages below `next` as done. `next` must not exceed the position.
    pub(crate) fn commit(&mut self, next: Offset) {
        let next = self.skip_dead_letters(next);
        self.committed = self.committed.max(Some(next));
        self.remove_in_flight_below(next);
        // `split_off` returns the entries from `next` on.
        self.failures = self.failures.split_off(&next);
        self.dead_letters = self.dead_letters.split_off(&next);
    }

    /// Moves the position back to a message in flight, so that it and all later ones are delivered
    /// again.
    pub(crate) fn rewind(&mut self, offset: Offset) {
        while self
            .in_flight
            .back()
            .is_some_and(|last| last.offset >= offset)
        {
            self.in_flight.pop_back();
        }
        self.position = offset;
    }

    /// Adds a failure of a message, and returns how many it has now.
    pub(crate) fn count_failure(&mut self, offset: Offset) -> u32 {
        let failures = self.failures.entry(offset).or_default();
        *failures += 1;
        *failures
    }

    /// Gives up on the message to which the cursor has just been rewound. It counts as
    /// acknowledged, but can be committed only when all earlier messages are. They may be in
    /// flight, or a seek may have skipped them.
    pub(crate) fn mark_dead_letter(&mut self, offset: Offset) {
        self.dead_letters.insert(offset);
        self.position = self.skip_dead_letters(offset);
        let first_open = self.skip_dead_letters(self.committed.unwrap_or(0));
        if self.in_flight.is_empty() && first_open == self.position {
            self.commit(self.position);
        }
    }

    /// Continues at `offset`, with nothing in flight.
    pub(crate) fn seek(&mut self, offset: Offset) {
        self.in_flight.clear();
        self.position = self.skip_dead_letters(offset);
    }

    /// Begins a generation at the committed offset, or at the start of the log if that is later.
    pub(crate) fn restart(&mut self, log_start: Offset) {
        self.seek(self.committed.unwrap_or(0).max(log_start));
    }

    /// Moves past the messages that retention has dropped, whether they were in flight or not yet
    /// delivered.
    pub(crate) fn skip_dropped(&mut self, log_start: Offset) {
        self.remove_in_flight_below(log_start);
        self.position = self.skip_dead_letters(self.position.max(log_start));
    }

    /// An acknowledgement may name any offset below the position.
    pub(crate) fn check_acknowledge(&self, last: Offset) -> Result<(), BrokerError> {
        if last < self.position {
            return Ok(());
        }
        Err(self.not_in_flight(last))
    }

    /// A nack must name a message in flight.
    pub(crate) fn check_nack(&self, offset: Offset) -> Result<(), BrokerError> {
        let in_range = (self.first_unacked()..self.position).contains(&offset);
        if in_range && !self.dead_letters.contains(&offset) {
            return Ok(());
        }
        Err(self.not_in_flight(offset))
    }

    /// A commit may name any offset up to the position.
    pub(crate) fn check_commit(&self, next: Offset) -> Result<(), BrokerError> {
        if next <= self.position {
            return Ok(());
        }
        Err(BrokerError::InvalidOffset {
            requested: next,
            min: self.first_unacked(),
            max: self.position,
        })
    }

    /// The committed offset that the group reports. It also covers each dead letter before which
    /// retention has dropped every message, because no acknowledgement will come to commit it.
    pub(crate) fn committed_offset(&self, log_start: Offset) -> Option<Offset> {
        let dead_letter = self.dead_letters.range(..=log_start).next_back();
        let next = dead_letter.map(|&offset| self.skip_dead_letters(offset));
        self.committed.max(next)
    }

    fn not_in_flight(&self, requested: Offset) -> BrokerError {
        let min = self.first_unacked();
        let max = self.position.saturating_sub(1).max(min);
        BrokerError::InvalidOffset {
            requested,
            min,
            max,
        }
    }

    fn first_unacked(&self) -> Offset {
        self.first_in_flight().unwrap_or(self.position)
    }

    fn remove_in_flight_below(&mut self, offset: Offset) {
        while self.first_in_flight().is_some_and(|first| first < offset) {
            self.in_flight.pop_front();
        }
    }

    /// The first offset from `offset` on that is not a dead letter.
    fn skip_dead_letters(&self, mut offset: Offset) -> Offset {
        while self.dead_letters.contains(&offset) {
            offset += 1;
        }
        offset
    }
}
