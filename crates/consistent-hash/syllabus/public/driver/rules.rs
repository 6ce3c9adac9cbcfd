//! Checks the essential rules on a ring.

use std::collections::{BTreeMap, BTreeSet};

use super::super::version::{COPIES, MOVES, PLACEMENT};
use super::cluster::{Cluster, Probe, node, ring_of};
use crate::{ConsistentHashRing, LookupResult, hash_key};

/// A member with fewer virtual nodes can get far more or less than its share by chance.
const MIN_POSITIONS_FOR_SHARE: usize = 100;
/// The number of keys with which the members' shares are measured.
const SAMPLE_LEN: usize = 700;

/// The essential rule that a history checks.
#[derive(Clone, Copy, PartialEq)]
pub(crate) enum Rule {
    /// The keys are spread roughly by weight, and rings with the same members agree.
    Placement,
    /// A key has enough copies, on different members.
    Copies,
    /// A key moves only to a node that joins, or from one that leaves.
    Moves,
}

impl Probe {
    fn find(&self, ring: &ConsistentHashRing) -> Result<LookupResult, String> {
        let found = match self {
            Self::Key(key) => ring.lookup(key),
            Self::Hash(hash) => ring.lookup_hash(*hash),
        };
        found.ok_or_else(|| {
            format!("the ring has members, but the lookup of {self:?} gave None ({PLACEMENT})")
        })
    }
}

impl Cluster<'_> {
    pub fn check(&mut self, rule: Rule) -> Result<(), String> {
        let edges = std::mem::take(&mut self.edges);
        if self.weights.is_empty() {
            return Ok(());
        }

        let mut probes: Vec<Probe> = self.primaries.keys().cloned().collect();
        if rule != Rule::Placement {
            probes.extend(edges.into_iter().map(Probe::Hash));
        }
        for probe in probes {
            let found = probe.find(&self.ring)?;
            match rule {
                Rule::Placement => self.check_hash(&probe, &found.primary.id)?,
                Rule::Copies => self.check_copies(&probe, &found)?,
                Rule::Moves => self.check_move(&probe, found.primary.id)?,
            }
        }
        self.joined.clear();
        self.left.clear();
        Ok(())
    }

    fn check_copies(&self, probe: &Probe, found: &LookupResult) -> Result<(), String> {
        let holders = [&found.primary].into_iter().chain(&found.replicas);
        let ids: Vec<&String> = holders.map(|node| &node.id).collect();
        let expected = self.settings.replication_factor.min(self.weights.len());
        let problem = if let Some(id) = ids.iter().find(|id| !self.weights.contains_key(**id)) {
            format!("{id} is not a member")
        } else if ids.iter().collect::<BTreeSet<_>>().len() < ids.len() {
            "its copies must be on different members".to_owned()
        } else if ids.len() < expected {
            format!("it must be on {expected} members")
        } else {
            return Ok(());
        };
        Err(format!("{probe:?} is on {ids:?}, but {problem} ({COPIES})"))
    }

    fn check_move(&mut self, probe: &Probe, new: String) -> Result<(), String> {
        if !self.weights.contains_key(&new) {
            return Err(format!(
                "the primary of {probe:?} is {new}, which is not a member ({MOVES})"
            ));
        }
        let Some(primary) = self.primaries.get_mut(probe) else {
            return Ok(());
        };
        match primary.replace(new.clone()) {
            Some(old) if old != new && !self.left.contains(&old) && !self.joined.contains(&new) => {
                Err(format!(
                    "{probe:?} moved from {old}, which has not left, to {new}, which has not just \
                     joined ({MOVES})"
                ))
            }
            _ => Ok(()),
        }
    }

    fn check_hash(&self, probe: &Probe, primary: &str) -> Result<(), String> {
        let Probe::Key(key) = probe else {
            return Ok(());
        };
        let by_hash = Probe::Hash(hash_key(key)).find(&self.ring)?.primary.id;
        if by_hash == primary {
            return Ok(());
        }
        Err(format!(
            "lookup finds {key:?} on {primary}, but lookup_hash finds its hash on {by_hash} \
             ({PLACEMENT})"
        ))
    }

    /// Compares the ring with a new one that has the same members.
    pub fn check_agreement(&mut self) -> Result<(), String> {
        // Leaving and joining settles the weight of each member that was added twice.
        for id in self.added_twice.clone() {
            let weight = self.weights[&id];
            if !(self.remove(&id) && self.add(&id, weight)) {
                self.weights.clear();
                return Ok(());
            }
        }

        let mut fresh = ring_of(
            0,
            self.settings.virtual_nodes,
            self.settings.replication_factor,
        );
        for (id, &weight) in self.weights.iter().rev() {
            fresh.add_node(node(id, weight));
        }
        for number in 0..60 {
            let probe = Probe::Key(self.settings.key(number));
            let actual = probe.find(&self.ring)?.primary.id;
            let expected = probe.find(&fresh)?.primary.id;
            if actual != expected {
                return Err(format!(
                    "the primary of {probe:?} is {actual}, but a new ring with the same members \
                     says {expected} ({PLACEMENT})"
                ));
            }
        }
        Ok(())
    }

    pub fn check_shares(&self) -> Result<(), String> {
        let mut members: Vec<(&String, &u32)> = self.weights.iter().collect();
        members.retain(|(_, weight)| self.positions(**weight) >= MIN_POSITIONS_FOR_SHARE);
        if members.is_empty() || self.weights.len() == 1 {
            return Ok(());
        }

        let mut counts = BTreeMap::<String, usize>::new();
        for number in 0..SAMPLE_LEN {
            let found = Probe::Key(self.settings.key(number)).find(&self.ring)?;
            *counts.entry(found.primary.id).or_default() += 1;
        }
        let total: u32 = self.weights.values().sum();
        for (id, &weight) in members {
            let actual = counts.get(id).copied().unwrap_or(0);
            let share = SAMPLE_LEN * weight as usize / total as usize;
            // The further margins allow for the luck of a small sample.
            if actual + 10 < share / 4 || actual > 3 * share + 25 {
                return Err(format!(
                    "with the weights {:?}, {id} is the primary of {actual} of {SAMPLE_LEN} keys, \
                     expected about {share} ({PLACEMENT})",
                    self.weights
                ));
            }
        }
        Ok(())
    }
}
