//! Criterion "strong": operations answer like a single register, even if clients crash at any
//! moment.

use std::collections::BTreeMap;

use testbed::strategy::{BoxedStrategy, Strategy};
use testbed::{BrokenRule, View, block_on, check_eq};

use super::calls::{
    CRASHES, Call, Client, delays, for_each_node, only, partitions, reads, rounds, tied_writes,
    writes,
};
use super::reference::{
    CapClassification::{AP, CA, CP},
    CapError,
    ConsistencyLevel::{self, Linearizable, Sequential},
    Version,
};
use super::systems::{Made, Outcome, check_rule, compare};
use super::{name, preload};
use crate::CapSimulator;

const NEW: &[Client] = &[Client::New];
const STRONG: &[ConsistencyLevel] = &[Linearizable, Sequential];

fn strong_calls() -> BoxedStrategy<Vec<Call>> {
    let kinds = [
        (3, partitions(Call::Cut, &Call::Reconnect)),
        (3, delays()),
        (4, for_each_node(Call::ClientAt)),
        (8, [writes(NEW), reads(NEW, STRONG)].concat()),
    ];
    rounds(&[CP, CP, CA], kinds, 12)
}

fn show(made: &Made<'_>, view: &mut View) {
    let Outcome::Result(result) = made.outcome else {
        return;
    };
    let text = match result {
        Ok(_) => made.outcome.text(),
        Err(CapError::QuorumNotMet { .. }) => "QuorumNotMet".to_owned(),
        Err(CapError::PartitionUnavailable) => "PartitionUnavailable".to_owned(),
    };
    let name = format!("{}, the result", made.before.quorums_text());
    view.text(name, text, made.strong_rule());
    let Ok(found) = result else { return };
    let (Some(version), Call::Write { key, .. } | Call::Read { key, .. }) =
        (found.version, made.call)
    else {
        return;
    };
    let (w, _) = made.before.quorums();
    let copies = made.replicas.iter();
    let copies = copies.filter(|(_, of, record)| of == key && record.version >= version);
    let rule = "At least W nodes must have stored a value before a write or a strong read returns it to the client. (1.4)";
    view.holds("W nodes have stored it", copies.count() >= w as usize, rule);
}

#[test]
fn strong_operations_agree_with_the_reference() {
    compare("strong", 300, strong_calls, show);
}

/// A model of the single register that each key must behave like.
#[derive(Default)]
struct Registers {
    /// The version of each value that a node has stored.
    versions: BTreeMap<Vec<u8>, Version>,
    /// The newest value of each key that a strong operation has confirmed.
    newest: BTreeMap<&'static str, (Version, String)>,
}

fn crashing_calls() -> BoxedStrategy<Vec<Call>> {
    let clients = &[Client::New, Client::New, Client::Own];
    let operations = [
        writes(clients),
        reads(clients, STRONG),
        reads(clients, STRONG),
    ];
    let kinds = [
        (4, partitions(Call::Cut, &Call::Reconnect)),
        (1, [delays(), vec![Call::HealPartition; 20]].concat()),
        (6, for_each_node(Call::ClientAt)),
        (4, CRASHES.map(Call::CrashAfter).into()),
        (8, only("photo", operations.concat())),
    ];
    rounds(&[CP, CP, CP, CA, AP], kinds, 12)
}

fn register_breach(registers: &mut Registers, made: &Made<'_>) -> Option<BrokenRule> {
    if let Call::New { .. } = made.call {
        *registers = Registers::default();
    }
    let Outcome::Result(result) = made.outcome else {
        return None;
    };
    let breach = |what: &str, found: String, expected: String, rule| {
        Some(BrokenRule {
            what: what.to_owned(),
            found,
            expected,
            rule,
        })
    };
    let (key, version) = match *made.call {
        Call::Write { key, .. } => {
            let version = made.stored_version();
            if let Some(version) = version {
                let value = made.value.as_bytes().to_vec();
                registers.versions.insert(value, version);
            }
            (key, version)
        }
        Call::Read { key, .. } => {
            let value = result.as_ref().ok().and_then(|found| found.value.as_ref());
            let version = value.and_then(|value| registers.versions.get(value));
            (key, version.copied())
        }
        _ => return None,
    };
    let is_write = matches!(made.call, Call::Write { .. });
    match result {
        Err(CapError::QuorumNotMet { .. }) if is_write && version.is_some() => {
            return breach(
                "the refused value",
                "stored by a node".to_owned(),
                "stored by no node".to_owned(),
                "A write that fails with `QuorumNotMet` must never take effect, so no node may have stored its value. (1.4)",
            );
        }
        Err(_) => return None,
        Ok(_) => {}
    }
    let value = made.outcome.text();
    if let Some((newest, last)) = registers.newest.get(key) {
        let is_newer = version > Some(*newest);
        // The two sides of a partition write independently.
        let is_apart = is_write && made.before.classification == AP;
        if is_write && !is_newer && !is_apart {
            let returned = result.as_ref().ok().and_then(|written| written.version);
            let found = match version {
                Some(version) => format!("{version:?}"),
                None => format!("{:?}, and no node has stored its value", returned?),
            };
            let expected = format!("a version above {newest:?}, which is the version of {last}");
            let rule = "A write must get a higher version than every version that the answering nodes report, \
                        because a node keeps the record with the higher version. (1.4)";
            return breach("the version of the write", found, expected, rule);
        }
        if !is_write && !is_newer && value != *last {
            let expected = format!("{last}, or a value with a higher version");
            let rule = "Once a write has succeeded or a strong read has returned a value, no later strong read may \
                 return an older value. (1.4)";
            return breach("the result", made.outcome.text(), expected, rule);
        }
        if !is_newer {
            return None;
        }
    }
    registers.newest.insert(key, (version?, value));
    None
}

#[test]
fn strong_operations_answer_like_a_single_register() {
    check_rule("register", 1500, crashing_calls, register_breach);
    check_rule(
        "ties",
        150,
        || tied_writes(CP, Call::CrashAfter(4), Call::Reconnect),
        register_breach,
    );
    check_rule("write-backs", 200, interrupted_write_backs, register_breach);
    for nodes in [3, 71, 301] {
        majorities_meet_in_one_node(nodes);
    }
}

/// Checks two majorities that overlap in only one node. The last node starts with unfinished writes
/// that have large versions. Its majority overwrites them, sometimes with the same value, and the
/// other majority then reads.
fn majorities_meet_in_one_node(nodes: u32) {
    let mut system = CapSimulator::new(nodes, crate::CapClassification::CP);
    for (index, key) in preload(&mut system, nodes, 10).into_iter().enumerate() {
        let value = if index % 3 == 0 {
            key.clone().into_bytes()
        } else {
            vec![0xff; 300_000 / nodes as usize]
        };
        system.network().heal();
        system.network().cut(1..=nodes / 2);
        system.client_at(&name(nodes));
        let written = block_on(system.write(&key, value.clone()));
        system.network().heal();
        system.network().cut(nodes / 2 + 2..=nodes);
        system.client_at("node-1");
        let mut session = crate::ClientSession::default();
        let found =
            block_on(system.read_in(&mut session, &key, crate::ConsistencyLevel::Linearizable));
        if let (Ok(_), Ok(found)) = (written, found) {
            let done = format!(
                "The last of {nodes} nodes already has a record for {key:?}, and a client there writes {} bytes \
                 to a majority. Whether",
                value.len()
            );
            let rule = "Strong operations must behave like a single register: a write replaces the old value, and the \
                 next strong read returns the new one. (1.4)";
            check_eq(
                &format!("{done} a strong read from another majority returns those bytes"),
                found.value.as_ref() == Some(&value),
                true,
                rule,
            );
            let stored = system
                .network()
                .look(nodes, &key)
                .is_some_and(|record| record.value == value);
            check_eq(
                &format!("{done} those bytes have replaced the old record at that node"),
                stored,
                true,
                rule,
            );
        }
    }
}

/// A writer and then a reader crash at node 1, each after any message. The next reader asks the
/// other nodes.
fn interrupted_write_backs() -> BoxedStrategy<Vec<Call>> {
    (2..7_u32, 2..7_u32).prop_map(|(writer, reader)| {
        let (client, key) = (Client::New, "photo");
        let read = Call::Read {
            client,
            key,
            level: Linearizable,
        };
        vec![
            Call::New {
                nodes: 3,
                classification: CP,
                quorums: None,
            },
            Call::CrashAfter(writer),
            Call::write(client, key),
            Call::CrashAfter(reader),
            read.clone(),
            Call::Cut(vec![1]),
            Call::ClientAt(3),
            read,
        ]
    })
}
