//! How stories and the prompt steer the members of the simulated cluster.

mod caption;
mod guarantees;
mod picture;

use stories::picture::{Picture, Viewpoint};
use stories::{Playable, Playground, Scenario, Step, list};
use testbed::{Cluster, World, ms};

use crate::simulation::names::id;
use crate::simulation::node::{self, Node, Start, Wire};
use crate::simulation::scenarios;
use crate::{GossipConfig, GossipMessage, Member, MemberState};

/// A cell of the table names up to this many members, and otherwise shows their number.
const MAX_LISTED: usize = 6;

impl Playable for Node {
    const NODES: &str = "m1 m2 m3";
    const INTRODUCTION: &str = "Each node is a `GossipProtocol` that starts, and restarts, with \
        all members in its list. A row shows that list: m2@1 is the member m2 at incarnation 1. \
        Of several timers of one kind, the earliest fires. Try `timeout m1`, which is a tick, \
        then `drop`, and then `timeout m1 probe`.";
    const LEGEND: &str = "Each node is a `GossipProtocol` with the default configuration, and \
        m2@1 is the member m2 at incarnation 1. The tick timer starts a probe, the probe timer \
        ends the wait for a direct answer, and the indirect timer ends the whole probe.";
    const KINDS: &[&str] = &["ping", "gossip", "sync"];
    const TIMERS: &[&str] = &["tick", "probe", "indirect", "suspicion", "reap"];
    const INPUTS: &[(&str, &str)] = &[];
    const SHORTHANDS: &[(&str, &str, &str)] = &[(
        "probe NODE PEER…",
        "one whole probe by NODE; only pings among these arrive",
        "timeout $1 tick; settle $* only ping; drop; timeout $1 probe; settle $* only ping; drop; \
         timeout $1 indirect",
    )];
    const SENTENCES: &[(&str, &str)] = &[
        ("timeout @1 tick", "@1 starts its next probe."),
        (
            "timeout @1 probe",
            "The time is up in which @1 expects a direct answer to its ping.",
        ),
        (
            "timeout @1 indirect",
            "The time is up in which @1 expects an answer through other members.",
        ),
        ("timeout @1 suspicion", "A suspicion timer of @1 runs out."),
    ];
    const HARMS: &[(&str, &str)] = caption::HARMS;
    const BACKGROUND: &str = caption::BACKGROUND;

    fn cluster(names: &[String]) -> Result<Cluster<Self>, String> {
        if !(1..).zip(names).all(|(number, name)| *name == id(number).0) {
            return Err("expected members with the names m1, m2, m3 and so on".to_owned());
        }
        Ok(node::cluster(
            names.len() as u64,
            Start::Acquainted,
            GossipConfig::default(),
        ))
    }

    fn guarantees(world: &mut World<Self>, _: &[String]) {
        guarantees::suspicion_before_death(world);
        guarantees::refutations_last(world);
        guarantees::alive_in_own_list(world);
    }

    fn kind(message: &Wire) -> &'static str {
        match message.0 {
            GossipMessage::Gossip { .. } => "gossip",
            GossipMessage::Sync { .. } | GossipMessage::SyncRequest { .. } => "sync",
            _ => "ping",
        }
    }

    fn timer_name(timer: &String) -> String {
        timer
            .chars()
            .take_while(char::is_ascii_alphabetic)
            .collect()
    }

    fn input(&self, _: &[&str], _: &[String]) -> Result<(), String> {
        Err("these members take no inputs; fire a timer with `timeout`".to_owned())
    }

    fn sample_inputs(_: usize, _: &[String]) -> Vec<String> {
        Vec::new()
    }

    fn title(name: &str) -> String {
        format!("member {name}")
    }

    fn playground() -> Playground {
        Playground::new("m1 m2 m3 m4 m5")
            .latency(ms(110))
            .pace(ms(400))
            .clients_every(ms(1_000))
            .turns(100)
    }

    fn facts(&self) -> Vec<(&'static str, String)> {
        vec![
            ("alive", show_members(self, MemberState::Alive)),
            ("suspect", show_members(self, MemberState::Suspect)),
            ("dead", show_members(self, MemberState::Dead)),
        ]
    }

    fn caption(&self, step: &mut Step<'_, Self>) {
        caption::of(self, step);
    }

    fn picture(&self, at: Viewpoint<'_>) -> Picture {
        picture::of(self, at)
    }

    fn scenarios() -> Vec<Scenario<Self>> {
        [
            ("a change among 16 members", scenarios::change(16, 4)),
            ("a change among 64 members", scenarios::change(64, 6)),
            ("crashes among 6 members", scenarios::crashes(6, 40)),
            ("crashes among 40 members", scenarios::crashes(40, 60)),
            ("members that join", scenarios::joining()),
            ("a member that restarts", scenarios::restarts()),
            ("a partition", scenarios::partition()),
            ("a cluster without faults", scenarios::quiet()),
        ]
        .map(|(name, it)| Scenario::new(name, it.cluster, it.story))
        .into()
    }
}

/// A node's list, with m2 before m10.
fn sorted_members(node: &Node) -> Vec<&Member> {
    let mut members = node.gossip.all_members();
    members.sort_by_key(|&member| (member.id.0.len(), &member.id.0));
    members
}

fn show_members(node: &Node, state: MemberState) -> String {
    let mut members = sorted_members(node);
    members.retain(|member| member.state == state);
    if members.len() > MAX_LISTED {
        return format!("{} members", members.len());
    }
    list(members.into_iter().map(show_member))
}

fn show_member(member: &Member) -> String {
    format!("{}@{}", member.id.0, member.incarnation)
}
