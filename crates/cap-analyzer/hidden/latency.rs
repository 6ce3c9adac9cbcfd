//! Criterion "latency": what consistency costs without a failure.

use std::time::Duration;

use testbed::View;
use testbed::strategy::BoxedStrategy;

use super::calls::{Call, Client, delays, for_each_node, partitions, reads, rounds, writes};
use super::observed::{Observed, Outcome, State, records_of};
use super::reference::{
    CapClassification::{AP, CA, CP},
    ConsistencyLevel::{Causal, Eventual, Linearizable, Sequential, Session},
};
use super::systems::compare;

const LATENCY: &str = "the latency in ms";

const BEHAVIOR: &str = "`behavior()` starts with `PA` for an AP system, and with `PC` for a CP or \
    CA system. It ends with `EC` if R + W > N, and with `EL` if not. (1.7)";
const AP_WRITE: &str = "A write in an AP system takes no time, because it waits only for the \
    client's own node, which answers at once. (1.5, 1.7)";
const STRONG_WRITE: &str = "A write's latency is the sum of two rounds: asking a quorum for the \
    key's version, and storing the record on W nodes. Each round waits only for the fastest nodes \
    that it needs, and the client's own node takes no time. (1.4, 1.7)";
const LOCAL_READ: &str = "An `Eventual`, `Session` or `Causal` read takes no time if the client's \
    own node can answer it. (1.6, 1.7)";
const REMOTE_READ: &str = "If the record at the client's own node is too old for the client, a \
    `Session` or `Causal` read waits only for the nearest node whose record is new enough. (1.6, \
    1.7)";
const ONE_ROUND_READ: &str = "A strong read waits only for the fastest nodes that make up its \
    quorum, and the client's own node takes no time. When all nodes have the same record, there \
    is no write-back to wait for. (1.4, 1.7)";
const TWO_ROUND_READ: &str = "A strong read takes at most two rounds: one to ask a quorum, and \
    one to write the newest record back. Each round waits only for the fastest nodes that it \
    needs. (1.4, 1.7)";

#[test]
fn latencies_agree_with_the_reference() {
    compare("latency", 300, latency_calls, show);
}

#[test]
fn behavior_agrees_with_the_reference() {
    let calls = || rounds(&[CP, AP, CA], [(8, vec![Call::Behavior])], 2);
    compare("behavior", 200, calls, show);
}

fn latency_calls() -> BoxedStrategy<Vec<Call>> {
    let ada = &[Client::Ada];
    let levels = [Linearizable, Sequential, Causal, Session, Eventual];
    let kinds = [
        (2, partitions(Call::Cut, &Call::Reconnect)),
        (5, delays()),
        (3, for_each_node(Call::ClientAt)),
        (8, [writes(ada), reads(ada, &levels)].concat()),
    ];
    rounds(&[CP, AP, CA], kinds, 12)
}

fn show(step: &Observed<'_>, view: &mut View) {
    match step.outcome {
        Outcome::Done => {}
        Outcome::Text(behavior) => view.text("the result", behavior.clone(), BEHAVIOR),
        // Other criteria check whether the operation should have been refused.
        Outcome::Result(Err(_)) => view.open(LATENCY),
        Outcome::Result(Ok(result)) => match *step.call {
            Call::Read { key, level, .. } if level >= Sequential => {
                show_strong_read(step.before, key, result.latency, view);
            }
            Call::Read { key, .. } => show_weaker_read(step.before, key, result.latency, view),
            _ => show_write(step.before, result.latency, view),
        },
    }
}

fn show_write(state: &State, latency: Duration, view: &mut View) {
    let rule = match state.classification {
        AP => AP_WRITE,
        CP | CA => STRONG_WRITE,
    };
    if has_exact_latencies(state) {
        view.equal(LATENCY, in_ms(latency), rule);
    } else {
        view.at_most(LATENCY, in_ms(latency), rule);
    }
}

fn show_weaker_read(state: &State, key: &str, latency: Duration, view: &mut View) {
    let rule = if latency.is_zero() {
        LOCAL_READ
    } else {
        REMOTE_READ
    };
    if has_exact_latencies(state) && replicas_agree(state, key) {
        view.equal(LATENCY, in_ms(latency), rule);
    } else {
        view.at_most(LATENCY, in_ms(latency), rule);
    }
}

fn show_strong_read(state: &State, key: &str, latency: Duration, view: &mut View) {
    // If a read can find every write with fewer than W answers, correct solutions differ in whether
    // they write back.
    let (w, r) = state.quorums();
    let write_back_is_open = r.max(state.nodes + 1 - w) < w;

    if write_back_is_open || !has_exact_latencies(state) {
        view.open(LATENCY);
    } else if replicas_agree(state, key) {
        view.equal(LATENCY, in_ms(latency), ONE_ROUND_READ);
    } else {
        // The handout does not say which of several simultaneous answers count, or which nodes get
        // the write-back. So all latencies up to two rounds are shown as the same text.
        let limit = state.time_for(state.needed_to_read()) * 2;
        let shown = if latency <= limit {
            format!("at most {}", in_ms(limit))
        } else {
            in_ms(latency).to_string()
        };
        view.text(LATENCY, shown, TWO_ROUND_READ);
    }
}

/// Whether the handout settles how many nodes an operation waits for. It does not for an AP or CA
/// system with custom quorums.
fn has_exact_latencies(state: &State) -> bool {
    state.quorums.is_none() || state.classification == CP
}

/// Whether all nodes have the same version of `key`, or none has the key.
fn replicas_agree(state: &State, key: &str) -> bool {
    let records: Vec<_> = records_of(&state.replicas, key).collect();
    let Some(first) = records.first() else {
        return true;
    };
    records.len() == state.nodes as usize
        && records.iter().all(|record| record.version == first.version)
}

fn in_ms(duration: Duration) -> f64 {
    duration.as_secs_f64() * 1000.0
}
