//! Steering a world by hand: the caller chooses each message and timer, whatever the clock says.

use std::ops::Range;
use std::time::Duration;

use super::host::Pending;
use super::rules::Rules;
use super::{Envelope, World};
use crate::engine::queue::{Tag, Ticket};
use crate::process::{NodeId, Process};
use crate::report::failure::Check;
use crate::time::{Time, micros};

impl<P: Process> World<P> {
    /// Starts the nodes, unless they have started.
    pub fn boot(&mut self) -> Check {
        self.begin()
    }

    /// Takes all messages in flight, the oldest first. The messages of one step are ordered by
    /// receiver, because the order of a broadcast is the solution's choice.
    pub fn take_messages(&mut self) -> Vec<Envelope<P::Message>> {
        let messages = self
            .slab
            .iter()
            .filter(|(.., pending)| matches!(pending, Pending::Message(_)));
        let places: Vec<(u32, Tag)> = messages.map(|(slot, tag, _)| (slot, tag)).collect();
        let mut taken = Vec::new();
        for (slot, tag) in places {
            if let Some(Pending::Message(envelope)) = self.slab.take(slot, tag) {
                taken.push(envelope);
            }
        }
        taken.sort_by_key(|envelope| (envelope.sent_in, envelope.tag));
        taken
    }

    /// Delivers the message, as a step that takes no time. Delivering it again duplicates it.
    pub fn deliver(&mut self, envelope: &Envelope<P::Message>) -> Check {
        self.begin()?;
        self.sampler.is_steered = true;
        self.advance_sampler()?;
        self.begin_step(Some(envelope.tag.node()), self.engine.now)?;
        self.arrive(envelope.clone());
        self.check_rules()
    }

    /// The pending timers of the node `id`, the earliest first.
    #[must_use]
    pub fn timers(&self, id: NodeId) -> Vec<P::Timer> {
        let mut timers: Vec<P::Timer> = self.host(id).timers.keys().cloned().collect();
        timers.sort_by_key(|timer| self.ticket_of_timer(id, timer));
        timers
    }

    /// The pending timers of the node `id`, in no particular order. Each runs from when it was set
    /// until it is due.
    pub fn timer_spans(&self, id: NodeId) -> impl Iterator<Item = (&P::Timer, Range<Duration>)> {
        let timers = self.host(id).timers.iter();
        timers.filter_map(|(timer, &(tag, slot))| match self.slab.get(slot, tag)? {
            Pending::Timer { set_at, due, .. } => {
                Some((timer, set_at.since_start()..due.since_start()))
            }
            _ => None,
        })
    }

    /// Moves all pending timers of the node `id` into the future, as if they had stood still for
    /// this time.
    pub fn postpone_timers(&mut self, id: NodeId, time: Duration) {
        let later = |moment: Duration| Time::from_micros(micros(moment + time));
        let spans = self.timer_spans(id);
        let mut spans: Vec<_> = spans.map(|(timer, span)| (timer.clone(), span)).collect();
        // Timers that are due at the same moment keep their order.
        spans.sort_by_key(|(timer, _)| self.ticket_of_timer(id, timer));
        for (timer, span) in spans {
            self.schedule_timer(id, timer, later(span.start), later(span.end));
        }
    }

    /// Fires a timer if it is pending. The clock moves to its deadline, and earlier timers are
    /// late.
    pub fn fire_timer(&mut self, id: NodeId, timer: &P::Timer) -> Check {
        self.begin()?;
        let Some(ticket) = self.ticket_of_timer(id, timer) else {
            return Ok(());
        };
        let at = ticket.at.max(self.engine.now);
        self.execute(Ticket { at, ..ticket })
    }

    /// Moves the clock without firing a timer.
    pub fn advance_clock(&mut self, time: Duration) {
        self.engine.now = self.time_after(time);
    }

    /// Forgets all rules, and that one was broken, so that the run can go on and show the
    /// consequences.
    pub fn continue_unchecked(&mut self) {
        self.broken = None;
        self.rules = Rules::default();
    }

    /// Runs `scenario` until `step` would begin, and then removes the network's faults.
    pub(crate) fn run_up_to_step(&mut self, step: u64, scenario: &dyn Fn(&mut Self) -> Check) {
        self.stop_before = Some(step);
        // The interruption ends the scenario with an error.
        let _ = scenario(self);
        self.stop_before = None;
        self.engine.make_network_reliable();
        self.lose_nothing();
        self.heal();
    }

    pub(super) fn check_interruption(&self) -> Check {
        match self.stop_before {
            Some(step) if step == self.engine.steps + 1 => Err("the run is interrupted".into()),
            _ => Ok(()),
        }
    }

    fn ticket_of_timer(&self, id: NodeId, timer: &P::Timer) -> Option<Ticket> {
        let &(tag, slot) = self.host(id).timers.get(timer)?;
        match self.slab.get(slot, tag)? {
            Pending::Timer { due, .. } => Some(Ticket {
                at: *due,
                tag,
                slot,
            }),
            _ => None,
        }
    }
}
