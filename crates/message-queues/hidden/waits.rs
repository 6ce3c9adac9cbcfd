//! Waiting for effects, with a limit that only a wrong solution reaches.

use std::fmt::Debug;
use std::time::Duration;

use mock_brokers::{MockBroker, Protocol, Redis};
use tokio::time::{Instant, sleep, timeout};

use super::brokers::{job, text};
use super::report::in_context;
use crate::{Message, MessageQueue, QueueError, Subscription};

/// How long a test waits for something that must happen.
pub(super) const LIMIT: Duration = Duration::from_secs(10);
/// A short wait, which gives a client time to act.
pub(super) const MOMENT: Duration = Duration::from_millis(50);
const POLL_INTERVAL: Duration = Duration::from_millis(2);

/// Awaits `future`. After [`LIMIT`], the test fails and says what was `expected`.
pub(super) async fn soon<T>(expected: &str, future: impl Future<Output = T>) -> T {
    testbed::within!(LIMIT, in_context(expected), future)
}

/// Waits until `holds` returns `true`, for at most [`LIMIT`].
pub(super) async fn until(expected: &str, holds: impl Fn() -> bool) {
    testbed::until!(LIMIT, POLL_INTERVAL, in_context(expected), holds());
}

/// Polls `call` until `holds` returns `true`, and fails the test if the call finishes first.
pub(super) async fn drive_until<T: Debug>(
    name: &str,
    call: impl Future<Output = T>,
    expected: &str,
    holds: impl Fn() -> bool,
) {
    tokio::select! {
        biased;
        result = call => panic!(
            "{} returned {result:?} without waiting for the broker's answer, expected {expected} \
             first",
            in_context(name)
        ),
        () = until(expected, holds) => {}
    }
}

/// Polls `call` until it sends `command`, which Redis then holds back until `broker.release()`.
pub(super) async fn hold_at<T: Debug>(
    broker: &MockBroker<Redis>,
    command: &'static str,
    name: &str,
    call: impl Future<Output = T>,
) {
    broker.hold(command);
    let expected = format!("{command} at the server");
    drive_until(name, call, &expected, || broker.is_holding()).await;
}

/// Freezes `broker`, and polls `call` until its request has arrived there.
pub(super) async fn freeze_during<P: Protocol, T: Debug>(
    broker: &MockBroker<P>,
    name: &str,
    call: impl Future<Output = T>,
) {
    broker.freeze();
    let has_arrived = || broker.has_waiting_request();
    drive_until(name, call, "a request at the broker", has_arrived).await;
}

/// Calls `next` once, and pauses briefly if it returns no message, so that a loop does not spin.
pub(super) async fn try_take(
    subscription: &mut Subscription,
) -> Result<Option<Message>, QueueError> {
    let next = subscription.next(MOMENT).await;
    if !matches!(next, Ok(Some(_))) {
        sleep(POLL_INTERVAL).await;
    }
    next
}

/// Calls `before` and `next` in turn, until `next` returns a message.
///
/// If `next` keeps returning `Ok(None)`, the message is reported as lost. If the calls keep failing
/// or do not return, that is reported as a stall.
async fn take_after(
    before: impl AsyncFn() -> Result<(), QueueError>,
    subscription: &mut Subscription,
    expected: &str,
) -> Message {
    let mut last_outcome = "it has not returned".to_owned();
    let mut last_empty_at = None;
    let wait = async {
        loop {
            let published = before().await;
            let next = try_take(subscription).await;
            last_outcome = match (published, next) {
                (_, Ok(Some(message))) => return message,
                (Err(error), _) => format!("the last publish returned Err({error:?})"),
                (_, Err(error)) => format!("its last result was Err({error:?})"),
                (_, Ok(None)) => {
                    last_empty_at = Some(Instant::now());
                    "its last result was Ok(None)".to_owned()
                }
            };
        }
    };

    let message = timeout(LIMIT, wait).await;
    message.unwrap_or_else(|_| {
        let is_stall = last_empty_at.is_none_or(|time| time.elapsed() > LIMIT / 2);
        let action = testbed::no_progress_if(is_stall, in_context("`next`"));
        panic!(
            "{action} returned no message for {LIMIT:?}, and {last_outcome}; expected {expected}"
        )
    })
}

/// Returns the next message. Errors are retried, because the client may be reconnecting.
pub(super) async fn take(subscription: &mut Subscription, expected: &str) -> Message {
    take_after(async || Ok(()), subscription, expected).await
}

/// Returns the next message for a subscriber that holds unacknowledged ones, or `None` if the
/// client hands out no more of them.
pub(super) async fn take_another(subscription: &mut Subscription) -> Option<Message> {
    let another = take(subscription, "another message");
    timeout(LIMIT / 3, another).await.ok()
}

/// Publishes `payload` again and again until `subscription` returns any message.
pub(super) async fn publish_until_taken(
    queue: &MessageQueue,
    payload: &str,
    subscription: &mut Subscription,
) -> Message {
    let expected = format!("{payload:?}, which was published again and again");
    take_after(
        async || queue.publish(&job(payload)).await,
        subscription,
        &expected,
    )
    .await
}

/// Takes and acknowledges messages until each of `expected` has arrived.
pub(super) async fn take_all_of(
    subscription: &mut Subscription,
    expected: &[impl AsRef<str>],
    why: &str,
) {
    let mut missing: Vec<&str> = expected.iter().map(AsRef::as_ref).collect();
    while let Some(first) = missing.first() {
        let message = take(subscription, &format!("message {first:?}. {why}")).await;
        missing.retain(|&wanted| wanted != text(&message));
        // The ack may fail for a delivery from before a restart.
        let _ = subscription.ack(&message).await;
    }
}

/// Advances tokio's clock. Sockets need real time, so the clock does not stay paused.
pub(super) async fn skip(time: Duration) {
    tokio::time::pause();
    tokio::time::advance(time).await;
    tokio::time::resume();
}

/// Freezes `broker`, waits for the request of `call`, and lets `time` pass on a paused clock.
/// Returns `None` if the call is still waiting then.
pub(super) async fn while_frozen<P: Protocol, T: Debug>(
    broker: &MockBroker<P>,
    action: &str,
    time: Duration,
    mut call: impl Future<Output = T> + Unpin,
) -> Option<T> {
    freeze_during(broker, action, &mut call).await;
    tokio::time::pause();
    let result = timeout(time, call).await.ok();
    tokio::time::resume();
    result
}
