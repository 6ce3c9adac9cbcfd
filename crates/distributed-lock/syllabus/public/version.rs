//! Tells the driver what this version of the exercise demands, which sections say so, and how time
//! passes in it.

use std::thread::sleep;
use std::time::{Duration, Instant};

pub(super) use test_kit::for_histories_in_real_time as for_histories;

use crate::{LockService, LockServiceConfig};

pub(super) const ONE_HOLDER: &str = "1.1";
pub(super) const TOKENS: &str = "1.2";
pub(super) const EXPIRY: &str = "1.4";
pub(super) const RENEWING: &str = "1.5";
pub(super) const GUARDS: &str = "1.8";

/// Whether a solution needs `tick` and `cleanup_expired` in order to pass.
pub(super) const NEEDS_CLEAN_UPS: bool = true;
/// Whether it is essential that the holder can release its lock, and renew it under the same token.
pub(super) const HOLDER_IS_OBEYED: bool = true;
/// Whether the holder may ask for its lock again, and rely on the end that the answer names.
pub(super) const HOLDER_MAY_ASK_AGAIN: bool = true;
/// Whether a renewal that names an earlier end must also end the lease then.
pub(super) const RENEWAL_MAY_SHORTEN: bool = true;
/// Whether a solution needs a guard's `time_remaining` in order to pass.
pub(super) const NEEDS_TIME_REMAINING: bool = false;

/// A history waits for at most this many milliseconds between its steps.
pub(super) const MAX_WAIT_MS: u64 = 100;
/// The lock of a dropped guard must be free after this many milliseconds.
pub(super) const MAX_RELEASE_MS: u64 = 2_000;

/// The real time.
pub(super) struct Time;

impl Time {
    /// Creates a service, and returns it with the time that it reads.
    pub(super) fn with_service(config: LockServiceConfig) -> (Self, LockService) {
        (Self, LockService::new(config))
    }

    pub(super) fn now(&self) -> Instant {
        Instant::now()
    }

    /// Lets time pass, in which the service's own threads run.
    pub(super) fn pass(&self, duration: Duration) {
        sleep(duration);
    }

    /// Lets time pass, in which the service does as little as a test can make it.
    pub(super) fn pause(&self, duration: Duration) {
        sleep(duration);
    }
}
