//! The random runs of the criterion "sessions".
//!
//! Some bugs need a long chain of events that random rounds rarely produce. For those there are
//! scripts, in which each line lists the choices for one step.

use std::time::Duration;

use testbed::strategy::BoxedStrategy;

use super::calls::Client::{self, Ada, Bob, Own};
use super::calls::{
    CRASHES, Call, delays, for_each_node, one_of_each, only, partitions, reads, rounds, writes,
};
use super::reference::{
    CapClassification::{AP, CA, CP},
    ConsistencyLevel::{self, Causal, Eventual, Linearizable, Sequential, Session},
    SessionGuarantees,
};

const CLIENTS: &[Client] = &[Ada, Bob, Own];
const LEVELS: &[ConsistencyLevel] = &[Session, Causal, Causal, Eventual, Sequential, Linearizable];

/// Returns a new session for each combination of guarantees.
fn new_sessions(client: Client) -> Vec<Call> {
    let mut sessions = Vec::new();
    for monotonic_writes in [false, true] {
        for monotonic_reads in [false, true] {
            for read_your_writes in [false, true] {
                let guarantees = SessionGuarantees {
                    read_your_writes,
                    monotonic_reads,
                    monotonic_writes,
                };
                sessions.push(Call::NewSession(client, guarantees));
            }
        }
    }
    sessions
}

/// Clients read and write all keys, and sometimes replace or clone their sessions.
pub(crate) fn mixed_operations() -> BoxedStrategy<Vec<Call>> {
    let copies = [(Ada, Bob), (Bob, Ada)];
    let copies = copies.map(|(from, to)| Call::CopySession { from, to });
    let kinds = [
        (3, partitions(Call::Cut, &Call::Reconnect)),
        (3, for_each_node(Call::ClientAt)),
        (2, [new_sessions(Ada), new_sessions(Bob)].concat()),
        (1, [&copies[..], &[Call::HealPartition]].concat()),
        (4, writes(CLIENTS)),
        (8, reads(CLIENTS, LEVELS)),
    ];
    rounds(&[AP, AP, CP, CA], kinds, 15)
}

/// Clients mostly read a single key, and often crash.
pub(crate) fn reads_with_crashes() -> BoxedStrategy<Vec<Call>> {
    let kinds = [
        (3, partitions(Call::Cut, &Call::Reconnect)),
        (4, for_each_node(Call::ClientAt)),
        (1, [new_sessions(Ada), new_sessions(Bob)].concat()),
        (3, CRASHES.map(Call::CrashAfter).into()),
        (4, only("photo", writes(CLIENTS))),
        (8, only("photo", reads(CLIENTS, LEVELS))),
    ];
    rounds(&[AP, CP], kinds, 15)
}

/// Clients mostly write a single key, and often crash.
pub(crate) fn writes_with_crashes() -> BoxedStrategy<Vec<Call>> {
    let kinds = [
        (4, partitions(Call::Cut, &Call::Reconnect)),
        (6, for_each_node(Call::ClientAt)),
        (4, CRASHES.map(Call::CrashAfter).into()),
        (8, only("photo", writes(CLIENTS))),
        (2, only("photo", reads(CLIENTS, LEVELS))),
    ];
    rounds(&[CP, CP, AP], kinds, 8)
}

/// Clients mostly make weaker reads. They never crash, so only a partition can justify a refusal.
pub(crate) fn weaker_reads() -> BoxedStrategy<Vec<Call>> {
    let levels = [Causal, Session, Session, Eventual, Linearizable];
    let kinds = [
        (3, partitions(Call::Cut, &Call::Reconnect)),
        (3, for_each_node(Call::ClientAt)),
        (2, [new_sessions(Ada), new_sessions(Bob)].concat()),
        (1, delays()),
        (4, writes(CLIENTS)),
        (8, reads(CLIENTS, &levels)),
    ];
    rounds(&[AP, AP, CP, CA], kinds, 14)
}

/// Ada reads a photo that one or two nodes have missed, moves to another node, and reads it again.
pub(crate) fn moving_reader() -> BoxedStrategy<Vec<Call>> {
    // Half of the sessions have all guarantees.
    let all_guarantees = Call::NewSession(Ada, SessionGuarantees::default());
    let sessions = new_sessions(Ada)
        .into_iter()
        .flat_map(|session| [session, all_guarantees.clone()]);
    let moves = || [1, 2, 3].map(Call::ClientAt).to_vec();
    let write = || only("photo", writes(&[Ada, Bob]));
    let read = || only("photo", reads(&[Ada], LEVELS));

    one_of_each(vec![
        [CP, CP, AP].map(Call::three_nodes).into(),
        sessions.collect(),
        write(),
        vec![Call::Cut(vec![3]), Call::Reconnect],
        // The writer crashes after one or two round trips, or finishes.
        [2, 4, 100].map(Call::CrashAfter).into(),
        write(),
        vec![Call::Reconnect],
        read(),
        vec![Call::Cut(vec![1]), Call::Cut(vec![3]), Call::Reconnect],
        moves(),
        read(),
        moves(),
        read(),
    ])
}

/// The reader may have written or read the photo, and then moves to an isolated node that lacks it.
/// Whether its next read may succeed depends on its session guarantees.
pub(crate) fn isolated_reader(reader: Client) -> BoxedStrategy<Vec<Call>> {
    one_of_each(vec![
        vec![Call::three_nodes(AP)],
        new_sessions(Ada),
        vec![Call::Cut(vec![3])],
        only("photo", writes(CLIENTS)),
        only("photo", reads(CLIENTS, &[Session])),
        vec![Call::ClientAt(3)],
        only("photo", reads(&[reader], &[Session])),
    ])
}

/// Ada may have written or read the photo, which node 3 has missed. She comments, and Bob reads the
/// comment. Then one of them makes a call from `last` at node 3.
///
/// Their session guarantees are random, because most rules must hold even without them.
pub(crate) fn random_guarantees(last: Vec<Call>) -> BoxedStrategy<Vec<Call>> {
    let ada_reads = |key| only(key, reads(&[Ada], &[Eventual]));
    one_of_each(vec![
        vec![Call::three_nodes(AP)],
        new_sessions(Ada),
        new_sessions(Bob),
        vec![Call::Cut(vec![3])],
        // Write twice, so that a version based only on node 3's state is too low.
        vec![Call::write(Own, "photo")],
        only("photo", writes(&[Ada, Own])),
        // The key "answer" is never written, so reading it teaches Ada nothing.
        [ada_reads("photo"), ada_reads("answer")].concat(),
        vec![Call::Reconnect],
        vec![Call::write(Ada, "comment")],
        only("comment", reads(&[Bob], &[Eventual, Causal])),
        vec![Call::Cut(vec![3]), Call::Reconnect],
        vec![Call::ClientAt(3)],
        only("photo", last),
    ])
}

/// Ada comments on her photo, changes it while node 3 is cut off, and writes about that. Bob
/// answers, and another client reads the answer and the old comment at node 3.
pub(crate) fn causal_chain() -> BoxedStrategy<Vec<Call>> {
    // Slow down node 2, so that a strong read hears from nodes 1 and 3 first. If only one of them
    // has the record, the read writes it back to the other.
    let slow = Call::Delay(2, Duration::from_millis(20));
    let cut = || Call::Cut(vec![3]);
    let moves = || vec![Call::ClientAt(3), Call::ClientAt(3), Call::ClientAt(1)];
    let write = |client, key| vec![Call::write(client, key)];
    let read = |client, key, levels| only(key, reads(&[client], levels));
    let levels = &[Causal, Eventual, Session, Linearizable];
    let own_reads = [read(Own, "comment", levels), read(Own, "answer", levels)];

    one_of_each(vec![
        [CP, CP, AP].map(Call::three_nodes).into(),
        vec![slow],
        // The comment depends on the first photo.
        write(Ada, "photo"),
        write(Ada, "comment"),
        // Both answers depend on the second photo, which node 3 may miss.
        vec![cut(), cut(), Call::Reconnect],
        write(Ada, "photo"),
        vec![cut(), Call::Reconnect],
        write(Ada, "answer"),
        read(Bob, "answer", levels),
        write(Bob, "answer"),
        // Healing or a write-back may copy the answer to node 3, and must keep its causes.
        vec![
            Call::Reconnect,
            Call::Reconnect,
            Call::Reconnect,
            Call::HealPartition,
        ],
        moves(),
        read(Ada, "answer", &[Linearizable, Eventual]),
        // Reading the old comment must not make a client forget the causes of the answer.
        read(Own, "answer", levels),
        own_reads.concat(),
        // That client's read and write of the photo must respect those causes.
        moves(),
        vec![cut(), Call::Reconnect],
        read(Own, "photo", &[Causal, Causal, Linearizable, Session]),
        vec![Call::ClientAt(3)],
        write(Own, "photo"),
    ])
}
