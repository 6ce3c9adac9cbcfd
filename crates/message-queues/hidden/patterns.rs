//! Handout 1.8: which subscribers get a message, and how `next` waits.

use std::pin::pin;
use std::time::{Duration, Instant};

use mock_brokers::MockBroker;
use tokio::time::sleep;

use super::brokers::{
    Broker, ack, job, numbers, payload_of, publish, publish_message, redis_queue, subscribe, text,
    worker,
};
use super::report::{ExpectOk, check_ok};
use super::waits::{
    LIMIT, MOMENT, hold_at, publish_until_taken, skip, soon, take, take_all_of, try_take,
};
use super::{check, check_eq};
use crate::DeliveryPattern::{self, PointToPoint, PubSub};
use crate::Guarantee::{AtLeastOnce, AtMostOnce};
use crate::{Message, MessageQueue, QueueError, Subscription};

/// These are three groups, although one listener is named like the topic and one like the worker.
async fn each_group_gets_each_message(broker: Broker) {
    let queue = broker.queue().await;
    let mut subscriptions = Vec::new();
    for (name, pattern) in [("audit", PubSub), ("jobs", PubSub), ("audit", PointToPoint)] {
        let subscription = subscribe(&queue, "jobs", name, pattern, broker.guarantee()).await;
        subscriptions.push((format!("{pattern:?} subscriber {name:?}"), subscription));
    }

    publish(&queue, &numbers(6)).await;
    for (who, subscription) in &mut subscriptions {
        for payload in numbers(6) {
            let message = take(subscription, &format!("message {payload:?} at the {who}")).await;
            check_eq(
                &format!("`next` of the {who}"),
                text(&message),
                payload,
                "Every group must get every message of its topic, in the order of \
                 publishing. (1.8)",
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
    for (pattern, names) in [(PointToPoint, ["a", "b"]), (PubSub, ["a", "a"])] {
        for broker in [Broker::nats(), Broker::rabbit(), Broker::redis()] {
            each_message_goes_to_one_member(broker, pattern, names).await;
        }
    }
}

async fn each_message_goes_to_one_member(
    broker: Broker,
    pattern: DeliveryPattern,
    names: [&str; 2],
) {
    let clients = [broker.queue().await, broker.queue().await];
    let mut members = Vec::new();
    for (client, name) in clients.iter().zip(names) {
        members.push(subscribe(client, "jobs", name, pattern, broker.guarantee()).await);
    }
    let payloads = numbers(10);
    publish(&clients[0], &payloads).await;

    let mut taken = Vec::new();
    let take_all = async {
        while taken.len() < payloads.len() {
            for member in &mut members {
                if let Ok(Some(message)) = try_take(member).await {
                    taken.push(text(&message));
                    let _ = member.ack(&message).await;
                }
            }
        }
    };
    soon("two workers to get ten messages", take_all).await;

    taken.sort();
    check_eq(
        &format!("the messages that the {pattern:?} subscribers {names:?} received"),
        taken,
        payloads,
        "These two subscribers form one group, so each message must go to exactly one of \
         them. (1.8)",
    );
}

#[tokio::test]
async fn on_kafka_workers_with_different_names_are_one_group() {
    let broker = Broker::kafka();
    let queue = broker.queue().await;
    let mut first = worker(&queue, "a", AtLeastOnce).await;
    publish(&queue, &["1", "2", "3"]).await;
    for _ in 0..2 {
        let message = take(&mut first, "a message at the first worker").await;
        ack(&mut first, &message).await;
    }

    drop(first);
    let mut second = worker(&queue, "b", AtLeastOnce).await;
    let message = text(&publish_until_taken(&queue, "4", &mut second).await);
    // Repeating "2" is a mistake in the commit, which does not break this essential rule.
    check(
        message != "1",
        "`next` of worker b after worker a has acknowledged 1 and 2",
        &message,
        "a later message. All `PointToPoint` subscribers of a topic form one group, whatever their \
         names. (1.8)",
    );
}

#[tokio::test]
async fn a_listener_that_returns_gets_what_it_has_missed() {
    for broker in [Broker::rabbit(), Broker::redis(), Broker::kafka()] {
        let queue = broker.queue().await;
        let listen = || queue.subscribe("jobs", "audit", PubSub, AtLeastOnce);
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
            "It was published while the group had no members, but a group outlives its members and \
             must still get it. (1.8)",
        )
        .await;
    }
}

#[tokio::test]
async fn topics_are_separate_and_payloads_are_any_bytes() {
    let binary = vec![0, 255, b'\r', b'\n', 0xc3];
    // Kafka and NATS accept about 1 MB.
    let large = vec![0xfe; 900_000];
    let payloads = [binary, Vec::new(), Vec::new(), large];

    for broker in Broker::all() {
        let queue = broker.queue().await;
        let mut jobs = subscribe(&queue, "jobs", "a", PointToPoint, broker.guarantee()).await;
        let mut mail = subscribe(&queue, "mail", "a", PointToPoint, broker.guarantee()).await;
        for payload in &payloads {
            for topic in ["mail", "jobs"] {
                publish_message(&queue, &Message::new(topic, payload.clone())).await;
            }
        }

        check_receives(&mut jobs, "jobs", &payloads).await;
        check_receives(&mut mail, "mail", &payloads).await;
    }
}

async fn check_receives(subscription: &mut Subscription, topic: &str, payloads: &[Vec<u8>]) {
    for payload in payloads {
        let message = take(subscription, &format!("a message of {topic:?}")).await;
        check_eq(
            "the topic of a message",
            message.topic.as_str(),
            topic,
            "A subscriber must get only the messages of its own topic, with the topic's name \
             unchanged. (1.8)",
        );
        check(
            message.payload == *payload,
            &format!("the start of a payload of {} bytes", message.payload.len()),
            first_bytes(&message.payload),
            &format!(
                "the {} bytes that were published, which start with {:?} (1.8)",
                payload.len(),
                first_bytes(payload)
            ),
        );
        let _ = subscription.ack(&message).await;
    }
}

fn first_bytes(payload: &[u8]) -> &[u8] {
    &payload[..payload.len().min(8)]
}

#[tokio::test]
async fn a_new_group_of_kafka_or_redis_starts_at_the_oldest_message() {
    for broker in [Broker::redis(), Broker::kafka()] {
        let queue = broker.queue().await;
        publish_message(&queue, &job("old").with_key("k")).await;
        let mut late = worker(&queue, "a", AtLeastOnce).await;
        publish(&queue, &["new"]).await;

        let message = take(&mut late, "the oldest message").await;
        check_eq(
            "the first message of a new group",
            text(&message).as_str(),
            "old",
            "A new group must start at the oldest stored message, both on Redis and on Kafka with \
             `auto_offset_reset` set to `earliest`. (1.8)",
        );
        if let Broker::Kafka(_) = broker {
            check(
                message.key.as_deref() == Some("k"),
                "the key of a message from Kafka",
                &message.key,
                "the key that was published",
            );
        }
    }
}

#[tokio::test]
async fn next_waits_for_as_long_as_it_is_told() {
    for broker in Broker::all() {
        let queue = broker.queue().await;
        let mut worker = worker(&queue, "a", broker.guarantee()).await;
        // The second wait rounds down to 0 ms, which Redis reads as "forever".
        for wait in [Duration::ZERO, Duration::from_micros(300), MOMENT] {
            an_empty_topic_yields_none_after(wait, &mut worker).await;
        }
        a_late_message_ends_a_long_wait(&broker, &queue, &mut worker).await;
        polling_without_a_wait_finds_a_message(&queue, &mut worker).await;
    }
}

async fn an_empty_topic_yields_none_after(wait: Duration, worker: &mut Subscription) {
    const TOLERANCE: Duration = Duration::from_millis(5);
    let action = format!("next({wait:?}) of an empty topic");
    let started = Instant::now();
    let next = soon(&format!("{action} to return"), worker.next(wait)).await;
    let elapsed = started.elapsed();

    check(matches!(next, Ok(None)), &action, &next, "Ok(None)");
    check(
        elapsed + TOLERANCE >= wait,
        &format!("the duration of next({wait:?})"),
        &elapsed,
        "at least that long. `next` may return `Ok(None)` only after `wait` has passed. (1.8)",
    );
}

async fn a_late_message_ends_a_long_wait(
    broker: &Broker,
    queue: &MessageQueue,
    worker: &mut Subscription,
) {
    let publish_later = async {
        sleep(MOMENT).await;
        // Redis ends a blocking read in real time, so skipping ahead would make the read time out.
        if !matches!(broker, Broker::Redis(_)) {
            skip(4 * LIMIT).await;
            sleep(MOMENT / 10).await;
        }
        publish(queue, &["late"]).await;
    };
    let (next, ()) = tokio::join!(worker.next(5 * LIMIT), publish_later);
    check_ok(
        "`next` while \"late\" is published",
        payload_of(next),
        Some("late".into()),
        "If a message arrives while `next` is waiting, `next` must return it. (1.8)",
    );
}

async fn polling_without_a_wait_finds_a_message(queue: &MessageQueue, worker: &mut Subscription) {
    publish(queue, &["polled"]).await;
    let poll = async {
        while !matches!(worker.next(Duration::ZERO).await, Ok(Some(_))) {
            sleep(MOMENT / 10).await;
        }
    };
    let expected = "a waiting message from repeated calls of `next` with a wait of 0 (1.8)";
    soon(expected, poll).await;
}

#[tokio::test]
async fn a_waiting_subscriber_does_not_hold_up_other_commands_to_redis() {
    let broker = MockBroker::start();
    let queue = redis_queue(&broker);
    let mut worker = worker(&queue, "a", AtLeastOnce).await;
    let mut next = pin!(worker.next(LIMIT));
    hold_at(&broker, "XREADGROUP", "`next`", &mut next).await;

    let published = soon(
        "publish to return while a subscriber waits",
        queue.publish(&job("1")),
    )
    .await;
    check(
        published.is_ok(),
        "publish while a subscriber waits",
        &published,
        "Ok. Each Redis subscription needs its own connection, so that its blocking read does not \
         hold up other commands. (1.8)",
    );
}

#[tokio::test]
async fn invalid_names_are_refused() {
    for broker in [Broker::redis(), Broker::nats(), Broker::rabbit()] {
        let queue = broker.queue().await;
        worker(&queue, "valid", AtMostOnce).await;

        for name in ["", "a:b", "jobs.*"] {
            let result = queue.publish(&Message::new(name, Vec::new())).await;
            check_invalid("publish to the topic", name, result);
            let result = queue.subscribe(name, "a", PubSub, AtMostOnce).await;
            check_invalid("subscribe to the topic", name, result);
            let result = queue.subscribe("jobs", name, PubSub, AtMostOnce).await;
            check_invalid("subscribe with the name", name, result);
            let result = queue
                .subscribe("jobs", name, PointToPoint, AtMostOnce)
                .await;
            check_invalid("subscribe as a worker with the name", name, result);
        }
    }
}

#[track_caller]
fn check_invalid<T>(action: &str, name: &str, result: Result<T, QueueError>) {
    let result = result.map(drop);
    check(
        matches!(result, Err(QueueError::InvalidName(_))),
        &format!("{action} {name:?}"),
        &result,
        "InvalidName",
    );
}

struct Group {
    topic: &'static str,
    name: String,
    pattern: DeliveryPattern,
}

/// Returns distinct groups that a careless naming scheme would merge.
fn confusable_groups() -> Vec<Group> {
    let listener = |topic, name: &str| Group {
        topic,
        name: name.into(),
        pattern: PubSub,
    };
    let mut groups = vec![Group {
        topic: "jobs",
        name: "a".into(),
        pattern: PointToPoint,
    }];

    // A solution may have given one of these names to the workers' group.
    let usual_names = "workers worker work shared default group queue p2p ptp point-to-point \
                       PointToPoint";
    groups.extend(usual_names.split(' ').map(|name| listener("jobs", name)));

    let long_prefix = "n".repeat(99);
    groups.extend([
        // These collide if names are converted to lower case.
        listener("jobs", "eu.a"),
        listener("jobs", "EU.a"),
        // These collide if names are truncated.
        listener("jobs", &format!("{long_prefix}a")),
        listener("jobs", &format!("{long_prefix}b")),
        // Each of these collides with another if topic and name are joined by `.`, `-` or `_`.
        listener("jobs.eu", "a"),
        listener("jobs", "eu-a"),
        listener("jobs-eu", "a"),
        listener("jobs", "eu_a"),
        listener("jobs_eu", "a"),
    ]);
    groups
}

#[tokio::test]
async fn no_choice_of_names_joins_two_groups() {
    let groups = confusable_groups();
    for broker in [Broker::nats(), Broker::rabbit(), Broker::redis()] {
        let queue = broker.queue().await;
        let guarantee = broker.guarantee();
        let mut members = Vec::new();
        for group in &groups {
            let member = subscribe(&queue, group.topic, &group.name, group.pattern, guarantee);
            members.push(member.await);
        }
        for topic in ["jobs", "jobs.eu", "jobs-eu", "jobs_eu"] {
            publish_message(&queue, &Message::new(topic, topic.into())).await;
        }

        for (group, member) in groups.iter().zip(&mut members) {
            let who = format!(
                "the {:?} subscriber {:?} of {:?}",
                group.pattern, group.name, group.topic
            );
            let expected = format!("a message at {who}, which is a group of its own");
            let message = take(member, &expected).await;
            check_eq(
                &format!("`next` of {who}"),
                text(&message).as_str(),
                group.topic,
                "Topics never share a group, so a subscriber must get only the messages of its own \
                 topic. (1.8)",
            );
        }
    }
}
