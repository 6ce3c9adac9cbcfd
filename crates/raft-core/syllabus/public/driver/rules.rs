//! Checks the essential rules after each call that the driver makes.

use std::collections::BTreeMap;
use std::time::Duration;

use super::super::version::{
    CHECKS_IS_COMMITTED, COMMITMENT, COMPLETE_LEADER, LOGS_MATCH, ONE_LEADER, TIMERS,
};
use crate::RaftState::Leader;
use crate::{LogEntry, LogIndex, NodeId, RaftCore, Term};

pub type Command = u32;
type Entry = LogEntry<Command>;

/// The essential rules, in the order of the syllabus version's statement.
#[derive(Debug, Clone, Copy, PartialEq)]
pub enum Rule {
    OneLeader,
    LogsMatch,
    NodesAgree,
    JobIsDone,
}

/// A node, and what its outputs have asked for.
pub struct Member {
    pub id: NodeId,
    pub node: RaftCore<Command>,
    pub applied: Vec<Entry>,
    pub election_due: Option<Duration>,
    pub heartbeat_due: Option<Duration>,
}

/// Remembers as much of a history as its rule needs.
#[derive(Default)]
pub struct Judge {
    leaders: BTreeMap<Term, NodeId>,
    /// Each node's log at the last check.
    logs: BTreeMap<NodeId, Vec<Entry>>,
    /// The command of each entry that a log has held, and the entry before it.
    entries: BTreeMap<(LogIndex, Term), (Command, Option<Entry>)>,
    committed: Vec<Entry>,
    /// The term in which the last entry was committed.
    commit_term: Term,
    /// How many of each node's applied entries have been checked.
    applied: BTreeMap<NodeId, usize>,
}

impl Judge {
    /// Checks `rule` after a call on the member `it`.
    pub fn check(&mut self, rule: Rule, it: &Member, members: &[Member]) -> Result<(), String> {
        match rule {
            Rule::OneLeader => self.check_leader(it),
            Rule::LogsMatch => self.check_log(it),
            Rule::NodesAgree => {
                self.check_new_commits(it, members)?;
                self.check_old_commits(it, members)?;
                self.check_applied(it)
            }
            Rule::JobIsDone => self.check_timer(it),
        }
    }

    /// Whether a node has led, stored an entry or committed one, depending on the rule.
    pub fn has_seen_anything(&self) -> bool {
        !self.leaders.is_empty() || !self.entries.is_empty() || !self.committed.is_empty()
    }

    /// Returns another node that is known to have led the member's current term.
    pub fn rival_of(&self, it: &Member) -> Option<NodeId> {
        let leader = self.leaders.get(&it.node.current_term());
        leader.copied().filter(|&id| id != it.id)
    }

    fn check_leader(&mut self, Member { id, node, .. }: &Member) -> Result<(), String> {
        if node.state() != Leader {
            return Ok(());
        }
        let term = node.current_term();
        let first = self.leaders.entry(term).or_insert(*id);
        if first != id {
            return Err(format!(
                "nodes {first} and {id} both lead term {term} ({ONE_LEADER})"
            ));
        }
        Ok(())
    }

    /// Two logs are equal up to an entry if each entry always follows the same one.
    fn check_log(&mut self, Member { id, node, .. }: &Member) -> Result<(), String> {
        let log = node.log();
        let known = self.logs.entry(*id).or_default();
        if !log.starts_with(known) {
            known.clear();
        }
        for entry in &log[known.len()..] {
            let actual = (entry.command, known.last().cloned());
            let first = self.entries.entry((entry.index, entry.term));
            let first = first.or_insert_with(|| actual.clone());
            if *first != actual {
                return Err(format!(
                    "node {id} holds {entry:?} after {:?}, but in an earlier log, that index and \
                     term had the command {} and followed {:?} ({LOGS_MATCH})",
                    actual.1, first.0, first.1
                ));
            }
            known.push(entry.clone());
        }
        Ok(())
    }

    fn check_new_commits(&mut self, it: &Member, members: &[Member]) -> Result<(), String> {
        let Member { id, node, .. } = it;
        let index = node.commit_index();
        if CHECKS_IS_COMMITTED && node.is_committed(index + 1) {
            return Err(format!(
                "node {id} has the commit_index {index}, but is_committed is true for the next \
                 index ({COMMITMENT})"
            ));
        }
        let Some(last) = (index as usize).checked_sub(1) else {
            return Ok(());
        };
        let Some(entry) = node.log().get(last) else {
            let len = node.log().len();
            return Err(format!(
                "node {id} has the commit_index {index}, but only {len} entries ({COMMITMENT})"
            ));
        };
        match self.committed.get(last) {
            Some(first) if first == entry => return Ok(()),
            Some(first) => {
                return Err(format!(
                    "node {id} has committed {entry:?}, but {first:?} was committed earlier \
                     ({COMMITMENT})"
                ));
            }
            None => {}
        }

        // An entry that every node holds is safe, whatever its term.
        let term = node.current_term();
        if entry.term != term && !members.iter().all(|it| holds(it, last, entry)) {
            return Err(format!(
                "node {id} is the first to commit {entry:?}, and does so in term {term}. An entry \
                 of an older term is only committed with one of the leader's own ({COMMITMENT})"
            ));
        }
        let new = &node.log()[self.committed.len()..=last];
        self.committed.extend_from_slice(new);
        self.commit_term = term;
        Ok(())
    }

    fn check_old_commits(&self, it: &Member, members: &[Member]) -> Result<(), String> {
        let Some(entry) = self.committed.last() else {
            return Ok(());
        };
        let last = self.committed.len() - 1;
        let holders = members.iter().filter(|it| holds(it, last, entry));
        if holders.clone().count() <= members.len() / 2 {
            let ids: Vec<_> = holders.map(|it| it.id).collect();
            return Err(format!(
                "{entry:?} is committed, but only the nodes {ids:?} hold it, expected a majority \
                 ({COMMITMENT})"
            ));
        }
        let term = self.commit_term;
        if it.node.state() == Leader && it.node.current_term() > term && !holds(it, last, entry) {
            return Err(format!(
                "node {} leads without {entry:?}, which was committed in term {term} \
                 ({COMPLETE_LEADER})",
                it.id
            ));
        }
        Ok(())
    }

    fn check_applied(&mut self, Member { id, applied, .. }: &Member) -> Result<(), String> {
        let checked = self.applied.insert(*id, applied.len()).unwrap_or(0);
        for (position, entry) in (checked..).zip(&applied[checked..]) {
            let expected = self.committed.get(position);
            if expected != Some(entry) {
                return Err(format!(
                    "after {position} entries, node {id} applies {entry:?}, but the next committed \
                     entry is {expected:?}. Each must be applied once, and in order ({COMMITMENT})"
                ));
            }
        }
        Ok(())
    }

    fn check_timer(&mut self, it: &Member) -> Result<(), String> {
        if it.node.state() == Leader {
            self.leaders.insert(it.node.current_term(), it.id);
            if it.heartbeat_due.is_none() {
                return Err(format!(
                    "node {} leads and has no heartbeat timer running, so its followers may never \
                     hear of its entries. Expected a ScheduleHeartbeat ({TIMERS})",
                    it.id
                ));
            }
        } else if it.election_due.is_none() {
            return Err(format!(
                "node {} is a {:?} and has no election timer running, so it may never stand for \
                 election again. Expected a ScheduleElectionTimeout ({TIMERS})",
                it.id,
                it.node.state()
            ));
        }
        Ok(())
    }
}

fn holds(member: &Member, position: usize, entry: &Entry) -> bool {
    member.node.log().get(position) == Some(entry)
}
