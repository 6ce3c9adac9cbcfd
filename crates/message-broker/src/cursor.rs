//! How far a group has come in one partition.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::time::{Duration, Instant};

use crate::{BrokerError, Offset};

/// ```text
///        committed        unacked          position            end of the log
///            │               │                │                     │
///   0 ───────┼───────────────┼────────────────┼─────────────────────┤
///            │  done here    │    in flight     │   still to serve
///      a new generation
///        starts here
/// ```
///
/// Without seeks `committed` and `unacked` are the same. In flight is one stretch, because deliveries
/// go up by one, and what is taken back is always its upper end.
#[derive(Default)]
pub(crate) struct Cursor {
    /// Where the group continues after a rebalance. It never falls.
    committed: Option<Offset>,
    /// The messages in `unacked..position` are in flight, except for dead letters.
    unacked: Offset,
    /// The next message to deliver. It is at least `unacked`, and never that of a dead letter.
    position: Offset,
    /// What is in flight, by the poll that delivered it.
    deliveries: VecDeque<Delivery>,
    /// How often which message has failed.
    failures: BTreeMap<Offset, u32>,
    /// Dead letters that the commit has not passed yet.
    dead_lettered: BTreeSet<Offset>,
}

/// What one poll delivered: from `first` to where the next delivery begins.
struct Delivery {
    first: Offset,
    at: Instant,
}

impl Cursor {
    pub(crate) fn committed(&self) -> Option<Offset> {
        self.committed
    }

    pub(crate) fn position(&self) -> Offset {
        self.position
    }

    /// How many messages are in flight.
    pub(crate) fn in_flight(&self) -> usize {
        let dead_lettered = match self.dead_lettered.is_empty() {
            true => 0,
            false => self
                .dead_lettered
                .range(self.unacked..self.position)
                .count(),
        };
        (self.position - self.unacked) as usize - dead_lettered
    }

    /// The topic was deleted, and with it all that the group knew of this partition.
    pub(crate) fn forget(&mut self) {
        *self = Self::default();
    }

    /// A new generation: what was in flight is not any more. `first` is the oldest message kept.
    pub(crate) fn restart(&mut self, first: Offset) {
        self.move_to(self.committed.unwrap_or(0).max(first));
    }

    /// Starts again at `offset`, or behind the dead letters there, with nothing in flight.
    pub(crate) fn move_to(&mut self, offset: Offset) {
        self.deliveries.clear();
        self.position = self.skip_dead_lettered(offset);
        self.unacked = self.position;
    }

    /// Follows the log, from which retention may have dropped what came next or was in flight.
    pub(crate) fn catch_up(&mut self, first: Offset) {
        if self.unacked < first {
            self.unacked = self.skip_dead_lettered(first);
            self.position = self.position.max(self.unacked);
            self.forget_deliveries();
        }
    }

    /// Counts the message at the position as served. The position never stands on a dead letter.
    pub(crate) fn advance(&mut self) {
        self.position = self.skip_dead_lettered(self.position + 1);
    }

    /// Notes when the messages from `first` to the position were delivered.
    pub(crate) fn delivered(&mut self, first: Offset, at: Instant) {
        self.deliveries.push_back(Delivery { first, at });
    }

    /// Everything below `next` is done. A commit never goes back.
    pub(crate) fn commit(&mut self, next: Offset) {
        let next = self.skip_dead_lettered(next);
        self.committed = self.committed.max(Some(next));
        self.forget_failures(next);
        if self.unacked < next {
            self.unacked = next;
            self.position = self.position.max(next);
            self.forget_deliveries();
        }
    }

    /// Everything up to `last` is done; it must be below the position.
    pub(crate) fn acknowledge(&mut self, last: Offset) {
        if self.unacked <= last {
            self.commit(last + 1);
        }
    }

    /// Whether an acknowledgement may name this offset.
    pub(crate) fn check_delivered(&self, offset: Offset) -> Result<(), BrokerError> {
        if offset < self.position {
            return Ok(());
        }
        Err(self.not_in_flight(offset))
    }

    /// Whether this very offset is in flight.
    pub(crate) fn check_in_flight(&self, offset: Offset) -> Result<(), BrokerError> {
        let in_flight = (self.unacked..self.position).contains(&offset);
        if in_flight && !self.dead_lettered.contains(&offset) {
            return Ok(());
        }
        Err(self.not_in_flight(offset))
    }

    /// Whether a commit may name this offset.
    pub(crate) fn check_commit(&self, offset: Offset) -> Result<(), BrokerError> {
        if offset <= self.position {
            return Ok(());
        }
        Err(BrokerError::InvalidOffset {
            requested: offset,
            min: self.unacked,
            max: self.position,
        })
    }

    fn not_in_flight(&self, offset: Offset) -> BrokerError {
        BrokerError::InvalidOffset {
            requested: offset,
            min: self.unacked,
            max: self.position.saturating_sub(1).max(self.unacked),
        }
    }

    /// The first message in flight, if it was delivered so long ago.
    pub(crate) fn overdue(&self, now: Instant, timeout: Duration) -> Option<Offset> {
        let delivery = self.deliveries.front()?;
        let late = now.saturating_duration_since(delivery.at) >= timeout;
        late.then_some(self.unacked)
    }

    /// The first message in flight, if there is one.
    pub(crate) fn first_in_flight(&self) -> Option<Offset> {
        (self.unacked < self.position).then_some(self.unacked)
    }

    /// Takes `offset`, which is in flight, and everything behind it back; it has failed once more.
    /// If that was once too often (`limit`, 0 for never), it is passed over from now on, and how
    /// often it failed is said.
    pub(crate) fn fail(&mut self, offset: Offset, limit: u32) -> Option<u32> {
        let failures = self.failures.entry(offset).or_default();
        *failures += 1;
        let failed = *failures;
        self.take_back(offset);
        if limit == 0 || failed < limit {
            return None;
        }
        self.mark_dead_lettered(offset);
        Some(failed)
    }

    fn take_back(&mut self, offset: Offset) {
        self.position = offset;
        let later = |delivery: &Delivery| delivery.first >= offset;
        while self.deliveries.back().is_some_and(later) {
            self.deliveries.pop_back();
        }
        self.forget_deliveries();
    }

    /// A dead letter counts as acknowledged. If something before it is still in flight, the commit
    /// passes it later.
    fn mark_dead_lettered(&mut self, offset: Offset) {
        self.dead_lettered.insert(offset);
        self.position = self.skip_dead_lettered(self.position);
        if offset == self.unacked {
            self.commit(offset + 1);
        }
    }

    /// The first offset from here on that is no dead letter.
    fn skip_dead_lettered(&self, mut offset: Offset) -> Offset {
        while self.dead_lettered.contains(&offset) {
            offset += 1;
        }
        offset
    }

    /// Drops what is known of the failures of messages below `next`, which are done.
    fn forget_failures(&mut self, next: Offset) {
        if !self.failures.is_empty() {
            self.failures = self.failures.split_off(&next);
        }
        if !self.dead_lettered.is_empty() {
            self.dead_lettered = self.dead_lettered.split_off(&next);
        }
    }

    /// Drops deliveries of which nothing is in flight any more.
    fn forget_deliveries(&mut self) {
        if self.unacked == self.position {
            self.deliveries.clear();
        }
        let done = |delivery: &Delivery| delivery.first <= self.unacked;
        while self.deliveries.get(1).is_some_and(done) {
            self.deliveries.pop_front();
        }
    }
}
