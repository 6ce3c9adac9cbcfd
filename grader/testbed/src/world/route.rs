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

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use crate::{Boot, Cluster, Delivery, Effects, NodeId, Process, ms};

    /// Sends its inputs to itself, and notes when they arrive.
    struct Echo(Vec<(u32, Duration)>);

    impl Process for Echo {
        type Message = u32;
        type Timer = ();
        type Input = u32;
        type Durable = ();

        fn on_input(&mut self, number: u32, fx: &mut Effects<Self>) {
            fx.send(fx.id(), number);
        }

        fn on_message(&mut self, _: NodeId, number: u32, fx: &mut Effects<Self>) {
            self.0.push((number, fx.now() - ms(1_000_000)));
        }
    }

    #[test]
    fn a_router_loses_delays_and_repeats_messages_of_a_node_to_itself() {
        let mut world = Cluster::new(1, |_: Boot<()>| Echo(Vec::new())).steer(0);
        world.route(|_, _, number| match number {
            1 => Delivery::Lost,
            2 => Delivery::After(ms(30)),
            _ => Delivery::Twice(ms(10), ms(50)),
        });
        (1..=3).for_each(|number| world.input(1, number).unwrap());
        while world.step_until(ms(40)).unwrap() {}
        assert_eq!(world.now(), ms(40));
        assert_eq!(world.node(1).0, [(3, ms(10)), (2, ms(30))]);
        world.run_for(ms(100)).unwrap();
        assert_eq!(world.node(1).0[2..], [(3, ms(50))]);
    }
}
