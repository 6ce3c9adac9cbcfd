//! The state of one lookup, without the network.

use std::collections::BTreeMap;

use crate::{NodeAddr, NodeId};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum State {
    New,
    Asked,
    Answered,
    Silent,
}

struct Candidate {
    node: NodeAddr,
    state: State,
}

/// The paper's node lookup: a search for the k nodes nearest to a target.
pub(crate) struct Lookup {
    local_id: NodeId,
    target: NodeId,
    k: usize,
    /// Every node that the lookup has heard of, by its distance to the target. None is ever
    /// removed: a far candidate may have to replace a silent one, and a silent one must not be
    /// asked again.
    candidates: BTreeMap<NodeId, Candidate>,
}

impl Lookup {
    pub(crate) fn new(local_id: NodeId, target: NodeId, k: usize, known: Vec<NodeAddr>) -> Self {
        let mut lookup = Self {
            local_id,
            target,
            k,
            candidates: BTreeMap::new(),
        };
        lookup.add_candidates(known);
        lookup
    }

    fn add_candidates(&mut self, nodes: impl IntoIterator<Item = NodeAddr>) {
        for node in nodes {
            if node.id != self.local_id {
                let distance = node.id.xor_distance(&self.target);
                let state = State::New;
                let candidate = Candidate { node, state };
                self.candidates.entry(distance).or_insert(candidate);
            }
        }
    }

    /// The k nearest candidates that are not silent.
    fn nearest(&self) -> impl Iterator<Item = &Candidate> {
        let candidates = self.candidates.values();
        candidates.filter(|c| c.state != State::Silent).take(self.k)
    }

    /// Picks the nearest candidate that has not been asked. Returns `None` if all of the k nearest
    /// have been.
    pub(crate) fn next_to_ask(&mut self) -> Option<NodeAddr> {
        let next = self.nearest().find(|c| c.state == State::New)?.node.clone();
        self.set_state(&next.id, State::Asked);
        Some(next)
    }

    /// Records that a node named these others. Only the first k count: a liar could name thousands.
    pub(crate) fn on_answer(&mut self, from: &NodeId, nodes: Vec<NodeAddr>) {
        self.set_state(from, State::Answered);
        self.add_candidates(nodes.into_iter().take(self.k));
    }

    /// Records that a node does not answer.
    pub(crate) fn on_silence(&mut self, from: &NodeId) {
        self.set_state(from, State::Silent);
    }

    fn set_state(&mut self, id: &NodeId, state: State) {
        let candidate = self.candidates.get_mut(&id.xor_distance(&self.target));
        candidate.expect("only candidates are asked").state = state;
    }

    /// Whether all of the k nearest candidates have answered.
    pub(crate) fn is_complete(&self) -> bool {
        self.nearest().all(|c| c.state == State::Answered)
    }

    /// All nodes that have not been silent, the nearest first.
    pub(crate) fn candidates(&self) -> Vec<NodeAddr> {
        let candidates = self.candidates.values();
        let possible = candidates.filter(|c| c.state != State::Silent);
        possible.map(|c| c.node.clone()).collect()
    }

    /// All nodes that have answered, the nearest first.
    pub(crate) fn answered(self) -> Vec<NodeAddr> {
        let candidates = self.candidates.into_values();
        let answered = candidates.filter(|c| c.state == State::Answered);
        answered.map(|c| c.node).collect()
    }
}
