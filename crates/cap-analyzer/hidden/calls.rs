//! Calls on a system of replicas, and how tests draw them.

use std::fmt;
use std::time::Duration;

use testbed::strategy::{BoxedStrategy, Just, Strategy, any, prop_oneof, select, vec};

use super::reference::{CapClassification, ConsistencyLevel, SessionGuarantees};

/// The client that reads or writes.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Client {
    /// A client whose session begins with this call.
    New,
    /// The client of `read` and `write`.
    Own,
    /// A client of `read_in` and `write_in`.
    Ada,
    /// Another one.
    Bob,
}

#[derive(Clone)]
pub(crate) enum Call {
    /// A new system. Without `quorums`, it has those of its classification; else W and R.
    New {
        nodes: u32,
        classification: CapClassification,
        quorums: Option<(u32, u32)>,
    },
    CreatePartition(Vec<u32>),
    HealPartition,
    /// `Network::cut`.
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
    /// A call of `read` or `write` by this client.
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

    /// The same call in a system of so many nodes, with one key and one client if it is `narrow`.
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

/// Gives each write a value of its own: `v1`, no bytes, `v3` and so on.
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

/// One call of each list. Only a failing story leaves many of them out, while it is shortened.
pub(crate) fn one_of_each(story: Vec<Vec<Call>>) -> BoxedStrategy<Vec<Call>> {
    let steps = story.into_iter().map(|calls| match calls[0] {
        Call::New { .. } => select(calls).prop_map(Some),
        _ => prop_oneof![1 => Just(None), 1_000 => select(calls).prop_map(Some)],
    });
    Vec::from_iter(steps).prop_map(|calls| calls.into_iter().flatten().collect())
}

/// A new system, and then up to `most` rounds of calls. Each kind of call is made in so many of eight rounds,
/// in this order.
pub(crate) fn rounds<const KINDS: usize>(
    classifications: &[CapClassification],
    kinds: [(usize, Vec<Call>); KINDS],
    most: usize,
) -> BoxedStrategy<Vec<Call>> {
    let round = kinds.map(|(chance, calls)| {
        let chance = chance as u32;
        prop_oneof![8 - chance => Just(None), chance => select(calls).prop_map(Some)]
    });
    // What takes several steps is rare with many keys and clients.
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

/// One or two nodes are cut off, or as often all partitions end.
pub(crate) fn partitions(cut: fn(Vec<u32>) -> Call, end: &Call) -> Vec<Call> {
    let pairs = (1..8).flat_map(|one| (one..8).map(move |other| vec![one, other]));
    let alone = (1..8).cycle().take(28).map(|one| vec![one]);
    let cuts = alone.chain(pairs).map(cut);
    cuts.flat_map(|cut| [end.clone(), cut]).collect()
}

/// From no time to hours.
pub(crate) fn delays() -> Vec<Call> {
    let microseconds = [5_000, 20_000, 1_000, 0, 250, 1_500, 900_000, 7_200_000_000];
    let of = |delay| (1..8).map(move |node| Call::Delay(node, Duration::from_micros(delay)));
    microseconds.into_iter().flat_map(of).collect()
}

/// After how many messages a client crashes. Of three nodes, two answer within the first four, and store a record
/// within the next four.
pub(crate) const CRASHES: [u32; 14] = [4, 4, 0, 4, 4, 4, 5, 5, 5, 6, 7, 2, 8, 10];

/// Nodes 1 and 3 write without knowing of each other, so both versions have the same count. Then clients read here and there.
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
