//! How stories and the prompt steer a group of PBFT replicas.

mod caption;
mod faulty;
mod node;
mod operation;
mod picture;
mod statement;
mod wire;

use byzantine_fault_tolerance::PbftMessage;
use stories::picture::{Picture, Viewpoint};
use stories::{Playable, Playground, Step, list};
use testbed::{Cluster, World, ms};

pub(crate) use node::Node;
use node::{FirstViews, Input};
use operation::Operation;
use wire::Wire;

/// The replica that the player speaks for.
const FAULTY: u64 = 0;

impl Playable for Node {
    const NODES: &str = "0 1 2 3";
    const INTRODUCTION: &str = "You speak for replica 0, the faulty primary of view 0. It can \
                                sign only in its own name, and is sent nothing, since you see \
                                every message anyway. Each other node is a `PbftReplica`, and its \
                                timer asks for the next view. A request is a letter, v0 is view \
                                0, and 1:x is the request x at sequence number 1. Try `do 0 \
                                pre-prepare v0 1:x to 1 2 3`, and then `settle`.";
    const LEGEND: &str = "The nodes run PBFT. Replica 0, the primary of view 0, is faulty: do not \
                          judge its steps. It signs only in its own name, and its `claim` is a \
                          ViewChange that reports a request without prepares. v0 is view 0, and \
                          1:x is the request x at sequence number 1. A replica's timer makes it \
                          ask for the next view.";
    const KINDS: &[&str] = &[
        "pre-prepare",
        "prepare",
        "commit",
        "view-change",
        "new-view",
    ];
    const TIMERS: &[&str] = &["view"];
    const INPUTS: &[(&str, &str)] = &[
        ("request LETTER", "a client's request reaches a replica"),
        ("pre-prepare v0 1:x to N…", "replica 0 orders a request"),
        ("prepare v0 1:x to N…", "replica 0 votes for it"),
        ("commit v0 1:x to N…", "replica 0 says it is prepared"),
        ("view-change v1 to N…", "replica 0 reports nothing"),
        ("claim v1 1:x to N…", "it reports 1:x without prepares"),
    ];
    const NO_RESTART: Option<&str> =
        Some("a replica has no disk and would forget its votes, so it must stay down");
    const SENTENCES: &[(&str, &str)] = &[
        ("do @1 request $2", "A client sends the request $2 to @1."),
        (
            "do @1 pre-prepare $2 $3 to @*",
            "@1, the faulty primary, orders $3 in view $2 at @*.",
        ),
        (
            "do @1 prepare $2 $3 to @*",
            "@1 sends its prepare for $3 in view $2 to @*.",
        ),
        (
            "do @1 commit $2 $3 to @*",
            "@1 sends its commit for $3 in view $2 to @*.",
        ),
        (
            "do @1 view-change $2 to @*",
            "@1 asks @* for view $2, and reports that it has prepared nothing.",
        ),
        (
            "do @1 claim $2 $3 to @*",
            "@1 asks @* for view $2, and claims to have prepared $3.",
        ),
        (
            "timeout @1 view",
            "@1 times out, and asks for the next view.",
        ),
    ];
    const HARMS: &[(&str, &str)] = caption::HARMS;
    const BACKGROUND: &str = caption::BACKGROUND;

    fn cluster(names: &[String]) -> Result<Cluster<Self>, String> {
        let size = names.len() as u64;
        if size < 4 || !(0..size).map(|id| id.to_string()).eq(names.iter().cloned()) {
            return Err(
                "expected at least four replicas with the names 0, 1, 2 and so on".to_owned(),
            );
        }
        let views = FirstViews::default();
        Ok(Cluster::new(size, move |boot| {
            Node::new(boot, views.clone())
        }))
    }

    fn guarantees(world: &mut World<Self>, _: &[String]) {
        // For each place in the order of execution: the first replica to reach it, and what it
        // executed.
        let mut order: Vec<(u64, operation::Entry)> = Vec::new();
        world.invariant(caption::AGREEMENT, move |world| {
            for (id, node) in world.nodes() {
                let Node::Correct(replica) = node else {
                    continue;
                };
                for (place, entry) in replica.executed.iter().enumerate() {
                    match order.get(place) {
                        None => order.push((id - 1, entry.clone())),
                        Some((_, first)) if first == entry => {}
                        Some((other, first)) => {
                            return Err(format!(
                                "replica {} executes {}, but replica {other} has executed {}",
                                id - 1,
                                entry.describe(),
                                first.describe()
                            ));
                        }
                    }
                }
            }
            Ok(())
        });
    }

    fn kind(message: &Wire) -> &'static str {
        match message.0 {
            PbftMessage::Prepare { .. } => "prepare",
            PbftMessage::Commit { .. } => "commit",
            PbftMessage::ViewChange { .. } => "view-change",
            PbftMessage::NewView { .. } => "new-view",
            _ => "pre-prepare",
        }
    }

    fn input(&self, words: &[&str], names: &[String]) -> Result<Input, String> {
        match (self, words) {
            (Node::Faulty(_), _) => faulty::parse(words, names),
            (_, ["request", letter @ ..]) => Operation::parse(&letter.concat()).map(Input::Request),
            _ => Err(
                "you speak only for replica 0; a correct replica takes `request LETTER`".to_owned(),
            ),
        }
    }

    fn sample_inputs(unique: usize, names: &[String]) -> Vec<String> {
        let mut inputs = Vec::new();
        for letter in ['x', 'y'] {
            inputs.push(format!("request {letter}"));
            let to = names[1 + unique % (names.len() - 1)..].join(" ");
            for message in ["pre-prepare v0", "prepare v0", "commit v0", "claim v1"] {
                inputs.push(format!("{message} 1:{letter} to {to}"));
            }
        }
        inputs.push("view-change v1 to 1".to_owned());
        inputs
    }

    fn buttons(node: &str, names: &[String]) -> Vec<(&'static str, String)> {
        if node != names[0] {
            return vec![
                ("Request x", "request x".into()),
                ("Request y", "request y".into()),
            ];
        }
        let to = format!("to [recipients={}]", names[1..].join("|"));
        let view = "{view=v0|v1}";
        let request = "{request=1:x|1:y}";
        vec![
            ("Pre-prepare", format!("pre-prepare v0 {request} {to}")),
            ("Prepare", format!("prepare {view} {request} {to}")),
            ("Commit", format!("commit {view} {request} {to}")),
            ("View change", format!("view-change v1 {to}")),
            (
                "View change with a false report",
                format!("claim v1 {request} {to}"),
            ),
        ]
    }

    fn title(name: &str) -> String {
        format!("replica {name}")
    }

    fn playground() -> Playground {
        Playground::new(Self::NODES)
            .latency(ms(70))
            .pace(ms(150))
            .clients_every(ms(300))
            .turns(22)
    }

    fn client_inputs(&self, turn: usize, _: &[String]) -> Vec<String> {
        match self {
            // In view 0, it tells one replica something else than the others.
            Node::Faulty(_) => match turn {
                1 => vec!["pre-prepare v0 1:x to 1 2".to_owned()],
                2 => vec!["pre-prepare v0 1:y to 3".to_owned()],
                3 => vec!["commit v0 1:x to 1".to_owned()],
                _ => Vec::new(),
            },
            Node::Correct(replica) if replica.pbft.is_primary() => {
                let letters = ('a'..='w').cycle().skip(turn).take(1);
                letters.map(|letter| format!("request {letter}")).collect()
            }
            Node::Correct(_) => Vec::new(),
        }
    }

    fn stress_inputs(&self, turn: usize, names: &[String]) -> Vec<String> {
        let Node::Faulty(sent) = self else {
            return self.client_inputs(turn, names);
        };
        // The faulty primary backs one request at two replicas, and then another at all of them.
        // Afterwards it either hides what it knows from the next primary, or lies about it.
        let correct = &names[1..];
        let (messages, audience): (&[&str], usize) = match sent.len() {
            0 => (&["pre-prepare v0 1:x"], 2),
            1 => (&["commit v0 1:x"], 2),
            2 => (&["pre-prepare v0 1:y"], correct.len()),
            3 => (&["commit v0 1:y"], correct.len()),
            4 => (&["view-change v1", "claim v1 1:y"], correct.len()),
            _ => return Vec::new(),
        };
        let mut inputs = Vec::new();
        for receivers in correct.windows(audience) {
            for message in messages {
                inputs.push(format!("{message} to {}", list(receivers)));
            }
        }
        inputs
    }

    fn facts(&self) -> Vec<(&'static str, String)> {
        let row = match self {
            Node::Faulty(_) => ["faulty", "?", "?", "?", "?"].map(String::from),
            Node::Correct(replica) => [
                replica.pbft.view().to_string(),
                list((replica.asked > replica.pbft.view()).then_some(replica.asked)),
                list(replica.voted.values()),
                list(replica.prepared.values()),
                list(&replica.executed),
            ],
        };
        let columns = ["view", "asks", "voted", "prepared", "executed"];
        columns.into_iter().zip(row).collect()
    }

    fn caption(&self, step: &mut Step<'_, Self>) {
        caption::of(self, step);
    }

    fn picture(&self, at: Viewpoint<'_>) -> Picture {
        picture::of(self, at)
    }
}
