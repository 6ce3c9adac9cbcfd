//! How stories and the prompt steer one instance of Paxos.

mod caption;
mod guarantees;
mod node;
mod past;
mod picture;
mod wire;

use paxos_engine::Value;
use stories::picture::{Picture, Viewpoint};
use stories::{Playable, Playground, Step, list};
use testbed::{Cluster, World, ms};

pub(crate) use node::Node;
use wire::{Wire, number_text, proposal_text, value_text};

/// The proposers come first, so that p has the id 1.
fn count_proposers(names: &[String]) -> usize {
    let pairs = names.iter().zip(["p", "q", "r"]);
    pairs
        .take_while(|(name, proposer)| name == proposer)
        .count()
}

impl Playable for Node {
    const NODES: &str = "p q a b c";
    const INTRODUCTION: &str = "p and q each have a `Proposer` and a `Learner`, and the other \
        nodes an `Acceptor`. x(3,1) is the value x under the number with round 3 and proposer 1, \
        which is p. Try `do p propose x`, and then `settle`.";
    const LEGEND: &str = "p and q each have a `Proposer` and a `Learner`, and a, b and c an \
        `Acceptor`. x(3,1) is the value x under the number with round 3 and proposer 1, which is \
        p. `sends` is the value in a proposer's Accept. A restarted node has what the handout \
        tells it to store.";
    const KINDS: &[&str] = &["prepare", "accept"];
    const INPUTS: &[(&str, &str)] = &[("propose VALUE", "a proposer starts a new proposal")];
    const SHORTHANDS: &[(&str, &str, &str)] = &[(
        "prepare NODE VALUE A B",
        "propose until acceptors A and B have promised",
        "do $1 propose $2; until $1 sends != -: settle $1 $3 $4 only prepare; do $1 propose $2",
    )];
    const SENTENCES: &[(&str, &str)] = &[
        (
            "do @1 propose $2",
            "@1 starts a proposal, and wants the value $2.",
        ),
        (
            "prepare @1 $2 @*",
            "@1 wants the value $2, and collects the promises of @*.",
        ),
    ];
    const HARMS: &[(&str, &str)] = caption::HARMS;
    const BACKGROUND: &str = caption::BACKGROUND;

    fn cluster(names: &[String]) -> Result<Cluster<Self>, String> {
        let proposers = count_proposers(names);
        if proposers == 0 || proposers == names.len() {
            return Err(
                "expected the proposers `p`, `p q` or `p q r`, and then at least one acceptor"
                    .to_owned(),
            );
        }
        Ok(Cluster::new(names.len() as u64, move |boot| {
            Node::new(boot, proposers as u64 + 1)
        }))
    }

    fn guarantees(world: &mut World<Self>, names: &[String]) {
        guarantees::add(world, names.to_vec(), names.len() - count_proposers(names));
    }

    fn kind(message: &Wire) -> &'static str {
        match message {
            Wire::Phase1(_) => "prepare",
            Wire::Phase2(..) => "accept",
        }
    }

    fn input(&self, words: &[&str], _: &[String]) -> Result<Value, String> {
        match (self, words) {
            (Node::Acceptor(..), _) => {
                Err("an acceptor does not propose; try `do p propose x`".to_owned())
            }
            (_, [_, value]) if value.chars().all(char::is_alphanumeric) => {
                Ok(Value(value.as_bytes().to_vec()))
            }
            _ => {
                Err("a value is one word of letters and digits, as in `do p propose x`".to_owned())
            }
        }
    }

    fn sample_inputs(unique: usize, _: &[String]) -> Vec<String> {
        vec![format!("propose v{unique}")]
    }

    fn buttons(node: &str, names: &[String]) -> Vec<(&'static str, String)> {
        if !names[..count_proposers(names)].iter().any(|it| it == node) {
            return Vec::new();
        }
        vec![
            ("Propose x", "propose x".into()),
            ("Propose y", "propose y".into()),
            ("Propose z", "propose z".into()),
        ]
    }

    fn title(name: &str) -> String {
        if ["p", "q", "r"].contains(&name) {
            format!("proposer {name}")
        } else {
            format!("acceptor {name}")
        }
    }

    fn playground() -> Playground {
        Playground::new(Self::NODES).clients_every(ms(350)).turns(6)
    }

    fn facts(&self) -> Vec<(&'static str, String)> {
        match self {
            Node::Proposer(node) => vec![
                ("sends", list(node.sent.iter().map(|it| value_text(&it.1)))),
                ("learned", list(node.learned().iter().map(value_text))),
            ],
            Node::Acceptor(acceptor, _) => vec![
                ("promised", list(acceptor.promised().map(number_text))),
                (
                    "accepted",
                    list(
                        acceptor
                            .accepted()
                            .map(|(number, value)| proposal_text(number, &value)),
                    ),
                ),
            ],
        }
    }

    fn caption(&self, step: &mut Step<'_, Self>) {
        caption::of(self, step);
    }

    fn picture(&self, at: Viewpoint<'_>) -> Picture {
        picture::of(self, at)
    }
}
