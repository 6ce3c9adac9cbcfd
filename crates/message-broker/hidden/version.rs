//! Tells the driver what the full exercise demands, which sections of the handout say so, and how
//! time passes in it.

use std::sync::Arc;
use std::time::{Duration, Instant};

pub(super) use test_kit::for_histories;

use super::model::client::{TestClock, config};
use crate::{BrokerConfig, Clock, MessageBroker};

pub(super) const TOPICS: &str = "1.3";
pub(super) const PUBLISHING: &str = "1.4";
pub(super) const GROUPS: &str = "1.6";
pub(super) const ONE_MEMBER: &str = "1.6";
pub(super) const EVERY_MESSAGE: &str = "1.14";
pub(super) const POLLING: &str = "1.5";
pub(super) const GUARANTEES: &str = "1.14";

/// The essential rule against losses covers only the other two semantics.
pub(super) const AT_MOST_ONCE_GETS_ALL: bool = false;
/// A new owner that starts too early repeats work, but breaks no essential rule.
pub(super) const NEW_OWNER_SKIPS_DONE: bool = false;
pub(super) const DEAD_LETTER_SUFFIX: Option<&str> = Some(".dlq");

pub(super) const SHORT_TIMEOUT_MS: u64 = 300;
pub(super) const SHORT_RETENTION_MS: u64 = 60_000;
/// Simulated time costs nothing.
pub(super) const MAX_WAIT_MS: u64 = u64::MAX;

/// A message counts as lost only after ten times the timeout (1.9).
pub(super) fn redelivery_wait_ms(ack_timeout_ms: u64) -> Option<u64> {
    Some(10 * ack_timeout_ms + 1)
}

/// Returns the handout's defaults, except that sessions do not run out. The driver's members never
/// crash.
pub(super) fn default_config() -> BrokerConfig {
    BrokerConfig {
        max_unacked_messages: 1_000,
        max_delivery_attempts: 5,
        ..config()
    }
}

/// Simulated time.
pub(super) struct Time(Arc<TestClock>);

impl Time {
    /// Creates a broker, and returns it with the time that it reads.
    pub(super) fn with_broker(config: BrokerConfig) -> (Self, MessageBroker) {
        let clock = Arc::new(TestClock::new());
        let broker = MessageBroker::with_clock(config, clock.clone());
        (Self(clock), broker)
    }

    pub(super) fn now(&self) -> Instant {
        self.0.now()
    }

    pub(super) fn pass(&self, duration: Duration) {
        self.0.advance(duration);
    }
}
