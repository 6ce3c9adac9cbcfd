// This file is compiled twice: once with `api` as the reference, and once as the submission.

use testbed::block_on;

use api::{
    CapClassification, CapError, CapSimulator, ClientSession, ConsistencyLevel, QuorumConfig,
    Record, SessionGuarantees, Version,
};

use super::{Call, KEYS, Outcome, State, reference};

/// Builds a system that is in the given state.
pub fn system(state: &State) -> CapSimulator {
    let mut system = CapSimulator::new(state.nodes, classification(state.classification));
    if let Some((w, r)) = state.quorums {
        system = system.with_quorum(QuorumConfig {
            n: state.nodes,
            w,
            r,
        });
    }
    let network = system.network();
    for (node, key, record) in state.replicas.iter() {
        let version = |version: &reference::Version| Version {
            count: version.count,
            node: version.node,
        };
        let causes = record.causes.iter();
        let record = Record {
            version: version(&record.version),
            value: record.value.clone(),
            causes: causes
                .map(|(key, cause)| (key.clone(), version(cause)))
                .collect(),
        };
        network.store(*node, *node, key, &record);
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

fn classification(of: reference::CapClassification) -> CapClassification {
    match of {
        reference::CapClassification::CP => CapClassification::CP,
        reference::CapClassification::AP => CapClassification::AP,
        reference::CapClassification::CA => CapClassification::CA,
    }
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
        Call::GivesUp(of) => Outcome::Text(format!("{:?}", classification(*of).gives_up())),
        Call::Behavior => Outcome::Text(format!("{:?}", system.behavior())),
        Call::Write { key, .. } => {
            let value = value.as_bytes().to_vec();
            let written = match session {
                Some(session) => block_on(system.write_in(session, key, value.clone())),
                None => block_on(system.write(key, value.clone())),
            };
            let written = written.map(|written| reference::ReadResult {
                value: Some(value),
                version: Some(neutral(written.version)),
                latency: written.latency,
            });
            Outcome::Result(written.map_err(error))
        }
        Call::Read { key, level, .. } => {
            let level = match level {
                reference::ConsistencyLevel::Eventual => ConsistencyLevel::Eventual,
                reference::ConsistencyLevel::Session => ConsistencyLevel::Session,
                reference::ConsistencyLevel::Causal => ConsistencyLevel::Causal,
                reference::ConsistencyLevel::Sequential => ConsistencyLevel::Sequential,
                reference::ConsistencyLevel::Linearizable => ConsistencyLevel::Linearizable,
            };
            let found = match session {
                Some(session) => block_on(system.read_in(session, key, level)),
                None => block_on(system.read(key, level)),
            };
            let found = found.map(|found| reference::ReadResult {
                value: found.value,
                version: found.version.map(neutral),
                latency: found.latency,
            });
            Outcome::Result(found.map_err(error))
        }
        _ => Outcome::Done,
    }
}

/// What all replicas have stored.
pub fn replicas(system: &mut CapSimulator) -> Vec<(u32, String, reference::Record)> {
    let network = system.network();
    let mut replicas = Vec::new();
    for key in KEYS {
        for node in network.nodes() {
            let Some(record) = network.look(node, key) else {
                continue;
            };
            let causes = record.causes.iter();
            let record = reference::Record {
                version: neutral(record.version),
                value: record.value.clone(),
                causes: causes
                    .map(|(key, cause)| (key.clone(), neutral(*cause)))
                    .collect(),
            };
            replicas.push((node, key.to_owned(), record));
        }
    }
    replicas
}

fn neutral(version: Version) -> reference::Version {
    reference::Version {
        count: version.count,
        node: version.node,
    }
}

fn error(error: CapError) -> reference::CapError {
    match error {
        CapError::QuorumNotMet { needed, got } => reference::CapError::QuorumNotMet { needed, got },
        CapError::PartitionUnavailable => reference::CapError::PartitionUnavailable,
    }
}
