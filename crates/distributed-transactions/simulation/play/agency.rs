//! The travel agency: a `TwoPhaseCoordinator` whose calls become messages.

use std::cell::Cell;
use std::rc::Rc;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use distributed_transactions::{
    Participant, ParticipantVote, Reply, TransactionLog, TwoPCError, TwoPCPhase,
    TwoPhaseCoordinator,
};
use stories::{Calls, Tasks, list};
use testbed::{NodeId, lock};

use super::message::{Body, Message};

pub(crate) const AGENCY: NodeId = 1;
/// The coordinator's timeout. An event takes only a millisecond on its clock, so this expires only
/// when the node's timer fires.
pub(crate) const TIMEOUT: Duration = Duration::from_secs(1000);

/// A participant as the coordinator sees it. Each call sends a message and waits for the answer.
struct Connection {
    to: NodeId,
    calls: Calls<Body, Body>,
}

impl Connection {
    fn call<T: 'static>(&self, request: Body, read: fn(Body) -> Option<T>) -> Reply<T> {
        let to = self.to;
        let calls = self.calls.clone();
        Box::pin(async move { read(calls.call(to, request).await) })
    }
}

impl Participant for Connection {
    fn prepare(&self, _: &str) -> Reply<ParticipantVote> {
        self.call(Body::Prepare, |answer| match answer {
            Body::Vote(vote) => Some(vote),
            _ => None,
        })
    }

    fn commit(&self, _: &str) -> Reply<()> {
        self.call(Body::Commit, |_| Some(()))
    }

    fn abort(&self, _: &str) -> Reply<()> {
        self.call(Body::Abort, |_| Some(()))
    }
}

#[derive(Default)]
pub(super) struct Log(Mutex<Vec<(String, TwoPCPhase)>>);

impl TransactionLog for Log {
    fn log_phase(&self, txn: &str, phase: TwoPCPhase) -> bool {
        lock(&self.0).push((txn.to_owned(), phase));
        true
    }

    fn records(&self) -> Vec<(String, TwoPCPhase)> {
        lock(&self.0).clone()
    }
}

/// What outlasts a crash: the log, and what the customer has asked for and been told.
#[derive(Default)]
pub(crate) struct Record {
    pub(super) log: Arc<Log>,
    pub(crate) has_started: bool,
    pub(crate) result: Option<Result<(), TwoPCError>>,
}

enum Returned {
    Execute(Result<(), TwoPCError>),
    Resume(bool),
}

pub(crate) struct Agency {
    tasks: Tasks,
    calls: Calls<Body, Body>,
    nodes: u64,
    /// Created when it is first needed. During a call, the call's task owns it.
    coordinator: Option<TwoPhaseCoordinator>,
    /// Where that task leaves the coordinator and the result when the call returns.
    finished_call: Rc<Cell<Option<(TwoPhaseCoordinator, Returned)>>>,
    pub(crate) is_busy: bool,
    /// The result of the latest call, if that was `resume`.
    pub(crate) all_confirmed: Option<bool>,
    pub(crate) record: Record,
}

impl Agency {
    pub(crate) fn new(nodes: u64, restarts: u64, record: Record) -> Self {
        Self {
            tasks: Tasks::default(),
            calls: Calls::new(restarts),
            nodes,
            coordinator: None,
            finished_call: Rc::default(),
            is_busy: false,
            all_confirmed: None,
            record,
        }
    }

    pub(crate) fn execute(&mut self) {
        self.record.has_started = true;
        self.start(async |coordinator| Returned::Execute(coordinator.execute("journey").await));
    }

    pub(crate) fn resume(&mut self) {
        self.start(async |coordinator| Returned::Resume(coordinator.resume().await));
    }

    fn start(&mut self, call: impl AsyncFnOnce(&mut TwoPhaseCoordinator) -> Returned + 'static) {
        self.is_busy = true;
        self.all_confirmed = None;
        let mut coordinator = self
            .coordinator
            .take()
            .unwrap_or_else(|| self.tasks.block_on(async { self.new_coordinator() }));

        let finished_call = Rc::clone(&self.finished_call);
        self.tasks.spawn(async move {
            let returned = call(&mut coordinator).await;
            finished_call.set(Some((coordinator, returned)));
        });
    }

    fn new_coordinator(&self) -> TwoPhaseCoordinator {
        let participants = (AGENCY + 1..=self.nodes).map(|to| {
            let calls = self.calls.clone();
            Arc::new(Connection { to, calls }) as Arc<dyn Participant>
        });
        TwoPhaseCoordinator::new(participants.collect(), TIMEOUT, self.record.log.clone())
    }

    pub(crate) fn receive(&self, answer: &Message) {
        self.calls.respond(answer.call, answer.body);
    }

    pub(crate) fn time_out(&self) {
        self.tasks.run_for(TIMEOUT);
    }

    /// Runs the coordinator until it returns or waits, and returns the requests to send.
    pub(crate) fn run(&mut self) -> Vec<(NodeId, Message)> {
        self.tasks.run_until_idle();
        if let Some((coordinator, returned)) = self.finished_call.take() {
            self.coordinator = Some(coordinator);
            self.is_busy = false;
            match returned {
                Returned::Execute(result) => self.record.result = Some(result),
                Returned::Resume(all_confirmed) => self.all_confirmed = Some(all_confirmed),
            }
        }

        let requests = self.calls.take_requests().into_iter();
        requests
            .map(|(to, call, body)| (to, Message { call, body }))
            .collect()
    }

    pub(crate) fn facts(&self) -> Vec<(&'static str, String)> {
        let records = self.record.log.records();
        let result = self.record.result.as_ref().map(|result| match result {
            Ok(()) => "Ok".to_owned(),
            Err(error) => format!("{error:?}"),
        });
        vec![
            (
                "log",
                list(records.iter().map(|(_, phase)| format!("{phase:?}"))),
            ),
            ("execute", list(result)),
            ("resume", list(self.all_confirmed)),
        ]
    }
}
