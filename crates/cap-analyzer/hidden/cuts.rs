//! Criterion "cuts": which operations are served during a partition. The spec assigns the two tests
//! of a CP system's errors to "strong".

use testbed::strategy::{BoxedStrategy, prop_oneof};
use testbed::{BrokenRule, MANY, View, block_on, check_eq, check_items};

use super::calls::{
    Call, Client, KEYS, delays, for_each_node, partitions, reads, rounds, tied_writes, writes,
};
use super::observed::{Observed, Outcome, record_at, records_of};
use super::reference::{
    CapClassification::{AP, CA, CP},
    CapError::{PartitionUnavailable, QuorumNotMet},
    ConsistencyLevel::{Linearizable, Sequential},
};
use super::rules::AP_ACCEPTS_WRITES;
use super::systems::{check_rule, compare, serves_again_after_a_crash};
use super::{name, preload, reference};
use crate::{CapClassification, CapSimulator};

/// Clients without a history, so that no session restricts their operations.
const NEW: &[Client] = &[Client::New];

const REACHABLE_FROM: &str = "`reachable_from` must list the nodes that answer, in node order. \
    The list includes the node that asks. (1.5)";
const GIVES_UP: &str = "A system gives up the CAP property whose letter is missing from its name. \
    For example, a CP system gives up availability. (1.2)";
const CHECK_CONSISTENCY: &str = "`check_consistency` must read every replica directly, without \
    sending messages. It reports each node's version, and whether all the replicas agree. (1.5)";
const AP_SPREADS_WRITES: &str = "An AP system must store a write at the client's node and send it \
    to every node that it can reach. (1.5)";
const AP_STRONG_READS: &str = "In an AP system, a strong read needs answers from all nodes. It \
    must succeed if they all answer. (1.5)";
const CP_SERVES_QUORUMS: &str = "A CP system must serve a client that can reach enough nodes, \
    even during a partition. (1.5)";
const CA_NEEDS_ALL: &str = "A CA system must serve writes and strong reads when all nodes answer. \
    If any node does not answer, the system must refuse them. (1.5)";
const HEALING: &str = "`heal_partition` must make every replica store the newest record of each \
    key, together with its causes. (1.5)";

#[test]
fn partitions_agree_with_the_reference_and_work_with_300_nodes() {
    compare(
        "partitions",
        300,
        || partition_calls(vec![Call::Reconnect]),
        show,
    );
    compare("ties", 20, tied_writes_then_healing, show);
    a_write_reaches_its_whole_side_of_a_large_cluster();
}

#[test]
fn a_system_reports_what_it_reaches_and_gives_up() {
    let mut queries = for_each_node(Call::ReachableFrom);
    queries.extend([CP, AP, CA].map(Call::GivesUp));
    compare("reachable", 100, || partition_calls(queries), show_query);

    let (mut system, side) = large_cluster_without_its_first_node();
    check_items(
        "node-1 is cut off: reachable_from(node-300)",
        &block_on(system.reachable_from("node-300")),
        &side,
        REACHABLE_FROM,
    );
}

#[test]
fn check_consistency_agrees_with_the_reference() {
    let calls = || partition_calls(KEYS.map(Call::CheckConsistency).into());
    compare("consistency", 150, calls, show_query);
}

#[test]
fn a_refused_operation_returns_the_right_error() {
    compare("errors", 200, cp_operations, |step, view| {
        let variant = match step.outcome.error() {
            Some(QuorumNotMet { .. }) => "QuorumNotMet",
            Some(PartitionUnavailable) => "PartitionUnavailable",
            None => return view.open("the error"),
        };
        view.text("the error", variant.to_owned(), step.strong_rule());
    });
}

#[test]
fn quorum_not_met_has_the_right_numbers() {
    compare("numbers", 200, cp_operations, |step, view| {
        match step.outcome.error() {
            Some(QuorumNotMet { .. }) => {
                view.text("the error", step.outcome.text(), step.strong_rule())
            }
            _ => view.open("the error"),
        }
    });
}

#[test]
fn each_system_serves_what_its_classification_allows() {
    serves_again_after_a_crash(
        crate::CapClassification::CP,
        crate::ConsistencyLevel::Linearizable,
    );
    check_rule("served", 300, availability_calls, find_wrong_availability);
    check_rule("healed", 150, healing_calls, find_unhealed_replica);
    healing_copies_any_number_of_keys();
}

/// Generates writes and strong reads under partitions, mixed with the `extra` calls.
fn partition_calls(extra: Vec<Call>) -> BoxedStrategy<Vec<Call>> {
    let operations = [writes(NEW), writes(NEW), reads(NEW, &[Linearizable])];
    let kinds = [
        (5, partitions(Call::CreatePartition, &Call::HealPartition)),
        (1, vec![Call::Reconnect]),
        (4, for_each_node(Call::ClientAt)),
        (7, operations.concat()),
        (3, extra),
    ];
    rounds(&[AP, CP, CA], kinds, 10)
}

fn tied_writes_then_healing() -> BoxedStrategy<Vec<Call>> {
    tied_writes(AP, Call::Cut(vec![1]), Call::HealPartition)
}

fn show_query(step: &Observed<'_>, view: &mut View) {
    let rule = match step.call {
        Call::ReachableFrom(_) => REACHABLE_FROM,
        Call::GivesUp(_) => GIVES_UP,
        Call::CheckConsistency(_) => CHECK_CONSISTENCY,
        _ => return,
    };
    view.text("the result", step.outcome.text(), rule);
}

fn show(step: &Observed<'_>, view: &mut View) {
    let is_ap = step.before.classification == AP;
    let rule = match step.call {
        Call::Write { .. } if is_ap => AP_ACCEPTS_WRITES,
        _ if is_ap => AP_STRONG_READS,
        _ => CA_NEEDS_ALL,
    };
    // The criterion "strong" checks the quorums of a CP system.
    if step.before.classification != CP {
        view.equal(
            "whether it is refused",
            step.outcome.error().is_some(),
            rule,
        );
    }

    // Only for these calls does the handout say exactly which nodes store a record.
    match step.call {
        Call::HealPartition => show_replicas(step, view, HEALING),
        Call::Write { .. } if is_ap => show_replicas(step, view, AP_SPREADS_WRITES),
        _ => {}
    }
}

fn show_replicas(step: &Observed<'_>, view: &mut View, rule: &'static str) {
    for key in KEYS {
        for node in 1..=step.before.nodes {
            let value = match record_at(step.replicas, node, key) {
                Some(record) => format!("{:?}", String::from_utf8_lossy(&record.value)),
                None => "none".to_owned(),
            };
            view.text(format!("the value of {key} at node-{node}"), value, rule);
        }
    }
}

/// With 300 nodes, a node's number does not fit into a byte, and names do not sort like numbers.
fn large_cluster_without_its_first_node() -> (CapSimulator, Vec<String>) {
    let mut system = CapSimulator::new(300, CapClassification::AP);
    let side: Vec<_> = (2..=300).map(name).collect();
    block_on(system.create_partition(side.clone()));
    (system, side)
}

fn a_write_reaches_its_whole_side_of_a_large_cluster() {
    let (mut system, side) = large_cluster_without_its_first_node();
    system.client_at("node-100");
    let _ = block_on(system.write("tea", vec![1]));
    let network = system.network();
    check_eq(
        "a write that reaches 299 nodes: the number of nodes that have stored it",
        network
            .nodes()
            .filter_map(|node| network.look(node, "tea"))
            .count(),
        side.len(),
        AP_SPREADS_WRITES,
    );
}

/// Generates writes and strong reads under partitions. `create_partition` gets only single nodes,
/// so that a mistake in how it treats groups does not break the essential rule.
fn availability_calls() -> BoxedStrategy<Vec<Call>> {
    let isolate_first = |nodes: Vec<u32>| Call::CreatePartition(vec![nodes[0]]);
    let all = &[CP, AP, CA];
    prop_oneof![
        operations_under(all, partitions(Call::Cut, &Call::Reconnect)),
        operations_under(all, partitions(isolate_first, &Call::HealPartition))
    ]
}

fn cp_operations() -> BoxedStrategy<Vec<Call>> {
    operations_under(&[CP], partitions(Call::Cut, &Call::Reconnect))
}

fn operations_under(
    classifications: &[reference::CapClassification],
    partitions: Vec<Call>,
) -> BoxedStrategy<Vec<Call>> {
    let operations = [
        writes(&[Client::New, Client::Own]),
        reads(NEW, &[Linearizable, Sequential]),
    ];
    let kinds = [
        (4, partitions),
        (1, delays()),
        (4, for_each_node(Call::ClientAt)),
        (8, operations.concat()),
    ];
    rounds(classifications, kinds, 9)
}

/// Reports an operation that was refused although enough nodes answer, or that a CA system served
/// during a partition.
fn find_wrong_availability((): &mut (), step: &Observed<'_>) -> Option<BrokenRule> {
    let Outcome::Result(result) = step.outcome else {
        return None;
    };
    let state = step.before;
    if state.nodes == 1 && !state.partitions.is_empty() {
        // No essential rule should depend on whether cutting off the only node counts as a
        // partition.
        return None;
    }

    let (w, _) = state.quorums();
    let (needed, rule) = match (state.classification, step.call) {
        (CP, Call::Write { .. }) => (w.max(state.nodes + 1 - w), CP_SERVES_QUORUMS),
        // A read may also have to write its result back to W nodes.
        (CP, _) => (w.max(state.needed_to_read()), CP_SERVES_QUORUMS),
        (AP, Call::Write { .. }) => (0, AP_ACCEPTS_WRITES),
        (AP, _) => return None,
        (CA, _) => (state.nodes, CA_NEEDS_ALL),
    };
    let reaches_enough = state.reachable().len() >= needed as usize;

    let expected = match result {
        Err(_) if reaches_enough => "success",
        // If another system serves too much, the tests of the single register catch it.
        Ok(_) if !reaches_enough && state.classification == CA => "an error",
        _ => return None,
    };
    Some(BrokenRule {
        what: format!("{}, the result", state.quorums_text()),
        found: step.outcome.text(),
        expected: expected.to_owned(),
        rule,
    })
}

fn healing_calls() -> BoxedStrategy<Vec<Call>> {
    let kinds = [
        (3, partitions(Call::Cut, &Call::Reconnect)),
        (3, for_each_node(Call::ClientAt)),
        (7, writes(&[Client::New, Client::Own, Client::Own])),
        (3, vec![Call::HealPartition]),
    ];
    prop_oneof![
        8 => rounds(&[AP, CP], kinds, 12),
        1 => tied_writes_then_healing()
    ]
}

/// Reports a replica that lacks the newest record of a key after `heal_partition`.
fn find_unhealed_replica((): &mut (), step: &Observed<'_>) -> Option<BrokenRule> {
    let Call::HealPartition = step.call else {
        return None;
    };
    for key in KEYS {
        let before: Vec<_> = records_of(&step.before.replicas, key).collect();
        let Some(newest) = before.iter().max_by_key(|record| record.version) else {
            continue;
        };
        for node in 1..=step.before.nodes {
            let found = record_at(step.replicas, node, key);
            // If two records share the newest version, accept either: that bug is in `write`, not
            // in `heal_partition`.
            let is_newest = found
                .is_some_and(|found| found.version == newest.version && before.contains(&found));
            if !is_newest {
                return Some(BrokenRule {
                    what: "a replica's record".to_owned(),
                    found: format!("{found:?} under {key:?} at node-{node}"),
                    expected: format!("{newest:?}"),
                    rule: HEALING,
                });
            }
        }
    }
    None
}

fn healing_copies_any_number_of_keys() {
    let mut system = CapSimulator::new(2, CapClassification::AP);
    block_on(system.create_partition(vec![name(2)]));
    let keys = preload(&mut system, 2, MANY);

    block_on(system.heal_partition());
    let healed = keys
        .iter()
        .filter(|key| system.network().look(1, key).is_some())
        .count();
    check_eq(
        "heal_partition(): the number of node-2's keys at node-1",
        healed,
        MANY,
        "`heal_partition` must make every replica store the newest record of each key, however \
         many keys there are. (1.5)",
    );
}
