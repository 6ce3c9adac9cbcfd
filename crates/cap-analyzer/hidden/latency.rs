//! Criterion "latency": what consistency costs without a failure.

use testbed::View;
use testbed::strategy::BoxedStrategy;

use super::calls::{Call, Client, delays, for_each_node, partitions, reads, rounds, writes};
use super::reference::{
    CapClassification::{AP, CA, CP},
    ConsistencyLevel::{Causal, Eventual, Linearizable, Sequential, Session},
};
use super::systems::{Made, Outcome, compare};

fn latency_calls() -> BoxedStrategy<Vec<Call>> {
    let ada = &[Client::Ada];
    let levels = [Linearizable, Sequential, Causal, Session, Eventual];
    let kinds = [
        (2, partitions(Call::Cut, &Call::Reconnect)),
        (5, delays()),
        (3, for_each_node(Call::ClientAt)),
        (8, [writes(ada), reads(ada, &levels)].concat()),
        (1, vec![Call::Behavior]),
    ];
    rounds(&[CP, AP, CA], kinds, 12)
}

fn show(made: &Made<'_>, view: &mut View) {
    if let Outcome::Text(behavior) = made.outcome {
        let rule = "`behavior()` starts with `PA` for an AP system, and with `PC` for a CP or CA system. It ends \
                    with `EC` if R + W > N, and with `EL` if not. (1.7)";
        view.equal("the result", format_args!("{behavior}"), rule);
    }
    let Outcome::Result(result) = made.outcome else {
        return;
    };
    let (name, before) = ("the latency in ms", made.before);
    let (Ok(found), Call::Write { key, .. } | Call::Read { key, .. }) = (result, made.call) else {
        // Other criteria check whether the operation should have been refused.
        view.open(name);
        return;
    };
    let (w, r) = before.quorums();
    let is_usual = before.quorums.is_none() || before.classification == CP;
    let is_strong_read = matches!(made.call, Call::Read { level, .. } if *level >= Sequential);
    if is_strong_read && (!is_usual || r.max(before.nodes + 1 - w) < w) {
        // If a read needs fewer than W answers, correct solutions differ in whether they write
        // back.
        view.open(name);
        return;
    }
    let copies = before.replicas.iter().filter(|(_, of, _)| of == key);
    let mut versions: Vec<_> = copies.map(|(_, _, record)| record.version).collect();
    let is_everywhere = versions.len() == before.nodes as usize;
    versions.dedup();
    let is_synchronised = versions.is_empty() || is_everywhere && versions.len() == 1;
    let is_write = matches!(made.call, Call::Write { .. });
    let milliseconds = found.latency.as_secs_f64() * 1000.0;
    let rule = if is_strong_read && is_synchronised {
        "A strong read waits only for the fastest nodes that make up its quorum, and the client's own node takes no \
         time. When all nodes have the same record, there is no write-back to wait for. (1.4, 1.7)"
    } else if is_strong_read {
        "A strong read takes at most two rounds: one to ask a quorum, and one to write the newest record back. Each \
         round waits only for the fastest nodes that it needs. (1.4, 1.7)"
    } else if !is_write && found.latency.is_zero() {
        "An `Eventual`, `Session` or `Causal` read takes no time if the client's own node can answer it. (1.6, 1.7)"
    } else if !is_write {
        "If the record at the client's own node is too old for the client, a `Session` or `Causal` read waits only \
         for the nearest node whose record is new enough. (1.6, 1.7)"
    } else if before.classification == AP {
        "A write in an AP system takes no time, because it waits only for the client's own node, which answers \
         at once. (1.5, 1.7)"
    } else {
        "A write's latency is the sum of two rounds: asking a quorum for the key's version, and storing the \
         record on W nodes. Each round waits only for the fastest nodes that it needs, and the client's own node \
         takes no time. (1.4, 1.7)"
    };
    if is_usual && (is_write || is_synchronised) {
        view.equal(name, milliseconds, rule);
    } else if is_strong_read {
        // The handout does not say which of several simultaneous answers count, or which nodes get
        // the write-back, so check only an upper bound.
        let needed = match before.classification {
            CP => r.max(before.nodes + 1 - w),
            AP | CA => before.nodes,
        };
        let limit = before.time_for(needed) * 2;
        let shown = match found.latency <= limit {
            true => format!("at most {}", limit.as_secs_f64() * 1000.0),
            false => milliseconds.to_string(),
        };
        view.text(name, shown, rule);
    } else {
        view.at_most(name, milliseconds, rule);
    }
}

#[test]
fn latencies_agree_with_the_reference() {
    compare("latency", 300, latency_calls, show);
}
