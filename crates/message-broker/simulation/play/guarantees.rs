//! What the shop relies on, and the evidence against which it is checked.

use std::cell::RefCell;
use std::collections::BTreeSet;
use std::rc::Rc;

use message_broker::Offset;
use stories::capitalised;

use super::message::Order;

const STORED_ONCE: &str = "an order is stored only once";
const FENCING: &str = "only the owner of a partition settles its orders";
const NO_LOSS: &str = "an order is committed only after it was packed";

pub(super) const HARMS: &[(&str, &str)] = &[
    (STORED_ONCE, "One order became two."),
    (FENCING, "A worker interfered with another worker's orders."),
    (NO_LOSS, "An unfinished order counts as done."),
];

type Check = fn(&Ledger) -> Result<(), String>;

pub(super) const CHECKS: [(&str, Check); 3] = [
    (STORED_ONCE, Ledger::check_duplicates),
    (FENCING, Ledger::check_fencing),
    (NO_LOSS, Ledger::check_losses),
];

/// The orders that any worker has packed. They outlast the worker's crash.
pub(super) type Parcels = Rc<RefCell<BTreeSet<Order>>>;

/// What the broker has reported about the partition of orders, and what was really packed.
#[derive(Default)]
pub(super) struct Ledger {
    pub(super) log: BTreeSet<Order>,
    pub(super) committed: Offset,
    /// A worker who was allowed to acknowledge or nack this order without owning the partition.
    pub(super) intruder: Option<(String, Order)>,
    pub(super) parcels: Parcels,
}

impl Ledger {
    pub(super) fn is_duplicate(&self, order: &Order) -> bool {
        self.log
            .range(..order)
            .any(|earlier| earlier.id == order.id)
    }

    pub(super) fn is_lost(&self, order: &Order) -> bool {
        order.offset < self.committed && !self.parcels.borrow().contains(order)
    }

    fn check_duplicates(&self) -> Result<(), String> {
        match self.log.iter().find(|order| self.is_duplicate(order)) {
            Some(Order { id, offset }) => {
                Err(format!("order {id} is stored again, at offset {offset}"))
            }
            None => Ok(()),
        }
    }

    fn check_fencing(&self) -> Result<(), String> {
        match &self.intruder {
            Some((worker, order)) => Err(format!(
                "the broker accepts a report on order {order} from {}, who is not the owner",
                capitalised(worker)
            )),
            None => Ok(()),
        }
    }

    fn check_losses(&self) -> Result<(), String> {
        match self.log.iter().find(|order| self.is_lost(order)) {
            Some(order) => Err(format!(
                "the committed offset moves past order {order}, which no worker has packed"
            )),
            None => Ok(()),
        }
    }
}
