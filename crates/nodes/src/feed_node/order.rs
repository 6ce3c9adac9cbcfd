//! The only collection of a `feed_node`.

use change_feed::Collection;
use serde::{Deserialize, Serialize};

/// The record that the nodes store and replicate.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct Order {
    /// The order's key. Writing the same id again replaces the order.
    pub id: u64,
    /// The item that was ordered.
    pub item: String,
    /// The amount to pay.
    pub amount: f64,
}

impl Collection for Order {
    const NAME: &'static str = "orders";

    fn id(&self) -> String {
        self.id.to_string()
    }
}
