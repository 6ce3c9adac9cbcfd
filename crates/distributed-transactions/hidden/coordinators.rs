//! Criterion "coordinators": one outcome, whatever crashes and whichever messages are lost.

use std::fmt;
use std::sync::Arc;
use std::time::Duration;

use testbed::strategy::{BoxedStrategy, Just, Strategy, any, prop_oneof, select, vec};
use testbed::{Recording, Step};
use tokio::runtime::Runtime;
use tokio::time::{Instant, sleep, timeout};

use super::duties::{Resume, check_execute};
use super::fate::Fate;
use super::links;
use super::network::{LogFails, Network, Plan};
use super::{BrokenRule, until_broken};
use crate::{TwoPCError, TwoPCPhase, TwoPhaseCoordinator};

#[derive(Clone)]
enum Call {
    /// Creates the coordinator. Every sequence starts with this call.
    New {
        participants: usize,
        timeout: Duration,
    },
    Execute {
        /// One plan per participant, cycling if there are too few.
        plans: Vec<Plan>,
        log_fails: Option<LogFails>,
        /// Crashes the process after this percentage of the timeout. If the number is odd, the call
        /// is only dropped, and the coordinator survives.
        crash_after: Option<u32>,
    },
    /// Adds transactions to the log, as if an earlier process had got as far as the record `last`.
    Found {
        transactions: usize,
        last: TwoPCPhase,
        abort_cannot_be_logged: bool,
    },
    Resume {
        after_restart: bool,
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
                crash_after,
            } => {
                write!(f, "execute(), participants in turn {plans:?}")?;
                if let Some(log_fails) = log_fails {
                    write!(f, "; {log_fails:?}")?;
                }
                match crash_after {
                    Some(percent) if percent % 2 == 1 => {
                        write!(f, "; the call is dropped after {percent} % of the timeout")
                    }
                    Some(percent) => write!(f, "; a crash after {percent} % of the timeout"),
                    None => Ok(()),
                }
            }
            Self::Found {
                transactions,
                last,
                abort_cannot_be_logged,
            } => {
                write!(
                    f,
                    "{transactions} older transactions in the log, with {last:?} as last record"
                )?;
                match (last, abort_cannot_be_logged) {
                    (TwoPCPhase::Prepare, true) => {
                        f.write_str("; the log fails at their Abort in the next resume()")
                    }
                    _ => Ok(()),
                }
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

/// A coordinator, and the network of its participants.
struct Cluster {
    runtime: Runtime,
    network: Arc<Network>,
    coordinator: TwoPhaseCoordinator,
}

/// The outcome of a call of `execute`.
struct Executed {
    txn: String,
    /// The result, or `None` if the call did not return.
    result: Option<Result<(), TwoPCError>>,
    took: Duration,
}

impl Cluster {
    fn new(participants: usize, timeout: Duration) -> Self {
        let network = Network::new(participants, timeout);
        Self {
            runtime: testbed::paused_runtime!(),
            coordinator: links::coordinator(&network),
            network,
        }
    }

    fn restart(&mut self) {
        self.runtime = testbed::paused_runtime!();
        self.coordinator = links::coordinator(&self.network);
        self.network.restart();
    }

    fn execute(
        &mut self,
        plans: &[Plan],
        log_fails: Option<LogFails>,
        crash_after: Option<u32>,
    ) -> Executed {
        let txn = self.network.begin_execute(plans, log_fails);
        let patience = match crash_after {
            Some(percent) => self.network.timeout * percent / 100,
            None => self.network.timeout * 1_000,
        };
        let coordinator = &mut self.coordinator;
        let (result, took) = self.runtime.block_on(async {
            let start = Instant::now();
            let result = timeout(patience, coordinator.execute(&txn)).await.ok();
            (result, start.elapsed())
        });
        if let Some(result) = &result {
            self.network
                .record(|traffic| traffic.return_from_execute(&txn, result));
        }
        match crash_after {
            Some(percent) if percent % 2 == 0 => self.restart(),
            _ => self.settle(),
        }
        let committed = match result {
            Some(Ok(())) => Some(true),
            Some(Err(TwoPCError::Aborted)) => Some(false),
            Some(Err(TwoPCError::InDoubt)) | None => None,
        };
        self.network.returned(&txn, committed);
        Executed { txn, result, took }
    }

    /// Calls `resume`, and returns `None` if it hangs. Call `Network::begin_resume` first.
    fn resume(&mut self) -> Option<bool> {
        self.network
            .record(|traffic| traffic.step("resume", "reads its log"));
        let messages = self.network.records().len() * self.network.participants;
        let patience = self.network.timeout * u32::try_from(2 * messages + 10).unwrap_or(u32::MAX);
        let coordinator = &mut self.coordinator;
        let confirmed = self
            .runtime
            .block_on(async { timeout(patience, coordinator.resume()).await.ok() });
        if let Some(confirmed) = confirmed {
            self.network
                .record(|traffic| traffic.step("resume", format!("returns {confirmed}")));
        }
        self.settle();
        confirmed
    }

    /// Lets time pass for background tasks, which may still be telling the participants the
    /// decision one by one after the call has returned.
    fn settle(&self) {
        let while_messages_arrive = self.network.timeout * (self.network.participants as u32 + 3);
        self.runtime
            .block_on(async { sleep(while_messages_arrive).await });
    }

    fn find(&self, transactions: usize, last: TwoPCPhase, abort_cannot_be_logged: bool) {
        for _ in 0..transactions {
            self.network.leave_behind(last, abort_cannot_be_logged);
        }
    }
}

fn fate() -> BoxedStrategy<Fate> {
    prop_oneof![
        6 => select(vec![0, 50, 90]).prop_map(|percent| Fate::AnsweredAfter { percent }),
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
    let all_vote_yes = (select(vec![0, 50, 90]), vec(fate(), 1..4)).prop_map(|(percent, fates)| {
        let plan = |decision| Plan {
            able: true,
            prepare: Fate::AnsweredAfter { percent },
            decision,
        };
        fates.into_iter().map(plan).collect()
    });
    let plan = (select(vec![true, true, true, false]), fate(), fate());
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

fn calls(crashes: bool) -> BoxedStrategy<Vec<Call>> {
    let log_fails =
        (phase(), any::<bool>()).prop_map(|(at, is_written)| LogFails { at, is_written });
    let log_fails = prop_oneof![Just(None), log_fails.prop_map(Some)];
    let crash_after = match crashes {
        true => prop_oneof![2 => Just(None), 1 => (0..200_u32).prop_map(Some)].boxed(),
        false => Just(None).boxed(),
    };
    let execute = (plans(), log_fails, crash_after);
    let execute = execute.prop_map(|(plans, log_fails, crash_after)| Call::Execute {
        plans,
        log_fails,
        crash_after,
    });
    let found = |transactions| {
        (transactions, phase(), any::<bool>()).prop_map(
            |(transactions, last, abort_cannot_be_logged)| Call::Found {
                transactions,
                last,
                abort_cannot_be_logged,
            },
        )
    };
    let resume = || {
        (any::<bool>(), vec(fate(), 1..4)).prop_map(|(after_restart, decisions)| Call::Resume {
            after_restart,
            decisions,
        })
    };
    let call = prop_oneof![4 => execute, 2 => found((1..3_usize).boxed()), 3 => resume()].boxed();
    // To keep the test fast, use either many participants or many transactions, but not both.
    let many_transactions = (found(Just(70).boxed()), resume());
    let rest = prop_oneof![
        24 => (1..5_usize, vec(call.clone(), 1..8)),
        2 => (Just(70), vec(call, 1..4)),
        1 => (1..3_usize, many_transactions.prop_map(|(found, resume)| vec![found, resume])),
    ];
    let timeout = select(vec![50, 1_000, 7_200_000]).prop_map(Duration::from_millis);
    (timeout, rest).prop_map(|(timeout, (participants, mut calls))| {
        calls.insert(
            0,
            Call::New {
                participants,
                timeout,
            },
        );
        calls
    })
}

#[test]
fn coordinators_agree_with_the_reference_and_handle_extreme_sizes_and_timeouts() {
    testbed::compare(
        "coordinators",
        150,
        || calls(false),
        |calls| {
            let mut cluster = None;
            // Unlike `until_broken`, this treats a panic as a failure.
            testbed::lockstep_with(calls, |call, right, found| {
                if let Err(broken) = check_duties(&mut cluster, call) {
                    right.text(&broken.what, broken.expected, broken.rule);
                    found.text(&broken.what, broken.found, broken.rule);
                }
                Step::Compare
            })
        },
    );
    check_large_cases(check_duties);
    let mut cluster = Cluster::new(1, Duration::ZERO);
    let txn = cluster.network.begin_execute(
        &[Plan {
            prepare: Fate::IsLost,
            ..YES
        }],
        None,
    );
    let result = cluster.runtime.block_on(async {
        timeout(Duration::from_millis(20), cluster.coordinator.execute(&txn))
            .await
            .ok()
    });
    testbed::check_eq(
        "execute() after 20 ms, with a timeout of zero and a silent participant",
        result,
        Some(Err(TwoPCError::Aborted)),
        "The coordinator waits at most `timeout` for a vote, and counts a missing vote as a no. (1.2)",
    );
}

fn check_duties(cluster: &mut Option<Cluster>, call: &Call) -> Result<(), BrokenRule> {
    match (cluster, call) {
        (
            Some(cluster),
            Call::Execute {
                plans, log_fails, ..
            },
        ) => {
            let done = cluster.execute(plans, *log_fails, None);
            check_execute(&cluster.network, &done.txn, done.result.as_ref(), done.took)
        }
        (
            Some(cluster),
            Call::Resume {
                after_restart,
                decisions,
            },
        ) => {
            if *after_restart {
                cluster.restart();
            }
            cluster.network.begin_resume(decisions);
            let duties = Resume::new(&cluster.network);
            let result = cluster.resume();
            cluster.network.end_resume();
            duties.check(&cluster.network, result)
        }
        (cluster, _) => {
            apply(cluster, call);
            Ok(())
        }
    }
}

/// Makes the call on the submission. If it should have sent decisions, returns the arguments for
/// `Network::all_told`: the transaction of an `execute`, and whether a `resume` returned true.
fn apply(cluster: &mut Option<Cluster>, call: &Call) -> Option<(Option<String>, bool)> {
    if let Call::New {
        participants,
        timeout,
    } = call
    {
        *cluster = Some(Cluster::new(*participants, *timeout));
    }
    let cluster = cluster.as_mut()?;
    match call {
        Call::New { .. } => None,
        Call::Execute {
            plans,
            log_fails,
            crash_after,
        } => {
            let done = cluster.execute(plans, *log_fails, *crash_after);
            // Unless it was interrupted, the call must have told the participants, even if it
            // hangs.
            let had_time = crash_after.is_none();
            had_time.then_some((Some(done.txn), false))
        }
        Call::Found {
            transactions,
            last,
            abort_cannot_be_logged,
        } => {
            cluster.find(*transactions, *last, *abort_cannot_be_logged);
            None
        }
        Call::Resume {
            after_restart,
            decisions,
        } => {
            if *after_restart {
                cluster.restart();
            }
            cluster.network.begin_resume(decisions);
            Some((None, cluster.resume() == Some(true)))
        }
    }
}

/// An essential rule, which is checked after each call with what [`apply`] has returned.
type Rule = fn(&Network, Option<(Option<String>, bool)>) -> Result<(), BrokenRule>;

fn apply_and_check(
    cluster: &mut Option<Cluster>,
    call: &Call,
    rule: Rule,
) -> Result<(), BrokenRule> {
    let decided = apply(cluster, call);
    let Some(cluster) = cluster else {
        return Ok(());
    };
    rule(&cluster.network, decided)?;
    if matches!(call, Call::Resume { .. }) {
        cluster.network.end_resume();
    }
    Ok(())
}

fn breaks(calls: &[Call], rule: Rule) -> Result<(), testbed::Difference> {
    let mut cluster = None;
    until_broken(calls, |call| apply_and_check(&mut cluster, call, rule))
}

/// Repeats calls that have broken the rule, and records what happens.
fn record(calls: &[Call], rule: Rule) -> Option<Recording> {
    let mut cluster = None;
    let outcome = until_broken(calls, |call| {
        apply_and_check(&mut cluster, call, rule)?;
        if let (Call::New { .. }, Some(cluster)) = (call, &cluster) {
            cluster.network.start_recording();
        }
        Ok(())
    });
    outcome.err().and(cluster?.network.take_recording())
}

const AT_ONCE: Fate = Fate::AnsweredAfter { percent: 0 };
const YES: Plan = Plan {
    able: true,
    prepare: AT_ONCE,
    decision: AT_ONCE,
};

/// Runs `check` on fixed scenarios that are too large or too rare to generate at random.
fn check_large_cases(check: fn(&mut Option<Cluster>, &Call) -> Result<(), BrokenRule>) {
    let new = |participants, seconds| Call::New {
        participants,
        timeout: Duration::from_secs(seconds),
    };
    let execute = |plans| Call::Execute {
        plans,
        log_fails: None,
        crash_after: None,
    };
    let resume = |after_restart, fate| Call::Resume {
        after_restart,
        decisions: vec![fate],
    };
    let found = |transactions, last| Call::Found {
        transactions,
        last,
        abort_cannot_be_logged: false,
    };
    let silent = Plan {
        prepare: Fate::AnswerIsLost,
        decision: Fate::AnswerIsLost,
        ..YES
    };
    let cases = [
        (
            "300 participants, of which the last votes no in the second transaction",
            vec![
                new(300, 1),
                execute(vec![YES]),
                execute([vec![YES; 299], vec![Plan { able: false, ..YES }]].concat()),
                execute(vec![silent]),
            ],
        ),
        (
            "a log of 2,200 transactions",
            vec![
                new(1, 1),
                found(2_100, TwoPCPhase::Commit),
                found(100, TwoPCPhase::Prepare),
                resume(true, AT_ONCE),
            ],
        ),
        (
            "a log that fails at the Abort of its second transaction",
            vec![
                new(2, 1),
                found(1, TwoPCPhase::Commit),
                Call::Found {
                    transactions: 1,
                    last: TwoPCPhase::Prepare,
                    abort_cannot_be_logged: true,
                },
                found(1, TwoPCPhase::Commit),
                found(1, TwoPCPhase::Abort),
                found(1, TwoPCPhase::Prepare),
                resume(true, AT_ONCE),
                resume(false, AT_ONCE),
            ],
        ),
        (
            "a participant that is back after 300 calls of resume()",
            [
                vec![
                    new(1, 20),
                    execute(vec![Plan {
                        decision: Fate::IsLost,
                        ..YES
                    }]),
                ],
                vec![resume(false, Fate::IsLost); 300],
                vec![resume(false, AT_ONCE), execute(vec![YES])],
            ]
            .concat(),
        ),
        (
            "a participant that answers after 70 aborted transactions",
            [
                vec![new(2, 1)],
                vec![execute(vec![YES, silent]); 70],
                vec![execute(vec![YES])],
            ]
            .concat(),
        ),
    ];
    for (case, calls) in cases {
        let mut cluster = None;
        if let Err(BrokenRule {
            what,
            found,
            expected,
            rule,
        }) = calls.iter().try_for_each(|call| check(&mut cluster, call))
        {
            panic!("with {case}: {what} is {found:.300}, expected {expected:.300}. {rule}");
        }
    }
}

#[test]
fn there_is_one_outcome_whatever_is_lost_and_whoever_crashes() {
    const RULE: Rule = |network, _| network.one_outcome();

    testbed::compare_with_picture(
        "one outcome",
        150,
        || calls(true),
        |calls| breaks(calls, RULE),
        |calls| record(calls, RULE),
    );
    check_large_cases(|cluster, call| apply_and_check(cluster, call, RULE));
}

#[test]
fn every_participant_is_told_the_decision() {
    const RULE: Rule = |network, decided| match decided {
        Some((txn, is_over)) => network.all_told(txn.as_deref(), is_over),
        None => Ok(()),
    };

    testbed::compare_with_picture(
        "told",
        190,
        || calls(true),
        |calls| breaks(calls, RULE),
        |calls| record(calls, RULE),
    );
    check_large_cases(|cluster, call| apply_and_check(cluster, call, RULE));
}
