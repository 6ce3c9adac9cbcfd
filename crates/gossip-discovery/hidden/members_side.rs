// Performs the calls of `members.rs`. This file is included twice: `api` is the reference in one
// copy, and the submission in the other.

use std::collections::{BTreeMap, BTreeSet};

use testbed::{Side, View};

use super::super::poll::now;
use super::{Call, NAMES};
use api::{GossipMessage, GossipMode, GossipProtocol, MemberInfo};

const NEWEST_RECORD: &str = "A node keeps the newest record of each other member, comparing \
                             generations first and then heartbeats. Its own heartbeat rises by 1 \
                             with each `announce` and each round. (1.5, 1.7)";
const MEMBER_STATES: &str = "A member is `Alive` when a newer record of it arrives, whatever \
                             `state` that record has. The member is `Suspect` after 10 rounds \
                             without a newer record, and `Dead` after 30. (1.7)";
const DEFAULTS: &str = "A new node has a `fanout` of 3 and a `gossip_interval` of 1 second. (1.2)";
const FIRST_MESSAGE: &str = "In `Push` and `PushPull` mode, `open_exchange` sends all records. In \
                             `Pull` mode, it sends each member's generation and heartbeat. (1.5)";
const ANSWER: &str = "A `Push` is answered with no records. A `Pull` or `PushPull` is answered \
                      with the records that its sender lacks or has only in an older version. \
                      (1.5)";
const CONVERGENCE: &str = "`check_convergence` is true if, and only if, both nodes know the same \
                           members with the same generations and heartbeats. (1.5)";
const ROUND: &str = "A round sends a message to up to `fanout` other members that are alive. If \
                     any members are suspect or dead, the round also sends a message to one of \
                     them. (1.7)";

/// Like real timestamps, the generations of restarted nodes do not fit in 32 bits.
const GENERATION_STEP: u64 = 1 << 32;

/// A node for each mode, and the messages that were sent.
pub struct Nodes {
    nodes: [GossipProtocol; 3],
    /// Each message so far, with the index of its receiver.
    sent: Vec<(usize, GossipMessage)>,
    generation: u64,
    /// Whether the `state` of each member is compared too.
    shows_states: bool,
}

fn start(node: usize, generation: u64) -> GossipProtocol {
    let mode = [GossipMode::Push, GossipMode::Pull, GossipMode::PushPull][node];
    GossipProtocol::with_seed(NAMES[node].into(), mode, generation, 1)
}

impl Nodes {
    pub fn new(shows_states: bool) -> Self {
        Self {
            nodes: [0, 1, 2].map(|node| start(node, 0)),
            sent: Vec::new(),
            generation: 0,
            shows_states,
        }
    }

    fn announce(&self, node: usize, port: u8, view: &mut View) {
        now(self.nodes[node].announce(format!("10.0.0.1:{port}")));
        let mut members = now(self.nodes[node].members.write());
        if let Some(own) = members.get_mut(NAMES[node]) {
            if port == 0 {
                own.metadata.clear();
            } else {
                own.metadata.insert(format!("port {port}"), "open".into());
            }
        }
        drop(members);
        self.observe_members(node, view);
    }

    fn restart(&mut self, node: usize, view: &mut View) {
        self.generation += GENERATION_STEP;
        self.nodes[node] = start(node, self.generation);
        let GossipProtocol {
            fanout,
            gossip_interval,
            ..
        } = &self.nodes[node];
        view.equal(
            "`fanout` and `gossip_interval`",
            (fanout, gossip_interval),
            DEFAULTS,
        );
    }

    fn exchange(&mut self, from: usize, to: usize, answer_is_lost: bool, view: &mut View) {
        let message = now(self.nodes[from].open_exchange());
        view.text(
            "the result of open_exchange()",
            show_message(&message),
            FIRST_MESSAGE,
        );

        let answer = self.deliver(to, message);
        // The answer may include the asking node's own record, since that node ignores it.
        let mut shown = answer.clone();
        if let GossipMessage::Push(members) = &mut shown {
            members.retain(|member| member.id != NAMES[from]);
        }
        view.text("the answer", show_message(&shown), ANSWER);

        if !answer_is_lost {
            self.deliver(from, answer);
        }
        self.observe_members(to, view);
        self.observe_members(from, view);
    }

    /// Delivers a message, keeps it for `Call::DeliverAgain`, and returns the answer.
    fn deliver(&mut self, to: usize, message: GossipMessage) -> GossipMessage {
        self.sent.push((to, message.clone()));
        now(self.nodes[to].handle_data(message))
    }

    fn observe_members(&self, node: usize, view: &mut View) {
        let members = now(self.nodes[node].members());
        let name = format!("{}.members()", NAMES[node]);
        view.text(name, show_records(&members), NEWEST_RECORD);

        if self.shows_states {
            let states: BTreeMap<_, _> = members
                .iter()
                .map(|member| (&member.id, &member.state))
                .collect();
            view.equal(
                format!("the `state` of each of {}.members()", NAMES[node]),
                states,
                MEMBER_STATES,
            );
        }
    }
}

impl Side<Call> for Nodes {
    fn apply(&mut self, call: &Call, view: &mut View) {
        match *call {
            Call::Announce { node, port } => self.announce(node, port, view),
            Call::Restart { node } => self.restart(node, view),
            Call::Exchange {
                from,
                to,
                answer_is_lost,
            } => self.exchange(from, to, answer_is_lost, view),
            Call::DeliverAgain { nth } => {
                if let Some((to, message)) = self.sent.get(nth).cloned() {
                    now(self.nodes[to].handle_data(message));
                    self.observe_members(to, view);
                }
            }
            Call::CheckConvergence { node, with } => {
                let same = now(self.nodes[node].check_convergence(&self.nodes[with]));
                view.equal("check_convergence", same, CONVERGENCE);
            }
            Call::Rounds { node, count } => {
                for _ in 0..count {
                    let sent = now(self.nodes[node].gossip_round()).len();
                    view.equal("the number of messages of a round", sent, ROUND);
                }
                self.observe_members(node, view);
            }
        }
    }
}

fn show_records(members: &[MemberInfo]) -> String {
    let records = members.iter().map(|member| {
        let metadata: BTreeMap<_, _> = member.metadata.iter().collect();
        format!(
            "{} at {}, generation {}, heartbeat {}, metadata {metadata:?}",
            member.id, member.address, member.generation, member.heartbeat
        )
    });
    let records: Vec<String> = records.collect::<BTreeSet<_>>().into_iter().collect();
    format!("[{}]", records.join("; "))
}

fn show_message(message: &GossipMessage) -> String {
    match message {
        // An `Ack` and an empty `Push` mean the same.
        GossipMessage::Ack => "no records".to_owned(),
        GossipMessage::Push(members) if members.is_empty() => "no records".to_owned(),
        GossipMessage::Push(members) => format!("Push of {}", show_records(members)),
        GossipMessage::PushPull(members) => format!("PushPull of {}", show_records(members)),
        GossipMessage::Pull(known) => {
            let known: BTreeMap<_, _> = known.iter().collect();
            format!("Pull with {known:?}")
        }
    }
}
