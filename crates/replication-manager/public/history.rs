//! What has happened in a cluster, as seen from outside its nodes.

use std::collections::{BTreeMap, BTreeSet};

use test_kit::Run;

use crate::{Epoch, WalRecord};

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Vote {
    pub(super) epoch: Epoch,
    pub(super) voter: u64,
    pub(super) candidate: u64,
}

/// A node has acted as the elected primary of an epoch.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Lead {
    pub(super) epoch: Epoch,
    pub(super) node: u64,
}

#[derive(Clone, Default)]
pub(super) struct History {
    pub(super) votes: BTreeSet<Vote>,
    pub(super) leads: BTreeSet<Lead>,
    /// The nodes that have ever held a record after an append, by the record's data.
    pub(super) holders: BTreeMap<Vec<u8>, BTreeSet<u64>>,
    /// The records whose writes have succeeded, each with its primary's epoch at that time.
    pub(super) acknowledged: Vec<(Epoch, WalRecord)>,
}

impl History {
    /// Checks the elections of a cluster in which the nodes 1 to `voters` have a vote.
    pub(super) fn check_elections(&self, voters: u64, run: &Run) {
        // No node votes for two candidates in one epoch.
        let mut choices = BTreeMap::new();
        for vote in &self.votes {
            if let Some(rival) = choices.insert((vote.epoch, vote.voter), vote.candidate) {
                panic!(
                    "node {} should vote once in {:?}, but voted for nodes {rival} and {} \
                     (1.7){run}",
                    vote.voter, vote.epoch, vote.candidate
                );
            }
        }

        // Each primary has a majority. Its own vote counts unless it went to another node.
        for &Lead { epoch, node } in &self.leads {
            let is_supporter = |&voter: &u64| match choices.get(&(epoch, voter)) {
                Some(&candidate) => candidate == node,
                None => voter == node,
            };
            let supporters: Vec<u64> = (1..=voters).filter(is_supporter).collect();
            assert!(
                2 * supporters.len() as u64 > voters,
                "node {node} should neither lead {epoch:?} nor send appends in it: of {voters} \
                 voters, only {supporters:?} voted for it in that epoch (1.7){run}"
            );
        }
    }
}
