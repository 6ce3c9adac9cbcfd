//! Scenarios of `exactly_once` in which a write fails, is cancelled or is repeated.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering::SeqCst};

use node_kit::Machine;
use testbed::{FailingStep, check, check_eq};
use tokio::time::{Duration, sleep, timeout};

use super::nodes::{FOLLOWER, LEADER, Node};
use super::stores::Write::{self, Delete, Put};
use super::stores::{Hook, LONG_OUTBOX, boot, never_fails, two_machines};

/// The ids of all orders in these scenarios are below this number.
const ORDERS: u64 = 6;

const CONFIRMED_WRITES: &str = "A confirmed write must reach both the leader and the follower. A \
    write that failed must have no effect on either node. (1.3)";

/// Makes one operation of a store fail.
#[derive(Clone)]
struct StoreFault {
    step: FailingStep,
    is_suspended: Arc<AtomicBool>,
}

impl StoreFault {
    fn at(step: FailingStep) -> Self {
        Self {
            step,
            is_suspended: Arc::default(),
        }
    }

    fn hook(&self) -> Hook {
        let fault = self.clone();
        Arc::new(move || !fault.is_suspended.load(SeqCst) && fault.step.fails())
    }

    /// Awaits one of the test's own calls, whose store operations neither fail nor count as steps.
    async fn suspend_for<T>(&self, call: impl Future<Output = T>) -> T {
        self.is_suspended.store(true, SeqCst);
        let result = call.await;
        self.is_suspended.store(false, SeqCst);
        result
    }
}

/// Both nodes restart in these roles, and then the leader makes the writes.
struct Round {
    leader: usize,
    follower: usize,
    writes: [Write; 3],
}

const ROUNDS: [Round; 3] = [
    Round {
        leader: 0,
        follower: 1,
        writes: [Put(0), Put(1), Delete(0)],
    },
    Round {
        leader: 0,
        follower: 1,
        writes: [Put(2), Put(3), Delete(1)],
    },
    Round {
        leader: 1,
        follower: 0,
        writes: [Put(4), Put(5), Delete(2)],
    },
];

/// Runs the [`ROUNDS`], during which the store of the node `failing` fails once, at `step`.
pub(super) async fn replicate_with_one_failure(
    failing: usize,
    step: FailingStep,
    outbox_limit: u64,
) {
    let situation = format!(
        "after {step} of the store of node {failing} failed, with an outbox of {outbox_limit}"
    );
    let fault = StoreFault::at(step);
    let mut hooks = [never_fails(), never_fails()];
    hooks[failing] = fault.hook();
    let mut machines = two_machines();
    let mut restart = async |node: usize, follows: Option<usize>| {
        boot(&mut machines[node], follows, outbox_limit, &hooks[node]).await
    };

    let mut confirmed = BTreeSet::new();
    for (number, round) in ROUNDS.iter().enumerate() {
        let leader = restart(round.leader, None).await;
        let follower = restart(round.follower, Some(round.leader)).await;
        for write in round.writes {
            let is_confirmed = leader.perform(write).await;
            if is_confirmed {
                match write {
                    Put(id) => confirmed.insert(id),
                    Delete(id) => confirmed.remove(&id),
                };
            }
        }

        let expected: Vec<u64> = confirmed.iter().copied().collect();
        wait_for_orders(&follower, &expected, &fault).await;
        let at_leader = fault.suspend_for(leader.ids(ORDERS)).await;
        let at_follower = fault.suspend_for(follower.ids(ORDERS)).await;
        check_eq(
            &format!("the orders of leader and follower in round {number}, {situation}"),
            (at_leader, at_follower),
            (expected.clone(), expected),
            CONFIRMED_WRITES,
        );

        fault.suspend_for(follower.manager.stop()).await;
    }
}

/// Waits for at least one poll, and if necessary for longer than the longest backoff.
async fn wait_for_orders(follower: &Node, expected: &[u64], fault: &StoreFault) {
    for _ in 0..70 {
        sleep(Duration::from_millis(1_100)).await;
        if fault.suspend_for(follower.ids(ORDERS)).await == expected {
            return;
        }
    }
}

/// A leader and its follower, which start without records.
struct Pair {
    leader: Node,
    follower: Node,
    machines: [Machine; 2],
}

impl Pair {
    async fn start() -> Self {
        let mut machines = two_machines();
        let hook = never_fails();
        let leader = boot(&mut machines[LEADER], None, LONG_OUTBOX, &hook).await;
        let follower = boot(&mut machines[FOLLOWER], Some(LEADER), LONG_OUTBOX, &hook).await;
        Self {
            leader,
            follower,
            machines,
        }
    }

    /// Makes writes at the leader, each of which must return. `action` describes one of them.
    async fn write(&self, action: &str, writes: &[Write]) {
        for &write in writes {
            let written = timeout(Duration::from_secs(60), self.leader.perform(write)).await;
            check(
                written.is_ok(),
                action,
                &written,
                "a write that returns, because an earlier write must not block later ones (1.3)",
            );
        }
    }

    /// Waits for longer than the longest backoff, and returns the orders of leader and follower.
    async fn final_orders(&self) -> (Vec<u64>, Vec<u64>) {
        sleep(Duration::from_secs(70)).await;
        (
            self.leader.ids(ORDERS).await,
            self.follower.ids(ORDERS).await,
        )
    }
}

pub(super) async fn repeated_writes_reach_the_follower() {
    let pair = Pair::start().await;
    let writes = [
        Put(1),
        Put(1),
        Delete(1),
        Delete(1),
        Put(1),
        Delete(3),
        Put(2),
    ];
    pair.write("one of several puts and deletes", &writes).await;

    check_eq(
        "the orders of leader and follower after two puts, two deletes and another put of order 1, \
         a delete of the missing order 3, and a put of order 2",
        pair.final_orders().await,
        (vec![1, 2], vec![1, 2]),
        CONFIRMED_WRITES,
    );
}

pub(super) async fn concurrent_puts_on_a_full_disk_have_no_effect() {
    let pair = Pair::start().await;
    pair.write("the first put", &[Put(1)]).await;

    let store = pair.machines[LEADER].store();
    store.fill_up(true);
    let confirmed = tokio::join!(pair.leader.perform(Put(2)), pair.leader.perform(Put(3)));
    check_eq(
        "whether two concurrent puts on a full disk succeed",
        confirmed,
        (false, false),
        "A `put` must return an error if its commit fails. The disk was full, so neither record \
         was stored. (1.3)",
    );

    store.fill_up(false);
    pair.write("a put after two failed ones", &[Put(4)]).await;
    check_eq(
        "the orders of leader and follower after puts of 1 to 4, with a full disk for 2 and 3",
        pair.final_orders().await,
        (vec![1, 4], vec![1, 4]),
        CONFIRMED_WRITES,
    );
}

pub(super) async fn a_cancelled_write_reaches_both_nodes_or_neither(step: FailingStep) {
    let pair = Pair::start().await;
    let put_and_delete = async {
        if pair.leader.perform(Put(0)).await {
            pair.leader.perform(Delete(0)).await;
        }
    };
    step.cancel(put_and_delete).await;
    let later = [Put(1), Put(2), Delete(2), Put(3)];
    pair.write("a write after a cancelled one", &later).await;

    let (at_leader, at_follower) = pair.final_orders().await;
    let situation = format!("after a write to order 0 was cancelled at {step}");
    check(
        at_leader == [1, 3] || at_leader == [0, 1, 3],
        &format!("the leader's orders {situation}, 1 to 3 were put, and 2 was deleted"),
        &at_leader,
        "[1, 3] or [0, 1, 3], because only the cancelled write may or may not take effect (1.3)",
    );
    check_eq(
        &format!("the follower's orders {situation}"),
        at_follower,
        at_leader,
        "The leader must store a record and its change in one commit, even if the write is \
         cancelled. Otherwise the follower ends up with different records. (1.3)",
    );
}
