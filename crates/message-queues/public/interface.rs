//! `MessageQueue` with mock brokers that fail on demand.

use std::time::Duration;

use mock_brokers::{MockBroker, Nats, Rabbit, Redis};
use tokio::time::timeout;

use crate::DeliveryPattern::{PointToPoint, PubSub};
use crate::Guarantee::{AtLeastOnce, AtMostOnce, ExactlyOnce};
use crate::{
    CLAIM_AFTER, DeliveryPattern, Guarantee, Message, MessageQueue, RabbitConnection, RedisStreams,
    Subscription, nats_connect,
};

const WAIT: Duration = Duration::from_secs(20);

async fn rabbit() -> (MockBroker<Rabbit>, MessageQueue) {
    let broker = MockBroker::start();
    let connection = RabbitConnection::connect(&broker.url())
        .await
        .expect("expected a connection");
    (broker, MessageQueue::Rabbit(connection))
}

fn redis() -> (MockBroker<Redis>, MessageQueue) {
    let broker = MockBroker::start();
    let streams = RedisStreams::new(&broker.url()).expect("expected a client");
    (broker, MessageQueue::Redis(streams))
}

async fn subscribe(
    queue: &MessageQueue,
    name: &str,
    pattern: DeliveryPattern,
    guarantee: Guarantee,
) -> Subscription {
    queue
        .subscribe("jobs", name, pattern, guarantee)
        .await
        .expect("expected a subscription")
}

async fn publish(queue: &MessageQueue) {
    queue
        .publish(&Message::new("jobs", b"job".into()))
        .await
        .expect("expected publish to succeed");
}

/// Returns the next message. Errors are retried, because the client may be reconnecting.
async fn take(subscription: &mut Subscription) -> Message {
    for _ in 0..100 {
        match subscription.next(Duration::from_millis(100)).await {
            Ok(Some(message)) => return message,
            Ok(None) => {}
            Err(_) => tokio::time::sleep(Duration::from_millis(100)).await,
        }
    }
    panic!("expected a message within 10 s");
}

/// Section 1.7. A message that reaches no queue, or that the broker refuses, is an error.
#[test_kit::test]
async fn only_a_stored_message_is_ok() {
    let (broker, queue) = rabbit().await;
    let message = Message::new("jobs", b"job".into());
    assert!(
        queue.publish(&message).await.is_err(),
        "expected an error: the topic has no queue yet"
    );

    let _worker = subscribe(&queue, "a", PointToPoint, AtLeastOnce).await;
    publish(&queue).await;
    broker.refuse_publishes(true);
    assert!(
        queue.publish(&message).await.is_err(),
        "expected an error: the broker has sent a nack"
    );
}

/// Section 1.8. A message goes to every listener, but to only one of the workers.
#[test_kit::test]
async fn the_pattern_selects_the_subscribers() {
    let (_broker, queue) = redis();
    publish(&queue).await;
    for (name, pattern) in [("audit", PubSub), ("billing", PubSub), ("a", PointToPoint)] {
        let mut subscriber = subscribe(&queue, name, pattern, AtLeastOnce).await;
        take(&mut subscriber).await;
    }

    let mut second_worker = subscribe(&queue, "b", PointToPoint, AtLeastOnce).await;
    let next = second_worker.next(Duration::ZERO).await;
    assert!(
        matches!(next, Ok(None)),
        "expected nothing for the second worker, got {next:?}"
    );
}

/// Section 1.9. The entry of a failed worker is claimed.
#[test_kit::test]
async fn at_least_once_repeats_a_message() {
    let (broker, queue) = redis();
    publish(&queue).await;
    let mut worker = subscribe(&queue, "a", PointToPoint, AtLeastOnce).await;
    take(&mut worker).await;
    drop(worker);

    broker.advance(CLAIM_AFTER);
    let mut successor = subscribe(&queue, "b", PointToPoint, AtLeastOnce).await;
    let again = take(&mut successor).await;
    assert!(
        again.redelivered,
        "expected a claimed entry to be marked as redelivered"
    );
}

/// Section 1.10. `next` has acknowledged a message when it returns it.
#[test_kit::test]
async fn at_most_once_acknowledges_first() {
    let (broker, queue) = redis();
    publish(&queue).await;
    let mut worker = subscribe(&queue, "a", PointToPoint, AtMostOnce).await;
    take(&mut worker).await;
    drop(worker);

    assert_eq!(broker.pending("jobs"), 0, "expected no pending entry");
}

/// Section 1.11. The second `forward` of an input publishes nothing.
#[test_kit::test]
async fn exactly_once_publishes_one_output() {
    let (broker, queue) = redis();
    publish(&queue).await;
    let mut worker = subscribe(&queue, "a", PointToPoint, ExactlyOnce).await;
    let input = take(&mut worker).await;

    for expected in [true, false] {
        let forwarded = worker
            .forward(&input, &Message::new("mail", b"done".into()))
            .await;
        assert_eq!(
            forwarded.ok(),
            Some(expected),
            "expected the first forward of an input to return true, and the second false"
        );
    }
    assert_eq!(broker.values("mail"), ["done"], "expected one output");
}

/// Section 1.12, hint 1.
/// The same subscription gets its message again after a restart of the broker.
#[test_kit::test]
async fn a_subscription_outlives_a_restart() {
    let (broker, queue) = rabbit().await;
    let mut worker = subscribe(&queue, "a", PointToPoint, AtLeastOnce).await;
    publish(&queue).await;
    take(&mut worker).await;

    broker.crash();
    broker.restart();
    assert_eq!(
        take(&mut worker).await.payload,
        b"job",
        "expected the unacknowledged message"
    );
}

/// Section 1.7, no hint. A broker that is down has stored nothing.
#[test_kit::test]
async fn a_publish_to_a_crashed_redis_is_not_ok() {
    let (broker, queue) = redis();
    publish(&queue).await;

    broker.crash();
    let published = timeout(WAIT, queue.publish(&Message::new("jobs", b"lost".into()))).await;
    assert!(
        matches!(published, Ok(Err(_))),
        "expected publish to return an error within 20 s, got {published:?}"
    );
}

/// Section 1.9. An entry is pending from `next` until `ack`.
#[test_kit::test]
async fn an_order_is_pending_until_it_is_packed() {
    let (broker, queue) = redis();
    publish(&queue).await;
    let mut worker = subscribe(&queue, "a", PointToPoint, AtLeastOnce).await;
    let order = take(&mut worker).await;
    assert_eq!(
        broker.pending("jobs"),
        1,
        "expected a pending entry before ack"
    );

    let acked = timeout(WAIT, worker.ack(&order)).await;
    assert!(
        matches!(acked, Ok(Ok(()))),
        "expected ack to succeed within 20 s, got {acked:?}"
    );
    assert_eq!(
        broker.pending("jobs"),
        0,
        "expected no pending entry after ack"
    );
}

/// Section 1.12. The subscription's own connection has to come back too.
#[test_kit::test]
async fn a_redis_worker_carries_on_after_a_restart() {
    let (broker, queue) = redis();
    let mut worker = subscribe(&queue, "a", PointToPoint, AtLeastOnce).await;
    publish(&queue).await;
    take(&mut worker).await;

    broker.crash();
    broker.restart();
    broker.advance(CLAIM_AFTER);
    assert_eq!(
        take(&mut worker).await.payload,
        b"job",
        "expected the unacknowledged message"
    );
}

/// Section 1.12, hint 1.
/// The library queues publishes while the server is down, and waits when its queue is full.
#[test_kit::test]
async fn publishes_end_while_nats_is_down() {
    let broker = MockBroker::<Nats>::start();
    let client = nats_connect(&broker.url()).await;
    let queue = MessageQueue::Nats(client.expect("expected a connection"));

    broker.crash();
    tokio::time::sleep(Duration::from_millis(50)).await;

    tokio::time::pause();
    for number in 1..=5_000 {
        let published = timeout(WAIT, queue.publish(&Message::new("jobs", Vec::new()))).await;
        match published {
            Ok(Ok(())) => {}
            Ok(Err(_)) => break,
            Err(_) => panic!(
                "expected publish number {number} to return within 20 s, but it is still waiting"
            ),
        }
    }
}
