//! Criterion "scatter-gather": queries of many partitions at once.

use std::collections::BTreeMap;
use std::fmt;
use std::future::{pending, ready};

use testbed::strategy::{BoxedStrategy, Strategy, edge, option, vec};
use testbed::{LONG, MANY, check_eq, check_items};
use tokio::time::{sleep, timeout};

use crate::ScatterGather;

/// A call of `scatter`, or of `scatter_until` if it has a deadline.
#[derive(Clone)]
struct Call {
    /// The partitions to ask, each with the milliseconds that it takes to answer, or `None` if it
    /// never does. If one is listed twice, its last delay counts.
    partitions: Vec<(u32, Option<u64>)>,
    /// When to stop waiting, in milliseconds.
    deadline: Option<u64>,
    /// Whether `gather` follows, so that the next call begins a new query.
    gather: bool,
}

impl fmt::Debug for Call {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let ids: Vec<u32> = self.partitions.iter().map(|&(id, _)| id).collect();
        let delays: BTreeMap<u32, Option<u64>> = self.partitions.iter().copied().collect();
        let answers = delays.iter().map(|(id, delay)| match delay {
            Some(delay) => format!("{id} answers after {delay} ms"),
            None => format!("{id} never answers"),
        });
        let answers = answers.collect::<Vec<_>>().join(", ");
        match self.deadline {
            Some(deadline) => write!(f, "scatter_until({ids:?}) with a deadline of {deadline} ms")?,
            None => write!(f, "scatter({ids:?})")?,
        }
        if !answers.is_empty() {
            write!(f, ", where {answers}")?;
        }
        if self.gather {
            write!(f, "; then gather() and a new query")?;
        }
        Ok(())
    }
}

testbed::sides!("scattering_side.rs");

fn calls() -> BoxedStrategy<Vec<Call>> {
    // Delays end in 0 and deadlines in 5, because the handout leaves a tie open.
    let delay = option::weighted(0.8, (0..10_u64).prop_map(|delay| delay * 10));
    let deadline = option::of((0..10_u64).prop_map(|deadline| deadline * 10 + 5));
    let partitions = vec(
        (edge::or(0..5_u32, vec![64, 1 << 16, u32::MAX]), delay),
        0..6,
    );
    let gather = testbed::strategy::bool::weighted(0.35);

    let call = (partitions, deadline, gather).prop_map(|(mut partitions, deadline, gather)| {
        // Without a deadline, a silent partition would block the call forever.
        if deadline.is_none() {
            for (_, delay) in &mut partitions {
                delay.get_or_insert(70);
            }
        }
        Call {
            partitions,
            deadline,
            gather,
        }
    });
    vec(call, 1..6)
}

#[test]
fn queries_agree_with_the_reference_ask_all_partitions_at_once_and_add_up() {
    testbed::compare_sides!("scatter-gather", 150, calls, Query::default());
    testbed::paused_runtime!().block_on(async {
        check_many_slow_partitions().await;
        check_calls_add_up().await;
    });
}

async fn check_many_slow_partitions() {
    let all: Vec<u32> = (0..MANY as u32).collect();
    let ask = |partition| async move {
        sleep(LONG).await;
        partition
    };

    let mut plain = ScatterGather::new();
    _ = timeout(LONG * 3 / 2, plain.scatter(&all, ask)).await;
    let mut limited = ScatterGather::new();
    limited.scatter_until(&all, ask, sleep(LONG * 3 / 2)).await;

    for (call, query) in [("scatter", plain), ("scatter_until", limited)] {
        let action = format!(
            "`gather` after `{call}` asked 4,200 slow partitions, and was given 1.5 times as long \
             as one answer takes"
        );
        let rule = "All partitions must be asked at the same time, not one after another. (1.8)";
        check_items(&action, &query.gather(), &all, rule);
    }
}

async fn check_calls_add_up() {
    let mut query = ScatterGather::new();
    query.scatter(&[1, 2], ready).await;
    query.scatter_until(&[2, 3], |_| pending(), ready(())).await;
    _ = timeout(LONG, query.scatter(&[1, 3], |_| pending())).await;
    check_eq(
        "1 and 2 answer at once; then 2 and 3 are asked with a deadline that has already passed, \
         and the caller cancels a call that asks 1 and 3: `missing` and `gather`",
        (query.missing(), query.gather()),
        (vec![3], vec![1, 2]),
        "A later call must not discard the answers of earlier calls. If a partition does not \
         answer the later call, its last answer is kept. (1.8)",
    );
}
