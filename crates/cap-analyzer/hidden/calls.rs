//! The calls that tests make on a replicated system, and strategies for generating them.
//!
//! Strategies pick uniformly from lists, so repeating an entry makes it more likely.

use std::fmt;
use std::time::Duration;

use testbed::strategy::{BoxedStrategy, Just, Strategy, any, prop_oneof, select, vec};

use super::reference::{CapClassification, ConsistencyLevel, SessionGuarantees};

/// The keys that random calls use.
pub(crate) const KEYS: [&str; 3] = ["photo", "comment", "answer"];

/// The numbers of messages after which a client may crash. With three nodes, the first four
/// messages get two answers, and the next four store the record on two nodes.
pub(crate) const CRASHES: [u32; 14] = [4, 4, 0, 4, 4, 4, 5, 5, 5, 6, 7, 2, 8, 10];

/// With three nodes, this crash comes after the first round of a strong write, so only the client's
/// own node stores the record.
pub(crate) const CRASH_AFTER_ASKING: Call = Call::CrashAfter(4);

const MAX_NODES: u32 = 7;
/// The sizes of random systems, half of which have three nodes.
const CLUSTER_SIZES: [u32; 12] = [3, 3, 3, 3, 3, 3, 2, 4, 5, 5, 1, MAX_NODES];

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

/// One step of a test. Its `Debug` text appears in failure messages.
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
                if let Some((w, r)) = quorums {
                    write!(f, ".with_quorum(n: {nodes}, w: {w}, r: {r})")?;
                }
                Ok(())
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
    /// Creates a system of three nodes with the default quorums.
    pub(crate) fn three_nodes(classification: CapClassification) -> Self {
        Self::New {
            nodes: 3,
            classification,
            quorums: None,
        }
    }

    pub(crate) fn read(client: Client, key: &'static str, level: ConsistencyLevel) -> Self {
        Self::Read { client, key, level }
    }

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

    pub(crate) fn key(&self) -> Option<&'static str> {
        match self {
            Self::Write { key, .. } | Self::Read { key, .. } => Some(key),
            _ => None,
        }
    }

    /// Maps the call's node numbers into `1..=nodes`.
    fn fit_to_cluster(&mut self, nodes: u32) {
        let wrap = |node: &mut u32| *node = (*node - 1) % nodes + 1;
        match self {
            Self::CreatePartition(cut) | Self::Cut(cut) => {
                cut.iter_mut().for_each(wrap);
                cut.sort_unstable();
                cut.dedup();
            }
            Self::Delay(node, _) | Self::ClientAt(node) | Self::ReachableFrom(node) => wrap(node),
            _ => {}
        }
    }
}

/// Restricts a run to one key or one session. Without such runs, bugs that take several related
/// calls to trigger would rarely show up.
#[derive(Debug)]
struct Focus {
    one_key: bool,
    one_session: bool,
}

impl Focus {
    fn apply(&self, call: &mut Call) {
        if let Call::Write { client, key, .. } | Call::Read { client, key, .. } = call {
            if self.one_key {
                *key = KEYS[0];
            }
            if self.one_session && *client != Client::New {
                *client = Client::Ada;
            }
        }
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
pub(crate) fn one_of_each(script: Vec<Vec<Call>>) -> BoxedStrategy<Vec<Call>> {
    let steps = script.into_iter().map(|calls| match calls[0] {
        Call::New { .. } => select(calls).prop_map(Some),
        _ => prop_oneof![1 => Just(None), 1_000 => select(calls).prop_map(Some)],
    });
    let steps: Vec<_> = steps.collect();
    steps.prop_map(|calls| calls.into_iter().flatten().collect())
}

/// Generates a new system, followed by fewer than `round_limit` rounds of calls. A round goes
/// through `kinds` in order, and for each `(chance, calls)` makes one of the calls with probability
/// `chance / 8`.
pub(crate) fn rounds<const KINDS: usize>(
    classifications: &[CapClassification],
    kinds: [(usize, Vec<Call>); KINDS],
    round_limit: usize,
) -> BoxedStrategy<Vec<Call>> {
    let round = kinds.map(|(chance, calls)| {
        let chance = chance as u32;
        prop_oneof![8 - chance => Just(None), chance => select(calls).prop_map(Some)]
    });
    let focus = (any::<bool>(), any::<bool>()).prop_map(|(one_key, one_session)| Focus {
        one_key,
        one_session,
    });
    let setup = (select(systems(classifications)), focus);

    (setup, vec(round, 1..round_limit)).prop_map(|((system, focus), rounds)| {
        let Call::New { nodes, .. } = system else {
            unreachable!("`systems` returns only `Call::New`");
        };
        let mut calls = vec![system];
        for mut call in rounds.into_iter().flatten().flatten() {
            focus.apply(&mut call);
            call.fit_to_cluster(nodes);
            calls.push(call);
        }
        calls
    })
}

/// Returns the calls that a random run may begin with.
fn systems(classifications: &[CapClassification]) -> Vec<Call> {
    let mut systems = Vec::new();
    for nodes in CLUSTER_SIZES {
        for &classification in classifications {
            for quorums in quorum_choices(nodes) {
                systems.push(Call::New {
                    nodes,
                    classification,
                    quorums,
                });
            }
        }
    }
    systems
}

/// Returns choices of (W, R), half of which are the classification's defaults.
fn quorum_choices(nodes: u32) -> Vec<Option<(u32, u32)>> {
    let majority = nodes / 2 + 1;
    let mut custom = Vec::new();
    for w in [1, nodes.min(2), majority, nodes] {
        for r in [1, majority, nodes] {
            custom.push(Some((w, r)));
        }
    }
    [vec![None; custom.len()], custom].concat()
}

/// Returns a write of each key by each client.
pub(crate) fn writes(clients: &[Client]) -> Vec<Call> {
    let writes_by = |&client| KEYS.map(|key| Call::write(client, key));
    clients.iter().flat_map(writes_by).collect()
}

/// Returns a read of each key by each client at each level.
pub(crate) fn reads(clients: &[Client], levels: &[ConsistencyLevel]) -> Vec<Call> {
    let mut reads = Vec::new();
    for &client in clients {
        for &level in levels {
            reads.extend(KEYS.map(|key| Call::Read { client, key, level }));
        }
    }
    reads
}

/// Removes the reads and writes of all other keys.
pub(crate) fn only(key: &str, mut calls: Vec<Call>) -> Vec<Call> {
    calls.retain(|call| call.key().is_none_or(|used| used == key));
    calls
}

/// Returns the call for each node of the largest cluster. [`rounds`] adapts them to smaller ones.
pub(crate) fn for_each_node(call: fn(u32) -> Call) -> Vec<Call> {
    (1..=MAX_NODES).map(call).collect()
}

/// Returns calls of which half cut off one or two nodes, and half end all partitions.
pub(crate) fn partitions(cut: fn(Vec<u32>) -> Call, end: &Call) -> Vec<Call> {
    let pairs: Vec<_> = (1..=MAX_NODES)
        .flat_map(|one| (one..=MAX_NODES).map(move |other| vec![one, other]))
        .collect();
    let singles = (1..=MAX_NODES).cycle().map(|node| vec![node]);
    let groups = singles.take(pairs.len()).chain(pairs);
    groups.flat_map(|group| [end.clone(), cut(group)]).collect()
}

/// Returns calls that delay a node by anything from zero to two hours.
pub(crate) fn delays() -> Vec<Call> {
    let mut calls = Vec::new();
    for microseconds in [5_000, 20_000, 1_000, 0, 250, 1_500, 900_000, 7_200_000_000] {
        let delay = Duration::from_micros(microseconds);
        calls.extend((1..=MAX_NODES).map(|node| Call::Delay(node, delay)));
    }
    calls
}

/// Nodes 1 and 3 write without knowing of each other, so both versions have the same count. Clients
/// then read from random nodes, under random partitions.
///
/// `first_fault` precedes the first write, and `end` ends the old partition before each read.
pub(crate) fn tied_writes(
    classification: CapClassification,
    first_fault: Call,
    end: Call,
) -> BoxedStrategy<Vec<Call>> {
    let writers = select(vec![(1, 3), (3, 1)]);
    let reads = vec((1..4_u32, 1..4_u32), 4);
    (writers, reads).prop_map(move |((first, second), reads)| {
        let mut calls = vec![
            Call::three_nodes(classification),
            Call::ClientAt(first),
            first_fault.clone(),
            Call::write(Client::New, "photo"),
            Call::Cut(vec![first]),
            Call::ClientAt(second),
            Call::write(Client::New, "photo"),
        ];
        for (cut_off, reader) in reads {
            calls.extend([
                end.clone(),
                Call::Cut(vec![cut_off]),
                Call::ClientAt(reader),
                Call::read(Client::New, "photo", ConsistencyLevel::Linearizable),
            ]);
        }
        calls
    })
}
