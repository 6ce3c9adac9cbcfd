//! Records the reads and writes of prices, and has the simulator's checker decide whether a single
//! server could have answered them.

use std::fmt;

use testbed::sim::{ClientEvent, EventsVerdict, Io, NodeId, RequestId, Service, Sim};

use super::ledger::INITIAL_PRICE;

/// A read of a product's price, or a write if it has a `new_price`.
#[derive(Clone)]
pub(super) struct Operation {
    pub(super) product: String,
    pub(super) new_price: Option<u64>,
}

impl fmt::Debug for Operation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.new_price {
            Some(price) => write!(f, "set the price of {} to {price}", self.product),
            None => write!(f, "read the price of {}", self.product),
        }
    }
}

/// The beginnings and ends of all operations, in the order in which the clients saw them.
#[derive(Default)]
pub(super) struct History {
    events: Vec<ClientEvent<Prices>>,
    operations: RequestId,
}

impl History {
    /// Records that an operation was first sent to the node with this index. Unless it is finished
    /// or removed, the operation may take effect at any later time, or never.
    pub(super) fn begin(&mut self, node: usize, operation: Operation) -> RequestId {
        self.operations += 1;
        let id = self.operations;
        let node = node as NodeId + 1;
        self.events.push(ClientEvent::Asked(node, id, operation));
        id
    }

    /// Records the price with which an operation was answered.
    pub(super) fn finish(&mut self, id: RequestId, price: u64) {
        self.events.push(ClientEvent::Answered(id, price));
    }

    /// Removes an unanswered operation that cannot have changed anything.
    pub(super) fn remove(&mut self, id: RequestId) {
        let is_begin = |event: &_| matches!(event, ClientEvent::Asked(_, other, _) if *other == id);
        if let Some(position) = self.events.iter().rposition(is_begin) {
            self.events.remove(position);
        }
    }

    /// Checks whether the operations on each product are linearizable.
    pub(super) fn check(&self) -> EventsVerdict {
        Sim::new(1, |_| Prices)
            .linearizable(INITIAL_PRICE, |price, operation| {
                *price = operation.new_price.unwrap_or(*price);
                *price
            })
            .keyed_by(|operation| operation.product.clone())
            .check_events(&self.events)
    }
}

/// Tells the checker the types of the requests and responses. The nodes are real processes, so this
/// service never runs.
struct Prices;

impl Service for Prices {
    type Message = ();
    type Timer = ();
    type Request = Operation;
    type Response = u64;
    type Record = ();

    fn on_request(&mut self, _: RequestId, _: Operation, _: &mut Io<'_, Self>) {}

    fn on_message(&mut self, _: NodeId, (): (), _: &mut Io<'_, Self>) {}
}
