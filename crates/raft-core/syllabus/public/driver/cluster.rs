//! Plays steps on the nodes, with a simulated clock and the network of the syllabus version's
//! section 1.6.

use std::collections::{BTreeMap, VecDeque};
use std::rc::Rc;
use std::time::Duration;

use test_kit::Run;

use super::network::{Call, Envelope, Message, Network, Topic, Trace};
use super::rules::{Command, Judge, Member, Rule};
use super::steps::{Action, Settings, Step};
use crate::RaftState::Leader;
use crate::{NodeId, RaftConfig, RaftCore, RaftOutput};

/// The network loses the rest of an exchange that is longer than this.
const MAX_EXCHANGE: usize = 400;
/// This many of the latest messages can still arrive late.
const MAX_LATE_MESSAGES: usize = 100;
/// A duel takes place only if the rivals' terms are at most this far apart.
const MAX_TERM_GAP: usize = 10;

pub struct Cluster {
    pub members: Vec<Member>,
    pub judge: Judge,
    /// The number of calls on all nodes so far.
    pub calls: usize,
    /// Whether the network has cut off the last exchange.
    pub is_flooded: bool,
    pub trace: Trace,
    rule: Rule,
    /// Each node's timers fire this much later than those of the node before it.
    skew: Duration,
    now: Duration,
    queue: VecDeque<Envelope>,
    /// The latest messages, whether or not they have arrived. The newest comes first. Those about
    /// votes are kept apart, since the others are far more frequent.
    sent: BTreeMap<Topic, VecDeque<Rc<Envelope>>>,
}

impl Cluster {
    /// Creates the nodes, and starts all election timers at once.
    pub fn new(settings: &Settings, rule: Rule, skew: Duration) -> Self {
        let member = |&id| Member {
            id,
            node: RaftCore::new(RaftConfig {
                node_id: id,
                cluster: settings.ids.clone(),
                election_timeout_min: settings.timeouts.0,
                election_timeout_max: settings.timeouts.1,
                heartbeat_interval: settings.heartbeat_interval,
            }),
            applied: Vec::new(),
            election_due: Some(Duration::from_millis(settings.timeouts.0)),
            heartbeat_due: None,
        };
        Self {
            members: settings.ids.iter().map(member).collect(),
            judge: Judge::default(),
            calls: 0,
            is_flooded: false,
            trace: Trace::default(),
            rule,
            skew,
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

    /// Returns the nodes that think that they lead, by falling term.
    pub fn leaders(&self) -> Vec<&Member> {
        let members = self.members.iter();
        let mut leaders: Vec<_> = members.filter(|it| it.node.state() == Leader).collect();
        leaders.sort_by_key(|it| std::cmp::Reverse(it.node.current_term()));
        leaders
    }

    pub fn play(&mut self, (action, network): &Step, run: &Run) -> Result<(), String> {
        let note = |text: String| {
            let slow = network.slow.map(|id| format!(", and {id} does not answer"));
            let slow = slow.unwrap_or_default();
            run.step(format!(
                "{text}; requests reach {:?}{slow}",
                network.reachable
            ));
        };
        match action {
            Action::ElectionTimeout(id) => {
                note(format!("{id}: on_election_timeout"));
                self.fire_election(*id)?;
            }
            Action::Campaign(id) => {
                let mut network = network.clone();
                network.carries_entries = false;
                for _ in 0..3 {
                    if self.member(*id).node.state() != Leader {
                        note(format!(
                            "{id}: on_election_timeout, and no AppendEntries arrives"
                        ));
                        self.fire_election(*id)?;
                        self.deliver_all(&network)?;
                    }
                }
                // The winner's timer was set while it was a candidate, and cannot be cancelled.
                if self.member(*id).node.state() == Leader {
                    note(format!("{id}, now the leader: on_election_timeout"));
                    self.fire_election(*id)?;
                }
            }
            Action::Duel { rivals, voters } => return self.duel(*rivals, voters, network, run),
            Action::Propose(id, commands) => {
                let node = &self.member(*id).node;
                let who = format!("{id}, a {:?} in term {}", node.state(), node.current_term());
                note(format!(
                    "{who}: {} × propose, on_heartbeat_timeout",
                    commands.len()
                ));
                self.propose(*id, commands)?;
                self.fire_heartbeat(*id)?;
            }
            Action::ProposeToLeader(nth, commands) => {
                if let Some(id) = self.leaders().get(*nth).map(|it| it.id) {
                    let step = (Action::Propose(id, commands.clone()), network.clone());
                    return self.play(&step, run);
                }
            }
            Action::Wait => {
                note("the reachable nodes' next timer fires".to_owned());
                self.wait(network)?;
            }
            Action::Resend(topic, ages) => {
                for message in ages.iter().filter_map(|age| self.resend(*topic, *age)) {
                    note(message);
                }
            }
        }
        self.deliver_all(network)
    }

    fn duel(
        &mut self,
        rivals: [NodeId; 2],
        voters: &[NodeId],
        network: &Network,
        run: &Run,
    ) -> Result<(), String> {
        let mut networks = [network.clone(), network.clone()];
        networks[0].reachable = voters.to_vec();
        networks[1].reachable.retain(|id| !voters.contains(id));

        // The one that is behind catches up in elections of which no node hears.
        let unheard = Network {
            reachable: Vec::new(),
            ..network.clone()
        };
        for _ in 0..MAX_TERM_GAP {
            let [first, second] = rivals.map(|id| self.member(id).node.current_term());
            if first == second {
                break;
            }
            let behind = rivals[usize::from(second < first)];
            self.play(&(Action::ElectionTimeout(behind), unheard.clone()), run)?;
        }
        for (id, network) in rivals.into_iter().zip(networks) {
            self.play(&(Action::ElectionTimeout(id), network), run)?;
        }
        Ok(())
    }

    /// Carries out the `outputs` of a `call` on the node `id`, and checks the rule.
    fn record(
        &mut self,
        id: NodeId,
        call: Call,
        outputs: Vec<RaftOutput<Command>>,
    ) -> Result<(), String> {
        self.calls += 1;
        let position = self.position(id);
        let start = self.now + self.skew * position as u32;
        let mut timeout = None;
        let member = &mut self.members[position];
        let mut send = |to, message| {
            self.queue.push_back(Envelope {
                from: id,
                to,
                message,
                is_late: false,
            });
        };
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
                RaftOutput::ScheduleElectionTimeout(delay) => {
                    member.election_due = due(delay);
                    timeout = Some(delay);
                }
                RaftOutput::ScheduleHeartbeat(delay) => member.heartbeat_due = due(delay),
            }
        }
        self.trace.push(id, call, timeout);

        let member = &self.members[position];
        self.judge
            .check(self.rule, member, &self.members)
            .map_err(|problem| {
                let mut concerned = vec![id];
                concerned.extend(self.judge.rival_of(member));
                format!("{problem}.{}", self.trace.describe(&concerned))
            })
    }

    pub fn propose(&mut self, id: NodeId, commands: &[Command]) -> Result<(), String> {
        let node = &mut self.member(id).node;
        for &command in commands {
            node.propose(command);
        }
        self.record(id, Call::Propose(commands.len()), Vec::new())
    }

    fn fire_election(&mut self, id: NodeId) -> Result<(), String> {
        let member = self.member(id);
        member.election_due = None;
        let outputs = member.node.on_election_timeout();
        self.record(id, Call::ElectionTimeout, outputs)
    }

    fn fire_heartbeat(&mut self, id: NodeId) -> Result<(), String> {
        let member = self.member(id);
        member.heartbeat_due = None;
        let outputs = member.node.on_heartbeat_timeout();
        self.record(id, Call::HeartbeatTimeout, outputs)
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
    fn resend(&mut self, topic: Topic, age: usize) -> Option<String> {
        let sent = self.sent.get(&topic)?;
        let mut envelope = Envelope::clone(&sent[age % sent.len()]);
        envelope.is_late = true;
        let text = format!(
            "{} to {}, late: {}",
            envelope.from, envelope.to, envelope.message
        );
        self.queue.push_back(envelope);
        Some(text)
    }

    /// Delivers the pending messages, and all that follow from them.
    fn deliver_all(&mut self, network: &Network) -> Result<(), String> {
        for _ in 0..MAX_EXCHANGE {
            let Some(envelope) = self.queue.pop_front().map(Rc::new) else {
                break;
            };
            if self.arrives(&envelope, network) {
                self.deliver(Rc::clone(&envelope))?;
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

    fn deliver(&mut self, envelope: Rc<Envelope>) -> Result<(), String> {
        let Envelope { from, to, .. } = *envelope;
        let node = &mut self.member(to).node;
        let (answer, outputs) = match envelope.message.clone() {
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
        self.record(to, Call::Handle(envelope), outputs)
    }
}
