//! One side of a comparison in `progress`: it makes each call, and shows what the scene compares.
//!
//! The `show_` methods add results to a `View`, which must be equal on both sides. The `note_`
//! methods update what the test knows about the groups.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use testbed::{Side, View};

use super::brokers::{
    Answer, Broker, Consumer, Delivered, Offsets, Place, Producer, Report, Target, offsets_of,
    text_of,
};
use super::model::client::UNREACHED_ATTEMPTS;
use super::random_calls::{ALL, Call, PLACES};
use super::reading::Reading;
use super::scene::{Essential, Scene};
use super::{message, reasons, topic};
use crate::{DeliverySemantics, Message, Offset, TopicConfig};

/// Topic u overrides the broker's retention.
const RETENTION_OF_U_MS: u64 = 1_900;

type Group = &'static str;

pub(super) struct World {
    pub(super) broker: Box<dyn Broker>,
    /// The error of the latest call, if that was a refused report or seek.
    pub(super) refusal: Option<&'static str>,
    scene: Scene,
    start: Instant,
    producer: Producer,
    /// The end of each topic's partitions, if only `publish` has filled them.
    ends: BTreeMap<String, Offset>,
    readings: BTreeMap<(Group, Place), Reading>,
    generations: BTreeMap<Group, u64>,
    /// The committed offsets after the previous call.
    committed: BTreeMap<(Group, Place), Offset>,
    /// For each group, the latest call that could move its positions, other than a poll. It
    /// determines which rule a failure quotes.
    last_moves: BTreeMap<Group, Call>,
}

impl Side<Call> for World {
    fn apply(&mut self, call: &Call, view: &mut View) {
        // A report or a seek counts only if it succeeds, so `note_answer` notes those.
        if !matches!(call, Call::Report { .. } | Call::Seek { .. }) {
            self.note_move(call);
        }
        self.refusal = None;

        match *call {
            Call::Publish { topic, each } => self.show_publish(topic, each, view),
            Call::PublishId { topic, id } => self.show_publish_id(topic, id, view),
            Call::Poll { by, max } => self.show_poll(by, max, view),
            Call::Report {
                by,
                call: report,
                ref offsets,
            } => {
                let answer = self.report(by, report, offsets);
                self.note_answer(call, answer);
                let places: Vec<Place> = offsets.iter().map(|(place, _)| *place).collect();
                self.show_answer(call, by, &places, answer, view);
            }
            Call::Seek { by, place, to } => {
                let answer = self.seek(by, place, to);
                self.note_answer(call, answer);
                self.show_answer(call, by, &[place], answer, view);
            }
            Call::Join(by) => self.join(by),
            Call::Leave(by) => _ = self.broker.leave(by),
            Call::Rebalance { group } => _ = self.broker.rebalance(group),
            Call::Pass { ms } => self.broker.pass(Duration::from_millis(ms)),
            Call::PassAndPoll { ms, silent } => self.pass_and_poll(ms, silent, view),
            Call::WorkFor { ms } => {
                for topic in ["t", "u", "v"] {
                    self.publish(topic, 1);
                }
                self.pass_and_poll(ms, None, view);
            }
            Call::PassAndJoin { ms } => {
                self.broker.pass(Duration::from_millis(ms));
                self.join_all();
            }
            Call::CleanUp => self.show_cleanup(view),
            Call::ReadDeadLetters { topic } => self.show_dead_letters(topic, view),
        }

        self.follow_generations();
        if self.scene.essential.is_some() || self.scene.compares_committed {
            for &group in self.scene.groups() {
                let rule = reasons::for_committed(
                    call,
                    self.refusal.is_some(),
                    self.scene.semantics_of(group),
                );
                self.show_committed(group, rule, view);
            }
        }
    }
}

impl World {
    pub(super) fn new(mut broker: Box<dyn Broker>, scene: Scene) -> Self {
        let topic_u = TopicConfig {
            retention_ms: Some(RETENTION_OF_U_MS),
            ..topic("u", 1)
        };
        for topic in [topic("t", 2), topic_u, topic("v", 1)] {
            let _ = broker.create(topic);
        }
        let producer = Producer::new(&mut *broker, &[2]);

        let mut world = Self {
            broker,
            refusal: None,
            scene,
            start: Instant::now(),
            producer,
            ends: BTreeMap::new(),
            readings: BTreeMap::new(),
            generations: BTreeMap::new(),
            committed: BTreeMap::new(),
            last_moves: BTreeMap::new(),
        };
        world.join_all();
        world.follow_generations();
        world
    }

    /// Whether correct brokers may differ in what the call does.
    pub(super) fn leaves_open(&self, call: &Call) -> bool {
        let config = &self.scene.config;
        let has_dead_letters = (1..UNREACHED_ATTEMPTS).contains(&config.max_delivery_attempts);
        match call {
            Call::Report { by, call, offsets } => offsets.iter().any(|&(place, offset)| {
                let reading = self.reading(by.group, place);
                if *call == Report::Acknowledge && has_dead_letters {
                    return reading.may_be_dead_letter(offset);
                }
                reading.leaves_open(*call, offset, self.broker.committed_at(by.group, place))
            }),
            // A committed message that is read again may or may not time out.
            Call::PassAndPoll { .. } | Call::WorkFor { .. } => {
                self.readings.values().any(Reading::rereads_committed)
            }
            Call::Join(by) => self.may_fail_by_joining(*by),
            Call::PassAndJoin { ms } if *ms < config.session_timeout_ms => {
                let mut consumers = self.scene.consumers().into_iter();
                consumers.any(|by| self.may_fail_by_joining(by))
            }
            _ => false,
        }
    }

    /// Whether the consumer may have messages in flight, in a scene where their failures matter.
    fn may_fail_by_joining(&self, by: Consumer) -> bool {
        let has_in_flight = |place| {
            let committed = self.broker.committed_at(by.group, place);
            self.broker.owns(by, place) && self.reading(by.group, place).position > committed
        };
        self.scene.is_about_dead_letters() && PLACES.into_iter().any(has_in_flight)
    }

    fn reading(&self, group: Group, place: Place) -> Reading {
        self.readings
            .get(&(group, place))
            .copied()
            .unwrap_or_default()
    }

    fn reading_mut(&mut self, group: Group, place: Place) -> &mut Reading {
        self.readings.entry((group, place)).or_default()
    }

    /// Restarts the readings of each group that has begun a new generation.
    fn follow_generations(&mut self) {
        for &group in self.scene.groups() {
            // In a solo scene, only `join` begins a generation, and it forgets the old number.
            let generation = if self.scene.is_solo {
                0
            } else {
                self.broker.generation(group).unwrap_or(0)
            };
            if self.generations.insert(group, generation) == Some(generation) {
                continue;
            }
            let committed = self.broker.committed(group, &PLACES);
            for (place, committed) in PLACES.into_iter().zip(committed) {
                self.reading_mut(group, place).note_generation(committed);
            }

            // Unless a member calls again, a broker may blame its later death on the messages that
            // this rebalance took from it.
            if self.scene.is_about_dead_letters() {
                for by in self
                    .scene
                    .consumers()
                    .into_iter()
                    .filter(|by| by.group == group)
                {
                    let _ = self.broker.poll(by, 0);
                }
            }
        }
    }

    fn note_answer(&mut self, call: &Call, answer: Answer) {
        self.refusal = answer.err();
        if answer.is_ok() {
            self.note_move(call);
        }
    }

    fn note_move(&mut self, call: &Call) {
        let groups = match call {
            Call::Report { by, call, .. } if *call == Report::Nack => vec![by.group],
            Call::Seek { by, .. } | Call::Join(by) | Call::Leave(by) => vec![by.group],
            Call::Rebalance { group } => vec![*group],
            Call::PassAndPoll { .. } | Call::WorkFor { .. } | Call::CleanUp => {
                self.scene.groups().to_vec()
            }
            _ => Vec::new(),
        };
        for group in groups {
            self.last_moves.insert(group, call.clone());
        }
    }

    fn join(&mut self, by: Consumer) {
        let topics: &[&str] = match by.name {
            "ann" => &["t", "v"],
            _ => &["u"],
        };
        let semantics = self.scene.semantics_of(by.group);
        let _ = self.broker.join(by, topics, semantics);
        self.generations.remove(by.group);
    }

    fn join_all(&mut self) {
        for by in self.scene.consumers() {
            self.join(by);
        }
    }

    pub(super) fn publish(&mut self, topic: &str, each: usize) -> Vec<Answer<Offset>> {
        let partitions = if topic == "t" { 2 } else { 1 };
        *self.ends.entry(topic.to_owned()).or_default() += each as Offset;
        self.producer
            .publish(&mut *self.broker, topic, partitions, each)
    }

    fn report(&mut self, by: Consumer, report: Report, offsets: &Offsets) -> Answer {
        let answer = self.broker.report(by, report, offsets);
        self.follow_generations();
        if answer.is_ok() && report == Report::Nack {
            for &(place, offset) in offsets {
                // A broker that accepts the nack of a committed message need not deliver it again.
                if offset >= self.broker.committed_at(by.group, place) {
                    self.reading_mut(by.group, place).note_nack(offset);
                }
            }
        }
        answer
    }

    fn seek(&mut self, by: Consumer, place: Place, to: Target) -> Answer {
        let answer = self.broker.seek(by, place, to);
        self.follow_generations();
        if answer.is_ok() {
            let offset = match to {
                Target::Offset(offset) => offset,
                Target::Beginning => 0,
                Target::End => self.ends.get(place.topic()).copied().unwrap_or(0),
            };
            let committed = self.broker.committed_at(by.group, place);
            self.reading_mut(by.group, place)
                .note_seek(offset, committed);
        }
        answer
    }

    fn pass_and_poll(&mut self, ms: u64, silent: Option<Consumer>, view: &mut View) {
        self.broker.pass(Duration::from_millis(ms));
        for by in self
            .scene
            .consumers()
            .into_iter()
            .filter(|by| Some(*by) != silent)
        {
            self.show_poll(by, ALL, view);
        }
    }

    fn show_publish(&mut self, topic: &str, each: usize, view: &mut View) {
        let offsets = self.publish(topic, each);
        if self.scene.compares_stored {
            view.equal(
                "the list of offsets that publish() returns",
                offsets,
                "A partition numbers its messages 0, 1, 2 and so on. It never reuses an offset, \
                 even after a cleanup. (1.4, 1.12)",
            );
        }
    }

    fn show_publish_id(&mut self, topic: &str, id: u8, view: &mut View) {
        let message = Message {
            timestamp: self.start,
            ..message(&format!("id {id}"))
        };
        let stored = self.broker.publish(topic, message);
        if self.scene.compares_stored {
            view.equal(
                "the offset that publish() returns",
                stored.map(|(_, offset)| offset),
                "Publishing an id again returns the offset of the first copy. Once a cleanup has \
                 dropped that copy, the message gets a new offset. (1.4, 1.12)",
            );
        }
    }

    fn show_poll(&mut self, by: Consumer, max: usize, view: &mut View) {
        let polled = if max == ALL && self.scene.essential.is_none() {
            self.broker.drain(by)
        } else {
            self.broker.poll(by, max)
        };
        self.follow_generations();

        for place in PLACES {
            let offsets = place.offsets_in(polled.as_deref().unwrap_or_default());
            if self.scene.essential == Some(Essential::Order) {
                self.check_order(by, place, &offsets, view);
            }
            for offset in offsets {
                self.reading_mut(by.group, place).note_delivery(offset);
            }
        }

        let shown = polled.map_or_else(str::to_owned, |polled| offsets_of(&polled));
        let rule = reasons::for_poll(
            self.last_moves.get(by.group),
            self.scene.semantics_of(by.group),
        );
        let rule = self.scene.dead_letters.unwrap_or(rule);
        view.text(format!("the result of poll() by {by:?}"), shown, rule);
    }

    fn check_order(&self, by: Consumer, place: Place, offsets: &[Offset], view: &mut View) {
        let Some(&first) = offsets.first() else {
            return;
        };
        let is_consecutive = offsets.windows(2).all(|pair| pair[1] == pair[0] + 1);
        view.holds(
            format!("the poll by {by:?} delivers {place:?} in order, and leaves out no message"),
            is_consecutive && first <= self.reading(by.group, place).max_next,
            "Each partition must be delivered in order, without gaps. After a nack, the nacked \
             message is delivered again before any later one. (1.5)",
        );
    }

    /// Shows the result of a report or a seek. If several errors may apply, all count as equal.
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
        let is_owner =
            self.scene.is_solo || places.iter().all(|place| self.broker.owns(by, *place));
        let shown = match answer {
            Err(_) if places.len() > 1 || !is_owner => "refused".to_owned(),
            answer => text_of(answer),
        };
        let rule = reasons::for_answer(call, is_owner, answer);
        view.text("the result of the last call", shown, rule);
    }

    fn show_committed(&mut self, group: Group, rule: &'static str, view: &mut View) {
        let offsets = self.broker.committed(group, &PLACES);
        for (place, committed) in PLACES.into_iter().zip(offsets) {
            let name = format!("the committed offset of {place:?} in {group}");
            let previous = self.committed.insert((group, place), committed);
            match self.scene.essential {
                Some(Essential::NeverBack) => view.holds(
                    format!("{name} does not go back"),
                    committed >= previous.unwrap_or(0),
                    "The committed offset must never decrease, or finished work would be repeated. \
                     (1.8)",
                ),
                Some(Essential::NeverAhead) => view.holds(
                    format!("{name} covers only what was delivered"),
                    committed <= self.reading(group, place).delivered_end,
                    "The committed offset must never move past a message that has not been \
                     delivered, or that message would be lost. (1.8)",
                ),
                Some(Essential::Order) | None => {}
            }
            if self.scene.compares_committed {
                view.equal(name, committed, rule);
            }
        }
    }

    fn show_cleanup(&mut self, view: &mut View) {
        let dropped = self.broker.clean_up();
        if self.scene.compares_stored {
            view.equal(
                "the result of cleanup_expired()",
                dropped,
                "`cleanup_expired` drops and counts the messages that are older than \
                 `retention_ms`, here 1,900 for topic u and 500 for the other topics. (1.12)",
            );
        }
    }

    fn show_dead_letters(&mut self, topic: &str, view: &mut View) {
        let reader = Consumer {
            name: "reader",
            group: "readers",
        };
        let name = format!("{topic}.dlq");
        let semantics = DeliverySemantics::AtLeastOnce;
        let mut letters = Vec::new();
        if self.broker.join(reader, &[&name], semantics).is_ok() {
            let polled = self.broker.drain(reader).unwrap_or_default();
            letters.extend(polled.iter().map(describe_dead_letter));
            let _ = self.broker.leave(reader);
        }

        letters.sort_unstable();
        let shown = if letters.is_empty() {
            "nothing".to_owned()
        } else {
            letters.join(", ")
        };
        let rule = self.scene.dead_letters.unwrap_or_default();
        view.text(format!("the list of messages in {name}"), shown, rule);
    }
}

fn describe_dead_letter(letter: &Delivered) -> String {
    let Message { id, headers, .. } = &letter.message;
    let [topic, partition, offset] = ["topic", "partition", "offset"].map(|part| {
        headers
            .get(&format!("dead-letter-{part}"))
            .map_or("?", String::as_str)
    });
    format!("{id} from {topic}:{partition} [{offset}]")
}
