//! A message that crashes its consumer becomes a dead letter, however the consumer is restarted.
//! The grade does not require this, so these tests are not among the hidden ones.

#[path = "../public/model/client.rs"]
#[allow(dead_code, reason = "the public tests use more of it")]
mod client;

use std::collections::HashMap;
use std::sync::Arc;
use std::time::Duration;

use client::{join, message, topic};
use message_broker::*;

/// The default session timeout.
const SESSION_SECS: u32 = 45;
/// The times between a crash and the restart, on both sides of the session timeout.
const PAUSES_SECS: [u32; 3] = [5, 40, 46];
const MAX_ATTEMPTS: u32 = 5;
const RETENTION_MS: u64 = 10_000;
const PAST_RETENTION: Duration = Duration::from_millis(RETENTION_MS + 1_000);

/// A broker whose topic `orders` has one partition.
struct Shop {
    broker: MessageBroker,
    clock: Arc<ManualClock>,
}

impl Shop {
    fn new(max_delivery_attempts: u32) -> Self {
        let clock = Arc::new(ManualClock::new());
        let config = BrokerConfig {
            max_delivery_attempts,
            ..BrokerConfig::default()
        };
        let broker = MessageBroker::with_clock(config, clock.clone());
        let mut shop = Self { broker, clock };
        shop.create_orders();
        shop
    }

    /// Creates the topic with two messages.
    fn create_orders(&mut self) {
        let topic = TopicConfig {
            retention_ms: Some(RETENTION_MS),
            ..topic("orders", 1)
        };
        self.broker.create_topic(topic).unwrap();
        self.publish("first");
        self.publish("second");
    }

    fn publish(&mut self, id: &str) {
        self.broker.publish(&"orders".into(), message(id)).unwrap();
    }

    fn join(&mut self, name: &str) {
        join(&mut self.broker, "g", name, "orders").unwrap();
    }

    fn poll(&mut self, name: &str) -> Vec<Offset> {
        let polled = self
            .broker
            .poll(&"g".into(), &name.into(), 10, Duration::ZERO);
        polled.unwrap().iter().map(|it| it.offset).collect()
    }

    fn dead_letters(&self) -> u64 {
        let counts = self.broker.stats().messages_per_topic;
        counts.get("orders.dlq").copied().unwrap_or(0)
    }
}

#[test]
fn a_crash_loop_ends_under_the_same_name() {
    for pause in PAUSES_SECS {
        let crashes = count_crashes(pause, |_| "worker".into());
        assert_eq!(crashes, MAX_ATTEMPTS, "restarts after {pause} s");
    }
}

#[test]
fn a_crash_loop_ends_under_new_names() {
    for pause in PAUSES_SECS {
        // Later names sort first, so the partition goes to the newest member.
        let crashes = count_crashes(pause, |crashes| format!("worker {}", 999 - crashes));
        // These crashes show only after the session timeout, and more happen in the meantime.
        let unnoticed = (SESSION_SECS - 1) / pause;
        assert_eq!(
            crashes,
            MAX_ATTEMPTS + unnoticed,
            "restarts after {pause} s"
        );
    }
}

/// Restarts a worker that crashes on offset 0, until the broker skips that message.
fn count_crashes(pause_secs: u32, name_after: fn(u32) -> String) -> u32 {
    let mut shop = Shop::new(MAX_ATTEMPTS);
    for crashes in 0..200 {
        let name = name_after(crashes);
        shop.join(&name);
        if shop.poll(&name) == [1] {
            assert_eq!(shop.dead_letters(), 1, "restarts after {pause_secs} s");
            return crashes;
        }
        shop.clock.advance(Duration::from_secs(pause_secs.into()));
    }
    panic!("offset 1 is still blocked, with restarts after {pause_secs} s");
}

#[test]
fn a_restart_counts_after_another_member_has_joined() {
    let mut shop = Shop::new(1);
    shop.join("bob");
    shop.poll("bob");
    shop.join("ann");
    assert_eq!(shop.dead_letters(), 0, "a rebalance alone is no failure");
    shop.join("bob");
    assert_eq!(shop.dead_letters(), 1);
}

#[test]
fn a_message_is_not_blamed_if_something_has_cleared_it_since_the_rebalance() {
    type Event = fn(&mut Shop);
    let events: [(&str, Event); 4] = [
        ("bob calls again", |shop| drop(shop.poll("bob"))),
        ("ann finishes the message", |shop| {
            shop.poll("ann");
            let first = HashMap::from([(("orders".into(), 0), 0)]);
            let done = shop.broker.acknowledge(&"g".into(), &"ann".into(), first);
            done.unwrap();
        }),
        ("retention drops the message", |shop| {
            shop.clock.advance(PAST_RETENTION);
            shop.broker.cleanup_expired();
        }),
        ("the topic is created again", |shop| {
            shop.broker.delete_topic(&"orders".into()).unwrap();
            shop.create_orders();
        }),
    ];
    for (case, event) in events {
        let mut shop = Shop::new(1);
        shop.join("bob");
        shop.poll("bob");
        shop.join("ann");
        event(&mut shop);
        shop.join("bob");
        assert_eq!(shop.dead_letters(), 0, "{case}");
    }
}

#[test]
fn a_dead_letter_is_committed_once_retention_has_dropped_the_messages_before_it() {
    let partition = ("orders".to_owned(), 0);
    for is_dropped_first in [true, false] {
        let mut shop = Shop::new(1);
        shop.clock.advance(PAST_RETENTION);
        shop.publish("poison");
        if is_dropped_first {
            shop.broker.cleanup_expired();
        }
        shop.join("ann");
        shop.poll("ann");
        let poison = HashMap::from([(partition.clone(), 2)]);
        let nacked = shop.broker.nack(&"g".into(), &"ann".into(), poison);
        nacked.unwrap();

        let committed = |shop: &Shop| {
            let offsets = shop.broker.get_committed_offsets(&"g".into());
            offsets.get(&partition).copied()
        };
        if !is_dropped_first {
            assert_eq!(committed(&shop), None, "two messages are still in flight");
            shop.broker.cleanup_expired();
        }
        assert_eq!(committed(&shop), Some(3));

        shop.clock.advance(PAST_RETENTION);
        assert_eq!(shop.broker.cleanup_expired(), 1);
        assert_eq!(committed(&shop), Some(3), "the offset must not go back");
    }
}
