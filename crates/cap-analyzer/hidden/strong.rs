//! Criterion "strong": operations answer like a single register, even if clients crash at any
//! moment. Its tests use only CP systems, because the spec assigns the two tests that need AP and CA
//! systems to "cuts".

use testbed::strategy::{BoxedStrategy, Strategy};
use testbed::{View, block_on, check_eq};

use super::calls::{
    CRASH_AFTER_ASKING, CRASHES, Call, Client, delays, for_each_node, only, partitions, reads,
    rounds, tied_writes, writes,
};
use super::observed::{Observed, Outcome, records_of};
use super::reference::{
    CapClassification::{self, AP, CA, CP},
    ConsistencyLevel::{self, Linearizable, Sequential},
};
use super::register::Registers;
use super::submission::new_session;
use super::systems::{check_rule, compare, serves_again_after_a_crash};
use super::{name, preload};
use crate::CapSimulator;

/// Clients without a history, so that no session restricts their operations.
const NEW: &[Client] = &[Client::New];
const STRONG: &[ConsistencyLevel] = &[Linearizable, Sequential];

/// The bytes that all copies of a large value take together, which bounds the test's time.
const LARGE_VALUE_BUDGET: usize = 300_000;

const STORED_AT_W_NODES: &str = "At least W nodes must have stored a value before a write or a \
    strong read returns it to the client. (1.4)";
const SINGLE_REGISTER: &str = "Strong operations must behave like a single register: a write \
    replaces the old value, and the next strong read returns the new one. (1.4)";

#[test]
fn strong_operations_agree_with_the_reference() {
    compare("strong", 200, || strong_calls(&[CP]), show);
}

#[test]
fn strong_operations_answer_like_a_single_register() {
    serves_again_after_a_crash(
        crate::CapClassification::CP,
        crate::ConsistencyLevel::Linearizable,
    );

    let calls = || crashing_calls(&[CP], delays());
    check_rule("register", 900, calls, Registers::apply);
    let ties = || tied_writes(CP, CRASH_AFTER_ASKING, Call::Reconnect);
    check_rule("ties", 150, ties, Registers::apply);
    check_rule(
        "write-backs",
        200,
        interrupted_write_backs,
        Registers::apply,
    );

    // The larger clusters do not fit into a 64-bit set, or their node numbers into a byte.
    for nodes in [3, 71, 301] {
        majorities_meet_in_one_node(nodes);
    }
}

#[test]
fn ap_and_ca_systems_return_the_right_results_and_errors() {
    compare("CA results", 100, || strong_calls(&[CA]), show);

    let calls = || strong_calls(&[AP, CA]);
    compare("AP and CA errors", 150, calls, |step, view| {
        match step.outcome.error() {
            Some(_) => view.text("the error", step.outcome.text(), step.strong_rule()),
            None => view.open("the error"),
        }
    });
}

#[test]
fn every_classification_keeps_a_single_register_through_healing() {
    serves_again_after_a_crash(
        crate::CapClassification::CA,
        crate::ConsistencyLevel::Linearizable,
    );

    let events = [delays(), vec![Call::HealPartition; 20]].concat();
    let calls = || crashing_calls(&[CP, CA, CA, AP, AP], events);
    check_rule("all registers", 750, calls, Registers::apply);
}

fn strong_calls(classifications: &[CapClassification]) -> BoxedStrategy<Vec<Call>> {
    let kinds = [
        (3, partitions(Call::Cut, &Call::Reconnect)),
        (3, delays()),
        (4, for_each_node(Call::ClientAt)),
        (8, [writes(NEW), reads(NEW, STRONG)].concat()),
    ];
    rounds(classifications, kinds, 12)
}

fn show(step: &Observed<'_>, view: &mut View) {
    let Outcome::Result(result) = step.outcome else {
        return;
    };

    // Other tests check which error it is.
    let text = match result {
        Ok(_) => step.outcome.text(),
        Err(_) => "an error".to_owned(),
    };
    let name = format!("{}, the result", step.before.quorums_text());
    view.text(name, text, step.strong_rule());

    if let Some(key) = step.call.key()
        && let Some(version) = step.outcome.version()
    {
        let (w, _) = step.before.quorums();
        let copies = records_of(step.replicas, key).filter(|record| record.version >= version);
        let has_quorum = copies.count() >= w as usize;
        view.holds("W nodes have stored it", has_quorum, STORED_AT_W_NODES);
    }
}

/// Generates operations on a single key, by clients that often crash, and a few `rare_calls`.
fn crashing_calls(
    classifications: &[CapClassification],
    rare_calls: Vec<Call>,
) -> BoxedStrategy<Vec<Call>> {
    let clients = &[Client::New, Client::New, Client::Own];
    let operations = [
        writes(clients),
        reads(clients, STRONG),
        reads(clients, STRONG),
    ];
    let kinds = [
        (4, partitions(Call::Cut, &Call::Reconnect)),
        (1, rare_calls),
        (6, for_each_node(Call::ClientAt)),
        (4, CRASHES.map(Call::CrashAfter).into()),
        (8, only("photo", operations.concat())),
    ];
    rounds(classifications, kinds, 12)
}

/// A writer and then a reader crash at node 1, each after any message. The next reader asks the
/// other nodes.
fn interrupted_write_backs() -> BoxedStrategy<Vec<Call>> {
    (2..7_u32, 2..7_u32).prop_map(|(writer_messages, reader_messages)| {
        vec![
            Call::three_nodes(CP),
            Call::CrashAfter(writer_messages),
            Call::write(Client::New, "photo"),
            Call::CrashAfter(reader_messages),
            Call::read(Client::New, "photo", Linearizable),
            Call::Cut(vec![1]),
            Call::ClientAt(3),
            Call::read(Client::New, "photo", Linearizable),
        ]
    })
}

/// Checks two majorities that overlap in only one node. The last node starts with unfinished writes
/// that have large versions. Its majority overwrites them, sometimes with the same value, and the
/// other majority then reads.
fn majorities_meet_in_one_node(nodes: u32) {
    let mut system = CapSimulator::new(nodes, crate::CapClassification::CP);
    let keys = preload(&mut system, nodes, 10);
    for (index, key) in keys.into_iter().enumerate() {
        let value = if index % 3 == 0 {
            key.clone().into_bytes()
        } else {
            vec![0xff; LARGE_VALUE_BUDGET / nodes as usize]
        };
        overwrite_and_read_back(&mut system, nodes, &key, &value);
    }
}

fn overwrite_and_read_back(system: &mut CapSimulator, nodes: u32, key: &str, value: &[u8]) {
    let shared_node = nodes / 2 + 1;
    system.network().heal();
    system.network().cut(1..shared_node);
    system.client_at(&name(nodes));
    let written = block_on(system.write(key, value.to_vec()));

    system.network().heal();
    system.network().cut(shared_node + 1..=nodes);
    system.client_at("node-1");
    let mut session = new_session();
    let found = block_on(system.read_in(&mut session, key, crate::ConsistencyLevel::Linearizable));

    // A refusal does not break this rule. The criterion "cuts" checks what must be served.
    let (Ok(_), Ok(found)) = (written, found) else {
        return;
    };
    let setup = format!(
        "The last of {nodes} nodes already has a record for {key:?}, and a client there writes {} \
         bytes to a majority.",
        value.len()
    );
    check_eq(
        &format!("{setup} Whether a strong read from another majority returns those bytes"),
        found.value.as_deref() == Some(value),
        true,
        SINGLE_REGISTER,
    );
    let stored = system.network().look(nodes, key);
    check_eq(
        &format!("{setup} Whether those bytes have replaced the old record at that node"),
        stored.is_some_and(|record| record.value == value),
        true,
        SINGLE_REGISTER,
    );
}
