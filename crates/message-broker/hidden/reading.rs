//! Tracks how far a group has read a partition, to tell which calls the handout leaves open.

use super::brokers::Report;
use crate::Offset;

/// A group's progress in one partition, as its consumers see it.
#[derive(Clone, Copy, Default)]
pub(super) struct Reading {
    /// The position after the latest seek or rebalance.
    start: Offset,
    /// The committed offset at the time of that seek or rebalance.
    committed_at_start: Offset,
    /// The highest position in this generation.
    reached: Offset,
    pub(super) position: Offset,
    /// The offset after the last message that was delivered in any generation.
    pub(super) delivered_end: Offset,
    /// The highest offset at which the next poll can start without leaving a gap.
    pub(super) max_next: Offset,
}

impl Reading {
    pub(super) fn note_generation(&mut self, committed: Offset) {
        self.note_seek(committed, committed);
        self.reached = committed;
        self.max_next = self.delivered_end;
    }

    pub(super) fn note_seek(&mut self, offset: Offset, committed: Offset) {
        self.start = offset;
        self.committed_at_start = committed;
        self.position = offset;
        self.reached = self.reached.max(offset);
    }

    pub(super) fn note_delivery(&mut self, offset: Offset) {
        self.position = offset + 1;
        self.max_next = self.position;
        self.reached = self.reached.max(self.position);
        self.delivered_end = self.delivered_end.max(self.position);
    }

    pub(super) fn note_nack(&mut self, offset: Offset) {
        self.position = offset;
        self.max_next = offset;
    }

    /// Whether a seek has gone back to messages that were already committed.
    pub(super) fn rereads_committed(&self) -> bool {
        self.start < self.committed_at_start
    }

    /// Whether the result of a report is unspecified, because its message awaits redelivery, was
    /// skipped by a seek, or is being read again.
    pub(super) fn leaves_open(&self, report: Report, offset: Offset, committed: Offset) -> bool {
        // Every broker regards the offsets below `settled` as done, and those from `reached` on as
        // undelivered. In between, they agree only on what was read since `start`.
        let reached = self.reached.max(self.position).max(committed);
        let settled = committed.min(self.start);
        match report {
            Report::Acknowledge => (settled..reached).contains(&offset) && !self.has_read(offset),
            Report::Commit => {
                (settled + 1..=reached).contains(&offset)
                    && !(self.start..=self.position).contains(&offset)
            }
            Report::Nack => {
                (self.position..reached).contains(&offset)
                    || (self.start..self.committed_at_start).contains(&offset)
            }
        }
    }

    /// Whether the message may be a dead letter that only some brokers have moved past.
    pub(super) fn may_be_dead_letter(&self, offset: Offset) -> bool {
        offset < self.delivered_end && !self.has_read(offset)
    }

    fn has_read(&self, offset: Offset) -> bool {
        (self.start..self.position).contains(&offset)
    }
}
