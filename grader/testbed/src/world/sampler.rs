//! Samples the messages of a run, to find an [endless exchange](crate::report::exchange).
//!
//! A recorded run is sampled throughout. Formatting messages is slow, so any other run is sampled
//! only when its length has doubled, and only if it has far more messages than timers.

use std::sync::atomic::{AtomicU64, Ordering};

use spacetime::failure::{Kind, Record};

use super::host::Pending;
use super::{Envelope, World};
use crate::process::{Effect, NodeId, Process};
use crate::report::exchange::{Exchange, Sample, Shape};
use crate::report::failure::{Broken, Check};
use crate::rerun;

/// The book runs no code of students, so its pages do not download the sampler.
const IS_ENABLED: bool = !cfg!(target_family = "wasm");

const SAMPLE_STEPS: u64 = 512;
/// A run that is not recorded gets its first sample after this many steps.
const FIRST_SAMPLE: u64 = 4_096;
/// With fewer messages than this for each timer, the timers explain the traffic.
const MIN_MESSAGES_PER_TIMER: u64 = 10;
/// The grader hears of an exchange once a test has spent this many steps in exchanges.
const STEPS_BEFORE_WARNING: u64 = 100 * SAMPLE_STEPS;
/// `replay` prints every step, so it ends an exchange after this many steps if messages pile up.
const MAX_REPLAYED_STEPS: u64 = 16_384;
const MAX_REPLAYED_PENDING: usize = 100;

const RULE: &str = "the nodes never stop answering each other";

/// The grader runs each test in a process of its own, so this counts the steps of one test.
static STEPS_IN_EXCHANGES: AtomicU64 = AtomicU64::new(0);

#[derive(Default)]
pub(super) struct Sampler {
    sample: Option<Sample>,
    /// The exchange in the latest complete sample.
    exchange: Option<Exchange>,
    /// The step at which the current sample ends, and another may start.
    next_step: u64,
    /// The step at which the latest sample started.
    sampled_at: u64,
    max_steps: Option<u64>,
    /// Whether the caller delivers the messages, so that the world cannot see which are in flight.
    pub(super) is_steered: bool,
}

impl<P: Process> World<P> {
    /// Makes the run fail if it is caught in an exchange after more than `steps` steps.
    pub(crate) fn limit_exchanges(&mut self, steps: u64) {
        self.sampler.max_steps = Some(steps);
    }

    /// Finishes the current sample and starts the next one, if it is time to. Call it before each
    /// step.
    pub(super) fn advance_sampler(&mut self) -> Check {
        let steps = self.engine.steps;
        if !IS_ENABLED || steps < self.sampler.next_step {
            return Ok(());
        }
        self.sampler.next_step = steps + SAMPLE_STEPS;
        if let Some(sample) = self.sampler.sample.take() {
            self.sampler.exchange = sample.exchange();
        }
        if self.needs_sample() {
            self.sampler.sample = Some(Sample::default());
            self.sampler.sampled_at = steps;
        }
        let Some(exchange) = self.ongoing_exchange() else {
            self.sampler.exchange = None;
            return Ok(());
        };

        // If the test now runs out of time, the grader must not blame the call that it interrupts.
        if STEPS_IN_EXCHANGES.fetch_add(SAMPLE_STEPS, Ordering::Relaxed) == STEPS_BEFORE_WARNING {
            let mut record = Record::new(Kind::Stall, RULE);
            record.note = format!("\n  {exchange}");
            record.tell_grader();
        }

        let floods_replay = rerun::is_replaying()
            && steps > MAX_REPLAYED_STEPS
            && (self.sampler.is_steered || self.slab.len() > MAX_REPLAYED_PENDING);
        if floods_replay || self.sampler.max_steps.is_some_and(|max| steps > max) {
            let message = format!("the run was stopped after {steps} steps");
            return self.fail(Broken::stall(RULE, message));
        }
        Ok(())
    }

    fn needs_sample(&self) -> bool {
        if self.engine.is_recorded() {
            return true;
        }
        if self.engine.steps < FIRST_SAMPLE.max(2 * self.sampler.sampled_at) {
            return false;
        }
        let traffic = self.total_traffic();
        traffic.delivered >= MIN_MESSAGES_PER_TIMER * traffic.timers
    }

    /// Hands a message to its receiver, and adds it to the current sample, if there is one.
    pub(super) fn receive(&mut self, from: NodeId, to: NodeId, message: P::Message) {
        let (true, Some(mut sample)) = (IS_ENABLED, self.sampler.sample.take()) else {
            return self.act(to, |process, fx| process.on_message(from, message, fx));
        };
        let text = format!("{message:?}");
        self.act(to, |process, fx| {
            process.on_message(from, message, fx);
            let replies = fx.list.iter().filter_map(|effect| match effect {
                Effect::Send(next, reply) => Some(Shape::new(to, *next, &format!("{reply:?}"))),
                _ => None,
            });
            sample.add(from, to, text, replies.collect());
        });
        self.sampler.sample = Some(sample);
    }

    /// Adds the ongoing exchange to `broken`, if it is a stall.
    pub(super) fn explain_stall(&self, broken: &mut Broken) {
        if !IS_ENABLED || broken.kind != Kind::Stall {
            return;
        }
        match self.ongoing_exchange() {
            // A caller that steers the world writes its own report, from the message.
            Some(exchange) if self.sampler.is_steered => {
                broken.message += &format!("\n  {exchange}");
            }
            exchange => broken.exchange = exchange,
        }
    }

    /// Returns the exchange that was seen last, provided that one of its messages is still in
    /// flight.
    fn ongoing_exchange(&self) -> Option<Exchange> {
        let latest = self.sampler.sample.as_ref().and_then(Sample::exchange);
        let exchange = latest.or_else(|| self.sampler.exchange.clone())?;
        let is_in_flight = self.slab.iter().any(|(_, tag, pending)| match pending {
            Pending::Message(Envelope { message, .. }) => {
                exchange.contains(&Shape::new(tag.from(), tag.node(), &format!("{message:?}")))
            }
            _ => false,
        });
        (is_in_flight || self.sampler.is_steered).then_some(exchange)
    }
}
