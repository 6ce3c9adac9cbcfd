//! A replica of PBFT as a process of the simulator. The faulty replica runs twice, and so
//! equivocates.

use std::fmt;

use testbed::{Effects, Process};

use crate::{PbftMessage, PbftReplica};

/// The node that runs a second instance of the faulty replica. Nodes 1 to 3 run the replicas with
/// those ids, and node 4 runs replica 0.
pub(super) const TWIN: u64 = 5;

#[derive(Clone)]
pub(super) struct Wire(pub(super) PbftMessage);

impl fmt::Debug for Wire {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&name(&self.0))
    }
}

#[derive(Debug, Clone)]
pub(super) enum Input {
    /// A request of this client.
    Request(u64),
    /// A timeout, at which the replica asks for this view.
    Timeout(u64),
}

pub(super) struct Node {
    pub(super) replica: PbftReplica,
    /// The nodes that its messages reach.
    audience: Vec<u64>,
    /// What `execute` has returned, until the test takes it.
    pub(super) executed: Vec<(u64, PbftMessage)>,
}

impl Node {
    pub(super) fn new(node: u64, faulty: u64) -> Self {
        let correct: Vec<_> = (1..TWIN).filter(|other| *other != faulty).collect();
        // The two instances of the faulty replica talk to different correct ones.
        let (id, audience) = match node {
            TWIN => (faulty, vec![correct[1]]),
            _ if node == faulty => (faulty, vec![correct[0], correct[2]]),
            _ => (node, (1..=TWIN).filter(|other| *other != node).collect()),
        };
        Self {
            replica: PbftReplica::new(id % 4, 4),
            audience,
            executed: Vec::new(),
        }
    }

    fn receive(&mut self, message: &PbftMessage, fx: &mut Effects<Self>) {
        let answers = match message {
            PbftMessage::PrePrepare { .. } => Vec::from_iter(self.replica.on_pre_prepare(message)),
            PbftMessage::Prepare { .. } => Vec::from_iter(self.replica.on_prepare(message)),
            PbftMessage::ViewChange { .. } => Vec::from_iter(self.replica.on_view_change(message)),
            PbftMessage::NewView { .. } => self.replica.on_new_view(message),
            _ => {
                self.replica.on_commit(message);
                Vec::new()
            }
        };
        for answer in &answers {
            self.send(answer, fx);
        }
    }

    fn send(&mut self, message: &PbftMessage, fx: &mut Effects<Self>) {
        fx.note(|| match kind_and_details(message) {
            Some((kind, details)) => format!("{kind} {details}"),
            None => name(message),
        });
        for &to in &self.audience {
            fx.send(to, Wire(message.clone()));
        }
        self.receive(message, fx);
    }
}

impl Process for Node {
    type Message = Wire;
    type Timer = ();
    type Input = Input;
    type Durable = ();

    fn on_message(&mut self, _: u64, Wire(message): Wire, fx: &mut Effects<Self>) {
        self.receive(&message, fx);
        for (seq, request) in self.replica.execute() {
            fx.note(|| format!("executes {seq}: {}", client_of(Some(&request))));
            self.executed.push((seq, request));
        }
    }

    fn on_input(&mut self, input: Input, fx: &mut Effects<Self>) {
        let message = match input {
            Input::Request(client_id) => self.replica.on_request(&PbftMessage::Request {
                client_id,
                operation: b"op".to_vec(),
                timestamp: 1,
            }),
            Input::Timeout(view) => self.replica.start_view_change(view),
        };
        if let Some(message) = message {
            self.send(&message, fx);
        }
    }
}

fn client_of(request: Option<&PbftMessage>) -> String {
    match request {
        Some(PbftMessage::Request { client_id, .. }) => format!("r{client_id}"),
        _ => "null".to_owned(),
    }
}

pub(super) fn described(request: &PbftMessage) -> String {
    match request {
        PbftMessage::Request {
            client_id,
            operation,
            timestamp,
        } => {
            let operation = String::from_utf8_lossy(operation);
            format!("{operation:?} of client {client_id} with timestamp {timestamp}")
        }
        other => name(other),
    }
}

fn name(message: &PbftMessage) -> String {
    match kind_and_details(message) {
        Some((kind, details)) => format!("{kind}({details})"),
        None => format!("{message:?}"),
    }
}

/// Summarises a message between replicas. Returns `None` for a request or a reply.
fn kind_and_details(message: &PbftMessage) -> Option<(&'static str, String)> {
    Some(match message {
        PbftMessage::ViewChange { new_view, .. } => ("ViewChange", format!("to {new_view}")),
        PbftMessage::NewView { view, .. } => ("NewView", view.to_string()),
        PbftMessage::PrePrepare {
            view, seq, request, ..
        } => {
            let request = client_of(PbftMessage::from_request_bytes(request).as_ref());
            ("PrePrepare", format!("{seq}: {request}, view {view}"))
        }
        PbftMessage::Prepare { view, seq, .. } => ("Prepare", format!("{seq} in view {view}")),
        PbftMessage::Commit { view, seq, .. } => ("Commit", format!("{seq} in view {view}")),
        _ => return None,
    })
}
