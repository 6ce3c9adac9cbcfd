//! Criterion "deletes": what was deleted does not come back, and is forgotten in the end.

use testbed::{MANY, block_on, check, check_eq, never_reached};

use super::clusters::{Shape, Weights, basic_calls, reference_side, submission_side};
use super::history::{Rule, check_histories};
use super::{keys, time, try_call, values_of, with_nodes};
use crate::{LeaderlessCluster, VersionVector};

const WEIGHTS: Weights = Weights {
    deliver_hints: 3,
    anti_entropy: 0,
    purge: 6,
};

fn shapes() -> Vec<Shape> {
    vec![
        Shape::strict(2, 1, 2, 3),
        Shape::strict(3, 2, 2, 4),
        Shape::strict(2, 2, 1, 2),
        Shape::strict(3, 2, 2, 2),
    ]
}

#[test]
fn purges_agree_with_the_reference_and_forget_any_number_of_keys() {
    many_keys_are_purged_once_all_nodes_answer();
    testbed::compare_sides!(
        "purges",
        120,
        || basic_calls(shapes(), WEIGHTS, 30),
        Cluster::default()
    );
}

fn many_keys_are_purged_once_all_nodes_answer() {
    let cluster = with_nodes(LeaderlessCluster::new(1, 1, 1), &["a", "b"]);
    for key in keys(MANY) {
        let _ = block_on(cluster.put(&key, None, &VersionVector::new(), time(0)));
    }

    for (answers, forgotten) in [(false, 0), (true, MANY), (true, 0)] {
        cluster.set_available("b", answers);
        let state = if answers {
            "answers"
        } else {
            "does not answer"
        };
        let action = format!(
            "home node a, stand-in b: delete {MANY} keys, then purge() three times; now b {state}"
        );
        let rule = "`purge` must forget nothing while a stand-in does not answer, because that \
                    stand-in may hold hints. Once all nodes answer, `purge` must forget every \
                    deleted key. (1.9)";
        check_eq(&action, block_on(cluster.purge()), forgotten, rule);
    }
}

#[test]
fn a_purge_waits_for_the_hint_of_a_delete() {
    let cluster = with_nodes(LeaderlessCluster::new(2, 2, 1), &["a", "b", "c"]);
    cluster.set_available("b", false);
    let _ = block_on(cluster.put("tea", None, &VersionVector::new(), time(0)));
    cluster.set_available("b", true);
    let _ = block_on(cluster.get("tea"));

    // If there is no hint, the mistake belongs to the criterion "handoff".
    let has_hint = cluster.inspect("c", |node| !node.hints.is_empty()) == Some(true);
    let action = "home node b misses a delete, and `get` repairs it: purge()";
    let (expected, rule) = if has_hint {
        let rule = "`purge` must keep a key while any node has a hint for it, even a hint without \
                    values. Here, the stand-in c has one. (1.9)";
        (0, rule)
    } else {
        let rule = "`purge` must forget a deleted key once all nodes answer and agree, and no node \
                    has a hint for it. (1.9)";
        (1, rule)
    };
    check_eq(action, block_on(cluster.purge()), expected, rule);
}

/// The events that follow a write. The test tries them in different orders.
#[derive(Clone, Copy, PartialEq)]
enum Event {
    Delete,
    Fail,
    Recover,
    Purge,
    DeliverHints,
}

impl Event {
    const ALL: [Self; 5] = [
        Self::Delete,
        Self::Fail,
        Self::Recover,
        Self::Purge,
        Self::DeliverHints,
    ];

    fn describe(self, failing: &str) -> String {
        match self {
            Self::Delete => "a client reads and deletes".to_owned(),
            Self::Fail => format!("{failing} fails"),
            Self::Recover => format!("{failing} answers again"),
            Self::Purge => "purge".to_owned(),
            Self::DeliverHints => "deliver_hints".to_owned(),
        }
    }
}

/// Writes "1" while `b` is down, and then plays `events`. Returns the values that a read from `b`
/// and `c` finds, or `None` if the delete or the read failed.
fn values_after(nodes: &[&str], failing: &str, events: &[Event]) -> Option<Vec<String>> {
    let cluster = with_nodes(LeaderlessCluster::new(3, 2, 2), nodes);
    cluster.set_available("b", false);
    let _ = block_on(cluster.put("tea", Some("1"), &VersionVector::new(), time(0)));
    cluster.set_available("b", true);

    let mut is_deleted = false;
    for &event in events {
        match event {
            Event::Delete => {
                let record = block_on(cluster.get("tea")).ok()?;
                let deletion = block_on(cluster.put("tea", None, &record.seen, time(1)));
                is_deleted = deletion.is_ok() && !record.values.is_empty();
            }
            Event::Fail => cluster.set_available(failing, false),
            Event::Recover => cluster.set_available(failing, true),
            Event::Purge => {
                try_call(cluster.purge());
            }
            Event::DeliverHints => block_on(cluster.deliver_hints()),
        }
    }

    cluster.set_available("a", false);
    cluster.set_available("c", true);
    let record = block_on(cluster.get("tea")).ok()?;
    is_deleted.then_some(values_of(&record))
}

#[test]
fn what_was_deleted_does_not_come_back() {
    check_histories(Rule::NothingReturns);
    a_purge_waits_for_the_last_home_node();
    no_order_of_events_undoes_a_delete();
}

fn event_orders() -> Vec<Vec<Event>> {
    let mut orders = vec![vec![]];
    for _ in Event::ALL {
        let mut longer = Vec::new();
        for order in &orders {
            for event in Event::ALL {
                if !order.contains(&event) {
                    longer.push([&order[..], &[event]].concat());
                }
            }
        }
        orders = longer;
    }

    // Skip the pointless orders, in which the node returns before it fails or the delete comes
    // last.
    let at = |order: &[Event], event| order.iter().position(|&other| other == event);
    orders.retain(|order| {
        at(order, Event::Fail) < at(order, Event::Recover) && order.last() != Some(&Event::Delete)
    });
    orders
}

fn no_order_of_events_undoes_a_delete() {
    let mut deleted = 0;
    for order in &event_orders() {
        let with_stand_in = &["a", "b", "c", "d"][..];
        for (nodes, failing) in [
            (&with_stand_in[..3], "c"),
            (with_stand_in, "c"),
            (with_stand_in, "d"),
        ] {
            // The stand-in's failure matters only while it still holds the hint, so it must come
            // first.
            if failing == "d" && order[0] != Event::Fail {
                continue;
            }
            let Some(values) = values_after(nodes, failing, order) else {
                continue;
            };
            deleted += 1;

            let events: Vec<_> = order.iter().map(|event| event.describe(failing)).collect();
            let action = format!(
                "nodes {nodes:?}, n = 3, r = w = 2: put \"1\" while b does not answer, then {}; \
                 then `get` from b and c",
                events.join(", ")
            );
            let rule = "A value that was deleted must not come back, whichever old copies or hints \
                        arrive later. (1.3, 1.9)";
            check_eq(&action, values, vec![], rule);
        }
    }

    check(
        deleted > 0,
        &never_reached("the number of orders in which the value is deleted"),
        &deleted,
        "more than 0, because enough nodes answer for the delete to succeed (1.6)",
    );
}

#[test]
fn an_old_context_does_not_delete_what_was_written_after_a_purge() {
    let cluster = with_nodes(LeaderlessCluster::new(1, 1, 1), &["a"]);
    let put = |value, context: &VersionVector| {
        let _ = block_on(cluster.put("tea", value, context, time(0)));
    };
    let get = || block_on(cluster.get("tea")).unwrap_or_default();

    put(Some("1"), &VersionVector::new());
    let old = get().seen;
    put(None, &old);
    try_call(cluster.purge());
    put(Some("2"), &VersionVector::new());
    put(Some("3"), &old);

    let values = values_of(&get());
    let is_kept = values.iter().any(|value| value == "2");
    let action = "put \"1\", delete it, purge, put \"2\", then put \"3\" with the context of \
        \"1\": the values";
    let expected = "values that include \"2\", because the last client had not seen it, and a node \
        must never reuse a write number (1.3)";
    check(is_kept, action, &values, expected);
}

/// Each home node in turn misses the delete.
fn a_purge_waits_for_the_last_home_node() {
    let nodes = ["a", "b", "c", "d", "e"];
    for late in nodes {
        let cluster = with_nodes(LeaderlessCluster::new(5, 3, 3), &nodes);
        let get = || block_on(cluster.get("tea")).unwrap_or_default();
        let _ = block_on(cluster.put("tea", Some("1"), &get().seen, time(0)));
        cluster.set_available(late, false);
        let _ = block_on(cluster.put("tea", None, &get().seen, time(1)));
        cluster.set_available(late, true);
        try_call(cluster.purge());

        let action = format!(
            "home nodes a to e: {late} misses a delete and returns, then purge(): the values"
        );
        check_eq(
            &action,
            get().values,
            vec![],
            "A deleted value must not come back, so `purge` must keep the tombstone while any home \
             node still has the old value. (1.9)",
        );
    }
}
