//! The settings of a playground.

use std::time::Duration;

/// How a protocol runs by itself. Times are simulated, and count in whole milliseconds.
#[derive(Debug, Clone, Copy)]
#[must_use]
pub struct Playground {
    pub(crate) nodes: &'static str,
    pub(crate) latency: u64,
    pub(crate) pace: u64,
    pub(crate) client_interval: u64,
    pub(crate) turns: usize,
    pub(crate) time_jump: Option<u64>,
}

impl Playground {
    /// Creates settings for the nodes with these names, separated by spaces. By default, a message
    /// takes 100 ms, one real second shows 200 ms, and clients get 40 turns, one every 500 ms.
    pub fn new(nodes: &'static str) -> Self {
        Self {
            nodes,
            latency: 100,
            pace: 200,
            client_interval: 500,
            turns: 40,
            time_jump: None,
        }
    }

    /// Sets how long a message takes without faults. The actual time varies by up to a fifth.
    pub fn latency(mut self, time: Duration) -> Self {
        self.latency = millis(time).max(1);
        self
    }

    /// Sets how much time passes in one real second at normal speed. About twice the latency makes
    /// messages easy to follow.
    pub fn pace(mut self, time: Duration) -> Self {
        self.pace = millis(time).max(1);
        self
    }

    /// Sets the time between two turns of the clients; see
    /// [`Playable::client_inputs`](crate::Playable::client_inputs).
    pub fn clients_every(mut self, time: Duration) -> Self {
        self.client_interval = millis(time).max(1);
        self
    }

    /// Sets the number of turns after which a fault-free cluster starts again from scratch.
    pub fn turns(mut self, count: usize) -> Self {
        self.turns = count;
        self
    }

    /// Lets this much time pass in an instant, now and then, while random faults are on. That
    /// reveals slow effects such as clock drift. Use it only for nodes that set no timers.
    pub fn time_jumps(mut self, time: Duration) -> Self {
        self.time_jump = Some(millis(time));
        self
    }
}

/// Converts a time to milliseconds, rounding up so that no timer fires early.
pub(crate) fn millis(time: Duration) -> u64 {
    u64::try_from(time.as_micros().div_ceil(1_000)).unwrap_or(u64::MAX)
}
