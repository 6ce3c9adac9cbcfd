//! Criterion "handoff": stand-ins keep writes for home nodes that do not answer.

use testbed::{MANY, block_on, check, check_eq, no_progress};

use super::clusters::{Shape, Weights, basic_calls, reference_side, submission_side};
use super::history::{Rule, check_histories};
use super::{MISSED_WRITES, keys, subsets, time, try_sloppy, values_of, with_nodes};
use crate::{LeaderlessCluster, VersionVector};

const HOME_NODES: [&str; 3] = ["a", "b", "c"];
const STAND_INS: [&str; 2] = ["d", "e"];

const KEEP_HINTS: &str = "a stand-in must keep a hint until its target has the write (1.7)";

fn shapes() -> Vec<Shape> {
    let strict = [
        Shape::strict(3, 2, 2, 5),
        Shape::strict(3, 1, 3, 4),
        Shape::strict(2, 1, 2, 5),
        Shape::strict(3, 2, 2, 3),
    ];
    [strict.map(Shape::sloppy), strict].concat()
}

#[test]
fn stand_ins_agree_with_the_reference_and_deliver_any_number_of_hints() {
    one_call_delivers_many_hints();

    let weights = Weights {
        deliver_hints: 5,
        ..Weights::default()
    };
    testbed::compare_sides!(
        "handoff",
        150,
        move || basic_calls(shapes(), weights, 25),
        Cluster::default()
    );
}

fn one_call_delivers_many_hints() {
    let cluster = cluster();
    cluster.set_available("c", false);
    for key in keys(MANY) {
        let _ = block_on(cluster.put(&key, Some("1"), &VersionVector::new(), time(0)));
    }
    cluster.set_available("c", true);
    block_on(cluster.deliver_hints());

    let action =
        "c misses 4,200 writes and returns, then deliver_hints(): the number of hints at d";
    check_eq(
        action,
        cluster.inspect("d", |node| node.hints.len()),
        Some(0),
        "A stand-in must drop a hint once the target has merged it. (1.7, 1.10)",
    );
}

/// Creates a sloppy cluster with W = 3. It acknowledges a write only if each home node has either
/// the write or a hint.
fn cluster() -> LeaderlessCluster {
    with_nodes(try_sloppy(3), &[&HOME_NODES[..], &STAND_INS].concat())
}

/// Calls `deliver_hints` for as long as the stand-ins get rid of hints.
fn deliver_all(cluster: &LeaderlessCluster) {
    let count = || STAND_INS.map(|id| cluster.inspect(id, |node| node.hints.len()));
    loop {
        let before = count();
        block_on(cluster.deliver_hints());
        if count() >= before {
            return;
        }
    }
}

fn set_available(cluster: &LeaderlessCluster, nodes: &[&str], available: bool) {
    for node in nodes {
        cluster.set_available(node, available);
    }
}

/// The values of a key at a node.
fn values(cluster: &LeaderlessCluster, node: &str, key: &str) -> Vec<String> {
    let record = cluster.inspect(node, |node| node.record(key));
    values_of(&record.unwrap_or_default())
}

#[test]
fn an_acknowledged_write_reaches_its_home_nodes() {
    for away in subsets(&HOME_NODES) {
        if (1..=STAND_INS.len()).contains(&away.len()) {
            for back in subsets(&away) {
                hints_survive_a_partial_delivery(&away, &back);
            }
        }
    }
    each_of_several_hints_reaches_its_target();
    hints_outlast_a_long_absence(MISSED_WRITES, 1);
    hints_outlast_a_long_absence(10, MANY);
    check_histories(Rule::HintsAreKept);
}

#[test]
fn a_home_node_that_returns_gets_the_write_that_it_missed() {
    for returning in HOME_NODES {
        hints_reach_a_returning_node(returning, None);
        for absent in HOME_NODES.into_iter().filter(|node| *node != returning) {
            hints_reach_a_returning_node(returning, Some(absent));
        }
    }
}

/// The node `returning` misses a write. The stand-in also has an older hint for the node `absent`,
/// which does not answer during any delivery.
fn hints_reach_a_returning_node(returning: &str, absent: Option<&str>) {
    let strict = LeaderlessCluster::new(3, 2, 2);
    for (cluster, quorum) in [(strict, "strict"), (try_sloppy(2), "sloppy")] {
        let cluster = with_nodes(cluster, &[&HOME_NODES[..], &STAND_INS].concat());
        let put_without = |node, key| {
            cluster.set_available(node, false);
            let _ = block_on(cluster.put(key, Some("1"), &VersionVector::new(), time(0)));
            cluster.set_available(node, true);
        };
        if let Some(absent) = absent {
            put_without(absent, "milk");
        }
        put_without(returning, "tea");

        set_available(&cluster, absent.as_slice(), false);
        cluster.set_available(returning, false);
        block_on(cluster.deliver_hints());
        cluster.set_available(returning, true);
        for _ in 0..100 {
            block_on(cluster.deliver_hints());
        }

        let meanwhile = absent.map_or(String::new(), |absent| {
            format!(" Node {absent} has missed an earlier write, and answers none of these calls.")
        });
        let action = format!(
            "a {quorum} quorum with the home nodes a, b and c, and the stand-ins d and e: put \
             \"1\" and deliver_hints() while {returning} does not answer, then 100 more calls \
             while it does.{meanwhile} The values at {returning}"
        );
        check_eq(
            &no_progress(action),
            values(&cluster, returning, "tea"),
            vec!["1".to_owned()],
            "A stand-in keeps a hint for a home node that misses a write, and `deliver_hints` \
             brings it to that node once both answer. (1.7)",
        );
    }
}

/// The nodes in `away` miss a write, and only those in `back` return in time for the first
/// delivery.
fn hints_survive_a_partial_delivery(away: &[&str], back: &[&str]) {
    let cluster = cluster();
    set_available(&cluster, away, false);
    let written = block_on(cluster.put("tea", Some("1"), &VersionVector::new(), time(0)));
    if written.is_err() {
        return;
    }

    set_available(&cluster, back, true);
    block_on(cluster.deliver_hints());
    set_available(&cluster, away, true);
    deliver_all(&cluster);

    for node in away {
        let found = values(&cluster, node, "tea");
        let action = format!(
            "home nodes a, b and c, stand-ins d and e: put \"1\" while {away:?} do not answer, \
             deliver_hints() while {back:?} of them are back, then again with all of them: the \
             values at {node}"
        );
        let expected = format!("[\"1\"], because {KEEP_HINTS}");
        check(found == ["1"], &action, &found, &expected);
    }
}

/// Node c misses a delete, one write a day for `count` days, and `attempts` deliveries.
fn hints_outlast_a_long_absence(count: usize, attempts: usize) {
    let cluster = cluster();
    let _ = block_on(cluster.put("tea", Some("1"), &VersionVector::new(), time(0)));
    let seen = block_on(cluster.get("tea")).unwrap_or_default().seen;

    cluster.set_available("c", false);
    let is_deleted = block_on(cluster.put("tea", None, &seen, time(0))).is_ok();
    let mut acknowledged = Vec::new();
    for (key, day) in keys(count).into_iter().zip(0..) {
        let now = time(day * 86_400);
        if block_on(cluster.put(&key, Some(&key), &VersionVector::new(), now)).is_ok() {
            acknowledged.push(key);
        }
    }
    for _ in 0..attempts {
        block_on(cluster.deliver_hints());
    }

    cluster.set_available("c", true);
    deliver_all(&cluster);

    let action = format!(
        "c misses the delete of tea, {count} writes and {attempts} deliver_hints(), then gets its \
         hints"
    );
    let rule = "A stand-in must keep a hint until its target has the write. (1.7)";
    if is_deleted {
        let found = values(&cluster, "c", "tea");
        check_eq(&format!("{action}: its tea"), found, vec![], rule);
    }
    for key in acknowledged {
        check_eq(
            &format!("{action}: its {key:?}"),
            values(&cluster, "c", &key),
            vec![key],
            rule,
        );
    }
}

/// Checks that no hint replaces another one.
fn each_of_several_hints_reaches_its_target() {
    for key in ["tea", "milk"] {
        let cluster = cluster();
        let put = |key, value, answering| {
            for node in HOME_NODES {
                cluster.set_available(node, node == answering);
            }
            block_on(cluster.put(key, Some(value), &VersionVector::new(), time(0)))
        };

        // Neither node has heard of the other's write. The stand-in `d` has two hints for `a`, and
        // `e` has one for `c` and one for `b`.
        let written = [put("tea", "1", "b"), put(key, "2", "c")];
        if written != [Ok(()); 2] {
            continue;
        }
        set_available(&cluster, &HOME_NODES, true);
        deliver_all(&cluster);

        for node in HOME_NODES {
            for (checked, value) in [("tea", "1"), (key, "2")] {
                let found = values(&cluster, node, checked);
                let action = format!(
                    "put tea \"1\" while only b of the home nodes answers, put {key} \"2\" while \
                     only c does, then deliver_hints() while all answer: the values of {checked} \
                     at {node}"
                );
                let expected = format!("values that include {value:?}, because {KEEP_HINTS}");
                check(
                    found.contains(&value.to_owned()),
                    &action,
                    &found,
                    &expected,
                );
            }
        }
    }
}

#[test]
fn a_read_can_miss_a_sloppy_write_until_its_hint_arrives() {
    let cluster = cluster();
    set_available(&cluster, &["b", "c"], false);
    let written = block_on(cluster.write("tea".to_owned(), "1".to_owned()));
    let rule = "With a sloppy quorum, stand-ins that keep a hint count towards W. (1.7)";
    check_eq(
        "`write` with one home node and two stand-ins",
        written,
        Ok(()),
        rule,
    );

    cluster.set_available("a", false);
    set_available(&cluster, &["b", "c"], true);
    let rule = "A read asks only home nodes. It misses a write that the answering home nodes have \
                not received yet, even if a stand-in has a hint for that write. (1.7)";
    check_eq(
        "a sloppy `write` that misses b and c, then `read` from b and c",
        block_on(cluster.read("tea")),
        None,
        rule,
    );

    set_available(&cluster, &STAND_INS, false);
    block_on(cluster.deliver_hints());
    check_eq(
        "a sloppy `write` that misses b and c, `deliver_hints` while no stand-in answers, then \
         `read` from b and c",
        block_on(cluster.read("tea")),
        None,
        "A stand-in that does not answer cannot deliver its hints. (1.7)",
    );

    set_available(&cluster, &STAND_INS, true);
    block_on(cluster.deliver_hints());
    let read = block_on(cluster.read("tea"));
    let rule = "`deliver_hints` must bring the write to the home nodes that missed it, so that a \
                read from them finds it. (1.7)";
    check_eq(
        "a sloppy `write` that misses b and c, `deliver_hints`, then `read` from b and c",
        read.as_deref(),
        Some("1"),
        rule,
    );
}
