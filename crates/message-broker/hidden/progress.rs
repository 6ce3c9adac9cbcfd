//! Makes random calls on the submission and on the reference, and compares the progress of their groups.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use testbed::strategy::{one_of, vec};
use testbed::{Side, Step, View};

use super::brokers::{
    Answer, Broker, Consumer, Delivered, Place, Producer, Report, Target, both, offsets_of,
    text_of, with_setup,
};
use super::random_calls::{ALL, PLACES};
use super::{message, reasons, topic};
use crate::{BrokerConfig, DeliverySemantics, Message, Offset, TopicConfig};

// Older overlays import these two from here.
pub(super) use super::random_calls::{Call, Weighted};

const GROUPS: [&str; 2] = ["g", "h"];

/// The settings of a comparison, and what it compares besides the results of polls.
#[derive(Clone)]
pub(super) struct Scene {
    pub(super) config: BrokerConfig,
    /// The semantics of group g and of group h.
    pub(super) semantics: [DeliverySemantics; 2],
    /// The rule for dead letters, in a comparison that is about them.
    pub(super) dead_letters: Option<&'static str>,
    /// Compares the results of acknowledgements, commits, nacks and seeks.
    pub(super) compares_answers: bool,
    pub(super) compares_committed: bool,
    /// Compares the results of publishes and cleanups.
    pub(super) compares_stored: bool,
    pub(super) essential: Option<Essential>,
}

impl Scene {
    pub(super) fn new(config: BrokerConfig) -> Self {
        Self {
            config,
            semantics: [
                DeliverySemantics::AtLeastOnce,
                DeliverySemantics::ExactlyOnce,
            ],
            dead_letters: None,
            compares_answers: false,
            compares_committed: false,
            compares_stored: false,
            essential: None,
        }
    }

    fn semantics_of(&self, group: &str) -> DeliverySemantics {
        self.semantics[usize::from(group == GROUPS[1])]
    }

    fn setup(&self) -> String {
        let config = &self.config;
        let heartbeats = match self.dead_letters {
            Some(_) => {
                " After each rebalance, all members call poll(0) to show that they are running."
            }
            None => "",
        };
        format!(
            "ack_timeout_ms is {}, session_timeout_ms {}, max_delivery_attempts {}. Topic t has two partitions, u and \
             v have one. In each of the groups g and h, ann has joined for t and v, and ben for u. `t:0 [3]` is \
             offset 3 of partition 0 of t. The semantics of g and h are {:?}.{heartbeats}",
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
        ..Scene::new(config)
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
    /// For each group, the latest call that could move its positions, other than a poll.
    events: BTreeMap<&'static str, Call>,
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
            events: BTreeMap::new(),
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
        self.broker
            .join(by, topics, self.scene.semantics_of(by.group))
    }

    fn message(&self, name: &str) -> Message {
        Message {
            timestamp: self.start,
            ..message(name)
        }
    }

    /// Whether the handout leaves open what the call does: reports about messages that went back, that a seek has
    /// skipped, or that may be dead letters, and joins that may count as a failure.
    fn leaves_open(&self, call: &Call) -> bool {
        let (by, call, offsets) = match call {
            Call::Report { by, call, offsets } => (by, call, offsets),
            // Whether messages time out that are read again, but were committed before.
            Call::PassAndPoll { .. } | Call::WorkFor { .. } => {
                let mut readings = self.readings.values();
                return readings.any(|it| it.from < it.repeats);
            }
            Call::Join(by) => return self.may_fail_by_joining(*by),
            Call::PassAndJoin { ms } if *ms < self.scene.config.session_timeout_ms => {
                return consumers().any(|by| self.may_fail_by_joining(by));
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

    /// Whether the consumer may have messages in flight, in a comparison where their failures matter.
    fn may_fail_by_joining(&self, by: Consumer) -> bool {
        let committed = self.broker.committed(by.group, &PLACES);
        let mut places = PLACES.into_iter().zip(committed);
        self.scene.dead_letters.is_some()
            && places.any(|(place, committed)| {
                self.owns(by, place) && self.readings[&(by.group, place)].next > committed
            })
    }

    fn owns(&self, by: Consumer, place: Place) -> bool {
        let owned = self.broker.assignment(by).unwrap_or_default();
        owned.iter().any(|it| it.0 == place.0 && it.1 == place.1)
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
                if self.scene.dead_letters.is_some() {
                    // A broker may blame the death of a member on what this rebalance took from it, unless it calls again.
                    for by in consumers().filter(|by| by.group == group) {
                        let _ = self.broker.poll(by, 0);
                    }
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
        let rule = reasons::for_poll(self.events.get(by.group), self.scene.semantics_of(by.group));
        let rule = self.scene.dead_letters.unwrap_or(rule);
        view.text(format!("the result of poll() by {by:?}"), shown, rule);
    }

    fn note_event(&mut self, call: &Call) {
        let groups = match call {
            Call::Report {
                by,
                call: Report::Nack,
                ..
            }
            | Call::Seek { by, .. }
            | Call::Join(by)
            | Call::Leave(by) => vec![by.group],
            Call::Rebalance { group } => vec![*group],
            Call::PassAndPoll { .. } | Call::WorkFor { .. } | Call::CleanUp => GROUPS.to_vec(),
            _ => Vec::new(),
        };
        for group in groups {
            self.events.insert(group, call.clone());
        }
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
    fn show_answer(
        &self,
        call: &Call,
        by: Consumer,
        places: &[Place],
        answer: Answer,
        view: &mut View,
    ) {
        if !self.scene.compares_answers {
            return;
        }
        let is_owner = places.iter().all(|place| self.owns(by, *place));
        let shown = match answer {
            Err(_) if places.len() > 1 || !is_owner => "refused".to_owned(),
            answer => text_of(answer),
        };
        let rule = reasons::for_answer(call, is_owner, answer);
        view.text("the result of the last call", shown, rule);
    }

    fn seek(&mut self, by: Consumer, place: Place, to: Target) -> Answer {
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
        answer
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
        self.note_event(call);
        let mut is_refused = false;
        match call {
            Call::Publish { topic, each } => {
                let offsets = self.publish(topic, *each);
                if self.scene.compares_stored {
                    let rule = "A partition numbers its messages 0, 1, 2 and so on. It never reuses an offset, even after a \
                                cleanup. (1.4, 1.12)";
                    view.equal("the list of offsets that publish() returns", offsets, rule);
                }
            }
            Call::PublishId { topic, id: number } => {
                let message = self.message(&format!("id {number}"));
                let stored = self.broker.publish(topic, message);
                if self.scene.compares_stored {
                    view.equal(
                        "the offset that publish() returns",
                        stored.map(|it| it.1),
                        "Publishing an id again returns the offset of the first copy. Once a cleanup has dropped that \
                         copy, the message gets a new offset. (1.4, 1.12)",
                    );
                }
            }
            Call::Poll { by, max } => self.show_poll(*by, *max, view),
            Call::Report {
                by,
                call: report,
                offsets,
            } => {
                let answer = self.broker.report(*by, *report, offsets);
                is_refused = answer.is_err();
                self.follow_generations();
                if answer.is_ok() && *report == Report::Nack {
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
                self.show_answer(call, *by, &places, answer, view);
            }
            Call::Seek { by, place, to } => {
                let answer = self.seek(*by, *place, *to);
                self.show_answer(call, *by, &[*place], answer, view);
            }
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
                if self.scene.compares_stored {
                    let rule = "`cleanup_expired` drops and counts the messages that are older than `retention_ms`, here \
                                1,900 for topic u and 500 for the other topics. (1.12)";
                    view.equal("the result of cleanup_expired()", dropped, rule);
                }
            }
            Call::ReadDeadLetters { topic } => {
                let letters = self.dead_letters(topic);
                let name = format!("the list of messages in {topic}.dlq");
                view.text(name, letters, self.scene.dead_letters.unwrap_or_default());
            }
        }
        self.follow_generations();
        if matches!(
            self.scene.essential,
            Some(Essential::NeverBack | Essential::NeverAhead)
        ) {
            self.check_committed(view);
        }
        if self.scene.compares_committed {
            for group in GROUPS {
                let rule = reasons::for_committed(call, is_refused, self.scene.semantics_of(group));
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
