//! Which nodes a simulated store has.

use std::ops::RangeInclusive;

use serde::{Deserialize, Serialize};
use testbed::NodeId;

use crate::{Address, CONTROLLER, ClientId, GroupId, Key, Setup, Shard};

/// The node id of an address that does not exist. Messages to it are lost.
pub(crate) const NO_NODE: NodeId = 0;

/// The nodes of a store. They are numbered from 1: the controller, the groups, and then the
/// clients.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(crate) struct Layout {
    pub(crate) setup: Setup,
    /// The number of clients, whose ids start at 1. The last one is kept for the final requests of
    /// a run.
    pub(crate) clients: ClientId,
    /// The number of nodes in each group. A single node stands for a whole group with its log.
    pub(crate) members: u64,
    /// Whether all messages and commands are encoded, and a second replica of each group applies
    /// its log.
    pub(crate) encodes: bool,
}

impl Layout {
    pub(crate) fn new(groups: &[GroupId], owners: &[GroupId]) -> Self {
        Self {
            setup: Setup {
                groups: groups.to_vec(),
                owners: owners.to_vec(),
            },
            clients: 5,
            members: 1,
            encodes: false,
        }
    }

    /// Six shards on three groups. Group 1 begins with the keys 0, 3, 6 …, group 2 with 1, 4, 7 …,
    /// group 3 with the rest.
    pub(crate) fn standard() -> Self {
        Self::new(&[1, 2, 3], &[1, 2, 3, 1, 2, 3])
    }

    pub(crate) fn shard_of(&self, key: Key) -> Shard {
        (key % self.setup.owners.len() as u64) as Shard
    }

    /// The nodes of the controller and the groups.
    pub(crate) fn servers(&self) -> RangeInclusive<NodeId> {
        1..=(self.setup.groups.len() as u64 + 1) * self.members
    }

    pub(crate) fn size(&self) -> u64 {
        self.servers().end() + self.clients
    }

    /// Returns the first node with this address, or [`NO_NODE`].
    pub(crate) fn node(&self, address: Address) -> NodeId {
        match address {
            Address::Group(CONTROLLER) => 1,
            Address::Group(group) => {
                let index = self.setup.groups.iter().position(|other| *other == group);
                index.map_or(NO_NODE, |index| (index as u64 + 1) * self.members + 1)
            }
            Address::Client(id) if id >= 1 && id <= self.clients => self.servers().end() + id,
            Address::Client(_) => NO_NODE,
        }
    }

    pub(crate) fn group(&self, group: GroupId) -> NodeId {
        self.node(Address::Group(group))
    }

    pub(crate) fn client(&self, client: ClientId) -> NodeId {
        self.node(Address::Client(client))
    }

    pub(crate) fn address(&self, node: NodeId) -> Address {
        match ((node - 1) / self.members) as usize {
            0 => Address::Group(CONTROLLER),
            index if index <= self.setup.groups.len() => {
                Address::Group(self.setup.groups[index - 1])
            }
            _ => Address::Client(node - self.servers().end()),
        }
    }

    pub(crate) fn name(&self, node: NodeId) -> String {
        match self.address(node) {
            Address::Client(id) => format!("client {id}"),
            Address::Group(group) if self.members > 1 => {
                format!("member {group}.{}", (node - 1) % self.members + 1)
            }
            Address::Group(CONTROLLER) => "controller".to_owned(),
            Address::Group(group) => format!("group {group}"),
        }
    }
}
