//! How stories and the prompt steer routers that find the servers of three teas.

mod caption;
mod picture;
mod router;

use stories::picture::{Picture, Viewpoint};
use stories::{Playable, Playground, Step, lasting_cluster};
use testbed::{Cluster, Effects, NodeId, Process, World, ms};

pub(crate) use router::Router;
use router::{Change, TEAS};

const SERVERS: [&str; 4] = ["a", "b", "c", "d"];

#[derive(Debug, Clone)]
pub(crate) enum Input {
    Announce(Change),
    Store(&'static str),
}

impl Process for Router {
    type Message = Change;
    type Timer = ();
    type Input = Input;
    type Durable = Option<Self>;

    fn on_input(&mut self, input: Input, fx: &mut Effects<Self>) {
        match input {
            Input::Announce(change) => {
                self.apply(change);
                fx.broadcast(change);
            }
            Input::Store(tea) => self.store(tea),
        }
    }

    fn on_message(&mut self, _: NodeId, change: Change, _: &mut Effects<Self>) {
        self.apply(change);
    }

    fn persist(self) -> Option<Self> {
        Some(self)
    }
}

impl Playable for Router {
    const NODES: &str = "Lima Oslo";
    const INTRODUCTION: &str = "Each node is a router with your `ConsistentHashRing`, and tells the others when one of the \
        servers a, b, c and d joins or leaves. A server has one position for each unit of its weight. The table shows the \
        members with their weights, and the primary of each tea. A crash loses nothing. Try `do Lima join a 1`, and then \
        `settle`.";
    const LEGEND: &str = "Each node is a router with a ring: `virtual_nodes` is 1, and `replication_factor` is 3. `join b 2` adds \
        server b with weight 2, and `members` then shows b:2. A tea's column shows its primary. `store` writes a tea to \
        its primary and replicas, which `copies` lists. When a server joins or leaves, the router copies that tea to its \
        primary if it lies in a returned arc. On a scale of 0 to 100, rooibos is at 5.1, assam at 30.5 and chai at 79.1. \
        Virtual nodes 0 to 3 of a are at 62.7, 62.4, 6.1 and 66.8; of b at 4.2, 22.3, 25.6 and 51.7; of c at 7.6, 90.7, \
        23.7 and 82.3; of d at 15.4, 83.2, 51.2 and 6.5.";
    const KINDS: &[&str] = &["member"];
    const INPUTS: &[(&str, &str)] = &[
        ("join SERVER WEIGHT", "add a server, or change its weight"),
        ("leave SERVER", "remove a server"),
        ("store TEA", "write rooibos, assam or chai to its servers"),
    ];
    const SENTENCES: &[(&str, &str)] = &[
        (
            "do @1 join $2 $3",
            "@1 puts server $2 on its ring, with weight $3.",
        ),
        ("do @1 leave $2", "@1 takes server $2 off its ring."),
        (
            "do @1 store $2",
            "@1 writes $2 to its primary and its replicas.",
        ),
    ];
    const HARMS: &[(&str, &str)] = caption::HARMS;

    fn cluster(names: &[String]) -> Result<Cluster<Self>, String> {
        Ok(lasting_cluster(names, Self::new))
    }

    fn guarantees(world: &mut World<Self>, _: &[String]) {
        world.invariant(
            "a key moves only to or from the server that joins or leaves",
            |world| routers(world).try_for_each(Self::check_moves),
        );
        world.invariant(
            "routers that know the same members find the same primary",
            |world| {
                routers(world).try_for_each(|one| {
                    routers(world).try_for_each(|other| one.check_agreement(other))
                })
            },
        );
        world.invariant("the copies of a key are on different servers", |world| {
            routers(world).try_for_each(Self::check_copies)
        });
        world.invariant("a stored key is on its primary", |world| {
            routers(world).try_for_each(Self::check_primary_has_copy)
        });
    }

    fn kind(_: &Change) -> &'static str {
        "member"
    }

    fn input(&self, words: &[&str], _: &[String]) -> Result<Input, String> {
        match *words {
            ["join", server, weight] => {
                let server = one_of(&SERVERS, server)?;
                match weight.parse() {
                    Ok(weight @ 1..=4) => Ok(Input::Announce(Change::Join(server, weight))),
                    _ => Err(format!("expected a weight from 1 to 4, found `{weight}`")),
                }
            }
            ["leave", server] => Ok(Input::Announce(Change::Leave(one_of(&SERVERS, server)?))),
            ["store", _] if !self.has_members() => {
                Err("this router knows no server yet; let one join first".to_owned())
            }
            ["store", tea] => Ok(Input::Store(one_of(&TEAS, tea)?)),
            _ => Err("expected `join SERVER WEIGHT`, `leave SERVER` or `store TEA`".to_owned()),
        }
    }

    fn sample_inputs(unique: usize, _: &[String]) -> Vec<String> {
        let joins = ["a 2", "b 2", "b 4", "c 2", "d 2"].map(|words| format!("join {words}"));
        let leave = format!("leave {}", SERVERS[unique % SERVERS.len()]);
        let others = [leave, "store chai".to_owned()];
        joins.into_iter().chain(others).collect()
    }

    fn buttons(_: &str, _: &[String]) -> Vec<(&'static str, String)> {
        let server = format!("{{server={}}}", SERVERS.join("|"));
        vec![
            ("Add a server", format!("join {server} {{weight=1|2|3|4}}")),
            ("Remove a server", format!("leave {server}")),
            ("Store a tea", format!("store {{tea={}}}", TEAS.join("|"))),
        ]
    }

    fn playground() -> Playground {
        Playground::new(Self::NODES).clients_every(ms(400))
    }

    fn client_inputs(&self, turn: usize, _: &[String]) -> Vec<String> {
        let joins = SERVERS.map(|server| format!("join {server} {}", 2 + turn % 3));
        let mut inputs = joins.to_vec();
        // The ring fills before the first server leaves.
        if turn > 3 {
            inputs.push(format!("leave {}", SERVERS[turn % SERVERS.len()]));
            inputs.extend(TEAS.map(|tea| format!("store {tea}")));
        }
        inputs
    }

    fn facts(&self) -> Vec<(&'static str, String)> {
        self.row()
    }

    fn caption(&self, step: &mut Step<'_, Self>) {
        caption::of(self, step);
    }

    fn picture(&self, _: Viewpoint<'_>) -> Picture {
        picture::of(self)
    }
}

fn routers(world: &World<Router>) -> impl Iterator<Item = &Router> {
    world.nodes().map(|(_, router)| router)
}

fn one_of(known: &[&'static str], word: &str) -> Result<&'static str, String> {
    let found = known.iter().copied().find(|name| *name == word);
    found.ok_or_else(|| format!("expected one of {}, found `{word}`", known.join(", ")))
}
