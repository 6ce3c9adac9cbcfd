//! Prices that every node keeps.

use std::time::{Duration, SystemTime};

use vector_clock::VectorClock;

use crate::item::{Item, Key};
use crate::node::Node;
use crate::{OrderError, PriceUpdate, QuorumCluster};

impl Node {
    /// What a majority knows of a symbol's price: several updates if they conflict.
    pub(crate) async fn prices(&self, symbol: &str) -> Result<Vec<PriceUpdate>, OrderError> {
        let key = Key::Prices(symbol.to_owned());
        let prices = self.read_quorum(&key, self.majority()).await?;
        Ok(updates(prices))
    }

    /// Reads a majority first, so that the new update replaces every price that was confirmed
    /// before it.
    pub(crate) async fn set_price(
        &self,
        symbol: &str,
        price: f64,
    ) -> Result<PriceUpdate, OrderError> {
        let mut known = self.prices(symbol).await?;
        let key = Key::Prices(symbol.to_owned());
        let update = {
            // Two updates of one node never have the same clock.
            let _one_at_a_time = self.pricing.lock().await;
            known.extend(updates(self.state().get(&key).cloned()));
            // The writer's name includes the disk, since a new disk has lost the old one's counter.
            let disk = self.disk.simple().to_string();
            let writer = format!("{}-{}", self.config.node_id, &disk[..8]);
            let mut seen = VectorClock::new();
            seen.tick(&writer);
            for update in &known {
                seen.merge(&update.seen, &writer);
            }
            let update = PriceUpdate {
                symbol: symbol.to_owned(),
                price,
                version: known.iter().map(|update| update.version).max().unwrap_or(0) + 1,
                writer,
                written_at: unix_time().as_millis().try_into().unwrap_or(u64::MAX),
                seen,
            };
            let item = Item::Prices(symbol.to_owned(), vec![update.clone()]);
            self.store(vec![item], None).await?;
            update
        };
        self.await_write_quorum(&key, self.majority()).await?;
        Ok(update)
    }

    fn majority(&self) -> QuorumCluster {
        let nodes = self.config.nodes.len();
        QuorumCluster::new(nodes, nodes / 2 + 1, nodes / 2 + 1)
    }
}

/// The time since 1970, by this node's clock.
pub(crate) fn unix_time() -> Duration {
    let since = SystemTime::now().duration_since(SystemTime::UNIX_EPOCH);
    since.unwrap_or_default()
}

fn updates(item: Option<Item>) -> Vec<PriceUpdate> {
    match item {
        Some(Item::Prices(_, updates)) => updates,
        _ => Vec::new(),
    }
}
