//! Orders, of which each has three homes.

use crate::item::{Item, Key};
use crate::node::Node;
use crate::pricing::unix_time;
use crate::{Order, OrderError, OrderStatus, QuorumCluster, ReplicaStatus};

impl Node {
    pub(crate) async fn place_order(
        &self,
        symbol: &str,
        price: f64,
        quantity: f64,
    ) -> Result<u64, OrderError> {
        // JSON has no such numbers: neither the log nor a message could be read again. The
        // prototype has no error for an invalid argument; of its errors, only `Disk` says that this
        // node cannot store the order.
        if !price.is_finite() || !quantity.is_finite() {
            let why = format!(
                "its log holds finite numbers only, not {quantity} at a price of {price}; nothing \
                 was written, so correct the order and place it again"
            );
            return Err(OrderError::Disk(why));
        }
        let id = self.next_id()?;
        let order = Order {
            id,
            symbol: symbol.to_owned(),
            price,
            quantity,
            status: OrderStatus::Pending,
            created_at: unix_time().as_secs(),
        };
        self.write(order).await?;
        Ok(id)
    }

    /// Returns the order after the merge, which may have a later status than `status`.
    pub(crate) async fn update_order_status(
        &self,
        id: u64,
        status: OrderStatus,
    ) -> Result<Order, OrderError> {
        let mut order = self.get_order(id).await?.ok_or(OrderError::NotFound(id))?;
        let update = Order {
            status,
            ..order.clone()
        };
        order.merge(&update);
        self.write(order.clone()).await?;
        let own = self.state().get(&Key::Order(id)).cloned();
        Ok(as_order(own).unwrap_or(order))
    }

    async fn write(&self, order: Order) -> Result<(), OrderError> {
        let key = Key::Order(order.id);
        self.store(vec![Item::Order(order)], None).await?;
        self.await_write_quorum(&key, quorum()).await
    }

    /// Reads one replica, which may be stale.
    pub(crate) async fn get_order(&self, id: u64) -> Result<Option<Order>, OrderError> {
        Ok(as_order(self.find(&Key::Order(id)).await?))
    }

    /// Merges the replicas of two homes. If both lack the order, a sloppy quorum may have stored it
    /// elsewhere.
    pub(crate) async fn get_order_by_quorum(&self, id: u64) -> Result<Option<Order>, OrderError> {
        match self.read_quorum(&Key::Order(id), quorum()).await? {
            None => self.get_order(id).await,
            found => Ok(as_order(found)),
        }
    }

    pub(crate) fn status(&self) -> Vec<ReplicaStatus> {
        let state = self.state();
        let nodes = self.config.nodes.iter().enumerate();
        let status = nodes.map(|(node, member)| ReplicaStatus {
            node,
            region: member.region.clone(),
            status: state.members.status(node),
            lag_ms: state.lag(node).as_millis().try_into().unwrap_or(u64::MAX),
            orders: if node == self.config.node_id {
                state.orders()
            } else {
                state.members.last_ack(node).map_or(0, |ack| ack.orders)
            },
        });
        status.collect()
    }
}

/// Two of three homes.
fn quorum() -> QuorumCluster {
    QuorumCluster::new(3, 2, 2)
}

fn as_order(item: Option<Item>) -> Option<Order> {
    match item {
        Some(Item::Order(order)) => Some(order),
        _ => None,
    }
}
