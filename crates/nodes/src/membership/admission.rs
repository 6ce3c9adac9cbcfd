//! Decides when a node that started with an empty folder may take part in its cluster.
//!
//! An empty folder does not show whether its node is new or has lost its data. Only the peers can
//! tell, and only those that have recorded its earlier folder. So a node becomes a member once
//! `size / 2` peers have recorded its seat, and claims that seat only after `size.div_ceil(2)`
//! peers have found it vacant. Together those are more than the `size - 1` peers, so an emptied
//! node always meets one that knows it, or has to wait for one.
//!
//! Only a majority of empty nodes that reach no other node can get past this. They found a new
//! cluster, which the intact nodes refuse.

use std::collections::BTreeSet;
use std::fmt;

use serde::{Deserialize, Serialize};

use super::card::{Card, Stage};

/// The kinds of server that have members. They survive different losses.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Server {
    Raft,
    Orders,
}

/// A peer's answer to a node that asks for admission.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(super) struct Answer {
    pub(super) card: Card,
    /// The nodes that the peer has worked with since its process started.
    pub(super) contacts: BTreeSet<usize>,
}

/// What one round of questions has found out.
#[derive(Debug, Default)]
pub(super) struct Round {
    /// At most one answer from each peer.
    pub(super) answers: Vec<Answer>,
    /// The address of a server that runs, but has no card that fits this cluster.
    pub(super) outsider: Option<String>,
}

#[derive(Debug, PartialEq, Eq)]
pub(super) enum Step {
    Wait(Obstacle),
    /// The node has claimed a seat, which its peers have yet to record.
    Announce,
    /// The node may take part once this member has answered a strong read.
    EnterAfterRead(usize),
    Enter,
    /// This peer knows the node by another folder.
    Refuse(usize),
}

/// The reason why a node cannot take part yet.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum Obstacle {
    NoMajority,
    Outsider(String),
    /// One of these nodes may know an earlier folder.
    TooFewWitnesses(Vec<usize>),
    Absent(Vec<usize>),
    NoMember,
    TwoClusters,
    Loss(Server, Vec<usize>),
    NotRestarted(Vec<usize>),
    TurnOf(usize),
    NoStrongRead,
}

/// What the operator has allowed a server to do.
#[derive(Debug, Clone, Copy)]
pub(super) struct Admission {
    pub(super) server: Server,
    pub(super) accepts_loss: bool,
}

impl Admission {
    /// Decides what the node of `card`, which has these `peers`, does after a `round`.
    pub(super) fn advance(self, card: &mut Card, peers: &[usize], round: &Round) -> Step {
        match card.stage {
            Stage::New => admit_new(card, peers, round),
            Stage::Rejoining => self.readmit(card, peers, round),
            Stage::Member => Step::Enter,
        }
    }

    /// Replaces a node's folder. Every peer has to answer, since any of them may still count on
    /// what the earlier folder has told it.
    fn readmit(self, card: &mut Card, peers: &[usize], round: &Round) -> Step {
        if let Some(address) = &round.outsider {
            return Step::Wait(Obstacle::Outsider(address.clone()));
        }
        let absent = without(peers, &round.cards(|peer| peer.stage != Stage::New));
        if !absent.is_empty() {
            return Step::Wait(Obstacle::Absent(absent));
        }
        let members = round.cards(Card::is_member);
        let Some(first) = members.first() else {
            return Step::Wait(Obstacle::NoMember);
        };
        let is_foreign = |peer: &Card| peer.has_cluster() && peer.is_foreign(first);
        if is_foreign(card) || members.iter().any(|peer| is_foreign(peer)) {
            return Step::Wait(Obstacle::TwoClusters);
        }

        let mut emptied = without(peers, &members);
        emptied.push(card.node);
        emptied.sort_unstable();
        let copies_of_a_write = match self.server {
            Server::Raft => card.size / 2 + 1,
            Server::Orders => 2,
        };
        if emptied.len() >= copies_of_a_write && !self.accepts_loss {
            return Step::Wait(Obstacle::Loss(self.server, emptied));
        }

        // A Raft node keeps the votes and acknowledgements of others in memory until it restarts.
        let has_worked_with_it = |answer: &&Answer| answer.contacts.contains(&card.node);
        let unrestarted = round.answers.iter().filter(has_worked_with_it);
        let unrestarted: Vec<_> = unrestarted.map(|answer| answer.card.node).collect();
        if self.server == Server::Raft && !unrestarted.is_empty() {
            return Step::Wait(Obstacle::NotRestarted(unrestarted));
        }

        if !card.has_cluster() {
            card.join(&round.cards(|peer| peer.has_cluster() && !is_foreign(peer)));
        }
        if !members.iter().all(|peer| peer.knows(card)) {
            return Step::Announce;
        }
        match self.server {
            // The order store refills a new disk by itself.
            Server::Orders => Step::Enter,
            // The read proves that a majority without this node has every committed entry, and a
            // newer term than any leader that it helped to elect.
            Server::Raft if members.len() > card.size / 2 => Step::EnterAfterRead(first.node),
            // Otherwise, just enough nodes enter to make a majority. A leader then needs every
            // vote, so it is the intact node with the newest log.
            Server::Raft if emptied[0] == card.node => Step::Enter,
            Server::Raft => Step::Wait(Obstacle::TurnOf(emptied[0])),
        }
    }
}

fn admit_new(card: &mut Card, peers: &[usize], round: &Round) -> Step {
    if card.has_cluster() {
        let related = round.cards(|peer| peer.has_cluster() && !peer.is_foreign(card));
        let witnesses = related.iter().filter(|peer| peer.knows(card));
        return if witnesses.count() >= card.size / 2 {
            Step::Enter
        } else {
            Step::Wait(Obstacle::NoMajority)
        };
    }

    if let Some(peer) = round.cards(|peer| peer.objects_to(card)).first() {
        return Step::Refuse(peer.node);
    }
    if let Some(cofounder) = round.cards(|peer| peer.knows(card)).first() {
        card.join(&[cofounder]);
        return Step::Announce;
    }
    if let Some(address) = &round.outsider {
        return Step::Wait(Obstacle::Outsider(address.clone()));
    }

    let is_empty = |peer: &Card| peer.stage == Stage::New && !peer.has_cluster();
    if round.answers.iter().all(|answer| is_empty(&answer.card)) {
        if round.answers.len() < card.size / 2 {
            return Step::Wait(Obstacle::NoMajority);
        }
        card.found(&round.cards(is_empty));
        return Step::Announce;
    }

    let witnesses = round.cards(Card::has_cluster);
    if witnesses.iter().any(|peer| peer.is_foreign(witnesses[0])) {
        return Step::Wait(Obstacle::TwoClusters);
    }
    if witnesses.len() < card.size.div_ceil(2) {
        return Step::Wait(Obstacle::TooFewWitnesses(without(peers, &witnesses)));
    }
    card.join(&witnesses);
    Step::Announce
}

impl Round {
    fn cards(&self, keep: impl Fn(&Card) -> bool) -> Vec<&Card> {
        let cards = self.answers.iter().map(|answer| &answer.card);
        cards.filter(|card| keep(card)).collect()
    }
}

/// Returns the `nodes` that have none of the `cards`.
fn without(nodes: &[usize], cards: &[&Card]) -> Vec<usize> {
    let is_left = |node: &usize| cards.iter().all(|card| card.node != *node);
    nodes.iter().copied().filter(is_left).collect()
}

/// Returns a phrase such as "node 1 and node 3".
fn name(nodes: &[usize]) -> String {
    let names: Vec<_> = nodes.iter().map(|node| format!("node {node}")).collect();
    names.join(" and ")
}

impl fmt::Display for Obstacle {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::NoMajority => f.write_str("a majority of the nodes must be running"),
            Self::Outsider(address) => write!(
                f,
                "the server at {address} cannot tell whether this node has had data; upgrade it \
                 if it runs release 0.6.0 or earlier, and otherwise check --peers"
            ),
            Self::TooFewWitnesses(nodes) => write!(
                f,
                "it may have had data, and too few nodes are running to rule that out; start {}, \
                 or check --data-dir",
                name(nodes)
            ),
            Self::Absent(nodes) => write!(
                f,
                "all nodes must be running; start {}, and give --rejoin to any node without data",
                name(nodes)
            ),
            Self::NoMember => f.write_str(
                "no node has any data; for a new cluster, start all nodes with empty folders and \
                 without --rejoin",
            ),
            Self::TwoClusters => f.write_str(
                "the running nodes belong to different clusters; stop those that have the wrong \
                 data, and move their folders aside",
            ),
            Self::Loss(server, nodes) => {
                let loss = match server {
                    Server::Raft => "the acknowledged writes that only they had",
                    Server::Orders => {
                        "the orders and prices that only they had, and the ids of lost orders may \
                         be given out again"
                    }
                };
                write!(
                    f,
                    "{} have no data, so going on loses {loss}; put their folders back, or \
                     restart them with --rejoin --accept-loss",
                    name(nodes)
                )
            }
            Self::NotRestarted(nodes) => write!(
                f,
                "what its earlier folder has confirmed must be forgotten first; restart {}",
                name(nodes)
            ),
            Self::TurnOf(node) => write!(f, "node {node} has to rejoin first"),
            Self::NoStrongRead => f.write_str("the other nodes have yet to elect a leader"),
        }
    }
}

#[cfg(test)]
mod tests;
