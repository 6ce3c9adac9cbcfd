//! Lets stories and the prompt steer the two-phase commit of one journey.

mod agency;
mod caption;
mod company;
mod guarantees;
mod message;
mod node;
mod picture;

use stories::picture::{Picture, Viewpoint};
use stories::{Playable, Playground, Step};
use testbed::{Cluster, World, ms};

use message::{Body, Message};
use node::Input;
pub(crate) use node::Node;

impl Playable for Node {
    const NODES: &str = "agency flight hotel car";
    const INTRODUCTION: &str = "The first node has your `TwoPhaseCoordinator`, and each other \
        node a `TwoPhaseParticipant`. A game is one transaction. Try `do agency execute`, and \
        then `settle only vote`.";
    const LEGEND: &str = "The agency coordinates one two-phase commit, and the other nodes are \
        its participants. `log` is the agency's disk, and `execute` and `resume` show what these \
        calls have returned. After `sell-out`, a participant is unable to commit. The waiting \
        timer is a node's timeout.";
    const KINDS: &[&str] = &["vote", "decision"];
    const TIMERS: &[&str] = &["waiting"];
    const INPUTS: &[(&str, &str)] = &[
        ("execute", "the coordinator starts the transaction"),
        ("resume", "the coordinator goes through its log"),
        ("sell-out", "a participant is no longer able to commit"),
    ];
    const SENTENCES: &[(&str, &str)] = &[
        ("do @1 execute", "@1 starts the transaction."),
        (
            "do @1 resume",
            "@1 goes through its log, to finish what is open.",
        ),
        (
            "do @1 sell-out",
            "@1 sells out, so it can no longer commit.",
        ),
        ("timeout @1 waiting", "@1 times out."),
    ];
    const HARMS: &[(&str, &str)] = caption::HARMS;

    fn cluster(names: &[String]) -> Result<Cluster<Self>, String> {
        if names.len() < 2 {
            return Err(
                "expected a coordinator and its participants, as in `agency flight hotel`"
                    .to_owned(),
            );
        }
        Ok(Cluster::new(names.len() as u64, Self::boot))
    }

    fn guarantees(world: &mut World<Self>, names: &[String]) {
        guarantees::add(world, names);
    }

    fn kind(message: &Message) -> &'static str {
        match message.body {
            Body::Prepare | Body::Vote(_) => "vote",
            Body::Commit | Body::Abort | Body::Confirmed => "decision",
        }
    }

    fn input(&self, words: &[&str], names: &[String]) -> Result<Input, String> {
        match (self, words) {
            (Self::Company(_), ["sell-out"]) => Ok(Input::SellOut),
            (Self::Company(_), _) => Err("a participant's only input is `sell-out`".to_owned()),
            (Self::Agency(agency), ["execute"]) if agency.record.has_started => {
                Err("a game has one transaction, and it has started; try `resume`".to_owned())
            }
            (Self::Agency(agency), ["execute" | "resume"]) if agency.is_busy => Err(format!(
                "the coordinator is still waiting; try `settle` or `timeout {}`",
                names[0]
            )),
            (Self::Agency(_), ["execute"]) => Ok(Input::Execute),
            (Self::Agency(_), ["resume"]) => Ok(Input::Resume),
            (Self::Agency(_), _) => {
                Err("the coordinator's inputs are `execute` and `resume`".to_owned())
            }
        }
    }

    fn sample_inputs(_: usize, _: &[String]) -> Vec<String> {
        // Mostly `execute`, or hardly any run would get as far as a commit.
        let mut inputs = vec!["execute".to_owned(); 4];
        inputs.extend(["resume", "resume", "sell-out"].map(str::to_owned));
        inputs
    }

    fn buttons(node: &str, names: &[String]) -> Vec<(&'static str, String)> {
        if node == names[0] {
            vec![
                ("Start the transaction", "execute".into()),
                ("Resume from the log", "resume".into()),
            ]
        } else {
            vec![("Sell out", "sell-out".into())]
        }
    }

    fn title(name: &str) -> String {
        format!("the {name}")
    }

    fn playground() -> Playground {
        Playground::new(Self::NODES)
            .latency(ms(300))
            .pace(ms(400))
            .clients_every(ms(1_000))
            .turns(3)
    }

    fn client_inputs(&self, turn: usize, _: &[String]) -> Vec<String> {
        let inputs = match self {
            // The copies make `execute` far more likely to be picked than `sell-out`.
            Self::Agency(agency) if !agency.record.has_started => vec!["execute"; 9],
            Self::Agency(agency) => {
                let is_done =
                    agency.record.result == Some(Ok(())) || agency.all_confirmed == Some(true);
                if is_done { Vec::new() } else { vec!["resume"] }
            }
            Self::Company(_) if turn == 1 => vec!["sell-out"],
            Self::Company(_) => Vec::new(),
        };
        inputs.into_iter().map(str::to_owned).collect()
    }

    fn facts(&self) -> Vec<(&'static str, String)> {
        match self {
            Self::Agency(agency) => agency.facts(),
            Self::Company(company) => company.facts(),
        }
    }

    fn caption(&self, step: &mut Step<'_, Self>) {
        caption::of(self, step);
    }

    fn picture(&self, _: Viewpoint<'_>) -> Picture {
        picture::of(self)
    }
}
