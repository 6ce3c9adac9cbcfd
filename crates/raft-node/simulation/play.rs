//! Three servers of the tea shop, as stories and the prompt steer them.

mod caption;
mod disk;
mod history;
mod message;
mod node;
mod observed;
mod picture;
mod products;
mod server;

use std::rc::Rc;

use stories::picture::{Picture, Viewpoint};
use stories::{Playable, Playground, Step};
use testbed::{Cluster, World, ms};

use history::GUARANTEES;
use message::{Body, Message};
pub(crate) use node::Node;
use node::{Game, Input};
use products::PRODUCTS;

impl Playable for Node {
    const NODES: &str = "1 2 3";
    const INTRODUCTION: &str = "Each node is a `RaftNode` with a disk in memory. `disk` has the \
        products in its stored log, `lists` those that it has applied, and `answer` what its \
        latest client got. A node's clock moves only while the node acts, so `wait` does nothing: \
        `timeout 1` runs node 1 until its next heartbeat, election or answer. Try `elect 1 2`, `do \
        1 create tea`, and then `settle`.";
    const LEGEND: &str = "Each node is a `RaftNode`. `disk` has the products in its stored log, \
        `lists` those that it has applied (`?` if it refuses to say), and `answer` what its latest \
        client got. `read` is a strong read of all products. Requests to create the same product \
        have the same idempotency key. After `fill-disk`, every commit to the store fails until \
        `free-disk` or a restart. The next timer is the node's heartbeat, its election, or a \
        request's timeout.";
    const KINDS: &[&str] = &["request", "response"];
    const TIMERS: &[&str] = &["next"];
    const INPUTS: &[(&str, &str)] = &[
        (
            "create PRODUCT",
            "tea, coffee or cocoa; a second time is a retry",
        ),
        ("read", "a client asks for a strong read of the list"),
        ("fill-disk", "every commit to the store fails"),
        ("free-disk", "the disk has room again, as after a restart"),
    ];
    const SHORTHANDS: &[(&str, &str, &str)] = &[
        (
            "elect NODE VOTER",
            "hold elections until NODE leads, and stop there",
            // The voter times out first: it may refuse a PreVote while it has heard a leader
            // lately.
            "timeout $2; drop $2 *; until $1 leads = yes: timeout $1; deliver $1 $2; deliver $2 \
             $1; deliver $1 $2; deliver $2 $1",
        ),
        (
            "sync LEADER FOLLOWER…",
            "send a heartbeat, and let these nodes talk",
            "timeout $1; settle $*",
        ),
        (
            "serve NODE OTHER…",
            "let these talk until NODE answers its client",
            "until $1 answer != waiting: settle $*; timeout $1",
        ),
    ];
    const SENTENCES: &[(&str, &str)] = &[
        ("do @1 create $2", "A client asks @1 to create $2."),
        ("do @1 read", "A client asks @1 for a strong read."),
        ("do @1 fill-disk", "The disk of @1 fills up."),
        ("do @1 free-disk", "The disk of @1 has room again."),
        (
            "timeout @1 next",
            "@1 runs until its next heartbeat, election or answer.",
        ),
        ("elect @1 @2", "@1 wins an election with the vote of @2."),
        (
            "sync @1 @*",
            "@1 sends a heartbeat, and exchanges messages with @*.",
        ),
        (
            "serve @1 @*",
            "@1 exchanges messages with @* until it answers its client.",
        ),
    ];
    const HARMS: &[(&str, &str)] = caption::HARMS;

    fn cluster(names: &[String]) -> Result<Cluster<Self>, String> {
        if !["1 2 3", "1 2 3 4 5"].contains(&names.join(" ").as_str()) {
            return Err("expected the nodes 1 2 3, or 1 2 3 4 5".to_owned());
        }
        let game = Rc::new(Game::default());
        Ok(Cluster::new(names.len() as u64, move |boot| {
            Self::boot(boot, Rc::clone(&game))
        }))
    }

    fn guarantees(world: &mut World<Self>, _: &[String]) {
        for name in GUARANTEES {
            world.invariant(name, move |world| {
                let mut nodes = world.nodes();
                nodes.try_for_each(|(_, node)| node.game.history.borrow().check(name))
            });
        }
    }

    fn kind(message: &Message) -> &'static str {
        match message.body {
            Body::Request(_) => "request",
            Body::Response(_) => "response",
        }
    }

    fn input(&self, words: &[&str], _: &[String]) -> Result<Input, String> {
        match *words {
            ["create", ..] => match PRODUCTS.into_iter().find(|name| words[1..] == [*name]) {
                Some(product) => Ok(Input::Create(product)),
                None => Err(format!("expected one of: {}", PRODUCTS.join(", "))),
            },
            ["read"] => Ok(Input::Read),
            ["fill-disk"] if self.is_disk_full => Err("the disk is full already".to_owned()),
            ["free-disk"] if !self.is_disk_full => Err("the disk is not full".to_owned()),
            ["fill-disk" | "free-disk"] => Ok(Input::SetDiskFull(!self.is_disk_full)),
            _ => Err(format!("expected nothing after `{}`", words[0])),
        }
    }

    fn sample_inputs(_: usize, _: &[String]) -> Vec<String> {
        let inputs = [
            "create tea",
            "create coffee",
            "read",
            "fill-disk",
            "free-disk",
        ];
        inputs.map(str::to_owned).to_vec()
    }

    fn buttons(_: &str, _: &[String]) -> Vec<(&'static str, String)> {
        vec![
            (
                "Create a product",
                format!("create {{product={}}}", PRODUCTS.join("|")),
            ),
            ("Strong read", "read".into()),
            ("Fill the disk", "fill-disk".into()),
            ("Free the disk", "free-disk".into()),
        ]
    }

    fn playground() -> Playground {
        Playground::new(Self::NODES)
            .latency(ms(140))
            .pace(ms(450))
            .clients_every(ms(2_000))
            .turns(16)
    }

    fn client_inputs(&self, _: usize, _: &[String]) -> Vec<String> {
        let creations = PRODUCTS.map(|product| format!("create {product}"));
        creations.into_iter().chain(["read".to_owned()]).collect()
    }

    fn stress_inputs(&self, turn: usize, _: &[String]) -> Vec<String> {
        // Writes alternate with full disks and with the reads that would reveal a lost write.
        match (self.observed.leads, turn.is_multiple_of(2)) {
            (true, true) => vec![format!("create {}", PRODUCTS[turn / 2 % PRODUCTS.len()])],
            (true, false) => vec!["read".to_owned()],
            (false, true) => Vec::new(),
            (false, false) => ["fill-disk", "free-disk"].map(str::to_owned).into(),
        }
    }

    fn facts(&self) -> Vec<(&'static str, String)> {
        self.facts.clone()
    }

    fn caption(&self, step: &mut Step<'_, Self>) {
        caption::of(self, step);
    }

    fn picture(&self, _: Viewpoint<'_>) -> Picture {
        picture::of(self)
    }
}
