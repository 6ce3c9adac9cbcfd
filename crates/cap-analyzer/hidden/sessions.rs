//! Criterion "sessions": what a client has seen moves with it from node to node.

use std::collections::BTreeSet;

use testbed::strategy::prop_oneof;
use testbed::{View, block_on, check, check_eq, in_setup, ms};

use super::calls::{Call, Client, reads, writes};
use super::observed::{Observed, records_of, version_text};
use super::preload;
use super::reference::CapClassification::AP;
use super::reference::ConsistencyLevel::{self, Causal, Eventual, Sequential, Session};
use super::reference::Record;
use super::rules::{AP_ACCEPTS_WRITES, EVENTUAL_READS_ARE_LOCAL};
use super::session_model::{no_lost_write, no_needless_refusal, no_stale_read};
use super::session_runs::{
    causal_chain, isolated_reader, mixed_operations, moving_reader, random_guarantees,
    reads_with_crashes, weaker_reads, writes_with_crashes,
};
use super::submission::new_session;
use super::systems::{check_rule, compare, serves_again_after_a_crash};
use crate::{CapSimulator, ClientSession};

/// The keys that a long session reads. There are fewer than `testbed::MANY`, since each operation
/// may copy everything that its session has seen.
const LONG_SESSION_READS: usize = 1_100;
/// The keys that a long session writes. Each record lists all the earlier ones as its causes.
const LONG_SESSION_WRITES: usize = 300;

const ALL_NODES_BEHIND: &str = "Every reachable node is behind what this client has already seen. \
    The read must therefore fail with `PartitionUnavailable`, and not return an older value. (1.6)";
const OWN_NODE_ANSWERS: &str = "The client's own node has everything that this read must include, \
    so the read returns what that node has. (1.6)";
const NEAREST_NODE_ANSWERS: &str = "The client's own node is behind what this client has already \
    seen. The read must therefore return the value of the nearest node that is not behind. (1.6)";
const READ_VERSION: &str = "A read must report the version of the value that it returns. (1.2)";
const VERSION_FROM_SESSION: &str = "The client knows of a newer version of this key than its node \
    has, and the write must come after that version. So the count is one more than that \
    version's, and `node` is the client's node. (1.2, 1.6)";
const VERSION_FROM_NODE: &str = "A write's version has a count that is one more than the key's \
    count at the client's node, and `node` is the client's node. (1.2, 1.6)";
const CAUSES: &str = "A record's `causes` must list the newest version of every other key that \
    its writer knew of. A writer knows of the records that it has read or written, and of the \
    `causes` of those that it has read. (1.6)";

#[test]
fn sessions_agree_with_the_reference() {
    let runs = || prop_oneof![3 => mixed_operations(), 1 => moving_reader(), 1 => causal_chain()];
    compare("sessions", 400, runs, show);

    a_strong_read_waits_for_the_only_node_with_what_the_client_has_seen();
}

#[test]
fn a_client_reads_no_older_state_than_it_has_seen() {
    serves_again_after_a_crash(
        crate::CapClassification::CP,
        crate::ConsistencyLevel::Session,
    );
    let runs =
        || prop_oneof![3 => reads_with_crashes(), 3 => moving_reader(), 1 => mixed_operations()];
    check_rule("older", 800, runs, no_stale_read);

    let runs = || isolated_reader(Client::Own);
    check_rule("own session", 60, runs, no_stale_read);

    let runs = || random_guarantees(reads(&[Client::Ada, Client::Bob], &[Session, Causal]));
    check_rule("few guarantees", 400, runs, no_stale_read);

    long_sessions_forget_nothing();
}

/// A write must follow all that its client has seen, and not only the client's unconfirmed writes.
#[test]
fn half_a_write_does_not_win_over_a_later_one() {
    serves_again_after_a_crash(
        crate::CapClassification::CP,
        crate::ConsistencyLevel::Session,
    );
    let runs =
        || prop_oneof![3 => writes_with_crashes(), 1 => reads_with_crashes(), 1 => causal_chain()];
    check_rule("lost", 550, runs, no_lost_write);

    let runs = || random_guarantees(writes(&[Client::Ada, Client::Bob]));
    check_rule("few guarantees, writing", 200, runs, no_lost_write);
}

#[test]
fn effects_do_not_come_without_their_causes() {
    serves_again_after_a_crash(
        crate::CapClassification::CP,
        crate::ConsistencyLevel::Causal,
    );
    check_rule("causes", 400, causal_chain, no_stale_read);
}

#[test]
fn a_weaker_read_is_refused_only_if_what_the_client_must_see_is_missing() {
    serves_again_after_a_crash(
        crate::CapClassification::CP,
        crate::ConsistencyLevel::Eventual,
    );
    let runs = || prop_oneof![4 => weaker_reads(), 1 => causal_chain()];
    check_rule("needless", 450, runs, no_needless_refusal);

    let runs = || isolated_reader(Client::Ada);
    check_rule("guarantees", 80, runs, no_needless_refusal);
}

fn show(step: &Observed<'_>, view: &mut View) {
    let Some(key) = step.call.key() else {
        return;
    };
    match *step.call {
        Call::Read { level, .. } if level < Sequential => show_weaker_read(step, key, level, view),
        Call::Write { .. } if step.before.classification == AP => show_ap_write(step, key, view),
        // The results of strong operations have their own criterion.
        _ => {}
    }
    show_causes(step, key, view);
}

fn show_weaker_read(step: &Observed<'_>, key: &str, level: ConsistencyLevel, view: &mut View) {
    let version = step.outcome.version();
    let rule = if level == Eventual {
        EVENTUAL_READS_ARE_LOCAL
    } else if step.outcome.error().is_some() {
        ALL_NODES_BEHIND
    } else if version == step.before.own_version(key) {
        OWN_NODE_ANSWERS
    } else {
        NEAREST_NODE_ANSWERS
    };
    view.text("the result", step.outcome.text(), rule);
    view.text("its version", version_text(version), READ_VERSION);
}

fn show_ap_write(step: &Observed<'_>, key: &str, view: &mut View) {
    view.text("the result", step.outcome.text(), AP_ACCEPTS_WRITES);

    let version = step.outcome.version();
    let own_count = step.before.own_version(key).map_or(0, |own| own.count);
    let rule = match version {
        Some(version) if version.count > own_count + 1 => VERSION_FROM_SESSION,
        _ => VERSION_FROM_NODE,
    };
    view.text("its version", version_text(version), rule);
}

/// Shows the causes of the record that was read or written. Equal copies are shown once, since
/// solutions differ in how many they store.
fn show_causes(step: &Observed<'_>, key: &str, view: &mut View) {
    let name = "`causes` of the stored record";
    let Some(version) = step.outcome.version() else {
        view.open(name);
        return;
    };

    let distinct: BTreeSet<_> = records_of(step.replicas, key)
        .filter(|record| record.version == version)
        .map(|record| causes_text(record, key))
        .collect();
    let shown = if distinct.is_empty() {
        format!("missing: no node has a record with the returned {version:?}")
    } else {
        distinct.into_iter().collect::<Vec<_>>().join(" and ")
    };
    view.text(name, shown, CAUSES);
}

/// Formats a record's causes, ignoring the optional entry for its own key.
fn causes_text(record: &Record, own_key: &str) -> String {
    let causes: Vec<_> = record
        .causes
        .iter()
        .filter(|(key, _)| *key != own_key)
        .map(|(key, version)| format!("{key}: {version:?}"))
        .collect();
    format!("{{{}}}", causes.join(", "))
}

fn a_strong_read_waits_for_the_only_node_with_what_the_client_has_seen() {
    use crate::ConsistencyLevel::{Eventual, Linearizable};

    // The client reads an unfinished write, which only node 1 has stored.
    let mut system = CapSimulator::new(3, crate::CapClassification::CP);
    let version = crate::Version { count: 1, node: 1 };
    let record = crate::Record {
        version,
        value: b"green".to_vec(),
        causes: Default::default(),
    };
    system.network().store(1, 1, "tea", &record);
    let mut session = new_session();
    let result = block_on(system.read_in(&mut session, "tea", Eventual));
    check_eq(
        &in_setup("the version of an `Eventual` read at the only node that has the key"),
        result.map(|found| found.version),
        Ok(Some(version)),
        EVENTUAL_READS_ARE_LOCAL,
    );

    // Nodes 2 and 3 answer first, and make up a quorum without it.
    system.network().delay(1, ms(900));
    system.client_at("node-2");
    let result = block_on(system.read_in(&mut session, "tea", Linearizable));
    check_eq(
        "In a CP system of three connected nodes, a client has read a record that only the slow \
         node-1 has. The version of its `Linearizable` read at node-2",
        result.map(|found| found.version),
        Ok(Some(version)),
        "A strong read may fail with `PartitionUnavailable` only if it cannot keep its promises. \
         If the fastest quorum lacks what the client has seen, the read must wait for a slower \
         node that has it. (1.5, 1.6)",
    );
}

fn long_sessions_forget_nothing() {
    use crate::ConsistencyLevel::{Causal, Session};

    let mut system = CapSimulator::new(2, crate::CapClassification::AP);
    system.network().cut([2]);
    let keys = preload(&mut system, 1, LONG_SESSION_READS);
    let written_keys = &keys[..LONG_SESSION_WRITES];

    // At node 1, one client reads the keys, one learns of them as causes, and one writes some.
    // Other tests check the results of these calls.
    let mut reader = new_session();
    for key in &keys {
        let _ = block_on(system.read_in(&mut reader, key, Session));
    }
    let _ = block_on(system.write_in(&mut reader, "summary", vec![1]));
    let mut follower = new_session();
    let _ = block_on(system.read_in(&mut follower, "summary", Causal));
    let mut writer = new_session();
    for key in written_keys {
        let _ = block_on(system.write_in(&mut writer, key, vec![1]));
    }

    // Node 2 has none of the keys, and reaches no node that has them.
    system.client_at("node-2");
    check_no_key_is_missing(&mut system, reader, Session, &keys, "read");
    check_no_key_is_missing(&mut system, writer, Session, written_keys, "written");
    let history = "read a record whose writer had read";
    check_no_key_is_missing(&mut system, follower, Causal, &keys, history);
}

/// Checks that no read of `keys` succeeds without a value. `history` tells the student how the
/// client came to know them.
fn check_no_key_is_missing(
    system: &mut CapSimulator,
    mut session: ClientSession,
    level: crate::ConsistencyLevel,
    keys: &[String],
    history: &str,
) {
    let count = keys.len();
    for key in keys {
        let result = block_on(system.read_in(&mut session, key, level));
        let is_missing = matches!(&result, Ok(found) if found.value.is_none());
        let action = format!(
            "a client that has {history} {count} keys reads {key:?} at {level:?}, cut off at an \
             empty node"
        );
        check(
            !is_missing,
            &action,
            &result,
            "an error, because a client must not read an older state than it has already seen \
             (1.6)",
        );
    }
}
