//! Publishers and subscribers that keep working while their broker is killed.

use std::cell::{Cell, RefCell};
use std::collections::BTreeSet;
use std::time::Duration;

use futures_util::future::join_all;
use message_queues::{Message, MessageQueue, Subscription};
use tokio::time::sleep;

/// How many messages are confirmed before the crash, and how many after the restart.
pub const MESSAGES_PER_PHASE: usize = 300;
pub const PAUSE: Duration = Duration::from_millis(20);
const PUBLISHERS: usize = 8;

/// The numbers of the messages that one subscriber has received, in order.
pub type Received = RefCell<Vec<u64>>;

pub async fn until(holds: impl Fn() -> bool) {
    while !holds() {
        sleep(PAUSE).await;
    }
}

pub fn job(number: u64) -> Message {
    Message::new("jobs", number.to_be_bytes().into())
}

pub fn number(message: &Message) -> u64 {
    u64::from_be_bytes(
        message.payload[..]
            .try_into()
            .expect("a payload of eight bytes"),
    )
}

/// Publishes numbers to `jobs`, runs `crash` in the middle, and returns those that were confirmed.
pub async fn publish_through(
    queue: &MessageQueue,
    crash: impl Future<Output = ()>,
) -> BTreeSet<u64> {
    let confirmed = RefCell::new(BTreeSet::new());
    let next = Cell::new(0_u64);
    let done = Cell::new(false);

    let publisher = async |_| {
        while !done.get() {
            let number = next.get();
            next.set(number + 1);
            let message = job(number).with_key(&number.to_string());
            if queue.publish(&message).await.is_ok() {
                confirmed.borrow_mut().insert(number);
            }
            sleep(Duration::from_millis(5)).await;
        }
    };
    let scenario = async {
        until(|| confirmed.borrow().len() >= MESSAGES_PER_PHASE).await;
        crash.await;
        let first_after = next.get();
        until(|| confirmed.borrow().range(first_after..).count() >= MESSAGES_PER_PHASE).await;
        done.set(true);
    };
    tokio::join!(join_all((0..PUBLISHERS).map(publisher)), scenario);
    confirmed.into_inner()
}

/// Receives, records and acknowledges messages until the future is dropped.
pub async fn consume(mut subscription: Subscription, received: &Received) {
    loop {
        match subscription.next(Duration::from_millis(200)).await {
            Ok(Some(message)) => {
                received.borrow_mut().push(number(&message));
                // An ack may fail during the outage, in which case the message is redelivered.
                let _ = subscription.ack(&message).await;
            }
            Ok(None) => {}
            Err(_) => sleep(PAUSE).await,
        }
    }
}

/// Returns the distinct numbers that a group of subscribers has received.
pub fn distinct(group: &[&Received]) -> BTreeSet<u64> {
    group
        .iter()
        .flat_map(|received| received.borrow().clone())
        .collect()
}

/// Counts the deliveries of a message that the group had already received.
pub fn duplicates(group: &[&Received]) -> usize {
    let total: usize = group.iter().map(|received| received.borrow().len()).sum();
    total - distinct(group).len()
}
