//! A cluster for seeded runs, which checks the outcome of each write and election.

use std::sync::Arc;
use std::time::Duration;

use test_kit::Run;
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep, timeout};

use super::history::Lead;
use super::network::{ELECTION_TIMEOUT, Fate, Kind, Network, SYNC_TIMEOUT};
use crate::{Epoch, Lsn, ReplicationError, ReplicationManager, ReplicationMode, WalRecord};

/// How often the tests look at the nodes, and how late a timeout may fire.
const TICK: Duration = Duration::from_millis(100);

pub(super) type Writes = JoinSet<Result<(), ReplicationError>>;

pub(super) struct Voters(pub(super) u64);
pub(super) struct Observers(pub(super) u64);

/// The percentages of calls that fail.
pub(super) struct Loss {
    pub(super) heartbeats: u64,
    pub(super) others: u64,
}

/// The nodes 1 to `voters` have descending priorities. Any further nodes are observers.
#[derive(Clone)]
pub(super) struct Cluster {
    pub(super) network: Arc<Network>,
    pub(super) voters: u64,
    mode: ReplicationMode,
    run: Run,
}

impl Cluster {
    /// Creates the nodes. Until a node is started, it acts only when it is called.
    pub(super) async fn new(
        run: &Run,
        Voters(voters): Voters,
        Observers(observers): Observers,
        mode: ReplicationMode,
    ) -> Self {
        run.step(format!(
            "voters: {voters}, observers: {observers}, mode: {mode:?}"
        ));
        let mut priorities: Vec<u32> = (1..=voters as u32).rev().collect();
        priorities.resize((voters + observers) as usize, 0);
        let network = Network::new(&priorities, mode).await;
        Self {
            network,
            voters,
            mode,
            run: run.clone(),
        }
    }

    pub(super) fn node(&self, id: u64) -> Arc<ReplicationManager> {
        self.network.node(id)
    }

    /// Starts the nodes 1 to `last`, and gives node 1 the time to be elected.
    pub(super) async fn start_up_to(&self, last: u64) {
        self.run.step(format!("start() on the nodes up to {last}"));
        for id in 1..=last {
            self.node(id).start().await.expect("`start` should succeed");
        }
        self.await_primary(&[1]).await;
        sleep(2 * TICK).await;
    }

    /// Delays all calls, and lets some of them fail.
    pub(super) fn inject_faults(&self, Loss { heartbeats, others }: Loss) {
        let run = self.run.clone();
        run.step(format!(
            "calls are slow, and {heartbeats}% of heartbeats and {others}% of the others fail"
        ));
        self.network.set_fates(move |kind, _| {
            let loss = if kind == Kind::Heartbeat {
                heartbeats
            } else {
                others
            };
            if run.chance(loss) {
                return run.pick(&[Fate::Error, Fate::Lost, Fate::AnswerLost]);
            }
            Fate::AnswerAfter(Duration::from_millis(run.draw(20..=120)))
        });
    }

    /// The epoch in which node `id` is the elected primary, if any.
    pub(super) async fn led_epoch(&self, id: u64) -> Option<Epoch> {
        let node = self.node(id);
        let epoch = node.epoch().await;
        (node.is_confirmed().await && node.epoch().await == epoch).then_some(epoch)
    }

    /// Waits until one of these connected voters leads, and returns its id.
    pub(super) async fn await_primary(&self, majority: &[u64]) -> u64 {
        let run = &self.run;
        let deadline = Instant::now() + 10 * ELECTION_TIMEOUT;
        while Instant::now() < deadline {
            sleep(TICK).await;
            self.check_primaries().await;
            for &id in majority {
                if let Some(epoch) = self.led_epoch(id).await {
                    run.step(format!("node {id} leads {epoch:?}"));
                    return id;
                }
            }
        }
        panic!("one of the nodes {majority:?} should lead within ten election timeouts (1.8){run}")
    }

    /// Checks that each primary has a majority of the votes, and the acknowledged records.
    pub(super) async fn check_primaries(&self) {
        let run = &self.run;
        for node in 1..=self.voters {
            let Some(epoch) = self.led_epoch(node).await else {
                continue;
            };
            self.network.history().leads.insert(Lead { epoch, node });

            // With more voters, a failover may lose a record that only one replica has (1.5).
            if self.voters > 3 {
                continue;
            }
            let acknowledged = self.network.history().acknowledged.clone();
            let log = self.node(node).records_from(Lsn(1)).await;
            for (written_in, WalRecord { lsn, data, .. }) in acknowledged {
                let is_held = log.iter().any(|held| held.lsn == lsn && held.data == data);
                assert!(
                    is_held || epoch < written_in,
                    "node {node} leads {epoch:?}, so it should hold the record that was \
                     acknowledged at {lsn:?} in {written_in:?} (1.5){run}"
                );
            }
        }
        let history = self.network.history().clone();
        history.check_elections(self.voters, run);
    }

    /// The number of voting replicas that a write has to wait for.
    pub(super) fn required_replicas(&self) -> usize {
        let all = self.voters as usize - 1;
        match self.mode {
            ReplicationMode::Synchronous => all,
            _ => all.min(1),
        }
    }

    /// Begins `count` waiting writes on node `id`, a few milliseconds apart.
    pub(super) async fn begin_writes(&self, id: u64, count: u64, writes: &mut Writes) {
        for _ in 0..count {
            writes.spawn(self.clone().write(id));
            sleep(Duration::from_millis(5)).await;
        }
    }

    /// Makes a waiting write, and checks that it ends in time and succeeds only with enough copies.
    async fn write(self, id: u64) -> Result<(), ReplicationError> {
        let run = &self.run;
        let node = self.node(id);
        let lsn = Lsn(node.current_lsn().await.0 + 1);
        // Random data tells this record apart from others with the same LSN.
        let data = run.draw(1..=u64::MAX).to_be_bytes().to_vec();
        let record = WalRecord {
            lsn,
            data,
            timestamp: 0,
        };

        let outcome = if self.mode == ReplicationMode::Asynchronous || run.chance(50) {
            run.step(format!("replicate_sync({lsn:?}) on node {id}"));
            timeout(SYNC_TIMEOUT + TICK, node.replicate_sync(record.clone())).await
        } else {
            run.step(format!("replicate({lsn:?}) on node {id}"));
            timeout(SYNC_TIMEOUT + TICK, node.replicate(record.clone())).await
        };
        let Ok(outcome) = outcome else {
            panic!("node {id}'s write of {lsn:?} should end within `sync_timeout` (1.5){run}");
        };
        outcome?;

        let holders = self.network.history().holders.get(&record.data).cloned();
        let mut holders = holders.unwrap_or_default();
        holders.retain(|&holder| holder != id && holder <= self.voters);
        let required = self.required_replicas();
        assert!(
            holders.len() >= required,
            "node {id}'s write of {lsn:?} should not succeed: it needs {required} of the voting \
             replicas, and its record has reached {} (1.5){run}",
            holders.len()
        );
        let epoch = node.epoch().await;
        self.network.history().acknowledged.push((epoch, record));
        Ok(())
    }
}
