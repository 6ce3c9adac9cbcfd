//! Runs the nodes on the network of the syllabus version's section 1.6, with a simulated clock.

use std::collections::{BTreeMap, VecDeque};
use std::time::Duration;

use super::super::version::TIMER_SKEW;
use super::rules::{Command, Judge, Member, Rule};
use crate::{AppendEntriesRequest, AppendEntriesResponse, RequestVoteRequest, RequestVoteResponse};
use crate::{NodeId, RaftConfig, RaftCore, RaftOutput};

/// The network loses the rest of an exchange that is longer than this.
const MAX_EXCHANGE: usize = 400;
/// This many of the latest messages can still arrive late.
const MAX_LATE_MESSAGES: usize = 100;

/// The network during one step.
#[derive(Debug, Clone)]
pub struct Network {
    /// Requests reach only these nodes.
    pub reachable: Vec<NodeId>,
    /// The answers of this node are held back.
    pub slow: Option<NodeId>,
    pub carries_entries: bool,
}

#[derive(Debug, Clone)]
enum Message {
    Vote(RequestVoteRequest),
    VoteAnswer(RequestVoteResponse),
    Append(AppendEntriesRequest<Command>),
    AppendAnswer(AppendEntriesResponse),
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Topic {
    Votes,
    Entries,
}

impl Message {
    fn topic(&self) -> Topic {
        match self {
            Self::Vote(_) | Self::VoteAnswer(_) => Topic::Votes,
            Self::Append(_) | Self::AppendAnswer(_) => Topic::Entries,
        }
    }
}

#[derive(Clone)]
struct Envelope {
    from: NodeId,
    to: NodeId,
    message: Message,
    /// Whether this is a late or repeated message, or the answer to one.
    is_late: bool,
}

pub struct Cluster {
    pub members: Vec<Member>,
    pub judge: Judge,
    /// The number of calls on all nodes so far.
    pub calls: usize,
    /// Whether the network has cut off the last exchange.
    pub is_flooded: bool,
    rule: Rule,
    now: Duration,
    queue: VecDeque<Envelope>,
    /// The latest messages, whether or not they have arrived. The newest comes first. Those about
    /// votes are kept apart, since the others are far more frequent.
    sent: BTreeMap<Topic, VecDeque<Envelope>>,
}

impl Cluster {
    /// Creates each node of `config.cluster`, and starts all election timers at once.
    pub fn new(config: &RaftConfig, rule: Rule) -> Self {
        let member = |&id| Member {
            id,
            node: RaftCore::new(RaftConfig {
                node_id: id,
                ..config.clone()
            }),
            applied: Vec::new(),
            election_due: Some(Duration::from_millis(config.election_timeout_min)),
            heartbeat_due: None,
        };
        Self {
            members: config.cluster.iter().map(member).collect(),
            judge: Judge::default(),
            calls: 0,
            is_flooded: false,
            rule,
            now: Duration::ZERO,
            queue: VecDeque::new(),
            sent: BTreeMap::new(),
        }
    }

    fn position(&self, id: NodeId) -> usize {
        let position = self.members.iter().position(|it| it.id == id);
        position.expect("a message should be addressed to a node of the cluster")
    }

    pub fn member(&mut self, id: NodeId) -> &mut Member {
        let position = self.position(id);
        &mut self.members[position]
    }

    /// Carries out the `outputs` of a call on the node `id`, and checks the rule.
    fn record(&mut self, id: NodeId, outputs: Vec<RaftOutput<Command>>) -> Result<(), String> {
        self.calls += 1;
        let position = self.position(id);
        let member = &mut self.members[position];
        let mut send = |to, message| {
            self.queue.push_back(Envelope {
                from: id,
                to,
                message,
                is_late: false,
            });
        };
        let start = self.now + TIMER_SKEW * position as u32;
        let due = |delay: Duration| Some(start + delay.max(Duration::from_millis(1)));
        for output in outputs {
            match output {
                RaftOutput::SendRequestVote { target, request } => {
                    send(target, Message::Vote(request));
                }
                RaftOutput::SendAppendEntries { target, request } => {
                    send(target, Message::Append(request));
                }
                RaftOutput::ApplyCommands(entries) => member.applied.extend(entries),
                RaftOutput::ScheduleElectionTimeout(delay) => member.election_due = due(delay),
                RaftOutput::ScheduleHeartbeat(delay) => member.heartbeat_due = due(delay),
            }
        }
        let member = &self.members[position];
        self.judge.check(self.rule, member, &self.members)
    }

    pub fn propose(&mut self, id: NodeId, commands: &[Command]) -> Result<(), String> {
        let node = &mut self.member(id).node;
        for &command in commands {
            node.propose(command);
        }
        self.record(id, Vec::new())
    }

    pub fn fire_election(&mut self, id: NodeId) -> Result<(), String> {
        let member = self.member(id);
        member.election_due = None;
        let outputs = member.node.on_election_timeout();
        self.record(id, outputs)
    }

    pub fn fire_heartbeat(&mut self, id: NodeId) -> Result<(), String> {
        let member = self.member(id);
        member.heartbeat_due = None;
        let outputs = member.node.on_heartbeat_timeout();
        self.record(id, outputs)
    }

    /// Lets time pass until the next timer of a reachable node. All their timers that are due by
    /// then fire before any message arrives, while those of the other nodes become late.
    pub fn wait(&mut self, network: &Network) -> Result<(), String> {
        let next = (self.members.iter())
            .filter(|it| network.reachable.contains(&it.id))
            .flat_map(|it| it.election_due.into_iter().chain(it.heartbeat_due))
            .min();
        let now = self.now.max(next.unwrap_or_default());
        self.now = now;
        for &id in &network.reachable {
            if self.member(id).heartbeat_due.is_some_and(|due| due <= now) {
                self.fire_heartbeat(id)?;
            }
            if self.member(id).election_due.is_some_and(|due| due <= now) {
                self.fire_election(id)?;
            }
        }
        self.deliver_all(network)
    }

    /// Sends an earlier message again, and describes it. The newest has the `age` 0.
    pub fn resend(&mut self, topic: Topic, age: usize) -> Option<String> {
        let sent = self.sent.get(&topic)?;
        let mut envelope = sent[age % sent.len()].clone();
        envelope.is_late = true;
        let content = match &envelope.message {
            Message::Vote(request) => format!("{request:?}"),
            Message::VoteAnswer(answer) => format!("{answer:?}"),
            Message::AppendAnswer(answer) => format!("{answer:?}"),
            Message::Append(request) => format!(
                "an AppendEntries of term {} with {} entries after index {}",
                request.term,
                request.entries.len(),
                request.prev_log_index
            ),
        };
        let text = format!("{} to {}, late: {content}", envelope.from, envelope.to);
        self.queue.push_back(envelope);
        Some(text)
    }

    /// Delivers the pending messages, and all that follow from them.
    pub fn deliver_all(&mut self, network: &Network) -> Result<(), String> {
        for _ in 0..MAX_EXCHANGE {
            let Some(envelope) = self.queue.pop_front() else {
                break;
            };
            if self.arrives(&envelope, network) {
                self.deliver(envelope.clone())?;
            }
            let sent = self.sent.entry(envelope.message.topic()).or_default();
            sent.push_front(envelope);
            sent.truncate(MAX_LATE_MESSAGES);
        }
        self.is_flooded = !self.queue.is_empty();
        self.queue.clear();
        Ok(())
    }

    fn arrives(&mut self, envelope: &Envelope, network: &Network) -> bool {
        let is_reachable = network.reachable.contains(&envelope.to);
        match &envelope.message {
            Message::Vote(_) => is_reachable,
            Message::Append(_) => is_reachable && network.carries_entries,
            // Section 1.6 promises that an answer of the leader's own term is never late.
            Message::AppendAnswer(answer) if envelope.is_late => {
                answer.term != self.member(envelope.to).node.current_term()
            }
            _ => network.slow != Some(envelope.from),
        }
    }

    fn deliver(&mut self, envelope: Envelope) -> Result<(), String> {
        let Envelope { from, to, .. } = envelope;
        let node = &mut self.member(to).node;
        let (answer, outputs) = match envelope.message {
            Message::Vote(request) => {
                let (answer, outputs) = node.handle_request_vote(request);
                (Some(Message::VoteAnswer(answer)), outputs)
            }
            Message::Append(request) => {
                let (answer, outputs) = node.handle_append_entries(request);
                (Some(Message::AppendAnswer(answer)), outputs)
            }
            Message::VoteAnswer(answer) => (None, node.handle_request_vote_response(from, answer)),
            Message::AppendAnswer(answer) => {
                (None, node.handle_append_entries_response(from, answer))
            }
        };
        if let Some(message) = answer {
            self.queue.push_front(Envelope {
                from: to,
                to: from,
                message,
                is_late: envelope.is_late,
            });
        }
        self.record(to, outputs)
    }
}
