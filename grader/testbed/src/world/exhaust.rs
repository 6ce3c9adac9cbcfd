//! The methods with which an exhaustive exploration controls a world.

use super::host::Pending;
use super::{Envelope, World};
use crate::engine::queue::Ticket;
use crate::network::cause::Cause;
use crate::process::{NodeId, Process};
use crate::report::failure::Check;
use crate::time::Time;

impl<P: Process> World<P> {
    /// Whether the event of `ticket` is still to happen.
    pub(crate) fn is_pending(&self, ticket: &Ticket) -> bool {
        self.slab.get(ticket.slot, ticket.tag).is_some()
    }

    pub(crate) fn is_timer(&self, ticket: &Ticket) -> bool {
        matches!(
            self.slab.get(ticket.slot, ticket.tag),
            Some(Pending::Timer { .. })
        )
    }

    /// Duplicates the message of `ticket`, and returns the copy's ticket without queueing it.
    pub(crate) fn duplicate_message(&mut self, ticket: &Ticket) -> Option<Ticket> {
        let Pending::Message(original) = self.slab.get(ticket.slot, ticket.tag)? else {
            return None;
        };
        let tag = ticket.tag.copy();
        let copy = Envelope {
            tag,
            ..original.clone()
        };
        let (from, to) = copy.link();
        self.engine.ledger.traffic_mut(from).duplicated += 1;
        self.record_duplicate(from, to, &copy.message);
        let slot = self.slab.put(tag, Pending::Message(copy));
        Some(Ticket {
            tag,
            slot,
            ..*ticket
        })
    }

    /// Makes a step that loses the message of `ticket`.
    pub(crate) fn drop_message(&mut self, ticket: Ticket) -> Check {
        let Some(Pending::Message(envelope)) = self.slab.take(ticket.slot, ticket.tag) else {
            return Ok(());
        };
        self.begin_step(Some(ticket.tag.node()), ticket.at)?;
        self.lose_in_flight(&envelope, Cause::Network);
        self.check_rules()
    }

    /// Makes a step that crashes the node at the time `at`.
    pub(crate) fn crash_step(&mut self, id: NodeId, at: Time) -> Check {
        self.begin_step(Some(id), at)?;
        self.crash(id);
        self.check_rules()
    }
}
