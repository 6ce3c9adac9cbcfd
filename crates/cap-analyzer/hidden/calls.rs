//! The calls that tests make on a replicated system, and strategies for generating them.

use std::fmt;
use std::time::Duration;

use testbed::strategy::{BoxedStrategy, Just, Strategy, any, prop_oneof, select, vec};

use super::reference::{CapClassification, ConsistencyLevel, SessionGuarantees};

/// The client that reads or writes.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Client {
    /// A client whose session begins with this call.
    New,
    /// The system's built-in session, which `read` and `write` use.
    Own,
    /// A client with its own session, which it passes to `read_in` and `write_in`.
    Ada,
    /// A second client with its own session.
    Bob,
}

#[derive(Clone)]
pub(crate) enum Call {
    /// Creates a system. `quorums` is (W, R), or `None` for the classification's defaults.
    New {
        nodes: u32,
        classification: CapClassification,
        quorums: Option<(u32, u32)>,
    },
    CreatePartition(Vec<u32>),
    HealPartition,
    /// Cuts these nodes off with `Network::cut`, bypassing `create_partition`.
    Cut(Vec<u32>),
    /// `Network::heal`: messages arrive again, but the replicas stay as they are.
    Reconnect,
    Delay(u32, Duration),
    /// The client of the next operation crashes after this many messages.
    CrashAfter(u32),
    ClientAt(u32),
    NewSession(Client, SessionGuarantees),
    CopySession {
        from: Client,
        to: Client,
    },
    Write {
        client: Client,
        key: &'static str,
        /// Set by [`with_values`].
        value: String,
    },
    Read {
        client: Client,
        key: &'static str,
        level: ConsistencyLevel,
    },
    ReachableFrom(u32),
    CheckConsistency(&'static str),
    GivesUp(CapClassification),
    Behavior,
}

impl Client {
    /// Formats this client's call of `read` or `write` for a failure message.
    fn call_text(self, method: &str, arguments: &str) -> String {
        match self {
            Self::New => format!("{method}_in(a new session, {arguments})"),
            Self::Own => format!("{method}({arguments})"),
            Self::Ada | Self::Bob => format!("{method}_in({self:?}'s session, {arguments})"),
        }
    }
}

impl fmt::Debug for Call {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::New {
                nodes,
                classification,
                quorums,
            } => {
                write!(f, "CapSimulator::new({nodes}, {classification:?})")?;
                quorums.map_or(Ok(()), |(w, r)| {
                    write!(f, ".with_quorum(n: {nodes}, w: {w}, r: {r})")
                })
            }
            Self::CreatePartition(nodes) => {
                let names: Vec<_> = nodes.iter().map(|node| format!("node-{node}")).collect();
                write!(f, "create_partition({names:?})")
            }
            Self::HealPartition => f.write_str("heal_partition()"),
            Self::Cut(nodes) => write!(f, "network().cut({nodes:?})"),
            Self::Reconnect => f.write_str("network().heal()"),
            Self::Delay(node, delay) => write!(f, "network().delay({node}, {delay:?})"),
            Self::CrashAfter(messages) => {
                write!(
                    f,
                    "network().stop_after(Some({messages})), for the next read or write"
                )
            }
            Self::ClientAt(node) => write!(f, "client_at(\"node-{node}\")"),
            Self::NewSession(client, guarantees) => {
                write!(f, "{client:?} gets a new session with {guarantees:?}")
            }
            Self::CopySession { from, to } => {
                write!(f, "{to:?} gets a clone of {from:?}'s session")
            }
            Self::Write { client, key, value } => {
                f.write_str(&client.call_text("write", &format!("{key:?}, {value:?}")))
            }
            Self::Read { client, key, level } => {
                f.write_str(&client.call_text("read", &format!("{key:?}, {level:?}")))
            }
            Self::ReachableFrom(node) => write!(f, "reachable_from(\"node-{node}\")"),
            Self::CheckConsistency(key) => write!(f, "check_consistency({key:?})"),
            Self::GivesUp(classification) => write!(f, "{classification:?}.gives_up()"),
            Self::Behavior => f.write_str("behavior()"),
        }
    }
}

impl Call {
    pub(crate) fn write(client: Client, key: &'static str) -> Self {
        let value = String::new();
        Self::Write { client, key, value }
    }

    pub(crate) fn client(&self) -> Option<Client> {
        match self {
            Self::Write { client, .. } | Self::Read { client, .. } => Some(*client),
            _ => None,
        }
    }

    /// Maps the call's node numbers into `1..=nodes`. If `narrow.0` is set, the call uses the first
    /// key. If `narrow.1` is set, Ada replaces any client other than `Client::New`.
    fn within(mut self, nodes: u32, narrow: (bool, bool)) -> Self {
        let within = |node: &mut u32| *node = (*node - 1) % nodes + 1;
        if let Self::Write { client, key, .. } | Self::Read { client, key, .. } = &mut self {
            if narrow.0 {
                *key = KEYS[0];
            }
            if narrow.1 && *client != Client::New {
                *client = Client::Ada;
            }
        }
        match &mut self {
            Self::CreatePartition(cut) | Self::Cut(cut) => {
                cut.iter_mut().for_each(within);
                cut.sort_unstable();
                cut.dedup();
            }
            Self::Delay(node, _) | Self::ClientAt(node) | Self::ReachableFrom(node) => within(node),
            _ => {}
        }
        self
    }
}

/// Gives each write a distinct value: `v1`, the empty string, `v3`, `v4` and so on.
pub(crate) fn with_values(mut calls: Vec<Call>) -> Vec<Call> {
    let mut writes = 0;
    for call in &mut calls {
        if let Call::Write { value, .. } = call {
            writes += 1;
            if writes != 2 {
                *value = format!("v{writes}");
            }
        }
    }
    calls
}

/// Picks one call from each list, in order. A step is very rarely skipped, but allowing that lets a
/// failing sequence shrink.
pub(crate) fn one_of_each(story: Vec<Vec<Call>>) -> BoxedStrategy<Vec<Call>> {
    let steps = story.into_iter().map(|calls| match calls[0] {
        Call::New { .. } => select(calls).prop_map(Some),
        _ => prop_oneof![1 => Just(None), 1_000 => select(calls).prop_map(Some)],
    });
    Vec::from_iter(steps).prop_map(|calls| calls.into_iter().flatten().collect())
}

/// Generates a new system, followed by fewer than `most` rounds of calls. A round goes through
/// `kinds` in order, and for each `(chance, calls)` makes one of the calls with probability
/// `chance / 8`.
pub(crate) fn rounds<const KINDS: usize>(
    classifications: &[CapClassification],
    kinds: [(usize, Vec<Call>); KINDS],
    most: usize,
) -> BoxedStrategy<Vec<Call>> {
    let round = kinds.map(|(chance, calls)| {
        let chance = chance as u32;
        prop_oneof![8 - chance => Just(None), chance => select(calls).prop_map(Some)]
    });
    // Sometimes use only one key or one client. Otherwise, bugs that take several related calls to
    // trigger would rarely show up.
    let system = (
        select(systems(classifications)),
        (any::<bool>(), any::<bool>()),
    );
    (system, vec(round, 1..most)).prop_map(|((system, narrow), rounds)| {
        let Call::New { nodes, .. } = system else {
            return Vec::new();
        };
        let calls = rounds.into_iter().flatten().flatten();
        let calls = calls.map(|call| call.within(nodes, narrow));
        std::iter::once(system).chain(calls).collect()
    })
}

fn systems(classifications: &[CapClassification]) -> Vec<Call> {
    let mut systems = Vec::new();
    for nodes in [3, 3, 3, 3, 3, 3, 2, 4, 5, 5, 1, 7] {
        for &classification in classifications {
            let mut add = |quorums| {
                systems.push(Call::New {
                    nodes,
                    classification,
                    quorums,
                });
            };
            // Half of the systems have the quorums of their classification.
            (0..12).for_each(|_| add(None));
            for w in [1, 2, nodes / 2 + 1, nodes] {
                for r in [1, nodes / 2 + 1, nodes] {
                    add(Some((w.min(nodes), r)));
                }
            }
        }
    }
    systems
}

pub(crate) const KEYS: [&str; 3] = ["photo", "comment", "answer"];

pub(crate) fn writes(clients: &[Client]) -> Vec<Call> {
    let of = |&client| KEYS.map(|key| Call::write(client, key));
    clients.iter().flat_map(of).collect()
}

pub(crate) fn reads(clients: &[Client], levels: &[ConsistencyLevel]) -> Vec<Call> {
    let mut reads = Vec::new();
    for &client in clients {
        for &level in levels {
            reads.extend(KEYS.map(|key| Call::Read { client, key, level }));
        }
    }
    reads
}

pub(crate) fn only(key: &str, mut calls: Vec<Call>) -> Vec<Call> {
    calls.retain(|call| match call {
        Call::Write { key: of, .. } | Call::Read { key: of, .. } => *of == key,
        _ => true,
    });
    calls
}

pub(crate) fn for_each_node(call: fn(u32) -> Call) -> Vec<Call> {
    (1..8).map(call).collect()
}

/// Returns calls of which half cut off one or two nodes, and half end all partitions.
pub(crate) fn partitions(cut: fn(Vec<u32>) -> Call, end: &Call) -> Vec<Call> {
    let pairs = (1..8).flat_map(|one| (one..8).map(move |other| vec![one, other]));
    let alone = (1..8).cycle().take(28).map(|one| vec![one]);
    let cuts = alone.chain(pairs).map(cut);
    cuts.flat_map(|cut| [end.clone(), cut]).collect()
}

/// Returns calls that delay a node by anything from zero to two hours.
pub(crate) fn delays() -> Vec<Call> {
    let microseconds = [5_000, 20_000, 1_000, 0, 250, 1_500, 900_000, 7_200_000_000];
    let of = |delay| (1..8).map(move |node| Call::Delay(node, Duration::from_micros(delay)));
    microseconds.into_iter().flat_map(of).collect()
}

/// The numbers of messages after which a client may crash. With three nodes, the first four
/// messages get two answers, and the next four store the record on two nodes.
pub(crate) const CRASHES: [u32; 14] = [4, 4, 0, 4, 4, 4, 5, 5, 5, 6, 7, 2, 8, 10];

/// Nodes 1 and 3 write without knowing of each other, so both versions have the same count. Clients
/// then read from random nodes, under random partitions.
pub(crate) fn tied_writes(
    classification: CapClassification,
    first_fault: Call,
    end: Call,
) -> BoxedStrategy<Vec<Call>> {
    let (client, key) = (Client::New, KEYS[0]);
    let reads = vec((1..4_u32, 1..4_u32), 4);
    (select(vec![(1, 3), (3, 1)]), reads).prop_map(move |((first, second), reads)| {
        let write = Call::write(client, key);
        let mut calls = vec![
            Call::New {
                nodes: 3,
                classification,
                quorums: None,
            },
            Call::ClientAt(first),
            first_fault.clone(),
            write.clone(),
            Call::Cut(vec![first]),
            Call::ClientAt(second),
            write,
        ];
        for (cut, place) in reads {
            let level = ConsistencyLevel::Linearizable;
            calls.extend([
                end.clone(),
                Call::Cut(vec![cut]),
                Call::ClientAt(place),
                Call::Read { client, key, level },
            ]);
        }
        calls
    })
}
