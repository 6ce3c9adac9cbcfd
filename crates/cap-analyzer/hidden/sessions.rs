//! Criterion "sessions": what a client has seen moves with it from node to node.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use testbed::strategy::{BoxedStrategy, prop_oneof};
use testbed::{BrokenRule, View, block_on, check};

use super::calls::{
    CRASHES, Call, Client, delays, for_each_node, one_of_each, only, partitions, reads, rounds,
    writes,
};
use super::preload;
use super::reference::{
    CapClassification::{AP, CA, CP},
    ConsistencyLevel::{self, Causal, Eventual, Linearizable, Sequential, Session},
    SessionGuarantees, Version,
};
use super::systems::{Made, Outcome, check_rule, compare};
use crate::{CapSimulator, ClientSession};

const CLIENTS: &[Client] = &[Client::Ada, Client::Bob, Client::Own];
const LEVELS: &[ConsistencyLevel] = &[Session, Causal, Causal, Eventual, Sequential, Linearizable];

/// Sessions with all combinations of guarantees.
fn new_sessions() -> Vec<Call> {
    let mut sessions = Vec::new();
    for client in [Client::Ada, Client::Bob] {
        for bits in 0..8 {
            let guarantees = SessionGuarantees {
                read_your_writes: bits & 1 > 0,
                monotonic_reads: bits & 2 > 0,
                monotonic_writes: bits & 4 > 0,
            };
            sessions.push(Call::NewSession(client, guarantees));
        }
    }
    sessions
}

/// Ada reads a photo that one or two nodes have missed, moves to another node, and reads it again.
fn moves() -> BoxedStrategy<Vec<Call>> {
    let systems = [CP, CP, AP].map(|classification| Call::New {
        nodes: 3,
        classification,
        quorums: None,
    });
    let all = || Call::NewSession(Client::Ada, SessionGuarantees::default());
    let sessions = new_sessions().into_iter().take(8);
    let cuts = || vec![Call::Cut(vec![1]), Call::Cut(vec![3]), Call::Reconnect];
    let places = || vec![Call::ClientAt(1), Call::ClientAt(2), Call::ClientAt(3)];
    let write = || only("photo", writes(&[Client::Ada, Client::Bob]));
    let read = || only("photo", reads(&[Client::Ada], LEVELS));
    let story = vec![
        systems.to_vec(),
        sessions.flat_map(|session| [session, all()]).collect(),
        write(),
        vec![Call::Cut(vec![3]), Call::Reconnect],
        // The writer either finishes, or crashes after one node has stored the value.
        [2, 4, 100].map(Call::CrashAfter).into(),
        write(),
        vec![Call::Reconnect],
        read(),
        cuts(),
        places(),
        read(),
        places(),
        read(),
    ];
    one_of_each(story)
}

fn session_calls() -> BoxedStrategy<Vec<Call>> {
    let copies = [(Client::Ada, Client::Bob), (Client::Bob, Client::Ada)];
    let copies = copies.map(|(from, to)| Call::CopySession { from, to });
    let kinds = [
        (3, partitions(Call::Cut, &Call::Reconnect)),
        (3, for_each_node(Call::ClientAt)),
        (2, new_sessions()),
        (1, [&copies[..], &[Call::HealPartition]].concat()),
        (4, writes(CLIENTS)),
        (8, reads(CLIENTS, LEVELS)),
    ];
    rounds(&[AP, AP, CP, CA], kinds, 15)
}

fn show(made: &Made<'_>, view: &mut View) {
    let Outcome::Result(result) = made.outcome else {
        return;
    };
    let (key, is_strong) = match made.call {
        Call::Read { key, level, .. } => (key, *level >= Sequential),
        Call::Write { key, .. } => (key, made.before.classification != AP),
        _ => return,
    };
    let found = result.as_ref().ok();
    // The results of strong operations have their own criterion.
    if !is_strong {
        let is_write = matches!(made.call, Call::Write { .. });
        let mut replicas = made.before.replicas.iter();
        let own = replicas.find(|(node, of, _)| *node == made.before.client && of == key);
        let own_version = own.map(|(_, _, record)| record.version);
        let rule = match made.call {
            Call::Write { .. } => {
                "An AP system must accept every write, even during a partition. (1.5)"
            }
            Call::Read {
                level: Eventual, ..
            } => {
                "An `Eventual` read returns whatever the client's own node has, and is never refused. (1.6)"
            }
            _ if found.is_none() => {
                "Every reachable node is behind what this client has already seen. The read must therefore fail with \
                 `PartitionUnavailable`, and not return an older value. (1.6)"
            }
            _ if found.and_then(|found| found.version) == own_version => {
                "The client's own node has everything that this read must include, so the read returns what that \
                 node has. (1.6)"
            }
            _ => {
                "The client's own node is behind what this client has already seen. The read must therefore return \
                 the value of the nearest node that is not behind. (1.6)"
            }
        };
        view.text("the result", made.outcome.text(), rule);
        let next_count = own_version.map_or(0, |own| own.count) + 1;
        let rule = match found.and_then(|found| found.version) {
            _ if !is_write => "A read must report the version of the value that it returns. (1.2)",
            Some(version) if version.count > next_count => {
                "The client knows of a newer version of this key than its node has, and the write must come after \
                 that version. So the count is one more than that version's, and `node` is the client's node. (1.2, \
                 1.6)"
            }
            _ => {
                "A write's version has a count that is one more than the key's count at the client's node, and \
                 `node` is the client's node. (1.2, 1.6)"
            }
        };
        view.text(
            "its version",
            text(found.and_then(|found| found.version)),
            rule,
        );
    }
    let Some(version) = found.and_then(|found| found.version) else {
        view.open("`causes` of the stored record");
        return;
    };
    let copies = made.replicas.iter();
    let copies = copies.filter(|(_, of, record)| of == key && record.version == version);
    let causes: BTreeSet<_> = copies
        .map(|(_, _, record)| {
            let mut causes = record.causes.clone();
            causes.remove(*key);
            let causes = causes.into_iter();
            let causes = causes.map(|(key, version)| format!("{key}: {}", text(Some(version))));
            format!("{{{}}}", causes.collect::<Vec<_>>().join(", "))
        })
        .collect();
    let rule = "A record's `causes` must list the newest version of every other key that its writer knew of. A \
                writer knows of the records that it has read or written, and of the `causes` of those that it has \
                read. (1.6)";
    let shown = match causes.is_empty() {
        true => format!("missing: no node has a record with the returned {version:?}"),
        false => Vec::from_iter(causes).join(" and "),
    };
    view.text("`causes` of the stored record", shown, rule);
}

#[test]
fn sessions_agree_with_the_reference() {
    compare(
        "sessions",
        400,
        || prop_oneof![3 => session_calls(), 1 => moves(), 1 => stories()],
        show,
    );
}

/// What one client has seen.
#[derive(Debug, Clone, Default)]
struct Knowledge {
    guarantees: SessionGuarantees,
    read: BTreeMap<String, Version>,
    written: BTreeMap<String, Version>,
    /// The client's writes that some node has stored, including unacknowledged ones.
    stored: BTreeMap<String, Version>,
    /// The versions that the client has read, together with their causes.
    learnt: BTreeMap<String, Version>,
    /// The newest version of each key in `learnt` and `written`.
    all: BTreeMap<String, Version>,
}

#[derive(Default)]
struct Clients {
    known: BTreeMap<Client, Knowledge>,
    /// What the writer of a value had seen.
    causes: BTreeMap<Vec<u8>, BTreeMap<String, Version>>,
    /// The value of each key and version.
    values: BTreeMap<(&'static str, Version), String>,
}

impl Knowledge {
    fn floor(&self, key: &str, level: ConsistencyLevel) -> Option<Version> {
        let read = self
            .read
            .get(key)
            .filter(|_| self.guarantees.monotonic_reads);
        let written = self.written.get(key);
        let written = written.filter(|_| self.guarantees.read_your_writes);
        match level {
            Eventual => None,
            Session => read.max(written).copied(),
            Causal | Sequential | Linearizable => self.all.get(key).copied(),
        }
    }
}

fn raise(versions: &mut BTreeMap<String, Version>, key: &str, version: Version) {
    let known = versions.entry(key.to_owned()).or_insert(version);
    *known = version.max(*known);
}

impl Clients {
    /// Formats a version, together with its value if that is known.
    fn describe(&self, key: &'static str, version: Option<Version>) -> String {
        match version.and_then(|version| self.values.get(&(key, version))) {
            Some(value) => format!("{value:?} with {}", text(version)),
            None => text(version),
        }
    }

    /// Records what the client has learnt from a call.
    fn note(&mut self, made: &Made<'_>) {
        match *made.call {
            Call::New { .. } => *self = Self::default(),
            Call::NewSession(client, guarantees) => {
                let knowledge = Knowledge {
                    guarantees,
                    ..Knowledge::default()
                };
                self.known.insert(client, knowledge);
            }
            Call::CopySession { from, to } => {
                let knowledge = self.known.entry(from).or_default().clone();
                self.known.insert(to, knowledge);
            }
            Call::Write { client, key, .. } => {
                let knowledge = self.known.entry(client).or_default();
                let mut causes = knowledge.all.clone();
                causes.remove(key);
                self.causes.insert(made.value.as_bytes().to_vec(), causes);
                if let Some(version) = made.stored_version() {
                    raise(&mut knowledge.stored, key, version);
                    self.values.insert((key, version), made.value.to_owned());
                }
                if let Some((version, _)) = shown(made) {
                    raise(&mut knowledge.written, key, version);
                    raise(&mut knowledge.all, key, version);
                }
            }
            Call::Read { client, key, .. } => {
                let Some((version, value)) = shown(made) else {
                    return;
                };
                let knowledge = self.known.entry(client).or_default();
                raise(&mut knowledge.read, key, version);
                raise(&mut knowledge.learnt, key, version);
                raise(&mut knowledge.all, key, version);
                for (key, &version) in self.causes.get(value).into_iter().flatten() {
                    raise(&mut knowledge.learnt, key, version);
                    raise(&mut knowledge.all, key, version);
                }
            }
            _ => {}
        }
    }
}

/// The version and the value that the client sees.
fn shown<'a>(made: &Made<'a>) -> Option<(Version, &'a [u8])> {
    let Outcome::Result(Ok(found)) = made.outcome else {
        return None;
    };
    Some((found.version?, found.value.as_deref()?))
}

fn text(version: Option<Version>) -> String {
    version.map_or("no value".to_owned(), |Version { count, node }| {
        format!("Version {{ count: {count}, node: {node} }}")
    })
}

fn moving_calls() -> BoxedStrategy<Vec<Call>> {
    let kinds = [
        (3, partitions(Call::Cut, &Call::Reconnect)),
        (4, for_each_node(Call::ClientAt)),
        (1, new_sessions()),
        (3, CRASHES.map(Call::CrashAfter).into()),
        (4, only("photo", writes(CLIENTS))),
        (8, only("photo", reads(CLIENTS, LEVELS))),
    ];
    rounds(&[AP, CP], kinds, 15)
}

fn older_breach(clients: &mut Clients, made: &Made<'_>) -> Option<BrokenRule> {
    let mut breach = None;
    if let Call::Read { client, key, level } = *made.call
        && let Outcome::Result(Ok(found)) = made.outcome
    {
        let knowledge = clients.known.entry(client).or_default();
        let floor = knowledge.floor(key, level);
        let is_its_write = knowledge.written.get(key) == floor.as_ref();
        let is_its_read = knowledge.read.get(key) == floor.as_ref();
        let rule = match level {
            Session if is_its_write && knowledge.guarantees.read_your_writes => {
                "This session has `read_your_writes`, so the client must not read an older value than one that it \
                 has written. (1.6)"
            }
            Session => {
                "This session has `monotonic_reads`, so the client must not read an older value than one that it has \
                 already read. (1.6)"
            }
            _ if is_its_write => {
                "At `Causal` and stronger levels, a client must not read an older value than one that it has \
                 written, whatever guarantees its session has. (1.6)"
            }
            _ if is_its_read => {
                "At `Causal` and stronger levels, a client must not read an older value than one that it has already \
                 read, whatever guarantees its session has. (1.6)"
            }
            _ => {
                "This client has read a record whose writer knew of the expected value. At `Causal` and stronger \
                 levels, the client must not read anything older than what that writer knew. (1.6)"
            }
        };
        breach = (found.version < floor).then(|| BrokenRule {
            what: "the result".to_owned(),
            found: clients.describe(key, found.version),
            expected: format!("{}, a newer one, or an error", clients.describe(key, floor)),
            rule,
        });
    }
    clients.note(made);
    breach
}

#[test]
fn a_client_reads_no_older_state_than_it_has_seen() {
    check_rule(
        "older",
        800,
        || prop_oneof![3 => moving_calls(), 3 => moves(), 1 => session_calls()],
        older_breach,
    );
    check_rule("own session", 60, || cut_off(Client::Own), older_breach);
    let last_read = || few_guarantees(reads(&[Client::Ada, Client::Bob], &[Session, Causal]));
    check_rule("few guarantees", 400, last_read, older_breach);
    long_sessions_forget_nothing();
}

/// Ada may have written or read the photo, which node 3 has missed. She comments, and Bob reads the
/// comment. Then one of them makes a call from `last` at node 3.
///
/// Their session guarantees are random, because most rules must hold even without them.
fn few_guarantees(last: Vec<Call>) -> BoxedStrategy<Vec<Call>> {
    let (ada, bob) = (Client::Ada, Client::Bob);
    let ada_reads = |key| only(key, reads(&[ada], &[Eventual]));
    one_of_each(vec![
        vec![Call::New {
            nodes: 3,
            classification: AP,
            quorums: None,
        }],
        new_sessions()[..8].to_vec(),
        new_sessions()[8..].to_vec(),
        vec![Call::Cut(vec![3])],
        // Write twice, so that a version based only on node 3's state is too low.
        vec![Call::write(Client::Own, "photo")],
        only("photo", writes(&[ada, Client::Own])),
        [ada_reads("photo"), ada_reads("answer")].concat(),
        vec![Call::Reconnect],
        vec![Call::write(ada, "comment")],
        only("comment", reads(&[bob], &[Eventual, Causal])),
        vec![Call::Cut(vec![3]), Call::Reconnect],
        vec![Call::ClientAt(3)],
        only("photo", last),
    ])
}

fn long_sessions_forget_nothing() {
    use crate::ConsistencyLevel as Level;
    let mut system = CapSimulator::new(2, crate::CapClassification::AP);
    system.network().cut([2]);
    // Use fewer than `MANY` keys, since each operation may copy everything its session has seen.
    let keys = preload(&mut system, 1, 1_100);
    let all = crate::SessionGuarantees {
        read_your_writes: true,
        monotonic_reads: true,
        monotonic_writes: true,
    };
    let [mut reader, mut writer, mut follower] = [all; 3].map(ClientSession::new);
    for key in &keys {
        let _ = block_on(system.read_in(&mut reader, key, Level::Session));
    }
    let _ = block_on(system.write_in(&mut reader, "summary", vec![1]));
    let _ = block_on(system.read_in(&mut follower, "summary", Level::Causal));
    for key in &keys[..300] {
        let _ = block_on(system.write_in(&mut writer, key, vec![1]));
    }
    system.client_at("node-2");
    for (mut session, level, count, history) in [
        (reader, Level::Session, keys.len(), "read"),
        (writer, Level::Session, 300, "written"),
        (
            follower,
            Level::Causal,
            keys.len(),
            "read a record whose writer had read",
        ),
    ] {
        for key in &keys[..count] {
            let found = block_on(system.read_in(&mut session, key, level));
            let done = format!(
                "a client that has {history} {count} keys reads {key:?} at {level:?}, cut off at an empty node"
            );
            let is_older = matches!(&found, Ok(found) if found.value.is_none());
            check(
                !is_older,
                &done,
                &found,
                "an error, because a client must not read an older state than it has already seen (1.6)",
            );
        }
    }
}

fn lost_breach(clients: &mut Clients, made: &Made<'_>) -> Option<BrokenRule> {
    let mut breach = None;
    if let Call::Write { client, key, .. } = *made.call
        && let Some(version) = made.stored_version()
    {
        let knowledge = clients.known.entry(client).or_default();
        let stored = knowledge.stored.get(key);
        let stored = stored.filter(|_| knowledge.guarantees.monotonic_writes);
        let seen = if knowledge.guarantees.monotonic_writes {
            &knowledge.all
        } else {
            &knowledge.learnt
        };
        let floor = stored.max(seen.get(key)).copied();
        let rule = match stored == floor.as_ref() {
            true => {
                "With `monotonic_writes`, a write must get a higher version than the client's earlier writes to \
                 that key. Earlier writes that got no answer count too. (1.6)"
            }
            false if knowledge.read.get(key) == floor.as_ref() => {
                "A write must get a higher version than any value of that key which the client has read. Otherwise \
                 the older value would win. (1.6)"
            }
            false => {
                "This client has read a record whose `causes` list a version of this key. The client's write must \
                 get a higher version than that one. (1.6)"
            }
        };
        breach = (Some(version) <= floor).then(|| BrokenRule {
            what: "the write's version".to_owned(),
            found: text(Some(version)),
            expected: format!("a version above that of {}", clients.describe(key, floor)),
            rule,
        });
    }
    clients.note(made);
    breach
}

fn unfinished_calls() -> BoxedStrategy<Vec<Call>> {
    let kinds = [
        (4, partitions(Call::Cut, &Call::Reconnect)),
        (6, for_each_node(Call::ClientAt)),
        (4, CRASHES.map(Call::CrashAfter).into()),
        (8, only("photo", writes(CLIENTS))),
        (2, only("photo", reads(CLIENTS, LEVELS))),
    ];
    rounds(&[CP, CP, AP], kinds, 8)
}

#[test]
fn half_a_write_does_not_win_over_a_later_one() {
    check_rule(
        "lost",
        550,
        || prop_oneof![3 => unfinished_calls(), 1 => moving_calls(), 1 => stories()],
        lost_breach,
    );
    let last_write = || few_guarantees(writes(&[Client::Ada, Client::Bob]));
    check_rule("few guarantees, writing", 200, last_write, lost_breach);
}

/// Ada comments on her photo, changes it while node 3 is cut off, and writes about that. Bob
/// answers, and another client reads the answer and the old comment at node 3.
fn stories() -> BoxedStrategy<Vec<Call>> {
    let systems = [CP, CP, AP].map(|classification| Call::New {
        nodes: 3,
        classification,
        quorums: None,
    });
    // Slow down node 2, so that a strong read hears from nodes 1 and 3 first. If only one of them
    // has the record, the read writes it back to the other.
    let slow = Call::Delay(2, Duration::from_millis(20));
    let cut = || Call::Cut(vec![3]);
    let places = || vec![Call::ClientAt(3), Call::ClientAt(3), Call::ClientAt(1)];
    let write = |client, key| vec![Call::write(client, key)];
    let read = |client, key, levels| only(key, reads(&[client], levels));
    let levels = &[Causal, Eventual, Session, Linearizable];
    let (ada, bob, own) = (Client::Ada, Client::Bob, Client::Own);
    let own_reads = [read(own, "comment", levels), read(own, "answer", levels)];
    let story = vec![
        systems.to_vec(),
        vec![slow],
        write(ada, "photo"),
        write(ada, "comment"),
        vec![cut(), cut(), Call::Reconnect],
        write(ada, "photo"),
        vec![cut(), Call::Reconnect],
        write(ada, "answer"),
        read(bob, "answer", levels),
        write(bob, "answer"),
        vec![
            Call::Reconnect,
            Call::Reconnect,
            Call::Reconnect,
            Call::HealPartition,
        ],
        places(),
        read(ada, "answer", &[Linearizable, Eventual]),
        read(own, "answer", levels),
        own_reads.concat(),
        places(),
        vec![cut(), Call::Reconnect],
        read(own, "photo", &[Causal, Causal, Linearizable, Session]),
        vec![Call::ClientAt(3)],
        write(own, "photo"),
    ];
    one_of_each(story)
}

#[test]
fn effects_do_not_come_without_their_causes() {
    check_rule("causes", 400, stories, older_breach);
}

fn needless_breach(clients: &mut Clients, made: &Made<'_>) -> Option<BrokenRule> {
    let mut breach = None;
    if let Call::Read { client, key, level } = *made.call
        && level < Sequential
        && let Outcome::Result(Err(_)) = made.outcome
    {
        let seen = clients.known.entry(client).or_default().floor(key, level);
        let answers = made.before.answers(key).into_iter();
        let mut has_it =
            answers.filter(|(_, record)| record.as_ref().map(|record| record.version) >= seen);
        let rule = match level {
            Eventual => {
                "An `Eventual` read returns whatever the client's own node has, and is never refused. (1.6)"
            }
            _ if seen.is_none() => {
                "Nothing that this client has seen restricts this read, so the read must not be refused. (1.6)"
            }
            _ => {
                "A `Session` or `Causal` read must not be refused if a reachable node has a value that is new enough \
                 for this client. (1.6)"
            }
        };
        breach = has_it.next().map(|(node, _)| BrokenRule {
            what: "the result".to_owned(),
            found: made.outcome.text(),
            expected: format!("the value of node {node}, which is reachable"),
            rule,
        });
    }
    clients.note(made);
    breach
}

fn weak_calls() -> BoxedStrategy<Vec<Call>> {
    let kinds = [
        (3, partitions(Call::Cut, &Call::Reconnect)),
        (3, for_each_node(Call::ClientAt)),
        (2, new_sessions()),
        (1, delays()),
        (4, writes(CLIENTS)),
        (
            8,
            reads(CLIENTS, &[Causal, Session, Session, Eventual, Linearizable]),
        ),
    ];
    rounds(&[AP, AP, CP, CA], kinds, 14)
}

#[test]
fn a_weaker_read_is_refused_only_if_what_the_client_must_see_is_missing() {
    check_rule(
        "needless",
        450,
        || prop_oneof![4 => weak_calls(), 1 => stories()],
        needless_breach,
    );

    check_rule("guarantees", 80, || cut_off(Client::Ada), needless_breach);
}

/// The reader may have written or read the photo, and then moves to an isolated node that lacks it.
/// Whether its next read may succeed depends on its session guarantees.
fn cut_off(reader: Client) -> BoxedStrategy<Vec<Call>> {
    one_of_each(vec![
        vec![Call::New {
            nodes: 3,
            classification: AP,
            quorums: None,
        }],
        new_sessions()[..8].to_vec(),
        vec![Call::Cut(vec![3])],
        only("photo", writes(CLIENTS)),
        only("photo", reads(CLIENTS, &[Session])),
        vec![Call::ClientAt(3)],
        only("photo", reads(&[reader], &[Session])),
    ])
}
