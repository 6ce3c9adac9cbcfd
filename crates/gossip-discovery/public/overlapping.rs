//! Calls that overlap or are dropped. Each test holds a lock, so that a call has to wait at a known
//! point.

use std::pin::pin;

use tokio::task::yield_now;

use super::AVERAGING;
use super::members::start_member;
use crate::{AggregateGossip, GossipMode};

/// Gives a call 1,000 turns to run, and returns whether it has finished.
async fn finishes(call: impl Future) -> bool {
    let turns = async {
        for _ in 0..1_000 {
            yield_now().await;
        }
    };
    tokio::select! {
        biased;
        _ = call => true,
        () = turns => false,
    }
}

/// Lets the calls queue up behind `guard`, releases it, and returns whether they finish.
async fn finishes_after_release<Guard>(calls: impl Future, guard: Guard) -> bool {
    let mut calls = pin!(calls);
    if finishes(&mut calls).await {
        return true;
    }
    drop(guard);
    finishes(calls).await
}

fn two_nodes() -> [AggregateGossip; 2] {
    [("a", 10.0), ("b", 20.0)].map(|(id, load)| AggregateGossip::new(id.into(), load))
}

/// Section 1.6, hint 2.
#[test_kit::test]
async fn a_dropped_exchange_keeps_the_sum() {
    let _turn = AVERAGING.lock().await;
    let nodes = two_nodes();
    let [a, b] = &nodes;
    for busy in &nodes {
        let reader = busy.estimate.read().await;
        finishes(a.exchange(b)).await;
        drop(reader);

        let estimates = nodes.each_ref().map(|node| {
            *node
                .estimate
                .try_read()
                .expect("a dropped exchange should hold no lock")
        });
        assert_eq!(
            estimates[0] + estimates[1],
            30.0,
            "a dropped exchange should change both of the estimates 10 and 20, or neither; got \
             {estimates:?}"
        );
    }
}

/// Section 1.5, hint 3.
#[test_kit::test]
async fn two_nodes_may_average_with_each_other_at_once() {
    let _turn = AVERAGING.lock().await;
    let [a, b] = two_nodes();
    let reader = a.estimate.read().await;
    let both = async { tokio::join!(a.exchange(&b), b.exchange(&a)) };

    let finished = finishes_after_release(both, reader).await;
    assert!(
        finished,
        "`a.exchange(b)` and `b.exchange(a)` wait for each other: do both take the locks in the \
         same order?"
    );

    assert!(
        finishes(a.exchange(&a)).await,
        "`a.exchange(a)` should return: does it wait for a lock that it holds?"
    );
}

/// Section 1.5, hint 3.
#[test_kit::test]
async fn two_nodes_may_compare_with_each_other_at_once() {
    let [a, b] = ["a", "b"].map(|id| start_member(id, GossipMode::Push));
    let writers = (a.members.write().await, b.members.write().await);
    let all = async {
        tokio::join!(
            a.check_convergence(&b),
            b.check_convergence(&a),
            a.announce("a:80".into()),
            b.announce("b:80".into()),
        )
    };

    let finished = finishes_after_release(all, writers).await;
    assert!(
        finished,
        "two calls of `check_convergence` wait forever while both nodes announce themselves: a \
         reader queues behind a waiting writer, so do not hold one node's lock while you wait for \
         the other's"
    );
}
