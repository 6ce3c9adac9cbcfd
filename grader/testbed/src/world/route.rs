//! Lets a scenario apply its own fault model, by routing each message and acting between steps.

use std::time::Duration;

use super::World;
use crate::engine::Sent;
use crate::network::cause::Cause;
use crate::process::{NodeId, Process};
use crate::report::failure::Check;

/// What becomes of one message. Times count from the moment at which it is sent.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
pub enum Delivery {
    /// The message arrives once, after this delay.
    After(Duration),
    /// The message arrives after the first delay, and a copy after the second.
    Twice(Duration, Duration),
    /// The message never arrives.
    Lost,
}

pub(super) type Router<P> =
    Box<dyn FnMut(Duration, (NodeId, NodeId), &<P as Process>::Message) -> Delivery>;

impl<P: Process> World<P> {
    /// Lets `router` decide the fate of every message that the network has not lost, until
    /// [`World::lose_nothing`]. It gets the time, the link and the message. A node's messages to
    /// itself then become subject to faults too, including those of a campaign.
    pub fn route(
        &mut self,
        router: impl FnMut(Duration, (NodeId, NodeId), &P::Message) -> Delivery + 'static,
    ) {
        self.router = Some(Box::new(router));
    }

    /// Makes the next step if it is due by `deadline`, a time since the start. Otherwise the clock
    /// moves there, and the result is `false`.
    pub fn step_until(&mut self, deadline: Duration) -> Check<bool> {
        self.begin()?;
        let left = deadline.saturating_sub(self.now());
        match self.next_ticket(Some(self.time_after(left))) {
            Some(ticket) => self.execute(ticket).map(|()| true),
            None => self.run_for(left).map(|()| false),
        }
    }

    pub(super) fn apply_route(
        &mut self,
        link: (NodeId, NodeId),
        message: &P::Message,
        sent: Sent,
    ) -> Sent {
        let now = self.now();
        let (Some(router), &Sent::Underway { tag, .. }) = (&mut self.router, &sent) else {
            return sent;
        };
        let (delay, copy) = match router(now, link, message) {
            Delivery::After(delay) => (delay, None),
            Delivery::Twice(delay, copy) => (delay, Some(copy)),
            Delivery::Lost => return self.engine.lose(link.0, Cause::Network),
        };
        Sent::Underway {
            tag,
            at: self.time_after(delay),
            copy_at: copy.map(|copy| self.time_after(copy)),
        }
    }
}
