//! Makes calls on the submission, and keeps track of its state.

use std::collections::BTreeMap;

use super::calls::{Call, Client};
use super::observed::{Observed, Outcome, State};
use super::reference::{CapClassification, SessionGuarantees};
use super::sides::submission_side;

/// Creates a session with all guarantees, which `ClientSession::default` need not have.
pub(crate) fn new_session() -> crate::ClientSession {
    submission_side::session(SessionGuarantees::default())
}

/// The submission's system and its clients.
pub(crate) struct Submission {
    state: State,
    system: crate::CapSimulator,
    sessions: BTreeMap<Client, crate::ClientSession>,
    /// The number of messages after which the client of the next read or write crashes.
    crash_after: Option<u32>,
}

impl Default for Submission {
    fn default() -> Self {
        Self::new(State::new(3, CapClassification::CP, None))
    }
}

impl Submission {
    fn new(state: State) -> Self {
        Self {
            system: submission_side::system(&state),
            state,
            sessions: BTreeMap::new(),
            crash_after: None,
        }
    }

    /// Makes the call, and passes its outcome and effects to `inspect`.
    pub(crate) fn observe<T>(
        &mut self,
        call: &Call,
        inspect: impl FnOnce(&Observed<'_>) -> T,
    ) -> T {
        let value = match call {
            Call::Write { value, .. } => value,
            _ => "",
        };
        let before = self.state.clone();
        self.set_up(call);
        let outcome = self.execute(call, value);
        inspect(&Observed {
            call,
            value,
            before: &before,
            outcome: &outcome,
            replicas: &self.state.replicas,
        })
    }

    /// Applies a call that sets up the network or the clients, and mirrors it in `state`.
    fn set_up(&mut self, call: &Call) {
        let network = self.system.network();
        match call {
            Call::New {
                nodes,
                classification,
                quorums,
            } => *self = Self::new(State::new(*nodes, *classification, *quorums)),
            Call::CreatePartition(nodes) => self.state.partitions.push(nodes.clone()),
            Call::HealPartition => self.state.partitions.clear(),
            Call::Cut(nodes) => {
                network.cut(nodes.iter().copied());
                self.state.partitions.push(nodes.clone());
            }
            Call::Reconnect => {
                network.heal();
                self.state.partitions.clear();
            }
            Call::Delay(node, delay) => {
                network.delay(*node, *delay);
                self.state.delays.insert(*node, *delay);
            }
            Call::CrashAfter(messages) => self.crash_after = Some(*messages),
            Call::ClientAt(node) => {
                self.system.client_at(&super::name(*node));
                self.state.client = *node;
            }
            Call::NewSession(client, guarantees) => {
                let session = submission_side::session(*guarantees);
                self.sessions.insert(*client, session);
            }
            Call::CopySession { from, to } => {
                let session = self
                    .sessions
                    .entry(*from)
                    .or_insert_with(new_session)
                    .clone();
                self.sessions.insert(*to, session);
            }
            _ => {}
        }
    }

    /// Runs an operation or a query, and takes a new snapshot of the replicas if they may have
    /// changed.
    fn execute(&mut self, call: &Call, value: &str) -> Outcome {
        let mut fresh_session = new_session();
        let session = match call.client() {
            Some(Client::Own) => None,
            Some(Client::New) | None => Some(&mut fresh_session),
            Some(client) => Some(self.sessions.entry(client).or_insert_with(new_session)),
        };

        if call.client().is_some() {
            self.system.network().stop_after(self.crash_after.take());
        }
        let outcome = submission_side::make(&mut self.system, session, call, value);
        self.system.network().stop_after(None);

        let may_store = matches!(
            call,
            Call::Write { .. } | Call::Read { .. } | Call::HealPartition
        );
        if may_store {
            self.state.replicas = submission_side::replicas(&mut self.system).into();
        }
        outcome
    }
}
