//! The hidden tests. All but the few that need TCP run in memory, on paused time.
//!
//! These files hold the tests of the criteria: `create`, `replicate_async`, `replicate_sync`,
//! `lag`, `heartbeat`, `failure_detection`, `election` with `candidacy`, `auto_failover`, `quorum`,
//! and `split_brain` with `faults`. The other files support three kinds of test:
//!
//! - **Scenarios** run a `cluster` of the submission's nodes on a faulty network, the `board`. If a
//!   random run fails, its `journal` becomes a `diagram`. `waiting_writes`, `majorities`, `voter`,
//!   `takeovers` and `durability` combine the essential rules with each call and message.
//!   `fake_voters`, `plain_client` and `frames` stand in for the peers of a single node, and the
//!   public tests' `relay` delays answers over TCP.
//! - **Histories** come from the syllabus version's `driver`, which draws the size, the ids and the
//!   timeouts of a cluster. Here it has the settings in `version`, and the network in `inboxes`.
//! - **Comparisons** give one submitted node and one reference node the same inputs, among passive
//!   peers (`nodes`). `leading` compares a `started_node` on random `rounds` of faults and writes.
//!   `messages` compares nodes that are not started: it draws `calls`, lets a `script` turn them
//!   into `acts`, and records their `outcomes`.

// generated: modules
mod acts;
mod auto_failover;
mod board;
mod calls;
mod candidacy;
mod cluster;
mod create;
mod diagram;
mod durability;
mod election;
mod failure_detection;
mod fake_voters;
mod faults;
mod frames;
mod heartbeat;
mod inboxes;
mod journal;
mod lag;
mod leading;
mod majorities;
mod messages;
mod nodes;
mod outcomes;
mod plain_client;
mod quorum;
mod replicate_async;
mod replicate_sync;
mod rounds;
mod script;
mod split_brain;
mod started_node;
mod takeovers;
mod version;
mod voter;
mod waiting_writes;
// end generated

#[allow(
    clippy::duplicate_mod,
    dead_code,
    reason = "the syllabus version uses this driver too, and more of it"
)]
#[path = "../syllabus/public/driver/mod.rs"]
mod driver;
#[allow(
    clippy::duplicate_mod,
    reason = "each suite must also compile without the other"
)]
#[path = "../public/model/mod.rs"]
mod model;

use std::fmt::Debug;
use std::net::Ipv4Addr;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::Arc;
use std::task::Poll;

use ::replication_manager as reference;
pub(crate) use testbed::check;
use tokio::time::Duration;

use self::board::Link;
use self::cluster::{Cluster, Watch};
pub(crate) use self::model::heartbeat as heartbeat_from;
use self::model::relay::Relayed;
use crate::{
    AppendRequest, BallotRequest, Epoch, HeartbeatResponse, LogEntry, Lsn, NodeConfig, NodeId,
    NodeRole, ReplicationClient, ReplicationConfig, ReplicationError, ReplicationManager,
    ReplicationMode, WalRecord,
};

pub(crate) const HEARTBEAT: Duration = Duration::from_millis(100);
pub(crate) const ELECTION: Duration = Duration::from_millis(500);
pub(crate) const SYNC: Duration = Duration::from_secs(5);
/// How long a call takes on the network.
pub(crate) const LATENCY: Duration = Duration::from_millis(1);
/// How long a late answer takes.
pub(crate) const LATE: Duration = Duration::from_millis(50);
/// How long a test waits for an effect: twice the ten election timeouts that a failover may take.
pub(crate) const PATIENCE: Duration = Duration::from_secs(10);

/// The priorities of the usual clusters, in which node 1 is the first primary.
const THREE_VOTERS: [u32; 3] = [100, 90, 80];
const FIVE_VOTERS: [u32; 5] = [100, 90, 80, 70, 60];

/// The (epoch, LSN) at which an empty log ends, and after which every log starts.
const EMPTY_LOG: (u64, u64) = (0, 0);

/// The configuration of node `id`, among the nodes 1, 2, … with these priorities.
pub(crate) fn config(id: u64, priorities: &[u32], mode: ReplicationMode) -> ReplicationConfig {
    let nodes = (1u64..).zip(priorities).map(|(id, &priority)| NodeConfig {
        id: NodeId(id),
        address: format!("127.0.0.1:{}", 5000 + id),
        priority,
    });
    ReplicationConfig {
        node_id: NodeId(id),
        nodes: nodes.collect(),
        mode,
        heartbeat_interval: HEARTBEAT,
        election_timeout: ELECTION,
        // Far above any lag in the tests, so that only the tests of the limit depend on it.
        max_lag_bytes: 1 << 40,
        sync_timeout: SYNC,
    }
}

/// Creates node `id` in `SemiSync` mode, with `client` in place of its peers.
async fn lone_node(
    id: u64,
    priorities: &[u32],
    client: Arc<dyn ReplicationClient>,
) -> ReplicationManager {
    let config = config(id, priorities, ReplicationMode::SemiSync);
    let node = ReplicationManager::with_client(config, client).await;
    node.must("with_client()")
}

/// A loopback address that is derived from the process id, so that graders can run in parallel.
/// Tests within one process must use different ports.
pub(crate) fn own_address(port: u16) -> String {
    if cfg!(target_os = "macos") {
        // Its loopback interface has no other address.
        return format!("127.0.0.1:{port}");
    }
    // The factor frees the lowest bits, so that the last byte is neither 0 nor 255.
    let [_, high, middle, low] = std::process::id().wrapping_mul(4).to_be_bytes();
    // Never 127.0.0.*, where other services listen.
    let ip = Ipv4Addr::new(127, high | 0x80, middle, low | 1);
    format!("{ip}:{port}")
}

/// Like [`config`], but the nodes listen on `first_port` and the following ports.
fn tcp_config(
    id: u64,
    priorities: &[u32],
    mode: ReplicationMode,
    first_port: u16,
) -> ReplicationConfig {
    let mut config = config(id, priorities, mode);
    for (node, port) in config.nodes.iter_mut().zip(first_port..) {
        node.address = own_address(port);
    }
    config
}

async fn started_tcp_node(config: ReplicationConfig) -> ReplicationManager {
    let node = ReplicationManager::new(config).await.must("new()");
    node.start().await.must("start()");
    node
}

/// Creates node `id` of two synchronous voters, which use TCP on `first_port` and the next port.
async fn tcp_node(id: u64, first_port: u16) -> ReplicationManager {
    let mut config = tcp_config(id, &[100, 90], ReplicationMode::Synchronous, first_port);
    // These tests run in real time, and a busy machine must not look like a failure.
    config.election_timeout = Duration::from_secs(60);
    config.sync_timeout = Duration::from_secs(8);
    let node = ReplicationManager::new(config).await;
    node.must(&format!("new() of node {id}"))
}

/// Connects two of three voters through a relay. They use `first_port` and the next two ports.
async fn relayed_nodes(first_port: u16) -> Relayed {
    let config = tcp_config(2, &THREE_VOTERS, ReplicationMode::SemiSync, first_port);
    Relayed::new(config).await
}

/// Works like `check`, for a step that prepares a test and whose failure breaks no essential rule.
#[track_caller]
fn check_setup(holds: bool, action: &str, actual: &impl Debug, expected: &str) {
    let message = format!("{action}: got {actual:?}, expected {expected}");
    assert!(holds, "{}", testbed::in_setup(message));
}

/// Waits up to a second for `condition`. The caller checks the resulting state.
async fn wait_briefly_for(condition: impl AsyncFn() -> bool) {
    let start = tokio::time::Instant::now();
    while start.elapsed() < Duration::from_secs(1) {
        if condition().await {
            return;
        }
        tokio::time::sleep(LATENCY).await;
    }
}

/// Waits up to `time` for `condition`, on a paused clock with real sockets. That clock jumps to the
/// next timer even while bytes are on their way, so the short sleeps keep each jump short.
///
/// Without `TCP_NODELAY`, the kernel can hold back a frame for 40 ms of real time, in which the
/// paused clock passes any deadline. So ten more election timeouts follow at their real speed.
async fn wait_over_tcp(time: Duration, condition: impl AsyncFn() -> bool) -> bool {
    let start = tokio::time::Instant::now();
    while !condition().await && start.elapsed() < time + 10 * ELECTION {
        let before = tokio::time::Instant::now();
        tokio::time::sleep(LATENCY).await;
        if start.elapsed() > time {
            std::thread::sleep(before.elapsed());
        }
    }
    condition().await
}

/// Awaits a call that must return, and names it if it does not.
async fn in_time<T>(action: &str, call: impl Future<Output = T>) -> T {
    let limit = PATIENCE * 3;
    let Ok(outcome) = tokio::time::timeout(limit, call).await else {
        let message = format!(
            "{action}: got no result in {limit:?}, expected one, because every wait must have a \
             deadline (1.5, 1.9)"
        );
        panic!("{}", testbed::not_returned(message));
    };
    outcome
}

/// Awaits a call that the test can do without. Returns `None` if it panics, as `todo!()` does.
async fn try_call<T>(call: impl Future<Output = T>) -> Option<T> {
    let mut call = Box::pin(call);
    std::future::poll_fn(|context| {
        let poll = catch_unwind(AssertUnwindSafe(|| call.as_mut().poll(context)));
        poll.map_or(Poll::Ready(None), |poll| poll.map(Some))
    })
    .await
}

/// A record with `text` as its data.
pub(crate) fn record(lsn: u64, text: &str) -> WalRecord {
    WalRecord {
        lsn: Lsn(lsn),
        data: text.as_bytes().to_vec(),
        timestamp: 1000 + lsn,
    }
}

pub(crate) fn log_entry(epoch: u64, lsn: u64, text: &str) -> LogEntry {
    LogEntry {
        epoch: Epoch(epoch),
        record: record(lsn, text),
    }
}

/// An append from node `primary`, after the entry (`prev_epoch`, `prev_lsn`).
pub(crate) fn append(
    (primary, epoch): (u64, u64),
    (prev_epoch, prev_lsn): (u64, u64),
    entries: Vec<LogEntry>,
) -> AppendRequest {
    AppendRequest {
        primary: NodeId(primary),
        epoch: Epoch(epoch),
        prev_lsn: Lsn(prev_lsn),
        prev_epoch: Epoch(prev_epoch),
        entries,
    }
}

/// A request for a vote in `epoch` by node `candidate`, whose log ends at (`last_epoch`,
/// `last_lsn`).
pub(crate) fn ballot(
    candidate: u64,
    epoch: u64,
    (last_epoch, last_lsn): (u64, u64),
) -> BallotRequest {
    BallotRequest {
        candidate: NodeId(candidate),
        epoch: Epoch(epoch),
        last_epoch: Epoch(last_epoch),
        last_lsn: Lsn(last_lsn),
    }
}

pub(crate) fn response(node: u64, role: NodeRole, applied: u64) -> HeartbeatResponse {
    HeartbeatResponse {
        node_id: NodeId(node),
        role,
        applied_lsn: Lsn(applied),
        timestamp: 0,
    }
}

/// Unwraps the result of a call that a test needs to go on, and names the call if it has failed.
pub(crate) trait Must<T> {
    fn must(self, action: &str) -> T;
}

impl<T> Must<T> for Result<T, ReplicationError> {
    fn must(self, action: &str) -> T {
        self.unwrap_or_else(|error| {
            let message = format!("{action}: got Err({error:?}), expected Ok");
            panic!("{}", testbed::in_setup(message))
        })
    }
}

/// The texts of a node's log, in order.
pub(crate) async fn texts(node: &ReplicationManager) -> Vec<String> {
    let records = node.records_from(Lsn(1)).await;
    records
        .iter()
        .map(|record| String::from_utf8_lossy(&record.data).into_owned())
        .collect()
}

trait Run {
    /// `block_on`, which is compiled once for all futures.
    fn run<T>(&self, work: impl Future<Output = T>) -> T;
}

impl Run for tokio::runtime::Runtime {
    fn run<T>(&self, work: impl Future<Output = T>) -> T {
        testbed::output_of(work, |work| self.block_on(work))
    }
}
