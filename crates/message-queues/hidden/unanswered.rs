//! Makes each kind of call to a broker that never answers.
//!
//! Every call gets a new broker and client, because after one timeout later calls may fail at once.

use std::fmt::Debug;
use std::time::Duration;

use mock_brokers::{MockBroker, Nats, Protocol, Rabbit};
use tokio::time::{Instant, timeout};

use super::brokers::{job, nats_client, publish, rabbit_queue, redis_queue, worker};
use super::rabbitmq::filled;
use super::report::{check, in_context};
use super::waits::{take, until, while_frozen};
use crate::{
    DeliveryPattern, Guarantee, MessageQueue, RabbitConnection, Subscription, nats_connect,
};

/// The handout's `TIMEOUT`, less a margin.
pub(super) const ALMOST_TIMEOUT: Duration = Duration::from_millis(4_500);
/// A call that is still waiting after this long counts as hanging.
const HANG_LIMIT: Duration = Duration::from_secs(30);
/// The same limit for the essential rule, which a timeout that is merely too long does not break.
const FOREVER: Duration = Duration::from_secs(300);

/// What a test asks of a call that the broker never answers.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum Demand {
    /// The call returns, with any result. This is the essential rule.
    Returns,
    /// The call returns an error, and need not wait for `TIMEOUT`.
    Fails,
    /// The call waits for `TIMEOUT`, and then returns an error.
    TimesOut,
}

pub(super) async fn check_connecting(demand: Demand) {
    let broker = MockBroker::<Rabbit>::start();
    let url = broker.url();
    let call = RabbitConnection::connect(&url);
    check_call(demand, &broker, "RabbitConnection::connect", call).await;

    let broker = MockBroker::<Nats>::start();
    check_call(demand, &broker, "nats_connect", nats_connect(&broker.url())).await;
}

pub(super) async fn check_nats(demand: Demand) {
    let broker = MockBroker::start();
    let client = nats_client(&broker).await;
    check_call(demand, &broker, "flush to NATS", client.flush()).await;

    let broker = MockBroker::start();
    let client = nats_client(&broker).await;
    let call = client.subscribe("jobs");
    check_call(demand, &broker, "subscribe on NATS", call).await;

    let broker = MockBroker::start();
    let client = nats_client(&broker).await;
    let call = client.queue_subscribe("jobs", "a");
    check_call(demand, &broker, "queue_subscribe on NATS", call).await;
}

pub(super) async fn check_rabbit_queue(demand: Demand) {
    let broker = MockBroker::start();
    let queue = rabbit_queue(&broker).await;
    let _worker = warm_up(&queue).await;
    let message = job("1");
    let call = queue.publish(&message);
    check_call(demand, &broker, "publish to RabbitMQ", call).await;

    let broker = MockBroker::start();
    let queue = rabbit_queue(&broker).await;
    let _worker = warm_up(&queue).await;
    let call = queue.subscribe("jobs", "b", DeliveryPattern::PubSub, Guarantee::AtLeastOnce);
    check_call(demand, &broker, "subscribe on RabbitMQ", call).await;
}

pub(super) async fn check_rabbit_channel(demand: Demand) {
    let broker = MockBroker::start();
    let (_connection, channel) = filled(&broker, 0).await;
    let call = channel.queue_declare("mail");
    check_call(demand, &broker, "queue_declare", call).await;

    let broker = MockBroker::start();
    let (_connection, channel) = filled(&broker, 0).await;
    let call = channel.queue_bind("jobs", "amq.direct", "jobs");
    check_call(demand, &broker, "queue_bind", call).await;

    let broker = MockBroker::start();
    let (_connection, channel) = filled(&broker, 0).await;
    let call = channel.basic_consume("jobs", "a");
    check_call(demand, &broker, "basic_consume", call).await;
}

pub(super) async fn check_redis(demand: Demand) {
    let broker = MockBroker::start();
    let queue = redis_queue(&broker);
    let mut worker = warm_up(&queue).await;
    take(&mut worker, "the message").await;
    let message = job("1");
    check_call(demand, &broker, "publish to Redis", queue.publish(&message)).await;

    let broker = MockBroker::start();
    let queue = redis_queue(&broker);
    let mut worker = warm_up(&queue).await;
    let message = take(&mut worker, "the message").await;
    check_call(demand, &broker, "ack on Redis", worker.ack(&message)).await;
}

/// Subscribes a worker and publishes one message, so that even a lazy client has connected.
async fn warm_up(queue: &MessageQueue) -> Subscription {
    let worker = worker(queue, "a", Guarantee::AtLeastOnce).await;
    publish(queue, &["answered"]).await;
    worker
}

/// Freezes `broker`, and checks that `call` meets `demand`.
async fn check_call<P: Protocol, T, E: Debug>(
    demand: Demand,
    broker: &MockBroker<P>,
    name: &str,
    call: impl Future<Output = Result<T, E>>,
) {
    let action = format!("{name}, to which the broker never answers");
    let mut call = Box::pin(async { call.await.map(drop) });
    if demand == Demand::Returns {
        broker.freeze();
        tokio::select! {
            _ = &mut call => return,
            () = until("a request at the broker", || broker.has_waiting_request()) => {}
        }
        let _ = must_return(&action, call).await;
        return;
    }

    let started = Instant::now();
    let result = while_frozen(broker, name, HANG_LIMIT, call).await;
    let elapsed = started.elapsed();

    if demand == Demand::TimesOut {
        check(
            elapsed > ALMOST_TIMEOUT,
            &format!("the time until {name} fails without an answer"),
            &elapsed,
            "at least `TIMEOUT`. A request without an answer must not fail any sooner. (1.12)",
        );
    }
    let expected = "an error after TIMEOUT (1.12)";
    let Some(result) = result else {
        let action = in_context(&action);
        panic!("{action}: still waiting after {HANG_LIMIT:?}, expected {expected}");
    };
    check(result.is_err(), &action, &result, expected);
}

/// Awaits `call` on a paused clock, and fails the test if it hangs.
pub(super) async fn must_return<T>(action: &str, call: impl Future<Output = T>) -> T {
    tokio::time::pause();
    let result = timeout(FOREVER, call).await;
    tokio::time::resume();
    result.unwrap_or_else(|_| {
        panic!(
            "{action}: still waiting after {FOREVER:?}. A call must end even if the broker is \
             down or never answers, so it needs a limit of `TIMEOUT`. (1.12)"
        )
    })
}
