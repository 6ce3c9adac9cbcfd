//! The requests of clients, and their answers.

use std::fmt::{self, Display, Formatter};
use std::sync::{Arc, Mutex, MutexGuard};

use http::Method;
use node_kit::PeerError;
use serde_json::Value;
use testbed::campaign::Injector;
use tokio::task::JoinHandle;
use tokio::time::{Duration, Instant};

use super::FaultyCluster;

/// A request that has ended. Its times count from the start of the run.
#[derive(Debug, Clone)]
pub struct Call {
    pub node: usize,
    pub method: Method,
    pub path: String,
    pub body: Value,
    pub sent: Duration,
    pub ended: Duration,
    pub status: Result<u16, PeerError>,
    pub answer: Value,
}

impl Call {
    pub fn is_success(&self) -> bool {
        matches!(self.status, Ok(200..300))
    }

    /// Whether this call had ended when the other one began.
    pub fn precedes(&self, other: &Self) -> bool {
        self.ended < other.sent
    }
}

impl Display for Call {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        write!(f, "{} {}", self.method, self.path)?;
        if !self.body.is_null() {
            write!(f, " {}", self.body)?;
        }
        let (node, sent, ended) = (self.node, self.sent, self.ended);
        write!(f, " at node {node}, from {sent:?} to {ended:?}: ")?;
        match &self.status {
            Ok(status) => write!(f, "{status}"),
            Err(error) => write!(f, "{error}"),
        }
    }
}

pub struct Clients {
    faults: Injector,
    ended: Arc<Mutex<Vec<Call>>>,
    open: Vec<JoinHandle<Call>>,
}

impl Clients {
    pub(super) fn new(faults: &Injector) -> Self {
        Self {
            faults: faults.clone(),
            ended: Arc::default(),
            open: Vec::new(),
        }
    }

    /// The calls that have ended, in that order.
    pub fn history(&self) -> MutexGuard<'_, Vec<Call>> {
        self.ended.lock().expect("no client panics")
    }

    pub fn are_waiting(&self) -> bool {
        self.open.iter().any(|call| !call.is_finished())
    }
}

impl<N> FaultyCluster<N> {
    /// Sends a request, whose answer goes into the history. A `body` of null is not sent.
    pub fn send(
        &mut self,
        node: usize,
        method: Method,
        path: &str,
        headers: &[(&str, &str)],
        body: Value,
    ) {
        let text = (!body.is_null()).then(|| body.to_string());
        let machines = &self.machines;
        let reply = machines.ask(
            node,
            method.clone(),
            path,
            headers,
            text.unwrap_or_default(),
        );
        let (faults, ended) = (self.clients.faults.clone(), self.clients.ended.clone());
        let (start, path) = (self.start, path.to_owned());
        let sent = Instant::now() - start;
        self.clients.open.push(tokio::spawn(async move {
            let reply = reply.await;
            let json = reply.as_ref().map(|it| serde_json::from_slice(it.body()));
            let call = Call {
                node,
                method,
                path,
                body,
                sent,
                ended: start.elapsed(),
                answer: json.ok().and_then(Result::ok).unwrap_or_default(),
                status: reply.map(|reply| reply.status().as_u16()),
            };
            faults.note(&call);
            ended.lock().expect("no client panics").push(call.clone());
            call
        }));
    }

    /// Sends a request and waits for its end. No fault begins or ends meanwhile.
    pub async fn call(&mut self, node: usize, method: Method, path: &str, body: Value) -> Call {
        self.send(node, method, path, &[], body);
        let call = self.clients.open.pop().expect("it was just sent");
        call.await.expect("no handler panics")
    }
}
