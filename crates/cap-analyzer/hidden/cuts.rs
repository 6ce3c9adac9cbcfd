//! Criterion "cuts": which operations are served during a partition.

use testbed::strategy::{BoxedStrategy, prop_oneof};
use testbed::{BrokenRule, MANY, View, block_on, check_eq, check_items};

use super::calls::{
    Call, Client, KEYS, delays, for_each_node, partitions, reads, rounds, tied_writes, writes,
};
use super::reference::{
    CapClassification::{AP, CA, CP},
    ConsistencyLevel::{Eventual, Linearizable, Sequential},
};
use super::systems::{Made, Outcome, check_rule, compare};
use super::{name, preload};
use crate::{CapClassification, CapSimulator};

const NEW: &[Client] = &[Client::New];

fn partition_calls() -> BoxedStrategy<Vec<Call>> {
    let kinds = [
        (5, partitions(Call::CreatePartition, &Call::HealPartition)),
        (1, vec![Call::Reconnect]),
        (4, for_each_node(Call::ClientAt)),
        (
            7,
            [
                writes(NEW),
                writes(NEW),
                reads(NEW, &[Linearizable, Eventual]),
            ]
            .concat(),
        ),
        (2, for_each_node(Call::ReachableFrom)),
        (2, KEYS.map(Call::CheckConsistency).into()),
        (1, [CP, AP, CA].map(Call::GivesUp).into()),
    ];
    rounds(&[AP, CP, CA], kinds, 10)
}

fn show(made: &Made<'_>, view: &mut View) {
    let result = made.outcome.text();
    let rule = match made.call {
        Call::ReachableFrom(_) => {
            "`reachable_from` must list the nodes that answer, in node order. The list includes the node that asks. (1.5)"
        }
        Call::GivesUp(_) => {
            "A system gives up the CAP property whose letter is missing from its name. For example, a CP system \
             gives up availability. (1.2)"
        }
        Call::CheckConsistency(_) => {
            "`check_consistency` must read every replica directly, without sending messages. It reports each \
             node's version, and whether all the replicas agree. (1.5)"
        }
        Call::Read {
            level: Eventual, ..
        } => {
            "An `Eventual` read returns whatever the client's own node has, and is never refused. (1.6)"
        }
        Call::Write { .. } if made.before.classification == AP => {
            "An AP system must accept every write, even during a partition. (1.5)"
        }
        _ => made.strong_rule(),
    };
    view.equal("the result", format_args!("{result}"), rule);
    let is_available = made.before.classification == AP;
    let rule = match made.call {
        Call::HealPartition => {
            "`heal_partition` must make every replica store the newest record of each key. (1.5)"
        }
        Call::Write { .. } if is_available => {
            "An AP system must store a write at the client's node and send it to every node that it can reach. (1.5)"
        }
        _ => return,
    };
    for key in KEYS {
        for node in 1..=made.before.nodes {
            let record = made
                .replicas
                .iter()
                .find(|(at, of, _)| *at == node && of == key);
            let value = record.map_or("none".to_owned(), |(.., record)| {
                format!("{:?}", String::from_utf8_lossy(&record.value))
            });
            view.text(format!("the value of {key} at node-{node}"), value, rule);
        }
    }
}

#[test]
fn partitions_agree_with_the_reference_and_work_with_300_nodes() {
    compare("partitions", 300, partition_calls, show);
    compare(
        "ties",
        20,
        || tied_writes(AP, Call::Cut(vec![1]), Call::HealPartition),
        show,
    );

    let mut system = CapSimulator::new(300, CapClassification::AP);
    let side: Vec<_> = (2..=300).map(name).collect();
    block_on(system.create_partition(side.clone()));
    let reached = block_on(system.reachable_from("node-300"));
    check_items(
        "node-1 is cut off: reachable_from(node-300)",
        &reached,
        &side,
        "`reachable_from` must list the nodes that answer, in node order. The list includes the node that asks. (1.5)",
    );
    system.client_at("node-100");
    let _ = block_on(system.write("tea", vec![1]));
    let copies = block_on(system.check_consistency("tea"))
        .versions
        .into_values()
        .flatten()
        .count();
    check_eq(
        "a write that reaches 299 nodes: the versions in check_consistency()",
        copies,
        299,
        "An AP system must store a write at the client's node and send it to every node that it can reach. (1.5)",
    );
}

fn served_calls(partitions: Vec<Call>) -> BoxedStrategy<Vec<Call>> {
    let kinds = [
        (4, partitions),
        (1, delays()),
        (4, for_each_node(Call::ClientAt)),
        (
            8,
            [
                writes(&[Client::New, Client::Own]),
                reads(NEW, &[Linearizable, Sequential]),
            ]
            .concat(),
        ),
    ];
    rounds(&[CP, AP, CA], kinds, 9)
}

fn refusal_breach((): &mut (), made: &Made<'_>) -> Option<BrokenRule> {
    let Outcome::Result(result) = made.outcome else {
        return None;
    };
    let (w, r) = made.before.quorums();
    let nodes = made.before.nodes;
    if nodes == 1 && !made.before.partitions.is_empty() {
        // No essential rule should depend on whether cutting off the only node counts as a
        // partition.
        return None;
    }
    let to_find_writes = nodes + 1 - w;
    let answers = made.before.answers("").len() as u32;
    let (needed, rule) = match (made.before.classification, made.call) {
        (CP, Call::Write { .. }) => (
            w.max(to_find_writes),
            "A CP system must serve a client that can reach enough nodes, even during a partition. (1.5)",
        ),
        // A read may also have to write its result back to W nodes.
        (CP, _) => (
            r.max(w).max(to_find_writes),
            "A CP system must serve a client that can reach enough nodes, even during a partition. (1.5)",
        ),
        (AP, Call::Write { .. }) => (
            0,
            "An AP system must accept every write, even during a partition. (1.5)",
        ),
        (AP, _) => (
            nodes,
            "In an AP system, a strong read needs answers from all nodes. It must succeed if they all answer. (1.5)",
        ),
        (CA, _) => (
            nodes,
            "A CA system must serve writes and strong reads when all nodes answer. If any node does not answer, \
             the system must refuse them. (1.5)",
        ),
    };
    let is_served = result.is_ok();
    // If a CP system serves too much, the tests of the single register catch it.
    let must_refuse = made.before.classification == CA && answers < needed;
    let is_breach = if is_served {
        must_refuse
    } else {
        answers >= needed
    };
    is_breach.then(|| BrokenRule {
        what: format!("{}, the result", made.before.quorums_text()),
        found: made.outcome.text(),
        expected: if is_served {
            "an error".to_owned()
        } else {
            "success".to_owned()
        },
        rule,
    })
}

#[test]
fn each_system_serves_what_its_classification_allows() {
    let calls = || {
        let alone = |cut: Vec<u32>| Call::CreatePartition(vec![cut[0]]);
        prop_oneof![
            served_calls(partitions(Call::Cut, &Call::Reconnect)),
            served_calls(partitions(alone, &Call::HealPartition))
        ]
    };
    check_rule("served", 300, calls, refusal_breach);
    check_healing();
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
        1 => tied_writes(AP, Call::Cut(vec![1]), Call::HealPartition)
    ]
}

fn healing_breach((): &mut (), made: &Made<'_>) -> Option<BrokenRule> {
    let Call::HealPartition = made.call else {
        return None;
    };
    KEYS.into_iter().find_map(|key| {
        let before = made.before.replicas.iter().filter(|(_, of, _)| of == key);
        let before: Vec<_> = before.map(|(.., record)| record).collect();
        let newest = before.iter().max_by_key(|record| record.version)?;
        (1..=made.before.nodes).find_map(|node| {
            let found = made
                .replicas
                .iter()
                .find(|(at, of, _)| *at == node && of == key);
            let found = found.map(|(.., record)| record);
            // If two records share the newest version, accept either: that bug is in `write`, not
            // in `heal_partition`.
            let is_newest = found
                .is_some_and(|found| found.version == newest.version && before.contains(&found));
            (!is_newest).then(|| BrokenRule {
                what: "a replica's record".to_owned(),
                found: format!("{found:?} under {key:?} at node-{node}"),
                expected: format!("{newest:?}"),
                rule: "`heal_partition` must make every replica store the newest record of each key, together with \
                     its causes. (1.5)",
            })
        })
    })
}

fn check_healing() {
    check_rule("healed", 150, healing_calls, healing_breach);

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
        "`heal_partition` must make every replica store the newest record of each key, however many keys there are. (1.5)",
    );
}
