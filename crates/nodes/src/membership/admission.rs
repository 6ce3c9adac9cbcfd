//! Decides when a node that started with an empty folder may take part in its cluster.
//!
//! An empty folder does not show whether its node is new or has lost its data. So a cluster is
//! founded only by all of its nodes together, and any later empty folder needs `--rejoin`.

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

/// What two nodes tell each other before they work together.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(super) struct Greeting {
    pub(super) card: Card,
    /// See [`super::Peer::name`].
    pub(super) name: String,
    /// The id of the sender's current run.
    pub(super) run: u64,
    /// The nodes that the sender has worked with in this run.
    pub(super) contacts: BTreeSet<usize>,
}

/// The answers to one round of greetings.
#[derive(Debug, Default)]
pub(super) struct Round(pub(super) Vec<Greeting>);

#[derive(Debug, PartialEq, Eq)]
pub(super) enum Step {
    Wait(Obstacle),
    /// The node may take part once this member has answered a strong read.
    EnterAfterRead(usize),
    Enter,
    /// This peer belongs to a cluster that has no seat for the node's folder.
    Refuse(usize),
}

/// The reason why a node cannot take part yet.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Obstacle {
    Founders(Vec<usize>),
    Unconfirmed,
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
            Stage::New => found(card, peers, round),
            Stage::Rejoining => self.readmit(card, peers, round),
            Stage::Refilling | Stage::Member => Step::Enter,
        }
    }

    /// Replaces a node's folder. Every peer has to answer, since any of them may still count on
    /// what the earlier folder has told it.
    fn readmit(self, card: &mut Card, peers: &[usize], round: &Round) -> Step {
        let absent = without(peers, &round.cards(|peer| peer.stage != Stage::New));
        if !absent.is_empty() {
            return Step::Wait(Obstacle::Absent(absent));
        }
        let members = round.cards(Card::takes_part);
        let Some(first) = members.first() else {
            return Step::Wait(Obstacle::NoMember);
        };
        let is_foreign = |peer: &Card| peer.has_cluster() && peer.is_foreign(first);
        if is_foreign(card) || members.iter().any(|peer| is_foreign(peer)) {
            return Step::Wait(Obstacle::TwoClusters);
        }

        let mut emptied = without(peers, &round.cards(|peer| peer.stage == Stage::Member));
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
        let unrestarted = round.0.iter().filter(|it| it.contacts.contains(&card.node));
        let unrestarted: Vec<_> = unrestarted.map(|it| it.card.node).collect();
        if self.server == Server::Raft && !unrestarted.is_empty() {
            return Step::Wait(Obstacle::NotRestarted(unrestarted));
        }

        if !card.has_cluster() {
            card.join(&round.cards(|peer| peer.has_cluster() && !is_foreign(peer)));
        }
        if !members.iter().all(|peer| peer.knows(card)) {
            return Step::Wait(Obstacle::Unconfirmed);
        }
        match (self.server, without(peers, &members).first()) {
            // The read proves that a majority without this node has every committed entry, and a
            // newer term than any leader that it helped to elect.
            (Server::Raft, _) if members.len() > card.size / 2 => Step::EnterAfterRead(first.node),
            // Otherwise, just enough nodes enter to make a majority. A leader then needs every
            // vote, so it is the intact node with the newest log.
            (Server::Raft, Some(&next)) if next < card.node => Step::Wait(Obstacle::TurnOf(next)),
            _ => Step::Enter,
        }
    }
}

/// Each node proposes the folders that it has found, and enters once all proposals are the same.
fn found(card: &mut Card, peers: &[usize], round: &Round) -> Step {
    let settled = round.cards(|peer| peer.stage != Stage::New && peer.has_cluster());
    if let Some(peer) = settled.iter().find(|peer| !peer.knows(card)) {
        return Step::Refuse(peer.node);
    }
    let agrees = |card: &Card, peer: &Card| peer.knows(card) && !peer.is_foreign(card);

    // A peer that has already entered proves that all nodes have agreed.
    if let Some(peer) = settled.first() {
        if card.has_cluster() && agrees(card, peer) {
            return Step::Enter;
        }
        card.join(&[peer]);
        return Step::Wait(Obstacle::Unconfirmed);
    }

    let founders = round.cards(|peer| peer.stage == Stage::New);
    let absent = without(peers, &founders);
    if !absent.is_empty() {
        return Step::Wait(Obstacle::Founders(absent));
    }
    let announced = card.clone();
    card.propose(&founders);
    if *card == announced && founders.iter().all(|peer| agrees(card, peer)) {
        Step::Enter
    } else {
        Step::Wait(Obstacle::Unconfirmed)
    }
}

impl Round {
    pub(super) fn cards(&self, keep: impl Fn(&Card) -> bool) -> Vec<&Card> {
        let cards = self.0.iter().map(|greeting| &greeting.card);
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
        f.write_str("this node is waiting to join its cluster: ")?;
        match self {
            Self::Founders(nodes) => write!(
                f,
                "its folder is empty, and a new cluster needs all nodes; start {}, or check \
                 --data-dir",
                name(nodes)
            ),
            Self::Unconfirmed => f.write_str("the other nodes have yet to record its folder"),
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
                    "{} are without their data, so going on loses {loss}; put this node's folder \
                     back, or restart it with --rejoin --accept-loss",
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
