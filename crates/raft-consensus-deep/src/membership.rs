//! Who belongs to the cluster, and who decides while that changes (§6).

use std::collections::{HashMap, HashSet};

/// A change by one server.
#[derive(Debug, Clone)]
pub enum ConfigChange {
    /// A server joins.
    AddServer(u64),
    /// A server leaves.
    RemoveServer(u64),
}

/// A configuration: one set of members, or two while one replaces the other.
#[derive(Debug, Clone)]
pub struct MembershipManager {
    /// The members. During a change, these are the old members.
    pub current_config: HashSet<u64>,
    /// The new members during a change.
    pub pending_config: Option<HashSet<u64>>,
    /// Whether a change is in progress, so that decisions need a majority of both sets.
    pub joint_consensus: bool,
}

impl MembershipManager {
    /// A configuration without a change.
    pub fn new(initial: HashSet<u64>) -> Self {
        Self {
            current_config: initial,
            pending_config: None,
            joint_consensus: false,
        }
    }

    /// Starts to add or remove one server. The result means the same as that of
    /// [`change_to`](Self::change_to).
    pub fn start_change(&mut self, change: ConfigChange) -> bool {
        let mut members = self.current_config.clone();
        match change {
            ConfigChange::AddServer(id) => members.insert(id),
            ConfigChange::RemoveServer(id) => members.remove(&id),
        };
        self.change_to(members)
    }

    /// Starts a change to a new set of members. Returns `false`, and changes nothing, if another
    /// change is in progress, or if the set is empty or the same as the current one.
    pub fn change_to(&mut self, members: HashSet<u64>) -> bool {
        if self.joint_consensus || members.is_empty() || members == self.current_config {
            return false;
        }
        self.pending_config = Some(members);
        self.joint_consensus = true;
        true
    }

    /// Ends the change: only the new members are left.
    pub fn commit_change(&mut self) {
        if let Some(members) = self.pending_config.take() {
            *self = Self::new(members);
        }
    }

    /// Whether these servers can decide: a majority of the members, and during a change of the new
    /// ones too.
    pub fn has_quorum(&self, votes: &HashSet<u64>) -> bool {
        self.sets()
            .all(|members| members.intersection(votes).count() > members.len() / 2)
    }

    /// The last index that a quorum has, if each server has the entries up to the index in
    /// `matched`. A server that is missing from `matched` has no entries.
    pub fn committed_index(&self, matched: &HashMap<u64, u64>) -> u64 {
        self.quorum_index(|id| matched.get(&id).copied())
    }

    /// As [`committed_index`](Self::committed_index), for a leader that keeps the indexes
    /// elsewhere.
    pub(crate) fn quorum_index(&self, matched: impl Fn(u64) -> Option<u64>) -> u64 {
        let held_by_majority = |members: &HashSet<u64>| {
            let known = members.iter().map(|&id| matched(id));
            let mut known: Vec<u64> = known.map(Option::unwrap_or_default).collect();
            known.sort_unstable_by(|one, other| other.cmp(one));
            known.get(members.len() / 2).copied().unwrap_or_default()
        };
        self.sets().map(held_by_majority).min().unwrap_or_default()
    }

    fn sets(&self) -> impl Iterator<Item = &HashSet<u64>> {
        [&self.current_config]
            .into_iter()
            .chain(&self.pending_config)
    }

    /// Whether the server belongs to one of the sets.
    pub(crate) fn contains(&self, id: u64) -> bool {
        self.sets().any(|members| members.contains(&id))
    }

    /// All other servers of the sets, in order.
    pub(crate) fn peers_of(&self, id: u64) -> Vec<u64> {
        let mut peers: Vec<u64> = self.sets().flatten().copied().collect();
        peers.sort_unstable();
        peers.dedup();
        peers.retain(|&peer| peer != id);
        peers
    }
}
