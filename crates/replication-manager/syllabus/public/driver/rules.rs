//! Names the essential rules, and judges the answer to a write and the winner of an election.

use super::super::version::{ACKNOWLEDGEMENTS, FAILOVER, LOG, PROMOTION, SUCCESSOR, VOTES};
use crate::ReplicationError;

/// The essential rules, in the order of the syllabus version's statement.
#[derive(Debug, Clone, Copy, PartialEq)]
pub enum Rule {
    OnlyThePrimaryWrites,
    WritesWait,
    WritesSucceed,
    RecordsArrive,
    WinnersHaveVotes,
    SuccessorIsFound,
    FailoversAreSafe,
    PromoteIsSafe,
}

impl Rule {
    /// Returns the section of the handout that states this rule.
    pub fn section(self) -> &'static str {
        match self {
            Self::OnlyThePrimaryWrites | Self::RecordsArrive => LOG,
            Self::WritesWait | Self::WritesSucceed => ACKNOWLEDGEMENTS,
            Self::WinnersHaveVotes => VOTES,
            Self::SuccessorIsFound => SUCCESSOR,
            Self::FailoversAreSafe => FAILOVER,
            Self::PromoteIsSafe => PROMOTION,
        }
    }
}

/// Why a history ends early.
pub enum Stop {
    Broken(Rule, String),
    /// The cluster has not done the job that the rule demands, although it had the time.
    Stalled(Rule, String),
    /// The handout does not say how the cluster must go on from here.
    Open,
}

pub type Outcome<T = ()> = Result<T, Stop>;

pub type WriteAnswer = Result<(), ReplicationError>;

/// A call that may have waited for acknowledgements, and has now returned.
pub struct FinishedWrite<'a> {
    pub name: &'a str,
    pub answer: &'a WriteAnswer,
    /// It may not succeed with fewer acknowledgements.
    pub required: usize,
    /// How many replicas can have acknowledged its record.
    pub reached: usize,
    /// Whether it had all that it needs long before its deadline.
    pub was_acknowledged_early: bool,
}

impl FinishedWrite<'_> {
    pub fn judge(&self) -> Outcome {
        let Self { name, answer, .. } = self;
        if answer.is_ok() && self.reached < self.required {
            let problem = format!(
                "{name} returned Ok, but it needs {} of the replicas, and only {} can have \
                 acknowledged the record",
                self.required, self.reached
            );
            return Err(Stop::Broken(Rule::WritesWait, problem));
        }
        if answer.is_err() && self.was_acknowledged_early {
            let problem = format!(
                "{name} returned {answer:?}, although enough replicas had long acknowledged the \
                 record"
            );
            return Err(Stop::Broken(Rule::WritesSucceed, problem));
        }
        Ok(())
    }
}

/// An election that a node has won.
pub struct Victory {
    /// Says who has won, and in which call.
    pub description: String,
    /// The LSN at which the winner's log ends.
    pub lsn: u64,
    pub cluster_size: usize,
    pub running: usize,
    /// How many of the running nodes are so far ahead that they must refuse the winner.
    pub objectors: usize,
}

impl Victory {
    pub fn judge(&self, rule: Rule) -> Outcome {
        let majority = self.cluster_size / 2 + 1;
        let reason = if self.running < majority {
            format!("although only {} nodes are running", self.running)
        } else if self.running - self.objectors < majority {
            format!(
                "although that node is at LSN {}, behind {} of the {} running nodes",
                self.lsn, self.objectors, self.running
            )
        } else {
            return Ok(());
        };
        let problem = format!(
            "{}, {reason}. It needs the support of {majority} nodes",
            self.description
        );
        Err(Stop::Broken(rule, problem))
    }
}
