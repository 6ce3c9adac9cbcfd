//! Makes the same calls on the submission's system and on the reference's.
//!
//! Before each call, the reference is rebuilt from the submission's state. This allows a submission
//! to number its versions differently, and to store more copies than necessary.

use std::collections::{BTreeMap, BTreeSet};
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::rc::Rc;
use std::time::Duration;

use testbed::strategy::{BoxedStrategy, Strategy};
use testbed::{BrokenRule, Step, View};

use super::calls::{Call, Client, KEYS, with_values};
use super::reference;
use reference::{
    CapClassification, CapError, ConsistencyLevel, ReadResult, Record, SessionGuarantees, Version,
};

testbed::sides!("system_side.rs");

/// The configuration, network and stored records of a system, from which it can be rebuilt.
#[derive(Debug, Clone)]
pub(crate) struct State {
    pub(crate) nodes: u32,
    pub(crate) classification: CapClassification,
    pub(crate) quorums: Option<(u32, u32)>,
    pub(crate) partitions: Vec<Vec<u32>>,
    pub(crate) delays: BTreeMap<u32, Duration>,
    /// The client's node.
    pub(crate) client: u32,
    pub(crate) replicas: Replicas,
}

/// What each node has stored under each key.
pub(crate) type Replicas = Rc<Vec<(u32, String, Record)>>;

/// What a call returns.
#[derive(Debug, Clone)]
pub(crate) enum Outcome {
    Done,
    Text(String),
    /// The result of a read or write. A write is represented as a read of the value it wrote.
    Result(Result<ReadResult, CapError>),
}

/// A call, and what it did.
pub(crate) struct Made<'a> {
    pub(crate) call: &'a Call,
    pub(crate) value: &'a str,
    pub(crate) before: &'a State,
    pub(crate) outcome: &'a Outcome,
    /// All replicas after the call.
    pub(crate) replicas: &'a Replicas,
}

impl State {
    fn new(nodes: u32, classification: CapClassification, quorums: Option<(u32, u32)>) -> Self {
        Self {
            nodes,
            classification,
            quorums,
            partitions: Vec::new(),
            delays: BTreeMap::new(),
            client: 1,
            replicas: Replicas::default(),
        }
    }

    /// Returns the quorum sizes (W, R).
    pub(crate) fn quorums(&self) -> (u32, u32) {
        let majority = self.nodes / 2 + 1;
        self.quorums.unwrap_or(match self.classification {
            CapClassification::CP => (majority, majority),
            CapClassification::AP => (1, 1),
            CapClassification::CA => (self.nodes, 1),
        })
    }

    /// The nodes that answer the client, with their records under a key.
    pub(crate) fn answers(&self, key: &str) -> Vec<(u32, Option<Record>)> {
        let mut system = reference_side::system(self);
        let network = system.network();
        let nodes = network.nodes();
        let answers = nodes.filter_map(|node| Some((node, network.ask(self.client, node, key)?)));
        answers
            .map(|(node, answer)| (node, answer.record))
            .collect()
    }

    /// Describes the quorums and the number of reachable nodes, for a failure message.
    pub(crate) fn quorums_text(&self) -> String {
        let ((w, r), nodes, answers) = (self.quorums(), self.nodes, self.answers("").len());
        let answering = format!("{answers} of {nodes} nodes answering");
        match self.classification {
            CapClassification::CP => format!("with W = {w}, R = {r}, and {answering}"),
            _ => format!("with {answering}"),
        }
    }

    /// Returns how long the client waits for this many answers, or for all if it gets fewer.
    pub(crate) fn time_for(&self, answers: u32) -> Duration {
        let mut system = reference_side::system(self);
        let network = system.network();
        let nodes = network.nodes();
        let times = nodes.filter_map(|node| Some(network.ask(self.client, node, "")?.after));
        let mut times: Vec<_> = times.collect();
        times.sort_unstable();
        times
            .into_iter()
            .take(answers as usize)
            .next_back()
            .unwrap_or_default()
    }
}

/// Creates a session with all guarantees, which `ClientSession::default` need not have.
fn new_session() -> crate::ClientSession {
    submission_side::session(SessionGuarantees::default())
}

/// The submission's system and its clients.
struct Submission {
    state: State,
    system: crate::CapSimulator,
    sessions: BTreeMap<Client, crate::ClientSession>,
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

    /// Makes the call, and passes its outcome and effects to `look`.
    fn watch<T>(&mut self, call: &Call, look: impl FnOnce(&Made<'_>) -> T) -> T {
        let value = match call {
            Call::Write { value, .. } => value,
            _ => "",
        };
        let before = self.state.clone();
        let outcome = self.make(call, value);
        look(&Made {
            call,
            value,
            before: &before,
            outcome: &outcome,
            replicas: &self.state.replicas,
        })
    }

    fn make(&mut self, call: &Call, value: &str) -> Outcome {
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
        let mut new = new_session();
        let session = match call.client() {
            Some(Client::Own) => None,
            Some(Client::New) | None => Some(&mut new),
            Some(client) => Some(self.sessions.entry(client).or_insert_with(new_session)),
        };
        if call.client().is_some() {
            self.system.network().stop_after(self.crash_after.take());
        }
        let outcome = submission_side::make(&mut self.system, session, call, value);
        self.system.network().stop_after(None);
        let is_operation = matches!(
            call,
            Call::Write { .. } | Call::Read { .. } | Call::HealPartition
        );
        if is_operation {
            self.state.replicas = submission_side::replicas(&mut self.system).into();
        }
        outcome
    }
}

/// The reference's sessions, which are kept in step with what the submission's clients have seen.
#[derive(Default)]
struct Reference {
    sessions: BTreeMap<Client, reference::ClientSession>,
}

impl Reference {
    /// Repeats the submission's call on the reference, and returns the expected outcome and
    /// replicas.
    fn make(&mut self, found: &Made<'_>) -> (Outcome, Replicas) {
        match found.call {
            Call::New { .. } => self.sessions.clear(),
            Call::NewSession(client, guarantees) => {
                let session = reference_side::session(*guarantees);
                self.sessions.insert(*client, session);
            }
            Call::CopySession { from, to } => {
                let session = self.sessions.entry(*from).or_default().clone();
                self.sessions.insert(*to, session);
            }
            _ => {}
        }
        let client = found.call.client().unwrap_or(Client::New);
        let mut session = self.sessions.remove(&client).unwrap_or_default();
        let mut system = reference_side::system(found.before);
        let mut used = session.clone();
        let mut expected =
            reference_side::make(&mut system, Some(&mut used), found.call, found.value);
        let mut replicas = reference_side::replicas(&mut system);
        if let (Outcome::Result(Ok(expected)), Outcome::Result(Ok(result))) =
            (&mut expected, found.outcome)
        {
            match found.call {
                Call::Read { .. } => follow_read(&mut session, found, expected, result),
                _ => follow_write(&mut session, found, expected, result, &mut replicas),
            }
        }
        if client != Client::New {
            self.sessions.insert(client, session);
        }
        (expected, replicas.into())
    }
}

/// Updates the reference's session with the record that the submission read.
///
/// If the client's own node is too stale, any node that is recent enough may answer, so `expected`
/// is changed to the submission's choice if that is valid.
fn follow_read(
    session: &mut reference::ClientSession,
    found: &Made<'_>,
    expected: &mut ReadResult,
    result: &ReadResult,
) {
    let Call::Read { key, level, .. } = *found.call else {
        return;
    };
    let answers = found.before.answers(key);
    let mut records = answers.iter().filter_map(|(_, record)| record.as_ref());
    let Some(record) = records.find(|record| Some(record.version) == result.version) else {
        return;
    };
    let mut alone = State::new(1, CapClassification::AP, None);
    alone.replicas = vec![(1, key.to_owned(), record.clone())].into();
    let read = |session: &mut reference::ClientSession, level| {
        let call = Call::Read {
            client: Client::New,
            key,
            level,
        };
        let mut system = reference_side::system(&alone);
        let outcome = reference_side::make(&mut system, Some(session), &call, "");
        matches!(outcome, Outcome::Result(Ok(_)))
    };
    let own = answers
        .iter()
        .find(|(node, _)| *node == found.before.client);
    let own = own.and_then(|(_, record)| record.as_ref());
    let is_from_another = own.map(|record| record.version) != expected.version;
    if level < ConsistencyLevel::Sequential && is_from_another && read(&mut session.clone(), level)
    {
        expected.value = Some(record.value.clone());
        expected.version = Some(record.version);
    }
    read(session, ConsistencyLevel::Eventual);
}

/// Makes the reference adopt the submission's version for a write, unless that version is too low
/// or names the wrong node.
fn follow_write(
    session: &mut reference::ClientSession,
    found: &Made<'_>,
    expected: &mut ReadResult,
    result: &ReadResult,
    replicas: &mut [(u32, String, Record)],
) {
    let (Call::Write { key, .. }, Some(least), Some(version)) =
        (found.call, expected.version, result.version)
    else {
        return;
    };
    if version.node != least.node || version.count < least.count {
        return;
    }
    expected.version = Some(version);
    let mut copies = replicas.iter().filter(|(_, of, _)| of == key);
    if let Some((.., written)) = copies.find(|(.., record)| record.value == *found.value.as_bytes())
    {
        let written = Record {
            version,
            ..written.clone()
        };
        // The submission's version may be higher, and so replace more records than the reference's
        // did.
        let answers = found.before.answers(key);
        for (node, of, record) in replicas {
            let is_reached = of == key && answers.iter().any(|(other, _)| other == node);
            if is_reached && record.version < version {
                *record = written.clone();
            }
        }
    }

    let mut alone = State::new(found.before.nodes, CapClassification::AP, None);
    alone.client = version.node;
    let known = Record {
        version: Version {
            count: version.count - 1,
            node: version.node,
        },
        value: Vec::new(),
        causes: BTreeMap::new(),
    };
    alone.replicas = vec![(version.node, (*key).to_owned(), known)].into();
    let mut system = reference_side::system(&alone);
    reference_side::make(&mut system, Some(session), found.call, found.value);
}

impl Made<'_> {
    /// Returns the rule that explains the outcome of a strong operation.
    pub(crate) fn strong_rule(&self) -> &'static str {
        let is_cp = self.before.classification == CapClassification::CP;
        let Outcome::Result(result) = self.outcome else {
            return "";
        };
        match (result, self.call) {
            (Err(CapError::PartitionUnavailable), _) => {
                "If enough nodes answer an operation, but fewer than W nodes then store the record, the \
                 operation must fail with `PartitionUnavailable`. (1.4)"
            }
            (Ok(_), Call::Read { .. }) => {
                "When enough nodes answer, a strong read must return the newest record among their answers. (1.4)"
            }
            _ if !is_cp => {
                "A strong operation in an AP or CA system needs answers from all nodes. With fewer, it fails \
                 with `QuorumNotMet`. (1.5)"
            }
            (_, Call::Read { .. }) => {
                "A strong read fails with `QuorumNotMet` unless enough nodes answer. It needs at least R answers, \
                 and at least N - W + 1, so that it hears from a node that has the last write. (1.4)"
            }
            _ => {
                "A write fails with `QuorumNotMet` unless enough nodes answer. It needs at least W answers, and at \
                 least N - W + 1, so that it hears from a node that has the last write. (1.4)"
            }
        }
    }

    /// The version of the value that the call writes, if a node has stored it.
    pub(crate) fn stored_version(&self) -> Option<Version> {
        let records = self.replicas.iter().map(|(_, _, record)| record);
        let written = records.filter(|record| record.value == *self.value.as_bytes());
        written.map(|record| record.version).max()
    }
}

impl Outcome {
    /// Formats the value or error for a failure message.
    pub(crate) fn text(&self) -> String {
        match self {
            Self::Done => "done".to_owned(),
            Self::Text(text) => text.clone(),
            Self::Result(Ok(found)) => match &found.value {
                Some(value) => format!("{:?}", String::from_utf8_lossy(value)),
                None => "no value".to_owned(),
            },
            Self::Result(Err(error)) => format!("{error:?}"),
        }
    }
}

/// Compares the submission with the reference on random calls. `show` runs once per side after each
/// call, and records the values to compare.
#[track_caller]
pub(crate) fn compare(
    name: &str,
    sequences: u32,
    calls: impl FnOnce() -> BoxedStrategy<Vec<Call>> + Send + 'static,
    show: fn(&Made<'_>, &mut View),
) {
    let calls = || calls().prop_map(with_values);
    testbed::compare(name, sequences, calls, move |calls| {
        let (mut submission, mut reference) = (Submission::default(), Reference::default());
        let mut unconfirmed = BTreeSet::new();
        testbed::lockstep_with(calls, |call, right, shown| {
            submission.watch(call, |found| {
                // The handout does not say whether a client must see its own unacknowledged write.
                if found
                    .call
                    .client()
                    .is_some_and(|client| unconfirmed.contains(&client))
                {
                    return Step::Open;
                }
                if let Call::Write { client, .. } = *found.call
                    && let Outcome::Result(Err(CapError::PartitionUnavailable)) = found.outcome
                    && client != Client::New
                {
                    unconfirmed.insert(client);
                }
                let expected = catch_unwind(AssertUnwindSafe(|| reference.make(found)));
                let Ok((outcome, replicas)) = expected else {
                    return Step::Open;
                };
                let expected = Made {
                    outcome: &outcome,
                    replicas: &replicas,
                    ..*found
                };
                show(&expected, right);
                show(found, shown);
                Step::Compare
            })
        })
    });
}

/// Makes random calls on the submission alone, and runs `breach` after each to look for a broken
/// rule. `T` is the state that `breach` keeps between calls.
#[track_caller]
pub(crate) fn check_rule<T: Default + 'static>(
    name: &str,
    sequences: u32,
    calls: impl FnOnce() -> BoxedStrategy<Vec<Call>> + Send + 'static,
    breach: fn(&mut T, &Made<'_>) -> Option<BrokenRule>,
) {
    let calls = || calls().prop_map(with_values);
    testbed::compare(name, sequences, calls, move |calls| {
        let (mut submission, mut known) = (Submission::default(), T::default());
        testbed::until_broken(calls, |call| {
            submission.watch(call, |made| breach(&mut known, made).map_or(Ok(()), Err))
        })
    });
}
