//! What an exercise chooses about its playground.

use std::time::Duration;

/// How a protocol runs by itself. Times are simulated, and count in whole milliseconds.
#[derive(Debug, Clone, Copy)]
#[must_use]
pub struct Playground {
    pub(super) nodes: &'static str,
    pub(super) latency: u64,
    pub(super) pace: u64,
    pub(super) client_interval: u64,
    pub(super) turns: usize,
}

impl Playground {
    /// With these names, separated by spaces. A message takes 100 ms, a real second shows 200 ms, and clients have 40
    /// turns, one every 500 ms.
    pub fn new(nodes: &'static str) -> Self {
        Self {
            nodes,
            latency: 100,
            pace: 200,
            client_interval: 500,
            turns: 40,
        }
    }

    /// How long a message takes in calm weather, give or take a fifth.
    pub fn latency(mut self, time: Duration) -> Self {
        self.latency = millis(time).max(1);
        self
    }

    /// How much time passes in one real second at the usual speed. The eye follows a message well at twice the latency.
    pub fn pace(mut self, time: Duration) -> Self {
        self.pace = millis(time).max(1);
        self
    }

    /// The time between two turns of the clients; see [`Playable::client_inputs`](crate::Playable::client_inputs).
    pub fn clients_every(mut self, time: Duration) -> Self {
        self.client_interval = millis(time).max(1);
        self
    }

    /// After so many turns, a cluster without faults begins afresh.
    pub fn turns(mut self, count: usize) -> Self {
        self.turns = count;
        self
    }
}

/// Rounded up, so that no timer fires early.
pub(super) fn millis(time: Duration) -> u64 {
    u64::try_from(time.as_micros().div_ceil(1_000)).unwrap_or(u64::MAX)
}
