//! A shop that stores the tea of the day, and checks every answer that its clients get.

use std::collections::{BTreeMap, BTreeSet};

use cap_analyzer::{
    CapClassification, CapError, CapSimulator, ClientSession, ConsistencyLevel, SessionGuarantees,
    Version,
};
use stories::picture::{Item, Mark};
use stories::{Links, Tasks, list};

use super::action::{Action, Answer};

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
    /// Returns the known value if this one is older.
    fn advance(&mut self, version: Option<Version>, value: &str) -> Option<&str> {
        if version < self.version {
            return Some(&self.value);
        }
        *self = Self {
            version,
            value: value.into(),
        };
        None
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

pub(super) struct Shop {
    system: CapSimulator,
    tasks: Tasks,
    pub(super) links: Links,
    /// The nodes that were cut off by an input. A link between two of them stays cut until both have joined.
    isolated: BTreeSet<u32>,
    running: BTreeMap<u32, bool>,
    clients: BTreeMap<String, Client>,
    register: Known,
    refused: BTreeSet<String>,
    pub(super) answers: BTreeMap<u32, Result<Answer, CapError>>,
    /// For the picture.
    pub(super) operations: Vec<Item>,
    pub(super) used: BTreeSet<String>,
    /// What went wrong, for each broken guarantee.
    pub(super) damage: BTreeMap<&'static str, String>,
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
            used: BTreeSet::new(),
            damage: BTreeMap::new(),
        }
    }

    pub(super) fn set_running(&mut self, node: u32, running: bool) {
        self.running.insert(node, running);
    }

    pub(super) fn act(&mut self, node: u32, action: Action) {
        // The player may have healed one of their links.
        self.isolated = NODES
            .into_iter()
            .filter(|it| self.is_isolated(*it))
            .collect();
        let reached = self.connect(node);
        let damage = self.damage.clone();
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
                let first_round = 2 * (reached.len() as u32 - 1);
                self.system.network().stop_after(Some(first_round));
                self.write(client, value)
            }
            Action::Read(client, level) => self.read(&client, level, &reached),
        };
        let operation = super::picture::operation(node, &action, &answer);
        self.operations
            .extend(operation.map(|it| it.mark_if(self.damage != damage, Mark::Wrong)));
        self.answers.insert(node, answer);
    }

    pub(super) fn value(&mut self, node: u32) -> Option<String> {
        let record = self.system.network().look(node, KEY)?;
        Some(String::from_utf8_lossy(&record.value).into_owned())
    }

    pub(super) fn facts(&mut self, node: u32) -> Vec<(&'static str, String)> {
        // A node is not cut off merely because both others are.
        let mut unreached = self.unreached(node).into_iter();
        let link = if self.is_alone(node)
            && (self.is_isolated(node) || unreached.any(|it| !self.is_isolated(it)))
        {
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

    fn is_alone(&self, node: u32) -> bool {
        self.unreached(node).len() == NODES.len() - 1
    }

    fn is_isolated(&self, node: u32) -> bool {
        self.isolated.contains(&node) && self.is_alone(node)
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
        self.used.insert(value.clone());
        let client = self.clients.entry(name).or_default();
        let write = self
            .system
            .write_in(&mut client.session, KEY, value.clone().into());
        let result = self.tasks.block_on(write);
        if matches!(result, Err(CapError::QuorumNotMet { .. })) {
            self.refused.insert(value.clone());
        }
        client.in_doubt |= result == Err(CapError::PartitionUnavailable);
        let version = Some(result?.version);
        client.known.advance(version, &value);
        if let Some(known) = self.register.advance(version, &value) {
            self.damage
                .insert(REGISTER, format!("{value} loses to the earlier {known}"));
        }
        Ok(Answer::Written)
    }

    fn read(
        &mut self,
        name: &str,
        level: ConsistencyLevel,
        reached: &[u32],
    ) -> Result<Answer, CapError> {
        let is_strong = level == ConsistencyLevel::Linearizable;
        let is_eventual = level == ConsistencyLevel::Eventual;
        let client = self.clients.entry(name.into()).or_default();
        let result = self
            .tasks
            .block_on(self.system.read_in(&mut client.session, KEY, level));
        if result.is_err() && !is_strong && (is_eventual || !client.in_doubt) {
            let network = self.system.network();
            let able = reached.iter().find(|&&node| {
                is_eventual || network.look(node, KEY).map(|it| it.version) >= client.known.version
            });
            if let Some(node) = able {
                self.damage.insert(
                    SERVICE,
                    format!("{name} is refused, but node {node} could answer"),
                );
            }
        }
        let found = result?;
        let answer = match &found.value {
            Some(bytes) => Answer::Found(String::from_utf8_lossy(bytes).into_owned()),
            None => Answer::NotFound,
        };
        let value = answer.to_string();
        if found.value.is_some() && self.refused.contains(&value) {
            self.damage
                .insert(REFUSAL, format!("{name} reads {value}, which was refused"));
        }
        if let Some(known) = client
            .known
            .advance(found.version, &value)
            .filter(|_| !is_eventual)
        {
            self.damage.insert(
                SESSION,
                format!("{name} has seen {known}, and now reads {value}"),
            );
        }
        if is_strong && let Some(known) = self.register.advance(found.version, &value) {
            self.damage.insert(
                REGISTER,
                format!("{name} reads {value} after {known} took effect"),
            );
        }
        Ok(answer)
    }
}
