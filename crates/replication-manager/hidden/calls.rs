//! Random inputs for the comparison of nodes that are not started.

use std::fmt::{self, Debug};
use std::ops::Range;

use testbed::strategy::{BoxedStrategy, Just, Strategy, any, prop_oneof, select, subsequence, vec};
use tokio::time::Duration;

use super::ELECTION;

/// The node that is compared.
pub(super) const NODE: u64 = 5;
/// Voters that are elected in turn. The node hears them, but they never answer.
pub(super) const PRIMARIES: [u64; 2] = [0, u64::MAX];
/// Voters that answer the node.
pub(super) const PEERS: [u64; 4] = [1, 64, 7, 9];
pub(super) const OBSERVER: u64 = 3;
pub(super) const LONGEST_WAIT: Duration = Duration::from_secs(3600);

/// What a comparison is about.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Topic {
    /// Which appends are accepted, and the log after them (1.4, 1.6).
    Log,
    /// The LSN in the answers to appends (1.5).
    Answers,
    /// Ballots (1.7).
    Votes,
    /// Ballots that a voter refuses although no primary is alive (1.7).
    ForbiddenVotes,
    /// `start_election` (1.7).
    Elections,
    /// `auto_failover` (1.8).
    Failover,
    /// Epochs, the living primary, `promote` and `demote` (1.4).
    Primaries,
    /// What both ends of a heartbeat learn (1.12).
    Heartbeats,
}

/// An abstract input, which `Script` turns into messages. The fields `primary` and `log_of` select
/// a primary by counting back from the latest one, which is 0.
#[derive(Debug, Clone)]
pub(super) enum Call {
    /// Node `id` is elected. It has the log of the primary `log_of`, less the last `without`
    /// records, and then adds `writes` records.
    NewPrimary {
        id: u64,
        log_of: usize,
        without: usize,
        writes: usize,
    },
    /// A primary adds `writes` records. It then sends up to `count` entries, starting `last`
    /// entries before the end of its log. If `gap` is set, one of them is left out.
    Append {
        primary: usize,
        writes: usize,
        last: usize,
        count: usize,
        gap: bool,
        to: Vec<u64>,
    },
    /// A heartbeat of a primary.
    Heartbeat {
        primary: usize,
        to: Vec<u64>,
    },
    /// A heartbeat of a replica whose epoch is the node's plus `ahead`.
    ReplicaHeartbeat {
        id: u64,
        ahead: u64,
        applied: u64,
    },
    /// A ballot for the node's epoch plus `ahead` minus 1. The candidate has the log of the primary
    /// `log_of`, less the last `without` records and any from the ballot's epoch on.
    Ballot {
        candidate: u64,
        ahead: u64,
        log_of: usize,
        without: usize,
    },
    /// `vote` for a candidate whose log has as many records as the node's, plus `ahead` minus 1.
    Vote {
        candidate: u64,
        ahead: u64,
    },
    StartElection,
    AutoFailover,
    Promote,
    Demote,
    Replicate,
    /// These voters cannot be reached from now on, and all others can.
    Cut(Vec<u64>),
    Wait(Duration),
}

/// The calls of one run. Its `Debug` text omits them, because a failure lists the messages that
/// they became.
#[derive(Clone)]
pub(super) struct Calls(pub(super) Vec<Call>);

impl Debug for Calls {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "messages and calls to node {NODE}")
    }
}

fn recent_primary() -> Range<usize> {
    0..3
}

fn subset_of(ids: &[u64]) -> BoxedStrategy<Vec<u64>> {
    subsequence(ids.to_vec(), 0..=ids.len()).boxed()
}

/// The nodes that get a primary's message.
fn receivers(topic: Topic) -> BoxedStrategy<Vec<u64>> {
    match topic {
        Topic::Elections | Topic::Failover => subset_of(&[&[NODE][..], &PEERS].concat()),
        Topic::Primaries => prop_oneof![3 => Just(vec![NODE]), 1 => subset_of(&PEERS)].boxed(),
        _ => Just(vec![NODE]).boxed(),
    }
}

fn new_primary() -> BoxedStrategy<Call> {
    let without = 0..3_usize;
    let writes = 0..4_usize;
    let fields = (select(&PRIMARIES[..]), recent_primary(), without, writes);
    fields.prop_map(|(id, log_of, without, writes)| Call::NewPrimary {
        id,
        log_of,
        without,
        writes,
    })
}

fn append(topic: Topic) -> BoxedStrategy<Call> {
    let writes = 0..4_usize;
    let last = 0..9_usize;
    let count = 0..6_usize;
    let gap = any::<u8>().prop_map(|roll| roll % 8 == 0);
    let fields = (recent_primary(), writes, last, count, gap, receivers(topic));
    fields.prop_map(|(primary, writes, last, count, gap, to)| Call::Append {
        primary,
        writes,
        last,
        count,
        gap,
        to,
    })
}

fn primary_heartbeat(topic: Topic) -> BoxedStrategy<Call> {
    (recent_primary(), receivers(topic)).prop_map(|(primary, to)| Call::Heartbeat { primary, to })
}

fn replica_heartbeat() -> BoxedStrategy<Call> {
    let fields = (select(&PEERS[..]), 0..3_u64, 0..9_u64);
    fields.prop_map(|(id, ahead, applied)| Call::ReplicaHeartbeat { id, ahead, applied })
}

fn ballot() -> BoxedStrategy<Call> {
    // Most ballots are for the node's own epoch, where a second vote is possible, or next to it.
    let ahead = select(&[0, 0, 1, 1, 1, 2, 2, 3_u64][..]);
    let fields = (select(&PEERS[..]), ahead, recent_primary(), 0..4_usize);
    fields.prop_map(|(candidate, ahead, log_of, without)| Call::Ballot {
        candidate,
        ahead,
        log_of,
        without,
    })
}

fn vote() -> BoxedStrategy<Call> {
    (select(&PEERS[..]), 0..3_u64).prop_map(|(candidate, ahead)| Call::Vote { candidate, ahead })
}

/// Waits on both sides of the election timeout, and one of `max`.
fn wait(max: Duration) -> BoxedStrategy<Call> {
    select(&[20, 460, 500, 700, u64::MAX][..])
        .prop_map(move |ms| Call::Wait(Duration::from_millis(ms).min(max)))
}

fn call(topic: Topic) -> BoxedStrategy<Call> {
    let silence = Just(Call::Wait(ELECTION));
    let cut = subset_of(&PEERS).prop_map(Call::Cut);
    // A weight of 0 leaves a call out.
    let votes_only = u32::from(topic == Topic::Votes);
    match topic {
        Topic::Log | Topic::Answers => prop_oneof![1 => new_primary(), 4 => append(topic)].boxed(),
        Topic::Votes | Topic::ForbiddenVotes => prop_oneof![
            1 => new_primary(),
            2 => append(topic),
            2 => primary_heartbeat(topic),
            1 => replica_heartbeat(),
            6 => ballot(),
            votes_only => vote(),
            2 => wait(LONGEST_WAIT),
            2 * votes_only => silence,
        ]
        .boxed(),
        Topic::Elections => prop_oneof![
            1 => new_primary(),
            2 => append(topic),
            1 => primary_heartbeat(topic),
            1 => replica_heartbeat(),
            1 => ballot(),
            2 => silence,
            2 => cut,
            4 => Just(Call::StartElection),
            1 => Just(Call::Demote),
        ]
        .boxed(),
        Topic::Failover => prop_oneof![
            1 => new_primary(),
            4 => append(topic),
            2 => silence,
            1 => cut,
            2 => Just(Call::AutoFailover),
            1 => Just(Call::Demote),
        ]
        .boxed(),
        Topic::Primaries => prop_oneof![
            2 => new_primary(),
            1 => append(topic),
            3 => primary_heartbeat(topic),
            2 => replica_heartbeat(),
            1 => ballot(),
            // A primary may keep sending heartbeats, which would make a long wait slow.
            2 => wait(ELECTION * 4),
            1 => cut,
            3 => Just(Call::Promote),
            1 => Just(Call::StartElection),
            1 => Just(Call::Demote),
            2 => Just(Call::Replicate),
        ]
        .boxed(),
        Topic::Heartbeats => prop_oneof![
            1 => new_primary(),
            1 => append(topic),
            3 => primary_heartbeat(topic),
            3 => replica_heartbeat(),
            2 => wait(LONGEST_WAIT),
        ]
        .boxed(),
    }
}

/// Lets the node follow a primary and then lose it. Until then, it need not vote (1.7).
fn follow_once() -> Vec<Call> {
    vec![
        Call::Append {
            primary: 0,
            writes: 0,
            last: 0,
            count: 0,
            gap: false,
            to: vec![NODE],
        },
        Call::Heartbeat {
            primary: 0,
            to: vec![NODE],
        },
        Call::Wait(ELECTION),
    ]
}

/// Draws one run. The comparison sees it as a single step.
pub(super) fn calls(topic: Topic) -> BoxedStrategy<Vec<Calls>> {
    let opening = match topic {
        Topic::Votes => follow_once(),
        _ => Vec::new(),
    };
    vec(call(topic), 1..12).prop_map(move |calls| vec![Calls([opening.clone(), calls].concat())])
}
