// This file is compiled twice: once with `api` as the reference, and once as the submission.
// Arguments and results use the reference's types, so that the two sides can be compared.

use testbed::block_on;

use api::{
    CapClassification, CapError, CapSimulator, ClientSession, ConsistencyLevel, QuorumConfig,
    Record, SessionGuarantees, Version,
};

use super::{Call, KEYS, Outcome, State, reference};

/// Builds a system that is in the given state.
pub fn system(state: &State) -> CapSimulator {
    let mut system = CapSimulator::new(state.nodes, to_api_classification(state.classification));
    if let Some((w, r)) = state.quorums {
        system = system.with_quorum(QuorumConfig {
            n: state.nodes,
            w,
            r,
        });
    }

    let network = system.network();
    for (node, key, record) in state.replicas.iter() {
        network.store(*node, *node, key, &to_api_record(record));
    }
    for (&node, &delay) in &state.delays {
        network.delay(node, delay);
    }
    for nodes in &state.partitions {
        network.cut(nodes.iter().copied());
    }
    system.client_at(&format!("node-{}", state.client));
    system
}

pub fn session(guarantees: reference::SessionGuarantees) -> ClientSession {
    ClientSession::new(SessionGuarantees {
        read_your_writes: guarantees.read_your_writes,
        monotonic_reads: guarantees.monotonic_reads,
        monotonic_writes: guarantees.monotonic_writes,
    })
}

/// Makes a call on the system, ignoring those that only set up the network or the clients.
/// `session` is `None` for `Client::Own`.
pub fn make(
    system: &mut CapSimulator,
    session: Option<&mut ClientSession>,
    call: &Call,
    value: &str,
) -> Outcome {
    match call {
        Call::CreatePartition(nodes) => {
            let nodes = nodes.iter().map(|node| format!("node-{node}")).collect();
            block_on(system.create_partition(nodes));
            Outcome::Done
        }
        Call::HealPartition => {
            block_on(system.heal_partition());
            Outcome::Done
        }
        Call::ReachableFrom(node) => {
            let nodes = block_on(system.reachable_from(&format!("node-{node}")));
            Outcome::Text(format!("{nodes:?}"))
        }
        Call::CheckConsistency(key) => {
            Outcome::Text(format!("{:?}", block_on(system.check_consistency(key))))
        }
        Call::GivesUp(classification) => {
            let property = to_api_classification(*classification).gives_up();
            Outcome::Text(format!("{property:?}"))
        }
        Call::Behavior => Outcome::Text(format!("{:?}", system.behavior())),
        Call::Write { key, .. } => write(system, session, key, value),
        Call::Read { key, level, .. } => read(system, session, key, to_api_level(*level)),
        _ => Outcome::Done,
    }
}

fn write(
    system: &mut CapSimulator,
    session: Option<&mut ClientSession>,
    key: &str,
    value: &str,
) -> Outcome {
    let result = match session {
        Some(session) => block_on(system.write_in(session, key, value.into())),
        None => block_on(system.write(key, value.into())),
    };
    let result = result.map(|written| reference::ReadResult {
        value: Some(value.into()),
        version: Some(from_api_version(written.version)),
        latency: written.latency,
    });
    Outcome::Result(result.map_err(from_api_error))
}

fn read(
    system: &mut CapSimulator,
    session: Option<&mut ClientSession>,
    key: &str,
    level: ConsistencyLevel,
) -> Outcome {
    let result = match session {
        Some(session) => block_on(system.read_in(session, key, level)),
        None => block_on(system.read(key, level)),
    };
    let result = result.map(|found| reference::ReadResult {
        value: found.value,
        version: found.version.map(from_api_version),
        latency: found.latency,
    });
    Outcome::Result(result.map_err(from_api_error))
}

/// Returns every stored record, with its node and key.
pub fn replicas(system: &mut CapSimulator) -> Vec<(u32, String, reference::Record)> {
    let network = system.network();
    let mut replicas = Vec::new();
    for key in KEYS {
        for node in network.nodes() {
            if let Some(record) = network.look(node, key) {
                replicas.push((node, key.to_owned(), from_api_record(record)));
            }
        }
    }
    replicas
}

fn to_api_classification(classification: reference::CapClassification) -> CapClassification {
    match classification {
        reference::CapClassification::CP => CapClassification::CP,
        reference::CapClassification::AP => CapClassification::AP,
        reference::CapClassification::CA => CapClassification::CA,
    }
}

fn to_api_level(level: reference::ConsistencyLevel) -> ConsistencyLevel {
    match level {
        reference::ConsistencyLevel::Eventual => ConsistencyLevel::Eventual,
        reference::ConsistencyLevel::Session => ConsistencyLevel::Session,
        reference::ConsistencyLevel::Causal => ConsistencyLevel::Causal,
        reference::ConsistencyLevel::Sequential => ConsistencyLevel::Sequential,
        reference::ConsistencyLevel::Linearizable => ConsistencyLevel::Linearizable,
    }
}

fn to_api_record(record: &reference::Record) -> Record {
    let causes = record.causes.iter();
    Record {
        version: to_api_version(record.version),
        value: record.value.clone(),
        causes: causes
            .map(|(key, cause)| (key.clone(), to_api_version(*cause)))
            .collect(),
    }
}

fn to_api_version(reference::Version { count, node }: reference::Version) -> Version {
    Version { count, node }
}

fn from_api_record(record: &Record) -> reference::Record {
    let causes = record.causes.iter();
    reference::Record {
        version: from_api_version(record.version),
        value: record.value.clone(),
        causes: causes
            .map(|(key, cause)| (key.clone(), from_api_version(*cause)))
            .collect(),
    }
}

fn from_api_version(Version { count, node }: Version) -> reference::Version {
    reference::Version { count, node }
}

fn from_api_error(error: CapError) -> reference::CapError {
    match error {
        CapError::QuorumNotMet { needed, got } => reference::CapError::QuorumNotMet { needed, got },
        CapError::PartitionUnavailable => reference::CapError::PartitionUnavailable,
    }
}
