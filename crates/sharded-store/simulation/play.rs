//! How stories and the prompt steer the store. They see only what clients are told, so they fit any
//! design.

mod caption;
mod commands;
mod marker;
mod picture;
mod probe;
pub(crate) mod replay;
mod verdict;

use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use stories::picture::{Picture, Viewpoint};
use stories::{Playable, Playground, Step, list, node_named, pick_many, pick_one};
use testbed::{Boot, Cluster, World, ms};

use crate::simulation::history::History;
use crate::simulation::layout::Layout;
use crate::simulation::node::{Caller, Host, Input, Node, Role, Wire};
use crate::simulation::violation::Violation;
use crate::simulation::{checker, owners};
use crate::{ClientId, GroupId, Key, Reply, Request, Shard};

const CLIENTS: [&str; 3] = ["ana", "ben", "ops"];
/// The client that moves shards. With only one, the order of the moves is never in doubt.
const OPERATOR: ClientId = 3;
const GROUPS: [GroupId; 3] = [1, 2, 3];
const SHARDS: Shard = 6;

fn layout() -> Layout {
    let mut layout = Layout::standard();
    layout.clients = CLIENTS.len() as u64;
    layout
}

impl Playable for Node {
    const NODES: &str = "ctl g1 g2 g3 ana ben ops";
    const INTRODUCTION: &str = "ctl is the controller, and g1 to g3 are groups. A message of a \
        group to itself is a proposal on its way into the log. There are six shards, with the keys \
        0 to 5, and g1 begins with 0 and 3. Ana and Ben run transactions, and ops moves shards. \
        Ana's first write stores the value ana1, and 0:ana1@1 is that value as version 1 of key 0. \
        Try `do ana write 0 1`, and then `finish ana`.";
    const KINDS: &[&str] = &["message", "log"];
    const TIMERS: &[&str] = &["tick"];
    const INPUTS: &[(&str, &str)] = commands::INPUTS;
    const SHORTHANDS: &[(&str, &str, &str)] = commands::SHORTHANDS;
    const SENTENCES: &[(&str, &str)] = commands::SENTENCES;
    const HARMS: &[(&str, &str)] = caption::HARMS;

    fn cluster(names: &[String]) -> Result<Cluster<Self>, String> {
        if names.join(" ") != Self::NODES {
            return Err(format!("expected the nodes `{}`", Self::NODES));
        }
        let layout = Rc::new(layout());
        let marked = marker::marked_states(&layout);
        let boot = move |mut boot: Boot<Option<Vec<u8>>>| {
            if boot.restarts == 0 {
                boot.durable = marked.get(&boot.id).cloned();
            }
            Node::boot(&layout, &boot)
        };
        Ok(Cluster::new(names.len() as u64, boot))
    }

    fn guarantees(world: &mut World<Self>, _: &[String]) {
        let mut history = History::default();
        let first_owners = layout().setup.owners;
        let check = move |history: &mut History, world: &World<Self>| -> Result<(), Violation> {
            if history.observe(world)? {
                checker::check(&history.operations)?;
                owners::check(&history.operations, &first_owners)?;
            }
            Ok(())
        };
        world.invariant(
            "transactions are strictly serializable, and each takes effect once",
            move |world| {
                check(&mut history, world).map_err(|violation| {
                    mark_last_reply_as_wrong(world);
                    verdict::describe(&violation, &history.operations)
                })
            },
        );
        world.invariant("no shard is lost", marker::none_is_lost());
    }

    fn kind(message: &Wire) -> &'static str {
        match message {
            Wire::Message(_) => "message",
            Wire::Proposal(_) => "log",
        }
    }

    fn input(&self, words: &[&str], names: &[String]) -> Result<Input, String> {
        match (&self.role, words) {
            (Role::Group(_), ["depose", name]) => Ok(Input::Depose(vec![node_named(name, names)?])),
            (Role::Group(group), ["dismiss"]) if group.deposed.is_some() => Ok(Input::Dismiss),
            (Role::Group(_), ["dismiss"]) => Err("this group has no old leader".to_owned()),
            (Role::Group(_), _) => Err("a group takes `depose NODE` and `dismiss`".to_owned()),
            (Role::Gone, _) => Err("a client never returns from a crash (1.1)".to_owned()),
            (Role::Client(caller), _) if caller.is_busy() => {
                Err("this client is waiting for an answer".to_owned())
            }
            (Role::Client(caller), _) => parse_request(caller, words).map(Input::Start),
        }
    }

    fn sample_inputs(unique: usize, _: &[String]) -> Vec<String> {
        inputs_for_turn(unique, Some(GROUPS[unique / 2 % GROUPS.len()]))
    }

    fn playground() -> Playground {
        let playground = Playground::new(Self::NODES).latency(ms(8)).pace(ms(24));
        playground.clients_every(ms(45)).turns(80)
    }

    fn client_inputs(&self, turn: usize, _: &[String]) -> Vec<String> {
        let Role::Client(caller) = &self.role else {
            return Vec::new();
        };
        // Every third turn is a move.
        if turn % 3 != 1 {
            return inputs_for_turn(turn, None);
        }
        // The operator takes the shards in turn, and moves each on to the next group.
        let moves = caller.requests.len();
        let shard = moves % SHARDS;
        let group = GROUPS[(shard + moves / SHARDS + 1) % GROUPS.len()];
        vec![format!("move {shard} g{group}")]
    }

    fn buttons(node: &str, _: &[String]) -> Vec<(&'static str, String)> {
        match node {
            "ana" | "ben" => {
                let keys = pick_many("keys", 0..SHARDS);
                vec![
                    ("Write", format!("write {keys}")),
                    ("Read", format!("read {keys}")),
                ]
            }
            "ops" => {
                let shard = pick_one("shard", 0..SHARDS);
                let group = pick_one("to", GROUPS.map(|id| format!("g{id}")));
                vec![("Move", format!("move {shard} {group}"))]
            }
            _ => vec![
                (
                    "Elect a leader, and keep the old one",
                    format!("depose {}", pick_one("for", CLIENTS)),
                ),
                ("Let the old leader step down", "dismiss".to_owned()),
            ],
        }
    }

    fn title(name: &str) -> String {
        match name {
            "ctl" => "the controller".to_owned(),
            "ana" => "Ana".to_owned(),
            "ben" => "Ben".to_owned(),
            "ops" => "the operator".to_owned(),
            name => group_named(name).map_or(name.to_owned(), |id| format!("group {id}")),
        }
    }

    fn stress_inputs(&self, _: usize, _: &[String]) -> Vec<String> {
        // All requests compete for two keys, one of which keeps moving between two groups.
        match &self.role {
            Role::Client(caller) if caller.id == OPERATOR => {
                let group = GROUPS[(caller.requests.len() + 1) % 2];
                vec![format!("move 0 g{group}")]
            }
            Role::Client(_) => ["write 0", "write 0 1", "read 0", "read 1"]
                .map(str::to_owned)
                .into(),
            Role::Group(group) if group.deposed.is_some() => vec!["dismiss".to_owned()],
            Role::Group(group) if marker::shards_in(&group.state).contains(&0) => {
                vec!["depose ben".to_owned()]
            }
            Role::Group(_) | Role::Gone => Vec::new(),
        }
    }

    fn facts(&self) -> Vec<(&'static str, String)> {
        match &self.role {
            Role::Group(group) => {
                let shards = marker::shards_in(&group.state);
                let leaders = if group.deposed.is_some() { 2 } else { 1 };
                vec![("shards", list(shards)), ("leaders", leaders.to_string())]
            }
            Role::Client(caller) => {
                let state = if caller.is_busy() { "waiting" } else { "idle" };
                vec![("state", state.to_owned()), ("found", list(found(caller)))]
            }
            Role::Gone => vec![("state", "gone".to_owned()), ("found", "-".to_owned())],
        }
    }

    fn caption(&self, step: &mut Step<'_, Self>) {
        caption::describe(self, step);
    }

    fn picture(&self, at: Viewpoint<'_>) -> Picture {
        picture::of_node(self, at.id)
    }
}

/// Has the picture highlight the reply that a client returned in the last step.
fn mark_last_reply_as_wrong(world: &World<Node>) {
    let node = world.last_stepped().and_then(|id| world.get(id));
    if let Some(caller) = node.and_then(Host::caller) {
        caller.wrong_reply.set(caller.replies.len().checked_sub(1));
    }
}

/// Returns an input of each kind. It includes a move only if there is a group to move to.
fn inputs_for_turn(turn: usize, move_to: Option<GroupId>) -> Vec<String> {
    // 5 and `SHARDS` are coprime, so every key gets its turn.
    let key = turn * 5 % SHARDS;
    let other = (key + 1) % SHARDS;
    let mut inputs = vec![
        format!("write {key}"),
        format!("write {key} {other}"),
        format!("read {key} {other}"),
    ];
    inputs.extend(move_to.map(|group| format!("move {key} g{group}")));
    inputs.extend(["depose ben".to_owned(), "dismiss".to_owned()]);
    inputs
}

fn group_named(name: &str) -> Option<GroupId> {
    GROUPS.into_iter().find(|id| format!("g{id}") == name)
}

fn parse_request(caller: &Caller, words: &[&str]) -> Result<Request, String> {
    let is_operator = caller.id == OPERATOR;
    match words {
        ["move", shard, group] if is_operator => {
            let group = group_named(group).ok_or("the groups are g1, g2 and g3")?;
            Ok(Request::Move([(parse_number(shard)?, group)].into()))
        }
        _ if is_operator => Err("ops only moves shards, as in `do ops move 0 g2`".to_owned()),
        [verb @ ("read" | "write"), keys @ ..] if !keys.is_empty() => {
            let keys = keys
                .iter()
                .map(|word| parse_number(word).map(|key| key as Key));
            let reads: BTreeSet<Key> = keys.collect::<Result<_, _>>()?;
            let mut writes = BTreeMap::new();
            if *verb == "write" {
                // The checker needs values that are unique.
                let name = CLIENTS[caller.id as usize - 1];
                let value = format!("{name}{}", caller.requests.len() + 1);
                writes.extend(reads.iter().map(|key| (*key, value.clone())));
            }
            Ok(Request::Transact {
                reads,
                expects: BTreeMap::new(),
                writes,
            })
        }
        _ => Err("Ana and Ben read and write keys, as in `do ana write 0 1`".to_owned()),
    }
}

fn parse_number(word: &str) -> Result<Shard, String> {
    let number = word.parse().ok().filter(|number| *number < SHARDS);
    number.ok_or_else(|| format!("keys and shards go from 0 to 5, found `{word}`"))
}

/// What the client's latest transaction has found, once it is answered.
fn found(caller: &Caller) -> Vec<String> {
    match caller.replies.last() {
        Some(Reply::Done { before, .. }) if !caller.is_busy() => before
            .iter()
            .map(|(key, (version, value))| format!("{key}:{}@{version}", picture::or_empty(value)))
            .collect(),
        _ => Vec::new(),
    }
}
