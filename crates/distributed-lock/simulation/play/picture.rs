//! Who holds the lock, the leases as bars on a time axis, and the writes that the store has seen.

use std::time::Duration;

use stories::picture::{Item, Lane, Mark, Part, Picture, Shape, Span, Viewpoint};
use testbed::NodeId;

use super::message::{Grant, Message};
use super::node::Node;

/// A lease, or without a grant the moment at which a client was turned away.
struct Period {
    client: NodeId,
    grant: Option<Grant>,
    from: Duration,
    to: Duration,
    is_wrong: bool,
}

/// The leases as the service has promised them.
#[derive(Default)]
pub(super) struct Leases(Vec<Period>);

impl Leases {
    /// `is_wrong` if the response breaks a guarantee.
    pub(super) fn note(
        &mut self,
        now: Duration,
        client: NodeId,
        request: &Message,
        response: &Message,
        is_wrong: bool,
    ) {
        let (grant, to) = match (request, response) {
            (_, Message::Granted(grant, end) | Message::Renewed(grant, Some(end))) => {
                (Some(*grant), *end)
            }
            (Message::Release(grant), _) => (Some(*grant), now),
            (_, Message::Busy) => (None, now),
            _ => return,
        };
        let mut periods = self.0.iter_mut();
        match periods.rfind(|it| grant.is_some() && it.grant == grant && it.to > now) {
            Some(running) => running.to = to,
            None if matches!(request, Message::Release(_)) => {}
            None => self.0.push(Period {
                client,
                grant,
                from: now,
                to,
                is_wrong,
            }),
        }
    }

    fn lane(&self, client: NodeId, at: Viewpoint<'_>) -> Lane {
        let periods = self.0.iter().filter(|it| it.client == client);
        let spans = periods.map(|period| {
            let item = match period.grant {
                Some(grant) => token(grant).mark_if(period.to > at.now, Mark::Locked),
                None => Item::new("refused").mark(Mark::Refused),
            };
            let item = item.mark_if(period.is_wrong, Mark::Wrong);
            Span::new(millis(period.from), millis(period.to), item)
        });
        Lane::new(&at.names[client as usize - 1], spans)
    }
}

fn millis(time: Duration) -> i64 {
    i64::try_from(time.as_millis()).unwrap_or(i64::MAX)
}

fn token(grant: Grant) -> Item {
    Item::new(format!("token {}", grant.token)).colour(grant.number as u64)
}

/// A write that has reached the store.
pub(super) fn write(grant: Grant, value: &str) -> Item {
    let item = Item::new(value).colour(grant.number as u64);
    item.note(format!("token {}, lease {}", grant.token, grant.number))
}

pub(super) fn of(node: &Node, at: Viewpoint<'_>) -> Picture {
    let is_client = |id: &NodeId| !matches!(&*at.names[*id as usize - 1], "service" | "store");
    let clients = at.ids().filter(is_client);
    match node {
        Node::Service(service) => {
            let lanes = at.ids().filter(is_client);
            let lanes = lanes.map(|client| service.leases.lane(client, at));
            Picture::new(Shape::Server, "grants the lock")
                .links(clients)
                .tier(0)
                .with(Part::intervals("Leases", millis(at.now), lanes))
        }
        Node::Store(store) => {
            let last = store.last.as_ref();
            Picture::new(Shape::Store, "checks tokens")
                .links(clients)
                .tier(0)
                .holds(last.map(|(grant, value)| Item::new(value).colour(grant.number as u64)))
                .with(Part::items(
                    "Writes in order of arrival",
                    store.writes.iter().cloned(),
                ))
        }
        Node::Client(client) => {
            let (role, lease) = match client.lease {
                Some((grant, end)) if end > at.now => {
                    ("holds the lock", Some(token(grant).mark(Mark::Locked)))
                }
                Some((grant, _)) => ("lease expired", Some(token(grant).mark(Mark::Gone))),
                None => ("", None),
            };
            Picture::new(Shape::Client, role)
                .links(at.ids().filter(|id| !is_client(id)))
                .tier(1)
                .holds(lease)
        }
    }
}
