//! Criterion "quorums": a read finds each acknowledged write, and repairs the nodes that lack it.

use std::panic::catch_unwind;

use testbed::{block_on, check, check_eq};

use super::clusters::{KEYS, NODES, Shape, Weights, calls, reference_side, submission_side};
use super::history::{Rule, check_histories};
use super::time;
use crate::{LeaderlessCluster, ReplicationError, VersionVector};

/// Yields every pair (R, W) whose quorums overlap in a cluster of `n` nodes.
fn quorums(n: usize) -> impl Iterator<Item = (usize, usize)> {
    (1..=n).flat_map(move |r| (n + 1 - r..=n).map(move |w| (r, w)))
}

fn strict(n: usize) -> impl Iterator<Item = Shape> {
    quorums(n).map(move |(r, w)| Shape {
        n,
        r,
        w,
        nodes: n,
        is_sloppy: false,
    })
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

/// A cluster whose first `n` nodes are the home nodes.
fn cluster(n: usize, r: usize, w: usize) -> LeaderlessCluster {
    let cluster = LeaderlessCluster::new(n, r, w);
    for node in NODES {
        cluster.add_node(node);
    }
    cluster
}

/// Makes only the stand-ins and the home nodes in the bit set `answering` available.
fn only(cluster: &LeaderlessCluster, n: usize, answering: u32) {
    for (at, node) in NODES.iter().enumerate() {
        cluster.set_available(node, at >= n || answering >> at & 1 == 1);
    }
}

fn names(answering: u32) -> String {
    let nodes = NODES.iter().enumerate();
    let answering = nodes.filter(|(at, _)| answering >> at & 1 == 1);
    let names: Vec<_> = answering.map(|(_, name)| *name).collect();
    names.join(", ")
}

/// Reads the key `tea`, and returns its values and context, or `None` if the read fails.
fn values(cluster: &LeaderlessCluster) -> Option<(Vec<String>, VersionVector)> {
    let record = block_on(cluster.get("tea")).ok()?;
    let values = record.values.into_iter().map(|value| value.value);
    Some((values.collect(), record.seen))
}

#[test]
fn a_read_finds_each_acknowledged_write_and_none_goes_back() {
    check_histories(Rule::ReadsFindWrites);
    a_large_cluster_repairs_what_it_reads();
    a_sloppy_write_needs_w_nodes();
    for (n, r, w) in [3, 4]
        .into_iter()
        .flat_map(|n| quorums(n).map(move |(r, w)| (n, r, w)))
    {
        let sets = 1..1_u32 << n;
        // `writer` is a bit set of the nodes that get the new value, and `reader` of those that
        // answer the first read.
        let writers = sets
            .clone()
            .filter(|set| n == 3 || set.count_ones() as usize == w);
        for writer in writers {
            for reader in sets
                .clone()
                .filter(|set| set.count_ones() as usize >= r.max(w))
            {
                for value in [Some("new"), None] {
                    read_twice((n, r, w), value, writer, reader);
                }
            }
        }
    }
}

fn a_sloppy_write_needs_w_nodes() {
    for w in [2, 3] {
        let cluster = LeaderlessCluster::new(3, 2, w).with_sloppy_quorum();
        NODES.iter().for_each(|node| cluster.add_node(node));
        for answering in (0..1_u32 << NODES.len()).filter(|set| (set.count_ones() as usize) < w) {
            only(&cluster, NODES.len(), answering);
            let written = block_on(cluster.put("tea", Some("1"), &VersionVector::new(), time(0)));
            let done = format!(
                "a sloppy quorum with n = 3, w = {w} and the nodes {NODES:?}: `put` while only [{}] answer",
                names(answering)
            );
            let rule = "an error, because a write succeeds only if W nodes have stored either the write itself \
                        or a hint for it (1.6, 1.7)";
            check(written.is_err(), &done, &written, rule);
        }
    }
}

fn a_large_cluster_repairs_what_it_reads() {
    let cluster = LeaderlessCluster::new(71, 36, 36);
    (0..71).for_each(|node| cluster.add_node(&node.to_string()));
    let only = |nodes: std::ops::Range<u32>| {
        (0..71).for_each(|node| cluster.set_available(&node.to_string(), nodes.contains(&node)))
    };
    let long = "é".repeat(40_000);
    let _ = block_on(cluster.write("tea".to_owned(), "old".to_owned()));
    only(70..71);
    let _ = block_on(cluster.write("tea".to_owned(), long.clone()));
    let read = |nodes| {
        only(nodes);
        block_on(cluster.read("tea")).map(|value| value.len())
    };
    let first = read(35..71);
    let done = "n = 71, r = w = 36: a write reaches node 70, `read` from 35 to 70, then from 0 to 35: the value's length";
    check_eq(
        done,
        read(0..36),
        first,
        "Once W home nodes have answered a read, no later read may return an older value than that read did. (1.6)",
    );
    if block_on(cluster.write("tea".to_owned(), long)).is_ok() {
        let done = "n = 71, r = w = 36: `write` at nodes 0 to 35, `read` from 35 to 70: the value's length";
        check_eq(
            done,
            read(35..71),
            Some(80_000),
            "A read must find every acknowledged write, unless it finds a later write that replaced it. (1.6)",
        );
    }
}

/// Replaces the value "old" at the nodes in `writer`, and reads from those in `reader`. If that
/// read finds the write, so must a later read from any `r` nodes.
fn read_twice((n, r, w): (usize, usize, usize), value: Option<&str>, writer: u32, reader: u32) {
    let cluster = cluster(n, r, w);
    let old = block_on(cluster.put("tea", Some("old"), &VersionVector::new(), time(0)));
    let context = values(&cluster).unwrap_or_default().1;
    only(&cluster, n, writer);
    let written = block_on(cluster.put("tea", value, &context, time(1)));
    only(&cluster, n, reader);
    let Some((first, _)) = values(&cluster) else {
        return;
    };
    let finds_it = |values: &[String]| match value {
        Some(new) => values.iter().any(|value| value == new),
        None => values.iter().all(|value| value != "old"),
    };
    let expected = Vec::from_iter(value);
    let read = format!(
        "n = {n}, r = {r}, w = {w}: put \"old\" at all nodes ({old:?}), put {value:?} at {} ({written:?}), then `get` from {}",
        names(writer),
        names(reader)
    );
    let rule = format!("{expected:?}, because a read must find every acknowledged write (1.6)");
    check(finds_it(&first) || written.is_err(), &read, &first, &rule);
    if !finds_it(&first) {
        return;
    }
    let rule = format!(
        "{expected:?}, because the first read must store its result at W home nodes, so that no later read \
         returns anything older (1.6)"
    );
    for last in (1..1_u32 << n).filter(|set| set.count_ones() as usize == r) {
        only(&cluster, n, last);
        let Some((second, _)) = values(&cluster) else {
            continue;
        };
        if !finds_it(&second) {
            let read = format!("{read} ({expected:?}), then `get` from {}", names(last));
            check(false, &read, &second, &rule);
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
        let made = catch_unwind(|| LeaderlessCluster::new(n, r, w)).is_ok();
        let action = format!("whether `LeaderlessCluster::new({n}, {r}, {w})` returns");
        check_eq(
            &action,
            made,
            false,
            "`new` must panic unless R + W > N, and both R and W are between 1 and N. (1.6)",
        );
    }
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
