//! Criterion "quorums": a read finds each acknowledged write, and repairs the nodes that lack it.

use std::ops::Range;
use std::panic::catch_unwind;

use testbed::{block_on, check, check_eq};

use super::clusters::{KEYS, NODES, Shape, Weights, calls, reference_side, submission_side};
use super::history::{Rule, check_histories};
use super::{subsets, time, try_sloppy, values_of, with_nodes};
use crate::{LeaderlessCluster, ReplicationError, VersionVector};

/// Yields a cluster of `n` nodes for every R and W whose quorums overlap.
fn strict(n: usize) -> impl Iterator<Item = Shape> {
    (1..=n).flat_map(move |r| (n + 1 - r..=n).map(move |w| Shape::strict(n, r, w, n)))
}

#[test]
fn clusters_agree_with_the_reference() {
    let shapes = || strict(3).chain(strict(1)).chain(strict(5)).collect();
    testbed::compare_sides!(
        "quorums",
        150,
        move || calls(shapes(), Weights::default(), &KEYS, 25),
        Cluster::default()
    );
}

/// Of the first `n` nodes, lets only those in `answering` answer.
fn only(cluster: &LeaderlessCluster, n: usize, answering: &[&str]) {
    for node in &NODES[..n] {
        cluster.set_available(node, answering.contains(node));
    }
}

/// Returns the values of the key `tea`, or `None` if the read fails.
fn get_values(cluster: &LeaderlessCluster) -> Option<Vec<String>> {
    let record = block_on(cluster.get("tea")).ok()?;
    Some(values_of(&record))
}

#[test]
fn a_read_finds_each_acknowledged_write_and_none_goes_back() {
    check_histories(Rule::ReadsFindWrites);
    a_large_cluster_repairs_what_it_reads();
    a_sloppy_write_needs_w_nodes();
    for shape in strict(3).chain(strict(4)) {
        reads_meet_writes(shape);
    }
}

#[test]
fn a_cluster_loses_no_value_that_no_writer_had_seen() {
    check_histories(Rule::NothingIsLost);
}

/// Tries the combinations of nodes that get a write, and nodes that answer the next read.
fn reads_meet_writes(shape: Shape) {
    let sets = subsets(&NODES[..shape.n]);
    for writers in sets.iter().filter(|set| !set.is_empty()) {
        // To save time, larger clusters get only the writes that just reach their quorum.
        if shape.n > 3 && writers.len() != shape.w {
            continue;
        }
        for readers in sets.iter().filter(|set| set.len() >= shape.r.max(shape.w)) {
            read_twice(shape, Some("new"), writers, readers);
            read_twice(shape, None, writers, readers);
        }
    }
}

fn a_sloppy_write_needs_w_nodes() {
    for w in [2, 3] {
        let cluster = with_nodes(try_sloppy(w), &NODES);
        for answering in subsets(&NODES).iter().filter(|set| set.len() < w) {
            only(&cluster, NODES.len(), answering);
            let written = block_on(cluster.put("tea", Some("1"), &VersionVector::new(), time(0)));
            let action = format!(
                "a sloppy quorum with n = 3, w = {w} and the nodes {NODES:?}: `put` while only \
                 [{}] answer",
                answering.join(", ")
            );
            let rule = "an error, because a write succeeds only if W nodes have stored either the \
                        write itself or a hint for it (1.6, 1.7)";
            check(written.is_err(), &action, &written, rule);
        }
    }
}

/// The cluster has more than 64 nodes, and the value more than 64 KiB.
fn a_large_cluster_repairs_what_it_reads() {
    let cluster = LeaderlessCluster::new(71, 36, 36);
    for node in 0..71 {
        cluster.add_node(&node.to_string());
    }
    let only = |nodes: Range<u32>| {
        for node in 0..71 {
            cluster.set_available(&node.to_string(), nodes.contains(&node));
        }
    };
    let read = |nodes| {
        only(nodes);
        get_values(&cluster)?.iter().map(String::len).max()
    };
    let put = |value| block_on(cluster.put("tea", Some(value), &VersionVector::new(), time(0)));

    let long = "é".repeat(40_000);
    let longer = "é".repeat(40_001);
    let _ = put("old");
    only(70..71);
    let _ = put(&long);
    let first = read(35..71);
    let second = read(0..36);
    let action = "n = 71, r = w = 36: a write reaches node 70, `get` from 35 to 70, then from 0 \
        to 35: the longest value's length";
    check_eq(
        action,
        second,
        first,
        "Once W home nodes have answered a read, no later read may return an older value than that \
         read did. (1.6)",
    );

    if put(&longer).is_ok() {
        let action = "n = 71, r = w = 36: `put` at nodes 0 to 35, `get` from 35 to 70: the \
            longest value's length";
        check_eq(
            action,
            read(35..71),
            Some(longer.len()),
            "A read must find every acknowledged write, unless it finds a later write that \
             replaced it. (1.6)",
        );
    }
}

/// Replaces the value "old" at the nodes in `writers`, and reads from those in `readers`. If that
/// read finds the write, so must a later read from any `r` nodes.
fn read_twice(shape: Shape, value: Option<&str>, writers: &[&str], readers: &[&str]) {
    let Shape { n, r, w, .. } = shape;
    let cluster = with_nodes(LeaderlessCluster::new(n, r, w), &NODES);
    let old = block_on(cluster.put("tea", Some("old"), &VersionVector::new(), time(0)));
    let context = block_on(cluster.get("tea")).unwrap_or_default().seen;
    only(&cluster, n, writers);
    let written = block_on(cluster.put("tea", value, &context, time(1)));

    only(&cluster, n, readers);
    let Some(first) = get_values(&cluster) else {
        return;
    };
    let shows_write = |values: &[String]| match value {
        Some(new) => values.iter().any(|value| value == new),
        None => values.iter().all(|value| value != "old"),
    };
    let expected = value.as_slice();
    let read = format!(
        "n = {n}, r = {r}, w = {w}: put \"old\" at all nodes ({old:?}), put {value:?} at {} \
         ({written:?}), then `get` from {}",
        writers.join(", "),
        readers.join(", ")
    );
    let rule = format!("{expected:?}, because a read must find every acknowledged write (1.6)");
    check(
        shows_write(&first) || written.is_err(),
        &read,
        &first,
        &rule,
    );
    if !shows_write(&first) {
        return;
    }

    let rule = format!(
        "{expected:?}, because the first read must store its result at W home nodes, so that no \
         later read returns anything older (1.6)"
    );
    for last in subsets(&NODES[..n]).iter().filter(|set| set.len() == r) {
        only(&cluster, n, last);
        if let Some(second) = get_values(&cluster) {
            let read = format!("{read} ({expected:?}), then `get` from {}", last.join(", "));
            check(shows_write(&second), &read, &second, &rule);
        }
    }
}

#[test]
fn quorums_that_do_not_overlap_are_refused() {
    for (n, r, w) in [
        (3, 1, 2),
        (3, 2, 1),
        (4, 2, 2),
        (3, 0, 3),
        (3, 0, 4),
        (3, 4, 1),
        (3, 1, 4),
        (3, 4, 0),
        (0, 0, 0),
    ] {
        let returns = catch_unwind(|| LeaderlessCluster::new(n, r, w)).is_ok();
        let action = format!("whether `LeaderlessCluster::new({n}, {r}, {w})` returns");
        check_eq(
            &action,
            returns,
            false,
            "`new` must panic unless R + W > N, and both R and W are between 1 and N. (1.6)",
        );
    }

    // A valid configuration is accepted, even before it has any nodes.
    let cluster = LeaderlessCluster::new(3, 2, 2);
    let written = block_on(cluster.write("tea".to_owned(), "1".to_owned()));
    let refused = Err(ReplicationError::QuorumNotReached);
    check_eq(
        "`write` without nodes",
        written,
        refused,
        "A write must fail with `QuorumNotReached` if fewer than W nodes answer. (1.6)",
    );
}
