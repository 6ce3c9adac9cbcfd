//! Criterion "flow control": how many messages a poll delivers, and of which partitions.

use std::collections::BTreeMap;
use std::fmt;
use std::time::Duration;

use testbed::strategy::{BoxedStrategy, Strategy, prop_oneof, select, vec};
use testbed::{MANY, Side, View};

use super::Call::{Cleanup, Commit, Join, Nack, Poll, Publish, Rebalance, Seek};
use super::brokers::{Broker, Consumer, Delivered, Place, Producer, Report, compare};
use super::{Bench, config, id, topic};
use crate::{BrokerConfig, DeliverySemantics, Offset};

const CONSUMER: Consumer = Consumer {
    name: "ann",
    group: "g",
};
/// Another member of the group, for a topic of its own.
const OTHER: Consumer = Consumer {
    name: "ben",
    group: "g",
};
/// The partitions that `CONSUMER` owns.
const PLACES: [Place; 3] = [Place("t", 0), Place("t", 1), Place("u", 0)];
const ACK_TIMEOUT_MS: u64 = 100;

#[derive(Clone)]
enum Call {
    /// Publishes `each` messages to each partition.
    Publish {
        each: usize,
    },
    Poll {
        max: usize,
    },
    /// Another consumer of the group receives `count` messages.
    OtherPolls {
        count: usize,
    },
    /// Acknowledges `count` messages, one at a time.
    Acknowledge {
        count: usize,
    },
    /// The latest message of a partition fails.
    Nack,
    /// Everything in flight becomes overdue, and the consumer polls.
    TimeOutAndPoll {
        max: usize,
    },
}

impl fmt::Debug for Call {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Call::Publish { each } => write!(f, "{each} x publish() to each partition of ann"),
            Call::Poll { max } => write!(f, "ann: poll({max})"),
            Call::OtherPolls { count } => write!(f, "{count} x publish() for ben, who polls them"),
            Call::Acknowledge { count } => write!(
                f,
                "ann: {count} x acknowledge() of one message, if one is in flight"
            ),
            Call::Nack => f.write_str(
                "ann: nack() of the last message in flight of a partition, if there is one",
            ),
            Call::TimeOutAndPoll { max } => write!(f, "ack_timeout_ms passes; ann: poll({max})"),
        }
    }
}

fn calls() -> BoxedStrategy<Vec<Call>> {
    let max = || select(vec![1, 1, 2, 3, 4, 5, 6, 0, usize::MAX]);
    let call = prop_oneof![
        2 => select(vec![1_usize, 2, 20]).prop_map(|each| Call::Publish { each }),
        6 => max().prop_map(|max| Call::Poll { max }),
        4 => (1..5_usize).prop_map(|count| Call::Acknowledge { count }),
        1 => (1..6_usize).prop_map(|count| Call::OtherPolls { count }),
        1 => select(vec![Call::Nack]),
        1 => max().prop_map(|max| Call::TimeOutAndPoll { max }),
    ];
    vec(call, 1..40)
}

struct World {
    broker: Box<dyn Broker>,
    producer: Producer,
    /// The messages in flight, by partition.
    in_flight: BTreeMap<Place, Vec<Offset>>,
    /// The position of each partition.
    next: BTreeMap<Place, Offset>,
    /// The end offset, which is the same in all partitions.
    end: Offset,
    /// How many polls each partition has waited for.
    waited: BTreeMap<Place, usize>,
}

impl World {
    fn new(mut broker: Box<dyn Broker>) -> Self {
        let _ = broker.create(topic("t", 2));
        let _ = broker.create(topic("u", 1));
        let _ = broker.create(topic("other", 1));
        let producer = Producer::new(&mut *broker, &[2]);
        let semantics = DeliverySemantics::AtLeastOnce;
        let _ = broker.join(CONSUMER, &["t", "u"], semantics);
        let _ = broker.join(OTHER, &["other"], semantics);
        Self {
            broker,
            producer,
            in_flight: BTreeMap::new(),
            next: BTreeMap::new(),
            end: 0,
            waited: BTreeMap::new(),
        }
    }

    fn poll(&mut self, max: usize, view: &mut View) {
        let polled = self.broker.poll(CONSUMER, max);
        let shown = match &polled {
            Ok(polled) => format!("{} messages", polled.len()),
            // At the limit, a poll for no messages may be refused or return none.
            Err("TooManyUnacked") if max == 0 => "0 messages".to_owned(),
            Err(error) => (*error).to_owned(),
        };
        let rule = match &polled {
            Ok(_) => {
                "A poll delivers up to `max_messages` waiting messages, but a consumer may have \
                 only `max_unacked_messages` in flight, here 5. (1.10)"
            }
            Err(_) => {
                "A consumer that already has `max_unacked_messages` in flight, here 5, gets \
                 `TooManyUnacked` from a poll. (1.10)"
            }
        };
        view.text("the result of poll()", shown, rule);

        let polled = polled.unwrap_or_default();
        // A broker may let an empty poll use up the turn of a partition.
        if max == 0 {
            self.waited.clear();
        }
        if !polled.is_empty() {
            self.note_deliveries(&polled);
            self.show_starving(view);
        }
    }

    /// Notes which partitions a poll has served, and which have had to wait.
    fn note_deliveries(&mut self, polled: &[Delivered]) {
        for place in PLACES {
            let offsets = place.offsets_in(polled);
            let next = self.next.entry(place).or_default();
            let waited = self.waited.entry(place).or_default();
            let Some(&last) = offsets.last() else {
                *waited = if *next < self.end { *waited + 1 } else { 0 };
                continue;
            };

            *next = last + 1;
            *waited = 0;
            let in_flight = self.in_flight.entry(place).or_default();
            in_flight.retain(|offset| *offset < offsets[0]);
            in_flight.extend(offsets);
        }
    }

    fn show_starving(&self, view: &mut View) {
        let mut starving = PLACES.to_vec();
        starving.retain(|place| self.waited[place] >= PLACES.len());
        view.equal(
            "the list of partitions whose messages have waited through three polls",
            starving,
            "No partition may starve: if a consumer has three partitions with messages waiting, \
             each must be served within three polls. (1.10)",
        );
    }

    /// Nacks the latest message in flight of a partition.
    fn nack(&mut self) {
        let mut in_flight = self.in_flight.iter_mut();
        if let Some((place, offsets)) = in_flight.find(|(_, offsets)| !offsets.is_empty())
            && let Some(latest) = offsets.pop()
        {
            let failed = [(*place, latest)];
            let _ = self.broker.report(CONSUMER, Report::Nack, &failed);
            self.next.insert(*place, latest);
        }
    }

    /// Waits until all messages in flight are overdue.
    fn time_out(&mut self) {
        self.broker.pass(Duration::from_millis(2 * ACK_TIMEOUT_MS));
        for (place, offsets) in &mut self.in_flight {
            if let Some(oldest) = offsets.first() {
                self.next.insert(*place, *oldest);
            }
            offsets.clear();
        }
        self.waited.clear();
    }

    /// Acknowledges the oldest message in flight of a partition.
    fn acknowledge(&mut self) {
        let mut in_flight = self.in_flight.iter_mut();
        if let Some((place, offsets)) = in_flight.find(|(_, offsets)| !offsets.is_empty()) {
            let done = [(*place, offsets.remove(0))];
            let _ = self.broker.report(CONSUMER, Report::Acknowledge, &done);
        }
    }
}

impl Side<Call> for World {
    fn apply(&mut self, call: &Call, view: &mut View) {
        match *call {
            Call::Publish { each } => {
                self.end += each as Offset;
                for (topic, partitions) in [("t", 2), ("u", 1)] {
                    let broker = &mut *self.broker;
                    self.producer.publish(broker, topic, partitions, each);
                }
            }
            Call::Poll { max } => self.poll(max, view),
            Call::OtherPolls { count } => {
                self.producer.publish(&mut *self.broker, "other", 1, count);
                let _ = self.broker.poll(OTHER, count);
            }
            Call::Acknowledge { count } => (0..count).for_each(|_| self.acknowledge()),
            Call::Nack => self.nack(),
            Call::TimeOutAndPoll { max } => {
                self.time_out();
                self.poll(max, view);
            }
        }
    }
}

#[test]
fn a_poll_delivers_as_many_messages_as_that_of_the_reference() {
    let settings = BrokerConfig {
        max_unacked_messages: 5,
        ack_timeout_ms: ACK_TIMEOUT_MS,
        ..config()
    };
    let name = "flow::a_poll_delivers_as_many_messages_as_that_of_the_reference";
    let setup = "ann owns t:0, t:1 and u:0; ben, in the same group, owns another topic.";
    let runs = 150;
    compare(name, runs, settings, setup, calls, World::new);
}

#[test]
fn a_poll_never_waits() {
    let mut bench = Bench::with(config(), 1, &["c"]);
    bench.run(Publish("t", 3));
    let year = Duration::from_secs(365 * 86_400);
    for (timeout, expected) in [(Duration::ZERO, 3), (year, 0)] {
        let polled = bench.broker.poll(&id("g"), &id("c"), 10, timeout);
        bench.check(
            &format!("the number of messages that a poll with a timeout of {timeout:?} delivers"),
            polled.map_or(0, |polled| polled.len()),
            expected,
            "A poll never waits, whatever its timeout. The first poll delivers the 3 messages, and \
             the second finds none. (1.5)",
        );
    }
}

#[test]
fn messages_that_are_no_longer_in_flight_make_room() {
    for call in [
        Commit("c", &[("t:0", 3)]),
        Nack("c", &[("t:0", 0)]),
        Seek("c", "t:0", 4),
        Join("c", &["t"]),
        Rebalance,
        Cleanup,
    ] {
        let settings = BrokerConfig {
            max_unacked_messages: 3,
            max_delivery_attempts: 1,
            retention_ms: 100,
            ..config()
        };
        let mut bench = Bench::with(settings, 1, &["c"]);
        bench.run(Publish("t", 3));
        bench.run(Poll("c", 10));
        // The three messages in flight expire, so a cleanup would drop only them.
        bench.pass(200);
        bench.run(Publish("t", 9));

        // A seek or a cleanup that does not work is a matter for its own criterion.
        if !bench.attempt_if_implemented(call) {
            continue;
        }
        bench.run(Poll("c", 10));
        bench.check(
            "the number of messages that the last poll delivered",
            bench.polled.len(),
            3,
            "The earlier messages are no longer in flight, so the poll has room for \
             `max_unacked_messages` messages, here 3. (1.10)",
        );
    }
}

#[test]
fn a_poll_has_no_limit_but_the_configured_ones() {
    the_limit_may_be_zero_or_large();
    hundreds_of_partitions_take_turns();
}

fn the_limit_may_be_zero_or_large() {
    for limit in [0, MANY] {
        let settings = BrokerConfig {
            max_unacked_messages: limit,
            ..config()
        };
        let mut bench = Bench::with(settings, 1, &["c"]);
        bench.run(Publish("t", limit + 1));
        bench.attempt(Poll("c", 2 * MANY));
        let rule = format!(
            "A consumer may have up to `max_unacked_messages` messages in flight, here {limit}. At \
             that limit, a poll is refused. (1.10)"
        );
        bench.check(
            "the number of messages that the poll delivered",
            bench.polled.len(),
            limit,
            &rule,
        );
        bench.expect(Poll("c", 1), "TooManyUnacked", &rule);
    }
}

/// Each partition has two messages, and none may deliver its second before all have had a turn.
fn hundreds_of_partitions_take_turns() {
    let mut bench = Bench::with(config(), 300, &["c"]);
    bench.run(Publish("t", 600));
    for _ in 0..300 {
        bench.run(Poll("c", 1));
        bench.check(
            "whether the last poll delivered the first message of a partition",
            bench.polled.first().is_some_and(|it| it.offset == 0),
            true,
            "No partition may starve: each of 300 partitions with messages waiting must be served \
             within 300 polls. (1.10)",
        );
    }
}
