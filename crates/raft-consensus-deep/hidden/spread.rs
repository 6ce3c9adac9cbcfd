//! Explores every way in which a change can have spread when its leader crashes, and every way to
//! split the votes in the next election.
//!
//! The leader is server 1 of {1, 2, 3}, which are to be replaced by {4, 5, 6}. All members are the
//! submission's. Only the leader's messages are built here, because a submission may send its
//! entries in any portions. A server is identified by its position `at`, which is its id minus 1.

use std::collections::{BTreeMap, HashMap};

use testbed::Steps;

use super::disk::save;
use super::rules::Broken;
use super::steering::Cluster;
use crate::{
    AppendEntries, AppendEntriesResponse, Disk, Effect, Message, RaftMember, RaftState,
    RequestVoteResponse,
};

pub(super) const SERVERS: usize = 6;
const FOUNDERS: usize = 3;
const LEADER: usize = 0;

fn id(at: usize) -> u64 {
    at as u64 + 1
}

/// A set of servers, with one bit for each.
#[derive(Clone, Copy, Default, PartialEq, Eq, Hash)]
struct Voters(u8);

impl Voters {
    fn only(at: usize) -> Self {
        Self(1 << at)
    }

    fn with(self, other: Self) -> Self {
        Self(self.0 | other.0)
    }

    fn without(self, other: Self) -> Self {
        Self(self.0 & !other.0)
    }

    fn shared_with(self, other: Self) -> Self {
        Self(self.0 & other.0)
    }

    fn subsets(self) -> impl Iterator<Item = Self> {
        (0..=self.0)
            .map(Self)
            .filter(move |set| set.shared_with(self) == *set)
    }

    fn ids(self) -> Vec<u64> {
        (0..SERVERS)
            .filter(|at| self.0 & (1 << at) != 0)
            .map(id)
            .collect()
    }
}

/// How much of the change a server has. At the leader, it is what it has appended.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) enum Has {
    Nothing,
    Joint,
    Final,
    /// The final configuration, and that it is committed.
    Committed,
}

/// What each server has, the leader first.
pub(super) type State = [Has; SERVERS];

/// A server with its disk.
#[derive(Clone)]
struct Server {
    member: RaftMember,
    disk: Disk,
}

impl Server {
    fn restarted(at: usize, disk: Disk) -> Self {
        let member = RaftMember::start(id(at), disk.clone());
        Self { member, disk }
    }

    fn log_length(&self) -> u64 {
        self.disk.entries.len() as u64
    }

    /// Makes a call, saves its writes, and returns its messages.
    fn call(&mut self, call: impl FnOnce(&mut RaftMember) -> Vec<Effect>) -> Vec<Message> {
        let mut sent = Vec::new();
        for effect in call(&mut self.member) {
            match effect {
                Effect::Write(write) => save(&mut self.disk, write),
                Effect::Send { message, .. } => sent.push(message),
                _ => {}
            }
        }
        sent
    }
}

/// A server at one stage of the change, which decides how it behaves in an election.
type Situation = (usize, Has);

/// A server that has started an election.
struct Candidate {
    server: Server,
    term: u64,
    request: Option<Message>,
    /// Caches whether it wins with each set of votes.
    wins: HashMap<Voters, bool>,
}

impl Candidate {
    /// Ticks a server for up to a second. Returns `None` if it starts no election.
    fn from_timeout(mut server: Server) -> Option<Self> {
        for _ in 0..100 {
            let sent = server.call(RaftMember::tick);
            if server.member.state() != RaftState::Follower {
                return Some(Self {
                    term: server.member.current_term(),
                    server,
                    request: sent
                        .into_iter()
                        .find(|sent| matches!(sent, Message::RequestVote(_))),
                    wins: HashMap::new(),
                });
            }
        }
        None
    }
}

/// A candidate that wins if it gets the votes of all `voters`, which are willing to vote for it.
struct Winner {
    at: usize,
    term: u64,
    voters: Voters,
}

pub(super) struct Spread {
    /// The cluster before the change.
    before: Vec<Server>,
    /// The leader as it was when it first reached each stage.
    leaders: BTreeMap<Has, Server>,
    /// Caches the result of each server's election timeout.
    candidates: HashMap<Situation, Option<Candidate>>,
    /// Caches whether the first server of a pair votes for the second.
    votes: HashMap<(Situation, Situation), bool>,
}

impl Spread {
    pub(super) fn new() -> Result<Self, Broken> {
        let mut cluster = Cluster::new(&[1, 2, 3], &[4, 5, 6]);
        cluster.elect(1, &[1, 2, 3])?;
        cluster.ticks(12, &[1, 2, 3])?;
        // The last command before the change arrives, and the leader does not know it yet.
        cluster.propose(1)?;
        cluster.speak(1)?;

        let server = |id: u64| {
            let node = cluster.node(id);
            Server {
                member: node.member.clone(),
                disk: node.disk.clone(),
            }
        };
        let before: Vec<Server> = (1..=SERVERS as u64).map(server).collect();
        let mut leader = before[LEADER].clone();
        leader.call(|leader| leader.change_members([4, 5, 6].into()));
        Ok(Self {
            before,
            leaders: BTreeMap::from([(Has::Joint, leader)]),
            candidates: HashMap::new(),
            votes: HashMap::new(),
        })
    }

    pub(super) fn start(&self) -> State {
        let mut start = [Has::Nothing; SERVERS];
        start[LEADER] = Has::Joint;
        start
    }

    /// Adds a step for each server that can advance to its next stage.
    pub(super) fn next(&mut self, state: &State, steps: &mut Steps<State>) {
        let advanced = |at: usize, has| {
            let mut next = *state;
            next[at] = has;
            next
        };
        for (at, has) in state.iter().enumerate().skip(1) {
            let (more, what) = match has {
                Has::Nothing => (Has::Joint, "gets the joint configuration"),
                Has::Joint => (Has::Final, "gets the final configuration"),
                Has::Final => (
                    Has::Committed,
                    "learns that the final configuration is committed",
                ),
                Has::Committed => continue,
            };
            if more <= state[LEADER] {
                steps.add(advanced(at, more), || format!("server {} {what}", id(at)));
            }
        }

        if state[LEADER] == Has::Committed {
            return;
        }
        let leader = self.leader_after_all_answers(state);
        let (more, what) = match state[LEADER] {
            Has::Joint if leader.log_length() > self.log_length(Has::Joint) => {
                (Has::Final, "the final configuration follows")
            }
            Has::Final if leader.member.commit_index() >= self.log_length(Has::Final) => {
                (Has::Committed, "the final configuration is committed")
            }
            _ => return,
        };
        self.leaders.entry(more).or_insert(leader);
        steps.add(advanced(LEADER, more), || {
            format!("the leader gets all answers: {what}")
        });
    }

    /// Returns the leader as it was when its log had just the entries of this stage.
    fn leader_with(&self, has: Has) -> &Server {
        match has {
            Has::Nothing => &self.before[LEADER],
            Has::Joint => &self.leaders[&Has::Joint],
            Has::Final | Has::Committed => &self.leaders[&Has::Final],
        }
    }

    fn log_length(&self, has: Has) -> u64 {
        self.leader_with(has).log_length()
    }

    fn leader_after_all_answers(&self, state: &State) -> Server {
        let mut leader = self.leaders[&state[LEADER]].clone();
        let term = leader.member.current_term();
        for (at, &has) in state.iter().enumerate().skip(1) {
            // A new server has no entries to confirm until it gets the joint configuration.
            if has == Has::Nothing && at >= FOUNDERS {
                continue;
            }
            let answer = Message::AppendEntriesResponse(AppendEntriesResponse {
                term,
                success: true,
                match_index: Some(self.log_length(has)),
            });
            leader.call(|leader| leader.receive(id(at), answer));
        }
        leader
    }

    /// Builds a server that has reached this stage. The leader has crashed and restarted.
    fn server(&self, at: usize, has: Has) -> Server {
        if at == LEADER {
            return Server::restarted(at, self.leaders[&has].disk.clone());
        }
        let mut server = self.before[at].clone();
        let leader_commit = match has {
            Has::Nothing => return server,
            // The last command before the change is not known to be committed yet.
            Has::Joint => self.log_length(Has::Nothing) - 1,
            Has::Final => self.log_length(Has::Joint),
            Has::Committed => self.log_length(Has::Final),
        };

        let leader = self.leader_with(has);
        let request = AppendEntries {
            term: leader.member.current_term(),
            leader_id: id(LEADER),
            prev_log_index: 0,
            prev_log_term: 0,
            entries: leader.disk.entries.clone(),
            leader_commit,
        };
        server.call(|member| member.receive(id(LEADER), Message::AppendEntries(request)));
        server
    }

    fn candidate(&mut self, state: &State, at: usize) -> Option<&mut Candidate> {
        let key = (at, state[at]);
        if !self.candidates.contains_key(&key) {
            let candidate = Candidate::from_timeout(self.server(at, state[at]));
            self.candidates.insert(key, candidate);
        }
        self.candidates.get_mut(&key)?.as_mut()
    }

    /// Whether the voter, which has just restarted, votes for the candidate.
    fn votes_for(&mut self, state: &State, voter: usize, at: usize) -> bool {
        let key = ((voter, state[voter]), (at, state[at]));
        if let Some(known) = self.votes.get(&key) {
            return *known;
        }
        let Some(request) = self.candidate(state, at).and_then(|it| it.request.clone()) else {
            return false;
        };

        let mut server = Server::restarted(voter, self.server(voter, state[voter]).disk);
        let sent = server.call(|member| member.receive(id(at), request));
        let granted = sent
            .iter()
            .any(|sent| matches!(sent, Message::RequestVoteResponse(it) if it.vote_granted));
        self.votes.insert(key, granted);
        granted
    }

    /// Whether the candidate becomes the leader with these votes.
    fn wins(&mut self, state: &State, at: usize, voters: Voters) -> bool {
        let Some(candidate) = self.candidate(state, at) else {
            return false;
        };
        *candidate.wins.entry(voters).or_insert_with(|| {
            let mut server = candidate.server.clone();
            for voter in voters.ids() {
                let response = Message::RequestVoteResponse(RequestVoteResponse {
                    term: candidate.term,
                    vote_granted: true,
                });
                server.call(|member| member.receive(voter, response));
            }
            server.member.state() == RaftState::Leader
        })
    }

    /// Returns the servers that can win the next election. Fails if two can win the same term.
    pub(super) fn winners(&mut self, state: &State) -> Result<Vec<u64>, String> {
        let mut winners: Vec<Winner> = Vec::new();
        for at in 0..SERVERS {
            let Some(term) = self.candidate(state, at).map(|it| it.term) else {
                continue;
            };
            let mut voters = Voters::default();
            for voter in 0..SERVERS {
                if voter != at && self.votes_for(state, voter, at) {
                    voters = voters.with(Voters::only(voter));
                }
            }
            if !self.wins(state, at, voters) {
                continue;
            }

            let winner = Winner { at, term, voters };
            for rival in winners.iter().filter(|rival| rival.term == term) {
                self.split_votes(state, &winner, rival)?;
            }
            winners.push(winner);
        }
        Ok(winners.iter().map(|winner| id(winner.at)).collect())
    }

    /// Fails if both candidates can win although each server votes for only one of them.
    fn split_votes(&mut self, state: &State, one: &Winner, other: &Winner) -> Result<(), String> {
        // Each has voted for itself.
        let willing_one = one.voters.without(Voters::only(other.at));
        let willing_other = other.voters.without(Voters::only(one.at));
        let contested = willing_one.shared_with(willing_other);
        for share in contested.subsets() {
            let for_one = willing_one.without(contested).with(share);
            let for_other = willing_other.without(share);
            if self.wins(state, one.at, for_one) && self.wins(state, other.at, for_other) {
                return Err(format!(
                    "leaders of term {}: got server {} with the votes of {:?}, and server {} with \
                     the votes of {:?}; expected at most one (1.10)",
                    one.term,
                    id(one.at),
                    for_one.ids(),
                    id(other.at),
                    for_other.ids()
                ));
            }
        }
        Ok(())
    }
}
