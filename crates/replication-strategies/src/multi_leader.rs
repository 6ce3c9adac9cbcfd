//! Several leaders: each accepts writes, and they exchange them later.

// solution
use std::sync::{Mutex, MutexGuard, PoisonError};
// end solution
use std::collections::HashMap;

use chrono::{DateTime, Utc};

use crate::{ConflictableValue, ReplicationError};
// solution
use crate::QuorumNode;
// end solution

/// How a conflict between concurrent writes is resolved.
#[allow(clippy::type_complexity, reason = "a name would hide the arguments")]
pub enum ConflictResolver {
    /// The one with the latest timestamp stays.
    LastWriteWins,
    /// A function combines them. It must be commutative and associative.
    Merge(Box<dyn Fn(&str, &str) -> String + Send + Sync>),
}

/// A leader and what its clients read.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LeaderNode {
    /// The name of the node.
    pub id: String,
    /// The value of each key, conflicts resolved.
    pub data: HashMap<String, ConflictableValue>,
    /// The region that the leader is in.
    pub region: String,
}

/// A cluster with a leader in each region.
pub struct MultiLeaderCluster {
    // solution
    /// Each leader with its region. A leader stores all concurrent values, and never the result of the resolver.
    leaders: Mutex<Vec<(String, QuorumNode)>>,
    conflict_resolver: ConflictResolver,
    // end solution
}

impl MultiLeaderCluster {
    /// A cluster without leaders.
    pub fn new(resolver: ConflictResolver) -> Self {
        Self {
            leaders: Mutex::new(Vec::new()),
            conflict_resolver: resolver,
        }
    }

    /// Adds a leader without data, unless there is one with this id.
    pub fn add_leader(&self, id: &str, region: &str) {
        let mut leaders = self.lock();
        if leaders.iter().all(|(_, leader)| leader.id != id) {
            leaders.push((region.to_owned(), QuorumNode::new(id)));
        }
    }

    /// Writes at one leader. The value replaces all that this leader has under the key.
    pub async fn write(
        &self,
        leader: &str,
        key: &str,
        value: &str,
        now: DateTime<Utc>,
    ) -> Result<(), ReplicationError> {
        let mut leaders = self.lock();
        let leader = leaders.iter_mut().find(|(_, node)| node.id == leader);
        let (_, node) = leader.ok_or(ReplicationError::NoLeader)?;
        let context = node.record(key).seen;
        node.put(key, Some(value), &context, now);
        Ok(())
    }

    /// Two leaders exchange all writes that they know.
    pub async fn exchange(&self, one: &str, other: &str) -> Result<(), ReplicationError> {
        let mut leaders = self.lock();
        let nodes = leaders.iter_mut().map(|(_, node)| node);
        let mut nodes: Vec<_> = nodes
            .filter(|node| node.id == one || node.id == other)
            .collect();
        match &mut nodes[..] {
            [one, other] => {
                send_records(one, other);
                send_records(other, one);
            }
            [_] if one == other => {}
            _ => return Err(ReplicationError::NoLeader),
        }
        Ok(())
    }

    /// All leaders, in the order in which they were added.
    pub fn leaders(&self) -> Vec<LeaderNode> {
        let leaders = self.lock();
        let leaders = leaders.iter().map(|(region, node)| {
            let keys = node.keys().into_iter();
            let data = keys.filter_map(|key| {
                let value = self.resolve(node.record(&key).values)?;
                Some((key, value))
            });
            LeaderNode {
                id: node.id.clone(),
                data: data.collect(),
                region: region.clone(),
            }
        });
        leaders.collect()
    }

    /// Resolves two concurrent values into one. The result does not depend on their order.
    pub fn resolve_conflict(
        &self,
        v1: &ConflictableValue,
        v2: &ConflictableValue,
    ) -> ConflictableValue {
        let (first, last) = if v1.order() <= v2.order() {
            (v1, v2)
        } else {
            (v2, v1)
        };
        match &self.conflict_resolver {
            ConflictResolver::LastWriteWins => last.clone(),
            ConflictResolver::Merge(merge) => ConflictableValue {
                value: merge(&first.value, &last.value),
                version: v1.version.max(v2.version),
                timestamp: last.timestamp,
                origin: "merged".to_owned(),
            },
        }
    }
}

// solution
impl MultiLeaderCluster {
    fn lock(&self) -> MutexGuard<'_, Vec<(String, QuorumNode)>> {
        self.leaders.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// One value for all that were written at the same time. Only the reader gets it: storing it would be a new write.
    fn resolve(&self, mut values: Vec<ConflictableValue>) -> Option<ConflictableValue> {
        values.sort_by(|one, other| one.order().cmp(&other.order()));
        let values = values.into_iter();
        values.reduce(|one, other| self.resolve_conflict(&one, &other))
    }
}

fn send_records(from: &QuorumNode, to: &mut QuorumNode) {
    for key in from.keys() {
        to.merge(&key, &from.record(&key));
    }
}
// end solution
