//! Handout 1.12: brokers that are away, restart, or stop answering.

use std::time::Duration;

use futures_util::future::join_all;
use mock_brokers::{MockBroker, Rabbit};
use testbed::ms;
use tokio::time::{Instant, sleep, timeout};

use super::brokers::{
    BROKER_ID, Broker, cluster, config, job, kafka_queue, nats_client, publish, redis_queue, text,
    worker,
};
use super::report::{check, check_err};
use super::unanswered::{self, ALMOST_TIMEOUT, Demand, must_return};
use super::waits::{MOMENT, publish_until_taken, skip, soon, take, take_all_of, while_frozen};
use crate::{
    DeliveryPattern, FutureProducer, Guarantee, Message, MessageQueue, RabbitConnection,
    Subscription, nats_connect,
};

const LONG_OUTAGE: Duration = Duration::from_secs(72 * 60);

/// Lets `worker` notice an outage. The handout leaves open whether `next` returns an error.
async fn poll_during_outage(worker: &mut Subscription, wait: Duration) {
    let _ = soon("next to return during the outage", worker.next(wait)).await;
}

/// Publishes `payload` until it reaches `worker`, which may get older messages first.
async fn check_delivery(publisher: &MessageQueue, worker: &mut Subscription, payload: &str) {
    let deliver = async {
        loop {
            let message = publish_until_taken(publisher, payload, worker).await;
            // The ack may fail for a delivery from before a restart.
            let _ = worker.ack(&message).await;
            if text(&message) == payload {
                break;
            }
        }
    };
    let expected =
        format!("the message {payload:?} at a subscription that is older than the restarts (1.12)");
    soon(&expected, deliver).await;
}

async fn clients_outlive_two_restarts(broker: Broker) {
    let publisher = broker.queue().await;
    let subscriber = broker.queue().await;
    let mut worker = worker(&subscriber, "a", broker.guarantee()).await;
    check_delivery(&publisher, &mut worker, "before").await;

    for payload in ["after the first restart", "after the second restart"] {
        broker.crash();
        poll_during_outage(&mut worker, MOMENT).await;
        broker.restart();
        // The client's next attempt to reconnect may be far away.
        skip(LONG_OUTAGE).await;
        check_delivery(&publisher, &mut worker, payload).await;
    }
}

#[tokio::test]
async fn kafka_clients_outlive_two_restarts() {
    clients_outlive_two_restarts(Broker::kafka()).await;
}

#[tokio::test]
async fn nats_clients_outlive_two_restarts() {
    clients_outlive_two_restarts(Broker::nats()).await;
}

#[tokio::test]
async fn rabbitmq_clients_outlive_two_restarts() {
    clients_outlive_two_restarts(Broker::rabbit()).await;
}

#[tokio::test]
async fn redis_clients_outlive_two_restarts() {
    clients_outlive_two_restarts(Broker::redis()).await;
}

#[tokio::test]
async fn clients_outlive_failed_attempts_to_reconnect() {
    for broker in [Broker::rabbit(), Broker::redis()] {
        let queue = broker.queue().await;
        let mut worker = worker(&queue, "a", Guarantee::AtLeastOnce).await;
        publish(&queue, &["stored"]).await;
        take(&mut worker, "the message").await;

        broker.crash();
        let lost = job("lost");
        let failing_publish = async {
            let published = soon("publish to return during the outage", queue.publish(&lost)).await;
            check_err("publish while the broker is down", &published);
        };
        let polls = async {
            for _ in 0..6 {
                poll_during_outage(&mut worker, MOMENT).await;
            }
        };
        tokio::join!(failing_publish, polls);

        broker.restart();
        broker.expire_deliveries();
        skip(LONG_OUTAGE).await;
        take_all_of(
            &mut worker,
            &["stored"],
            "It was not acknowledged before the outage, so it must be delivered again. (1.9, 1.12)",
        )
        .await;
        publish_until_taken(&queue, "after", &mut worker).await;
        let expected = "a new subscription of the same client after the restart (1.12)";
        soon(expected, subscribe_with_retries(&queue)).await;
    }
}

async fn subscribe_with_retries(queue: &MessageQueue) {
    loop {
        let call = queue.subscribe("mail", "b", DeliveryPattern::PubSub, Guarantee::AtLeastOnce);
        if call.await.is_ok() {
            return;
        }
        sleep(MOMENT).await;
    }
}

#[tokio::test]
async fn clients_outlive_an_outage_of_an_hour() {
    for broker in [Broker::nats(), Broker::rabbit(), Broker::redis()] {
        let queue = broker.queue().await;
        let mut worker = worker(&queue, "a", broker.guarantee()).await;

        // The broker freezes first, so that publishes are in flight when it crashes.
        broker.freeze();
        tokio::select! {
            () = publish_forever(&queue) => {}
            () = crash_for_a_long_time(&broker, &mut worker) => {}
        }

        broker.restart();
        let has_recovered = wait_for_recovery(&queue, &mut worker).await;
        check(
            has_recovered,
            "whether a message arrives after the broker was away for over an hour",
            &has_recovered,
            "true. A client must keep trying to reconnect, however long the broker is away. (1.12)",
        );
    }
}

/// Publishes a burst, and then one message at a time. If each failed publish leaks a channel or a
/// permit, the burst alone exhausts a pool of 64.
async fn publish_forever(queue: &MessageQueue) {
    const BURST: usize = 70;
    let lost = Message::new("mail", Vec::new());
    join_all((0..BURST).map(|_| queue.publish(&lost))).await;
    loop {
        let _ = queue.publish(&lost).await;
        sleep(ms(5)).await;
    }
}

/// Lets [`LONG_OUTAGE`] pass in steps, each of which gives the client a chance to try to reconnect.
async fn crash_for_a_long_time(broker: &Broker, worker: &mut Subscription) {
    const STEPS: u32 = 120;
    sleep(MOMENT).await;
    broker.crash();
    for _ in 0..STEPS {
        skip(LONG_OUTAGE / STEPS).await;
        poll_during_outage(worker, ms(5)).await;
        sleep(ms(1)).await;
    }
}

/// Publishes until a message reaches `worker`, and returns `false` if none does.
async fn wait_for_recovery(queue: &MessageQueue, worker: &mut Subscription) -> bool {
    const ATTEMPTS: usize = 8;
    const ATTEMPT_LIMIT: Duration = ms(1_500);
    for _ in 0..ATTEMPTS {
        // The client's backoff may have grown as long as the outage.
        skip(LONG_OUTAGE).await;
        let attempt = publish_until_taken(queue, "after", worker);
        if timeout(ATTEMPT_LIMIT, attempt).await.is_ok() {
            return true;
        }
    }
    false
}

#[tokio::test]
async fn no_call_waits_forever() {
    unanswered::check_connecting(Demand::Returns).await;
    unanswered::check_rabbit_queue(Demand::Returns).await;
    unanswered::check_nats(Demand::Returns).await;
    unanswered::check_redis(Demand::Returns).await;
    unanswered::check_rabbit_channel(Demand::Returns).await;
    nats_calls_return_when_the_command_queue_is_full().await;
}

/// While its server is down, async-nats queues 2,048 commands, and then makes its callers wait.
async fn nats_calls_return_when_the_command_queue_is_full() {
    let broker = MockBroker::start();
    let client = nats_client(&broker).await;
    broker.crash();
    sleep(MOMENT).await;

    for number in 1..=testbed::MANY {
        let action = format!("publish number {number} while NATS is down");
        let published = must_return(&action, client.publish("jobs", b"")).await;
        if published.is_err() {
            break;
        }
    }

    let action = |call| format!("{call} after many publishes while NATS is down");
    let _ = must_return(&action("flush"), client.flush()).await;
    let _ = must_return(&action("subscribe"), client.subscribe("jobs")).await;
    let join = client.queue_subscribe("jobs", "a");
    let _ = must_return(&action("queue_subscribe"), join).await;
}

#[tokio::test]
async fn calls_to_a_broker_that_never_answers_end() {
    // The handout does not say how soon connecting fails.
    unanswered::check_connecting(Demand::Fails).await;
    unanswered::check_rabbit_queue(Demand::TimesOut).await;
    unanswered::check_nats(Demand::TimesOut).await;
    unanswered::check_redis(Demand::TimesOut).await;
}

#[tokio::test]
async fn each_call_of_a_rabbitmq_channel_ends_without_an_answer() {
    unanswered::check_rabbit_channel(Demand::TimesOut).await;
}

#[tokio::test]
async fn an_answer_of_redis_that_is_late_by_a_second_counts() {
    let broker = MockBroker::start();
    let queue = redis_queue(&broker);
    publish(&queue, &["prompt"]).await;

    let message = job("late");
    let mut call = Box::pin(queue.publish(&message));
    let early = while_frozen(&broker, "publish", Duration::from_secs(1), &mut call).await;
    check(
        early.is_none(),
        "publish after 1 s without an answer",
        &early,
        "a call that is still waiting. A request without an answer must not fail before \
         `TIMEOUT`. (1.12)",
    );

    broker.restart();
    let published = soon("publish to return", call).await;
    let action = "publish whose answer took 1 s";
    check(published.is_ok(), action, &published, "Ok");
}

#[tokio::test]
async fn without_a_broker_connecting_or_sending_is_an_error() {
    let nats = MockBroker::start();
    nats_client(&nats).await;
    nats.crash();
    let result = soon("nats_connect to return", nats_connect(&nats.url())).await;
    check_err("nats_connect while the server is down", &result.map(drop));

    let rabbit = MockBroker::<Rabbit>::start();
    rabbit.crash();
    let url = rabbit.url();
    let result = soon("connect to return", RabbitConnection::connect(&url)).await;
    let action = "RabbitConnection::connect while the broker is down";
    check_err(action, &result.map(drop));

    let cluster = cluster(1);
    cluster.broker_down(BROKER_ID).unwrap();
    let producer = FutureProducer::new(config(&cluster).option("message.timeout.ms", "100"));
    let call = producer.send("jobs", None, b"");
    let result = soon("send to end at message.timeout.ms", call).await;
    check_err("send while all brokers are down", &result);
}

#[tokio::test]
async fn a_commit_that_kafka_answers_too_late_is_an_error() {
    const DELAY: Duration = Duration::from_secs(8);
    let cluster = cluster(1);
    let queue = kafka_queue(&cluster);
    let mut worker = worker(&queue, "a", Guarantee::AtLeastOnce).await;
    publish(&queue, &["job"]).await;
    let message = take(&mut worker, "the message").await;

    cluster.broker_round_trip_time(BROKER_ID, DELAY).unwrap();
    // The clock passes `TIMEOUT` in two steps, so that a shorter timeout expires after the first.
    let pass_time = async {
        for _ in 0..2 {
            sleep(MOMENT).await;
            skip(Duration::from_secs(3)).await;
        }
    };
    let started = Instant::now();
    let timed_ack = async {
        let acked = worker.ack(&message).await;
        (acked, started.elapsed())
    };
    let ((acked, elapsed), ()) = tokio::join!(timed_ack, pass_time);

    // A new connection has no delayed answers, so the consumer can leave its group at once.
    cluster
        .broker_round_trip_time(BROKER_ID, Duration::ZERO)
        .unwrap();
    cluster.broker_down(BROKER_ID).unwrap();
    cluster.broker_up(BROKER_ID).unwrap();

    check(
        acked.is_err() && elapsed > ALMOST_TIMEOUT,
        &format!("the result and the duration of an ack whose answer takes {DELAY:?}"),
        &(acked, elapsed),
        "an error after TIMEOUT (1.12)",
    );
}
