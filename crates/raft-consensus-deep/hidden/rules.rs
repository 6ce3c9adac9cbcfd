//! The guarantees of Raft, checked from outside the members.

use std::collections::{BTreeMap, HashSet};

use super::disk::{has_entry, log_end};
use crate::{Disk, MembershipManager, Message, RaftMember, RaftState};

/// Which rule a test is about. If another one breaks, the run ends without a verdict.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Rule {
    Leaders,
    Disks,
    Commands,
    Progress,
}

impl Rule {
    pub(super) fn sentence(self) -> &'static str {
        match self {
            Self::Leaders => "no term has two leaders",
            Self::Disks => "what a member tells others is on its disk",
            Self::Commands => {
                "all state machines get the same committed commands in the same order"
            }
            Self::Progress => "once the faults end, the cluster soon applies a new command",
        }
    }
}

/// What went wrong, and the rule that it breaks.
pub(super) type Broken = (Rule, String);

/// Unwraps the result of a script, and fails the test if any rule was broken. A missing write
/// counts as a failed setup, because it has a test of its own.
#[track_caller]
pub(super) fn expect_ok<T>(result: Result<T, Broken>) -> T {
    match result {
        Ok(result) => result,
        Err((Rule::Progress, message)) => panic!("{}", testbed::no_progress(message)),
        Err((Rule::Disks, message)) => panic!("{}", testbed::in_setup(message)),
        Err((Rule::Leaders | Rule::Commands, message)) => panic!("{message}"),
    }
}

/// The term and the index of an entry, in the order in which logs are compared.
pub(super) type Position = (u64, u64);

/// The first value that was observed for something that must never change.
struct FirstSeen<T> {
    value: T,
    step: u64,
}

/// One server during one term.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct InTerm {
    id: u64,
    term: u64,
}

/// What the members have done so far. Each check also records what it sees, for later checks.
#[derive(Default)]
pub(super) struct History {
    /// The current step of the simulation.
    pub(super) step: u64,
    /// The earlier step that a violation contradicts, which the diagram highlights.
    pub(super) mark: Option<u64>,
    /// The longest sequence of commands that any server has applied.
    pub(super) applied: Vec<u32>,
    /// The leader of each term.
    leaders: BTreeMap<u64, FirstSeen<u64>>,
    /// The index at which each command was applied.
    indexes: BTreeMap<u32, FirstSeen<u64>>,
    /// The configuration of a log that ends at each position.
    configurations: BTreeMap<Position, FirstSeen<MembershipManager>>,
    /// The candidate that each server has voted for.
    votes: BTreeMap<InTerm, u64>,
    /// The last entry that each follower has confirmed.
    confirmed: BTreeMap<InTerm, Position>,
}

impl History {
    pub(super) fn check_leader(&mut self, id: u64, member: &RaftMember) -> Result<(), Broken> {
        if member.state() != RaftState::Leader {
            return Ok(());
        }
        let term = member.current_term();
        let FirstSeen { value: first, step } = *self.leaders.entry(term).or_insert(FirstSeen {
            value: id,
            step: self.step,
        });
        if first == id {
            return Ok(());
        }
        self.mark = Some(step);
        let message =
            format!("leaders of term {term}: got {first} and {id}, expected at most one (1.10)");
        Err((Rule::Leaders, message))
    }

    /// Checks that logs with the same last entry, which are identical, give the same configuration.
    pub(super) fn check_members(
        &mut self,
        id: u64,
        members: &MembershipManager,
        disk: &Disk,
    ) -> Result<(), Broken> {
        // A server that joins does not know the first configuration.
        if members.current_config.is_empty() {
            return Ok(());
        }
        let (term, index) = log_end(disk);
        let FirstSeen { value: first, step } = self
            .configurations
            .entry((term, index))
            .or_insert_with(|| FirstSeen {
                value: members.clone(),
                step: self.step,
            });
        let found = (&members.current_config, &members.pending_config);
        let expected = (&first.current_config, &first.pending_config);
        if found == expected {
            return Ok(());
        }

        self.mark = Some(*step);
        let message = format!(
            "current_config and pending_config of server {id}, whose log ends with entry {index} \
             of term {term}: got {found:?}, expected {expected:?}, which an identical log gave \
             earlier. Equal logs must give the same configuration, or their quorums could elect \
             two leaders. (1.10)"
        );
        Err((Rule::Leaders, message))
    }

    /// Checks that a command is applied only once it is committed, and always at the same index.
    pub(super) fn check_index(
        &mut self,
        id: u64,
        command: u32,
        index: u64,
        committed: u64,
    ) -> Result<(), Broken> {
        let FirstSeen { value: first, step } = *self.indexes.entry(command).or_insert(FirstSeen {
            value: index,
            step: self.step,
        });
        let expected = if first != index {
            self.mark = Some(step);
            format!("index {first}, where it was applied before (1.7)")
        } else if index > committed {
            format!("no index above its commit_index(), {committed} (1.3)")
        } else {
            return Ok(());
        };
        let message =
            format!("server {id} applies command {command} of index {index}, expected {expected}");
        Err((Rule::Commands, message))
    }

    /// Checks that of any two state machines, one has a prefix of the other's commands.
    pub(super) fn check_machine(&mut self, id: u64, machine: &[u32]) -> Result<(), Broken> {
        if machine.starts_with(&self.applied) {
            self.applied
                .extend_from_slice(&machine[self.applied.len()..]);
        }
        if self.applied.starts_with(machine) {
            return Ok(());
        }

        let differing = machine.iter().zip(&self.applied).find(|(a, b)| a != b);
        self.mark = differing.and_then(|(_, command)| Some(self.indexes.get(command)?.step));
        let message = format!(
            "the commands of server {id}: got {machine:?}, expected {:?}, as they were applied \
             before (1.7)",
            self.applied
        );
        Err((Rule::Commands, message))
    }

    /// Notes what a message promises. `offered` is the last entry of the request that it answers.
    pub(super) fn note_promise(
        &mut self,
        (id, to): (u64, u64),
        message: &Message,
        offered: Option<Position>,
    ) {
        match (message, offered) {
            (Message::RequestVote(request), _) => {
                self.votes
                    .entry(InTerm {
                        id,
                        term: request.term,
                    })
                    .or_insert(id);
            }
            (Message::RequestVoteResponse(vote), _) if vote.vote_granted => {
                self.votes
                    .entry(InTerm {
                        id,
                        term: vote.term,
                    })
                    .or_insert(to);
            }
            (Message::AppendEntriesResponse(answer), Some((term, index)))
                if answer.success && answer.match_index == Some(index) =>
            {
                let confirmed = self
                    .confirmed
                    .entry(InTerm {
                        id,
                        term: answer.term,
                    })
                    .or_default();
                *confirmed = (term, index).max(*confirmed);
            }
            _ => {}
        }
    }

    /// Checks that the disk has all that the server has promised in its term.
    pub(super) fn check_promises(&self, id: u64, disk: &Disk) -> Result<(), Broken> {
        let key = InTerm {
            id,
            term: disk.current_term,
        };
        let found = match (self.votes.get(&key), self.confirmed.get(&key)) {
            (Some(&vote), _) if disk.voted_for != Some(vote) => format!(
                "voted for {vote}, but the vote on its disk is {:?}",
                disk.voted_for
            ),
            (_, Some(&(term, index))) if !has_entry(disk, (term, index)) => {
                format!("confirmed entry {index} of term {term}, but its disk lacks that entry")
            }
            _ => return Ok(()),
        };
        let message = format!(
            "in term {}, server {id} has {found}. A server's disk must keep every vote and every \
             entry that the server has confirmed. (1.6)",
            key.term
        );
        Err((Rule::Disks, message))
    }
}

/// Whether the servers that satisfy `counts` are a quorum. It does not rely on the submission's
/// `has_quorum`.
pub(super) fn is_quorum(members: &MembershipManager, counts: &dyn Fn(u64) -> bool) -> bool {
    let is_majority =
        |set: &HashSet<u64>| 2 * set.iter().filter(|id| counts(**id)).count() > set.len();
    is_majority(&members.current_config) && members.pending_config.iter().all(is_majority)
}
