//! A router: it keeps a ring of the servers that it has heard of, and looks after the last tea that it stored.

use std::collections::{BTreeMap, BTreeSet, HashSet};
use std::fmt;

use consistent_hash::{ConsistentHashConfig, ConsistentHashRing, PhysicalNode, hash_key};
use stories::list;

pub(super) const TEAS: [&str; 3] = ["rooibos", "assam", "chai"];
const COPIES: usize = 3;

/// The primary of each of the [`TEAS`].
type Primaries = [Option<String>; 3];

#[derive(Clone, Copy)]
pub(crate) enum Change {
    /// A server with its weight.
    Join(&'static str, u32),
    Leave(&'static str),
}

impl fmt::Debug for Change {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Join(server, weight) => write!(f, "join {server} {weight}"),
            Self::Leave(server) => write!(f, "leave {server}"),
        }
    }
}

pub(super) struct Stored {
    pub(super) tea: &'static str,
    /// The servers that have a copy.
    pub(super) servers: Vec<String>,
    /// How many different servers got a copy when the tea was stored, and how many should have.
    reached: usize,
    required: usize,
}

#[derive(Default)]
pub(crate) struct Router {
    name: String,
    /// Made at its first use, so that a game can begin before `new` is written.
    pub(super) ring: Option<ConsistentHashRing>,
    /// The weights that the router was told, whatever its ring has made of them.
    pub(super) members: BTreeMap<&'static str, u32>,
    pub(super) primaries: Primaries,
    /// The server that changed last, and the primaries before that.
    pub(super) last_change: Option<(&'static str, Primaries)>,
    pub(super) stored: Option<Stored>,
}

impl Router {
    pub(super) fn new(name: &str) -> Self {
        Self {
            name: name.to_owned(),
            ..Self::default()
        }
    }

    pub(super) fn has_members(&self) -> bool {
        !self.members.is_empty()
    }

    fn ring(&mut self) -> &mut ConsistentHashRing {
        self.ring.get_or_insert_with(|| {
            ConsistentHashRing::new(ConsistentHashConfig {
                virtual_nodes: 1,
                replication_factor: COPIES,
            })
        })
    }

    pub(super) fn apply(&mut self, change: Change) {
        let (server, must_copy) = match change {
            Change::Join(server, weight) => (server, self.join(server, weight)),
            Change::Leave(server) => (server, self.leave(server)),
        };
        let primaries = TEAS.map(|tea| self.ring().lookup(tea).map(|found| found.primary.id));
        self.last_change = Some((server, std::mem::replace(&mut self.primaries, primaries)));
        if let Some(mut stored) = self.stored.take()
            && self.has_members()
        {
            let primary = self.primary(stored.tea).filter(|_| must_copy);
            let target = primary.filter(|id| !stored.servers.contains(id));
            stored.servers.extend(target.cloned());
            self.stored = Some(stored);
        }
    }

    /// Returns whether the stored tea must be copied to its primary.
    fn join(&mut self, server: &'static str, weight: u32) -> bool {
        let arcs = self.ring().add_node(PhysicalNode {
            id: server.to_owned(),
            address: format!("{server}.example:8080"),
            weight,
        });
        // The handout leaves open which arcs a replacement returns.
        let is_replacement = self.members.insert(server, weight).is_some();
        is_replacement || is_among(self.arc_of_stored(), &arcs)
    }

    /// Returns whether the stored tea must be copied to its primary.
    fn leave(&mut self, server: &'static str) -> bool {
        let arc = self.arc_of_stored();
        let arcs = self.ring().remove_node(server);
        self.members.remove(server);
        if let Some(stored) = &mut self.stored {
            stored.servers.retain(|id| id != server);
        }
        is_among(arc, &arcs)
    }

    /// The end of the arc in which the stored tea lies.
    fn arc_of_stored(&mut self) -> Option<u64> {
        let hash = hash_key(self.stored.as_ref()?.tea);
        let positions = self.ring().ring_debug().into_iter().map(|(at, _)| at);
        positions.min_by_key(|at| at.wrapping_sub(hash))
    }

    pub(super) fn store(&mut self, tea: &'static str) {
        let found = self.ring().lookup(tea).into_iter();
        let nodes = found.flat_map(|found| [found.primary].into_iter().chain(found.replicas));
        let servers: Vec<String> = nodes.map(|node| node.id).collect();
        self.stored = Some(Stored {
            tea,
            reached: BTreeSet::from_iter(&servers).len(),
            required: COPIES.min(self.members.len()),
            servers,
        });
    }

    pub(super) fn primary(&self, tea: &str) -> Option<&String> {
        self.primaries[TEAS.iter().position(|it| *it == tea)?].as_ref()
    }

    pub(super) fn check_moves(&self) -> Result<(), String> {
        let Some((server, before)) = &self.last_change else {
            return Ok(());
        };
        for (tea, old) in TEAS.iter().zip(before) {
            if let (Some(old), Some(new)) = (old, self.primary(tea))
                && old != new
                && old != server
                && new != server
            {
                return Err(format!(
                    "{} moves {tea} from {old} to {new}, although only {server} has changed",
                    self.name
                ));
            }
        }
        Ok(())
    }

    pub(super) fn check_agreement(&self, other: &Self) -> Result<(), String> {
        for tea in TEAS {
            let [ours, theirs] = [self, other].map(|router| list(router.primary(tea)));
            if ours != theirs && self.members == other.members {
                return Err(format!(
                    "{} looks for {tea} on {ours}, and {} looks on {theirs}",
                    self.name, other.name
                ));
            }
        }
        Ok(())
    }

    pub(super) fn check_copies(&self) -> Result<(), String> {
        match &self.stored {
            Some(stored) if stored.reached < stored.required => Err(format!(
                "{} has stored {} on only {} of the {} servers that it needs",
                self.name, stored.tea, stored.reached, stored.required
            )),
            _ => Ok(()),
        }
    }

    pub(super) fn check_primary_has_copy(&self) -> Result<(), String> {
        let Some(Stored { tea, servers, .. }) = &self.stored else {
            return Ok(());
        };
        match self.primary(tea) {
            Some(primary) if !servers.contains(primary) => Err(format!(
                "{} looks for {tea} on {primary}, which has no copy",
                self.name
            )),
            _ => Ok(()),
        }
    }

    pub(super) fn row(&self) -> Vec<(&'static str, String)> {
        let members = self.members.iter();
        let members = members.map(|(server, weight)| format!("{server}:{weight}"));
        let mut facts = vec![("members", list(members))];
        facts.extend(TEAS.map(|tea| (tea, list(self.primary(tea)))));
        if let Some(Stored { tea, servers, .. }) = &self.stored {
            facts.push(("copies", format!("{tea} on {}", list(servers))));
        }
        facts
    }
}

fn is_among(arc: Option<u64>, arcs: &HashSet<u64>) -> bool {
    arc.is_some_and(|end| arcs.contains(&end))
}
