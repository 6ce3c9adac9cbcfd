//! Criterion "handoff": stand-ins keep writes for home nodes that do not answer.

use testbed::{MANY, block_on, check, check_eq};

use super::clusters::{KEYS, Shape, Weights, calls, reference_side, submission_side};
use super::history::{Rule, check_histories};
use super::{keys, time};
use crate::{LeaderlessCluster, VersionVector};

fn shapes() -> Vec<Shape> {
    let shape = |is_sloppy, (n, r, w, nodes)| Shape {
        n,
        r,
        w,
        nodes,
        is_sloppy,
    };
    let sizes = [(3, 2, 2, 5), (3, 1, 3, 4), (2, 1, 2, 5), (3, 2, 2, 3)];
    let sloppy = sizes.map(|size| shape(true, size));
    sloppy
        .into_iter()
        .chain(sizes.map(|size| shape(false, size)))
        .collect()
}

#[test]
fn stand_ins_agree_with_the_reference_and_deliver_any_number_of_hints() {
    let cluster = cluster();
    cluster.set_available("c", false);
    for key in keys(1_100) {
        let _ = block_on(cluster.write(key, "1".to_owned()));
    }
    cluster.set_available("c", true);
    block_on(cluster.deliver_hints());
    let done = "c misses 1,100 writes and returns, then deliver_hints(): the number of hints at d";
    check_eq(
        done,
        cluster.inspect("d", |node| node.hints.len()),
        Some(0),
        "A stand-in must drop a hint once the target has merged it. (1.7, 1.10)",
    );

    let weights = Weights {
        deliver_hints: 5,
        ..Weights::default()
    };
    testbed::compare_sides!(
        "handoff",
        150,
        move || calls(shapes(), weights, &KEYS, 25),
        Cluster::default()
    );
}

/// A cluster whose home nodes are `a`, `b` and `c`.
fn cluster() -> LeaderlessCluster {
    let cluster = LeaderlessCluster::new(3, 2, 2).with_sloppy_quorum();
    for node in ["a", "b", "c", "d", "e"] {
        cluster.add_node(node);
    }
    cluster
}

/// The values of a key at a node.
fn values(cluster: &LeaderlessCluster, node: &str, key: &str) -> Vec<String> {
    let record = cluster.inspect(node, |node| node.record(key));
    let values = record.unwrap_or_default().values.into_iter();
    values.map(|value| value.value).collect()
}

#[test]
fn an_acknowledged_write_reaches_its_home_nodes() {
    // `away` is a bit set of the home nodes that miss the write, and `back` is the subset that
    // returns in time for the first delivery.
    for (away, back) in (1..8_u32).flat_map(|away| (0..8_u32).map(move |back| (away, back & away)))
    {
        let cluster = cluster();
        let home = ["a", "b", "c"].into_iter().enumerate();
        let names = |nodes: u32| -> Vec<&str> {
            let chosen = home.clone().filter(|(at, _)| nodes >> at & 1 == 1);
            chosen.map(|(_, node)| node).collect()
        };
        let set = |nodes: u32, available| {
            for node in names(nodes) {
                cluster.set_available(node, available);
            }
        };
        set(away, false);
        let written = block_on(cluster.put("tea", Some("1"), &VersionVector::new(), time(0)));
        if written.is_err() {
            continue;
        }
        set(back, true);
        block_on(cluster.deliver_hints());
        // Bring back the remaining nodes, whose hints must have survived the first delivery.
        set(away, true);
        block_on(cluster.deliver_hints());
        for (at, node) in home.clone() {
            let was_away = away >> at & 1 == 1;
            // Two stand-ins can keep hints for two nodes.
            if was_away && away.count_ones() <= 2 {
                let found = values(&cluster, node, "tea");
                let done = format!(
                    "home nodes a, b and c, stand-ins d and e: put \"1\" while {:?} do not answer, deliver_hints() \
                     while {:?} of them are back, then again with all of them: the values at {node}",
                    names(away),
                    names(back)
                );
                let rule = "[\"1\"], because a stand-in must keep a hint until its target has the write (1.7)";
                check(found == ["1"], &done, &found, rule);
            }
        }
    }
    each_of_several_hints_reaches_its_target();
    hints_outlast_a_long_absence(MANY, 1);
    hints_outlast_a_long_absence(10, MANY);
    check_histories(Rule::HintsAreKept);
}

fn hints_outlast_a_long_absence(count: usize, attempts: usize) {
    let (cluster, keys) = (cluster(), keys(count));
    let _ = block_on(cluster.put("tea", Some("1"), &VersionVector::new(), time(0)));
    let seen = block_on(cluster.get("tea")).unwrap_or_default().seen;
    cluster.set_available("c", false);
    let _ = block_on(cluster.put("tea", None, &seen, time(0)));
    for (key, day) in keys.iter().zip(0..) {
        let _ = block_on(cluster.put(key, Some(key), &VersionVector::new(), time(day * 86_400)));
    }
    for _ in 0..attempts {
        block_on(cluster.deliver_hints());
    }
    cluster.set_available("c", true);
    // Call it repeatedly, since delivering only some hints per call does not break this rule.
    for _ in 0..count {
        block_on(cluster.deliver_hints());
    }
    let done = format!(
        "c misses the delete of tea, {count} writes and {attempts} deliver_hints(), then gets its hints"
    );
    let rule = "A stand-in must keep a hint until its target has the write. (1.7)";
    check_eq(
        &format!("{done}: its tea"),
        values(&cluster, "c", "tea"),
        vec![],
        rule,
    );
    for key in keys {
        check_eq(
            &format!("{done}: its {key:?}"),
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
            for node in ["a", "b", "c"] {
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
        for node in ["a", "b", "c"] {
            cluster.set_available(node, true);
        }
        block_on(cluster.deliver_hints());
        for (node, (checked, value)) in ["a", "b", "c"]
            .into_iter()
            .flat_map(|node| [(node, ("tea", "1")), (node, (key, "2"))])
        {
            let found = values(&cluster, node, checked);
            let done = format!(
                "put tea \"1\" while only b of the home nodes answers, put {key} \"2\" while only c does, then \
                 deliver_hints() while all answer: the values of {checked} at {node}"
            );
            let rule = format!(
                "values that include {value:?}, because a stand-in must keep a hint until its target has the write (1.7)"
            );
            check(
                found.iter().any(|found| found == value),
                &done,
                &found,
                &rule,
            );
        }
    }
}

#[test]
fn a_read_can_miss_a_sloppy_write_until_its_hint_arrives() {
    let cluster = cluster();
    cluster.set_available("b", false);
    cluster.set_available("c", false);
    let written = block_on(cluster.write("tea".to_owned(), "1".to_owned()));
    let rule = "With a sloppy quorum, stand-ins that keep a hint count towards W. (1.7)";
    check_eq(
        "`write` with one home node and two stand-ins",
        written,
        Ok(()),
        rule,
    );
    cluster.set_available("a", false);
    cluster.set_available("b", true);
    cluster.set_available("c", true);
    let rule = "A read asks only home nodes. It misses a write that the answering home nodes have not received \
                yet, even if a stand-in has a hint for that write. (1.7)";
    check_eq(
        "a sloppy `write` that misses b and c, then `read` from b and c",
        block_on(cluster.read("tea")),
        None,
        rule,
    );
    let deliver = |stand_ins_answer| {
        cluster.set_available("d", stand_ins_answer);
        cluster.set_available("e", stand_ins_answer);
        block_on(cluster.deliver_hints());
    };
    deliver(false);
    check_eq(
        "a sloppy `write` that misses b and c, `deliver_hints` while no stand-in answers, then `read` from b and c",
        block_on(cluster.read("tea")),
        None,
        "A stand-in that does not answer cannot deliver its hints. (1.7)",
    );
    deliver(true);
    let read = block_on(cluster.read("tea"));
    let rule = "`deliver_hints` must bring the write to the home nodes that missed it, so that a read from them finds it. (1.7)";
    check_eq(
        "a sloppy `write` that misses b and c, `deliver_hints`, then `read` from b and c",
        read.as_deref(),
        Some("1"),
        rule,
    );
}
