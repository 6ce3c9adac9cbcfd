//! How stories and the prompt steer the servers.

mod caption;
mod guarantees;
mod picture;
mod server;
mod wire;

use std::collections::{BTreeSet, HashSet};

use raft_consensus_deep::{Disk, MembershipManager, Message, RaftState};
use stories::picture::{Picture, Viewpoint};
use stories::{Playable, Playground, Step, letters, list, node_named, parse_command, with_letters};
use testbed::{Cluster, World, ms};

pub(crate) use server::Server;
use server::{Input, Power};
use wire::Wire;

impl Playable for Server {
    const NODES: &str = "1 2 3 4";
    const INTRODUCTION: &str = "Each node is a `RaftMember` with a disk. The cluster begins with \
        1, 2 and 3; other servers wait to be added. `vote` and `log` show the disk: `[2] 1 3` is a \
        snapshot up to index 2, and then entries of the terms 1 and 3. The members `123+234` are a \
        joint configuration. Timers stand for ticks: `election` for as many as start an election, \
        `heartbeat` for 5, and `silence` for the 15 in which a follower stays loyal to its leader. \
        Try `elect 1 2`, and then `sync 1 2 3`.";
    const LEGEND: &str = "The cluster begins with 1, 2 and 3. `vote` and `log` show the disk: `[2] \
        1 3` is a snapshot up to index 2, then entries of the terms 1 and 3. `applied` is the \
        state machine, and `123+234` a joint configuration. The silence timer ends a follower's \
        loyalty to its leader. After `unplug`, a node loses power right after the first send of \
        its next step with a write.";
    const KINDS: &[&str] = &["vote", "append"];
    const TIMERS: &[&str] = &["election", "heartbeat", "silence"];
    const INPUTS: &[(&str, &str)] = &[
        (
            "propose COMMAND",
            "a client proposes a command: a capital letter or a number",
        ),
        ("snapshot", "take a snapshot of the state machine"),
        ("change NODE…", "replace the members by these"),
        (
            "unplug",
            "in the next step with a write, lose power right after the first send",
        ),
    ];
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
        (
            "reboot NODE",
            "start a node again from its disk",
            "crash $1; restart $1",
        ),
    ];
    const SENTENCES: &[(&str, &str)] = &[
        (
            "do @1 propose $2",
            "A client proposes the command $2 to @1.",
        ),
        ("do @1 snapshot", "@1 takes a snapshot."),
        (
            "do @1 change $*",
            "@1 is asked to change the members to $*.",
        ),
        (
            "do @1 unplug",
            "@1 is about to lose power: in its next step with a write, right after the first send.",
        ),
        (
            "timeout @1 silence",
            "@1 has not heard from its leader for so long that it may vote again.",
        ),
        ("elect @1 @*", "@1 asks @* for votes."),
        (
            "sync @1 @*",
            "@1 sends a heartbeat, and exchanges messages with @*.",
        ),
        ("reboot @1", "@1 crashes, and starts again from its disk."),
    ];
    const HARMS: &[(&str, &str)] = caption::HARMS;
    const BACKGROUND: &str = caption::BACKGROUND;

    fn cluster(names: &[String]) -> Result<Cluster<Self>, String> {
        let is_numbered = (1..).zip(names).all(|(id, name)| *name == id.to_string());
        if names.len() < 3 || !is_numbered {
            return Err(
                "expected at least three servers with the names 1, 2, 3 and so on".to_owned(),
            );
        }
        Ok(Cluster::new(names.len() as u64, Server::boot))
    }

    fn guarantees(world: &mut World<Self>, _: &[String]) {
        guarantees::one_leader_per_term(world);
        guarantees::same_commands(world);
    }

    fn kind(Wire(message): &Wire) -> &'static str {
        match message {
            Message::RequestVote(_) | Message::RequestVoteResponse(_) => "vote",
            _ => "append",
        }
    }

    fn input(&self, words: &[&str], names: &[String]) -> Result<Input, String> {
        if self.power == Power::Off {
            return Err("this server has no power; `reboot` it first".to_owned());
        }
        match words {
            ["propose", command @ ..] => parse_command(&command.join(" "))
                .map(Input::Propose)
                .ok_or_else(|| {
                    "a command is a number or a capital letter, as in `do 1 propose A`".to_owned()
                }),
            ["change"] => Err("expected the new members, as in `do 1 change 2 3 4`".to_owned()),
            ["change", members @ ..] => {
                let members = members.iter().map(|name| node_named(name, names));
                members.collect::<Result<_, _>>().map(Input::Change)
            }
            ["snapshot"] => Ok(Input::Snapshot),
            ["unplug"] => Ok(Input::Unplug),
            _ => Err(format!("expected nothing after `{}`", words[0])),
        }
    }

    fn sample_inputs(unique: usize, names: &[String]) -> Vec<String> {
        let members = names.iter().cycle().skip(unique).take(1 + unique % 3);
        vec![
            format!("propose {unique}"),
            format!("change {}", list(members)),
            "snapshot".to_owned(),
        ]
    }

    fn buttons(_: &str, names: &[String]) -> Vec<(&'static str, String)> {
        vec![
            ("Propose a new command", "propose @".into()),
            ("Take a snapshot", "snapshot".into()),
            (
                "Change the members",
                format!("change [members={}]", names.join("|")),
            ),
            ("Lose power during the next write", "unplug".into()),
        ]
    }

    fn title(name: &str) -> String {
        format!("member {name}")
    }

    fn playground() -> Playground {
        Playground::new("1 2 3 4 5")
            .latency(ms(14))
            .pace(ms(50))
            .clients_every(ms(150))
            .turns(60)
    }

    fn client_inputs(&self, turn: usize, names: &[String]) -> Vec<String> {
        let is_leader = self.member.state() == RaftState::Leader;
        // Of ten turns, two take snapshots, and one moves the members on to the next three servers.
        match turn % 10 {
            6 | 7 if !self.applied.is_empty() => vec!["snapshot".to_owned()],
            9 if is_leader => {
                let members = names.iter().cycle().skip(turn / 10 + 1).take(3);
                vec![format!("change {}", list(members))]
            }
            _ if is_leader => vec![format!("propose {}", letters(turn))],
            _ => Vec::new(),
        }
    }

    fn stress_inputs(&self, turn: usize, names: &[String]) -> Vec<String> {
        let mut inputs = self.client_inputs(turn, names);
        if self.power == Power::On && self.member.state() == RaftState::Follower && turn % 3 == 1 {
            inputs.push("unplug".to_owned());
        }
        inputs
    }

    fn facts(&self) -> Vec<(&'static str, String)> {
        let role = match self.power {
            Power::Off => "no power".to_owned(),
            Power::On | Power::Failing => format!("{:?}", self.member.state()),
        };
        vec![
            ("role", role),
            ("term", self.member.current_term().to_string()),
            ("vote", list(self.disk.voted_for)),
            ("log", show_log(&self.disk)),
            ("members", show_members(self.member.members())),
            ("applied", with_letters(list(&self.applied))),
        ]
    }

    fn caption(&self, step: &mut Step<'_, Self>) {
        caption::of(self, step);
    }

    fn picture(&self, at: Viewpoint<'_>) -> Picture {
        picture::of(self, at)
    }
}

fn show_log(disk: &Disk) -> String {
    let snapshot = disk
        .snapshot
        .iter()
        .map(|it| show_snapshot(it.last_included_index));
    list(snapshot.chain(disk.entries.iter().map(|entry| entry.term.to_string())))
}

fn show_snapshot(index: u64) -> String {
    format!("[{index}]")
}

fn show_members(members: &MembershipManager) -> String {
    let digits = |set: &HashSet<u64>| {
        if set.is_empty() {
            return "-".to_owned();
        }
        let sorted: BTreeSet<_> = set.iter().collect();
        sorted.into_iter().map(u64::to_string).collect()
    };
    match &members.pending_config {
        Some(pending) => format!("{}+{}", digits(&members.current_config), digits(pending)),
        None => digits(&members.current_config),
    }
}
