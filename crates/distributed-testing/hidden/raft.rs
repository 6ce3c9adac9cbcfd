//! A simplified Raft cluster of three members. A request and its answer are a single step, so a
//! lost request is just a step that is never taken.

use crate::{Action, Step, System};

/// What is wrong with the cluster: mistakes that people make in `raft-core`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Mistake {
    SeveralVotesInTerm,
    VoteLostInRestart,
    VoteIgnoresLog,
    LogLengthComparedBeforeTerm,
    OlderTermsCommittedByCount,
    ConflictingEntriesKept,
    OlderLeaderAccepted,
}

pub(crate) const MISTAKES: [Mistake; 7] = [
    Mistake::SeveralVotesInTerm,
    Mistake::VoteLostInRestart,
    Mistake::VoteIgnoresLog,
    Mistake::LogLengthComparedBeforeTerm,
    Mistake::OlderTermsCommittedByCount,
    Mistake::ConflictingEntriesKept,
    Mistake::OlderLeaderAccepted,
];

#[derive(Debug, Clone, Default)]
struct Member {
    term: u64,
    vote: Option<usize>,
    is_leader: bool,
    /// The term of each log entry.
    log: Vec<u64>,
    /// If this member leads, how many entries each member has confirmed.
    confirmed: [usize; 3],
}

#[derive(Debug, Clone)]
struct Election {
    term: u64,
    winner: usize,
}

#[derive(Debug, Clone, Default)]
pub(crate) struct Raft {
    mistake: Option<Mistake>,
    members: [Member; 3],
    elections: Vec<Election>,
    /// All entries that were ever committed.
    committed: Vec<u64>,
    /// The latest violation of a safety property.
    broken: Option<&'static str>,
}

impl Raft {
    pub(crate) fn new(mistake: Option<Mistake>) -> Self {
        Self {
            mistake,
            ..Self::default()
        }
    }

    /// Creates a cluster in which two leaders have appended entries without replicating them. This
    /// is a head start for mistakes that take many steps to show.
    pub(crate) fn with_diverged_logs(mistake: Mistake) -> Self {
        let mut raft = Self::new(Some(mistake));
        raft.campaign(0, 1);
        raft.members[0].log = vec![1, 1];
        // The first campaign is in the term of the first leader, and fails.
        raft.campaign(2, 1);
        raft.campaign(2, 1);
        raft.members[2].log = vec![2];
        raft
    }

    fn has(&self, mistake: Mistake) -> bool {
        self.mistake == Some(mistake)
    }

    /// Makes a member adopt `term` and step down, if the term is newer than its own.
    fn observe(&mut self, member: usize, term: u64) {
        let member = &mut self.members[member];
        if term > member.term {
            member.term = term;
            member.vote = None;
            member.is_leader = false;
        }
    }

    /// Starts an election in which one other member is asked. Its vote makes a majority.
    fn campaign(&mut self, candidate: usize, voter: usize) {
        let term = self.members[candidate].term + 1;
        self.observe(candidate, term);
        self.members[candidate].vote = Some(candidate);

        self.observe(voter, term);
        if self.members[voter].term > term {
            self.observe(candidate, self.members[voter].term);
            return;
        }
        if self.would_vote(voter, candidate) {
            self.members[voter].vote = Some(candidate);
            self.elect(candidate, term);
        }
    }

    fn would_vote(&self, voter: usize, candidate: usize) -> bool {
        let log_rank = |member: usize| {
            let log = &self.members[member].log;
            let last_term = log.last().copied().unwrap_or_default();
            if self.has(Mistake::LogLengthComparedBeforeTerm) {
                (log.len() as u64, last_term)
            } else {
                (last_term, log.len() as u64)
            }
        };
        let is_up_to_date =
            self.has(Mistake::VoteIgnoresLog) || log_rank(candidate) >= log_rank(voter);
        let is_free = self.has(Mistake::SeveralVotesInTerm)
            || self.members[voter]
                .vote
                .is_none_or(|vote| vote == candidate);
        is_up_to_date && is_free
    }

    fn elect(&mut self, winner: usize, term: u64) {
        let leader = &mut self.members[winner];
        leader.is_leader = true;
        leader.confirmed = [0; 3];

        let is_rival = |earlier: &Election| earlier.term == term && earlier.winner != winner;
        if self.elections.iter().any(is_rival) {
            self.broken = Some("two members were elected in one term");
        }
        if !leader.log.starts_with(&self.committed) {
            self.broken = Some("a leader lacks a committed entry");
        }
        self.elections.push(Election { term, winner });
    }

    /// Sends the leader's whole log to a follower, and commits what it confirms.
    fn replicate(&mut self, leader: usize, follower: usize) {
        let sent = self.members[leader].clone();
        if self.members[follower].term > sent.term && !self.has(Mistake::OlderLeaderAccepted) {
            self.observe(leader, self.members[follower].term);
            return;
        }
        self.observe(follower, sent.term);

        let keeps_conflicts = self.has(Mistake::ConflictingEntriesKept);
        let log = &mut self.members[follower].log;
        let common = log
            .iter()
            .zip(&sent.log)
            .take_while(|(own, new)| own == new)
            .count();
        if common < sent.log.len() {
            let from = if keeps_conflicts {
                log.len().min(sent.log.len())
            } else {
                common
            };
            log.truncate(from);
            log.extend(&sent.log[from..]);
        }

        self.members[leader].confirmed[follower] = sent.log.len();
        self.commit(leader);
    }

    fn commit(&mut self, leader: usize) {
        let Member {
            term,
            log,
            confirmed,
            ..
        } = &self.members[leader];
        // With `OlderLeaderAccepted`, a leader's log can become shorter than what was confirmed.
        let count = log.len().min(*confirmed.iter().max().unwrap_or(&0));
        let is_from_own_term = log[..count].last() == Some(term);
        let may_commit = is_from_own_term || self.has(Mistake::OlderTermsCommittedByCount);
        if count <= self.committed.len() || !may_commit {
            return;
        }

        if !log.starts_with(&self.committed) {
            self.broken = Some("a committed entry was replaced");
        }
        self.committed = log[..count].to_vec();
        let has_entries = |member: &&Member| member.log.starts_with(&self.committed);
        if self.members.iter().filter(has_entries).count() < 2 {
            self.broken = Some("an entry was committed without a majority");
        }
    }

    fn restart(&mut self, member: usize) {
        self.members[member].is_leader = false;
        if self.has(Mistake::VoteLostInRestart) {
            self.members[member].vote = None;
        }
    }
}

impl System for Raft {
    fn actions(&self) -> Vec<Action> {
        // The first argument is the member that acts, and the second selects one of the other two.
        vec![
            Action::new("campaign", &[2, 1]),
            Action::new("append", &[2]),
            Action::new("replicate", &[2, 1]),
            Action::new("restart", &[2]),
        ]
    }

    fn allows(&self, step: &Step) -> bool {
        let is_leader = self.members[step.args[0] as usize].is_leader;
        is_leader || matches!(step.name, "campaign" | "restart")
    }

    fn apply(&mut self, step: &Step) {
        let member = step.args[0] as usize;
        let other = |distance: u64| (member + 1 + distance as usize) % 3;
        match (step.name, &step.args[1..]) {
            ("campaign", &[distance]) => self.campaign(member, other(distance)),
            ("append", _) => {
                let leader = &mut self.members[member];
                leader.log.push(leader.term);
            }
            ("replicate", &[distance]) => self.replicate(member, other(distance)),
            _ => self.restart(member),
        }
    }

    fn check(&self) -> Result<(), String> {
        self.broken.map_or(Ok(()), |broken| Err(broken.to_owned()))
    }
}
