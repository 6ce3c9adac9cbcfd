// Makes the plans of `rebalancing.rs` with one implementation, `api`.

use std::collections::HashMap;

use super::{Call, Move};
use api::{PartitionRebalancer, RebalanceStrategy};

/// Makes a plan. Each strategy also gets a setting of another one, which it must ignore.
pub fn plan(call: &Call, current: &HashMap<u32, String>) -> Vec<Move> {
    let rebalancer = match &call.capacities {
        Some(capacities) => {
            let capacities = capacities
                .iter()
                .map(|(node, &capacity)| (node.to_string(), capacity));
            PartitionRebalancer::new(RebalanceStrategy::ProportionalCapacity)
                .with_capacities(capacities.collect())
                .with_seed(7)
        }
        None => PartitionRebalancer::new(RebalanceStrategy::MinimumMovement)
            .with_capacities([("a".to_owned(), 0), ("b".to_owned(), 5)].into()),
    };
    let nodes: Vec<String> = call.nodes.iter().map(ToString::to_string).collect();
    rebalancer.plan_rebalance(current, &nodes)
}
