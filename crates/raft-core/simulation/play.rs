//! How stories and the prompt steer the members of the simulated cluster.

mod caption;
mod picture;
mod verdict;

use stories::picture::{Picture, Viewpoint};
use stories::{Playable, Playground, Scenario, Step, letters, list, parse_command, with_letters};
use testbed::{Cluster, World, ms};

use crate::simulation::node::{self, Node, Wire};
use crate::simulation::properties::{
    ELECTION_SAFETY, LEADER_COMPLETENESS, LOG_MATCHING, Property, STATE_MACHINE_SAFETY,
};
use crate::simulation::random_run;
use crate::{RaftConfig, RaftCore, RaftState};

const PROPERTIES: [&Property; 4] = [
    &ELECTION_SAFETY,
    &LOG_MATCHING,
    &LEADER_COMPLETENESS,
    &STATE_MACHINE_SAFETY,
];

/// Whether `propose` has been written. Until then, the playground has elections but no clients.
fn takes_commands() -> bool {
    let config = RaftConfig {
        node_id: 1,
        cluster: vec![1, 2, 3],
        election_timeout_min: 150,
        election_timeout_max: 300,
        heartbeat_interval: 50,
    };
    stories::is_written(|| RaftCore::new(config).propose(0_u64))
}

impl Playable for Node {
    const NODES: &str = "1 2 3";
    const INTRODUCTION: &str = "Each node is a `RaftCore`. In a log, 10(2) is the command 10 in an entry of term 2; \
        a message lists only the terms of its entries. Try `timeout 1`, and then `settle`.";
    const LEGEND: &str = "Each node is a `RaftCore`. In a log, 10(2) is the command 10 in an entry of term 2; a message lists only \
        the terms of its entries. `applied` lists the commands that a member has committed and applied.";
    const KINDS: &[&str] = &["vote", "append"];
    const TIMERS: &[&str] = &["election", "heartbeat"];
    const INPUTS: &[(&str, &str)] = &[(
        "propose COMMAND",
        "a client proposes a command: a capital letter or a number",
    )];
    const SHORTHANDS: &[(&str, &str, &str)] = &[
        (
            "elect NODE VOTER…",
            "hold elections among these until NODE leads",
            "until $1 role = Leader: timeout $1; settle $* only vote",
        ),
        (
            "sync LEADER FOLLOWER…",
            "send a heartbeat, and let these nodes talk",
            "timeout $1 heartbeat; settle $*",
        ),
    ];
    const NO_RESTART: Option<&str> =
        Some("a member has no disk and would forget its vote, so it must stay down (1.3)");
    const SENTENCES: &[(&str, &str)] = &[
        (
            "do @1 propose $2",
            "A client proposes the command $2 to @1.",
        ),
        ("elect @1 @*", "@1 asks @* for votes."),
        (
            "sync @1 @*",
            "@1 sends a heartbeat, and exchanges messages with @*.",
        ),
    ];
    const HARMS: &[(&str, &str)] = caption::HARMS;
    const BACKGROUND: &str = caption::BACKGROUND;

    fn cluster(names: &[String]) -> Result<Cluster<Self>, String> {
        let size = names.len() as u64;
        if !(2..=7).contains(&size)
            || !(1..=size)
                .map(|id| id.to_string())
                .eq(names.iter().cloned())
        {
            return Err(
                "expected two to seven members with the names 1, 2, 3 and so on".to_owned(),
            );
        }
        Ok(node::cluster(size, size))
    }

    fn guarantees(world: &mut World<Self>, _: &[String]) {
        let completeness = Property {
            rule: verdict::leaders_are_complete,
            ..LEADER_COMPLETENESS
        };
        for property in [
            ELECTION_SAFETY,
            LOG_MATCHING,
            completeness,
            STATE_MACHINE_SAFETY,
        ] {
            let mut rule = (property.rule)();
            world.invariant(property.name, move |world| {
                rule(world).map_err(with_letters)
            });
        }
    }

    fn kind(message: &Wire) -> &'static str {
        match message {
            Wire::Vote(_) | Wire::Voted(_) => "vote",
            Wire::Append(_) | Wire::Appended(_) => "append",
        }
    }

    fn input(&self, words: &[&str], _: &[String]) -> Result<u32, String> {
        parse_command(&words[1..].join(" ")).ok_or_else(|| {
            "a command is a number or a capital letter, as in `do 1 propose A`".to_owned()
        })
    }

    fn sample_inputs(unique: usize, _: &[String]) -> Vec<String> {
        vec![format!("propose {unique}")]
    }

    fn buttons(_: &str, _: &[String]) -> Vec<(&'static str, String)> {
        vec![("Propose a new command", "propose @".into())]
    }

    fn title(name: &str) -> String {
        format!("member {name}")
    }

    fn playground() -> Playground {
        Playground::new("1 2 3 4 5")
            .latency(ms(14))
            .pace(ms(40))
            .clients_every(ms(140))
            .turns(60)
    }

    fn client_inputs(&self, turn: usize, _: &[String]) -> Vec<String> {
        if self.raft.state() == RaftState::Leader && takes_commands() {
            vec![format!("propose {}", letters(turn))]
        } else {
            Vec::new()
        }
    }

    fn facts(&self) -> Vec<(&'static str, String)> {
        let log = self
            .raft
            .log()
            .iter()
            .map(|entry| format!("{}({})", entry.command, entry.term));
        vec![
            ("role", format!("{:?}", self.raft.state())),
            ("term", self.raft.current_term().to_string()),
            ("log", with_letters(list(log))),
            (
                "applied",
                with_letters(list(self.applied.iter().map(|(_, command)| command))),
            ),
        ]
    }

    fn caption(&self, step: &mut Step<'_, Self>) {
        caption::of(self, step);
    }

    fn picture(&self, at: Viewpoint<'_>) -> Picture {
        picture::of(self, at)
    }

    fn scenarios() -> Vec<Scenario<Self>> {
        let scenario = |size, property| {
            Scenario::new(
                format!("{size} members"),
                node::cluster(size, size),
                move |world| random_run::scenario(world, property),
            )
        };
        let elections = |size| {
            let name = format!("{size} members and no commands");
            Scenario::new(name, node::cluster(size, size), random_run::elections)
        };
        PROPERTIES
            .into_iter()
            .flat_map(|property| [scenario(4, property), scenario(5, property)])
            .chain([4, 5].map(elections))
            .collect()
    }
}
