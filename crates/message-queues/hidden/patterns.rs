//! Handout 1.8: which subscribers get a message, and how `next` waits.

use std::time::{Duration, Instant};

use mock_brokers::MockBroker;

use super::brokers::{Broker, ack, job, numbers, payload_of, publish, redis_client, text, worker};
use super::report::{ExpectOk, check_ok};
use super::waits::{
    LIMIT, MOMENT, drive_until, publish_until_taken, skip, soon, take, take_all_of, try_take,
};
use super::{check, check_eq};
use crate::{DeliveryPattern, Guarantee, Message, MessageQueue, QueueError};

/// Two listeners and a worker, whose name a listener has too.
async fn each_group_gets_each_message(broker: Broker) {
    let queue = broker.queue().await;
    let mut subscriptions = Vec::new();
    for (name, pattern) in [
        ("audit", DeliveryPattern::PubSub),
        ("jobs", DeliveryPattern::PubSub),
        ("audit", DeliveryPattern::PointToPoint),
    ] {
        let subscribed = queue
            .subscribe("jobs", name, pattern, broker.guarantee())
            .await;
        subscriptions.push((
            format!("{pattern:?} subscriber {name:?}"),
            subscribed.expect_ok("subscribe on a running broker"),
        ));
    }
    publish(&queue, &numbers(6)).await;
    for (who, subscription) in &mut subscriptions {
        for payload in numbers(6) {
            let message = take(subscription, &format!("message {payload:?} at the {who}")).await;
            check_eq(
                &format!("`next` of the {who}"),
                text(&message),
                payload,
                "Every group must get every message of its topic, in the order of publishing. (1.8)",
            );
            let _ = subscription.ack(&message).await;
        }
    }
}

#[tokio::test]
async fn on_kafka_each_group_gets_each_message() {
    each_group_gets_each_message(Broker::kafka()).await;
}

#[tokio::test]
async fn on_the_other_brokers_each_group_gets_each_message() {
    each_group_gets_each_message(Broker::nats()).await;
    each_group_gets_each_message(Broker::rabbit()).await;
    each_group_gets_each_message(Broker::redis()).await;
}

#[tokio::test]
async fn two_workers_share_the_messages() {
    for (pattern, second) in [
        (DeliveryPattern::PointToPoint, "b"),
        (DeliveryPattern::PubSub, "a"),
    ] {
        for broker in [Broker::nats(), Broker::rabbit(), Broker::redis()] {
            let (queue, other) = (broker.queue().await, broker.queue().await);
            let mut workers = Vec::new();
            for (queue, name) in [(&queue, "a"), (&other, second)] {
                workers.push(
                    queue
                        .subscribe("jobs", name, pattern, broker.guarantee())
                        .await
                        .expect_ok("subscribe on a running broker"),
                );
            }
            publish(&queue, &numbers(10)).await;
            let mut taken = Vec::new();
            let take_all = async {
                while taken.len() < 10 {
                    for worker in &mut workers {
                        taken.extend(payload_of(try_take(worker).await).ok().flatten());
                    }
                }
            };
            soon("two workers to get ten messages", take_all).await;
            taken.sort();
            check_eq(
                &format!("the messages that the {pattern:?} subscribers a and {second} received"),
                taken,
                numbers(10),
                "These two subscribers form one group, so each message must go to exactly one of them. (1.8)",
            );
        }
    }
}

#[tokio::test]
async fn on_kafka_workers_with_different_names_are_one_group() {
    let broker = Broker::kafka();
    let queue = broker.queue().await;
    let mut first = worker(&queue, "a", Guarantee::AtLeastOnce).await;
    publish(&queue, &["1", "2", "3"]).await;
    for _ in 0..2 {
        let message = take(&mut first, "a message at the first worker").await;
        ack(&mut first, &message).await;
    }
    drop(first);
    let mut second = worker(&queue, "b", Guarantee::AtLeastOnce).await;
    let message = text(&publish_until_taken(&queue, "4", &mut second).await);
    check(
        message != "1",
        "`next` of worker b after worker a has acknowledged 1 and 2",
        &message,
        "a later message. All `PointToPoint` subscribers of a topic form one group, whatever their names. (1.8)",
    );
}

#[tokio::test]
async fn a_listener_that_returns_gets_what_it_has_missed() {
    for broker in [Broker::rabbit(), Broker::redis(), Broker::kafka()] {
        let queue = broker.queue().await;
        let listen = || {
            queue.subscribe(
                "jobs",
                "audit",
                DeliveryPattern::PubSub,
                Guarantee::AtLeastOnce,
            )
        };
        let mut listener = listen().await.expect_ok("subscribe on a running broker");
        publish(&queue, &["seen"]).await;
        let seen = take(&mut listener, "the first message").await;
        ack(&mut listener, &seen).await;
        drop(listener);
        publish(&queue, &["missed"]).await;
        // A read of the dropped listener may still have been waiting at the broker.
        broker.expire_deliveries();
        let mut listener = listen()
            .await
            .expect_ok("subscribe with a name that was used before");
        take_all_of(
            &mut listener,
            &["missed"],
            "It was published while the group had no members, but a group outlives its members and must still get it. (1.8)",
        )
        .await;
    }
}

#[tokio::test]
async fn topics_are_separate_and_payloads_are_any_bytes() {
    for broker in Broker::all() {
        let queue = broker.queue().await;
        let mut subscriptions = Vec::new();
        for topic in ["jobs", "mail"] {
            let subscribed = queue
                .subscribe(
                    topic,
                    "a",
                    DeliveryPattern::PointToPoint,
                    broker.guarantee(),
                )
                .await;
            subscriptions.push((topic, subscribed.expect_ok("subscribe on a running broker")));
        }
        let payloads = [
            vec![0, 255, b'\r', b'\n', 0xc3],
            Vec::new(),
            Vec::new(),
            vec![0xfe; 900_000],
        ];
        for payload in &payloads {
            for topic in ["mail", "jobs"] {
                queue
                    .publish(&Message::new(topic, payload.clone()))
                    .await
                    .expect_ok("publish on a running broker");
            }
        }
        for (topic, subscription) in &mut subscriptions {
            for payload in &payloads {
                let message = take(subscription, &format!("a message of {topic:?}")).await;
                check_eq(
                    "the topic of a message",
                    message.topic.as_str(),
                    topic,
                    "A subscriber must get only the messages of its own topic, with the topic's name unchanged. (1.8)",
                );
                let start = &message.payload[..message.payload.len().min(8)];
                check(
                    message.payload == *payload,
                    &format!("the start of a payload of {} bytes", message.payload.len()),
                    start,
                    &format!(
                        "the {} bytes that were published, which start with {:?} (1.8)",
                        payload.len(),
                        &payload[..payload.len().min(8)]
                    ),
                );
            }
        }
    }
}

#[tokio::test]
async fn a_new_group_of_kafka_or_redis_starts_at_the_oldest_message() {
    for (broker, key) in [
        (Broker::redis(), None),
        (Broker::kafka(), Some("k".to_owned())),
    ] {
        let queue = broker.queue().await;
        queue
            .publish(&job("old").with_key("k"))
            .await
            .expect_ok("publish on a running broker");
        let mut late = worker(&queue, "a", Guarantee::AtLeastOnce).await;
        publish(&queue, &["new"]).await;
        let message = take(&mut late, "the oldest message").await;
        check_eq(
            "the first message of a new group",
            text(&message).as_str(),
            "old",
            "A new group must start at the oldest stored message, both on Redis and on Kafka with \
             `auto_offset_reset` set to `earliest`. (1.8)",
        );
        check(
            key.is_none() || message.key == key,
            "the key of a message from Kafka",
            &message.key,
            "the key that was published",
        );
    }
}

#[tokio::test]
async fn next_waits_for_as_long_as_it_is_told() {
    for broker in Broker::all() {
        let queue = broker.queue().await;
        let mut worker = worker(&queue, "a", broker.guarantee()).await;
        for wait in [Duration::ZERO, Duration::from_micros(300), MOMENT] {
            let started = Instant::now();
            let next = soon(
                &format!("next({wait:?}) of an empty topic to return"),
                worker.next(wait),
            )
            .await;
            check(
                matches!(next, Ok(None)),
                &format!("next({wait:?}) of an empty topic"),
                &next,
                "Ok(None)",
            );
            let waited = started.elapsed();
            check(
                waited + Duration::from_millis(5) >= wait,
                &format!("the duration of next({wait:?})"),
                &waited,
                "at least that long. `next` may return `Ok(None)` only after `wait` has passed. (1.8)",
            );
        }
        let later = async {
            tokio::time::sleep(MOMENT).await;
            // Redis ends a read by its own clock.
            if !matches!(broker, Broker::Redis(_)) {
                skip(4 * LIMIT).await;
                tokio::time::sleep(MOMENT / 10).await;
            }
            publish(&queue, &["late"]).await;
        };
        let (next, ()) = tokio::join!(worker.next(5 * LIMIT), later);
        check_ok(
            "`next` while \"late\" is published",
            payload_of(next),
            Some("late".into()),
            "If a message arrives while `next` is waiting, `next` must return it. (1.8)",
        );
        publish(&queue, &["polled"]).await;
        let poll = async {
            while !matches!(worker.next(Duration::ZERO).await, Ok(Some(_))) {
                tokio::time::sleep(MOMENT / 10).await;
            }
        };
        soon(
            "a waiting message from repeated calls of `next` with a wait of 0 (1.8)",
            poll,
        )
        .await;
    }
}

#[tokio::test]
async fn a_waiting_subscriber_does_not_hold_up_other_commands_to_redis() {
    let broker = MockBroker::start();
    let queue = MessageQueue::Redis(redis_client(&broker));
    let mut worker = worker(&queue, "a", Guarantee::AtLeastOnce).await;
    broker.hold("XREADGROUP");
    let mut next = std::pin::pin!(worker.next(LIMIT));
    drive_until("`next`", &mut next, "XREADGROUP at the server", || {
        broker.is_holding()
    })
    .await;
    let published = soon(
        "publish to return while a subscriber waits",
        queue.publish(&job("1")),
    )
    .await;
    check(
        published.is_ok(),
        "publish while a subscriber waits",
        &published,
        "Ok. Each Redis subscription needs its own connection, so that its blocking read does not hold up other commands. (1.8)",
    );
}

#[tokio::test]
async fn invalid_names_are_refused() {
    for broker in [Broker::redis(), Broker::nats(), Broker::rabbit()] {
        let queue = broker.queue().await;
        worker(&queue, "valid", Guarantee::AtMostOnce).await;
        let subscribe = async |topic, name| {
            queue
                .subscribe(topic, name, DeliveryPattern::PubSub, Guarantee::AtMostOnce)
                .await
                .map(drop)
        };
        for name in ["", "a:b", "jobs.*"] {
            for (action, result) in [
                (
                    "publish to the topic",
                    queue.publish(&Message::new(name, Vec::new())).await,
                ),
                ("subscribe to the topic", subscribe(name, "a").await),
                ("subscribe with the name", subscribe("jobs", name).await),
                (
                    "subscribe as a worker with the name",
                    queue
                        .subscribe(
                            "jobs",
                            name,
                            DeliveryPattern::PointToPoint,
                            Guarantee::AtMostOnce,
                        )
                        .await
                        .map(drop),
                ),
            ] {
                check(
                    matches!(result, Err(QueueError::InvalidName(_))),
                    &format!("{action} {name:?}"),
                    &result,
                    "InvalidName",
                );
            }
        }
    }
}

#[tokio::test]
async fn no_choice_of_names_joins_two_groups() {
    // Names that a solution may have given to the group of the workers.
    let usual =
        "workers worker work shared default group queue p2p ptp point-to-point PointToPoint";
    let long = ["a", "b"].map(|last| "n".repeat(99) + last);
    let mut groups = vec![("jobs", "a", DeliveryPattern::PointToPoint)];
    groups.extend(
        usual
            .split(' ')
            .map(|name| ("jobs", name, DeliveryPattern::PubSub)),
    );
    // Each of these equals another one if topic and name are joined by a character that names may have, or
    // if a name is cut or folded to lower case.
    for (topic, name) in [
        ("jobs", "eu.a"),
        ("jobs", "EU.a"),
        ("jobs", &long[0]),
        ("jobs", &long[1]),
        ("jobs.eu", "a"),
        ("jobs", "eu-a"),
        ("jobs-eu", "a"),
        ("jobs", "eu_a"),
        ("jobs_eu", "a"),
    ] {
        groups.push((topic, name, DeliveryPattern::PubSub));
    }
    for broker in [Broker::nats(), Broker::rabbit(), Broker::redis()] {
        let queue = broker.queue().await;
        let mut subscriptions = Vec::new();
        for &(topic, name, pattern) in &groups {
            let subscribed = queue
                .subscribe(topic, name, pattern, broker.guarantee())
                .await;
            subscriptions.push(subscribed.expect_ok("subscribe on a running broker"));
        }
        for topic in ["jobs", "jobs.eu", "jobs-eu", "jobs_eu"] {
            queue
                .publish(&Message::new(topic, topic.into()))
                .await
                .expect_ok("publish on a running broker");
        }
        for ((topic, name, pattern), subscription) in groups.iter().zip(&mut subscriptions) {
            let who = format!("the {pattern:?} subscriber {name:?} of {topic:?}");
            let message = take(
                subscription,
                &format!("a message at {who}, which is a group of its own"),
            )
            .await;
            check_eq(
                &format!("`next` of {who}"),
                text(&message).as_str(),
                topic,
                "Topics never share a group, so a subscriber must get only the messages of its own topic. (1.8)",
            );
        }
    }
}
