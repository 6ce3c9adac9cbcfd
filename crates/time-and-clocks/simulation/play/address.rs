//! A customer's address, of which the write with the greatest hybrid timestamp wins.

use std::fmt;
use std::sync::Arc;
use std::time::Duration;

use stories::list;
use time_and_clocks::{HybridClock, HybridTimestamp};

use super::machine::{Machine, shown_ms};

const MAX_AHEAD_MS: u64 = 500;

/// A new address. Writes are ordered by timestamp, and then by text, because two servers can issue
/// the same timestamp.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Write {
    pub(super) stamp: HybridTimestamp,
    pub(super) text: String,
}

impl fmt::Debug for Write {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "write {} {}", self.text, format_stamp(self.stamp))
    }
}

pub(super) fn format_stamp(stamp: HybridTimestamp) -> String {
    format!("({}, {})", shown_ms(stamp.wall_ms), stamp.counter)
}

/// One server's copy of the address, and its hybrid clock.
pub(super) struct Address {
    server: String,
    machine: Arc<Machine>,
    clock: HybridClock,
    pub(super) last_stamp: Option<HybridTimestamp>,
    /// The greatest wall time at any event. After the wall clock is set back, timestamps may stay
    /// ahead of it.
    greatest_wall_ms: i128,
    pub(super) winner: Option<Write>,
    /// A write of this server, and the address that it failed to replace.
    pub(super) lost: Option<(Write, Write)>,
}

impl Address {
    pub(super) fn new(server: &str, machine: &Arc<Machine>) -> Self {
        Self {
            server: server.to_owned(),
            machine: machine.clone(),
            clock: HybridClock::new(machine.clone(), Duration::from_millis(MAX_AHEAD_MS)),
            last_stamp: None,
            greatest_wall_ms: machine.wall_ms(),
            winner: None,
            lost: None,
        }
    }

    pub(super) fn write(&mut self, text: String) -> Write {
        let stamp = self.clock.now();
        let write = Write { stamp, text };
        self.lost = match &self.winner {
            Some(known) if known.stamp >= stamp => Some((write.clone(), known.clone())),
            _ => None,
        };
        self.record(stamp, write.clone());
        write
    }

    /// A write from too far ahead is dropped.
    pub(super) fn receive(&mut self, write: Write) {
        if let Ok(stamp) = self.clock.receive(write.stamp) {
            self.record(stamp, write);
        }
    }

    fn record(&mut self, event: HybridTimestamp, write: Write) {
        self.last_stamp = Some(event);
        self.greatest_wall_ms = self.greatest_wall_ms.max(self.machine.wall_ms());
        self.winner = self.winner.take().max(Some(write));
    }

    pub(super) fn check_order(&self) -> Result<(), String> {
        let Some((new, old)) = &self.lost else {
            return Ok(());
        };
        Err(format!(
            "{} stamps `{}` with {}, which is not after the {} of `{}`",
            self.server,
            new.text,
            format_stamp(new.stamp),
            format_stamp(old.stamp),
            old.text
        ))
    }

    pub(super) fn check_lead(&self) -> Result<(), String> {
        let limit = self.greatest_wall_ms + i128::from(MAX_AHEAD_MS);
        match self.last_stamp {
            Some(stamp) if shown_ms(stamp.wall_ms) > limit => Err(format!(
                "{} has the timestamp {}, but its wall clock has only reached {} ms",
                self.server,
                format_stamp(stamp),
                self.greatest_wall_ms
            )),
            _ => Ok(()),
        }
    }

    pub(super) fn facts(&self) -> [(&'static str, String); 2] {
        [
            ("stamp", list(self.last_stamp.map(format_stamp))),
            ("address", list(self.winner.iter().map(|it| &it.text))),
        ]
    }
}
