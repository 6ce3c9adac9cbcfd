//! The checks of the broker's guarantees.

use message_broker::{ConsumedMessage, DeliverySemantics};

use super::{Answer, Call, GROUP, Report, World};

impl World<'_> {
    /// Only the owner may settle messages, and its late calls must succeed.
    pub(super) fn check_answer(&self, call: &Call, answer: &Answer) -> Result<(), String> {
        if let Call::Report(ref name, report, partition, offset) = *call {
            let owns = self.partitions_of(name).contains(&partition);
            let next = offset + u64::from(report == Report::Acknowledge);
            let is_late = report != Report::Nack && Some(&next) <= self.committed.get(&partition);
            if answer.is_ok() && !owns {
                return Err(format!(
                    "{call:?} is accepted, expected a refusal: {name} is not the owner (1.7)"
                ));
            }
            if answer.is_err() && owns && is_late {
                return Err(format!(
                    "{call:?} returns {answer:?}, expected `Ok` for a late call (1.8)"
                ));
            }
        }
        Ok(())
    }

    /// A poll stays within its limits, and delivers published messages of the caller's partitions.
    /// With `AtMostOnce`, this also records them as processed.
    pub(super) fn check_poll(
        &mut self,
        name: &str,
        max: usize,
        polled: &[ConsumedMessage],
    ) -> Result<(), String> {
        let count = polled.len();
        let limit = match self.semantics {
            DeliverySemantics::AtMostOnce => max,
            _ => max.min(self.max_unacked_messages),
        };
        if count > limit {
            return Err(format!(
                "{name} gets {count} messages, expected at most {limit} (1.5, 1.10)"
            ));
        }

        for it in polled {
            let place = (it.partition, it.offset);
            let id = &it.message.id;
            self.faults.note(format_args!(
                "at {:?}, {name} gets {id:?} at {place:?}",
                self.now
            ));
            if self
                .stored
                .get(&place)
                .is_none_or(|stored| stored.id != *id)
            {
                return Err(format!(
                    "{name} gets {id:?} at {place:?}, where it was not published (1.14)"
                ));
            }
            if !self.partitions_of(name).contains(&it.partition) {
                return Err(format!(
                    "{name} gets {place:?}, expected only its own partitions (1.6)"
                ));
            }
            if self.semantics == DeliverySemantics::AtMostOnce {
                if self.done.contains(&place) {
                    return Err(format!(
                        "{name} gets {place:?} again, expected at most once (1.14)"
                    ));
                }
                self.process(name, it)?;
            }
        }
        Ok(())
    }

    /// A dead letter counts as acknowledged, so the committed offset must pass it once every
    /// earlier message is committed or dropped.
    pub(super) fn check_dead_letters_are_committed(&mut self) -> Result<(), String> {
        self.read_dead_letters();
        for &(partition, offset) in &self.dead {
            let committed = self.committed.get(&partition).copied().unwrap_or(0);
            let is_dropped = |earlier| self.expired.contains(&(partition, earlier));
            if committed <= offset && (committed..offset).all(is_dropped) {
                return Err(format!(
                    "partition {partition} has committed {committed}, expected it to pass the dead \
                     letter at {offset}, since no message is left before it (1.11, 1.12)"
                ));
            }
        }
        Ok(())
    }

    /// Each failure needs a delivery, so the deliveries limit what the broker may give up on.
    pub fn check_dead_letters(&mut self) -> Result<(), String> {
        self.read_dead_letters();
        let limit = self.max_delivery_attempts;
        for place in &self.dead {
            let deliveries = self.deliveries.get(place).copied().unwrap_or(0);
            if limit == 0 || deliveries < limit {
                return Err(format!(
                    "{place:?} is a dead letter after {deliveries} deliveries, although \
                     max_delivery_attempts is {limit} (1.11)"
                ));
            }
        }
        Ok(())
    }

    /// Each partition has one owner, and its committed offset advances only over finished work.
    pub(super) fn check_group(&mut self) -> Result<(), String> {
        let mut owned: Vec<_> = self
            .names
            .iter()
            .flat_map(|name| self.partitions_of(name))
            .collect();
        owned.sort_unstable();
        if !owned.is_empty() && !owned.iter().copied().eq(0..self.partitions) {
            return Err(format!(
                "the members own the partitions {owned:?}, expected each once (1.6)"
            ));
        }

        for ((_, partition), next) in self.broker.get_committed_offsets(&GROUP.into()) {
            let before = self.committed.insert(partition, next).unwrap_or(0);
            if next < before {
                return Err(format!(
                    "partition {partition} has committed {next}, expected at least {before} (1.8)"
                ));
            }
            if let Some(open) = self.first_unfinished((partition, before)..(partition, next)) {
                return Err(format!(
                    "partition {partition} has committed {next}, although {open:?} is neither \
                     processed nor a dead letter (1.8, 1.14)"
                ));
            }
        }
        Ok(())
    }
}
