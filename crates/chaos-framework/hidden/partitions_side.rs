// Makes the calls of `partitions.rs`. This file is included twice, with `api` as the reference and
// as the submission.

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
    /// Whether each link is tried with `send`, as well as with `can_communicate`.
    sends: bool,
}

impl Network {
    pub fn without_messages() -> Self {
        Self {
            sends: false,
            ..Self::default()
        }
    }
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
            // Leave room for partitions whose `created_at` is in the past.
            tokio::time::advance(Duration::from_secs(60)).await;
            NetworkSimulator::new(config, Some(42))
        });
        Self {
            runtime,
            network,
            sends: true,
        }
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
            show_links(network, self.sends, view).await;
        });
    }
}

async fn show_links(network: &NetworkSimulator, sends: bool, view: &mut View) {
    let rule = "A node reaches another one if, and only if, no partition cuts that \
                direction. A partition lasts until it is healed, or until its `duration` has \
                passed since `created_at`. (1.6)";
    let nodes = NODES.map(str::to_owned);
    for from in &nodes {
        for to in nodes.iter().filter(|&to| to != from) {
            let reaches = network.can_communicate(from, to).await;
            view.equal(format!("can_communicate({from}, {to})"), reaches, rule);
            if !sends {
                continue;
            }
            let rule = "`send` fails with `Partitioned` exactly when `can_communicate` returns \
                        false. (1.6)";
            let result = match network.send(from, to, 1).await {
                Ok(_) => "Ok".to_owned(),
                Err(error) => format!("{error:?}"),
            };
            view.text(format!("send({from}, {to})"), result, rule);
        }
    }
}
