//! How stories and the prompt steer a primary and its replicas.

mod caption;
mod guarantees;
mod message;
mod node;
mod picture;
mod saved_write;
mod server;
mod status;
mod transport;

use std::rc::Rc;

use stories::picture::{Picture, Viewpoint};
use stories::{Links, Playable, Playground, Step, letters, list};
use testbed::{Cluster, World, ms};

use message::{Message, Request, Response};
pub(crate) use node::Node;
use node::{Game, Input};
use status::Role;

impl Playable for Node {
    const NODES: &str = "1 2 3";
    const INTRODUCTION: &str = "Each node is your `ReplicationManager` in `SemiSync` mode, and node 1 has the highest \
        priority. Heartbeats are not shown: they cross at once, unless you `cut` the link. A node's clock moves only while \
        the node acts, so `wait` does nothing: `timeout 1` runs node 1 for a second, or until it sends a message or an \
        answer. Here, a node that restarts has kept its memory. Try `elect 1`, `do 1 write A`, and then `settle`.";
    const LEGEND: &str = "Each node is a voter in `SemiSync` mode, and a lower id has a higher priority. An `unelected` \
        node is a primary before its election. `answer` is the result of the node's latest write or promotion. Heartbeats \
        are not shown, and any of them may have been lost. A node's clock moves only while the node acts. The next \
        timer runs it for two election timeouts, or until it sends a message or an answer.";
    const KINDS: &[&str] = &["append", "ballot", "nominate"];
    const TIMERS: &[&str] = &["next"];
    const INPUTS: &[(&str, &str)] = &[
        ("write WORD", "a client writes a record with the next LSN"),
        ("promote", "an operator asks the node to take the lead"),
    ];
    const SHORTHANDS: &[(&str, &str, &str)] = &[
        (
            "elect NODE",
            "run NODE and deliver all messages, until it is elected",
            "until $1 role = primary: timeout $1; settle",
        ),
        (
            "serve NODE",
            "run NODE and deliver all messages, until it answers",
            "until $1 answer != waiting: settle; timeout $1",
        ),
    ];
    const SENTENCES: &[(&str, &str)] = &[
        ("do @1 write $2", "A client asks @1 to write $2."),
        ("do @1 promote", "An operator promotes @1."),
        ("timeout @1 next", "Time passes at @1."),
        ("elect @1", "@1 holds an election."),
        ("serve @1", "@1 exchanges messages until it has an answer."),
    ];
    const HARMS: &[(&str, &str)] = guarantees::HARMS;

    fn cluster(names: &[String]) -> Result<Cluster<Self>, String> {
        // With five voters, even a correct solution can lose a semi-synchronous write.
        if names != ["1", "2", "3"] && names != ["1", "2", "3", "4"] {
            return Err("expected the nodes 1 2 3, or 1 2 3 4".to_owned());
        }
        let game = Rc::new(Game::default());
        Ok(Cluster::new(names.len() as u64, move |boot| {
            Self::boot(boot, Rc::clone(&game))
        }))
    }

    fn guarantees(world: &mut World<Self>, _: &[String]) {
        guarantees::add_to(world);
    }

    fn kind(message: &Message) -> &'static str {
        match message {
            Message::Request(_, Request::Append(_)) | Message::Response(_, Response::Append(_)) => {
                "append"
            }
            Message::Request(_, Request::Ballot(_)) | Message::Response(_, Response::Ballot(_)) => {
                "ballot"
            }
            Message::Request(_, Request::Nominate)
            | Message::Response(_, Response::Nominate(_)) => "nominate",
        }
    }

    fn input(&self, words: &[&str], _: &[String]) -> Result<Input, String> {
        match *words {
            ["write", value] => Ok(Input::Write(value.to_owned())),
            ["promote"] => Ok(Input::Promote),
            _ => Err("expected `write WORD` or `promote`".to_owned()),
        }
    }

    fn sample_inputs(unique: usize, _: &[String]) -> Vec<String> {
        let write = format!("write v{unique}");
        vec![write.clone(), write, "promote".to_owned()]
    }

    fn buttons(_: &str, _: &[String]) -> Vec<(&'static str, String)> {
        vec![
            ("Write a record", "write @".to_owned()),
            ("Promote", "promote".to_owned()),
        ]
    }

    fn playground() -> Playground {
        Playground::new(Self::NODES)
            .pace(ms(300))
            .clients_every(ms(1_500))
            .turns(16)
    }

    fn client_inputs(&self, turn: usize, _: &[String]) -> Vec<String> {
        match self.server.status().role {
            Role::Primary => vec![format!("write {}", letters(turn))],
            _ => Vec::new(),
        }
    }

    fn links(&self) -> Option<Links> {
        Some(self.game.links.clone())
    }

    fn facts(&self) -> Vec<(&'static str, String)> {
        let status = self.server.status();
        vec![
            ("role", status.role.to_string()),
            ("epoch", status.epoch.0.to_string()),
            ("log", list(&status.log)),
            ("answer", self.answer.borrow().to_string()),
        ]
    }

    fn caption(&self, step: &mut Step<'_, Self>) {
        caption::of(self, step);
    }

    fn picture(&self, at: Viewpoint<'_>) -> Picture {
        picture::of(self, at)
    }
}
