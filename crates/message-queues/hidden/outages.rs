//! Handout 1.12: brokers that are away, restart, or stop answering.

use std::fmt::Debug;
use std::time::Duration;

use futures_util::future::join_all;
use mock_brokers::{MockBroker, Nats, Protocol, Rabbit};
use tokio::time::{Instant, sleep, timeout};

use super::brokers::{
    Broker, cluster, config, job, publish, rabbit_queue, redis_client, text, worker,
};
use super::check;
use super::rabbitmq::filled;
use super::report::{ExpectOk, in_context};
use super::waits::{
    MOMENT, publish_until_taken, skip, soon, take, take_all_of, until, while_frozen,
};
use crate::{
    DeliveryPattern, FutureProducer, Guarantee, Message, MessageQueue, RabbitConnection,
    nats_connect,
};

const ALMOST_TIMEOUT: Duration = Duration::from_millis(4_500);

async fn clients_outlive_two_restarts(broker: Broker) {
    let (publisher, subscriber) = (broker.queue().await, broker.queue().await);
    let mut worker = worker(&subscriber, "a", broker.guarantee()).await;
    for (round, payload) in [
        "before",
        "after the first restart",
        "after the second restart",
    ]
    .into_iter()
    .enumerate()
    {
        if round > 0 {
            broker.crash();
            // The subscriber sees the outage. Whether as an error is left open.
            let _ = soon("next to return during the outage", worker.next(MOMENT)).await;
            broker.restart();
        }
        let arrive = async {
            loop {
                let message = publish_until_taken(&publisher, payload, &mut worker).await;
                // It fails for a delivery from before the restart.
                let _ = worker.ack(&message).await;
                if text(&message) == payload {
                    break;
                }
            }
        };
        soon(
            &format!(
                "the message {payload:?} at a subscription that is older than the restarts (1.12)"
            ),
            arrive,
        )
        .await;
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
        let fail = async {
            let published = soon(
                "publish to return during the outage",
                queue.publish(&job("lost")),
            )
            .await;
            check(
                published.is_err(),
                "publish while the broker is down",
                &published,
                "an error",
            );
        };
        let poll = async {
            for _ in 0..6 {
                let _ = soon("next to return during the outage", worker.next(MOMENT)).await;
            }
        };
        tokio::join!(fail, poll);
        broker.restart();
        broker.expire_deliveries();
        take_all_of(
            &mut worker,
            &["stored"],
            "It was not acknowledged before the outage, so it must be delivered again. (1.9, 1.12)",
        )
        .await;
        publish_until_taken(&queue, "after", &mut worker).await;
        let subscribe = async {
            while queue
                .subscribe("mail", "b", DeliveryPattern::PubSub, Guarantee::AtLeastOnce)
                .await
                .is_err()
            {
                sleep(MOMENT).await;
            }
        };
        soon(
            "a new subscription of the same client after the restart (1.12)",
            subscribe,
        )
        .await;
    }
}

/// What a test asks of a call that the broker never answers.
#[derive(Clone, Copy, PartialEq)]
enum Demand {
    /// The call returns, with any result. This is the essential rule.
    Ends,
    /// The call waits for `TIMEOUT`, and then returns an error.
    TimesOut,
    /// The call returns an error, and need not wait for `TIMEOUT`.
    Fails,
}

/// Gives `call` 30 s on a paused clock, and returns its result.
async fn ends<T>(action: &str, call: impl Future<Output = T>) -> T {
    tokio::time::pause();
    let result = timeout(Duration::from_secs(30), call).await;
    tokio::time::resume();
    result.unwrap_or_else(|_| {
        panic!(
            "{action}: still waiting after 30 s. A call must end even if the broker is down or never answers, so it \
             needs a limit of `TIMEOUT`. (1.12)"
        )
    })
}

async fn gives_up<P: Protocol, E: Debug>(
    demand: Demand,
    broker: &MockBroker<P>,
    action: &str,
    call: impl Future<Output = Result<(), E>>,
) {
    if demand == Demand::Ends {
        broker.freeze();
        let mut call = Box::pin(call);
        tokio::select! {
            _ = &mut call => return,
            () = until("a request at the broker", || broker.has_waiting_request()) => {}
        }
        let _ = ends(
            &format!("{action}, to which the broker never answers"),
            call,
        )
        .await;
        return;
    }
    let started = Instant::now();
    let result = while_frozen(broker, action, Duration::from_secs(30), Box::pin(call)).await;
    let took = started.elapsed();
    check(
        took > ALMOST_TIMEOUT || demand == Demand::Fails,
        &format!("the time until {action} fails without an answer"),
        &took,
        "at least `TIMEOUT`. A request without an answer must not fail any sooner. (1.12)",
    );
    let action = format!("{action}, to which the broker never answers");
    match result {
        Some(result) => check(
            result.is_err(),
            &action,
            &result,
            "an error after TIMEOUT (1.12)",
        ),
        None => panic!(
            "{}: still waiting after 30 s, expected an error after TIMEOUT (1.12)",
            in_context(&action)
        ),
    }
}

#[tokio::test]
async fn no_call_waits_forever() {
    call_brokers_that_never_answer(Demand::Ends).await;
    call_a_channel_that_never_answers(Demand::Ends).await;

    // While its server is down, async-nats queues 2,048 commands, and then makes its callers wait.
    let broker = MockBroker::<Nats>::start();
    let client = nats_connect(&broker.url())
        .await
        .expect_ok("connect to a running server");
    broker.crash();
    sleep(MOMENT).await;
    for number in 1..=testbed::MANY {
        let action = format!("publish number {number} while NATS is down");
        if ends(&action, client.publish("jobs", b"")).await.is_err() {
            break;
        }
    }
    let after = |call| format!("{call} after many publishes while NATS is down");
    let _ = ends(&after("flush"), client.flush()).await;
    let _ = ends(&after("subscribe"), client.subscribe("jobs")).await;
    let _ = ends(
        &after("queue_subscribe"),
        client.queue_subscribe("jobs", "a"),
    )
    .await;
}

#[tokio::test]
async fn calls_to_a_broker_that_never_answers_end() {
    call_brokers_that_never_answer(Demand::TimesOut).await;
}

async fn call_brokers_that_never_answer(demand: Demand) {
    // The handout does not say how soon connecting fails.
    let on_connect = match demand {
        Demand::Ends => Demand::Ends,
        Demand::TimesOut | Demand::Fails => Demand::Fails,
    };
    let broker = MockBroker::<Rabbit>::start();
    gives_up(on_connect, &broker, "RabbitConnection::connect", async {
        RabbitConnection::connect(&broker.url()).await.map(drop)
    })
    .await;

    // Each call has a new client: after one timeout, the next calls may fail at once.
    for is_first in [true, false] {
        let broker = MockBroker::start();
        let queue = rabbit_queue(&broker).await;
        let _worker = worker(&queue, "a", Guarantee::AtLeastOnce).await;
        publish(&queue, &["answered"]).await;
        if is_first {
            gives_up(
                demand,
                &broker,
                "publish to RabbitMQ",
                queue.publish(&job("1")),
            )
            .await;
        } else {
            let subscribe =
                queue.subscribe("jobs", "b", DeliveryPattern::PubSub, Guarantee::AtLeastOnce);
            gives_up(demand, &broker, "subscribe on RabbitMQ", async {
                subscribe.await.map(drop)
            })
            .await;
        }

        let broker = MockBroker::<Nats>::start();
        let client = nats_connect(&broker.url())
            .await
            .expect_ok("connect to a running server");
        if is_first {
            gives_up(demand, &broker, "flush to NATS", client.flush()).await;
        } else {
            gives_up(demand, &broker, "subscribe on NATS", async {
                client.subscribe("jobs").await.map(drop)
            })
            .await;
        }

        let broker = MockBroker::start();
        let queue = MessageQueue::Redis(redis_client(&broker));
        let mut worker = worker(&queue, "a", Guarantee::AtLeastOnce).await;
        publish(&queue, &["answered"]).await;
        let message = take(&mut worker, "the message").await;
        if is_first {
            gives_up(
                demand,
                &broker,
                "publish to Redis",
                queue.publish(&job("1")),
            )
            .await;
        } else {
            gives_up(demand, &broker, "ack on Redis", worker.ack(&message)).await;
        }
    }

    let broker = MockBroker::<Nats>::start();
    let client = nats_connect(&broker.url())
        .await
        .expect_ok("connect to a running server");
    gives_up(demand, &broker, "queue_subscribe on NATS", async {
        client.queue_subscribe("jobs", "a").await.map(drop)
    })
    .await;
    let broker = MockBroker::<Nats>::start();
    gives_up(on_connect, &broker, "nats_connect", async {
        nats_connect(&broker.url()).await.map(drop)
    })
    .await;
}

#[tokio::test]
async fn an_answer_of_redis_that_is_late_by_a_second_counts() {
    let broker = MockBroker::start();
    let queue = MessageQueue::Redis(redis_client(&broker));
    publish(&queue, &["prompt"]).await;
    let message = job("late");
    let mut call = Box::pin(queue.publish(&message));
    let early = while_frozen(&broker, "publish", Duration::from_secs(1), &mut call).await;
    if let Some(result) = early {
        check(
            false,
            "publish after 1 s without an answer",
            &result,
            "a call that is still waiting. A request without an answer must not fail before `TIMEOUT`. (1.12)",
        );
    }
    broker.restart();
    let published = soon("publish to return", call).await;
    check(
        published.is_ok(),
        "publish whose answer took 1 s",
        &published,
        "Ok",
    );
}

#[tokio::test]
async fn without_a_broker_connecting_or_sending_is_an_error() {
    let (nats, rabbit, cluster) = (
        MockBroker::<Nats>::start(),
        MockBroker::<Rabbit>::start(),
        cluster(1),
    );
    nats_connect(&nats.url())
        .await
        .expect_ok("connect to a running server");
    nats.crash();
    rabbit.crash();
    cluster.broker_down(1).unwrap();
    let connected = soon("nats_connect to return", nats_connect(&nats.url()))
        .await
        .map(drop);
    check(
        connected.is_err(),
        "nats_connect while the server is down",
        &connected,
        "an error",
    );
    let connected = soon(
        "connect to return",
        RabbitConnection::connect(&rabbit.url()),
    )
    .await
    .map(drop);
    check(
        connected.is_err(),
        "RabbitConnection::connect while the broker is down",
        &connected,
        "an error",
    );
    let producer = FutureProducer::new(config(&cluster).option("message.timeout.ms", "100"));
    let sent = soon(
        "send to end at message.timeout.ms",
        producer.send("jobs", None, b""),
    )
    .await;
    check(
        sent.is_err(),
        "send while all brokers are down",
        &sent,
        "an error",
    );
}

#[tokio::test]
async fn clients_outlive_an_outage_of_an_hour() {
    const STEP: Duration = Duration::from_secs(36);
    const STEPS: u32 = 120;
    for broker in [Broker::nats(), Broker::rabbit(), Broker::redis()] {
        let queue = broker.queue().await;
        let mut worker = worker(&queue, "a", broker.guarantee()).await;
        // Publishes fail in flight, and then all the time. None of them may keep a channel or a permit.
        let lost = Message::new("mail", Vec::new());
        broker.freeze();
        let publishes = async {
            join_all((0..70).map(|_| queue.publish(&lost))).await;
            loop {
                let _ = queue.publish(&lost).await;
                sleep(Duration::from_millis(5)).await;
            }
        };
        let outage = async {
            sleep(MOMENT).await;
            broker.crash();
            for _ in 0..STEPS {
                skip(STEP).await;
                let _ = soon(
                    "next to return during the outage",
                    worker.next(Duration::from_millis(5)),
                )
                .await;
                sleep(Duration::from_millis(1)).await;
            }
        };
        tokio::select! {
            _ = publishes => {}
            () = outage => {}
        }
        broker.restart();
        let mut arrived = false;
        for _ in 0..8 {
            // The delay between two attempts to reconnect may have grown as long as the outage.
            skip(STEP * STEPS).await;
            let attempt = publish_until_taken(&queue, "after", &mut worker);
            arrived = timeout(Duration::from_millis(1500), attempt).await.is_ok();
            if arrived {
                break;
            }
        }
        check(
            arrived,
            "whether a message arrives after the broker was away for over an hour",
            &arrived,
            "true. A client must keep trying to reconnect, however long the broker is away. (1.12)",
        );
    }
}

#[tokio::test]
async fn each_call_of_a_rabbitmq_channel_ends_without_an_answer() {
    call_a_channel_that_never_answers(Demand::TimesOut).await;
}

async fn call_a_channel_that_never_answers(demand: Demand) {
    for action in ["queue_declare", "queue_bind", "basic_consume"] {
        let broker = MockBroker::<Rabbit>::start();
        let (_connection, channel) = filled(&broker, 0).await;
        let call = async {
            match action {
                "queue_declare" => channel.queue_declare("mail").await,
                "queue_bind" => channel.queue_bind("jobs", "amq.direct", "jobs").await,
                _ => channel.basic_consume("jobs", "a").await.map(drop),
            }
        };
        gives_up(demand, &broker, action, call).await;
    }
}

#[tokio::test]
async fn a_commit_that_kafka_answers_too_late_is_an_error() {
    let cluster = cluster(1);
    let queue = MessageQueue::Kafka(FutureProducer::new(config(&cluster)));
    let mut worker = worker(&queue, "a", Guarantee::AtLeastOnce).await;
    publish(&queue, &["job"]).await;
    let message = take(&mut worker, "the message").await;
    cluster
        .broker_round_trip_time(1, Duration::from_secs(8))
        .unwrap();
    let wait = async {
        for _ in 0..2 {
            sleep(MOMENT).await;
            skip(Duration::from_secs(3)).await;
        }
    };
    let started = Instant::now();
    let ack = async { (worker.ack(&message).await, started.elapsed()) };
    let (acked, ()) = tokio::join!(ack, wait);
    // A new connection has no delayed answers, so that the consumer can leave its group at once.
    cluster.broker_round_trip_time(1, Duration::ZERO).unwrap();
    cluster.broker_down(1).unwrap();
    cluster.broker_up(1).unwrap();
    check(
        acked.0.is_err() && acked.1 > ALMOST_TIMEOUT,
        "ack whose answer takes 8 s",
        &acked,
        "an error after TIMEOUT (1.12)",
    );
}
