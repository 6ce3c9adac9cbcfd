//! How stories and the prompt steer the shop.

mod action;
mod caption;
mod messages;
mod picture;
mod shop;

use std::cell::RefCell;
use std::convert::Infallible;
use std::rc::Rc;

use stories::picture::{Picture, Viewpoint};
use stories::{InstantMessage, Links, Playable, Playground, Step};
use testbed::{Boot, Cluster, Effects, NodeId, Process, World, ms};

use action::Action;
use shop::{GUARANTEES, IDS, Shop};

/// One replica. The exercise keeps all replicas in one value, so the nodes share it, and an
/// operation is one move.
pub(crate) struct Node {
    id: &'static str,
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
    const NODES: &str = "a b c d";
    const INTRODUCTION: &str = "One `LeaderlessCluster` with R = W = 2 stores a cart at its home \
        nodes a, b and c; d is a stand-in. An operation is one move, so no message stays in \
        flight: it reaches the running nodes whose links to its own node are not cut. A client's \
        context is that of its last `get`. Try `do a put Ann milk`, and then `do b get Bob`.";
    const INPUTS: &[(&str, &str)] = &[
        ("get CLIENT", "a client reads the cart"),
        ("put CLIENT VALUE", "it replaces what it has read"),
        ("delete CLIENT", "it deletes what it has read"),
        ("handoff", "the cluster delivers its hints"),
        ("anti-entropy", "the home nodes compare their trees"),
        ("purge", "the cluster forgets deleted keys"),
    ];
    const LEGEND: &str = "A `LeaderlessCluster` with R = W = 2 and strict quorums stores a cart at \
        its home nodes a, b and c; d is a stand-in. A step is a whole operation of the cluster, \
        and `answered` is the latest answer at a node. A client's context is that of its last \
        `get`. Spaces separate siblings, and `hints` names the targets of a node's hints. A crash \
        loses no data.";
    const KINDS: &[&str] = &[];
    const SENTENCES: &[(&str, &str)] = &[
        ("do @1 get $2", "$2 reads the cart at @1."),
        ("do @1 put $2 $3", "$2 writes $3 to the cart at @1."),
        ("do @1 delete $2", "$2 deletes the cart at @1."),
        ("do @1 handoff", "@1 starts the delivery of hints."),
        (
            "do @1 anti-entropy",
            "@1 has the home nodes compare their hash trees.",
        ),
        ("do @1 purge", "@1 starts a purge of deleted keys."),
    ];
    const HARMS: &[(&str, &str)] = caption::HARMS;

    fn cluster(names: &[String]) -> Result<Cluster<Self>, String> {
        if names.join(" ") != Self::NODES {
            return Err(format!("expected the nodes {}", Self::NODES));
        }
        let shop = Rc::new(RefCell::new(Shop::new()));
        Ok(Cluster::new(names.len() as u64, move |boot: Boot<()>| {
            Self {
                id: IDS[boot.id as usize - 1],
                shop: Rc::clone(&shop),
            }
        }))
    }

    fn guarantees(world: &mut World<Self>, _: &[String]) {
        for name in GUARANTEES {
            world.invariant(name, move |world| {
                let damage = world
                    .nodes()
                    .find_map(|(_, node)| node.shop.borrow().damage.get(name).cloned());
                damage.map_or(Ok(()), Err)
            });
        }
    }

    fn kind(message: &Infallible) -> &'static str {
        match *message {}
    }

    fn input(&self, words: &[&str], _: &[String]) -> Result<Action, String> {
        Ok(match *words {
            ["put", _, value] if self.shop.borrow().used.contains(value) => {
                return Err(format!(
                    "`{value}` was used before: give each write a new value"
                ));
            }
            ["get", client] => Action::Get(client.into()),
            ["put", client, value] => Action::Put(client.into(), Some(value.into())),
            ["delete", client] => Action::Put(client.into(), None),
            ["handoff"] => Action::Handoff,
            ["anti-entropy"] => Action::AntiEntropy,
            ["purge"] => Action::Purge,
            _ => return Err("expected an input such as `put Ann milk` or `get Ann`".into()),
        })
    }

    fn sample_inputs(unique: usize, _: &[String]) -> Vec<String> {
        let mut inputs = ["handoff", "anti-entropy", "purge"]
            .map(String::from)
            .to_vec();
        for client in ["Ann", "Bob"] {
            inputs.extend([
                format!("get {client}"),
                format!("put {client} v{unique}"),
                format!("delete {client}"),
            ]);
        }
        inputs
    }

    fn buttons(_: &str, _: &[String]) -> Vec<(&'static str, String)> {
        let client = "{client=Ann|Bob}";
        vec![
            ("Put", format!("put {client} v#")),
            ("Get", format!("get {client}")),
            ("Delete", format!("delete {client}")),
            ("Deliver hints", "handoff".into()),
            ("Run anti-entropy", "anti-entropy".into()),
            ("Purge deleted keys", "purge".into()),
        ]
    }

    fn links(&self) -> Option<Links> {
        Some(self.shop.borrow().links.clone())
    }

    fn playground() -> Playground {
        Playground::new(Self::NODES).clients_every(ms(300))
    }

    fn stress_inputs(&self, turn: usize, _: &[String]) -> Vec<String> {
        // One client keeps filling and emptying the cart, while the cluster tidies up behind her.
        match turn % 6 {
            1 => vec![format!("put Ann v{turn}")],
            3 => vec!["delete Ann".to_owned()],
            4 | 5 => ["handoff", "anti-entropy", "purge"]
                .map(str::to_owned)
                .into(),
            _ => vec!["get Ann".to_owned()],
        }
    }

    fn take_instant_messages(&self) -> Vec<InstantMessage> {
        std::mem::take(&mut self.shop.borrow_mut().messages)
    }

    fn facts(&self) -> Vec<(&'static str, String)> {
        self.shop.borrow().facts(self.id)
    }

    fn caption(&self, step: &mut Step<'_, Self>) {
        caption::of(self, step);
    }

    fn picture(&self, _: Viewpoint<'_>) -> Picture {
        picture::of(&self.shop.borrow(), self.id)
    }
}
