//! Criterion "fencing": a consumer that has lost a partition cannot settle messages in it.

use std::collections::BTreeMap;
use std::fmt;
use std::time::Duration;

use testbed::strategy::{BoxedStrategy, Strategy, any, prop_oneof, select, vec};
use testbed::{Side, View};

use super::brokers::{
    Answer, Broker, Consumer, Place, Producer, Report, Target, both, compare, with_setup,
};
use super::driver::{self, Rule};
use super::model::client::if_implemented;
use super::model::rules;
use super::{check_rule, config, topic};
use crate::{DeliverySemantics, Offset};

const NAMES: [&str; 3] = ["ann", "ben", "cat"];
const PLACES: [Place; 5] = [
    Place("t", 0),
    Place("t", 1),
    Place("t", 2),
    Place("u", 0),
    Place("u", 1),
];
const BATCH_SIZE: usize = 3;
const SETUP: &str = "topic t has 3 partitions and u has 2, each with 3 messages. ann has joined; \
    every join is for both topics.";

/// The consumers are members of one group, for all topics.
#[derive(Clone)]
enum Call {
    /// Publishes `BATCH_SIZE` messages to each partition.
    Publish,
    /// Each member polls everything.
    AllPoll,
    /// The owner reports its last message, or an earlier one.
    ByOwner {
        call: Report,
        place: Place,
        /// The distance from the last message.
        earlier: u64,
    },
    /// One of the consumers that do not own the partition reports this offset.
    ByOther {
        /// The index of the caller among those consumers.
        other: usize,
        /// Whether the call also names the partitions that the consumer owns.
        with_own: bool,
        call: Report,
        place: Place,
        offset: Offset,
    },
    /// One of the consumers that do not own the partition seeks.
    SeekByOther {
        other: usize,
        place: Place,
        to: Target,
    },
    /// The owner reports its last message after its session has ended. No other call has noticed
    /// that yet.
    ByDead {
        call: Report,
        place: Place,
    },
    Join(&'static str),
    Leave(&'static str),
    Rebalance,
}

impl fmt::Debug for Call {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let non_owner = |other: &usize, place: &Place| {
            let which = ["first", "second"][*other];
            format!("the {which} of ann, ben and cat that does not own {place:?}")
        };
        match self {
            Call::Publish => write!(f, "{BATCH_SIZE} x publish() to each partition"),
            Call::AllPoll => f.write_str("all members poll everything"),
            Call::ByOwner {
                call,
                place,
                earlier,
            } => {
                write!(
                    f,
                    "the owner: {call}({place:?}) with the last offset minus {earlier}"
                )
            }
            Call::ByOther {
                other,
                with_own,
                call,
                place,
                offset,
            } => {
                let own = if *with_own && *call != Report::Nack {
                    ", and the last offsets of its own partitions"
                } else {
                    ""
                };
                write!(
                    f,
                    "{}: {call}({place:?} [{offset}]{own})",
                    non_owner(other, place)
                )
            }
            Call::SeekByOther { other, place, to } => {
                write!(f, "{}: {}", non_owner(other, place), to.call_text(*place))
            }
            Call::ByDead { call, place } => write!(
                f,
                "session_timeout_ms passes; the last owner: {call}({place:?}); ann: join_group()"
            ),
            Call::Join(name) => write!(f, "{name}: join_group()"),
            Call::Leave(name) => write!(f, "{name}: leave_group()"),
            Call::Rebalance => f.write_str("rebalance_group()"),
        }
    }
}

fn calls() -> BoxedStrategy<Vec<Call>> {
    let name = || select(NAMES.to_vec());
    let place = || select(PLACES.to_vec());
    let report = || select(vec![Report::Acknowledge, Report::Commit, Report::Nack]);
    let ack_or_commit = select(vec![Report::Acknowledge, Report::Commit]);
    let to = prop_oneof![
        (0..4_u64).prop_map(Target::Offset),
        any::<bool>().prop_map(|is_beginning| if is_beginning {
            Target::Beginning
        } else {
            Target::End
        }),
    ];
    let by_owner =
        (ack_or_commit, place(), 0..3_u64).prop_map(|(call, place, earlier)| Call::ByOwner {
            call,
            place,
            earlier,
        });
    let by_other = (0..2_usize, report(), place(), 0..4_u64, any::<bool>()).prop_map(
        |(other, call, place, offset, with_own)| Call::ByOther {
            other,
            with_own,
            call,
            place,
            offset,
        },
    );
    let seek_by_other = (0..2_usize, place(), to)
        .prop_map(|(other, place, to)| Call::SeekByOther { other, place, to });

    let call = prop_oneof![
        2 => select(vec![Call::Publish, Call::Rebalance]),
        4 => select(vec![Call::AllPoll]),
        4 => by_owner,
        4 => by_other,
        1 => (report(), place()).prop_map(|(call, place)| Call::ByDead { call, place }),
        2 => seek_by_other,
        3 => name().prop_map(Call::Join),
        1 => name().prop_map(Call::Leave),
    ];
    vec(call, 1..30)
}

struct World {
    broker: Box<dyn Broker>,
    producer: Producer,
    /// Where each partition ends.
    end: Offset,
    /// The position of each partition that has been polled in this generation.
    next: BTreeMap<Place, Offset>,
}

fn consumer(name: &'static str) -> Consumer {
    Consumer { name, group: "g" }
}

impl World {
    fn new(mut broker: Box<dyn Broker>) -> Self {
        let _ = broker.create(topic("t", 3));
        let _ = broker.create(topic("u", 2));
        let producer = Producer::new(&mut *broker, &[2, 3]);
        let mut world = Self {
            broker,
            producer,
            end: 0,
            next: BTreeMap::new(),
        };
        world.join("ann");
        world.publish();
        world
    }

    fn join(&mut self, name: &'static str) {
        let semantics = DeliverySemantics::AtLeastOnce;
        let _ = self.broker.join(consumer(name), &["t", "u"], semantics);
        self.next.clear();
    }

    fn publish(&mut self) {
        for (topic, partitions) in [("t", 3), ("u", 2)] {
            let broker = &mut *self.broker;
            self.producer.publish(broker, topic, partitions, BATCH_SIZE);
        }
        self.end += BATCH_SIZE as Offset;
    }

    fn owns(&self, name: &'static str, place: Place) -> bool {
        self.broker.owns(consumer(name), place)
    }

    fn owner(&self, place: Place) -> Option<Consumer> {
        NAMES
            .into_iter()
            .map(consumer)
            .find(|by| self.broker.owns(*by, place))
    }

    fn non_owner(&self, other: usize, place: Place) -> Option<Consumer> {
        let mut others = NAMES.into_iter().filter(|name| !self.owns(name, place));
        others.nth(other).map(consumer)
    }

    /// Checks that a call by a non-owner changes nothing.
    fn check_refused(
        &mut self,
        place: Place,
        view: &mut View,
        call: impl FnOnce(&mut dyn Broker) -> Answer,
    ) {
        let before = self.broker.committed_at("g", place);
        let is_refused = call(&mut *self.broker).is_err();
        view.holds(
            "the call is refused",
            is_refused,
            "Only the owner of a partition may acknowledge, commit, nack or seek in it. The broker \
             must refuse any other consumer, including a dead owner. (1.7)",
        );
        view.holds(
            "the committed offset stays as it was",
            self.broker.committed_at("g", place) == before,
            "A call from a consumer that does not own the partition must not change its committed \
             offset. (1.7)",
        );
    }

    fn report_by_owner(&mut self, call: Report, place: Place, earlier: u64, view: &mut View) {
        let Some(owner) = self.owner(place) else {
            return;
        };
        let before = self.broker.committed_at("g", place);
        let delivered = self.next.get(&place).copied();
        let last = delivered.unwrap_or(self.end).saturating_sub(1 + earlier);
        let _ = self.broker.report(owner, call, &[(place, last)]);
        if delivered.is_none() {
            view.equal(
                "whether the committed offset is unchanged",
                self.broker.committed_at("g", place) == before,
                "Messages that were delivered in an earlier generation cannot be acknowledged or \
                 committed until they are delivered again. (1.7)",
            );
        }
    }

    fn report_by_dead_owner(&mut self, call: Report, place: Place, view: &mut View) {
        let by = self.owner(place).unwrap_or(consumer("ann"));
        let last = self.end - 1;
        self.broker
            .pass(Duration::from_millis(2 * config().session_timeout_ms));
        self.check_refused(place, view, |broker| {
            broker.report(by, call, &[(place, last)])
        });
    }

    /// The last offset that the consumer has received in each of its partitions.
    fn last_deliveries(&self, by: Consumer) -> Vec<(Place, Offset)> {
        self.next
            .iter()
            .filter(|(place, _)| self.broker.owns(by, **place))
            .map(|(place, next)| (*place, next - 1))
            .collect()
    }

    /// Lets every consumer poll, and checks who receives each partition and from which offset.
    fn all_poll(&mut self, view: &mut View) {
        let committed = self.broker.committed("g", &PLACES);
        let positions = self.next.clone();
        let mut first: BTreeMap<Place, Offset> = BTreeMap::new();
        let mut only_owners_receive = true;
        for name in NAMES {
            for it in self.broker.drain(consumer(name)).unwrap_or_default() {
                if let Some(place) = PLACES.into_iter().find(|place| place.contains(&it)) {
                    only_owners_receive &= self.owns(name, place);
                    first.entry(place).or_insert(it.offset);
                    self.next.insert(place, it.offset + 1);
                }
            }
        }
        view.holds(
            "each message is delivered to the owner of its partition",
            only_owners_receive,
            "The broker must deliver the messages of a partition only to the member that owns it. \
             (1.7)",
        );

        for (place, committed) in PLACES.into_iter().zip(committed) {
            let first = first.get(&place).copied();
            if self.owner(place).is_none() {
                continue;
            }
            match positions.get(&place) {
                Some(&next) => view.holds(
                    format!("the owner of {place:?} continues at its position"),
                    first.is_none_or(|first| first == next),
                    "A call from a consumer that does not own the partition must not move the \
                     position from which its owner reads. (1.7)",
                ),
                None => view.equal(
                    format!(
                        "the first offset of {place:?} delivered in this generation, minus the \
                         committed offset,"
                    ),
                    i128::from(first.unwrap_or(self.end)) - i128::from(committed),
                    "A new generation must start each partition at its committed offset, with \
                     nothing in flight, even if the owner stays the same. (1.7)",
                ),
            }
        }
    }
}

impl Side<Call> for World {
    fn apply(&mut self, call: &Call, view: &mut View) {
        match *call {
            Call::Publish => self.publish(),
            Call::AllPoll => self.all_poll(view),
            Call::ByOwner {
                call,
                place,
                earlier,
            } => self.report_by_owner(call, place, earlier, view),
            Call::ByOther {
                other,
                with_own,
                call,
                place,
                offset,
            } => {
                let Some(by) = self.non_owner(other, place) else {
                    return;
                };
                let mut offsets = vec![(place, offset)];
                // A nack that is partly applied would move positions, which is not a matter of
                // fencing.
                if with_own && call != Report::Nack {
                    offsets.extend(self.last_deliveries(by));
                    // The foreign partition must not always come first.
                    offsets.sort_unstable();
                }
                self.check_refused(place, view, |broker| broker.report(by, call, &offsets));
            }
            Call::ByDead { call, place } => {
                self.report_by_dead_owner(call, place, view);
                self.join("ann");
            }
            Call::SeekByOther { other, place, to } => {
                if let Some(by) = self.non_owner(other, place) {
                    self.check_refused(place, view, |broker| {
                        if_implemented(|| broker.seek(by, place, to)).unwrap_or(Err("todo!()"))
                    });
                }
            }
            Call::Join(name) => self.join(name),
            Call::Leave(name) => {
                if self.broker.assignment(consumer(name)).is_ok() {
                    let _ = self.broker.leave(consumer(name));
                    self.next.clear();
                }
            }
            Call::Rebalance => {
                let _ = self.broker.rebalance("g");
                self.next.clear();
            }
        }
    }
}

/// Checks only the essential conditions, which are those in `View::holds`.
#[test]
fn who_has_lost_a_partition_settles_nothing_in_it() {
    let name = "fencing::who_has_lost_a_partition_settles_nothing_in_it";
    let runs = 120;
    testbed::compare(name, runs, calls, |calls| {
        let (mut reference, mut submission) = both(&config(), World::new);
        with_setup(
            testbed::lockstep_bounds(calls, &mut reference, &mut submission),
            SETUP,
        )
    });
    check_rule(&rules::ONE_OWNER);
    driver::check(Rule::OneMember, 0..39);
}

/// Also compares everything in `View::equal` with the reference.
#[test]
fn a_new_generation_goes_on_at_what_is_committed() {
    let name = "fencing::a_new_generation_goes_on_at_what_is_committed";
    let runs = 60;
    compare(name, runs, config(), SETUP, calls, World::new);
}
