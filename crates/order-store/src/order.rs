//! Orders, and how two copies of one are merged.

use serde::{Deserialize, Serialize};

/// The status of an order.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum OrderStatus {
    /// Not executed yet.
    Pending,
    /// Executed: money has moved.
    Filled,
    /// Withdrawn by the customer.
    Cancelled,
    /// Refused by the exchange.
    Failed,
}

/// A customer's order.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct Order {
    /// The unique id: the number of the node that accepted the order × 2^40, plus a count from 1.
    pub id: u64,
    /// What is bought, such as `BTC/USD`.
    pub symbol: String,
    /// Price per unit.
    pub price: f64,
    /// Number of units.
    pub quantity: f64,
    /// The status of the order, which is the only field that changes.
    pub status: OrderStatus,
    /// Seconds since 1970, by the clock of the node that accepted it.
    pub created_at: u64,
}

impl Order {
    /// Merges another copy: the later status wins, in the order `Pending`, `Failed`, `Cancelled`,
    /// `Filled`.
    pub fn merge(&mut self, other: &Order) {
        if rank(other.status) > rank(self.status) {
            self.status = other.status;
        }
    }
}

// solution
fn rank(status: OrderStatus) -> u8 {
    match status {
        OrderStatus::Pending => 0,
        OrderStatus::Failed => 1,
        OrderStatus::Cancelled => 2,
        OrderStatus::Filled => 3,
    }
}
// end solution
