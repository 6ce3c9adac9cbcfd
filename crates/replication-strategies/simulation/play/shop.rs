//! A shop that stores one cart, and checks every answer that its clients get.

use std::collections::{BTreeMap, BTreeSet};

use chrono::DateTime;
use replication_strategies::{HintedWrite, LeaderlessCluster, Record, ReplicationError};
use stories::picture::{Item, Mark};
use stories::{InstantMessage, Links, Tasks, list};
use testbed::NodeId;

use super::action::{Action, Answer, operation, values};
use super::messages::{self, Replica, STAND_IN};

const KEY: &str = "cart";
pub(super) const IDS: [&str; 4] = ["a", "b", "c", "d"];
pub(super) const KEPT: &str = "a value that was acknowledged or read stays until it is replaced";
pub(super) const GONE: &str = "what was replaced or deleted does not come back";
pub(super) const HINTS: &str = "a stand-in's copy lasts until the home node has the write";
pub(super) const GUARANTEES: [&str; 3] = [KEPT, GONE, HINTS];

pub(super) struct Shop {
    cluster: LeaderlessCluster,
    tasks: Tasks,
    pub(super) links: Links,
    running: BTreeSet<&'static str>,
    last_read: BTreeMap<String, Record>,
    /// Values that were acknowledged or read.
    confirmed: BTreeSet<String>,
    /// Values that a client has tried to replace.
    may_be_gone: BTreeSet<String>,
    /// Values that an acknowledged write has replaced.
    gone: BTreeSet<String>,
    pub(super) answers: BTreeMap<&'static str, Result<Answer, ReplicationError>>,
    /// Every operation so far, as the picture shows it.
    pub(super) operations: Vec<Item>,
    /// The messages of the last operation.
    pub(super) messages: Vec<InstantMessage>,
    /// Every value that was ever written. The checks need each write to have its own.
    pub(super) used: BTreeSet<String>,
    /// What went wrong, for each broken guarantee.
    pub(super) damage: BTreeMap<&'static str, String>,
}

impl Shop {
    pub(super) fn new() -> Self {
        let cluster = LeaderlessCluster::new(3, 2, 2);
        for id in IDS {
            cluster.add_node(id);
        }
        Self {
            cluster,
            tasks: Tasks::default(),
            links: Links::default(),
            running: BTreeSet::new(),
            last_read: BTreeMap::new(),
            confirmed: BTreeSet::new(),
            may_be_gone: BTreeSet::new(),
            gone: BTreeSet::new(),
            answers: BTreeMap::new(),
            operations: Vec::new(),
            messages: Vec::new(),
            used: BTreeSet::new(),
            damage: BTreeMap::new(),
        }
    }

    pub(super) fn set_running(&mut self, node: &'static str, running: bool) {
        if running {
            self.running.insert(node);
        } else {
            self.running.remove(node);
        }
    }

    fn is_cut(&self, one: &str, other: &str) -> bool {
        let id = |name| IDS.iter().take_while(|it| **it != name).count() as NodeId + 1;
        self.links.is_cut(id(one), id(other))
    }

    /// Lets only those nodes answer that can take part in this action at `node`.
    fn connect(&self, node: &str, action: &Action) {
        let mut reached = self.running.clone();
        reached.retain(|other| !self.is_cut(node, other));
        for id in IDS {
            // Hints and hash trees do not pass through `node`, so they need a link of their own.
            let has_partner = match action {
                Action::Handoff => !self.is_cut(STAND_IN, id),
                Action::AntiEntropy => {
                    let mut others = reached
                        .iter()
                        .filter(|&&other| other != id && other != STAND_IN);
                    others.any(|other| !self.is_cut(id, other))
                }
                _ => true,
            };
            self.cluster
                .set_available(id, reached.contains(id) && has_partner);
        }
    }

    pub(super) fn act(&mut self, node: &'static str, action: Action) {
        self.connect(node, &action);
        let earlier_damage = self.damage.clone();
        let before = self.replicas();
        let answer = match action.clone() {
            Action::Get(client) => self.get(client),
            Action::Put(client, value) => self.put(client, value),
            Action::Handoff => {
                self.hand_off();
                Ok(Answer::Done)
            }
            Action::AntiEntropy => {
                self.tasks.block_on(self.cluster.anti_entropy());
                Ok(Answer::Done)
            }
            Action::Purge => Ok(Answer::Purged(self.tasks.block_on(self.cluster.purge()))),
        };

        self.messages = messages::of(node, &action, &before, &self.replicas());
        let operation = operation(node, &action, &answer);
        self.operations
            .push(operation.mark_if(self.damage != earlier_damage, Mark::Wrong));
        if !matches!(action, Action::Handoff | Action::AntiEntropy) {
            self.answers.insert(node, answer);
        }
    }

    pub(super) fn facts(&self, node: &str) -> Vec<(&'static str, String)> {
        let record = self.record(node);
        let seen = record
            .seen
            .iter()
            .map(|(id, number)| format!("{id}:{number}"));
        let targets: BTreeSet<_> = self
            .hints(node)
            .into_iter()
            .map(|it| it.target_node)
            .collect();
        let answer = self.answers.get(node).map(|answer| match answer {
            Ok(answer) => answer.to_string(),
            Err(error) => format!("{error:?}"),
        });
        vec![
            ("cart", list(values(&record))),
            ("seen", list(seen)),
            ("hints", list(targets)),
            ("answered", list(answer)),
        ]
    }

    fn replicas(&self) -> [Replica; 4] {
        IDS.map(|id| Replica {
            id,
            is_available: self.cluster.inspect(id, |it| it.available) == Some(true),
            record: self.record(id),
            hints: self
                .hints(id)
                .into_iter()
                .map(|it| it.target_node)
                .collect(),
        })
    }

    pub(super) fn record(&self, node: &str) -> Record {
        self.cluster
            .inspect(node, |it| it.record(KEY))
            .unwrap_or_default()
    }

    pub(super) fn hints(&self, node: &str) -> Vec<HintedWrite> {
        self.cluster
            .inspect(node, |it| it.hints.clone())
            .unwrap_or_default()
    }

    fn get(&mut self, client: String) -> Result<Answer, ReplicationError> {
        let record = self.tasks.block_on(self.cluster.get(KEY))?;
        let found = values(&record);

        let due = &self.confirmed - &self.may_be_gone;
        if let Some(lost) = due.difference(&found).next() {
            self.damage
                .insert(KEPT, format!("{client} does not find {lost} in the cart"));
        }
        if let Some(back) = found.intersection(&self.gone).next() {
            self.damage
                .insert(GONE, format!("{client} finds {back} in the cart again"));
        }

        self.confirmed.extend(found.clone());
        self.last_read.insert(client, record);
        Ok(Answer::Cart(found))
    }

    fn put(&mut self, client: String, value: Option<String>) -> Result<Answer, ReplicationError> {
        let read = self.last_read.entry(client).or_default();
        self.used.extend(value.clone());
        self.may_be_gone.extend(values(read));

        let put = self
            .cluster
            .put(KEY, value.as_deref(), &read.seen, DateTime::UNIX_EPOCH);
        self.tasks.block_on(put)?;
        self.gone.extend(values(read));
        self.confirmed.extend(value);
        Ok(Answer::Done)
    }

    fn hand_off(&mut self) {
        let before = self.hints(STAND_IN);
        self.tasks.block_on(self.cluster.deliver_hints());
        let after = self.hints(STAND_IN);

        for hint in before {
            let target = hint.target_node;
            let seen = self.record(&target).seen;
            let lacks = hint
                .value
                .seen
                .iter()
                .any(|(id, number)| seen.get(id).unwrap_or(&0) < number);
            let is_kept = after.iter().any(|hint| hint.target_node == target);
            if lacks && !is_kept {
                self.damage.insert(
                    HINTS,
                    format!("node d has thrown away a write that node {target} lacks"),
                );
            }
        }
    }
}
