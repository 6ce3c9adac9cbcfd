//! Scenarios for a coordinator that are too large or too rare to generate at random.

use std::iter::repeat_n;
use std::time::Duration;

use super::coordinator_calls::Call;
use super::fate::Fate;
use super::network::Plan;
use crate::TwoPCPhase::{self, Abort, Commit, Prepare};

const SECOND: Duration = Duration::from_secs(1);
const NO: Plan = Plan {
    able: false,
    ..Plan::YES
};
const SILENT: Plan = Plan {
    prepare: Fate::AnswerIsLost,
    decision: Fate::AnswerIsLost,
    ..Plan::YES
};

pub(super) struct Case {
    /// Describes the case in a failure message, since its calls are too many to list.
    pub(super) description: &'static str,
    pub(super) calls: Vec<Call>,
}

pub(super) fn all() -> Vec<Case> {
    vec![
        many_participants(),
        long_log(),
        failed_write_in_the_middle_of_recovery(),
        many_recoveries(),
        many_aborts(),
    ]
}

fn many_participants() -> Case {
    let participants = 300;
    let mut last_votes_no = vec![Plan::YES; participants - 1];
    last_votes_no.push(NO);
    Case {
        description: "300 participants, of which the last votes no in the second transaction",
        calls: vec![
            new(participants, SECOND),
            execute(&[Plan::YES]),
            execute(&last_votes_no),
            execute(&[SILENT]),
        ],
    }
}

fn long_log() -> Case {
    Case {
        description: "a log of 2,200 transactions",
        calls: vec![
            new(1, SECOND),
            leave_behind(2_100, Commit),
            leave_behind(100, Prepare),
            restart_and_resume(),
        ],
    }
}

fn failed_write_in_the_middle_of_recovery() -> Case {
    Case {
        description: "a log that fails at the Abort of its second transaction",
        calls: vec![
            new(2, SECOND),
            leave_behind(1, Commit),
            Call::LeaveBehind {
                transactions: 1,
                last: Prepare,
                abort_cannot_be_logged: true,
            },
            leave_behind(1, Commit),
            leave_behind(1, Abort),
            leave_behind(1, Prepare),
            restart_and_resume(),
            resume(Fate::AT_ONCE),
        ],
    }
}

fn many_recoveries() -> Case {
    let misses_decision = Plan {
        decision: Fate::IsLost,
        ..Plan::YES
    };
    let mut calls = vec![new(1, 20 * SECOND), execute(&[misses_decision])];
    calls.extend(repeat_n(resume(Fate::IsLost), 300));
    calls.extend([resume(Fate::AT_ONCE), execute(&[Plan::YES])]);
    Case {
        description: "a participant that is back after 300 calls of resume()",
        calls,
    }
}

fn many_aborts() -> Case {
    let mut calls = vec![new(2, SECOND)];
    calls.extend(repeat_n(execute(&[Plan::YES, SILENT]), 70));
    calls.push(execute(&[Plan::YES]));
    Case {
        description: "a participant that answers after 70 aborted transactions",
        calls,
    }
}

fn new(participants: usize, timeout: Duration) -> Call {
    Call::New {
        participants,
        timeout,
    }
}

fn execute(plans: &[Plan]) -> Call {
    Call::Execute {
        plans: plans.to_vec(),
        log_fails: None,
        interruption: None,
    }
}

fn leave_behind(transactions: usize, last: TwoPCPhase) -> Call {
    Call::LeaveBehind {
        transactions,
        last,
        abort_cannot_be_logged: false,
    }
}

fn resume(fate: Fate) -> Call {
    Call::Resume {
        after_restart: false,
        decisions: vec![fate],
    }
}

fn restart_and_resume() -> Call {
    Call::Resume {
        after_restart: true,
        decisions: vec![Fate::AT_ONCE],
    }
}
