//! The calls that the tests make on a coordinator, and random sequences of them.

use std::fmt;
use std::time::Duration;

use testbed::strategy::{BoxedStrategy, Just, Strategy, any, prop_oneof, select, vec};

use super::fate::Fate;
use super::network::{LogFails, Plan};
use crate::TwoPCPhase;

/// A number of participants or transactions that does not fit in a 64-bit set.
const LARGE_COUNT: usize = 70;

#[derive(Clone)]
pub(super) enum Call {
    /// Creates the coordinator. Every sequence starts with this call.
    New {
        participants: usize,
        timeout: Duration,
    },
    Execute {
        /// One plan per participant, cycling if there are too few.
        plans: Vec<Plan>,
        log_fails: Option<LogFails>,
        interruption: Option<Interruption>,
    },
    /// Adds transactions to the log, as if an earlier process had got as far as the record `last`.
    LeaveBehind {
        transactions: usize,
        last: TwoPCPhase,
        abort_cannot_be_logged: bool,
    },
    Resume {
        after_restart: bool,
        /// What happens to the decisions for each participant, cycling if there are too few.
        decisions: Vec<Fate>,
    },
}

impl fmt::Debug for Call {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::New {
                participants,
                timeout,
            } => write!(
                f,
                "new(), participants: {participants}, timeout: {timeout:?}"
            ),
            Self::Execute {
                plans,
                log_fails,
                interruption,
            } => {
                write!(f, "execute(), participants in turn {plans:?}")?;
                if let Some(log_fails) = log_fails {
                    write!(f, "; {log_fails:?}")?;
                }
                if let Some(interruption) = interruption {
                    write!(f, "; {interruption:?}")?;
                }
                Ok(())
            }
            Self::LeaveBehind {
                transactions,
                last,
                abort_cannot_be_logged,
            } => {
                write!(
                    f,
                    "{transactions} older transactions in the log, with {last:?} as last record"
                )?;
                if *last == TwoPCPhase::Prepare && *abort_cannot_be_logged {
                    f.write_str("; the log fails at their Abort in the next resume()")?;
                }
                Ok(())
            }
            Self::Resume {
                after_restart,
                decisions,
            } => {
                let restart = if *after_restart {
                    " after a restart"
                } else {
                    ""
                };
                write!(
                    f,
                    "resume(){restart}, decisions to the participants in turn {decisions:?}"
                )
            }
        }
    }
}

/// Cuts a call of `execute` short.
#[derive(Clone, Copy)]
pub(super) struct Interruption {
    /// How long the call may run, as a percentage of the coordinator's timeout.
    pub(super) percent: u32,
    /// Whether the coordinator crashes. Otherwise, only the call is dropped.
    pub(super) is_crash: bool,
}

impl fmt::Debug for Interruption {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let event = if self.is_crash {
            "a crash"
        } else {
            "the call is dropped"
        };
        write!(f, "{event} after {} % of the timeout", self.percent)
    }
}

/// Generates only calls of `execute`, in which neither the log nor the coordinator fails.
pub(super) fn executions() -> BoxedStrategy<Vec<Call>> {
    let execute = plans().prop_map(|plans| Call::Execute {
        plans,
        log_fails: None,
        interruption: None,
    });
    after_new((1..5_usize, vec(execute, 1..4)).boxed())
}

pub(super) fn uninterrupted_calls() -> BoxedStrategy<Vec<Call>> {
    calls(Just(None).boxed())
}

pub(super) fn calls_with_interruptions() -> BoxedStrategy<Vec<Call>> {
    // Each of the two phases may take a whole timeout. Half of the interruptions are crashes.
    let interruption = (0..200_u32).prop_map(|percent| {
        Some(Interruption {
            percent,
            is_crash: percent % 2 == 0,
        })
    });
    calls(prop_oneof![2 => Just(None), 1 => interruption])
}

fn calls(interruption: BoxedStrategy<Option<Interruption>>) -> BoxedStrategy<Vec<Call>> {
    let call = prop_oneof![
        4 => execute(interruption),
        2 => leave_behind((1..3_usize).boxed()),
        3 => resume(),
    ];

    // To keep the test fast, use either many participants or many transactions, but not both.
    let many_transactions = (leave_behind(Just(LARGE_COUNT).boxed()), resume())
        .prop_map(|(fill_log, resume)| vec![fill_log, resume]);
    let participants_and_calls = prop_oneof![
        24 => (1..5_usize, vec(call.clone(), 1..8)),
        2 => (Just(LARGE_COUNT), vec(call, 1..4)),
        1 => (1..3_usize, many_transactions),
    ];
    after_new(participants_and_calls)
}

fn after_new(
    participants_and_calls: BoxedStrategy<(usize, Vec<Call>)>,
) -> BoxedStrategy<Vec<Call>> {
    let timeout = select(vec![50, 1_000, 7_200_000]).prop_map(Duration::from_millis);
    (timeout, participants_and_calls).prop_map(|(timeout, (participants, mut calls))| {
        let new = Call::New {
            participants,
            timeout,
        };
        calls.insert(0, new);
        calls
    })
}

fn execute(interruption: BoxedStrategy<Option<Interruption>>) -> BoxedStrategy<Call> {
    let log_fails =
        (phase(), any::<bool>()).prop_map(|(at, is_written)| LogFails { at, is_written });
    let log_fails = prop_oneof![Just(None), log_fails.prop_map(Some)];
    (plans(), log_fails, interruption).prop_map(|(plans, log_fails, interruption)| Call::Execute {
        plans,
        log_fails,
        interruption,
    })
}

fn leave_behind(transactions: BoxedStrategy<usize>) -> BoxedStrategy<Call> {
    (transactions, phase(), any::<bool>()).prop_map(
        |(transactions, last, abort_cannot_be_logged)| Call::LeaveBehind {
            transactions,
            last,
            abort_cannot_be_logged,
        },
    )
}

fn resume() -> BoxedStrategy<Call> {
    (any::<bool>(), vec(fate(), 1..4)).prop_map(|(after_restart, decisions)| Call::Resume {
        after_restart,
        decisions,
    })
}

/// Generates the delay of a timely reply, as a percentage of the timeout.
fn reply_delay() -> BoxedStrategy<u32> {
    select(vec![0, 50, 90])
}

fn fate() -> BoxedStrategy<Fate> {
    prop_oneof![
        6 => reply_delay().prop_map(|percent| Fate::AnsweredAfter { percent }),
        4 => select(vec![
            Fate::AnsweredTooLate,
            Fate::AnswerIsLost,
            Fate::ConnectionBreaks,
            Fate::IsLost,
            Fate::Unreachable,
        ]),
    ]
}

fn plans() -> BoxedStrategy<Vec<Plan>> {
    let all_vote_yes = (reply_delay(), vec(fate(), 1..4)).prop_map(|(percent, fates)| {
        let plan = |decision| Plan {
            able: true,
            prepare: Fate::AnsweredAfter { percent },
            decision,
        };
        fates.into_iter().map(plan).collect()
    });

    let usually_able = select(vec![true, true, true, false]);
    let plan = (usually_able, fate(), fate());
    let plan = plan.prop_map(|(able, prepare, decision)| Plan {
        able,
        prepare,
        decision,
    });
    prop_oneof![all_vote_yes, vec(plan, 1..4)]
}

fn phase() -> BoxedStrategy<TwoPCPhase> {
    select(vec![
        TwoPCPhase::Prepare,
        TwoPCPhase::Commit,
        TwoPCPhase::Abort,
    ])
}
