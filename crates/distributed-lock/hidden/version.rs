//! Tells the driver what the full exercise demands, which sections of the handout say so, and how
//! time passes in it.

use std::sync::Arc;
use std::time::{Duration, Instant};

pub(super) use test_kit::for_histories;

use super::clock::TestClock;
use crate::{Clock, LockService, LockServiceConfig};

pub(super) const ONE_HOLDER: &str = "1.3";
pub(super) const TOKENS: &str = "1.4";
pub(super) const EXPIRY: &str = "1.3";
pub(super) const RENEWING: &str = "1.3";
pub(super) const GUARDS: &str = "1.5";

/// Clean-ups and events are an ordinary criterion.
pub(super) const NEEDS_CLEAN_UPS: bool = false;
/// That a holder's release succeeds, and that its renewal keeps the token, are ordinary rules.
pub(super) const HOLDER_IS_OBEYED: bool = false;
/// The holder is refused like any other client, which the `ledger` checks.
pub(super) const HOLDER_MAY_ASK_AGAIN: bool = false;
/// A lease must last until the latest end that its holder was told.
pub(super) const RENEWAL_MAY_SHORTEN: bool = false;
/// Only the guard can say how long its first lease is.
pub(super) const NEEDS_TIME_REMAINING: bool = true;

/// Simulated time costs nothing, so a history may last for months.
pub(super) const MAX_WAIT_MS: u64 = 10_000_000_000;
/// It only costs points if the lease of a dropped guard has to run out, so this outlasts it.
pub(super) const MAX_RELEASE_MS: u64 = 100_000;

/// Simulated time.
pub(super) struct Time(Arc<TestClock>);

impl Time {
    /// Creates a service, and returns it with the time that it reads.
    pub(super) fn with_service(config: LockServiceConfig) -> (Self, LockService) {
        let clock = Arc::new(TestClock::new());
        let service = LockService::with_clock(config, clock.clone());
        (Self(clock), service)
    }

    pub(super) fn now(&self) -> Instant {
        self.0.now()
    }

    /// Lets time pass, and runs each alarm when it is due.
    pub(super) fn pass(&self, duration: Duration) {
        self.0.pass(duration);
    }

    /// Lets time pass without running any alarm.
    pub(super) fn pause(&self, duration: Duration) {
        self.0.pause(duration);
    }
}
