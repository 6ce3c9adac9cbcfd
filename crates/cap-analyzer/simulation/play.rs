//! How stories and the prompt steer the shop.

mod action;
mod caption;
mod messages;
mod picture;
mod shop;

use std::cell::RefCell;
use std::convert::Infallible;
use std::rc::Rc;

use cap_analyzer::ConsistencyLevel;
use stories::picture::{Picture, Viewpoint};
use stories::{InstantMessage, Links, Playable, Playground, Step};
use testbed::{Boot, Cluster, Effects, NodeId, Process, World, ms};

use action::Action;
use shop::{GUARANTEES, Shop};

/// One replica. The exercise keeps all replicas in one value, so the nodes share it, and an
/// operation is one move.
pub(crate) struct Node {
    id: u32,
    shop: Rc<RefCell<Shop>>,
}

impl Process for Node {
    type Message = Infallible;
    type Timer = ();
    type Input = Action;
    type Durable = ();

    fn on_start(&mut self, _: &mut Effects<Self>) {
        self.shop.borrow_mut().set_running(self.id, true);
    }

    fn on_message(&mut self, _: NodeId, message: Infallible, _: &mut Effects<Self>) {
        match message {}
    }

    fn on_input(&mut self, action: Action, _: &mut Effects<Self>) {
        self.shop.borrow_mut().act(self.id, action);
    }

    fn persist(self) {
        self.shop.borrow_mut().set_running(self.id, false);
    }
}

impl Playable for Node {
    const NODES: &str = "1 2 3";
    const INTRODUCTION: &str = "The nodes are the replicas of one CP `CapSimulator`, and store \
        the tea of the day. An operation is one move, so no message stays in flight: it reaches \
        the nodes whose links to its own node are not cut. `do 3 cut` cuts all links of node 3. \
        Each client has a session. Try `do 1 write Ann green`, and then `do 2 read Bob strong`.";
    const INPUTS: &[(&str, &str)] = &[
        ("write CLIENT VALUE", "a client writes at this node"),
        (
            "half-write CLIENT VALUE",
            "the same, but its second round is lost",
        ),
        ("read CLIENT LEVEL", "LEVEL is strong, session or eventual"),
        ("cut", "cut this node off from the others"),
        ("join", "connect it again, without copying anything"),
    ];
    const LEGEND: &str = "The replicas of a CP `CapSimulator` store the key `tea`, with R = W = \
        2. A step is a whole operation of the named client at that node, and `answered` is the \
        node's latest answer. Each client has a default session. `cut` isolates a node until \
        `join`. A `half-write` loses the messages of its second round.";
    const KINDS: &[&str] = &[];
    const SENTENCES: &[(&str, &str)] = &[
        ("do @1 write $2 $3", "$2 writes $3 at @1."),
        (
            "do @1 half-write $2 $3",
            "$2 writes $3 at @1, and the second round of that write is lost.",
        ),
        ("do @1 read $2 strong", "$2 asks @1 for a strong read."),
        ("do @1 read $2 session", "$2 asks @1 for a session read."),
        ("do @1 read $2 eventual", "$2 asks @1 for an eventual read."),
        ("do @1 cut", "The network cuts @1 off from the others."),
        ("do @1 join", "@1 is connected again."),
    ];
    const HARMS: &[(&str, &str)] = caption::HARMS;

    fn cluster(names: &[String]) -> Result<Cluster<Self>, String> {
        if names.join(" ") != Self::NODES {
            return Err(format!("expected the nodes {}", Self::NODES));
        }
        let shop = Rc::new(RefCell::new(Shop::new()));
        Ok(Cluster::new(names.len() as u64, move |boot: Boot<()>| {
            Self {
                id: boot.id as u32,
                shop: Rc::clone(&shop),
            }
        }))
    }

    fn guarantees(world: &mut World<Self>, _: &[String]) {
        for name in GUARANTEES {
            world.invariant(name, move |world| {
                let violation = world
                    .nodes()
                    .find_map(|(_, node)| node.shop.borrow().violations.get(name).cloned());
                violation.map_or(Ok(()), Err)
            });
        }
    }

    fn kind(message: &Infallible) -> &'static str {
        match *message {}
    }

    fn input(&self, words: &[&str], _: &[String]) -> Result<Action, String> {
        Ok(match *words {
            // The guarantees recognise a write by its value.
            ["write" | "half-write", _, value]
                if self.shop.borrow().used_values.contains(value) =>
            {
                return Err(format!(
                    "`{value}` was used before: give each write a new value"
                ));
            }
            ["write", client, value] => Action::Write(client.into(), value.into()),
            ["half-write", client, value] => Action::HalfWrite(client.into(), value.into()),
            ["read", client, "strong"] => {
                Action::Read(client.into(), ConsistencyLevel::Linearizable)
            }
            ["read", client, "session"] => Action::Read(client.into(), ConsistencyLevel::Session),
            ["read", client, "eventual"] => Action::Read(client.into(), ConsistencyLevel::Eventual),
            ["read", ..] => {
                return Err("expected a client, then strong, session or eventual".into());
            }
            ["cut"] => Action::Cut,
            ["join"] => Action::Join,
            _ => return Err("expected an input such as `write Ann green` or `cut`".into()),
        })
    }

    fn sample_inputs(unique: usize, _: &[String]) -> Vec<String> {
        let mut inputs = ["cut", "join", "join"].map(String::from).to_vec();
        for client in ["Ann", "Bob"] {
            inputs.extend(["write", "half-write"].map(|verb| format!("{verb} {client} t{unique}")));
            inputs.extend(
                ["strong", "session", "eventual"].map(|level| format!("read {client} {level}")),
            );
        }
        inputs
    }

    fn buttons(_: &str, _: &[String]) -> Vec<(&'static str, String)> {
        let client = "{client=Ann|Bob|Eve}";
        vec![
            ("Write", format!("write {client} t#")),
            (
                "Write, and lose the second round",
                format!("half-write {client} t#"),
            ),
            (
                "Read",
                format!("read {client} {{level=strong|session|eventual}}"),
            ),
            ("Cut off", "cut".into()),
            ("Reconnect", "join".into()),
        ]
    }

    fn links(&self) -> Option<Links> {
        Some(self.shop.borrow().links.clone())
    }

    fn playground() -> Playground {
        Playground::new(Self::NODES).clients_every(ms(300))
    }

    fn client_inputs(&self, turn: usize, _: &[String]) -> Vec<String> {
        let mut inputs = Vec::new();
        for client in ["Ann", "Bob"] {
            inputs.extend(vec![format!("write {client} t{turn}"); 2]);
            inputs.extend(
                ["strong", "session", "eventual"].map(|level| format!("read {client} {level}")),
            );
        }
        inputs
    }

    fn stress_inputs(&self, turn: usize, names: &[String]) -> Vec<String> {
        let mut inputs = self.client_inputs(turn, names);
        inputs.extend(["Ann", "Bob"].map(|client| format!("half-write {client} t{turn}")));
        inputs
    }

    fn take_instant_messages(&self) -> Vec<InstantMessage> {
        std::mem::take(&mut self.shop.borrow_mut().messages)
    }

    fn facts(&self) -> Vec<(&'static str, String)> {
        self.shop.borrow_mut().facts(self.id)
    }

    fn caption(&self, step: &mut Step<'_, Self>) {
        caption::describe(self, step);
    }

    fn picture(&self, _: Viewpoint<'_>) -> Picture {
        let mut shop = self.shop.borrow_mut();
        picture::replica(shop.value(self.id), &shop.operations)
    }
}
