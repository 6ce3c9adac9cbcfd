//! The fault-free phases of a history, in which a group must get what the broker still owes it.

use std::collections::BTreeSet;
use std::time::Duration;

use super::clients::{Clients, POLL_TIMEOUT};
use super::rules::{Delivery, Group, Rule};
use super::steps::{Keys, Size};
use super::version::{self, EVERY_MESSAGE, GUARANTEES, SHORT_RETENTION_MS};
use crate::DeliverySemantics::{AtLeastOnce, AtMostOnce};
use crate::TopicId;

/// This many rounds of polls let a broker repeat 40 messages until they are all dead letters.
const MAX_ROUNDS: u32 = 250;
const MAX_EMPTY_ROUNDS: u32 = 4;
/// The member that reads the topics which all others have left.
const STAND_IN: &str = "stand-in";

impl Clients<'_> {
    /// Ends the faults, and lets every group catch up, first with the old messages and then with
    /// some new ones.
    pub fn finish(&mut self) -> Result<(), String> {
        self.run
            .step("from now on, the members acknowledge all that they poll");
        (0..self.groups.len()).try_for_each(|group| self.prepare_drain(group))?;
        self.pass_timeout();
        (0..self.groups.len()).try_for_each(|group| self.drain(group))?;

        let settings = self.settings;
        for topic in &settings.topics {
            self.publish(topic, 6, Keys::Distinct, Size::Small)?;
        }
        (0..self.groups.len()).try_for_each(|group| self.drain(group))
    }

    /// Lets one group catch up in the middle of a history.
    pub fn catch_up(&mut self, group: usize) -> Result<(), String> {
        self.run
            .step(format!("{} catches up", self.groups[group].name));
        self.prepare_drain(group)?;
        if !self.groups[group]
            .members
            .values()
            .all(|it| it.held.is_empty())
        {
            self.pass_timeout();
        }
        self.drain(group)
    }

    fn pass_timeout(&self) {
        if let Some(millis) = self.redelivery_wait_ms() {
            self.pass(millis);
        }
    }

    /// Sees to it that each topic of the group has a reader.
    fn prepare_drain(&mut self, group: usize) -> Result<(), String> {
        let Group {
            topics, members, ..
        } = &self.groups[group];
        let is_read = |topic| members.values().any(|it| it.topics.contains(topic));
        if !topics.iter().all(is_read) {
            if members.contains_key(STAND_IN) {
                self.leave(group, STAND_IN)?;
            }
            self.join(group, STAND_IN, &self.settings.topics)?;
        }
        // With `AtLeastOnce`, the members forget what they hold, unless the timeout is long.
        if !self.can_await_timeout() || self.groups[group].semantics == AtMostOnce {
            self.acknowledge_all(group);
        }
        Ok(())
    }

    /// Returns whether retention cannot have removed a message yet.
    fn is_kept(&self, number: usize) -> bool {
        self.time.now() < self.sent[number].expiry
    }

    fn first_kept(&self, numbers: &BTreeSet<usize>) -> Option<usize> {
        numbers.iter().copied().find(|it| self.is_kept(*it))
    }

    /// Lets the members poll for as long as that brings news, and then looks for lost messages.
    fn drain(&mut self, group: usize) -> Result<(), String> {
        let mut seen = BTreeSet::new();
        // The rounds of polls since the last new message.
        let mut rounds = 0;
        // The rounds without a delivery since the last new or acknowledged message.
        let mut empty_rounds = 0;
        while rounds < MAX_ROUNDS && empty_rounds < MAX_EMPTY_ROUNDS {
            let Group {
                missing,
                unacknowledged,
                ..
            } = &self.groups[group];
            if self
                .first_kept(missing)
                .or(self.first_kept(unacknowledged))
                .is_none()
            {
                return Ok(());
            }
            // A poll for one message is quick, and fits under any limit.
            let limit = self.settings.config.max_unacked_messages;
            let max = if rounds == 0 { limit.min(30) } else { 1 };
            rounds += 1;
            let mut is_empty = true;
            for member in self.members(group) {
                let mut polled = self.poll(group, member, max)?;
                is_empty &= polled.is_empty();
                for delivery in &polled {
                    if seen.insert(delivery.number) {
                        rounds = 0;
                        empty_rounds = 0;
                    }
                }
                if !self.groups[group].is_careful {
                    self.hold_back(group, &mut polled, &seen);
                    self.acknowledge(group, member, &polled, false);
                }
                if !polled.is_empty() {
                    empty_rounds = 0;
                }
            }
            if is_empty {
                empty_rounds += 1;
                self.pass_timeout();
            }
        }
        self.check_nothing_lost(group)
    }

    /// Removes the deliveries whose acknowledgement would cover an earlier message that has yet to
    /// come again, and so would hide its loss.
    fn hold_back(&mut self, group: usize, polled: &mut Vec<Delivery>, seen: &BTreeSet<usize>) {
        if self.rule != Rule::AtLeastOnce || self.groups[group].semantics != AtLeastOnce {
            return;
        }
        if polled.iter().any(|it| self.overtakes(group, it, seen)) {
            self.waive_dead_letters(group);
            polled.retain(|it| !self.overtakes(group, it, seen));
        }
    }

    fn overtakes(&self, group: usize, delivery: &Delivery, seen: &BTreeSet<usize>) -> bool {
        let group = &self.groups[group];
        let mut earlier = group.members[delivery.member].held.range(..delivery.number);
        earlier.any(|(number, held)| {
            !seen.contains(number)
                && held.partition == delivery.partition
                && group.unacknowledged.contains(number)
                && self.is_kept(*number)
        })
    }

    fn check_nothing_lost(&mut self, group: usize) -> Result<(), String> {
        let Group {
            name, semantics, ..
        } = self.groups[group];
        if matches!(self.rule, Rule::EveryMessage | Rule::ExactlyOnce)
            && (semantics != AtMostOnce || version::AT_MOST_ONCE_GETS_ALL)
            && let Some(lost) = self.first_kept(&self.groups[group].missing)
        {
            return Err(format!(
                "{name} never got message {lost}, but each group must get every message of its \
                 topics ({EVERY_MESSAGE})"
            ));
        }
        if self.rule == Rule::AtLeastOnce && semantics == AtLeastOnce {
            self.waive_dead_letters(group);
            if let Some(lost) = self.first_kept(&self.groups[group].unacknowledged) {
                return Err(format!(
                    "message {lost} never came again in {name}, where {}. `AtLeastOnce` must \
                     repeat it until a member that got it acknowledges it ({GUARANTEES})",
                    self.groups[group].describe_latest(lost)
                ));
            }
        }
        Ok(())
    }

    /// Returns the topics to which the broker may have moved messages.
    fn dead_letter_topics(&mut self) -> Vec<TopicId> {
        if let Some(suffix) = version::DEAD_LETTER_SUFFIX {
            return self
                .created
                .iter()
                .map(|it| format!("{it}{suffix}"))
                .collect();
        }
        let mut topics = self
            .if_written("list", |it| it.list_topics())
            .unwrap_or_default();
        topics.retain(|it| !self.created.contains(it));
        topics
    }

    /// Stops expecting the messages that the broker has moved to topics of its own.
    fn waive_dead_letters(&mut self, group: usize) {
        for topic in self.dead_letter_topics() {
            self.readers += 1;
            let reader = format!("reader {} of dead letters", self.readers);
            let result =
                self.broker
                    .join_group(reader.clone(), reader.clone(), vec![topic], AtMostOnce);
            if result.is_ok() {
                self.read_dead_letters(group, &reader);
            }
        }
    }

    fn read_dead_letters(&mut self, group: usize, reader: &String) {
        // Even with `AtMostOnce`, flow control may apply to this reader.
        for _ in 0..self.sent.len() {
            let result = self.broker.poll(reader, reader, 30, POLL_TIMEOUT);
            let letters = result.unwrap_or_default();
            if letters.is_empty() {
                break;
            }
            for letter in &letters {
                if let Some(number) = self.number_of(&letter.message) {
                    self.groups[group].unacknowledged.remove(&number);
                }
            }
            let offsets = letters
                .into_iter()
                .map(|it| ((it.topic, it.partition), it.offset));
            let _ = self.broker.acknowledge(reader, reader, offsets.collect());
        }

        // Retention may have removed the dead letters already.
        let retention_ms = self.settings.config.retention_ms;
        let age = self.time.now() - self.start;
        if retention_ms == SHORT_RETENTION_MS || age >= Duration::from_millis(retention_ms) {
            self.groups[group].unacknowledged.clear();
        }
    }
}
