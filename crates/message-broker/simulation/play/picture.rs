//! Draws the broker's log, and the orders that each worker holds and has packed.

use stories::capitalised;
use stories::picture::{Item, Mark, Part, Picture, Shape};

use super::broker::Broker;
use super::node::{BROKER, Node};
use super::worker::Worker;

pub(super) fn of(node: &Node) -> Picture {
    match node {
        Node::Shop(_) => Picture::new(Shape::Server, "takes orders")
            .links([BROKER])
            .tier(0),
        Node::Broker(broker) => of_broker(broker).tier(0),
        Node::Worker(worker) => of_worker(worker).links([BROKER]).tier(1),
    }
}

fn of_broker(broker: &Broker) -> Picture {
    let ledger = &broker.ledger;
    let log = ledger.log.iter().map(|order| {
        Item::value(order)
            .note(order.offset)
            .mark_if(order.offset >= ledger.committed, Mark::Tentative)
            .mark_if(ledger.is_duplicate(order), Mark::Wrong)
            .mark_if(ledger.is_lost(order), Mark::Missing)
    });
    let role = match broker.owners.first() {
        Some(owner) => format!("serves {}", capitalised(owner)),
        None => "has no worker".to_owned(),
    };
    let intruder = ledger
        .intruder
        .as_ref()
        .map(|(worker, _)| Item::new(format!("obeyed {}", capitalised(worker))).mark(Mark::Wrong));
    Picture::new(Shape::Store, role)
        .holds(intruder)
        .with(Part::items("Log, dashed until committed", log))
}

fn of_worker(worker: &Worker) -> Picture {
    let packed = worker.packed.iter().map(Item::value);
    let held = worker
        .held
        .iter()
        .map(|order| Item::value(order).mark(Mark::Tentative));
    let role = worker.topic.map(|topic| format!("reads {topic}"));
    Picture::new(Shape::Client, role.unwrap_or_default()).with(Part::items(
        "Orders, dashed until packed",
        packed.chain(held),
    ))
}
