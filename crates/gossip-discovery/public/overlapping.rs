//! Calls that overlap or are dropped. Each test holds a lock, so that a call has to wait at a known
//! point.

use std::pin::pin;

use tokio::task::yield_now;

use super::AVERAGING;
use crate::{AggregateGossip, GossipMode, GossipProtocol};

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

fn loads() -> [AggregateGossip; 2] {
    [("a", 10.0), ("b", 20.0)].map(|(id, load)| AggregateGossip::new(id.into(), load))
}

/// Section 1.6, hint 2.
#[tokio::test]
async fn a_dropped_exchange_keeps_the_sum() {
    let _turn = AVERAGING.lock().await;
    let nodes = loads();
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
#[tokio::test]
async fn two_nodes_may_average_with_each_other_at_once() {
    let _turn = AVERAGING.lock().await;
    let [a, b] = loads();
    let reader = a.estimate.read().await;
    let mut both = pin!(async { tokio::join!(a.exchange(&b), b.exchange(&a)) });
    let finished = finishes(&mut both).await;
    drop(reader);
    assert!(
        finished || finishes(both).await,
        "`a.exchange(b)` and `b.exchange(a)` wait for each other: do both take the locks in the \
         same order?"
    );
    assert!(
        finishes(a.exchange(&a)).await,
        "`a.exchange(a)` should return: does it wait for a lock that it holds?"
    );
}

/// Section 1.5, hint 3.
#[tokio::test]
async fn two_nodes_may_compare_with_each_other_at_once() {
    let [a, b] = ["a", "b"].map(|id| GossipProtocol::with_seed(id.into(), GossipMode::Push, 1, 7));
    let writers = (a.members.write().await, b.members.write().await);
    let mut all = pin!(async {
        tokio::join!(
            a.check_convergence(&b),
            b.check_convergence(&a),
            a.announce("a:80".into()),
            b.announce("b:80".into()),
        )
    });
    let finished = finishes(&mut all).await;
    drop(writers);
    assert!(
        finished || finishes(all).await,
        "two calls of `check_convergence` wait forever while both nodes announce themselves: a \
         reader queues behind a waiting writer, so do not hold one node's lock while you wait for \
         the other's"
    );
}
