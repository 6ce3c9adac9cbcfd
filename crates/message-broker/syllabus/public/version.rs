//! Tells the driver what this version of the exercise demands, which sections say so, and how time
//! passes in it.

use std::time::{Duration, Instant};

pub(super) use test_kit::for_histories_in_real_time as for_histories;

use crate::{BrokerConfig, MessageBroker};

pub(super) const TOPICS: &str = "1.1";
pub(super) const PUBLISHING: &str = "1.2";
pub(super) const GROUPS: &str = "1.3";
pub(super) const ONE_MEMBER: &str = "1.3";
pub(super) const EVERY_MESSAGE: &str = "1.3";
pub(super) const POLLING: &str = "1.4";
pub(super) const GUARANTEES: &str = "1.5";

/// Whether it is essential that a group with `AtMostOnce` gets every message.
pub(super) const AT_MOST_ONCE_GETS_ALL: bool = true;
/// Whether it is essential that a partition's new owner does not repeat acknowledged messages.
pub(super) const NEW_OWNER_SKIPS_DONE: bool = true;
/// What the name of a dead letter topic ends with. With `None`, the broker may choose any name.
pub(super) const DEAD_LETTER_SUFFIX: Option<&str> = None;

/// The broker reads the real clock, so a history can only wait for a timeout or a retention that
/// is this short. A slow machine makes more messages time out or expire, which the checks allow.
pub(super) const SHORT_TIMEOUT_MS: u64 = 3;
pub(super) const SHORT_RETENTION_MS: u64 = 40;
/// The steps of one history wait for at most this long.
pub(super) const MAX_WAIT_MS: u64 = 60;

/// Returns how long to wait for a redelivery, or `None` if that would take too long.
pub(super) fn redelivery_wait_ms(ack_timeout_ms: u64) -> Option<u64> {
    (ack_timeout_ms == SHORT_TIMEOUT_MS).then_some(ack_timeout_ms + 1)
}

pub(super) fn default_config() -> BrokerConfig {
    BrokerConfig::default()
}

/// The real time.
pub(super) struct Time;

impl Time {
    /// Creates a broker, and returns it with the time that it reads.
    pub(super) fn with_broker(config: BrokerConfig) -> (Self, MessageBroker) {
        (Self, MessageBroker::new(config))
    }

    pub(super) fn now(&self) -> Instant {
        Instant::now()
    }

    pub(super) fn pass(&self, duration: Duration) {
        std::thread::sleep(duration);
    }
}
