//! Random calls of consumers whose partitions are known: in each group, ann is the only member for the
//! topics t and v, and ben for u.

use std::collections::BTreeMap;
use std::fmt;
use std::time::{Duration, Instant};

use testbed::strategy::{
    BoxedStrategy, Just, Strategy, one_of, option, prop_oneof, select, subsequence, vec,
};
use testbed::{Side, Step, View};

use super::brokers::{
    Answer, Broker, Consumer, Delivered, Place, Producer, Report, Target, both, offsets_of,
    text_of, with_setup,
};
use super::{message, topic};
use crate::{BrokerConfig, DeliverySemantics, Message, Offset, TopicConfig};

const GROUPS: [&str; 2] = ["g", "h"];
const PLACES: [Place; 4] = [Place("t", 0), Place("t", 1), Place("v", 0), Place("u", 0)];
/// More than any consumer is ever behind.
const ALL: usize = 10_000;

#[derive(Clone)]
pub(super) enum Call {
    /// So many messages for each partition of the topic.
    Publish {
        topic: &'static str,
        each: usize,
    },
    /// One message with one of a few ids.
    PublishId {
        topic: &'static str,
        id: u8,
    },
    Poll {
        by: Consumer,
        max: usize,
    },
    Report {
        by: Consumer,
        call: Report,
        offsets: Vec<(Place, Offset)>,
    },
    Seek {
        by: Consumer,
        place: Place,
        to: Target,
    },
    Join(Consumer),
    Leave(Consumer),
    Rebalance {
        group: &'static str,
    },
    /// Time passes.
    Pass {
        ms: u64,
    },
    /// Time passes, then all consumers poll, except for a silent one.
    PassAndPoll {
        ms: u64,
        silent: Option<Consumer>,
    },
    /// One message for each partition; time passes, then all consumers poll.
    WorkFor {
        ms: u64,
    },
    /// Time passes, then all consumers join again.
    PassAndJoin {
        ms: u64,
    },
    CleanUp,
    /// A group of its own reads the dead letters of the topic.
    ReadDeadLetters {
        topic: &'static str,
    },
}

impl fmt::Debug for Call {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Call::Publish { topic, each } => {
                write!(f, "{each} x publish() to each partition of {topic}")
            }
            Call::PublishId { topic, id } => write!(f, "publish({topic}, id {id})"),
            Call::Poll { by, max } => write!(f, "{by:?}: poll({max})"),
            Call::Report { by, call, offsets } => {
                let offsets = offsets
                    .iter()
                    .map(|(place, at)| format!("{place:?} [{at}]"));
                write!(
                    f,
                    "{by:?}: {call}({})",
                    offsets.collect::<Vec<_>>().join(", ")
                )
            }
            Call::Seek { by, place, to } => write!(f, "{by:?}: {}", to.call_text(*place)),
            Call::Join(by) => write!(f, "{by:?}: join_group()"),
            Call::Leave(by) => write!(f, "{by:?}: leave_group()"),
            Call::Rebalance { group } => write!(f, "rebalance_group({group})"),
            Call::Pass { ms } => write!(f, "{ms} ms pass"),
            Call::PassAndPoll { ms, silent: None } => {
                write!(f, "{ms} ms pass, and all consumers poll")
            }
            Call::PassAndPoll {
                ms,
                silent: Some(by),
            } => write!(f, "{ms} ms pass, and all consumers but {by:?} poll"),
            Call::WorkFor { ms } => write!(
                f,
                "publish() to each partition, {ms} ms pass, and all consumers poll"
            ),
            Call::PassAndJoin { ms } => write!(f, "{ms} ms pass, and all consumers join again"),
            Call::CleanUp => f.write_str("cleanup_expired()"),
            Call::ReadDeadLetters { topic } => write!(f, "another group reads {topic}.dlq"),
        }
    }
}

/// A kind of call, and how often it is drawn.
pub(super) type Weighted = (u32, BoxedStrategy<Call>);

fn consumer() -> BoxedStrategy<Consumer> {
    let ann = Consumer {
        name: "ann",
        group: "g",
    };
    let ben = Consumer {
        name: "ben",
        group: "g",
    };
    let other = Consumer {
        name: "ann",
        group: "h",
    };
    select(vec![ann, ann, ann, ben, ben, other, other])
}

pub(super) fn publish(weight: u32) -> Weighted {
    let each = prop_oneof![40 => 1..4_usize, 5 => Just(5), 1 => Just(66)];
    let topics = select(vec!["t", "t", "u", "v"]);
    let call = (topics, each).prop_map(|(topic, each)| Call::Publish { topic, each });
    (weight, call.boxed())
}

pub(super) fn publish_id(weight: u32) -> Weighted {
    let call = (select(vec!["u", "v"]), 0..3_u8);
    let call = call.prop_map(|(topic, id)| Call::PublishId { topic, id });
    (weight, call.boxed())
}

pub(super) fn poll(weight: u32) -> Weighted {
    let call = (consumer(), select(vec![1, 2, 3, ALL, ALL, 0]));
    // How a poll is shared between several partitions is open, so only ben, who has one, may stop early.
    let call = call.prop_map(|(by, max)| match by.name {
        "ben" => Call::Poll { by, max },
        _ => Call::Poll { by, max: ALL },
    });
    (weight, call.boxed())
}

/// Reports of one or more partitions, mostly by their owner.
pub(super) fn report(weight: u32, call: Report, most_places: usize) -> Weighted {
    let offsets = match call {
        Report::Nack => vec![0, 0, 0, 1, 1, 1, 2, 2, 3, u64::MAX],
        _ => vec![
            0,
            0,
            1,
            1,
            2,
            2,
            3,
            3,
            4,
            5,
            6,
            8,
            1 << 32,
            u64::MAX - 1,
            u64::MAX,
        ],
    };
    let places = subsequence(vec![0_usize, 1, 2], 1..=most_places);
    let drawn = (consumer(), places, vec(select(offsets), 3), 0..12_u8);
    let report = drawn.prop_map(move |(by, places, offsets, stranger)| {
        let places = match (by.name == "ann") == (stranger > 0) {
            true => places,
            false => vec![3],
        };
        let offsets = places.into_iter().zip(offsets);
        let offsets = offsets
            .map(|(place, offset)| (PLACES[place], offset))
            .collect();
        Call::Report { by, call, offsets }
    });
    (weight, report.boxed())
}

pub(super) fn seek(weight: u32) -> Weighted {
    let offset =
        select(vec![0, 1, 2, 3, 3, 4, 5, 6, 7, 1 << 32, u64::MAX]).prop_map(Target::Offset);
    let ends = select(vec![Target::Beginning, Target::End]);
    let to = one_of(vec![(3, offset.boxed()), (1, ends.boxed())]);
    let call = (consumer(), 0..3_usize, to).prop_map(|(by, place, to)| {
        let place = if by.name == "ann" { place } else { 3 };
        let place = PLACES[place];
        Call::Seek { by, place, to }
    });
    (weight, call.boxed())
}

pub(super) fn join(weight: u32) -> Weighted {
    (weight, consumer().prop_map(Call::Join).boxed())
}

pub(super) fn leave(weight: u32) -> Weighted {
    (weight, consumer().prop_map(Call::Leave).boxed())
}

pub(super) fn rebalance(weight: u32) -> Weighted {
    let call = select(vec!["g", "g", "h"]).prop_map(|group| Call::Rebalance { group });
    (weight, call.boxed())
}

/// No sum of these times is a time limit: the exact millisecond is open.
fn time() -> BoxedStrategy<u64> {
    select(vec![40, 40, 80, 120, 200, 360, 3_600_000])
}

pub(super) fn pass(weight: u32) -> Weighted {
    let ms = select(vec![40, 120, 360, 360, 3_600_000, 3_600_000]);
    (weight, ms.prop_map(|ms| Call::Pass { ms }).boxed())
}

pub(super) fn pass_and_poll(weight: u32) -> Weighted {
    let time = select(vec![40, 40, 40, 80, 80, 120, 3_600_000]);
    let call = time.prop_map(|ms| Call::PassAndPoll { ms, silent: None });
    (weight, call.boxed())
}

pub(super) fn work(weight: u32) -> Weighted {
    let call = select(vec![40, 40, 80]).prop_map(|ms| Call::WorkFor { ms });
    (weight, call.boxed())
}

pub(super) fn fall_silent(weight: u32) -> Weighted {
    let call = (time(), option::weighted(0.7, consumer()));
    let call = call.prop_map(|(ms, silent)| Call::PassAndPoll { ms, silent });
    (weight, call.boxed())
}

pub(super) fn pass_and_join(weight: u32) -> Weighted {
    (
        weight,
        time().prop_map(|ms| Call::PassAndJoin { ms }).boxed(),
    )
}

pub(super) fn clean_up(weight: u32) -> Weighted {
    (weight, Just(Call::CleanUp).boxed())
}

pub(super) fn read_dead_letters(weight: u32) -> Weighted {
    let call = select(vec!["t", "u"]).prop_map(|topic| Call::ReadDeadLetters { topic });
    (weight, call.boxed())
}

/// What is compared, with the rules for it.
#[derive(Clone)]
pub(super) struct Scene {
    pub(super) config: BrokerConfig,
    /// Of group g and of group h.
    pub(super) semantics: [DeliverySemantics; 2],
    pub(super) polls: &'static str,
    pub(super) answers: Option<&'static str>,
    pub(super) committed: Option<&'static str>,
    pub(super) stored: Option<&'static str>,
    pub(super) essential: Option<Essential>,
}

impl Scene {
    pub(super) fn new(config: BrokerConfig, polls: &'static str) -> Self {
        Self {
            config,
            semantics: [
                DeliverySemantics::AtLeastOnce,
                DeliverySemantics::ExactlyOnce,
            ],
            polls,
            answers: None,
            committed: None,
            stored: None,
            essential: None,
        }
    }

    fn setup(&self) -> String {
        let config = &self.config;
        format!(
            "ack_timeout_ms is {}, session_timeout_ms {}, max_delivery_attempts {}. Topic t has two partitions, u and \
             v have one. In each of the groups g and h, ann has joined for t and v, and ben for u. `t:0 [3]` is \
             offset 3 of partition 0 of t. The semantics of g and h are {:?}.",
            config.ack_timeout_ms,
            config.session_timeout_ms,
            config.max_delivery_attempts,
            self.semantics
        )
    }
}

/// Makes the same random calls on the submission and on the reference. Where the handout leaves open what a call
/// does, it is left out.
#[track_caller]
pub(super) fn compare(
    name: &str,
    sequences: u32,
    scene: Scene,
    kinds: impl FnOnce() -> Vec<Weighted> + Send + 'static,
) {
    let calls = || vec(one_of(kinds()), 1..40);
    testbed::compare(name, sequences, calls, move |calls: &[Call]| {
        let side = |broker| World::new(broker, scene.clone());
        let (mut reference, mut submission) = both(&scene.config, side);
        let compared = testbed::lockstep_with(calls, |call, expected, found| {
            if !reference.leaves_open(call) {
                reference.apply(call, expected);
                submission.apply(call, found);
            }
            Step::Compare
        });
        with_setup(compared, &scene.setup())
    });
}

/// An essential rule.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Essential {
    /// No message overtakes another one of its partition, and none is left out.
    Order,
    /// The committed offset never goes back.
    NeverBack,
    /// The committed offset never covers a message that was not delivered.
    NeverAhead,
}

/// Looks only at an essential rule, which no other mistake may break.
#[track_caller]
pub(super) fn keeps(
    name: &str,
    sequences: u32,
    config: BrokerConfig,
    rule: Essential,
    kinds: impl FnOnce() -> Vec<Weighted> + Send + 'static,
) {
    let mut scene = Scene {
        essential: Some(rule),
        ..Scene::new(config, "")
    };
    if rule == Essential::NeverBack {
        scene.semantics[1] = DeliverySemantics::AtMostOnce;
    }
    // It can be seen only on a broker that delivers and commits.
    let (_, mut submission) = both(&scene.config, |broker| World::new(broker, scene.clone()));
    let ann = consumers().next().expect("ann is the first");
    submission.publish("v", 3);
    let polled = submission.broker.poll(ann, ALL).unwrap_or_default().len();
    let place = Place("v", 0);
    let done = submission
        .broker
        .report(ann, Report::Acknowledge, &[(place, 2)]);
    let _ = submission.broker.poll(ann, ALL);
    let committed = submission.broker.committed(ann.group, &[place])[0];
    assert!(
        polled > 0 && committed > 0,
        "{} ({}): {polled} messages were delivered, and the committed offset is {committed}, expected 3 for \
         both. A poll must deliver waiting messages, and an acknowledgement must commit them.",
        testbed::no_progress("after three messages, a poll and an acknowledgement of offset 2"),
        text_of(done)
    );
    let calls = || vec(one_of(kinds()), 1..40);
    testbed::compare(name, sequences, calls, move |calls: &[Call]| {
        let side = |broker| World::new(broker, scene.clone());
        let (mut model, _) = both(&scene.config, side);
        let clear = calls.iter().filter(|call| {
            let is_clear = !model.leaves_open(call);
            if is_clear {
                model.apply(call, &mut View::default());
            }
            is_clear
        });
        let clear: Vec<Call> = clear.cloned().collect();
        let (mut reference, mut submission) = both(&scene.config, side);
        with_setup(
            testbed::lockstep_bounds(&clear, &mut reference, &mut submission),
            &scene.setup(),
        )
    });
}

/// What a group has received of a partition since its position was last set by a seek or a new generation.
#[derive(Clone, Copy, Default)]
struct Reading {
    /// Where it began.
    from: Offset,
    /// The position.
    next: Offset,
    /// Up to here messages have been delivered in this generation, or are committed.
    known: Offset,
    /// Messages before this were committed when the reading began.
    repeats: Offset,
}

struct World {
    broker: Box<dyn Broker>,
    scene: Scene,
    start: Instant,
    producer: Producer,
    readings: BTreeMap<(&'static str, Place), Reading>,
    generations: BTreeMap<&'static str, u64>,
    /// For each partition of a group, the greatest offset that may come next, and the one behind the last message that
    /// was ever delivered.
    ahead: BTreeMap<(&'static str, Place), (Offset, Offset)>,
    committed: BTreeMap<&'static str, Vec<Offset>>,
}

impl World {
    fn new(mut broker: Box<dyn Broker>, scene: Scene) -> Self {
        let own = TopicConfig {
            retention_ms: Some(1_900),
            ..topic("u", 1)
        };
        for topic in [topic("t", 2), own, topic("v", 1)] {
            let _ = broker.create(topic);
        }
        let producer = Producer::new(&mut *broker, &[2]);
        let mut world = Self {
            broker,
            scene,
            start: Instant::now(),
            producer,
            readings: BTreeMap::new(),
            generations: BTreeMap::new(),
            ahead: BTreeMap::new(),
            committed: BTreeMap::new(),
        };
        for by in consumers() {
            let _ = world.join(by);
        }
        world.follow_generations();
        world
    }

    fn join(&mut self, by: Consumer) -> Answer {
        let topics: &[&str] = if by.name == "ann" {
            &["t", "v"]
        } else {
            &["u"]
        };
        let semantics = self.scene.semantics[usize::from(by.group == GROUPS[1])];
        self.broker.join(by, topics, semantics)
    }

    fn message(&self, name: &str) -> Message {
        Message {
            timestamp: self.start,
            ..message(name)
        }
    }

    /// Whether the handout leaves open what the call does: reports about messages that went back, that a seek has
    /// skipped, or that may be dead letters.
    fn leaves_open(&self, call: &Call) -> bool {
        let (by, call, offsets) = match call {
            Call::Report { by, call, offsets } => (by, call, offsets),
            // Whether messages time out that are read again, but were committed before.
            Call::PassAndPoll { .. } | Call::WorkFor { .. } => {
                let mut readings = self.readings.values();
                return readings.any(|it| it.from < it.repeats);
            }
            _ => return false,
        };
        offsets.iter().any(|&(place, offset)| {
            let reading = self.readings.get(&(by.group, place)).copied();
            let it = reading.unwrap_or_default();
            let committed = self.broker.committed(by.group, &[place])[0];
            let known = it.known.max(it.next).max(committed);
            let (is_late, is_known) = (offset < committed.min(it.from), offset < known);
            let end = self
                .ahead
                .get(&(by.group, place))
                .map_or(0, |ahead| ahead.1);
            match call {
                // When the position and the committed offset pass a dead letter is open.
                Report::Acknowledge if self.scene.config.max_delivery_attempts > 0 => {
                    offset < end && !(it.from..it.next).contains(&offset)
                }
                Report::Acknowledge => {
                    is_known && !is_late && !(it.from..it.next).contains(&offset)
                }
                Report::Commit => {
                    let is_late = is_late || offset == committed.min(it.from);
                    offset <= known && !is_late && !(it.from..=it.next).contains(&offset)
                }
                Report::Nack => {
                    (it.next..known).contains(&offset) || (it.from..it.repeats).contains(&offset)
                }
            }
        })
    }

    /// A new generation starts at the committed offsets.
    fn follow_generations(&mut self) {
        for group in GROUPS {
            let generation = self.broker.generation(group).unwrap_or(0);
            if self.generations.insert(group, generation) != Some(generation) {
                let committed = self.broker.committed(group, &PLACES);
                for (place, committed) in PLACES.into_iter().zip(committed) {
                    self.start_reading((group, place), committed, committed);
                    let (next, end) = self.ahead.entry((group, place)).or_default();
                    *next = *end;
                }
            }
        }
    }

    fn start_reading(&mut self, of: (&'static str, Place), from: Offset, known: Offset) {
        let repeats = self.broker.committed(of.0, &[of.1])[0];
        let reading = Reading {
            from,
            next: from,
            known,
            repeats,
        };
        self.readings.insert(of, reading);
    }

    fn poll(&mut self, by: Consumer, max: usize) -> Answer<Vec<Delivered>> {
        let polled = self.broker.poll(by, max);
        self.follow_generations();
        for it in polled.iter().flatten() {
            let place = PLACES
                .iter()
                .find(|place| it.topic == place.0 && it.partition == place.1);
            let reading = place.and_then(|place| self.readings.get_mut(&(by.group, *place)));
            if let Some(reading) = reading {
                reading.next = it.offset + 1;
                reading.known = reading.known.max(reading.next);
            }
        }
        polled
    }

    fn show_poll(&mut self, by: Consumer, max: usize, view: &mut View) {
        let polled = self.poll(by, max);
        self.check_order(by, polled.as_deref().unwrap_or_default(), view);
        let shown = polled.map_or_else(str::to_owned, |polled| offsets_of(&polled));
        view.text(
            format!("the result of poll() by {by:?}"),
            shown,
            self.scene.polls,
        );
    }

    fn check_order(&mut self, by: Consumer, polled: &[Delivered], view: &mut View) {
        for place in PLACES {
            let of_it = polled
                .iter()
                .filter(|it| it.topic == place.0 && it.partition == place.1);
            let offsets: Vec<Offset> = of_it.map(|it| it.offset).collect();
            let (Some(&first), Some(&last)) = (offsets.first(), offsets.last()) else {
                continue;
            };
            let (next, end) = self.ahead.entry((by.group, place)).or_default();
            let is_in_order = first <= *next && offsets.windows(2).all(|two| two[1] == two[0] + 1);
            if self.scene.essential == Some(Essential::Order) {
                view.holds(
                    format!(
                        "the poll by {by:?} delivers {place:?} in order, and leaves out no message"
                    ),
                    is_in_order,
                    "Each partition must be delivered in order, without gaps. After a nack, the nacked message \
                     is delivered again before any later one. (1.5)",
                );
            }
            (*next, *end) = (last + 1, (*end).max(last + 1));
        }
    }

    fn check_committed(&mut self, view: &mut View) {
        for group in GROUPS {
            let now = self.broker.committed(group, &PLACES);
            let before = self.committed.insert(group, now.clone());
            let before = before.unwrap_or_else(|| vec![0; PLACES.len()]);
            for ((place, now), before) in PLACES.into_iter().zip(now).zip(before) {
                if self.scene.essential == Some(Essential::NeverBack) {
                    view.holds(
                        format!("the committed offset of {place:?} in {group} does not go back"),
                        now >= before,
                        "The committed offset must never decrease, or finished work would be repeated. (1.8)",
                    );
                } else {
                    let end = self.ahead.get(&(group, place)).map_or(0, |ahead| ahead.1);
                    view.holds(format!(
                            "the committed offset of {place:?} in {group} covers only what was delivered"
                        ),
                        now <= end,
                        "The committed offset must never move past a message that has not been delivered, or \
                         that message would be lost. (1.8)",
                    );
                }
            }
        }
    }

    /// `Ok`, or the name of the error if only one applies.
    fn show_answer(&self, by: Consumer, places: &[Place], answer: Answer, view: &mut View) {
        let Some(rule) = self.scene.answers else {
            return;
        };
        let owned = self.broker.assignment(by).unwrap_or_default();
        let owns = |place: &Place| owned.iter().any(|it| it.0 == place.0 && it.1 == place.1);
        let shown = match answer {
            Err(_) if places.len() > 1 || !places.iter().all(owns) => "refused".to_owned(),
            answer => text_of(answer),
        };
        view.text("the result of the last call", shown, rule);
    }

    fn seek(&mut self, by: Consumer, place: Place, to: Target, view: &mut View) {
        let answer = self.broker.seek(by, place, to);
        self.follow_generations();
        if answer.is_ok() {
            let known = self
                .readings
                .get(&(by.group, place))
                .map_or(0, |it| it.known);
            let from = match to {
                Target::Offset(offset) => offset,
                Target::Beginning => 0,
                Target::End => self
                    .broker
                    .stats()
                    .messages_per_topic
                    .get(place.0)
                    .map_or(0, |count| {
                        count / u64::from(self.broker.partitions(place.0).unwrap_or(1).max(1))
                    }),
            };
            self.start_reading((by.group, place), from, known.max(from));
        }
        self.show_answer(by, &[place], answer, view);
    }

    fn publish(&mut self, topic: &'static str, each: usize) -> Vec<Answer<Offset>> {
        let partitions = if topic == "t" { 2 } else { 1 };
        let broker = &mut *self.broker;
        self.producer.publish(broker, topic, partitions, each)
    }

    fn dead_letters(&mut self, topic: &'static str) -> String {
        let reader = Consumer {
            name: "reader",
            group: "readers",
        };
        let from = format!("{topic}.dlq");
        let semantics = DeliverySemantics::AtLeastOnce;
        if self.broker.join(reader, &[&from], semantics).is_err() {
            return "nothing".to_owned();
        }
        let polled = self
            .broker
            .poll(reader, ALL)
            .unwrap_or_default()
            .into_iter();
        let mut letters: Vec<String> = polled
            .map(|it| {
                let origin = ["topic", "partition", "offset"].map(|part| {
                    let header = it.message.headers.get(&format!("dead-letter-{part}"));
                    header.cloned().unwrap_or_else(|| "?".to_owned())
                });
                let [topic, partition, offset] = origin;
                format!("{} from {topic}:{partition} [{offset}]", it.message.id)
            })
            .collect();
        let _ = self.broker.leave(reader);
        letters.sort_unstable();
        match letters.is_empty() {
            true => "nothing".to_owned(),
            false => letters.join(", "),
        }
    }
}

fn consumers() -> impl Iterator<Item = Consumer> {
    let names = |group| ["ann", "ben"].map(|name| Consumer { name, group });
    GROUPS.into_iter().flat_map(names)
}

impl Side<Call> for World {
    fn apply(&mut self, call: &Call, view: &mut View) {
        match call {
            Call::Publish { topic, each } => {
                let offsets = self.publish(topic, *each);
                if let Some(rule) = self.scene.stored {
                    view.equal("the list of offsets that publish() returns", offsets, rule);
                }
            }
            Call::PublishId { topic, id: number } => {
                let message = self.message(&format!("id {number}"));
                let stored = self.broker.publish(topic, message);
                if let Some(rule) = self.scene.stored {
                    view.equal(
                        "the offset that publish() returns",
                        stored.map(|it| it.1),
                        rule,
                    );
                }
            }
            Call::Poll { by, max } => self.show_poll(*by, *max, view),
            Call::Report { by, call, offsets } => {
                let answer = self.broker.report(*by, *call, offsets);
                self.follow_generations();
                if answer.is_ok() && *call == Report::Nack {
                    for (place, offset) in offsets {
                        if let Some(reading) = self.readings.get_mut(&(by.group, *place)) {
                            reading.next = *offset;
                        }
                        if let Some((next, _)) = self.ahead.get_mut(&(by.group, *place)) {
                            *next = *offset;
                        }
                    }
                }
                let places: Vec<Place> = offsets.iter().map(|(place, _)| *place).collect();
                self.show_answer(*by, &places, answer, view);
            }
            Call::Seek { by, place, to } => self.seek(*by, *place, *to, view),
            Call::Join(by) => {
                let _ = self.join(*by);
            }
            Call::Leave(by) => {
                let _ = self.broker.leave(*by);
            }
            Call::Rebalance { group } => {
                let _ = self.broker.rebalance(group);
            }
            Call::Pass { ms } => self.broker.pass(Duration::from_millis(*ms)),
            Call::PassAndPoll { ms, silent } => {
                self.broker.pass(Duration::from_millis(*ms));
                for by in consumers().filter(|by| Some(*by) != *silent) {
                    self.show_poll(by, ALL, view);
                }
            }
            Call::WorkFor { ms } => {
                for topic in ["t", "u", "v"] {
                    self.publish(topic, 1);
                }
                self.broker.pass(Duration::from_millis(*ms));
                for by in consumers() {
                    self.show_poll(by, ALL, view);
                }
            }
            Call::PassAndJoin { ms } => {
                self.broker.pass(Duration::from_millis(*ms));
                for by in consumers() {
                    let _ = self.join(by);
                }
            }
            Call::CleanUp => {
                let dropped = self.broker.clean_up();
                if let Some(rule) = self.scene.stored {
                    view.equal("the result of cleanup_expired()", dropped, rule);
                }
            }
            Call::ReadDeadLetters { topic } => {
                let letters = self.dead_letters(topic);
                let name = format!("the list of messages in {topic}.dlq");
                view.text(name, letters, self.scene.polls);
            }
        }
        self.follow_generations();
        if matches!(
            self.scene.essential,
            Some(Essential::NeverBack | Essential::NeverAhead)
        ) {
            self.check_committed(view);
        }
        if let Some(rule) = self.scene.committed {
            for group in GROUPS {
                let committed = self.broker.committed(group, &PLACES);
                for (place, committed) in PLACES.iter().zip(committed) {
                    view.equal(
                        format!("the committed offset of {place:?} in {group}"),
                        committed,
                        rule,
                    );
                }
            }
        }
    }
}
