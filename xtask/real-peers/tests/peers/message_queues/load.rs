//! Publishers and subscribers that keep working while their broker is killed.

use std::cell::{Cell, RefCell};
use std::collections::BTreeSet;
use std::time::Duration;

use futures_util::future::join_all;
use message_queues::{Message, MessageQueue, Subscription};
use tokio::time::sleep;

/// How many messages are confirmed before the crash, and how many after the restart.
pub const PHASE: usize = 300;
pub const PAUSE: Duration = Duration::from_millis(20);
const PUBLISHERS: usize = 8;

pub async fn until(holds: impl Fn() -> bool) {
    while !holds() {
        sleep(PAUSE).await;
    }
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
    let (confirmed, next, done) = (
        RefCell::new(BTreeSet::new()),
        Cell::new(0_u64),
        Cell::new(false),
    );
    let publisher = async |_| {
        while !done.get() {
            let number = next.replace(next.get() + 1);
            let message =
                Message::new("jobs", number.to_be_bytes().into()).with_key(&number.to_string());
            if queue.publish(&message).await.is_ok() {
                confirmed.borrow_mut().insert(number);
            }
            sleep(Duration::from_millis(5)).await;
        }
    };
    let story = async {
        until(|| confirmed.borrow().len() >= PHASE).await;
        crash.await;
        let first_after = next.get();
        until(|| confirmed.borrow().range(first_after..).count() >= PHASE).await;
        done.set(true);
    };
    tokio::join!(join_all((0..PUBLISHERS).map(publisher)), story);
    confirmed.into_inner()
}

/// Takes and acknowledges messages, and adds their numbers to `taken`, until the future is dropped.
pub async fn consume(mut subscription: Subscription, taken: &RefCell<Vec<u64>>) {
    loop {
        match subscription.next(Duration::from_millis(200)).await {
            Ok(Some(message)) => {
                taken.borrow_mut().push(number(&message));
                // An ack may fail during the outage, in which case the message is redelivered.
                let _ = subscription.ack(&message).await;
            }
            Ok(None) => {}
            Err(_) => sleep(PAUSE).await,
        }
    }
}

/// Returns the distinct numbers in `taken`, and the number of duplicates.
pub fn distinct(taken: &[&RefCell<Vec<u64>>]) -> (BTreeSet<u64>, usize) {
    let all: Vec<u64> = taken
        .iter()
        .flat_map(|taken| taken.borrow().clone())
        .collect();
    let different: BTreeSet<u64> = all.iter().copied().collect();
    let repeated = all.len() - different.len();
    (different, repeated)
}
