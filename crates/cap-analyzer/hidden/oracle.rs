//! Asks the reference what a call should have done.
//!
//! Before each call, the reference is rebuilt from the submission's state, and afterwards it adopts
//! the submission's choices if they are valid. A submission may therefore number its versions
//! differently, and store more copies than necessary.

use std::collections::BTreeMap;

use super::calls::{Call, Client};
use super::observed::{Observed, Outcome, Replicas, State};
use super::reference::{
    CapClassification, ClientSession, ConsistencyLevel, ReadResult, Record, Version,
};
use super::sides::reference_side;

/// The reference's sessions, which are kept in step with what the submission's clients have seen.
#[derive(Default)]
pub(crate) struct Oracle {
    sessions: BTreeMap<Client, ClientSession>,
}

impl Oracle {
    /// Repeats the submission's call on the reference, and returns the expected outcome and
    /// replicas.
    pub(crate) fn repeat(&mut self, actual: &Observed<'_>) -> (Outcome, Replicas) {
        self.set_up(actual.call);
        let client = actual.call.client().unwrap_or(Client::New);
        let mut session = self.sessions.remove(&client).unwrap_or_default();

        // Use a copy of the session, which must learn the submission's result instead of this one.
        let mut scratch = session.clone();
        let mut system = reference_side::system(actual.before);
        let mut outcome =
            reference_side::make(&mut system, Some(&mut scratch), actual.call, actual.value);
        let mut replicas = reference_side::replicas(&mut system);

        if let Outcome::Result(Ok(expected)) = &mut outcome
            && let Some(version) = actual.outcome.version()
        {
            match *actual.call {
                Call::Read { key, level, .. } => {
                    adopt_read(&mut session, actual, key, level, expected);
                }
                Call::Write { key, .. } if is_valid_choice(version, expected) => {
                    expected.version = Some(version);
                    renumber_write(&mut replicas, actual, key, version);
                    remember_write(&mut session, key, version);
                }
                _ => {}
            }
        }

        if client != Client::New {
            self.sessions.insert(client, session);
        }
        (outcome, replicas.into())
    }

    fn set_up(&mut self, call: &Call) {
        match call {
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
    }
}

/// Updates the reference's session with the record that the submission read.
///
/// If the client's own node is too stale, any node that is recent enough may answer a weaker read,
/// so `expected` is changed to the submission's choice if that is valid.
fn adopt_read(
    session: &mut ClientSession,
    actual: &Observed<'_>,
    key: &'static str,
    level: ConsistencyLevel,
    expected: &mut ReadResult,
) {
    let answers = actual.before.answers(key);
    let mut records = answers.iter().filter_map(|(_, record)| record.as_ref());
    let Some(record) = records.find(|record| Some(record.version) == actual.outcome.version())
    else {
        return;
    };

    let own_node_is_stale = actual.before.own_version(key) != expected.version;
    if level < ConsistencyLevel::Sequential && own_node_is_stale {
        let attempt = read_record(&mut session.clone(), key, level, record);
        if attempt.success().is_some() {
            expected.value = Some(record.value.clone());
            expected.version = Some(record.version);
        }
    }

    // An `Eventual` read always succeeds, and the session remembers its result.
    read_record(session, key, ConsistencyLevel::Eventual, record);
}

/// Reads from a system that has only `record`, which fails if that is too old for the session.
fn read_record(
    session: &mut ClientSession,
    key: &'static str,
    level: ConsistencyLevel,
    record: &Record,
) -> Outcome {
    let mut system = reference_side::system(&state_with_record(1, key, record.clone()));
    let read = Call::read(Client::New, key, level);
    reference_side::make(&mut system, Some(session), &read, "")
}

/// Whether a write may choose `version`. It must name the same node as the reference's, but may
/// skip counts.
fn is_valid_choice(version: Version, expected: &ReadResult) -> bool {
    expected
        .version
        .is_some_and(|lowest| version.node == lowest.node && version.count >= lowest.count)
}

/// Gives the reference's write the submission's `version`. That may be higher, and so replace more
/// records.
fn renumber_write(
    replicas: &mut [(u32, String, Record)],
    actual: &Observed<'_>,
    key: &str,
    version: Version,
) {
    let written = replicas.iter().find(|(_, stored_key, record)| {
        stored_key == key && record.value == actual.value.as_bytes()
    });
    let Some((_, _, written)) = written else {
        return;
    };
    let renumbered = Record {
        version,
        ..written.clone()
    };

    let reachable = actual.before.reachable();
    for (node, stored_key, record) in replicas {
        if stored_key == key && reachable.contains_key(node) && record.version < version {
            *record = renumbered.clone();
        }
    }
}

/// Makes a session remember a write with exactly this version. Sessions are opaque, so it has to
/// write to a system that holds the preceding version.
fn remember_write(session: &mut ClientSession, key: &'static str, version: Version) {
    let preceding = Record {
        version: Version {
            count: version.count - 1,
            node: version.node,
        },
        value: Vec::new(),
        causes: BTreeMap::new(),
    };
    let mut system = reference_side::system(&state_with_record(version.node, key, preceding));
    let write = Call::write(Client::New, key);
    reference_side::make(&mut system, Some(session), &write, "");
}

/// Returns the smallest AP system that has both its client and its only record at `node`.
fn state_with_record(node: u32, key: &str, record: Record) -> State {
    State {
        client: node,
        replicas: vec![(node, key.to_owned(), record)].into(),
        ..State::new(node, CapClassification::AP, None)
    }
}
