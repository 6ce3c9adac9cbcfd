//! Tells the driver what the full exercise demands, and which sections of the handout say so.

use std::pin::pin;
use std::task::{Context, Poll, Waker};
use std::time::Duration;

pub(super) use testbed::no_progress;

pub(super) use super::inboxes::Network;
use crate::{Lsn, ReplicationManager, WalRecord};

pub(super) const LOG: &str = "1.6";
pub(super) const ACKNOWLEDGEMENTS: &str = "1.5";
pub(super) const VOTES: &str = "1.7";
pub(super) const SUCCESSOR: &str = "1.8";
pub(super) const FAILOVER: &str = "1.8";
pub(super) const PROMOTION: &str = "1.4";

/// No essential rule needs `new`, and every clock is read through tokio.
pub(super) const USES_TCP: bool = false;
/// The nodes replace their primary by themselves, and the operator's calls may be unwritten.
pub(super) const HAS_OPERATOR: bool = false;
pub(super) const WAITS_EXACTLY: bool = true;
pub(super) const BEGINS_WITH_NODE_1: bool = false;
/// A primary that sends its records only now and then is slow, but not wrong.
pub(super) const MIN_SYNC_TIMEOUT: Duration = Duration::from_secs(1);
/// Whatever the settings are, a primary may take a few seconds to retry a call.
pub(super) const LAST_CHANCE: Duration = Duration::from_secs(10);

pub(super) async fn is_elected(manager: &ReplicationManager) -> bool {
    manager.is_confirmed().await
}

pub(super) async fn read_log(manager: &ReplicationManager) -> Option<Vec<WalRecord>> {
    Some(manager.records_from(Lsn(1)).await)
}

/// Returns `None` if a history reaches a function of a later step that is not written yet.
pub(super) fn if_written<T>(play: impl FnOnce() -> T) -> Option<T> {
    let call = pin!(testbed::if_written(async { play() }));
    match call.poll(&mut Context::from_waker(Waker::noop())) {
        Poll::Ready(outcome) => outcome,
        Poll::Pending => unreachable!("a history awaits nothing"),
    }
}
