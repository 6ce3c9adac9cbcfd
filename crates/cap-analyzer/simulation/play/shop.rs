//! A shop that stores the tea of the day, and checks every answer that its clients get.

use std::collections::{BTreeMap, BTreeSet};

use cap_analyzer::{
    CapClassification, CapError, CapSimulator, ClientSession, ConsistencyLevel, SessionGuarantees,
    Version,
};
use stories::picture::{Item, Mark};
use stories::{InstantMessage, Links, Tasks, list};

use super::action::{Action, Answer};
use super::messages::{self, Replica};

const KEY: &str = "tea";
const NODES: [u32; 3] = [1, 2, 3];

pub(super) const REGISTER: &str = "strong operations are linearizable";
pub(super) const REFUSAL: &str = "a refused write never takes effect";
pub(super) const SESSION: &str = "a session never goes back in time";
pub(super) const SERVICE: &str = "a weak read is served whenever it can be";
pub(super) const GUARANTEES: [&str; 4] = [REGISTER, REFUSAL, SESSION, SERVICE];

/// The newest value that a client has been told about.
#[derive(Default)]
struct Known {
    version: Option<Version>,
    value: String,
}

impl Known {
    /// Remembers the value, unless a newer one is known.
    fn advance(&mut self, version: Option<Version>, value: &str) {
        if version >= self.version {
            self.version = version;
            self.value = value.into();
        }
    }
}

struct Client {
    session: ClientSession,
    known: Known,
    /// After a write with an unknown outcome, a session may insist on that write too.
    in_doubt: bool,
}

impl Default for Client {
    fn default() -> Self {
        Self {
            session: ClientSession::new(SessionGuarantees::default()),
            known: Known::default(),
            in_doubt: false,
        }
    }
}

/// The student's system, together with what is needed to check the [`GUARANTEES`].
pub(super) struct Shop {
    system: CapSimulator,
    tasks: Tasks,
    pub(super) links: Links,
    /// The nodes that were cut off by an input. A link between two of them stays cut until both
    /// have joined.
    isolated: BTreeSet<u32>,
    running: BTreeMap<u32, bool>,
    clients: BTreeMap<String, Client>,
    /// The newest value that a strong operation has confirmed.
    register: Known,
    /// The values whose writes failed with `QuorumNotMet`.
    refused: BTreeSet<String>,
    /// Each node's latest answer.
    pub(super) answers: BTreeMap<u32, Result<Answer, CapError>>,
    /// All reads and writes so far, as the picture shows them.
    pub(super) operations: Vec<Item>,
    /// The messages of the last operation.
    pub(super) messages: Vec<InstantMessage>,
    pub(super) used_values: BTreeSet<String>,
    /// What went wrong, for each broken guarantee.
    pub(super) violations: BTreeMap<&'static str, String>,
}

impl Shop {
    pub(super) fn new() -> Self {
        Self {
            system: CapSimulator::new(3, CapClassification::CP),
            tasks: Tasks::default(),
            links: Links::default(),
            isolated: BTreeSet::new(),
            running: BTreeMap::new(),
            clients: BTreeMap::new(),
            register: Known::default(),
            refused: BTreeSet::new(),
            answers: BTreeMap::new(),
            operations: Vec::new(),
            messages: Vec::new(),
            used_values: BTreeSet::new(),
            violations: BTreeMap::new(),
        }
    }

    pub(super) fn set_running(&mut self, node: u32, running: bool) {
        self.running.insert(node, running);
    }

    /// Performs an action at `node`, and records any guarantee that it breaks.
    pub(super) fn act(&mut self, node: u32, action: Action) {
        // A node is no longer isolated once the player has healed one of its links.
        self.isolated = NODES
            .into_iter()
            .filter(|it| self.is_isolated(*it))
            .collect();
        let reached = self.connect(node);

        let violations_before = self.violations.clone();
        let values_before = NODES.map(|id| self.value(id));
        let answer = match action.clone() {
            Action::Cut => {
                self.isolated.insert(node);
                return self.rewire(node);
            }
            Action::Join => {
                self.isolated.remove(&node);
                return self.rewire(node);
            }
            Action::Write(client, value) => self.write(client, value),
            Action::HalfWrite(client, value) => {
                // The first round takes a request and a response for each other node.
                let first_round = 2 * (reached.len() as u32 - 1);
                self.system.network().stop_after(Some(first_round));
                self.write(client, value)
            }
            Action::Read(client, level) => self.read(&client, level, &reached),
        };

        if let Some(item) = super::picture::operation(node, &action, &answer) {
            let is_wrong = self.violations != violations_before;
            self.operations.push(item.mark_if(is_wrong, Mark::Wrong));
        }

        let replicas = NODES.map(|id| Replica {
            id,
            is_reached: reached.contains(&id),
            before: values_before[id as usize - 1].clone(),
            after: self.value(id),
        });
        let own = &replicas[node as usize - 1];
        let others = replicas.iter().filter(|other| other.id != node);
        self.messages = others
            .flat_map(|other| messages::between(own, other, &action, &answer))
            .collect();
        self.answers.insert(node, answer);
    }

    pub(super) fn value(&mut self, node: u32) -> Option<String> {
        let record = self.system.network().look(node, KEY)?;
        Some(String::from_utf8_lossy(&record.value).into_owned())
    }

    pub(super) fn facts(&mut self, node: u32) -> Vec<(&'static str, String)> {
        let link = if self.appears_cut_off(node) {
            "cut"
        } else {
            "up"
        };
        let answer = self.answers.get(&node).map(|answer| match answer {
            Ok(answer) => answer.to_string(),
            Err(CapError::QuorumNotMet { .. }) => "QuorumNotMet".to_owned(),
            Err(CapError::PartitionUnavailable) => "PartitionUnavailable".to_owned(),
        });
        vec![
            ("link", link.into()),
            ("tea", list(self.value(node))),
            ("answered", list(answer)),
        ]
    }

    /// The nodes whose links to `node` are cut.
    fn unreached(&self, node: u32) -> Vec<u32> {
        let is_cut = |other: &u32| self.links.is_cut(node.into(), (*other).into());
        NODES.into_iter().filter(is_cut).collect()
    }

    fn has_no_links(&self, node: u32) -> bool {
        self.unreached(node).len() == NODES.len() - 1
    }

    /// Whether the node was cut off by an input, and still has no links.
    fn is_isolated(&self, node: u32) -> bool {
        self.isolated.contains(&node) && self.has_no_links(node)
    }

    /// Whether to show the node as cut off. It is not enough that both other nodes are isolated.
    fn appears_cut_off(&self, node: u32) -> bool {
        let mut others = NODES.into_iter().filter(|&other| other != node);
        let others_are_isolated = others.all(|other| self.is_isolated(other));
        self.is_isolated(node) || (self.has_no_links(node) && !others_are_isolated)
    }

    /// Cuts or heals the links of a node that has just been cut off, or has joined.
    fn rewire(&self, node: u32) {
        for other in NODES {
            let is_cut = self.isolated.contains(&node) || self.isolated.contains(&other);
            self.links.set_cut(node.into(), other.into(), is_cut);
        }
    }

    /// Sets the network up for a client at `node`, and returns the nodes that it reaches.
    fn connect(&mut self, node: u32) -> Vec<u32> {
        self.system.client_at(&format!("node-{node}"));
        let unreached = self.unreached(node);
        let network = self.system.network();
        network.heal();
        network.stop_after(None);
        network.cut(unreached);
        for (&other, &running) in &self.running {
            if !running || self.isolated.contains(&other) {
                network.cut([other]);
            }
        }
        network
            .nodes()
            .filter(|&to| network.ask(node, to, KEY).is_some())
            .collect()
    }

    fn write(&mut self, name: String, value: String) -> Result<Answer, CapError> {
        self.used_values.insert(value.clone());
        let client = self.clients.entry(name).or_default();
        let write = self
            .system
            .write_in(&mut client.session, KEY, value.clone().into());
        let result = self.tasks.block_on(write);
        match result {
            Err(CapError::QuorumNotMet { .. }) => {
                self.refused.insert(value.clone());
            }
            Err(CapError::PartitionUnavailable) => client.in_doubt = true,
            Ok(_) => {}
        }

        let version = Some(result?.version);
        if version < self.register.version {
            let message = format!("{value} loses to the earlier {}", self.register.value);
            self.violations.insert(REGISTER, message);
        }
        self.register.advance(version, &value);
        client.known.advance(version, &value);
        Ok(Answer::Written)
    }

    fn read(
        &mut self,
        name: &str,
        level: ConsistencyLevel,
        reached: &[u32],
    ) -> Result<Answer, CapError> {
        let client = self.clients.entry(name.into()).or_default();
        let read = self.system.read_in(&mut client.session, KEY, level);
        let result = self.tasks.block_on(read);
        let found = match result {
            Ok(found) => found,
            Err(error) => {
                self.check_refusal(name, level, reached);
                return Err(error);
            }
        };

        let answer = match &found.value {
            Some(bytes) => Answer::Found(String::from_utf8_lossy(bytes).into_owned()),
            None => Answer::NotFound,
        };
        let value = answer.to_string();
        if found.value.is_some() && self.refused.contains(&value) {
            let message = format!("{name} reads {value}, which was refused");
            self.violations.insert(REFUSAL, message);
        }

        if level != ConsistencyLevel::Eventual && found.version < client.known.version {
            let known = &client.known.value;
            let message = format!("{name} has seen {known}, and now reads {value}");
            self.violations.insert(SESSION, message);
        }
        client.known.advance(found.version, &value);

        if level == ConsistencyLevel::Linearizable {
            if found.version < self.register.version {
                let known = &self.register.value;
                let message = format!("{name} reads {value} after {known} took effect");
                self.violations.insert(REGISTER, message);
            }
            self.register.advance(found.version, &value);
        }
        Ok(answer)
    }

    /// Records a violation if one of the `reached` nodes could have answered a refused weak read.
    fn check_refusal(&mut self, name: &str, level: ConsistencyLevel, reached: &[u32]) {
        let client = &self.clients[name];
        let floor = match level {
            ConsistencyLevel::Eventual => None,
            ConsistencyLevel::Session if !client.in_doubt => client.known.version,
            _ => return,
        };

        let network = self.system.network();
        let version_at = |node| network.look(node, KEY).map(|record| record.version);
        if let Some(node) = reached.iter().find(|&&node| version_at(node) >= floor) {
            let message = format!("{name} is refused, but node {node} could answer");
            self.violations.insert(SERVICE, message);
        }
    }
}
