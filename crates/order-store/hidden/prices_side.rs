// Included once for the submission and once for the reference. `api` names the crate under test.

use std::panic::catch_unwind;

use testbed::{Side, View};
use tokio::time::{Duration, Instant, sleep};
use vector_clock::VectorClock;

use super::super::price_calls::{Reply, replies};
use super::{Pure, Update};
use api::{OrderError, PriceUpdate, QuorumCluster};

/// Quorums and updates without nodes.
pub struct Functions;

impl Side<Pure> for Functions {
    fn apply(&mut self, call: &Pure, view: &mut View) {
        match call {
            Pure::Write { quorums, answers } => write(*quorums, &replies(answers), view),
            Pure::Read { quorums, answers } => read(*quorums, &replies(answers), view),
            Pure::Resolve { updates, order } => {
                let all = history(updates);
                let listed = order.iter().map(|index| all[index % all.len()].clone());
                resolve(listed.collect(), view);
            }
        }
    }
}

fn write(quorums: (usize, usize, usize), replies: &[Reply], view: &mut View) {
    let Some(cluster) = new_cluster(quorums, view) else {
        return;
    };
    let nodes = replies.iter().map(async |reply| {
        sleep(Duration::from_millis(reply.delay_ms)).await;
        reply.succeeds
    });
    let (result, took) = timed(cluster.write(nodes.collect()));
    show(result, took, replies, view);
}

fn read(quorums: (usize, usize, usize), replies: &[Reply], view: &mut View) {
    let Some(cluster) = new_cluster(quorums, view) else {
        return;
    };
    let nodes = replies.iter().enumerate().map(async |(node, reply)| {
        sleep(Duration::from_millis(reply.delay_ms)).await;
        reply.succeeds.then_some(node)
    });
    let (result, took) = timed(cluster.read(nodes.collect()));
    let result = result.map(|mut nodes| {
        nodes.sort_unstable();
        nodes
    });
    show(result, took, replies, view);
}

fn resolve(listed: Vec<PriceUpdate>, view: &mut View) {
    let reversed = listed.iter().rev().cloned().collect();
    let resolved = PriceUpdate::resolve(listed);
    let mut prices: Vec<_> = resolved.iter().map(|update| update.price).collect();
    prices.sort_by(f64::total_cmp);
    // Whether an update that is listed twice remains twice is left open.
    prices.dedup();
    view.equal(
        "the list of prices that remain",
        prices,
        "`resolve` drops an update if the writer of another update had already seen it. It keeps \
         all remaining updates. (1.2)",
    );

    let is_same = PriceUpdate::resolve(reversed) == resolved;
    view.equal(
        "the result is the same for the reversed list",
        is_same,
        "The result of `resolve` must not depend on the order in which the updates are listed. \
         (1.2)",
    );

    let latest = PriceUpdate::latest(&resolved).map(|update| update.price);
    view.equal(
        "the price that `latest` picks from the remaining updates",
        latest,
        "`latest` returns the update with the greatest `written_at`. If several updates have that \
         time, it returns the one with the greatest `writer`. (1.2)",
    );
}

/// Calls `QuorumCluster::new`, and reports whether it panics.
fn new_cluster(
    (nodes, write, read): (usize, usize, usize),
    view: &mut View,
) -> Option<QuorumCluster> {
    const TEXT: &str = "W + R must be greater than N for consistency!";
    let made = catch_unwind(|| QuorumCluster::new(nodes, write, read));
    let result = made.as_ref().err().map_or("no panic".to_owned(), |panic| {
        let text = panic.downcast_ref::<String>().map(String::as_str);
        let text = text.or_else(|| panic.downcast_ref::<&str>().copied());
        let text = text.unwrap_or_default();
        // The message may add figures to the required text.
        let text = if text.contains(TEXT) { TEXT } else { text };
        format!("a panic with {text:?}")
    });
    let name = format!("the result of QuorumCluster::new({nodes}, {write}, {read})");
    view.text(
        name,
        result,
        "`QuorumCluster::new` must panic if `write_quorum + read_quorum` is not greater than \
         `node_count`, because a read could then miss a write. The message is \"W + R must be \
         greater than N for consistency!\" (1.2)",
    );
    made.ok()
}

fn timed<T>(work: impl Future<Output = T>) -> (T, Duration) {
    testbed::paused_runtime!().block_on(async {
        let start = Instant::now();
        (work.await, start.elapsed())
    })
}

fn show<T: std::fmt::Debug>(
    result: Result<T, OrderError>,
    took: Duration,
    replies: &[Reply],
    view: &mut View,
) {
    match result {
        Ok(value) => {
            let rule = "`write` and `read` succeed if a quorum of the nodes answers. (1.2)";
            view.text("the outcome", "Ok".to_owned(), rule);
            view.equal(
                "the result",
                Some(value),
                "As soon as a quorum has answered, `write` returns the number of confirmations so \
                 far, and `read` returns the answers so far. (1.2)",
            );
            view.equal(
                "the time that the call took",
                took,
                "`write` and `read` wait for all nodes at once, and return as soon as a quorum \
                 has answered, without waiting for the rest. (1.2)",
            );
        }
        Err(error) => show_error(&error, took, replies, view),
    }
}

fn show_error(error: &OrderError, took: Duration, replies: &[Reply], view: &mut View) {
    let (outcome, count) = match *error {
        OrderError::WriteQuorum(count, quorum) => (format!("WriteQuorum(_, {quorum})"), count),
        OrderError::ReadQuorum(count, quorum) => (format!("ReadQuorum(_, {quorum})"), count),
        _ => ("another error".to_owned(), 0),
    };
    let rule = if matches!(error, OrderError::WriteQuorum(..)) {
        "If too few nodes confirm, `write` returns `WriteQuorum`. The error's second number is the \
         size of the write quorum. (1.2)"
    } else {
        "If too few nodes answer, `read` returns `ReadQuorum`. The error's second number is the \
         size of the read quorum. (1.2)"
    };
    view.text("the outcome", outcome, rule);

    // A call may fail as soon as no quorum is possible, without counting the remaining replies.
    let is_pending = |reply: &Reply| took < Duration::from_millis(reply.delay_ms);
    if replies.iter().any(is_pending) {
        view.open("the number of nodes in the error");
    } else {
        view.equal(
            "the number of nodes in the error",
            count,
            "The first number in a quorum error is the number of nodes that answered. (1.2)",
        );
    }
}

/// Gives each update the vector clock and the version that follow from what its writer has seen.
fn history(updates: &[Update]) -> Vec<PriceUpdate> {
    let mut all: Vec<PriceUpdate> = Vec::new();
    for (index, update) in updates.iter().enumerate() {
        let writer = update.writer.to_owned();
        let mut seen = VectorClock::new();
        seen.tick(&writer);
        let mut version = 0;
        for (earlier, other) in all.iter().enumerate() {
            if update.has_seen(earlier, &updates[earlier]) {
                seen.merge(&other.seen, &writer);
                version = version.max(other.version);
            }
        }
        all.push(PriceUpdate {
            symbol: "BTC/USD".to_owned(),
            price: index as f64,
            version: version + 1,
            writer,
            written_at: update.written_at,
            seen,
        });
    }
    all
}
