//! Runs the submission's coordinator on a simulated network, in simulated time.

use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;

use tokio::runtime::Runtime;
use tokio::time::{Instant, sleep, timeout};

use super::coordinator_calls::{Call, Interruption};
use super::duties::ResumeDuties;
use super::fate::Fate;
use super::guarantees::{Recipients, waiting_for};
use super::links;
use super::network::{LogFails, Network, Plan};
use crate::{TwoPCError, TwoPhaseCoordinator};

/// A call of `execute` counts as hanging after this many of the coordinator's timeouts. So does a
/// call of `resume` that delivers no decision for as long.
const MAX_TIMEOUTS: u32 = 1_000;

/// How a call has ended. A `result` of `None` means that it did not return.
pub(super) enum Outcome {
    /// The call has only set up the test.
    SetUp,
    /// The test has cut `execute` short, or the tasks that it has spawned.
    Interrupted,
    Executed {
        txn: String,
        result: Option<Result<(), TwoPCError>>,
        took: Duration,
    },
    Resumed {
        duties: ResumeDuties,
        result: Option<bool>,
    },
}

/// A coordinator, and the network of its participants.
pub(super) struct Cluster {
    runtime: Runtime,
    pub(super) network: Arc<Network>,
    coordinator: TwoPhaseCoordinator,
}

impl Cluster {
    pub(super) fn new(participants: usize, timeout: Duration) -> Self {
        let network = Network::new(participants, timeout);
        Self {
            runtime: testbed::paused_runtime!(),
            coordinator: links::coordinator(&network),
            network,
        }
    }

    pub(super) fn apply(&mut self, call: &Call) -> Outcome {
        match call {
            Call::New { .. } => Outcome::SetUp,
            Call::LeaveBehind {
                transactions,
                last,
                abort_cannot_be_logged,
            } => {
                for _ in 0..*transactions {
                    self.network.leave_behind(*last, *abort_cannot_be_logged);
                }
                Outcome::SetUp
            }
            Call::Execute {
                plans,
                log_fails,
                interruption,
            } => self.execute(plans, *log_fails, *interruption),
            Call::Resume {
                after_restart,
                decisions,
            } => {
                if *after_restart {
                    self.restart();
                }
                self.resume(decisions)
            }
        }
    }

    /// Replaces the coordinator, and also the runtime, which stops the tasks that it has spawned.
    fn restart(&mut self) {
        self.runtime = testbed::paused_runtime!();
        self.coordinator = links::coordinator(&self.network);
        self.network.restart();
    }

    fn execute(
        &mut self,
        plans: &[Plan],
        log_fails: Option<LogFails>,
        interruption: Option<Interruption>,
    ) -> Outcome {
        let txn = self.network.begin_execute(plans, log_fails);
        let limit = match interruption {
            Some(interruption) => self.network.timeout * interruption.percent / 100,
            None => self.network.timeout * MAX_TIMEOUTS,
        };
        let (result, took) = self.runtime.block_on(async {
            let start = Instant::now();
            let result = timeout(limit, self.coordinator.execute(&txn)).await.ok();
            (result, start.elapsed())
        });
        if let Some(result) = &result {
            self.network.end_execute(&txn, result);
        }

        if interruption.is_some_and(|interruption| interruption.is_crash) {
            self.restart();
        } else {
            self.settle();
        }
        match interruption {
            Some(_) => Outcome::Interrupted,
            None => Outcome::Executed { txn, result, took },
        }
    }

    fn resume(&mut self, decisions: &[Fate]) -> Outcome {
        self.network.begin_resume(decisions);
        let duties = ResumeDuties::new(&self.network);
        self.network
            .record(|traffic| traffic.step("resume", "reads its log"));

        // Leave ample time even for a coordinator that sends one message after the other.
        let messages = self.network.records().len() * self.network.participants;
        let limit = self.network.timeout * u32::try_from(2 * messages + 10).unwrap_or(u32::MAX);
        let network = &self.network;
        let result = self.runtime.block_on(async {
            let mut call = pin!(self.coordinator.resume());
            let mut result = timeout(limit, &mut call).await.ok();

            // A slower coordinator may go on for as long as it tells more participants.
            let mut before = usize::MAX;
            while result.is_none() {
                let owed = count_owed_decisions(network);
                if owed == 0 || owed >= before {
                    break;
                }
                before = owed;
                result = timeout(network.timeout * MAX_TIMEOUTS, &mut call)
                    .await
                    .ok();
            }
            result
        });
        if let Some(confirmed) = result {
            self.network
                .record(|traffic| traffic.step("resume", format!("returns {confirmed}")));
        }

        self.settle();
        Outcome::Resumed { duties, result }
    }

    /// Lets time pass for background tasks, which may still be telling the participants the
    /// decision one by one after the call has returned.
    fn settle(&self) {
        let duration = self.network.timeout * (self.network.participants as u32 + 3);
        self.runtime.block_on(async { sleep(duration).await });
    }
}

/// How many decisions have yet to arrive at participants that can be reached.
fn count_owed_decisions(network: &Network) -> usize {
    let transactions: Vec<String> = network.state().transactions.keys().cloned().collect();
    let owed = |txn: &String| waiting_for(network, txn, Recipients::Reachable).len();
    transactions.iter().map(owed).sum()
}
