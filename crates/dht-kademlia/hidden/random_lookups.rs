//! Runs lookups in small random networks, and checks their requests against the rules of 1.6. Nodes
//! are identified by the first byte of their ids.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::sync::Arc;

use testbed::Difference;
use testbed::strategy::{BoxedStrategy, Strategy, any, edge, vec};

use super::peers::{answer_with, first_byte, id, introduce, peer};
use super::run;
use super::world::submission_side::{Request, World};
use crate::{KademliaMessage, KademliaNode, Key, NodeAddr};

/// The node under test.
pub(super) const LOCAL: u8 = 0xA5;
const TARGET: u8 = 0x5A;

/// The method that starts a lookup.
#[derive(Clone, Copy)]
pub(super) enum Method {
    FindNode,
    Get,
}

#[derive(Clone, Copy)]
pub(super) struct Setting {
    pub method: Method,
    pub k: usize,
    pub alpha: usize,
}

#[derive(Debug, Clone, Copy, PartialEq)]
enum Speed {
    Silent,
    Fast,
    Slow,
}

/// A node of the random network.
#[derive(Clone)]
struct Member {
    id: u8,
    /// Whether the node under test knows it from the beginning.
    is_known: bool,
    speed: Speed,
    /// The nodes that it names. Some of them may not exist.
    names: Vec<u8>,
}

impl fmt::Debug for Member {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let known = if self.is_known {
            "has sent a Ping"
        } else {
            "is unknown"
        };
        write!(f, "node {} {known}, and ", self.id)?;
        match self.speed {
            Speed::Silent => write!(f, "will not answer"),
            Speed::Fast => write!(f, "will soon name the first k of {:?}", self.names),
            Speed::Slow => write!(f, "will belatedly name the first k of {:?}", self.names),
        }
    }
}

fn members() -> BoxedStrategy<Vec<Member>> {
    // The mask leaves only 16 ids, so that most of the named nodes exist.
    let id = || {
        edge::or(
            any::<u8>().prop_map(|id| id & 0b1101_0100),
            vec![1, 0x21, 0x7F, 0xA4, LOCAL, TARGET],
        )
    };
    let speed = (0..4_u8).prop_map(|draw| match draw {
        0 => Speed::Silent,
        1 | 2 => Speed::Fast,
        _ => Speed::Slow,
    });
    let member = (id(), any::<bool>(), speed, vec(id(), 0..5));
    let member = member.prop_map(|(id, is_known, speed, names)| Member {
        id,
        is_known,
        speed,
        names,
    });
    vec(member, 1..20)
}

/// The record of one lookup of [`TARGET`].
pub(super) struct Trace {
    k: usize,
    alpha: usize,
    /// The routing table before the lookup.
    table: BTreeSet<u8>,
    requests: Vec<Request>,
    most_open: usize,
    /// What `find_node` returned, or `None` if the method was `get`.
    found: Option<Vec<u8>>,
}

impl Trace {
    /// Checks the essential rule: the k nearest known nodes have all answered.
    pub(super) fn check_complete(&self) -> Result<(), String> {
        let mut known = self.table.clone();
        known.extend(self.requests.iter().filter_map(named).flatten());
        known.remove(&LOCAL);
        for request in &self.requests {
            if request.outcome.is_some() && named(request).is_none() {
                known.remove(&first_byte(request.to));
            }
        }

        let nearest = self.k_nearest(known);
        let answered = self.answered();
        let Some(missing) = nearest.iter().find(|id| !answered.contains(id)) else {
            return Ok(());
        };
        Err(format!(
            "ended without an answer from node {missing}, one of the nearest known nodes \
             {nearest:?}. A lookup may end only when the k nearest nodes that it knows have \
             answered. (1.6)"
        ))
    }

    pub(super) fn check_all_rules(&self) -> Result<(), String> {
        self.check_complete()?;

        if let Some(request) = self
            .requests
            .iter()
            .find(|request| self.is_too_far(request))
        {
            let node = first_byte(request.to);
            return Err(format!(
                "asked node {node} although it knew k nearer nodes. A lookup may ask only nodes \
                 that are among the k nearest at that moment. (1.6)"
            ));
        }

        let expected = self.k_nearest(self.answered());
        if let Some(found) = &self.found
            && *found != expected
        {
            return Err(format!(
                "returned {found:?}, expected {expected:?}. A lookup must return the k nearest \
                 nodes that answered, nearest first. (1.6)"
            ));
        }

        let asked: Vec<u8> = self
            .requests
            .iter()
            .map(|request| first_byte(request.to))
            .collect();
        if asked.contains(&LOCAL) {
            return Err(format!(
                "asked the nodes {asked:?}. A lookup must never ask the local node itself. (1.6)"
            ));
        }
        if BTreeSet::from_iter(&asked).len() < asked.len() {
            return Err(format!(
                "asked the nodes {asked:?}. A lookup must ask each node at most once. (1.6)"
            ));
        }

        if self.most_open > self.alpha {
            return Err(format!(
                "had {} requests open at once, expected at most {}. A lookup must never have more \
                 than α requests open. (1.6)",
                self.most_open, self.alpha
            ));
        }
        Ok(())
    }

    fn answered(&self) -> BTreeSet<u8> {
        self.requests
            .iter()
            .filter(|request| named(request).is_some())
            .map(|request| first_byte(request.to))
            .collect()
    }

    fn k_nearest(&self, nodes: BTreeSet<u8>) -> Vec<u8> {
        let mut nodes: Vec<u8> = nodes.into_iter().collect();
        nodes.sort_by_key(|id| id ^ TARGET);
        nodes.truncate(self.k);
        nodes
    }

    /// Whether the lookup knew k nearer nodes, none of them silent, when it sent `request`. Events
    /// at that very instant count in the lookup's favour.
    fn is_too_far(&self, request: &Request) -> bool {
        let mut known = self.table.clone();
        for earlier in &self.requests {
            if earlier.ends < request.sent {
                known.extend(named(earlier).unwrap_or_default());
            }
        }
        for earlier in &self.requests {
            if earlier.ends <= request.sent && named(earlier).is_none() {
                known.remove(&first_byte(earlier.to));
            }
        }

        let distance = first_byte(request.to) ^ TARGET;
        known.retain(|&id| id != LOCAL && (id ^ TARGET) < distance);
        known.len() >= self.k
    }
}

fn first_bytes(nodes: &[NodeAddr]) -> Vec<u8> {
    nodes.iter().map(|node| first_byte(node.id)).collect()
}

/// The nodes that the answer to a request named, or `None` if there was no such answer.
fn named(request: &Request) -> Option<Vec<u8>> {
    match request.answer()? {
        KademliaMessage::NodesFound { nodes } => Some(first_bytes(nodes)),
        KademliaMessage::ValueNotFound { closer_nodes } => Some(first_bytes(closer_nodes)),
        _ => None,
    }
}

fn look_up(members: &[Member], Setting { method, k, alpha }: Setting) -> Trace {
    let others = members.iter().filter(|member| member.id != LOCAL);
    let network: BTreeMap<u8, Member> = others.map(|member| (member.id, member.clone())).collect();
    let script = network.clone();
    let world = World::new(move |to, request| {
        let member = script.get(&first_byte(to))?;
        if member.speed == Speed::Silent {
            return None;
        }
        let nodes = member.names.iter().copied().take(k.max(1)).map(peer);
        Some(answer_with(request, nodes.collect()))
    });
    let slow = network
        .values()
        .filter(|member| member.speed == Speed::Slow);
    world.slow_down(slow.map(|member| id(member.id)).collect());

    let transport = Arc::new(world.clone());
    let mut node = KademliaNode::with_transport(id(LOCAL), transport, k, alpha);
    let known = network.values().filter(|member| member.is_known);
    introduce(&mut node, known.map(|member| member.id));
    let table = first_bytes(&node.routing_table().all_nodes());

    let found = match method {
        Method::FindNode => Some(first_bytes(&run(node.find_node(id(TARGET))))),
        Method::Get => {
            _ = run(node.get(&Key(id(TARGET).0)));
            None
        }
    };
    Trace {
        k: k.max(1),
        alpha: alpha.max(1),
        table: table.into_iter().collect(),
        requests: world.requests(),
        most_open: world.most_open(),
        found,
    }
}

/// Checks a lookup with each setting in many networks, and reports the smallest that fails.
#[track_caller]
pub(super) fn check_random_lookups(
    name: &str,
    settings: Vec<Setting>,
    check: fn(&Trace) -> Result<(), String>,
) {
    testbed::compare(name, 75, members, move |members| {
        for &setting in &settings {
            if let Err(what) = check(&look_up(members, setting)) {
                let Setting { method, k, alpha } = setting;
                let call = match method {
                    Method::FindNode => "find_node",
                    Method::Get => "get",
                };
                let message = format!(
                    "`{call}({TARGET})` of node {LOCAL} with k = {k} and α = {alpha} (ids by their \
                     first byte; nodes that are not listed do not answer): {what}"
                );
                let after = members.len();
                return Err(Difference { after, message });
            }
        }
        Ok(())
    });
}
