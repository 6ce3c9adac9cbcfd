//! Who holds the lock, the leases as bars on a time axis, and the writes that the store has seen.

use stories::picture::{Item, Mark, Part, Picture, Shape, Viewpoint};
use testbed::NodeId;

use super::leases::{millis, token};
use super::node::Node;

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
