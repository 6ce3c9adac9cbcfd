//! Waiting for effects, with a limit that only a wrong solution reaches.

use std::fmt::Debug;
use std::time::Duration;

use mock_brokers::{MockBroker, Protocol};
use tokio::time::{Instant, sleep, timeout};

use super::brokers::{job, text};
use super::report::in_context;
use crate::{Message, MessageQueue, QueueError, Subscription};

pub(super) const LIMIT: Duration = Duration::from_secs(10);
pub(super) const MOMENT: Duration = Duration::from_millis(50);

/// The result of `future`, which is the `expected` event.
pub(super) async fn soon<T>(expected: &str, future: impl Future<Output = T>) -> T {
    testbed::within!(LIMIT, in_context(expected), future)
}

pub(super) async fn until(expected: &str, holds: impl Fn() -> bool) {
    testbed::until!(
        LIMIT,
        Duration::from_millis(2),
        in_context(expected),
        holds()
    );
}

/// Runs the call `name` until `holds`, and fails if it returns before.
pub(super) async fn drive_until<T: Debug>(
    name: &str,
    call: impl Future<Output = T>,
    expected: &str,
    holds: impl Fn() -> bool,
) {
    tokio::select! {
        biased;
        result = call => panic!(
            "{} returned {result:?} without waiting for the broker's answer, expected {expected} first",
            in_context(name)
        ),
        () = until(expected, holds) => {}
    }
}

/// One call of `next`. It may fail while a client reconnects.
pub(super) async fn try_take(
    subscription: &mut Subscription,
) -> Result<Option<Message>, QueueError> {
    let next = subscription.next(MOMENT).await;
    if !matches!(next, Ok(Some(_))) {
        sleep(Duration::from_millis(2)).await;
    }
    next
}

/// Calls `before` and `next` in turns, until `next` returns a message. While `next` keeps saying that there is none, the
/// message counts as lost. Calls that keep failing, or do not return, are a stall.
async fn take_after(
    before: impl AsyncFn() -> Result<(), QueueError>,
    subscription: &mut Subscription,
    expected: &str,
) -> Message {
    let mut last = "it has not returned".to_owned();
    let mut last_empty = None;
    let wait = async {
        loop {
            last = match (before().await, try_take(subscription).await) {
                (_, Ok(Some(message))) => return message,
                (Err(error), _) => format!("the last publish returned Err({error:?})"),
                (_, Err(error)) => format!("its last result was Err({error:?})"),
                (_, Ok(None)) => {
                    last_empty = Some(Instant::now());
                    "its last result was Ok(None)".to_owned()
                }
            };
        }
    };
    let message = timeout(LIMIT, wait).await;
    message.unwrap_or_else(|_| {
        let is_stall = last_empty.is_none_or(|time| time.elapsed() > LIMIT / 2);
        let action = testbed::no_progress_if(is_stall, in_context("`next`"));
        panic!("{action} returned no message for {LIMIT:?}, and {last}; expected {expected}")
    })
}

pub(super) async fn take(subscription: &mut Subscription, expected: &str) -> Message {
    take_after(async || Ok(()), subscription, expected).await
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

/// Takes and acknowledges messages until each of `expected` has come.
pub(super) async fn take_all_of(
    subscription: &mut Subscription,
    expected: &[impl AsRef<str>],
    why: &str,
) {
    let mut missing: Vec<&str> = expected.iter().map(AsRef::as_ref).collect();
    while let Some(first) = missing.first() {
        let message = take(subscription, &format!("message {first:?}. {why}")).await;
        missing.retain(|&wanted| wanted != text(&message));
        // It fails for a delivery from before a restart.
        let _ = subscription.ack(&message).await;
    }
}

/// Moves tokio's clock on at once. Sockets need real time, so the clock does not stay paused.
pub(super) async fn skip(time: Duration) {
    tokio::time::pause();
    tokio::time::advance(time).await;
    tokio::time::resume();
}

/// Freezes `broker`, and lets `time` pass on a paused clock once the request of `call` has arrived.
pub(super) async fn while_frozen<P: Protocol, T: Debug>(
    broker: &MockBroker<P>,
    action: &str,
    time: Duration,
    mut call: impl Future<Output = T> + Unpin,
) -> Option<T> {
    broker.freeze();
    drive_until(action, &mut call, "a request at the broker", || {
        broker.has_waiting_request()
    })
    .await;
    tokio::time::pause();
    let result = timeout(time, call).await.ok();
    tokio::time::resume();
    result
}
