//! The calls and messages that a comparison draws for a node that is not started.

use std::fmt::{self, Debug};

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

/// Primaries are counted from the latest.
#[derive(Debug, Clone)]
pub(super) enum Call {
    /// A node is elected. Its log is that of an earlier primary without the last records, and new ones.
    NewPrimary {
        id: u64,
        log_of: usize,
        without: usize,
        writes: usize,
    },
    /// A primary writes, and sends so many of its last entries to these nodes. `gap` leaves one out.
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
    /// A heartbeat of a replica that is so many epochs ahead of the node.
    ReplicaHeartbeat {
        id: u64,
        ahead: u64,
        applied: u64,
    },
    /// A ballot in the epoch of the node plus `ahead` minus 1. The candidate has the log of a primary without the last
    /// records, and without those of the ballot's epoch or later.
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

/// The calls of one run. What a call comes to depends on the calls before it, so a failure lists them itself.
#[derive(Clone)]
pub(super) struct Calls(pub(super) Vec<Call>);

impl Debug for Calls {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "messages and calls to node {NODE}")
    }
}

pub(super) fn calls(topic: Topic) -> BoxedStrategy<Vec<Calls>> {
    let primary = || 0..3_usize;
    let some = |ids: &[u64]| {
        let count = ids.len();
        subsequence(ids.to_vec(), 0..=count)
    };
    let new_primary = (select(&PRIMARIES[..]), primary(), 0..3_usize, 0..4_usize).prop_map(
        |(id, log_of, without, writes)| Call::NewPrimary {
            id,
            log_of,
            without,
            writes,
        },
    );
    let to = match topic {
        Topic::Elections | Topic::Failover => some(&[NODE, 1, 64, 7, 9]).boxed(),
        Topic::Primaries => prop_oneof![3 => Just(vec![NODE]), 1 => some(&PEERS)].boxed(),
        _ => Just(vec![NODE]).boxed(),
    };
    let append = (
        primary(),
        0..4_usize,
        0..9_usize,
        0..6_usize,
        any::<u8>(),
        to.clone(),
    )
        .prop_map(|(primary, writes, last, count, gap, to)| Call::Append {
            primary,
            writes,
            last,
            count,
            gap: gap % 8 == 0,
            to,
        });
    let beat = (primary(), to).prop_map(|(primary, to)| Call::Heartbeat { primary, to });
    let replica = (select(&PEERS[..]), 0..3_u64, 0..9_u64)
        .prop_map(|(id, ahead, applied)| Call::ReplicaHeartbeat { id, ahead, applied });
    let ahead = select(&[0, 0, 1, 1, 1, 2, 2, 3_u64][..]);
    let ballot = (select(&PEERS[..]), ahead, primary(), 0..4_usize).prop_map(
        |(candidate, ahead, log_of, without)| Call::Ballot {
            candidate,
            ahead,
            log_of,
            without,
        },
    );
    let vote = (select(&PEERS[..]), 0..3_u64)
        .prop_map(|(candidate, ahead)| Call::Vote { candidate, ahead });
    // A node that leads may send heartbeats all the while.
    let longest = match topic {
        Topic::Primaries => ELECTION * 4,
        _ => LONGEST_WAIT,
    };
    let wait = select(&[20, 460, 500, 700, u64::MAX][..])
        .prop_map(move |ms| Call::Wait(Duration::from_millis(ms).min(longest)));
    let silence = Just(Call::Wait(ELECTION));
    let cut = some(&PEERS).prop_map(Call::Cut);
    let call = match topic {
        Topic::Log | Topic::Answers => prop_oneof![1 => new_primary, 4 => append].boxed(),
        Topic::Votes | Topic::ForbiddenVotes => prop_oneof![
            1 => new_primary, 2 => append, 2 => beat, 1 => replica, 6 => ballot,
            u32::from(topic == Topic::Votes) => vote, 2 => wait,
            2 * u32::from(topic == Topic::Votes) => silence,
        ]
        .boxed(),
        Topic::Elections => prop_oneof![
            1 => new_primary, 2 => append, 1 => beat, 1 => replica, 1 => ballot, 2 => silence, 2 => cut,
            4 => Just(Call::StartElection), 1 => Just(Call::Demote),
        ]
        .boxed(),
        Topic::Failover => prop_oneof![
            1 => new_primary, 4 => append, 2 => silence, 1 => cut, 2 => Just(Call::AutoFailover),
            1 => Just(Call::Demote),
        ]
        .boxed(),
        Topic::Primaries => prop_oneof![
            2 => new_primary, 1 => append, 3 => beat, 2 => replica, 1 => ballot, 2 => wait, 1 => cut,
            3 => Just(Call::Promote), 1 => Just(Call::StartElection), 1 => Just(Call::Demote),
            2 => Just(Call::Replicate),
        ]
        .boxed(),
        Topic::Heartbeats => {
            prop_oneof![1 => new_primary, 1 => append, 3 => beat, 3 => replica, 2 => wait].boxed()
        }
    };
    // A node that has not followed a primary yet need not vote (1.7).
    let opening = [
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
    ];
    let opening = opening.into_iter().filter(|_| topic == Topic::Votes);
    let opening = Vec::from_iter(opening);
    vec(call, 1..12).prop_map(move |calls| vec![Calls([opening.clone(), calls].concat())])
}
