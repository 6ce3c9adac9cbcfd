// Included once for each side of the comparison, which is `api` there.

use std::time::Duration;

use testbed::{Side, View};
use tokio::time::Instant;

use super::super::PausedTime;
use super::{Call, Kind, NODES};
use api::{NetworkConfig, NetworkPartition, NetworkSimulator, PartitionType};

/// A network without latency, in a runtime whose time is paused.
pub struct Network {
    runtime: PausedTime,
    network: NetworkSimulator,
}

impl Default for Network {
    fn default() -> Self {
        let runtime = PausedTime::new();
        let config = NetworkConfig {
            base_latency: Duration::ZERO,
            jitter: Duration::ZERO,
            base_drop_rate: 0.0,
            bandwidth: None,
        };
        let network = runtime.run(async {
            // So that partitions can have begun before.
            tokio::time::advance(Duration::from_secs(60)).await;
            NetworkSimulator::new(config, Some(42))
        });
        Self { runtime, network }
    }
}

impl Side<Call> for Network {
    fn apply(&mut self, call: &Call, view: &mut View) {
        let network = &self.network;
        self.runtime.run(async {
            match call {
                Call::Partition {
                    group_a,
                    group_b,
                    kind,
                    duration_s,
                    age_s,
                } => {
                    let group =
                        |nodes: &[&str]| nodes.iter().map(|&node| node.to_owned()).collect();
                    let partition = NetworkPartition {
                        group_a: group(group_a),
                        group_b: group(group_b),
                        partition_type: match kind {
                            Kind::Bidirectional => PartitionType::Bidirectional,
                            Kind::AsymmetricAtoB => PartitionType::AsymmetricAtoB,
                            Kind::AsymmetricBtoA => PartitionType::AsymmetricBtoA,
                        },
                        duration: duration_s.map(Duration::from_secs),
                        created_at: (Instant::now() - Duration::from_secs(*age_s)).into_std(),
                    };
                    network.partition(partition).await;
                }
                Call::HealAll => network.heal_all().await,
                Call::HealExpired => network.heal_expired().await,
                Call::Pass { s } => tokio::time::advance(Duration::from_secs(*s)).await,
            }
            let rule =
                "A node reaches another one if, and only if, no active partition cuts that direction. \
                 `can_communicate` and `send` must agree. (1.6)";
            for from in NODES {
                for to in NODES.into_iter().filter(|&to| to != from) {
                    let ends = (from.to_owned(), to.to_owned());
                    let reaches = network.can_communicate(&ends.0, &ends.1).await;
                    view.equal(format!("can_communicate({from}, {to})"), reaches, rule);
                    let result = match network.send(&ends.0, &ends.1, 1).await {
                        Ok(_) => "Ok".to_owned(),
                        Err(error) => format!("{error:?}"),
                    };
                    view.text(format!("send({from}, {to})"), result, rule);
                }
            }
        });
    }
}
