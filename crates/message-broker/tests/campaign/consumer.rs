//! A consumer that follows the handout. It learns only what the answers to its own calls say.

use std::collections::VecDeque;
use std::time::Duration;

use message_broker::{BrokerError, ConsumedMessage, DeliverySemantics};
use testbed::Random;
use testbed::campaign::Fault;

use crate::world::{Call, Report, World};

/// A consumer nacks every message whose id starts with this.
pub const POISON: &str = "poison";
/// A consumer crashes on every message whose id starts with this.
pub const FATAL: &str = "fatal";

/// How a consumer comes back after a message has made it crash.
#[derive(Debug, Clone, Copy)]
pub struct Restart {
    pub steps: u32,
    pub has_new_name: bool,
}

pub struct Consumer {
    name: String,
    restart: Restart,
    /// The steps until it has restarted after a crash that a message has caused.
    downtime: u32,
    is_member: bool,
    /// Delivered, and not yet processed.
    held: VecDeque<ConsumedMessage>,
    /// A stopped consumer resumes at this time, or when the faults end.
    resumes_at: Duration,
    /// The generation in which it has last sought to its stored offsets.
    generation: u64,
}

impl Consumer {
    pub fn new(name: &str, restart: Restart) -> Self {
        Self {
            name: name.to_owned(),
            restart,
            downtime: 0,
            is_member: false,
            held: VecDeque::new(),
            resumes_at: Duration::ZERO,
            generation: 0,
        }
    }

    pub fn step(&mut self, world: &mut World<'_>, random: &mut Random) -> Result<(), String> {
        self.downtime = self.downtime.saturating_sub(1);
        if self.downtime > 0 || !world.is_due(self.resumes_at) {
            return Ok(());
        }
        if self.maybe_crash_or_pause(world) {
            return Ok(());
        }

        let name = self.name.clone();
        if !self.is_member {
            self.held.clear();
            self.is_member = world.call(&Call::Join(name))?.is_ok();
            return Ok(());
        }

        // Of 30 steps, one leaves, one looks ahead, six poll, and the rest work if they can.
        match random.below(30) {
            0 if !world.faults_have_ended => {
                let _ = world.call(&Call::Leave(name))?;
                self.is_member = false;
            }
            1 if !world.faults_have_ended && world.semantics != DeliverySemantics::AtMostOnce => {
                // It settles nothing that it has only looked at, and joins again afterwards.
                world.look_ahead(&name, random);
                self.is_member = false;
            }
            2..8 => self.poll(world, random)?,
            _ if self.held.is_empty() => self.poll(world, random)?,
            _ => self.work(world, random)?,
        }
        Ok(())
    }

    /// Lets the injector stop the consumer here, and returns whether it did.
    fn maybe_crash_or_pause(&mut self, world: &World<'_>) -> bool {
        let step = format!("consumer {}", self.name);
        let Some(fault) = world.faults.at(step, &[Fault::Crash, Fault::Pause]) else {
            return false;
        };
        if fault.fault == Fault::Crash {
            self.is_member = false;
        }
        self.resumes_at = world.end_of(fault);
        true
    }

    fn poll(&mut self, world: &mut World<'_>, random: &mut Random) -> Result<(), String> {
        if world.semantics == DeliverySemantics::ExactlyOnce && self.held.is_empty() {
            world.seek_to_stored_offsets(&self.name, &mut self.generation);
        }
        match world.poll(&self.name, 1 + random.below(4))? {
            Ok(messages) => {
                for new in messages {
                    // A message that is redelivered replaces all later ones of its partition.
                    let keeps = |old: &ConsumedMessage| {
                        old.partition != new.partition || old.offset < new.offset
                    };
                    self.held.retain(keeps);
                    self.held.push_back(new);
                }
            }
            Err(BrokerError::TooManyUnacked) => {}
            Err(_) => self.is_member = false,
        }
        Ok(())
    }

    /// Processes the oldest message that it holds, even if it has lost the partition: it cannot
    /// know.
    fn work(&mut self, world: &mut World<'_>, random: &mut Random) -> Result<(), String> {
        let message = self.held.pop_front().expect("it holds a message");
        let (partition, offset) = (message.partition, message.offset);
        if world.semantics == DeliverySemantics::AtMostOnce {
            return Ok(());
        }

        if message.message.id.starts_with(FATAL) {
            world.faults.note(format_args!(
                "{} crashes on {:?}",
                self.name,
                (partition, offset)
            ));
            self.is_member = false;
            self.downtime = self.restart.steps;
            if self.restart.has_new_name {
                self.name.push('\'');
            }
            return Ok(());
        }

        let is_poison = message.message.id.starts_with(POISON);
        let (report, offset) = match random.below(2) {
            _ if is_poison => (Report::Nack, offset),
            0 => (Report::Acknowledge, offset),
            _ => (Report::Commit, offset + 1),
        };
        if is_poison {
            self.held.retain(|it| it.partition != partition);
        } else {
            world.process(&self.name, &message)?;
            if self.maybe_crash_or_pause(world) {
                return Ok(());
            }
        }

        let call = Call::Report(self.name.clone(), report, partition, offset);
        let answer = world.call(&call)?;
        // After a refused nack, the position may lie behind the failed message, so the consumer
        // joins again.
        if answer.is_err() && is_poison {
            self.is_member = false;
        }
        Ok(())
    }
}
