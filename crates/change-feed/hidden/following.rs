//! Runs a follower against the scripted leader of `script.rs`, and compares the submission's
//! follower with the reference's.

use std::fmt::{self, Debug, Formatter};
use std::sync::{Arc, Mutex};

use node_kit::{Machine, Network};
use serde_json::json;
use testbed::{Difference, Side, View, lock};
use tokio::runtime::Runtime;
use tokio::time::{Duration, Instant, sleep, timeout_at};

use super::Run as _;
use super::follower_reports::{
    report_error_kind, report_health, report_lag, report_metrics, report_orders, report_progress,
    report_requests,
};
use super::nodes::{CRASH_SEED, DEFAULT_LIMIT, FOLLOWER, LEADER, address};
use super::script::{self, Request, customer_name};
pub(crate) use super::script::{Answer, Records, Script};
use super::sides::{
    Progress, ReferenceNode, Replica, Settings, SubmittedNode, launch, metrics, order,
};

#[derive(Clone)]
pub(crate) enum Call {
    /// The leader accepts this many new orders.
    Put(u64),
    /// The leader deletes this many of its oldest orders.
    Delete(u64),
    PutCustomer,
    DeleteCustomers,
    /// The leader trims its outbox to the last `kept` changes.
    Forget {
        kept: usize,
    },
    /// A new leader takes over without the last `lacks` changes.
    NewLeader {
        lacks: usize,
    },
    /// From now on requests are answered like this.
    Answers(Answer),
    /// Time passes until the follower has sent this many more requests.
    Requests(usize),
    /// The follower is killed, and starts again.
    Restart {
        seed: u64,
    },
    /// The follower is stopped and started.
    StopAndStart,
    /// From this commit on the follower's disk fails, until it restarts or works again.
    DiskFailsAt(u64),
    DiskWorksAgain,
    RegisterCustomers,
    Metrics,
}

impl Debug for Call {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match self {
            Self::Put(count) => write!(f, "the leader puts {count} orders"),
            Self::Delete(count) => write!(f, "the leader deletes up to {count} orders"),
            Self::PutCustomer => write!(f, "the leader puts a customer"),
            Self::DeleteCustomers => write!(f, "the leader deletes all customers"),
            Self::Forget { kept } => write!(f, "the leader drops all but {kept} changes"),
            Self::NewLeader { lacks } => write!(f, "a new leader lacks the last {lacks} changes"),
            Self::Answers(Answer::Right) => write!(f, "the leader answers normally"),
            Self::Answers(Answer::Status(status)) => write!(f, "the leader answers {status}"),
            Self::Answers(Answer::Text(text)) => write!(f, "the leader answers 200 with {text:?}"),
            Self::Answers(Answer::Nothing) => write!(f, "the leader stops answering"),
            Self::Answers(Answer::Late(seconds)) => write!(f, "answers take {seconds} s"),
            Self::Answers(Answer::LateCopy(seconds)) => write!(f, "snapshots take {seconds} s"),
            Self::Answers(Answer::HalfCopy) => write!(f, "snapshots lack their last line"),
            Self::Requests(count) => write!(f, "the follower sends {count} requests"),
            Self::Restart { .. } => write!(f, "the follower crashes and restarts"),
            Self::StopAndStart => write!(f, "stop() and start() of the follower"),
            Self::DiskFailsAt(commit) => {
                write!(f, "the follower's disk fails from its commit {commit} on")
            }
            Self::RegisterCustomers => {
                write!(f, "the follower restarts with `customers` registered")
            }
            Self::DiskWorksAgain => write!(f, "the follower's disk works again"),
            Self::Metrics => write!(f, "GET /metrics"),
        }
    }
}

/// A follower of one side, with its leader.
pub(crate) struct Following<N> {
    runtime: Runtime,
    network: Network,
    machine: Machine,
    _leader: Machine,
    pub(crate) node: N,
    pub(super) settings: Settings,
    pub(crate) script: Arc<Mutex<Script>>,
    /// How many of the follower's requests have been compared.
    compared: usize,
    /// The last of those requests, unless the follower has been started again since.
    previous: Option<Request>,
    /// Whether every request was answered either correctly and at once, or not at all. After other
    /// answers, the handout leaves open from when the lag counts.
    has_plain_lag: bool,
    /// Whether a comparison also calls `get_health`.
    compares_health: bool,
}

impl<N: Replica> Following<N> {
    pub(super) fn with_all_collections() -> Self {
        Self::new(true)
    }

    /// Starts a follower. `customers` says whether it registers that collection.
    pub(crate) fn new(customers: bool) -> Self {
        let runtime = testbed::paused_runtime!();
        let script = Arc::new(Mutex::new(Script::new()));
        let entered = runtime.enter();
        let network = Network::new(1);
        let mut leader = Machine::new(&network, &address(LEADER));
        leader.start(script::router(script.clone()), std::future::pending());
        let mut machine = Machine::new(&network, &address(FOLLOWER));
        drop(entered);

        let settings = Settings {
            leader: Some(address(LEADER)),
            outbox_limit: DEFAULT_LIMIT,
            customers,
            followers: Vec::new(),
        };
        let node = launch(&runtime, &mut machine, &settings);
        Self {
            runtime,
            network,
            machine,
            _leader: leader,
            node,
            settings,
            script,
            compared: 0,
            previous: None,
            has_plain_lag: true,
            compares_health: false,
        }
    }

    fn restart(&mut self, seed: u64) {
        let _entered = self.runtime.enter();
        self.machine.kill(seed);
        self.node = launch(&self.runtime, &mut self.machine, &self.settings);
    }

    /// The time on this follower's paused clock.
    fn now(&self) -> Instant {
        let _entered = self.runtime.enter();
        Instant::now()
    }

    /// Performs a call without checking anything.
    pub(crate) fn perform(&mut self, call: &Call) {
        let now = self.now();
        match *call {
            Call::Put(count) => lock(&self.script).put_orders(count, now),
            Call::Delete(count) => lock(&self.script).delete_orders(count, now),
            Call::PutCustomer => lock(&self.script).put_customer(now),
            Call::DeleteCustomers => lock(&self.script).delete_customers(now),
            Call::Forget { kept } => lock(&self.script).trim_outbox(kept),
            Call::NewLeader { lacks } => lock(&self.script).fail_over(lacks),
            Call::Answers(answer) => {
                self.has_plain_lag &= matches!(answer, Answer::Right | Answer::Nothing);
                lock(&self.script).answer = answer;
            }
            Call::Requests(count) => self.runtime.run(self.wait_for_requests(count)),
            Call::Restart { seed } => self.restart(seed),
            Call::StopAndStart => self.runtime.run(async {
                self.node.stop().await;
                let _ = self.node.start().await;
            }),
            Call::DiskFailsAt(commit) => self.machine.store().fail_at(commit),
            Call::RegisterCustomers => {
                self.settings.customers = true;
                self.restart(CRASH_SEED);
            }
            Call::DiskWorksAgain => self.machine.store().mend(),
            Call::Metrics => {}
        }
    }

    async fn wait_for_requests(&self, count: usize) {
        /// Longer than a timeout and the longest backoff together.
        const MAX_TIME_PER_REQUEST: Duration = Duration::from_secs(100);

        let before = lock(&self.script).requests.len();
        // Never stop next to a snapshot, because there a follower may or may not wait before it
        // asks.
        let is_enough = || {
            let script = lock(&self.script);
            script.requests.len() >= before + count && !script.is_copying
        };
        let asked = lock(&self.script).asked.clone();
        let end = Instant::now() + MAX_TIME_PER_REQUEST * count as u32;

        while !is_enough() && Instant::now() < end {
            while !is_enough() {
                if timeout_at(end, asked.notified()).await.is_err() {
                    break;
                }
            }
            // Let the follower apply the answer, and send the requests that follow at once.
            sleep(Duration::from_millis(100)).await;
        }
    }

    /// Reads all records and the progress while the follower is stopped, so that no commit comes in
    /// between.
    pub(crate) fn read_while_stopped(&self) -> (Records, Progress) {
        self.runtime.run(self.node.stop());
        let found = self.read_all();
        self.runtime.run(async {
            let _ = self.node.start().await;
        });
        found
    }

    /// Reads all records and the progress of the running follower, but not its health.
    pub(super) fn read_all(&self) -> (Records, Progress) {
        let records = self.read_some(|_| true);
        (records, self.runtime.run(self.node.state()))
    }

    /// Reads the follower's customers, and those of its orders whose id is wanted.
    fn read_some(&self, is_wanted: impl Fn(u64) -> bool) -> Records {
        let (orders, customers) = {
            let script = lock(&self.script);
            (script.orders, script.customers)
        };
        self.runtime.run(async {
            let mut records = Records::new();
            for id in (0..orders).filter(|id| is_wanted(*id)) {
                if let Ok(Some(item)) = self.node.order(id).await {
                    let place = ("orders".to_owned(), id.to_string());
                    records.insert(place, order(id, &item));
                }
            }
            for name in (0..customers).map(customer_name) {
                if let Ok(true) = self.node.has_customer(&name).await {
                    let value = json!({ "name": name });
                    records.insert(("customers".to_owned(), name), value);
                }
            }
            records
        })
    }

    /// Ends all faults, and waits until the follower has all records of the leader. Returns its
    /// last records.
    pub(crate) fn recover(&mut self, within: Duration) -> Records {
        lock(&self.script).answer = Answer::Right;
        self.settings.customers = true;
        self.restart(CRASH_SEED);

        let expected = lock(&self.script).records();
        let deadline = self.now() + within;
        loop {
            let (records, _) = self.read_all();
            if records == expected || self.now() > deadline {
                return records;
            }
            self.runtime
                .run(async { sleep(Duration::from_secs(1)).await });
        }
    }

    /// Returns the requests since the last call of this method.
    fn take_requests(&mut self) -> Vec<Request> {
        let requests = lock(&self.script).requests[self.compared..].to_vec();
        self.compared += requests.len();
        requests
    }

    fn report(&mut self, view: &mut View) {
        let mut requests = self.take_requests();
        report_requests(self.previous.as_ref(), &requests, view);
        if let Some(last) = requests.pop() {
            self.previous = Some(last);
        }

        // Reading all orders would take too long, so read the oldest, the newest and a sample.
        let last = lock(&self.script).orders;
        let records = self.read_some(|id| id < 12 || id + 3 > last || id % 50 == 0);
        report_orders(records, view);

        let state = self.runtime.run(self.node.state());
        report_progress(&state, view);
        let was_refused = self
            .previous
            .as_ref()
            .is_some_and(|request| matches!(request.answer, Answer::Status(_) | Answer::Text(_)));
        if was_refused || !state.connected {
            report_error_kind(&state, view);
        }
        if self.compares_health {
            self.report_health_and_lag(view);
        }
    }

    fn report_health_and_lag(&self, view: &mut View) {
        let progress = self.runtime.run(self.node.progress());
        report_health(&progress, view);

        // While a request is open, the handout leaves open whether the leader counts as silent.
        let is_lag_defined = if progress.is_healthy {
            !lock(&self.script).is_waiting
        } else {
            !progress.connected && progress.last_sync > 0
        };
        if is_lag_defined && self.has_plain_lag {
            report_lag(&progress, view);
        }
    }
}

impl<N: Replica> Side<Call> for Following<N> {
    fn apply(&mut self, call: &Call, view: &mut View) {
        // The first request may come at once, or after the poll interval.
        if matches!(call, Call::Metrics) && lock(&self.script).requests.is_empty() {
            self.perform(&Call::Requests(1));
        }
        self.perform(call);

        match call {
            Call::Requests(_) => self.report(view),
            Call::Metrics => {
                let metrics = self.runtime.run(metrics(&self.network, &self.machine));
                report_metrics(&metrics, view);
            }
            Call::Restart { .. } | Call::StopAndStart | Call::RegisterCustomers => {
                // The waits start again.
                self.take_requests();
                self.previous = None;
            }
            _ => {}
        }
    }
}

/// Makes the calls on a follower of the reference and on one of the submission, and compares their
/// requests, records and states.
pub(crate) fn compare_followers(calls: &[Call]) -> Result<(), Difference> {
    let mut reference = Following::<ReferenceNode>::with_all_collections();
    let mut submission = Following::<SubmittedNode>::with_all_collections();
    testbed::lockstep(calls, &mut reference, &mut submission)
}

/// Like [`compare_followers`], but compares their health too.
pub(super) fn compare_health(calls: &[Call]) -> Result<(), Difference> {
    let mut reference = Following::<ReferenceNode>::with_all_collections();
    let mut submission = Following::<SubmittedNode>::with_all_collections();
    reference.compares_health = true;
    submission.compares_health = true;
    testbed::lockstep(calls, &mut reference, &mut submission)
}
