//! The failure detector, and the ring that places orders on the nodes that have not failed.

use std::time::Duration;

use consistent_hash::{ConsistentHashConfig, ConsistentHashRing, PhysicalNode};
use serde::{Deserialize, Serialize};
use tokio::time::Instant;
use uuid::Uuid;

use crate::{NodeStatus, OrderConfig};

/// How many nodes keep an order.
const HOMES: usize = 3;

/// The answer to a `SyncBatch`. It describes the receiver, and confirms that the items are synced
/// if it has the batch's token.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(crate) struct SyncAck {
    /// The id of the receiver's disk, which changes when the disk is replaced.
    pub(crate) disk: Uuid,
    /// How many orders it keeps.
    pub(crate) orders: usize,
    /// The highest id that the receiver has seen among those that the sender gave; 0 if there is
    /// none.
    pub(crate) last_id: u64,
    /// The token that the sender's batches must carry; `None` from a node whose version has no
    /// sessions.
    pub(crate) token: Option<Uuid>,
    /// Whether the receiver's disk is new, and not recovered yet.
    #[serde(default)]
    pub(crate) is_recovering: bool,
}

struct Contact {
    last_heard: Instant,
    round_trip: Duration,
    ack: Option<SyncAck>,
}

pub(crate) struct Members {
    config: OrderConfig,
    contacts: Vec<Contact>,
    /// All nodes that have not failed.
    ring: ConsistentHashRing,
}

impl Members {
    pub(crate) fn new(config: OrderConfig) -> Self {
        let ring = ConsistentHashRing::new(ConsistentHashConfig {
            replication_factor: HOMES,
            ..ConsistentHashConfig::default()
        });
        let contacts = config.nodes.iter().map(|_| Contact {
            last_heard: Instant::now(),
            round_trip: Duration::ZERO,
            ack: None,
        });
        let mut members = Self {
            contacts: contacts.collect(),
            config,
            ring,
        };
        members.update_ring();
        members
    }

    pub(crate) fn others(&self) -> impl Iterator<Item = usize> + use<> {
        let me = self.config.node_id;
        (0..self.config.nodes.len()).filter(move |&node| node != me)
    }

    pub(crate) fn status(&self, node: usize) -> NodeStatus {
        if node == self.config.node_id {
            return NodeStatus::Healthy;
        }
        let silent = self.contacts[node].last_heard.elapsed();
        if silent <= self.config.heartbeat_timeout {
            NodeStatus::Healthy
        } else if silent <= self.config.heartbeat_timeout * 10 {
            NodeStatus::Degraded
        } else {
            NodeStatus::Failed
        }
    }

    /// Removes failed nodes from the ring, and adds those that have returned. Returns whether the
    /// ring has changed.
    pub(crate) fn update_ring(&mut self) -> bool {
        let mut changed = false;
        for (node, member) in self.config.nodes.iter().enumerate() {
            let id = node.to_string();
            let is_on = self.ring.nodes().iter().any(|member| member.id == id);
            let belongs = self.status(node) != NodeStatus::Failed;
            if is_on && !belongs {
                self.ring.remove_node(&id);
            } else if belongs && !is_on {
                self.ring.add_node(PhysicalNode {
                    id,
                    address: member.address.clone(),
                    weight: 1,
                });
            }
            changed |= is_on != belongs;
        }
        changed
    }

    /// The nodes that should keep an order.
    pub(crate) fn homes(&self, order: u64) -> Vec<usize> {
        let found = self.ring.lookup(&order.to_string());
        let nodes = found.map(|found| [vec![found.primary], found.replicas].concat());
        let ids = nodes.into_iter().flatten().map(|node| node.id.parse());
        ids.filter_map(Result::ok).collect()
    }

    /// Sorts nodes for a read: healthy ones first, then this node, then its region, then by
    /// round-trip time.
    pub(crate) fn nearest_first(&self, mut nodes: Vec<usize>) -> Vec<usize> {
        let me = self.config.node_id;
        let region = |node: usize| &self.config.nodes[node].region;
        nodes.sort_by_key(|&node| {
            (
                self.status(node) != NodeStatus::Healthy,
                node != me,
                region(node) != region(me),
                self.contacts[node].round_trip,
            )
        });
        nodes
    }

    /// Any message from a node ends its silence.
    pub(crate) fn record_contact(&mut self, node: usize) {
        if let Some(contact) = self.contacts.get_mut(node) {
            contact.last_heard = Instant::now();
        }
    }

    pub(crate) fn record_ack(&mut self, node: usize, took: Duration, ack: SyncAck) {
        self.record_contact(node);
        let contact = &mut self.contacts[node];
        contact.round_trip = took;
        contact.ack = Some(ack);
    }

    /// The latest acknowledgement from a node.
    pub(crate) fn last_ack(&self, node: usize) -> Option<&SyncAck> {
        self.contacts[node].ack.as_ref()
    }
}
