//! Exponential backoff with jitter: how long the worker waits before it retries a failed batch. A
//! receiver may ask for a longer pause (OTLP, "OTLP/HTTP Throttling" and "OTLP/HTTP Connection").

use std::time::{Duration, Instant};

/// The ceiling for the first pause. It is short, because the buffer fills up in the meantime.
const FIRST_PAUSE: Duration = Duration::from_secs(1);
/// The ceiling stops doubling here. Only `Retry-After` can make a pause longer.
const MAX_PAUSE: Duration = Duration::from_secs(30);
/// Caps `Retry-After`, so that a misconfigured receiver cannot stop all exports for a year.
const MAX_RETRY_AFTER: Duration = Duration::from_secs(3600);

/// The current pause. It is reset when a batch is accepted or permanently refused.
#[derive(Default)]
pub(crate) struct Backoff {
    /// How many failures there were in a row.
    failures: u32,
    /// When the pause is over.
    until: Option<Instant>,
    /// When the receiver's `Retry-After` delay is over. Even a flush must not export before then.
    asked_until: Option<Instant>,
}

impl Backoff {
    /// Begins the next pause, which lasts at least as long as the receiver has asked for.
    pub(crate) fn fail(&mut self, asked: Duration) {
        let asked = asked.min(MAX_RETRY_AFTER);
        let half = ceiling(self.failures) / 2;
        let least = asked.max(half);
        // The jitter keeps the services that saw the same outage from retrying all at once.
        let jitter = rand::random_range(Duration::ZERO..half);
        let now = Instant::now();
        self.failures = self.failures.saturating_add(1);
        self.until = Some(now + least + jitter);
        self.asked_until = Some(now + asked);
    }

    /// The remaining time, which is zero once the pause is over, or `None` if no batch has failed.
    pub(crate) fn rest(&self) -> Option<Duration> {
        let until = self.until?;
        Some(until.saturating_duration_since(Instant::now()))
    }

    /// Whether the receiver's `Retry-After` delay is still running.
    pub(crate) fn is_asked_for(&self) -> bool {
        self.asked_until.is_some_and(|until| Instant::now() < until)
    }
}

/// The upper bound for the next pause, which doubles with each of the earlier `failures`.
fn ceiling(failures: u32) -> Duration {
    // Eight doublings are well past `MAX_PAUSE`, and the limit keeps the shift from overflowing.
    let doubled = FIRST_PAUSE.saturating_mul(1 << failures.min(8));
    doubled.min(MAX_PAUSE)
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::{Backoff, MAX_RETRY_AFTER, ceiling};

    /// The length of the pause after this many consecutive failures.
    fn pause(failures: u32, asked: Duration) -> Duration {
        let mut backoff = Backoff::default();
        (0..failures).for_each(|_| backoff.fail(asked));
        backoff.rest().expect("there was a failure")
    }

    #[test]
    fn pauses_double_up_to_a_bound() {
        let seconds = [0, 1, 2, 4, 5, 40, u32::MAX].map(|failures| ceiling(failures).as_secs());
        assert_eq!(seconds, [1, 2, 4, 16, 30, 30, 30]);
        for failures in 1..6 {
            assert!(pause(failures, Duration::ZERO) <= ceiling(failures - 1));
        }
    }

    #[test]
    fn two_pauses_differ() {
        let pauses: Vec<Duration> = (0..8).map(|_| pause(4, Duration::ZERO)).collect();
        let spread = pauses
            .iter()
            .max()
            .unwrap()
            .saturating_sub(*pauses.iter().min().unwrap());
        assert!(spread > Duration::from_millis(100), "{pauses:?}");
    }

    #[test]
    fn a_receiver_gets_the_pause_that_it_asks_for_within_reason() {
        let minute = Duration::from_secs(60);
        // Some time has already passed since the failure.
        assert!(pause(1, minute) > minute - Duration::from_secs(1));
        assert!(pause(1, Duration::MAX) <= MAX_RETRY_AFTER + ceiling(0));
    }

    #[test]
    fn only_a_pause_that_was_asked_for_binds_a_flush() {
        let mut backoff = Backoff::default();
        assert!(backoff.rest().is_none() && !backoff.is_asked_for());
        backoff.fail(Duration::ZERO);
        assert!(!backoff.is_asked_for());
        backoff.fail(Duration::from_secs(60));
        assert!(backoff.is_asked_for());
    }
}
