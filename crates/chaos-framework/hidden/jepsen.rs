//! Criterion "the whole": a Jepsen-style test of a replicated register. Clients record a history
//! under faults, and the checker judges it.

use std::sync::{Arc, Mutex};

use testbed::lock;

use super::lab::{HOLDS, Lab};
use super::script::{Register, checker};
use super::{check, check_eq, fault, id, lasting, ms, on, scenario};
use crate::{
    ClockSimulator, FaultType, History, NetworkSimulator, PartitionType, RegisterOp, RegisterRet,
    Verdict,
};

const NODES: [&str; 3] = ["a", "b", "c"];
const MAJORITY: usize = 2;
/// The node of the only client that writes.
const WRITER: usize = 0;

#[derive(Clone, Copy, PartialEq)]
enum Consistency {
    /// A read asks only the client's own replica, and a write needs one replica.
    Local,
    /// Reads and writes need a majority, as in the ABD algorithm.
    Quorum,
}

/// A register with a replica on each node. The written values grow, so each is its own timestamp.
struct Replicated {
    network: Arc<NetworkSimulator>,
    replicas: Mutex<[u64; NODES.len()]>,
    consistency: Consistency,
}

impl Replicated {
    /// Contacts every replica from node `from`, and offers it `update`. Returns the values of the
    /// replicas that were reached.
    async fn broadcast(&self, from: usize, update: Option<u64>) -> Vec<u64> {
        let mut replies = Vec::new();
        for (node, name) in NODES.iter().enumerate() {
            let sent = self.network.send(&id(NODES[from]), &id(name), ()).await;
            if sent.is_ok() {
                let replica = &mut lock(&self.replicas)[node];
                if let Some(value) = update {
                    *replica = value.max(*replica);
                }
                replies.push(*replica);
            }
        }
        replies
    }

    async fn read(&self, node: usize) -> Option<u64> {
        if self.consistency == Consistency::Local {
            return Some(lock(&self.replicas)[node]);
        }
        let replies = self.broadcast(node, None).await;
        let latest = replies.iter().copied().max();
        // Write the value back, so that no later read returns an older one.
        let acks = self.broadcast(node, latest).await;
        if replies.len() < MAJORITY || acks.len() < MAJORITY {
            return None;
        }
        latest
    }

    /// Returns whether enough replicas have acknowledged the write.
    async fn write(&self, node: usize, value: u64) -> bool {
        let acks = self.broadcast(node, Some(value)).await;
        match self.consistency {
            Consistency::Local => !acks.is_empty(),
            Consistency::Quorum => acks.len() >= MAJORITY,
        }
    }
}

/// Records twelve operations of the client on `node`, and returns the client's name.
async fn run_client(
    clock: Arc<ClockSimulator>,
    store: Arc<Replicated>,
    history: Arc<Register>,
    node: usize,
) -> String {
    let client = node as u64;
    for round in 0..12 {
        // Each client has its own pace, so that their operations overlap in different ways.
        clock.sleep(ms(7 + 3 * client)).await;
        let key = id("x");
        if node == WRITER && round % 2 == 0 {
            let value = round + 1;
            let write = history.invoke(client, RegisterOp::Write { key, value });
            // An unacknowledged write may have reached a replica, so it stays open.
            if store.write(node, value).await {
                history.ok(write, RegisterRet::Written);
            }
        } else {
            let read = history.invoke(client, RegisterOp::Read { key });
            match store.read(node).await {
                Some(value) => history.ok(read, RegisterRet::Value(value)),
                None => history.fail(read),
            }
        }
    }
    format!("client {client}")
}

#[derive(Debug)]
struct Outcome {
    verdict: Verdict,
    /// The clients that finished, with their times.
    finished: Vec<String>,
}

/// Runs a client on each node, under a partition and then a pause.
async fn test_register(consistency: Consistency) -> Outcome {
    let lab = Lab::untraced(&NODES).await;
    // This invariant always holds, but its checks must not disturb the clients' timing.
    lab.invariant("sum", HOLDS).await;

    let history = Arc::new(History::new());
    let store = Arc::new(Replicated {
        network: lab.network.clone(),
        replicas: Mutex::default(),
        consistency,
    });
    for node in 0..NODES.len() {
        let client = run_client(lab.clock.clone(), store.clone(), history.clone(), node);
        lab.spawn(Box::pin(client));
    }

    let cut = FaultType::NetworkPartition(PartitionType::Bidirectional);
    let pause = fault("pause", FaultType::ProcessPause, on("b"));
    let steps = scenario()
        .wait(ms(15))
        .inject(lasting(fault("cut", cut, on("c")), 60))
        .wait(ms(80))
        .inject(lasting(pause, 20))
        .wait(ms(1_000));
    lab.run(steps).await;
    Outcome {
        verdict: checker().check(&history),
        finished: lab.notes(),
    }
}

#[tokio::test(start_paused = true)]
async fn a_stale_replica_is_found_out() {
    let actual = test_register(Consistency::Local).await;
    check(
        actual.finished.len() == NODES.len() && matches!(actual.verdict, Verdict::Violation { .. }),
        "the verdict and the clients that finished, for a register that reads from the nearest \
         replica",
        &actual,
        "a violation and 3 clients, because a replica behind a partition returns an old value, \
         and all clients finish (1.12)",
    );
}

#[tokio::test(start_paused = true)]
async fn a_quorum_withstands_the_same_faults() {
    let first = test_register(Consistency::Quorum).await;
    check(
        first.finished.len() == NODES.len() && matches!(first.verdict, Verdict::Linearizable),
        "the verdict and the clients that finished, for a register that uses majorities",
        &first,
        "linearizable and 3 clients, because a register that uses majorities survives these \
         faults. A write that timed out may still take effect, so the checker must allow for that \
         write. (1.12)",
    );

    let second = test_register(Consistency::Quorum).await;
    check_eq(
        "when the clients finished in a second run with the same seed",
        second.finished,
        first.finished,
        "One seed gives one run. (1.4)",
    );
}
