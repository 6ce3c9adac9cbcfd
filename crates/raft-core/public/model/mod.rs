//! A driver for three members on one thread. The hidden tests use it too.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::fmt::Debug;
use std::time::Duration;

use crate::{RaftConfig, RaftCore, RaftOutput, RaftState};

/// How long a request and its response take together.
const ROUND_TRIP: Duration = Duration::from_millis(1);
/// The most requests that the network carries at a time. It loses the others.
const MAX_REQUESTS: usize = 100;
/// How many steps a cluster gets for a task. That is enough for hundreds of elections.
const MAX_STEPS: usize = 5_000;

#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Timer {
    Election,
    Heartbeat,
}

/// Three members on a network that is reliable, except from and to a member that is cut off.
pub(crate) struct Cluster {
    ids: [u64; 3],
    members: [RaftCore<String>; 3],
    pub(crate) applied: [Vec<String>; 3],
    pub(crate) cut_off: Option<u64>,
    /// The requests that are on their way, with their senders.
    requests: VecDeque<(u64, RaftOutput<String>)>,
    /// When each timer of each member is due.
    timers: BTreeMap<(u64, Timer), Duration>,
    /// The election timeouts that each member has drawn.
    timeouts: [BTreeSet<Duration>; 3],
    now: Duration,
}

impl Cluster {
    /// Creates the members 1 to 3. They start together, so their first election ends in a split vote.
    pub(crate) fn new() -> Self {
        Self::starting_at(1)
    }

    /// Works like `new`, for the member `first` and the two that follow it.
    fn starting_at(first: u64) -> Self {
        let ids = [first, first + 1, first + 2];
        let config = |node_id| RaftConfig {
            node_id,
            cluster: ids.to_vec(),
            election_timeout_min: 150,
            election_timeout_max: 300,
            heartbeat_interval: 50,
        };
        let first_timer = |id| ((id, Timer::Election), Duration::from_millis(150));
        Self {
            ids,
            members: ids.map(|id| RaftCore::new(config(id))),
            applied: Default::default(),
            cut_off: None,
            requests: VecDeque::new(),
            timers: ids.map(first_timer).into(),
            timeouts: Default::default(),
            now: Duration::ZERO,
        }
    }

    pub(crate) fn member(&mut self, id: u64) -> &mut RaftCore<String> {
        &mut self.members[self.position(id)]
    }

    /// Returns the role and the term of each member.
    pub(crate) fn roles(&self) -> [(RaftState, u64); 3] {
        (self.members.each_ref()).map(|member| (member.state(), member.current_term()))
    }

    /// Returns the latest leader among the members that are not cut off.
    pub(crate) fn leader(&self) -> Option<u64> {
        let roles = self.ids.into_iter().zip(self.roles());
        let leaders =
            roles.filter(|(id, (role, _))| *role == RaftState::Leader && self.is_connected(*id));
        leaders.max_by_key(|(_, (_, term))| *term).map(|(id, _)| id)
    }

    /// Performs the `outputs` of member `id` and all that follow from them, but fires no timer.
    pub(crate) fn settle(&mut self, id: u64, outputs: Vec<RaftOutput<String>>) {
        self.perform(id, outputs);
        let mut delivered = 0;
        while let Some((sender, request)) = self.requests.pop_front() {
            let response = self.deliver(sender, request.clone());
            delivered += 1;
            assert!(
                delivered < 10_000,
                "the members should stop sending, but this exchange repeats without end:\n  \
                 from member {sender}: {request:?}\n  \
                 the response: {response:?}"
            );
        }
    }

    /// Lets the members run on their own timers for this long.
    pub(crate) fn run_for(&mut self, time: Duration) {
        let end = self.now + time;
        while self.now < end {
            self.step();
        }
    }

    /// Lets the members run on their own timers, and returns whether one of them comes to lead.
    pub(crate) fn elects_a_leader(&mut self) -> bool {
        (0..MAX_STEPS).any(|_| {
            self.step();
            self.leader().is_some()
        })
    }

    /// Lets the members run on their own timers, and proposes `command` to each new leader.
    /// Returns whether all members that are not cut off come to apply it.
    pub(crate) fn applies(&mut self, command: &str) -> bool {
        let mut proposed_in = None;
        (0..MAX_STEPS).any(|_| {
            if let Some(id) = self.leader() {
                let leader = self.member(id);
                if proposed_in < Some(leader.current_term()) {
                    proposed_in = Some(leader.current_term());
                    leader.propose(command.to_string());
                }
            }
            self.step();
            self.ids
                .into_iter()
                .zip(&self.applied)
                .all(|(id, applied)| {
                    !self.is_connected(id) || applied.iter().any(|it| it == command)
                })
        })
    }

    /// Advances the time to the next events, delivers the requests, and fires the timers that are due.
    fn step(&mut self) {
        self.now += ROUND_TRIP;
        if self.requests.is_empty() {
            let next_timer = self.timers.values().min().copied();
            self.now = self.now.max(next_timer.unwrap_or_default());
        }

        self.requests.truncate(MAX_REQUESTS);
        for (sender, request) in std::mem::take(&mut self.requests) {
            self.deliver(sender, request);
        }

        for id in self.ids {
            if self.take_if_due(id, Timer::Heartbeat) {
                let outputs = self.member(id).on_heartbeat_timeout();
                self.perform(id, outputs);
            }
            if self.take_if_due(id, Timer::Election) {
                let outputs = self.member(id).on_election_timeout();
                self.perform(id, outputs);
            }
        }
    }

    fn take_if_due(&mut self, id: u64, timer: Timer) -> bool {
        let key = (id, timer);
        let is_due = self.timers.get(&key).is_some_and(|due| *due <= self.now);
        if is_due {
            self.timers.remove(&key);
        }
        is_due
    }

    fn perform(&mut self, id: u64, outputs: Vec<RaftOutput<String>>) {
        for output in outputs {
            match output {
                RaftOutput::SendRequestVote { target, .. }
                | RaftOutput::SendAppendEntries { target, .. } => {
                    if self.is_connected(id) && self.is_connected(target) {
                        self.requests.push_back((id, output));
                    }
                }
                RaftOutput::ApplyCommands(entries) => {
                    let commands = entries.into_iter().map(|entry| entry.command);
                    self.applied[self.position(id)].extend(commands);
                }
                RaftOutput::ScheduleElectionTimeout(after) => {
                    self.timeouts[self.position(id)].insert(after);
                    self.timers.insert((id, Timer::Election), self.now + after);
                }
                RaftOutput::ScheduleHeartbeat(after) => {
                    self.timers.insert((id, Timer::Heartbeat), self.now + after);
                }
            }
        }
    }

    /// Carries a request to its target and the response back, and returns that response.
    fn deliver(&mut self, sender: u64, request: RaftOutput<String>) -> Box<dyn Debug> {
        match request {
            RaftOutput::SendRequestVote { target, request } => {
                let (response, outputs) = self.member(target).handle_request_vote(request);
                self.perform(target, outputs);
                let candidate = self.member(sender);
                let outputs = candidate.handle_request_vote_response(target, response.clone());
                self.perform(sender, outputs);
                Box::new(response)
            }
            RaftOutput::SendAppendEntries { target, request } => {
                let (response, outputs) = self.member(target).handle_append_entries(request);
                self.perform(target, outputs);
                let leader = self.member(sender);
                let outputs = leader.handle_append_entries_response(target, response.clone());
                self.perform(sender, outputs);
                Box::new(response)
            }
            other => unreachable!("{other:?} is not a request"),
        }
    }

    fn position(&self, id: u64) -> usize {
        (id - self.ids[0]) as usize
    }

    fn is_connected(&self, id: u64) -> bool {
        self.cut_off != Some(id)
    }
}

/// Runs 16 clusters with different ids, in which one member is down from the start. Returns the
/// pairs that never elect a leader, unless they may just be unlucky.
pub(crate) fn check_bare_majorities() -> Result<(), Vec<[u64; 2]>> {
    /// Members that draw their timeout only once can tie by chance, which is a lesser mistake.
    const MAX_UNLUCKY_PAIRS: usize = 2;

    let mut stuck = Vec::new();
    for first in 0..16 {
        let mut cluster = Cluster::starting_at(first);
        cluster.cut_off = Some(first + 2);
        if cluster.elects_a_leader() {
            continue;
        }
        stuck.push([first, first + 1]);
        let has_drawn_again = cluster.timeouts[..2].iter().all(|drawn| drawn.len() > 1);
        if has_drawn_again || stuck.len() > MAX_UNLUCKY_PAIRS {
            return Err(stuck);
        }
    }
    Ok(())
}
